"""usage: cache.py SECONDS READ_PORT. Reads, fills and invalidates a cache of 40 prices."""

import random
import sys
import time

import redis

import causet

causet.instrument_redis()
primary = redis.Redis("127.0.0.1", 6390)
reader = redis.Redis("127.0.0.1", int(sys.argv[2]))

end = time.time() + int(sys.argv[1])
while time.time() < end:
    key = f"price:{random.randrange(40)}"
    if random.random() < 0.1:
        primary.delete(key)
    elif reader.get(key) is None:
        primary.set(key, random.choice([5, 10, 20]), ex=20)
    time.sleep(0.02)
