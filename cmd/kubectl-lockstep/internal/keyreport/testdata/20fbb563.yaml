complete: true
groups:
- bytes: 3300
  database: 0
  keys: 100
  pattern:
    base64: b2xk/zoq
  types:
  - string
  withoutTTL:
    bytes: 3300
    keys: 100
- bytes: 1650
  database: 0
  keys: 50
  pattern: sess:*
  types:
  - string
  withoutTTL:
    bytes: 1650
    keys: 50
kind: LockstepKeyReport
largest:
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zoxOA==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zoxOQ==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zoyOQ==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 7
  name:
    base64: b2xk/zoz
  nameBytes: 6
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zozMA==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 7
  name:
    base64: b2xk/zo0
  nameBytes: 6
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo0NQ==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo1OQ==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo2NA==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo2NQ==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo3MA==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo4Mw==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 7
  name:
    base64: b2xk/zo5
  nameBytes: 6
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name:
    base64: b2xk/zo5Mw==
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name: sess:10
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name: sess:16
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name: sess:18
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 7
  name: sess:2
  nameBytes: 6
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name: sess:24
  nameBytes: 7
  type: string
- bytes: 33
  cluster: demo
  database: 0
  length: 8
  name: sess:31
  nameBytes: 7
  type: string
name: demo
namespace: default
patterns:
- base64: b2xk/zoq
- sess:*
sources:
- cluster: demo
  counted:
    bytes: 4950
    keys: 150
  instance: demo-1
  role: replica
time: "2027-01-01T16:47:05Z"
total:
  bytes: 4950
  keys: 150
unseen:
  bytes: 0
  keys: 0
