"""Counts the recordings of normal traffic in which `causet analyze` names a cause without a reference."""

import argparse
from pathlib import Path

from score_hdfs import alarms


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("causet", type=Path, help="the path of the binary")
    parser.add_argument("recordings", type=Path, nargs="+", help="a file or a folder for each recording")
    args = parser.parse_args()
    count = sum(alarms(args.causet.resolve(), recording, None, recording.name) for recording in args.recordings)
    print(f"false alarms: {count} of {len(args.recordings)} recordings")


if __name__ == "__main__":
    main()
