#!/usr/bin/env python3
"""Simulates random systems of services with known incidents or none, and grades what `analyze` and `diff` say.

usage: incident_oracle.py CAUSET SEED WORLDS [--keep DIR] [--only NUMBER] [--faults A,B] [--at-least PERCENT]

Each world has its own topology, with worker pools, connection pools, timeouts, retries, replicas, a cache and a queue,
so symptoms spread as they do in real systems. Requests arrive at random, or come back to back from a few clients, as in
a load test. Each world also gets up to two nuisances, which are no fault and must not be blamed. It is shown in these
scenes:

    alone      the fault begins, and perhaps ends, within the recording
    running    the same while the system runs: each process has yet to export its last batch of spans
    reference  the fault lasts throughout, and a healthy recording is given
    second     another incident has come and gone before the one that is going on

A fault counts only if users would notice it (see `is_noticeable`). Only suspects and findings of at least medium
confidence or severity are graded:

    cause     the first suspect is the culprit of the latest incident, or there is none in a healthy run
    earlier   the culprit of an earlier incident is a suspect too
    others    nobody else is accused, and no healthy instance
    period    the stated onset is within three seconds of the fault's start or of its first effect, and the incident is
              over only if it is
    findings  no finding claims what the world does not have
    diff      `diff --fail-on medium` fails the faulty run, and passes the healthy one
"""

import argparse
import functools
import gc
import heapq
import itertools
import json
import math
import random
import statistics
import subprocess
import sys
import tempfile
from collections import Counter, deque
from collections.abc import Callable, Generator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

EPOCH_NS = 1_800_000_000 * 10**9
SERVER, CLIENT, PRODUCER, CONSUMER = 2, 3, 4, 5
QUEUE: dict[str, str | int] = {"messaging.system": "rabbitmq", "messaging.destination.name": "mails"}
NAMES = [
    "cart",
    "catalog",
    "checkout",
    "pricing",
    "stock",
    "users",
    "search",
    "billing",
    "shipping",
    "reviews",
    "ledger",
    "media",
]
NOUNS = ["items", "orders", "offers", "accounts", "quotes", "slots", "notes", "labels"]

FAULTS = (
    "slow-service",
    "slow-endpoint",
    "slow-instance",
    "pauses",
    "slow-statement",
    "slow-database",
    "slow-network",
    "few-workers",
    "errors",
    "bad-release",
    "instance-down",
    "service-down",
    "service-hangs",
    "database-down",
    "more-queries",
    "slow-worker",
    "lost-worker",
)
INSTANCE_FAULTS = ("slow-instance", "pauses", "bad-release", "instance-down", "lost-worker")
DATABASE_FAULTS = ("slow-statement", "slow-database", "database-down")
NUISANCES = (
    "other-mix",
    "more-traffic",
    "less-traffic",
    "rolling-restart",
    "rare-report",
    "usual-errors",
    "lost-spans",
    "skew",
    "drift",
)


# A small discrete-event engine. A process is a generator that yields a delay in seconds, or an event to wait for.


class Event:
    def __init__(self) -> None:
        self.is_done = False
        self.value: Any = None
        self.waiters: list[Callable[[], None]] = []

    def finish(self, value: Any = None) -> None:
        if not self.is_done:
            self.is_done, self.value = True, value
            for wake in self.waiters:
                wake()


Process = Generator[float | Event, Any, Any]


class Engine:
    def __init__(self) -> None:
        self.now = 0.0
        self.agenda: list[tuple[float, int, Callable[[], None]]] = []
        self.order = itertools.count()

    def after(self, delay: float, action: Callable[[], None]) -> None:
        heapq.heappush(self.agenda, (self.now + delay, next(self.order), action))

    def spawn(self, process: Process) -> Event:
        done = Event()

        def resume(value: Any = None) -> None:
            try:
                wanted = process.send(value)
            except StopIteration as end:
                return done.finish(end.value)
            if not isinstance(wanted, Event):
                self.after(wanted, resume)
            elif wanted.is_done:
                self.after(0, lambda: resume(wanted.value))
            else:
                wanted.waiters.append(lambda: self.after(0, lambda: resume(wanted.value)))

        self.after(0, resume)
        return done

    def within(self, event: Event, timeout: float) -> Event:
        """The event's value, or None after the timeout."""
        first = Event()
        event.waiters.append(lambda: first.finish(event.value))
        self.after(timeout, first.finish)
        return first

    def run(self, until: float) -> None:
        while self.agenda and self.agenda[0][0] < until:
            self.now, _, action = heapq.heappop(self.agenda)
            action()


class Pool:
    def __init__(self, size: Callable[[], int]) -> None:
        self.size, self.busy = size, 0
        self.queue: deque[Event] = deque()

    def acquire(self) -> Event:
        turn = Event()
        self.queue.append(turn)
        self.admit()
        return turn

    def release(self) -> None:
        self.busy -= 1
        self.admit()

    def admit(self) -> None:
        while self.queue and self.busy < self.size():
            self.busy += 1
            self.queue.popleft().finish()


# The system.


@dataclass
class Step:
    kind: str  # query, cached, calls or send
    table: str = ""
    seconds: float = 0.0
    callees: list["Endpoint"] = field(default_factory=list)
    is_optional: bool = False


@dataclass(eq=False)
class Endpoint:
    service: "Service"
    route: str
    seconds: float
    steps: list[Step] = field(default_factory=list)


@dataclass(eq=False)
class Service:
    name: str
    hosts: list[str]
    workers: int
    connections: int
    timeout: float
    attempts: int
    endpoints: list[Endpoint] = field(default_factory=list)


@dataclass
class World:
    services: list[Service]
    worker: Service
    mix: list[float]
    rate: float
    seconds: float
    spread: float
    nuisances: list[str]
    clients: int  # 0: requests arrive at random, at `rate`
    other_mix: list[float]
    drift: dict[str, float]


@dataclass
class Fault:
    kind: str
    endpoint: Endpoint
    query: Step | None
    instance: int
    strength: float
    culprits: list[str]
    onset: float = 0
    recovery: float = math.inf
    first_effect: float = math.inf


def draw_system(rng: random.Random) -> World:
    hosts = [f"node-{n}" for n in range(1, rng.randint(3, 6) + 1)]

    def service(name: str, depth: int) -> Service:
        timeout = rng.choice((3.0, 5.0) if depth == 0 else (1.0, 2.0, 3.0))
        own = rng.sample(hosts, rng.choice((1, 2, 2, 3)))
        return Service(name, own, rng.choice((16, 32, 200)), rng.choice((5, 10, 20)), timeout, rng.choice((1, 1, 2, 3)))

    services = [service(name, depth) for depth, name in enumerate(["gateway", *rng.sample(NAMES, rng.randint(3, 8))])]
    for index in reversed(range(len(services))):
        here, below = services[index], [endpoint for other in services[index + 1 :] for endpoint in other.endpoints]
        for noun in rng.sample(NOUNS, rng.randint(3, 5) if index == 0 else rng.randint(1, 3)):
            endpoint = Endpoint(
                here, f"/{here.name}/{noun}/{{id}}", math.exp(rng.uniform(math.log(0.001), math.log(0.012)))
            )
            for _ in range(rng.randint(1, 2)):
                if below and rng.random() < (1 if index == 0 else 0.4):
                    callees = rng.sample(
                        below, min(len(below), rng.choice((1, 1, 1, 2, 3) if index == 0 else (1, 1, 2)))
                    )
                    endpoint.steps.append(Step("calls", callees=callees, is_optional=rng.random() < 0.15))
                else:
                    kind = rng.choice(("query", "query", "query", "cached", "send"))
                    endpoint.steps.append(Step(kind, f"{here.name}_{rng.choice(NOUNS)}", rng.uniform(0.0005, 0.005)))
            here.endpoints.append(endpoint)
    mix = [rng.uniform(1, 5) for _ in services[0].endpoints]
    nuisances = rng.sample(NUISANCES, rng.choice((0, 1, 1, 2)))
    clients = rng.choice((0, 0, 0, 0, 0, 0, 1, 2))
    rate = 100 if clients else rng.uniform(6, 14)

    # Two consumers share a queue, and are up to two thirds busy, so some jobs wait although nothing is wrong.
    jobs_per_second = (
        rate
        * sum(weight * jobs_of(endpoint) for weight, endpoint in zip(mix, services[0].endpoints, strict=True))
        / sum(mix)
    )
    worker = replace(service("mailer", 1), hosts=hosts[:2])
    job_seconds = min(0.3, 2 * rng.choice((0.1, 0.3, 0.55, 0.6)) / max(jobs_per_second, 1))
    worker.endpoints = [Endpoint(worker, "mails", job_seconds, [Step("query", "mails", 0.0005)])]
    seconds = 30 if clients else rng.choice((60, 80, 100))
    other_mix = [weight * rng.choice((0.2, 1, 5)) for weight in mix]
    drift = {each.name: rng.uniform(0.9, 1.1) for each in [*services, worker]}
    return World(services, worker, mix, rate, seconds, rng.uniform(0.2, 0.5), nuisances, clients, other_mix, drift)


def jobs_of(endpoint: Endpoint) -> int:
    return sum((step.kind == "send") + sum(map(jobs_of, step.callees)) for step in endpoint.steps)


def reachable(endpoints: list[Endpoint]) -> list[Endpoint]:
    found = list(endpoints)
    for endpoint in found:
        found += [callee for step in endpoint.steps for callee in step.callees if callee not in found]
    return found


def plant(world: World, kind: str, rng: random.Random) -> Fault | None:
    """Chooses the place of a fault, if the system has such a place."""
    used = reachable(world.services[0].endpoints)
    places = [endpoint for endpoint in used if endpoint.service is not world.services[0]]
    if kind in INSTANCE_FAULTS:
        places = [endpoint for endpoint in places if len(endpoint.service.hosts) > 1]
    if kind in (*DATABASE_FAULTS, "more-queries"):
        places = [endpoint for endpoint in places if any(step.kind == "query" for step in endpoint.steps)]
    if kind in ("slow-worker", "lost-worker"):
        places = world.worker.endpoints if any(map(jobs_of, used)) else []
    if not places:
        return None

    endpoint = rng.choice(places)
    service = endpoint.service
    culprits = ["postgresql", "db"] if kind in DATABASE_FAULTS else [service.name]
    if kind == "slow-network":  # Spans can't tell which end of a slow link is at fault.
        culprits += [
            e.service.name for e in used for step in e.steps if any(c.service is service for c in step.callees)
        ]
    query = next((step for step in endpoint.steps if step.kind == "query"), None)
    return Fault(kind, endpoint, query, rng.randrange(len(service.hosts)), rng.uniform(1, 4), culprits)


# One recording of the system.


@dataclass
class Request:
    route: str
    start: float
    seconds: float
    has_failed: bool


@dataclass(frozen=True)
class Resource:
    service: str
    instance: str
    host: str
    version: str


@dataclass
class Span:
    resource: Resource
    trace: int
    id: int
    parent: int
    name: str
    kind: int
    start: float


@functools.cache
def attribute(key: str, value: str | int) -> str:
    return json.dumps(
        {"key": key, "value": {"intValue": str(value)} if isinstance(value, int) else {"stringValue": value}}
    )


def resource_spans(resource: Resource, spans: list[str]) -> str:
    """One export in OTLP JSON."""
    keys = ("service.name", "service.instance.id", "host.name", "service.version")
    attributes = ",".join(map(attribute, keys, vars(resource).values()))
    listed = ",".join(spans)
    return f'{{"resourceSpans":[{{"resource":{{"attributes":[{attributes}]}},"scopeSpans":[{{"spans":[{listed}]}}]}}]}}'


class Recording:
    """Runs a world with these faults. The nuisances that change the system begin at `turn`."""

    def __init__(self, world: World, seed: int, faults: list[Fault], turn: float) -> None:
        self.world, self.faults, self.turn = world, faults, turn
        self.rng, self.engine = random.Random(seed), Engine()
        self.spans: dict[Resource, list[tuple[float, str]]] = {}
        self.requests: list[Request] = []
        self.pools: dict[tuple[str, str, int], Pool] = {}
        self.idle_consumers = deque([0, 1])
        self.offsets = {f"node-{n}": self.rng.uniform(-0.03, 0.03) * ("skew" in world.nuisances) for n in range(9)}
        for _ in range(world.clients or 1):
            self.engine.spawn(self.traffic())
        self.engine.run(world.seconds + 70)

    def has(self, nuisance: str) -> bool:
        return nuisance in self.world.nuisances and self.engine.now >= self.turn

    def hit(self, kind: str, service: Service | None = None, instance: int | None = None) -> Fault | None:
        for fault in self.faults:
            is_active = fault.kind == kind and fault.onset <= self.engine.now < fault.recovery
            if is_active and service in (None, fault.endpoint.service) and instance in (None, fault.instance):
                return fault
        return None

    def apply(self, fault: Fault) -> float:
        """Notes that a fault takes effect now, and returns its strength."""
        fault.first_effect = min(fault.first_effect, self.engine.now)
        return fault.strength

    def draw(self, median: float) -> float:
        tail = self.rng.uniform(3, 8) if self.rng.random() < 0.005 else 1
        return median * self.rng.lognormvariate(0, self.world.spread) * tail

    def pool(self, kind: str, service: Service, instance: int = 0) -> Pool:
        def size() -> int:
            if kind == "consumers":
                return 1 if self.hit("lost-worker") else 2
            if kind == "connections":
                return service.connections
            return 1 if self.hit("few-workers", service) else service.workers

        key = (kind, service.name, instance)
        return self.pools.get(key) or self.pools.setdefault(key, Pool(size))

    def restarted_for(self, service: Service, instance: int) -> float:
        """Seconds since this instance was replaced by a rolling restart; negative before that."""
        is_restarted = "rolling-restart" in self.world.nuisances and service is self.world.services[1]
        return self.engine.now - self.turn - 4 * instance if is_restarted else -1

    def begin(self, service: Service, instance: int, parent: Span | None, name: str, kind: int) -> Span:
        is_new = self.restarted_for(service, instance) >= 0 or bool(self.hit("bad-release", service, instance))
        resource = Resource(
            service.name,
            f"{service.name}-{'ab'[is_new]}{instance}",
            service.hosts[instance],
            ("1.4.2", "1.5.0")[is_new],
        )
        trace = parent.trace if parent else self.rng.getrandbits(128)
        return Span(resource, trace, self.rng.getrandbits(64), parent.id if parent else 0, name, kind, self.engine.now)

    def end(self, span: Span, attributes: dict[str, str | int], error: str | None = None) -> None:
        if "lost-spans" in self.world.nuisances and self.rng.random() < 0.01:
            return
        start, end = (
            EPOCH_NS + round((time + self.offsets[span.resource.host]) * 1e9) for time in (span.start, self.engine.now)
        )
        listed = ",".join(
            itertools.starmap(attribute, (attributes | {"error.type": error} if error else attributes).items())
        )
        parent = f"{span.parent:016x}" if span.parent else ""
        text = f'"traceId":"{span.trace:032x}","spanId":"{span.id:016x}","parentSpanId":"{parent}",'
        text += f'"name":"{span.name}","kind":{span.kind},'
        text += f'"startTimeUnixNano":"{start}","endTimeUnixNano":"{end}",'
        text += f'"attributes":[{listed}],"status":{{"code":{2 if error else 0}}}'
        self.spans.setdefault(span.resource, []).append((self.engine.now, f"{{{text}}}"))

    def traffic(self) -> Process:
        world, gateway = self.world, self.world.services[0]
        while self.engine.now < world.seconds:
            factor = 1.3 if self.has("more-traffic") else 0.4 if self.has("less-traffic") else 1
            yield 0.005 * world.clients if world.clients else self.rng.expovariate(world.rate * factor)
            endpoint = self.rng.choices(gateway.endpoints, world.other_mix if self.has("other-mix") else world.mix)[0]
            if "rare-report" in world.nuisances and self.rng.random() < 0.015:
                endpoint = Endpoint(gateway, "/reports/{id}", 0.05, [Step("query", "report_rows", 0.8)])
            reply = self.engine.spawn(self.request(endpoint))
            if world.clients:
                yield self.engine.within(reply, 10)

    def request(self, endpoint: Endpoint) -> Process:
        start = self.engine.now
        status = yield from self.serve(endpoint, self.rng.randrange(len(endpoint.service.hosts)), None)
        self.requests.append(Request(endpoint.route, start, self.engine.now - start, status >= 500))

    def own_time(self, endpoint: Endpoint, instance: int) -> float:
        service = endpoint.service
        seconds = self.draw(endpoint.seconds) * (self.world.drift[service.name] if self.has("drift") else 1)
        if 0 <= self.restarted_for(service, instance) < 1:
            seconds *= 3
        if fault := self.hit("slow-service", service) or self.hit("slow-instance", service, instance):
            seconds += self.draw(0.05 * self.apply(fault))
        if (fault := self.hit("slow-endpoint")) and endpoint is fault.endpoint:
            seconds += self.draw(0.05 * self.apply(fault))
        if fault := self.hit("slow-worker", service):
            seconds *= 1.5 + self.apply(fault)
        if (fault := self.hit("pauses", service, instance)) and (
            elapsed := (self.engine.now - fault.onset) % 3
        ) < 0.2 * fault.strength:
            seconds += 0.2 * self.apply(fault) - elapsed
        if fault := self.hit("service-hangs", service):
            self.apply(fault)
            seconds += min(60, fault.recovery - self.engine.now)
        return seconds

    def serve(self, endpoint: Endpoint, instance: int, parent: Span | None) -> Process:
        service = endpoint.service
        workers = self.pool("workers", service, instance)
        yield workers.acquire()
        span = self.begin(service, instance, parent, f"GET {endpoint.route}", SERVER)
        yield self.own_time(endpoint, instance)

        share = 0.003 * ("usual-errors" in self.world.nuisances)
        if fault := self.hit("errors", service) or self.hit("bad-release", service, instance):
            share += (0.1 if fault.kind == "errors" else 0.2) * fault.strength
        fails = self.rng.random() < share
        if fails and fault:
            self.apply(fault)
        is_ok = not fails and (yield from self.steps(endpoint, instance, span))
        yield self.draw(endpoint.seconds * 0.2)

        status = 200 if is_ok else 500
        attributes: dict[str, str | int] = {"http.request.method": "GET", "http.route": endpoint.route}
        self.end(span, attributes | {"http.response.status_code": status}, None if is_ok else "500")
        workers.release()
        return status

    def steps(self, endpoint: Endpoint, instance: int, span: Span) -> Process:
        service = endpoint.service
        for step in endpoint.steps:
            is_ok = True
            if step.kind == "calls":
                for call in [self.engine.spawn(self.call(service, instance, callee, span)) for callee in step.callees]:
                    is_ok &= yield call
            elif step.kind == "send":
                yield from self.send(service, instance, span)
            elif step.kind == "query" or not (yield from self.cache_has(service, instance, span)):
                fault = self.hit("more-queries")
                for _ in range(round(15 * self.apply(fault)) if fault and step is fault.query else 1):
                    is_ok &= yield from self.query(service, instance, step, span)
            if not is_ok and not step.is_optional:
                return False
        return True

    def call(self, caller: Service, instance: int, callee: Endpoint, parent: Span) -> Process:
        name = callee.service.name
        for attempt in range(caller.attempts):
            if attempt:
                yield 0.025 * 2**attempt * self.rng.uniform(0.8, 1.2)
            span = self.begin(caller, instance, parent, "GET", CLIENT)
            status = yield self.engine.within(self.engine.spawn(self.exchange(callee, span)), caller.timeout)

            attributes: dict[str, str | int] = {
                "http.request.method": "GET",
                "server.address": name,
                "server.port": 8080,
            }
            attributes["url.full"] = f"http://{name}:8080{callee.route.format(id=self.rng.randrange(500_000, 501_000))}"
            attributes |= {"http.response.status_code": status} if status else {}
            self.end(span, attributes, {200: None, 500: "500", 0: "ECONNREFUSED", None: "timeout"}[status])
            if status == 200:
                return True
        return False

    def exchange(self, callee: Endpoint, parent: Span) -> Process:
        service = callee.service
        instance = self.rng.randrange(len(service.hosts))
        delay = self.hit("slow-network", service)
        yield self.draw(0.04 * self.apply(delay) if delay else 0.0003)
        if fault := self.hit("service-down", service) or self.hit("instance-down", service, instance):
            self.apply(fault)
            return 0
        status = yield from self.serve(callee, instance, parent)
        yield self.draw(0.0003)
        return status

    def query(self, service: Service, instance: int, step: Step, parent: Span) -> Process:
        connections = self.pool("connections", service, instance)
        yield connections.acquire()
        span = self.begin(service, instance, parent, f"SELECT {step.table}", CLIENT)
        seconds = self.draw(step.seconds)
        if fault := self.hit("slow-database"):
            seconds += self.draw(0.02 * self.apply(fault))
        if (fault := self.hit("slow-statement")) and fault.query and step.table == fault.query.table:
            seconds += self.draw(0.12 * self.apply(fault))
        is_down = bool((fault := self.hit("database-down")) and self.apply(fault))
        yield 0.0005 if is_down else seconds

        text = f"SELECT id, body FROM {step.table} WHERE id = $1"
        self.end(
            span,
            {"db.system.name": "postgresql", "server.address": "db", "db.query.text": text},
            "ECONNREFUSED" if is_down else None,
        )
        connections.release()
        return not is_down

    def cache_has(self, service: Service, instance: int, parent: Span) -> Process:
        span = self.begin(service, instance, parent, "GET", CLIENT)
        yield self.draw(0.0003)
        self.end(span, {"db.system.name": "redis", "server.address": "cache", "db.operation.name": "GET"})
        return self.rng.random() < 0.8

    def send(self, service: Service, instance: int, parent: Span) -> Process:
        span = self.begin(service, instance, parent, "send mails", PRODUCER)
        yield self.draw(0.0005)
        self.end(span, QUEUE | {"messaging.operation.type": "send"})
        self.engine.spawn(self.job(span))

    def job(self, parent: Span) -> Process:
        sent, worker = self.engine.now, self.world.worker
        consumers = self.pool("consumers", worker)
        yield self.draw(0.002)
        yield consumers.acquire()
        lost = self.hit("lost-worker")
        instance = next((n for n in self.idle_consumers if not lost or n != lost.instance), self.idle_consumers[0])
        self.idle_consumers.remove(instance)

        span = self.begin(worker, instance, parent, "process mails", CONSUMER)
        yield self.own_time(worker.endpoints[0], instance)
        is_ok = yield from self.steps(worker.endpoints[0], instance, span)
        self.end(span, QUEUE | {"messaging.operation.type": "process"}, None if is_ok else "DatabaseError")
        self.idle_consumers.append(instance)
        consumers.release()
        self.requests.append(Request("job", sent, self.engine.now - sent, not is_ok))

    def write(self, path: Path, is_running: bool = False) -> Path:
        """A running system has exported what ended before the last flush of each process, up to five seconds ago."""
        with path.open("w") as file:
            for resource, spans in self.spans.items():
                flushed = self.world.seconds - self.rng.uniform(0, 5) if is_running else math.inf
                file.write(resource_spans(resource, [text for end, text in spans if end < flushed]) + "\n")
        return path

    def between(self, start: float, end: float) -> list[Request]:
        return [request for request in self.requests if start <= request.start < end]


# The truth, and the score.

Json = dict[str, Any]
Grades = dict[str, str | None]  # For each aspect that applies: what is wrong, or None.


def is_noticeable(normal: list[Request], faulty: list[Request], factor: float = 2, share: float = 0.05) -> bool:
    """Whether some route with 30 requests on each side fails `share` more often, or is `factor` times as slow.

    Its median or p90 counts. Jobs wait by chance, so they must take three times as long as that.
    """
    for route in {request.route for request in faulty}:
        sides = [[request for request in side if request.route == route] for side in (normal, faulty)]
        if min(map(len, sides)) >= 30:
            failed = [statistics.fmean(request.has_failed for request in side) for side in sides]
            deciles = [statistics.quantiles([request.seconds for request in side], n=10) for side in sides]
            least = factor * (3 if route == "job" else 1)
            if failed[1] - failed[0] >= share or any(deciles[1][n] >= least * deciles[0][n] for n in (4, 8)):
                return True
    return False


def lacks_ground(world: World, faults: list[Fault], rule: str) -> bool:
    """Whether a finding of this rule is certainly false in this world."""
    kinds = {fault.kind for fault in faults}
    may_lack_spans = "lost-spans" in world.nuisances or bool(kinds & {"service-hangs", "few-workers"})
    has_errors = bool(faults) or "usual-errors" in world.nuisances
    grounds = {
        "n-plus-one": "more-queries" in kinds,
        "clock-skew": "skew" in world.nuisances,
        "orphan-spans": may_lack_spans,
        "broken-propagation": may_lack_spans or bool(kinds & {"instance-down", "service-down"}),
        "outage": bool(faults),
        **dict.fromkeys(("error-status", "retry-storm", "timeout", "wasted-work", "exception-cascade"), has_errors),
        **dict.fromkeys(("fan-out", "cyclic-calls", "hot-key"), False),
    }
    return not grounds.get(rule, True)


def is_over(cause: Json) -> bool:
    return cause.get("end_ns") is not None or any(evidence["name"] == "lasted" for evidence in cause["evidence"])


def period_mistake(world: World, fault: Fault, cause: Json) -> str | None:
    # A backlog takes a while to build up and to drain.
    has_backlog = fault.kind in ("slow-worker", "lost-worker", "few-workers")
    error = ((cause.get("onset_ns") or math.inf) - EPOCH_NS) / 1e9 - fault.onset
    if not -3 <= error <= (15 if has_backlog else 3 + fault.first_effect - fault.onset):
        return "no onset" if math.isinf(error) else f"onset {error:+.1f} s"
    if is_over(cause) and fault.recovery > world.seconds:
        return "called over"
    return "not called over" if not is_over(cause) and fault.recovery < world.seconds - 6 and not has_backlog else None


def accuses_wrongly(cause: Json, faults: list[Fault]) -> bool:
    guilty = [fault for fault in faults if cause["service"] in fault.culprits]
    named = [
        name
        for name in str(cause.get("instance") or "").replace(",", " ").split()
        if name.startswith(f"{cause['service']}-")
    ]
    instances = [str(fault.instance) if fault.kind in INSTANCE_FAULTS else "012" for fault in guilty]
    return not guilty or any(all(name[-1] not in own for own in instances) for name in named)


def grade(world: World, faults: list[Fault], report: Json) -> Grades:
    suspects = [cause for cause in report.get("root_causes", []) if cause["confidence"] != "low"]
    rules = {finding["rule"] for finding in report["findings"] if finding["severity"] in ("medium", "high", "critical")}
    grades: Grades = {
        "findings": ", ".join(sorted(rule for rule in rules if lacks_ground(world, faults, rule))) or None
    }
    if not faults:
        return grades | {"cause": f"false positive: {suspects[0]['service']}" if suspects else None}

    *earlier, latest = faults
    for fault in earlier:
        grades["earlier"] = None if any(cause["service"] in fault.culprits for cause in suspects) else "missed"
    if not suspects or suspects[0]["service"] not in latest.culprits:
        return grades | {"cause": f"wrong: {suspects[0]['service']}" if suspects else "missed"}
    accused = [cause.get("instance") or cause["service"] for cause in suspects if accuses_wrongly(cause, faults)]
    grades |= {"cause": None, "others": ", ".join(accused) or None}
    return grades | ({"period": period_mistake(world, latest, suspects[0])} if latest.onset else {})


@dataclass
class Trial:
    scene: str
    world: World
    faults: list[Fault]
    grades: Grades


def try_world(causet: str, seed: str, kinds: list[str], folder: Path) -> Generator[Trial, None, None]:
    rng = random.Random(seed)
    kind = None if rng.random() < 1 / 3 else rng.choice(kinds)
    world, fault = draw_system(rng), None
    while kind and not (fault := plant(world, kind, rng)):
        world = draw_system(rng)
    onset, turn = (world.seconds * rng.uniform(0.3, 0.6) for _ in range(2))
    normal = Recording(world, rng.getrandbits(32), [], math.inf)

    # Other traffic can saturate a pool or the queue. That would be an incident of its own.
    may_do_harm = {"more-traffic", "other-mix", "drift"} & set(world.nuisances)
    if may_do_harm and is_noticeable(normal.requests, Recording(world, rng.getrandbits(32), [], 0).requests, 1.2, 0.03):
        return

    def record(faults: list[Fault], turn: float) -> Recording | None:
        """A recording, if each fault is noticeable."""
        recording = Recording(world, rng.getrandbits(32), faults, turn)
        return (
            recording
            if all(is_noticeable(normal.requests, recording.between(f.onset, f.recovery)) for f in faults)
            else None
        )

    def trial(scene: str, recording: Recording, *options: str | Path) -> Trial:
        file = recording.write(folder / f"{scene}.jsonl", is_running=scene == "running")
        output = subprocess.run(
            [causet, "analyze", file, *options, "--no-config", "--report", "json"], capture_output=True, check=True
        )
        return Trial(scene, world, recording.faults, grade(world, recording.faults, json.loads(output.stdout)))

    recovery = onset + world.seconds * rng.choice((0.2, math.inf, math.inf))
    if recording := record([replace(fault, onset=onset, recovery=recovery)] if fault else [], turn):
        yield trial("alone", recording)
        yield trial("running", recording)

    if recording := record([replace(fault)] if fault else [], 0):
        base = normal.write(folder / "normal.jsonl")
        compared = trial("reference", recording, "--reference", base)
        command = [causet, "diff", str(base), str(folder / "reference.jsonl"), "--no-config", "--fail-on", "medium"]
        code = subprocess.run(command, capture_output=True, check=False).returncode
        compared.grades["diff"] = None if code == bool(fault) else f"exit code {code}"
        yield compared

    if fault and (first := plant(world, rng.choice(kinds), rng)) and not set(first.culprits) & set(fault.culprits):
        both = [
            replace(first, onset=world.seconds * 0.2, recovery=world.seconds * 0.4),
            replace(fault, onset=world.seconds * 0.7),
        ]
        if recording := record(both, turn):
            yield trial("second", recording)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("causet")
    parser.add_argument("seed")
    parser.add_argument("worlds", type=int)
    parser.add_argument("--keep", type=Path, help="where the recordings of each world stay")
    parser.add_argument("--only", type=int, help="the number of one world")
    parser.add_argument("--faults", type=lambda text: text.split(","), default=list(FAULTS))
    parser.add_argument(
        "--at-least", type=float, default=0, help="fail if a lower percentage of the scenes is wholly right"
    )
    args = parser.parse_args()

    gc.set_threshold(500_000)  # A recording is many small objects that all stay alive.
    right: Counter[str] = Counter()
    total: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as scratch:
        for number in range(args.worlds) if args.only is None else [args.only]:
            folder = args.keep / str(number) if args.keep else Path(scratch)
            folder.mkdir(parents=True, exist_ok=True)
            for trial in try_world(args.causet, f"{args.seed}/{number}", args.faults, folder):
                mistakes = {aspect: mistake for aspect, mistake in trial.grades.items() if mistake}
                rows = {
                    f"{'faulty' if trial.faults else 'healthy'} {trial.scene}, {aspect}": aspect not in mistakes
                    for aspect in trial.grades
                }
                for row, is_right in (rows | {"wholly right": not mistakes}).items():
                    total[row] += 1
                    right[row] += is_right
                if mistakes:
                    truth = (
                        ", then ".join(f"{fault.kind} in {fault.culprits[0]}" for fault in trial.faults) or "healthy"
                    )
                    setting = ", ".join(trial.world.nuisances + ["back to back"] * bool(trial.world.clients))
                    said = "; ".join(f"{aspect}: {mistake}" for aspect, mistake in mistakes.items())
                    print(f"world {number} {trial.scene} ({truth}; {setting or 'plain'}): {said}", flush=True)

    for row in sorted(total):
        print(f"{right[row]:4}/{total[row]:<4} {row}")
    return int(100 * right["wholly right"] < args.at_least * total["wholly right"])


if __name__ == "__main__":
    sys.exit(main())
