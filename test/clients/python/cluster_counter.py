"""cluster_counter.py HOST PORT PASSWORD CA_FILE

Increments the key of each input line with redis-py's cluster client, and prints the new value or the error.
"""

import sys

from redis.cluster import RedisCluster
from redis.exceptions import RedisClusterException, RedisError

host, port, password, ca_file = sys.argv[1:]
client = RedisCluster(host=host, port=int(port), password=password, ssl=True, ssl_ca_certs=ca_file)
for line in sys.stdin:
    try:
        print(client.incr(line.strip()), flush=True)
    except (RedisError, RedisClusterException) as error:
        print(repr(error), flush=True)
