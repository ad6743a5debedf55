"""What threads, tasks, exceptions and misuse leave in the history, and what Causet makes of it."""

import asyncio
import contextlib
import enum
import json
import os
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

import causet


def lines(recorder: causet.Recorder, folder: Path) -> list[dict[str, Any]]:
    recorder.write(folder / "history.jsonl")
    return [json.loads(line) for line in (folder / "history.jsonl").read_bytes().splitlines()]


def outcomes(recorder: causet.Recorder, folder: Path) -> list[str]:
    return [f"{line['process']} {line['status']}" for line in lines(recorder, folder)]


def done(client: causet.Client, function: str, input: object = None, output: object = None) -> None:
    with client.call(function, "x", input) as call:
        call.ok(output)


def test_threads_on_a_correct_store_raise_no_alarm() -> None:
    recorder, lock = causet.Recorder(), threading.Lock()
    store: dict[int, int] = {}

    def work(thread: int) -> None:
        client = recorder.client(thread)
        for step in range(250):
            key, value = step % 3, thread * 1000 + step
            with client.call("put", key, value) as call:
                with lock:
                    store[key] = value
                call.ok()
            with client.call("get", key) as call:
                with lock:
                    seen = store.get(key)
                time.sleep(0)
                call.ok(seen)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(work, range(4)))
    report = recorder.check(model="kv")
    assert (report.verdict, report.results[0].operations, report.results[0].pending) == ("holds", 2000, 0)


def test_a_write_that_raised_may_take_effect_later_and_a_failed_one_never(tmp_path: Path) -> None:
    def record(is_refused: bool) -> causet.Recorder:
        recorder = causet.Recorder()
        ann = recorder.client("ann")
        done(ann, "put", 1)
        with pytest.raises(TimeoutError), ann.call("put", "x", 2) as call:  # noqa: PT012
            if is_refused:
                call.fail()
            raise TimeoutError
        done(ann, "get", output=1)
        done(ann, "get", output=2)
        return recorder

    assert outcomes(record(False), tmp_path) == ["ann ok", "ann info", "ann ok", "ann ok"]
    record(False).assert_holds()
    assert outcomes(record(True), tmp_path) == ["ann ok", "ann fail", "ann ok", "ann ok"]
    assert record(True).check().verdict == "violated"


def test_cancellation_and_timeouts_of_tasks_are_unknown(tmp_path: Path) -> None:
    recorder = causet.Recorder()

    async def hang(name: str, is_sent: asyncio.Event) -> None:
        async with recorder.client(name).call("put", "x", name) as call:
            is_sent.set()
            await asyncio.Event().wait()
            call.ok()

    async def started(name: str) -> asyncio.Task[None]:
        is_sent = asyncio.Event()
        task = asyncio.create_task(hang(name, is_sent))
        await is_sent.wait()
        return task

    async def main() -> None:
        ann, bob = await started("ann"), await started("bob")
        ann.cancel()
        with pytest.raises(asyncio.CancelledError):
            await ann
        with pytest.raises(asyncio.TimeoutError):
            await asyncio.wait_for(bob, 0.001)
        async with recorder.client("bob").call("get", "x") as call:
            call.ok("ann")

    asyncio.run(main())
    assert outcomes(recorder, tmp_path) == ["ann info", "bob info", "bob ok"]
    recorder.assert_holds()


def test_an_open_call_and_a_late_response_are_unknown(tmp_path: Path) -> None:
    recorder = causet.Recorder()
    with recorder.client("ann").call("put", "x", 1) as call:
        assert outcomes(recorder, tmp_path) == ["ann info"]
        call.unknown()
    call.ok()
    [line] = lines(recorder, tmp_path)
    assert (line["status"], "return" in line) == ("info", False)


def test_a_clock_that_stands_still_hides_no_stale_read(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "monotonic_ns", lambda: 7)
    recorder = causet.Recorder()
    done(recorder.client("ann"), "put", 1)
    done(recorder.client("bob"), "get", output=None)
    assert recorder.check().verdict == "violated"


def test_values_are_copied_when_they_are_recorded() -> None:
    recorder, value = causet.Recorder(), [1]
    with recorder.client("ann").call("put", "x", value) as call:
        value.append(2)
        call.ok()
    seen = [1]
    done(recorder.client("ann"), "get", output=seen)
    seen.append(3)
    recorder.assert_holds()


class Color(enum.Enum):
    RED = "red"


@dataclass
class Point:
    x: int


@pytest.mark.parametrize(
    ("written", "read", "verdict"),
    [
        (2**64 + 1, 2**64 + 1, "holds"),
        (2**64 + 1, 2**64, "violated"),
        (2**53 + 1, float(2**53), "violated"),
        (10**20, 1e20, "holds"),
        (2**70 + 1, float(2**70), "violated"),
        (0.1 + 0.2, 0.3, "violated"),
        ("é\n\u2028", "é\n\u2028".encode(), "holds"),
        (1, b"1", "violated"),
        (1, True, "violated"),
        ({8, 0}, frozenset([0, 8]), "holds"),
        ({"a": (1, Color.RED), 2: Point(3)}, {2: {"x": 3}, b"a": [1, "red"]}, "holds"),
    ],
)
def test_values_are_compared_exactly(written: object, read: object, verdict: str) -> None:
    recorder = causet.Recorder()
    # Otherwise, a read of another type than all writes would make the verdict unknown.
    done(recorder.client("ann"), "put", read)
    done(recorder.client("ann"), "put", written)
    done(recorder.client("bob"), "get", output=read)
    assert recorder.check(model="kv").verdict == verdict


def cyclic() -> list[object]:
    value: list[object] = []
    value.append(value)
    return value


@pytest.mark.parametrize(
    "value", [b"\xff", "\ud800", float("nan"), float("inf"), object(), {1: 1, "1": 2}, {(1, 2): 3}, cyclic()], ids=type
)
def test_a_value_that_json_cannot_carry_is_refused(value: object) -> None:
    recorder = causet.Recorder()
    with pytest.raises(causet.RecordingError, match="can't record"):
        done(recorder.client("ann"), "get", output=value)
    with pytest.raises(causet.RecordingError, match="incomplete: can't record"):
        recorder.check()


def overlap(recorder: causet.Recorder) -> None:
    with recorder.client("ann").call("get"), recorder.client("ann").call("get"):
        pass


def no_outcome(recorder: causet.Recorder) -> None:
    with recorder.client("ann").call("get"):
        pass


def two_outcomes(recorder: causet.Recorder) -> None:
    with recorder.client("ann").call("get") as call:
        call.fail()
        call.ok()


def retry(recorder: causet.Recorder) -> None:
    call = recorder.client("ann").call("get")
    for _ in range(2):
        with call:
            call.unknown()


def new_session_in_a_call(recorder: causet.Recorder) -> None:
    with recorder.client("ann").call("get"):
        recorder.client("ann").new_session()


def repeated_fault(recorder: causet.Recorder) -> None:
    fault = recorder.fault("pause")
    with fault, fault:
        pass


@pytest.mark.parametrize(
    ("misuse", "message"),
    [
        (overlap, "previous call is open"),
        (no_outcome, "has no outcome"),
        (two_outcomes, "is not open"),
        (retry, "used twice"),
        (new_session_in_a_call, "new session while a call is open"),
        (repeated_fault, "used twice"),
        (lambda recorder: recorder.client("ann").call("get").ok(1), "is not open"),
        (lambda recorder: recorder.client("nemesis"), "reserved"),
        (lambda recorder: recorder.client("ann#2"), "reserved"),
    ],
)
def test_misuse_fails_the_test_even_if_it_is_swallowed(misuse: Callable[[causet.Recorder], None], message: str) -> None:
    recorder = causet.Recorder()
    with contextlib.suppress(causet.RecordingError):
        misuse(recorder)
    done(recorder.client("bob"), "get")
    with pytest.raises(causet.RecordingError, match=message):
        recorder.assert_holds()


def test_a_forked_child_cannot_record_into_its_copy(monkeypatch: pytest.MonkeyPatch) -> None:
    recorder, child = causet.Recorder(), os.getpid() + 1
    with monkeypatch.context() as patch:
        patch.setattr(os, "getpid", lambda: child)
        with pytest.raises(causet.RecordingError, match="another process"):
            done(recorder.client("ann"), "get")


def test_only_a_verdict_on_something_passes() -> None:
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    with pytest.raises(AssertionError, match="got empty"):
        recorder.assert_holds(model="kv")
    with ann.call("get", "x") as call:
        call.unknown()
    with pytest.raises(AssertionError, match="got empty"):
        recorder.assert_holds(model="kv")
    with ann.call("put", "y", 1) as call:
        call.ok()
    with pytest.raises(AssertionError, match="no read returned"):
        recorder.assert_holds(model="kv")
    done(ann, "get", output="nobody wrote this")
    with pytest.raises(AssertionError, match="got unknown"):
        recorder.assert_holds(model="kv")
    recorder.assert_holds(model="kv", model_options={"initial": "nobody wrote this"})


def test_a_queue_needs_a_name_that_says_whether_its_order_counts() -> None:
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    for value in (1, 2):
        with ann.call("enqueue", input=value) as call:
            call.ok()
    for value in (2, 1):
        with ann.call("dequeue") as call:
            call.ok(value)

    recorder.assert_holds(model="unordered-queue")
    with pytest.raises(AssertionError, match="got violated"):
        recorder.assert_holds(model="fifo-queue")
    with pytest.raises((AssertionError, causet.CausetError), match="`queue` is ambiguous"):
        recorder.assert_holds(model="queue")


def test_a_kept_history_states_its_unit_of_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "monotonic_ns", lambda: 7)
    recorder = causet.Recorder()
    for value in (1, 2):
        with recorder.client("ann").call("put", "x", value) as call:
            call.ok()
    with recorder.client("bob").call("get", "x") as call:
        call.ok(1)

    assert [line["call"] for line in lines(recorder, tmp_path)] == [1, 3, 5]
    report = causet.check(tmp_path / "history.jsonl", model="kv", args=["--unknown-fields=deny"])
    with pytest.raises(AssertionError, match="had completed 1 ns earlier"):
        report.assert_holds()


@pytest.mark.parametrize(
    ("written", "read", "verdict"),
    [
        ([{"n": 1, "draft": True}, {"n": 2}], {"n": 2}, "holds"),
        ([{"n": 1}], None, "violated"),
        ([{"n": 1}, {"n": 2, "note": "a"}], {"n": 1}, "violated"),
        ([{"value": 1, "note": "a"}], {"value": 1, "note": "a"}, "holds"),
    ],
)
def test_a_dict_is_a_value(written: list[object], read: object, verdict: str) -> None:
    recorder = causet.Recorder()
    for value in written:
        done(recorder.client("ann"), "put", value)
    done(recorder.client("bob"), "get", output=read)
    assert recorder.check().verdict == verdict


def test_a_call_carries_its_server_and_its_error(tmp_path: Path) -> None:
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    done(ann, "put", 1)
    with ann.call("put", "x", 2, server="n1") as call:
        call.fail(error="not the primary")
    with ann.call("put", "x", 3) as call:
        call.unknown(error="no majority", server="n2")
        call.ok(server="too late")
    with pytest.raises(TimeoutError), ann.call("put", "x", 4, server="n3"):
        raise TimeoutError("with details that vary")
    with ann.call("get", "x", server="n1") as call:
        call.ok(1, server="n2")

    assert [(line["status"], line.get("server"), line.get("error")) for line in lines(recorder, tmp_path)] == [
        ("ok", None, None),
        ("fail", "n1", "not the primary"),
        ("info", "n2", "no majority"),
        ("info", "n3", "TimeoutError"),
        ("ok", "n2", None),
    ]
    report = causet.check(tmp_path / "history.jsonl", args=["--unknown-fields=deny"])
    assert (report.verdict, [remark for remark in report.remarks if remark.kind == "warning"]) == ("holds", [])


@pytest.mark.parametrize(
    ("promise", "verdict"), [("sequential", "holds"), ("linearizable", "violated"), (None, "violated")]
)
def test_a_stale_read_is_judged_by_its_own_promise(promise: str | None, verdict: str) -> None:
    recorder = causet.Recorder()
    ann, bob = recorder.client("ann"), recorder.client("bob")
    done(ann, "put", 1)
    done(ann, "put", 2)
    done(ann, "get", output=2)
    with bob.call("get", "x", promise=promise) as call:
        call.ok(1)
    assert recorder.check().verdict == verdict


def write_and_read(client: causet.Client, values: range) -> None:
    for value in values:
        done(client, "put", value)
        done(client, "get", output=value)


def test_faults_follow_the_first_operation_in_the_order_of_their_calls(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(time, "monotonic_ns", lambda: 7)
    recorder = causet.Recorder()
    ann = recorder.client("ann")

    async def pause() -> None:
        async with recorder.fault("pause"):
            done(ann, "get", output=1)

    with recorder.fault("partition"):
        assert lines(recorder, tmp_path) == []
        done(ann, "put", 1)
        asyncio.run(pause())
        with pytest.raises(OSError, match="no such process"), recorder.fault("kill"):
            raise OSError("no such process")
        first, partition, paused, read, killed = lines(recorder, tmp_path)

    assert (first["f"], first["time_unit"], first["recorder"], read["f"]) == ("put", "ns", "causet", "get")
    assert partition == {"process": "nemesis", "f": "partition", "call": 1}
    assert paused == {"process": "nemesis", "f": "pause", "call": 4, "return": 7}
    assert killed == {"process": "nemesis", "f": "kill", "call": 8, "return": 9}


def test_a_fault_after_which_nothing_succeeded_was_not_tested() -> None:
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    write_and_read(ann, range(20))
    with recorder.fault("kill the primary"), ann.call("get", "x") as call:
        call.fail(error="connection refused")
    with pytest.raises(AssertionError, match=r"(?s)got unknown.*kill the primary"):
        recorder.assert_holds()

    write_and_read(ann, range(20, 40))
    recorder.assert_holds()


def test_a_counterexample_shows_its_fault() -> None:
    recorder = causet.Recorder()
    ann = recorder.client("ann")
    write_and_read(ann, range(2))
    with recorder.fault("kill the primary"):
        done(ann, "get", output=0)
    with pytest.raises(AssertionError, match=r"(?s)got violated.*kill the primary"):
        recorder.assert_holds()
