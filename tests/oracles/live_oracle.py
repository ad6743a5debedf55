#!/usr/bin/env python3
"""Replays the worlds of incident_oracle.py into the live analysis, and grades when it announces what.

usage: live_oracle.py REPLAY SEED WORLDS [--only NUMBER] [--faults A,B] [--keep DIR] [--at-least PERCENT]
       live_oracle.py CAUSET SEED WORLDS --collector [--prometheus PROGRAM]

REPLAY is the example `replay`, which runs the collector's analysis on a clock of its own. With --collector, all worlds
run at once and in real time, each through `causet collect`.

A world is healthy for five minutes. Then it may have a fault for 30 s to 2 minutes, and three more minutes follow its
end, which for a backlog is when that has drained. Each process exports its spans every five seconds.

    announced   an incident names the culprit within 30 s of the fault's onset, or 60 s for a backlog
    resolved    all incidents are resolved within 60 s of its end, and none names the culprit and is resolved before it
    false       incidents that open while nothing is wrong, per hour
"""

import argparse
import gc
import json
import math
import os
import random
import subprocess
import sys
from collections import Counter, defaultdict
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path

from incident_oracle import FAULTS, Fault, Json, Recording, World, draw_system, is_noticeable, plant, resource_spans
from live_collector import Announcement, Export, through_collector

BEFORE, AFTER, BATCH = 300, 180, 5
BACKLOGS = ("slow-worker", "lost-worker", "few-workers")
ANNOUNCED_WITHIN, BACKLOG_ANNOUNCED_WITHIN, RESOLVED_WITHIN = 30, 60, 60


@dataclass
class Scene:
    name: str
    fault: Fault | None
    end: float  # of the fault and its backlog
    seconds: float
    exports: list[Export]


def end_of(fault: Fault, recording: Recording) -> float:
    """A backlog has drained when the first job after the fault is as quick as most are before it."""
    if fault.kind not in BACKLOGS:
        return fault.recovery

    is_of_jobs = fault.kind != "few-workers"
    queued = [request for request in recording.requests if (request.route == "job") == is_of_jobs]
    usual = sorted(request.seconds for request in queued if request.start < fault.onset)
    waiting = [request for request in queued if fault.onset <= request.start < fault.recovery]
    served = max((request.start + request.seconds for request in waiting), default=fault.recovery)
    quick = [
        request.start
        for request in queued
        if request.start >= served and request.seconds <= usual[len(usual) * 9 // 10] and not request.has_failed
    ]
    return max(fault.recovery, min(quick, default=math.inf))


def exports_of(recording: Recording, rng: random.Random) -> list[Export]:
    exports = []
    for resource, spans in recording.spans.items():
        phase = rng.uniform(0, BATCH)
        batches: dict[float, list[str]] = defaultdict(list)
        for end, text in spans:
            batches[((end - phase) // BATCH + 1) * BATCH + phase].append(text)
        exports += [Export(second, resource_spans(resource, texts)) for second, texts in batches.items()]
    return sorted(exports, key=lambda export: export.second)


def record_fault(world: World, fault: Fault, seed: int, turn: float) -> tuple[Recording, float]:
    """A recording that lasts until three minutes after the fault's end, and that end."""
    seconds = fault.recovery + AFTER
    while True:
        recording = Recording(replace(world, seconds=seconds), seed, [fault], turn)
        end = end_of(fault, recording)
        if end + AFTER <= seconds:
            return recording, end
        seconds = min(end + AFTER, 2 * seconds)


def draw_scene(seed: str, kinds: list[str]) -> Scene | None:
    """None if users would not notice the fault, or would notice the nuisances."""
    rng = random.Random(seed)
    kind = None if rng.random() < 1 / 3 else rng.choice(kinds)
    world, fault = draw_system(rng), None
    while kind and not (fault := plant(world, kind, rng)):
        world = draw_system(rng)
    turn, length = rng.uniform(60, BEFORE + 60), rng.choice((30, 60, 120))

    normal = Recording(world, rng.getrandbits(32), [], math.inf)
    may_do_harm = {"more-traffic", "other-mix", "drift"} & set(world.nuisances)
    if may_do_harm and is_noticeable(normal.requests, Recording(world, rng.getrandbits(32), [], 0).requests, 1.2, 0.03):
        return None

    if fault:
        fault = replace(fault, onset=BEFORE, recovery=BEFORE + length)
        recording, end = record_fault(world, fault, rng.getrandbits(32), turn)
        if not is_noticeable(normal.requests, recording.between(fault.onset, fault.recovery)):
            return None
    else:
        recording, end = Recording(replace(world, seconds=BEFORE + AFTER), rng.getrandbits(32), [], turn), math.inf

    seconds = end + AFTER if fault else BEFORE + AFTER
    truth = f"{fault.kind} in {fault.culprits[0]} for {length} s, over at {end:.0f}" if fault else "healthy"
    setting = ", ".join(world.nuisances + ["back to back"] * bool(world.clients)) or "plain"
    exports = [export for export in exports_of(recording, rng) if export.second <= seconds]
    return Scene(f"world {seed} ({truth}; {setting})", fault, end, seconds, exports)


def through_replay(replay: str, scene: Scene, keep: Path | None) -> list[Announcement]:
    lines = "".join(f"{export.second:.3f} {export.body}\n" for export in scene.exports)
    if keep:
        keep.write_text(lines)

    # The worlds run side by side.
    environment = os.environ | {"RAYON_NUM_THREADS": "1"}
    output = subprocess.run(
        [replay], input=lines, stdout=subprocess.PIPE, text=True, check=True, env=environment
    ).stdout
    pairs = (line.split(" ", 1) for line in output.splitlines())
    return [Announcement(float(second), json.loads(text)) for second, text in pairs]


def grade(scene: Scene, announcements: list[Announcement]) -> Counter[str]:
    """Prints the mistakes, and returns the counts for the table."""
    events = [each for each in announcements if each.record["type"] == "incident"]
    fault, counts = scene.fault, Counter[str]()

    # An incident that opens just after a fault is still about that.
    sick_from, sick_until = (fault.onset, scene.end + ANNOUNCED_WITHIN) if fault else (math.inf, math.inf)
    opened = [each for each in events if each.record["event"] == "opened"]
    true_ids = {each.record["id"] for each in opened if sick_from <= each.second <= sick_until}
    counts["healthy seconds"] = round(scene.seconds - (sick_until - sick_from if fault else 0))
    counts["false"] = len(opened) - len(true_ids)
    mistakes = ["false"] * counts["false"]

    if fault:
        own = [each for each in events if each.record["id"] in true_ids]
        right = [each for each in own if each.record["service"] in fault.culprits]
        named = min((each.second for each in right if each.record["event"] in ("opened", "changed")), default=math.inf)
        allowed = BACKLOG_ANNOUNCED_WITHIN if fault.kind in BACKLOGS else ANNOUNCED_WITHIN

        resolved = [each for each in own if each.record["event"] == "resolved"]
        is_early = any(each.second < scene.end for each in resolved if each in right)
        is_late = len(resolved) < len(true_ids) or any(each.second > scene.end + RESOLVED_WITHIN for each in resolved)

        counts["faults"] = 1
        counts["announced"] = named <= fault.onset + allowed
        counts["with incidents"] = bool(true_ids)
        counts["resolved"] = bool(true_ids) and not is_early and not is_late
        counts["one incident"] = len(true_ids) == 1
        counts["first cause"] = bool(own) and own[0] in right
        mistakes += [f"not {aspect}" for aspect in ("announced", "resolved", "one incident") if not counts[aspect]]

    if mistakes:
        print(f"{scene.name}: {', '.join(mistakes)}", *map(in_words, events), sep="\n    ", flush=True)
    return counts


def in_words(announcement: Announcement) -> str:
    record: Json = announcement.record
    what = f"{record['service']} ({record['fault']}, {record['severity']})"
    return f"{announcement.second:4.0f} s {record['event']} {record['id']} {what}: {(record['reason'] or '')[:120]}"


def try_world(args: argparse.Namespace, number: int) -> Counter[str]:
    gc.set_threshold(500_000)  # A recording is many small objects that all stay alive.
    scene = draw_scene(f"{args.seed}/{number}", args.faults)
    if not scene:
        return Counter()
    if args.collector:
        return grade(scene, through_collector(args.program, scene.exports, args.prometheus))
    return grade(scene, through_replay(args.program, scene, args.keep and args.keep / f"{number}.txt"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program")
    parser.add_argument("seed")
    parser.add_argument("worlds", type=int)
    parser.add_argument("--only", type=int, nargs="+", help="the numbers of some worlds")
    parser.add_argument("--faults", type=lambda text: text.split(","), default=list(FAULTS))
    parser.add_argument("--keep", type=Path, help="where the exports of each world stay")
    parser.add_argument("--collector", action="store_true", help="the program is causet")
    parser.add_argument("--prometheus", help="fail unless the manual's alert fires during each incident, and clears")
    parser.add_argument("--at-least", type=float, default=0, help="fail if a lower percentage is announced or resolved")
    args = parser.parse_args()

    numbers = args.only or range(args.worlds)
    with ThreadPoolExecutor(len(numbers)) if args.collector else ProcessPoolExecutor() as pool:
        total = sum(pool.map(try_world, [args] * len(numbers), numbers), Counter[str]())

    hours = total["healthy seconds"] / 3600
    rows = {"announced": "faults", "first cause": "faults", "one incident": "faults", "resolved": "with incidents"}
    for row, whole in rows.items():
        print(f"{total[row]:4}/{total[whole]:<4} {row}")
    print(f"{total['false']:4} false in {hours:.1f} healthy hours")

    is_enough = all(100 * total[row] >= args.at_least * total[rows[row]] for row in ("announced", "resolved"))
    is_noisy = args.at_least > 0 and total["false"] > math.ceil(hours)
    return int(is_noisy or not is_enough)


if __name__ == "__main__":
    sys.exit(main())
