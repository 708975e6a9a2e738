complete: true
groups:
    - bytes: 20977690
      database: 0
      keys: 12
      types:
        - hash
        - list
        - set
        - stream
        - string
        - zset
      withoutTTL:
        bytes: 20977641
        keys: 11
kind: LockstepKeyReport
largest:
    - bytes: 20975625
      cluster: demo
      database: 0
      length: 20971520
      name: ballast
      nameBytes: 7
      type: string
    - bytes: 951
      cluster: demo
      database: 0
      length: 0
      name: "10:3"
      nameBytes: 4
      type: stream
    - bytes: 577
      cluster: demo
      database: 0
      length: 3
      name: "9:3"
      nameBytes: 3
      type: stream
    - bytes: 113
      cluster: demo
      database: 0
      length: 66
      name: "0:3"
      nameBytes: 3
      type: string
    - bytes: 97
      cluster: demo
      database: 0
      length: 3
      name: "6:3"
      nameBytes: 3
      type: hash
    - bytes: 65
      cluster: demo
      database: 0
      length: 3
      name: "7:3"
      nameBytes: 3
      type: zset
    - bytes: 49
      cluster: demo
      database: 0
      length: 1
      name: "1:3"
      nameBytes: 3
      ttlMillis: 2302981794423
      type: string
    - bytes: 49
      cluster: demo
      database: 0
      length: 3
      name: "5:3"
      nameBytes: 3
      type: hash
    - bytes: 49
      cluster: demo
      database: 0
      length: 27
      name: "8:3"
      nameBytes: 3
      type: string
    - bytes: 41
      cluster: demo
      database: 0
      length: 3
      name: "3:3"
      nameBytes: 3
      type: set
    - bytes: 41
      cluster: demo
      database: 0
      length: 3
      name: "4:3"
      nameBytes: 3
      type: set
    - bytes: 33
      cluster: demo
      database: 0
      length: 3
      name: "2:3"
      nameBytes: 3
      type: list
name: demo
namespace: cluster-14732125
patterns: []
sources:
    - cluster: demo
      counted:
        bytes: 20977690
        keys: 12
      instance: demo-2
      lagBytes: 0
      maxBytes: 740425728
      role: replica
      usedBytes: 22079026
time: "2027-01-09T02:50:05Z"
total:
    bytes: 20977690
    keys: 12
unseen:
    bytes: 0
    keys: 0
