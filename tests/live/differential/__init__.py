"""Generates the random commands that test_raft_like_redis.py sends to both Kvorum and Redis."""
