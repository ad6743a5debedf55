"""Converts the write workloads in a checkout of https://github.com/mtracer/TraceBench to OTLP, for `score_hdfs.py`.

Each run is written twice, with one trace in a line. In OUT/address, connections are clients and name their node in
`server.address`. In OUT/message, only the error message of a failed connection names it.
"""

import argparse
import json
import re
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path

from recording import CLIENT, INTERNAL, SECOND, SERVER, Span, otlp_line

LOAD = "30C_1to19B_0to600INT_15RT_5WT"
FAULTS = {
    "killed": "Proc_killDN_w",
    "suspended": "Proc_suspendDN_w",
    "slow": "Net_slowDN_w_20ms",
    "read-only": "Sys_readOnlyDN_w",
    "disconnected": "Net_disconnectDN_w",
    "dead": "Sys_deadDN_w",
    "panic": "Sys_panicDN_w",
}
TUNED = {f"{fault}-{nodes}" for fault in ("killed", "suspended", "slow", "read-only") for nodes in (1, 3)}
# The name of each run, its dump, and the number of faulty nodes, which are the first data nodes.
RUNS = [
    ("reference", f"AN_Proc_killDN_w_00FDN_{LOAD}.sql", 0),
    ("normal-30-clients", f"AN_Net_slowHDFS_w_00ms_{LOAD}.sql", 0),
    ("normal-10-clients", "NM_CL_w_10C_1to19B_0to600INT_50RT_10WT.sql", 0),
    ("normal-5-clients", "NM_CL_w_05C_1to19B_0to600INT_50RT_10WT.sql", 0),
    *((f"{fault}-{n}", f"AN_{dump}_{n:02}FDN_{LOAD}.sql", n) for fault, dump in FAULTS.items() for n in range(1, 6)),
]
CONNECTIONS = ("createBlockOutputStream", "OP: connect next Datanode")

TEXT = r"'[^'\\]*(?:\\.[^'\\]*)*'"
ROW = re.compile(rf"\(((?:{TEXT}|[^'()])*)\)")
VALUE = re.compile(rf"{TEXT}|[^,']+")


@dataclass
class Report:
    """An operation in one thread, with times on the clock of its host."""

    number: int
    thread: str
    name: str
    start: int
    end: int
    address: str
    host: str
    result: str
    parent: "Report | None" = None
    children: "list[Report]" = field(default_factory=list)


@dataclass
class Task:
    id: str
    start: int
    reports: list[Report]


def rows(dump: str, table: str) -> Iterator[list[str]]:
    for line in dump.split("\n"):
        if line.startswith(f"INSERT INTO `{table}`"):
            for row in ROW.findall(line):
                yield [re.sub(r"\\(['\"\\])", r"\1", v[1:-1]) if v[0] == "'" else v for v in VALUE.findall(row)]


def nest(reports: list[Report], fathers: dict[str, tuple[str, int]]) -> None:
    """Within a thread, times give the nesting. `fathers` has the thread and the time that each thread began from."""
    threads = defaultdict(list)
    for report in sorted(reports, key=lambda report: (report.start, -report.end)):
        threads[report.thread].append(report)
    for thread, members in threads.items():
        father, time = fathers.get(thread, ("", 0))
        around = [report for report in threads.get(father, []) if report.start <= time <= report.end]
        callers = [report for report in around if report.start == time] or around
        caller = min(callers, key=lambda report: report.end - report.start, default=None)
        enclosing: list[Report] = []
        for report in members:
            while enclosing and enclosing[-1].end < report.end:
                enclosing.pop()
            report.parent = enclosing[-1] if enclosing else caller
            enclosing.append(report)
    for report in reports:
        if report.parent:
            report.parent.children.append(report)


def read_tasks(path: Path) -> list[Task]:
    dump = path.read_text(errors="replace")
    reports: dict[str, list[Report]] = defaultdict(list)
    for task, thread, name, start, end, address, host, _, result in rows(dump, "Report"):
        reports[task].append(Report(len(reports[task]) + 1, thread, name, int(start), int(end), address, host, result))
    fathers: dict[str, dict[str, tuple[str, int]]] = defaultdict(dict)
    for task, father, time, child in rows(dump, "Edge"):
        fathers[task][child] = (father, int(time))
    tasks = []
    for task, _, _, _, first_seen, *_ in rows(dump, "Task"):
        nest(reports[task], fathers[task])
        seconds = int(datetime.fromisoformat(first_seen + "+00:00").timestamp())
        tasks.append(Task(task.lower(), seconds * SECOND, reports[task]))
    return tasks


def spans(task: Task, hosts: dict[str, str], with_address: bool) -> Iterator[Span]:
    """The clocks of hosts are unrelated, so an operation on another host is put in the middle of its caller."""
    pending = [(report, task.start - report.start) for report in task.reports if not report.parent]
    while pending:
        report, offset = pending.pop()
        for child in report.children:
            margin = max(0, (report.end - report.start) - (child.end - child.start)) // 2
            centered = report.start + offset + margin - child.start
            pending.append((child, offset if child.host == report.host else centered))
        callees = [child.host for child in report.children if child.host != report.host]
        connects = with_address and report.name in CONNECTIONS
        is_called = report.parent and report.parent.host != report.host
        peer = ""
        if connects and callees:
            peer = callees[0]
        elif connects and (addresses := re.findall(r"(\d+\.\d+\.\d+\.\d+):5", report.result)):
            # Data nodes listen on port 50010; a long message is cut off.
            peer = hosts.get(addresses[-1], "")
        yield Span(
            trace=task.id,
            id=f"{report.number:x}",
            parent=f"{report.parent.number:x}" if report.parent else "",
            service=report.host.rstrip("0123456789"),
            instance=report.host,
            name=report.name,
            kind=SERVER if is_called else CLIENT if callees or connects else INTERNAL,
            start=report.start + offset,
            end=report.end + offset,
            host=report.host,
            peer=peer,
            error=None if report.result.lower().startswith(("success", "a user task")) else report.result,
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("out", type=Path)
    args = parser.parse_args()
    for _, dump, _ in RUNS:
        if not (args.checkout / dump).is_file():
            parser.error(f"{args.checkout} has no file {dump}")
    tasks = {name: read_tasks(args.checkout / dump) for name, dump, _ in RUNS}
    # A node that is down reports nothing, so its address comes from the other runs.
    hosts = {report.address: report.host for run in tasks.values() for task in run for report in task.reports}
    labels = {}
    for name, _, nodes in RUNS:
        faulty = [f"datanode{number:03}" for number in range(1, nodes + 1)]
        addresses = [address for address, host in hosts.items() if host in faulty]
        labels[name] = {"faulty": faulty + addresses, "tuned": name in TUNED}
    for form in ("address", "message"):
        folder = args.out / form
        folder.mkdir(parents=True, exist_ok=True)
        for name, run in tasks.items():
            lines = (otlp_line(spans(task, hosts, form == "address")) for task in run)
            (folder / f"{name}.jsonl").write_text("".join(lines))
        (folder / "runs.json").write_text(json.dumps(labels, indent=1))
        print(f"{folder}: {len(labels)} runs")


if __name__ == "__main__":
    main()
