"""usage: carts.py SECONDS. Reads and updates 200 shopping carts on the primary that Sentinel names."""

import random
import sys
import time
import uuid

import redis

import causet

causet.instrument_redis()
primary = redis.Sentinel([("127.0.0.1", 26390)]).master_for("carts")

end = time.time() + int(sys.argv[1])
while time.time() < end:
    key = f"cart:{random.randrange(200)}"
    try:
        primary.get(key)
        if random.random() < 0.2:
            primary.set(key, uuid.uuid4().hex)
    except redis.RedisError as error:
        print(error)
    time.sleep(0.02)
