"""Writes to three hash slots forever with redis-py's cluster client, and prints a line after each round."""

import sys
import time

import redis

client = redis.RedisCluster(sys.argv[1], int(sys.argv[2]))
while True:
    try:
        for key in "abc":
            client.set(key, "redis-py")
        print("ok", flush=True)
    except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
        print(error, file=sys.stderr)
    time.sleep(0.05)
