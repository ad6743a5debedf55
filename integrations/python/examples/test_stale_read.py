import functools


def test_reads_are_fresh(causet_recorder):  # The fixture checks the history when the test ends.
    store = {}
    cached_get = functools.cache(store.get)  # The bug: no write invalidates it.
    ann, bob = causet_recorder.client("ann"), causet_recorder.client("bob")
    for value in (1, 2):
        with ann.call("put", "x", value) as call:
            store["x"] = value
            call.ok()
        with bob.call("get", "x") as call:
            call.ok(cached_get("x"))
