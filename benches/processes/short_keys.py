"""The peak memory of a collector whose live check sees many short-lived Redis keys, beside one without a check.

Both get the same requests in one run. It exits with 1 if the check exceeds its limit, or leaves operations unchecked.
"""

import re
import struct
import sys
import time
from pathlib import Path

from harness import bench, parser
from idle import collecting
from store import attributes, field, mixed, post, span_id, trace_id

KEYS_IN_A_BATCH = 250
LIMIT_MIB = 256
REDIS = attributes(9, {"db.system.name": "redis", "db.namespace": "0", "server.address": "cache"})
CLIENT_KIND = bytes([6 << 3, 3])


def command(number: int, start_ns: int, text: str, output: dict[str, str]) -> bytes:
    ids = field(1, trace_id(number)) + field(2, span_id(number, 1))
    times = struct.pack("<BQBQ", 7 << 3 | 1, start_ns, 8 << 3 | 1, start_ns + 5003)
    name = field(5, text.split()[0].encode())
    return field(2, ids + name + CLIENT_KIND + times + REDIS + attributes(9, {"db.query.text": text} | output))


def session(key: int, start_ns: int) -> bytes:
    name = f"session:{mixed(key):016x}"
    write = command(2 * key + 1, start_ns, f"SET {name} {key} EX 30", {})
    return write + command(2 * key + 2, start_ns + 9001, f"GET {name}", {"causet.op.output": str(key)})


def request(keys: range) -> bytes:
    now_ns = time.time_ns()
    spans = b"".join(session(key, now_ns - (keys.stop - key) * 20_011) for key in keys)
    return field(1, field(1, attributes(1, {"service.name": "web"})) + field(2, spans))


def peak_mib(pid: int) -> float:
    status = Path(f"/proc/{pid}/status").read_text()
    return int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) / 1024


def main() -> None:
    arguments = parser(__doc__)
    arguments.add_argument("--keys", type=int, default=600_000)
    arguments.add_argument("--rate", type=int, default=5000, help="new keys per second")
    arguments.add_argument("--max-delay", type=int, default=10, help="seconds")
    options = arguments.parse_args()

    with bench(options) as setup:
        rules = setup.scratch / "rules.toml"
        rules.write_text('[extract]\nrule-sets = ["database"]\n')
        check = [f"--config={rules}", "--property=linearizable", "--model=kv", f"--max-delay={options.max_delay}s"]

        with collecting(setup, "checking", *check) as checking, collecting(setup, "plain", "--no-config") as plain:
            began = time.monotonic()
            for first in range(0, options.keys, KEYS_IN_A_BATCH):
                time.sleep(max(0, began + first / options.rate - time.monotonic()))
                body = request(range(first, min(first + KEYS_IN_A_BATCH, options.keys)))
                post(checking.traces, body)
                post(plain.traces, body)
            time.sleep(2 * options.max_delay)

            with_check, without = peak_mib(checking.pid), peak_mib(plain.pid)
            checked = int(checking.metrics()["causet_checked_operations_total"])

    print(f"{options.keys:,} keys, {checked:,} of {2 * options.keys:,} operations checked")
    print(f"peak: {with_check:.0f} MiB with the check, {without:.0f} without; the check: {with_check - without:.0f}")
    sys.exit(with_check - without > LIMIT_MIB or checked < 2 * options.keys)


if __name__ == "__main__":
    main()
