"""Finds the primary through Sentinel, and counts up a key until it is killed. The Go test looks where the key grows."""

import os
import time

import redis

login = {"password": os.environ["PASSWORD"], "socket_timeout": 2}
secure = bool(os.environ["CA"])
if secure:
    login.update(ssl=True, ssl_ca_certs=os.environ["CA"], ssl_check_hostname=False)
addresses = [(host, int(os.environ["SENTINEL_PORT"])) for host in os.environ["SENTINELS"].split(",")]
sentinel = redis.Sentinel(addresses, sentinel_kwargs=login if secure else {}, **login)
assert sentinel.discover_slaves("mymaster")
primary = sentinel.master_for("mymaster")
for _ in range(3000):
    try:
        primary.incr("redis-py")
    except redis.RedisError as error:
        print(repr(error), flush=True)
    time.sleep(0.02)
