"""Writes keys of all shards with redis-py's cluster client, which knows only one node at first."""

import os

from redis.cluster import RedisCluster

client = RedisCluster(host="127.0.0.1", port=int(os.environ["PORT"]))
keys = [f"key{i}" for i in range(100)]
for key in keys:
    assert client.incr(key) == 1
assert client.mget_nonatomic(keys) == [b"1"] * len(keys)
assert len(client.get_primaries()) == 2
