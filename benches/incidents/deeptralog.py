"""Converts the normal runs of Train Ticket in a checkout of https://github.com/FudanSELab/DeepTraLog.

They are for `score_normal.py`. Its runs with faults do not say which service has them.
"""

import argparse
import csv
import hashlib
import io
import zipfile
from pathlib import Path

from recording import CLIENT, INTERNAL, SERVER, Span, otlp_line

KINDS = {"Entry": SERVER, "Exit": CLIENT}
MILLISECOND = 10**6


def hexadecimal(skywalking_id: str) -> str:
    return hashlib.sha256(skywalking_id.encode()).hexdigest()[:16]


def span(row: dict[str, str]) -> Span:
    return Span(
        trace=hexadecimal(row["TraceId"]),
        id=hexadecimal(row["SpanId"]),
        parent="" if row["ParentSpan"] == "-1" else hexadecimal(row["ParentSpan"]),
        service=row["Service"],
        instance="",
        name=row["URL"],
        kind=KINDS.get(row["SpanType"], INTERNAL),
        start=int(row["StartTime"]) * MILLISECOND,
        end=int(row["EndTime"]) * MILLISECOND,
        peer=row["Peer"] if row["SpanType"] == "Exit" else "",
        error="" if row["IsError"] == "True" else None,
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("out", type=Path)
    args = parser.parse_args()
    paths = sorted((args.checkout / "TraceLogData" / "normal").glob("*.zip"))
    if not paths:
        parser.error(f"{args.checkout} has no archives in TraceLogData/normal")
    (args.out / "normal").mkdir(parents=True, exist_ok=True)
    for path in paths:
        with zipfile.ZipFile(path) as archive:
            tables = [archive.read(name).decode() for name in archive.namelist() if "SpanData" in name]
        spans = (span(row) for table in tables for row in csv.DictReader(io.StringIO(table)))
        (args.out / "normal" / f"deeptralog-{path.stem}.jsonl").write_text(otlp_line(spans))


if __name__ == "__main__":
    main()
