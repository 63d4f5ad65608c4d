"""Orders through redis-py; test_clients.py says what for."""

import sys

import redis

host, port, mode, turn = sys.argv[1], int(sys.argv[2]), sys.argv[3], int(sys.argv[4])
client = redis.RedisCluster(host, port) if mode == "cluster" else redis.Redis(host, port)
for order in range(100 * (turn - 1), 100 * turn):
    client.set(f"order:{order}", f"milk {order}", ex=3600)
    with client.pipeline(transaction=True) as both:
        both.incr("{shop}:orders")
        both.zadd("{shop}:latest", {str(order): order})
        assert both.execute() == [order + 1, 1]
assert len(list(client.scan_iter("order:*"))) == 100 * turn
print(sum(client.get(f"order:{order}") == b"milk %d" % order for order in range(100 * turn)))
