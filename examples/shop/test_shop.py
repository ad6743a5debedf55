"""An ordinary serial test of the shop at BASE_URL. It passes with and without the race."""

import os
import urllib.error
import urllib.request


def post(path: str) -> int:
    try:
        with urllib.request.urlopen(os.environ["BASE_URL"] + path, data=b"") as response:
            return int(response.status)
    except urllib.error.HTTPError as error:
        return error.code


assert post("/deliver/lamp") == 200
assert post("/buy/lamp") == 201
assert post("/buy/lamp") == 409
print("the test has passed")
