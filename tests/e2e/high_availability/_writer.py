"""The writer of _writers.ts that uses redis-py."""

import itertools
import os
import time

import redis
from redis.sentinel import Sentinel

sentinels = [(host, 26379) for host in os.environ["SENTINELS"].split(",")]
master = Sentinel(sentinels, socket_timeout=1).master_for(
    "mymaster", password=os.environ["PASSWORD"], socket_timeout=3
)
for n in itertools.count():
    try:
        master.sadd("redis-py", n)
        print("redis-py", n)
    except redis.RedisError:
        pass
    time.sleep(0.05)
