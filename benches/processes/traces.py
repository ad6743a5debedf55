"""Seeded traces as OTLP JSON lines: trees of calls between services, with one slow and failing service on request."""

import random
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

SERVICES = 10
FAULTY = 3
# Span `i` of a trace calls the spans from `FAN_OUT * i + 1` on, one after the other.
FAN_OUT = 3
SPANS_IN_A_LINE = 500
START_NS = 1_700_000_000 * 10**9


def span_id(number: int) -> str:
    return f"{(number + 1) * 0x9E3779B97F4A7C15 % 2**64:016x}"


def word(number: int) -> str:
    """Letters only, because digits in a name may be taken for an id."""
    return "".join("ghijklmnop"[int(digit)] for digit in str(number))


@dataclass(frozen=True)
class Traces:
    spans: int
    # The spans of each trace.
    size: int = 10
    # Different names of root spans.
    names: int = 5
    # Of each service.
    instances: int = 3
    faulty: bool = False

    def lines(self, seed: int) -> Iterator[str]:
        rng = random.Random(2 * seed + self.faulty)
        batch: dict[tuple[int, int], list[str]] = defaultdict(list)
        for number, (service, span) in enumerate(self.all_spans(rng), 1):
            batch[service, int(rng.random() * self.instances)].append(span)
            if number % SPANS_IN_A_LINE == 0:
                yield request(batch)
                batch.clear()
        if batch:
            yield request(batch)

    def all_spans(self, rng: random.Random) -> Iterator[tuple[int, str]]:
        for trace in range(self.spans // self.size):
            spans: list[tuple[int, str]] = []
            self.call(rng, trace, f"{rng.getrandbits(128):032x}", 0, START_NS + trace * 20_000_000, spans)
            yield from spans

    def call(
        self, rng: random.Random, trace: int, trace_id: str, i: int, start: int, out: list[tuple[int, str]]
    ) -> int:
        """Adds span `i` of the trace and its descendants to `out`, and returns its end."""
        service, first = i % SERVICES, trace * self.size
        hit = self.faulty and service == FAULTY
        end = start + 50_000
        for child in range(FAN_OUT * i + 1, min(FAN_OUT * (i + 1) + 1, self.size)):
            end = self.call(rng, trace, trace_id, child, end, out) + 50_000
        end += int((0.5 + rng.expovariate(2)) * (20_000_000 if hit else 1_000_000))
        failed = hit and rng.random() < 0.2
        name = f"step-{NAMES[service]}" if i else f"request-{word(trace % self.names)}"
        parent = f'"parentSpanId":"{span_id(first + (i - 1) // FAN_OUT)}",' if i else ""
        span = (
            f'{{"traceId":"{trace_id}","spanId":"{span_id(first + i)}",{parent}"name":"{name}","kind":2,'
            f'"startTimeUnixNano":"{start}","endTimeUnixNano":"{end}","attributes":[{{"key":"http.response.status_code",'
            f'"value":{{"intValue":"{500 if failed else 200}"}}}}],"status":{{"code":{2 if failed else 0}}}}}'
        )
        out.append((service, span))
        return end


NAMES = [word(service) for service in range(SERVICES)]


def request(batch: dict[tuple[int, int], list[str]]) -> str:
    resources = (
        f'{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"service-{NAMES[service]}"}}}},'
        f'{{"key":"service.instance.id","value":{{"stringValue":"{NAMES[service]}-{instance}"}}}}]}},'
        f'"scopeSpans":[{{"spans":[{",".join(spans)}]}}]}}'
        for (service, instance), spans in batch.items()
    )
    return f'{{"resourceSpans":[{",".join(resources)}]}}'
