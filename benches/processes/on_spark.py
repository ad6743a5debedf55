"""The cost of Spark beside one process: `python3 benches/processes/on_spark.py check|analyze ARGUMENT…`.

It needs Linux and the package `causet[spark]`. Spark's master is `local[2]`. CPU time is that of all processes.
"""

import contextlib
import ctypes
import os
import subprocess
import sys
import time

PR_SET_CHILD_SUBREAPER = 36


def measure(name: str, command: list[str]) -> None:
    start, cpu = time.monotonic(), 0.0
    child = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    with contextlib.suppress(ChildProcessError):
        while True:
            pid, status, usage = os.wait4(-1, 0)
            cpu += usage.ru_utime + usage.ru_stime
            if pid == child.pid:
                child.returncode, wall = os.waitstatus_to_exitcode(status), time.monotonic() - start
    print(f"{name}: {wall:.1f} s, {cpu:.1f} s of CPU time, exit code {child.returncode}")


# The JVM and its workers outlive their parents. This makes them our children, whose time can be read.
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
measure("one process", [os.environ.get("CAUSET_BIN", "causet"), *sys.argv[1:]])
spark = ["--master=local[2]", "--conf=spark.ui.enabled=false", "--conf=spark.driver.memory=2g"]
measure("Spark", [sys.executable, "-m", "causet.spark", *sys.argv[1:], *spark])
