"""What redis-py does at its defaults with a primary that waits for growth. The end-to-end tests of sizing run it.

With the argument "push" it sends one RPUSH. With "lock" it holds a lock of three seconds until its input ends.
"""

import os
import select
import sys

import redis

client = redis.from_url(os.environ["REDIS_URL"])
if sys.argv[1] == "push":
    print("length", client.rpush("redis-py", "one"))
else:
    with client.lock("lock", timeout=3) as lock:
        while not select.select([sys.stdin], [], [], 0.5)[0]:
            lock.reacquire()  # it raises LockNotOwnedError if the lock has expired
    print("held throughout")
