//! A reply that never arrived orders nothing, and shows no clock skew.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, SERVER, Sketch, decoded_spans};
use causet_traces::causal::{CausalGraph, ClockOffsets, EdgeKind, EventId, EventKind, TraceProblem};
use causet_traces::store::SpanStore;
use std::collections::{BTreeMap, BTreeSet};

const HTTP: &str = "http.response.status_code";
const GRPC: &str = "rpc.grpc.status_code";

/// Each tier calls the next one.
const TIERS: [&[&str]; 3] = [&["web"], &["api-1", "api-2"], &["store-1", "store-2", "store-3"]];

/// What one end of a call records.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Outcome {
    Code(&'static str, i64),
    Error(&'static str),
    Unstated,
}

impl Outcome {
    fn on(self, span: Sketch) -> Sketch {
        match self {
            Self::Code(key, code) => span.with(key, code),
            Self::Error(name) => span.with("error.type", name),
            Self::Unstated => span,
        }
    }
}

/// A request that reached a server.
struct Served {
    span: u64,
    outcome: Outcome,
    reply_arrival: u64,
}

/// RPC traffic in true time, with the replies that arrived. Span ids count from 1.
struct Traffic {
    random: Random,
    is_grpc: bool,
    /// If set, deadlines are round, both ends record this of a timeout, and other calls record nothing.
    timeout: Option<Outcome>,
    spans: Vec<Sketch>,
    /// The server spans whose reply arrived, apart from those of hedged calls.
    answered: BTreeSet<u64>,
    /// Those whose caller got no reply from that process.
    abandoned: BTreeSet<u64>,
}

impl Traffic {
    fn new(seed: u64) -> Self {
        Self::generate(seed, None)
    }

    fn generate(seed: u64, timeout: Option<Outcome>) -> Self {
        let mut traffic = Self {
            random: Random::new(seed),
            is_grpc: seed.is_multiple_of(2),
            timeout,
            spans: Vec::new(),
            answered: BTreeSet::new(),
            abandoned: BTreeSet::new(),
        };
        for _ in 0..4 {
            let start = traffic.random.below(500 * MS);
            let mut root = Sketch::new(traffic.next_id(), "job", start, 0).of("web", SERVER);
            traffic.spans.push(root.clone());
            root.end = traffic.work(&root, 0);
            traffic.finish(root);
        }
        traffic
    }

    fn next_id(&self) -> u64 {
        self.spans.len() as u64 + 1
    }

    fn finish(&mut self, span: Sketch) {
        let position = span.id as usize - 1;
        self.spans[position] = span;
    }

    fn code(&self, http: i64, grpc: i64) -> Outcome {
        if self.is_grpc { Outcome::Code(GRPC, grpc) } else { Outcome::Code(HTTP, http) }
    }

    /// Some messages and handlers take far longer than any caller waits.
    fn delay(&mut self) -> u64 {
        let most = self.random.choose(&[2, 2, 2, 2, 2, 20, 100, 2000]);
        1 + self.random.below(most * MS)
    }

    /// Calls the next tier, with retries. Returns when the handler ends.
    fn work(&mut self, handler: &Sketch, tier: usize) -> u64 {
        let mut now = handler.start + self.delay();
        if tier + 1 < TIERS.len() {
            for _ in 0..=self.random.below(3) {
                now = self.call(handler, tier + 1, now) + 1 + self.random.below(MS);
            }
        }
        now
    }

    fn serve(&mut self, call: &Sketch, tier: usize) -> Served {
        let start = call.start + self.delay();
        let process = self.random.choose(TIERS[tier]);
        let mut span = Sketch::new(self.next_id(), "handle", start, 0).of(process, SERVER).below(call);
        self.spans.push(span.clone());
        span.end = self.work(&span, tier);

        let outcomes = [self.code(200, 0), self.code(200, 0), self.code(404, 5), self.code(500, 13), self.code(503, 8)];
        let outcome = self.random.choose(&outcomes);
        let served = Served { span: span.id, outcome, reply_arrival: span.end + self.delay() };
        self.finish(if self.timeout.is_some() { span } else { outcome.on(span) });
        served
    }

    /// Ends with the first reply of up to three hedged requests, or at its deadline. Returns that time.
    fn call(&mut self, handler: &Sketch, tier: usize, start: u64) -> u64 {
        let mut call = Sketch::new(self.next_id(), "call", start, 0).of(handler.service, CLIENT).below(handler);
        if !self.is_grpc {
            call = call.with("http.request.method", "POST");
        }
        self.spans.push(call.clone());

        let deadline = match self.timeout {
            Some(_) => start + self.random.choose(&[100, 250, 500]) * MS,
            None => start + 1 + self.random.below(800 * MS / tier as u64),
        };
        let requests = self.random.choose(&[0, 1, 1, 1, 1, 2, 3]);
        let served: Vec<Served> = (0..requests).map(|_| self.serve(&call, tier)).collect();
        let winner = served.iter().filter(|it| it.reply_arrival < deadline).min_by_key(|it| it.reply_arrival);

        let process = |it: &Served| self.spans[it.span as usize - 1].service;
        self.abandoned.extend(served.iter().filter(|it| Some(process(it)) != winner.map(process)).map(|it| it.span));
        self.answered.extend(winner.filter(|_| requests == 1).map(|it| it.span));

        let cancellation = if self.is_grpc { Outcome::Code(GRPC, 1) } else { Outcome::Unstated };
        let failures = [
            Outcome::Error("TimeoutError"),
            Outcome::Error("ECONNRESET"),
            cancellation,
            self.code(504, 4),
            self.code(502, 14),
        ];
        let mut outcome = winner.map_or_else(|| self.random.choose(&failures), |it| it.outcome);
        if let Some(timeout) = self.timeout {
            outcome = if winner.is_some() { Outcome::Unstated } else { timeout };
            for attempt in &served {
                self.finish(outcome.on(self.spans[attempt.span as usize - 1].clone()));
            }
        }

        let end = winner.map_or(deadline, |it| it.reply_arrival);
        self.finish(outcome.on(Sketch { end, ..call }));
        end
    }

    /// By process: how far its clock is ahead.
    fn skews(&mut self) -> BTreeMap<&'static str, u64> {
        let most = self.random.choose(&[1, 30 * MS, 500 * MS, 5000 * MS]);
        TIERS.concat().into_iter().map(|process| (process, self.random.below(most))).collect()
    }

    fn recorded(&self, skews: &BTreeMap<&str, u64>) -> SpanStore {
        let skewed = self.spans.iter().map(|span| {
            let skew = skews[span.service];
            Sketch { start: span.start + skew, end: span.end + skew, ..span.clone() }
        });
        stored(&skewed.collect::<Vec<_>>())
    }
}

fn stored(spans: &[Sketch]) -> SpanStore {
    decoded_spans("otlp-json", spans.iter().map(Sketch::line).collect::<String>())
}

fn has_contradiction(store: &SpanStore, graph: &CausalGraph) -> bool {
    graph.problems(store).iter().any(|found| found.problem == TraceProblem::ContradictoryClock)
}

#[test]
fn no_edge_contradicts_the_true_order_and_no_reply_is_overlooked() {
    let (mut answered, mut abandoned) = (0, 0);
    for seed in 0..crate::sized(40, 2000) {
        let mut traffic = Traffic::new(seed);
        let skews = traffic.skews();
        let store = traffic.recorded(&skews);
        let graph = CausalGraph::new(&store);
        assert!(!has_contradiction(&store, &graph), "seed {seed}");

        let span = |event: EventId| &traffic.spans[store.span(graph.span_of(event)).id() as usize - 1];
        let time = |event| if graph.kind_of(event) == EventKind::Start { span(event).start } else { span(event).end };
        let mut replies = BTreeSet::new();
        for from in graph.events() {
            for (to, kind) in graph.successors(from).filter(|(_, kind)| *kind != EdgeKind::Local) {
                assert!(time(from) <= time(to), "seed {seed}: {kind:?} from {:?} to {:?}", span(from), span(to));
                replies.extend((kind == EdgeKind::ChildEnd).then_some(span(from).id));
            }
        }
        assert_eq!(replies.intersection(&traffic.abandoned).next(), None, "seed {seed}");
        assert_eq!(traffic.answered.difference(&replies).next(), None, "seed {seed}");

        answered += traffic.answered.len();
        abandoned += traffic.abandoned.len();
    }
    assert!(answered > 250 && abandoned > 250, "{answered} answered, {abandoned} abandoned");
}

#[test]
fn an_ambiguous_timeout_is_not_taken_for_clock_skew() {
    const TRUNCATION: u64 = 2 * MS;
    let (mut late, mut corroborated) = (0, 0);
    for seed in 0..crate::sized(200, 2000) {
        let mut traffic = Traffic::generate(seed, Some(AMBIGUOUS[seed as usize / 2 % 2]));
        let skews = traffic.skews();
        let store = traffic.recorded(&skews);
        let graph = CausalGraph::new(&store);

        for span in store.iter().filter(|span| span.name_text() == "handle") {
            let server = &traffic.spans[span.id() as usize - 1];
            let client = &traffic.spans[server.parent as usize - 1];
            // A clock that is behind can make a late server look punctual, which nothing exposes.
            if server.end + skews[server.service] <= client.end + skews[client.service] + TRUNCATION {
                continue;
            }

            let has_edge =
                graph.successors(graph.end(span.index()).unwrap()).any(|(_, kind)| kind == EdgeKind::ChildEnd);
            let is_late = server.end > client.end + TRUNCATION;
            assert!(!(has_edge && is_late), "seed {seed}: from {server:?} to {client:?}");
            late += usize::from(is_late);
            corroborated += usize::from(has_edge);
        }
    }
    assert!(late > 250 && corroborated > 100, "{late} late, {corroborated} corroborated");
}

#[test]
fn measured_clock_offsets_contain_the_true_ones() {
    let mut bounded = 0;
    for seed in 0..crate::sized(20, 1000) {
        let mut traffic = Traffic::new(seed);
        let skews = traffic.skews();
        let store = traffic.recorded(&skews);
        let offsets = ClockOffsets::new(&store, CausalGraph::new(&store).family());

        let by_process: BTreeMap<_, _> = store.iter().map(|span| (span.service_text(), span)).collect();
        let spans: Vec<_> = by_process.into_values().collect();
        for from in &spans {
            let bounds = offsets.from(*from, &spans).unwrap_or_else(|error| panic!("seed {seed}: {error}"));
            for (to, most) in spans.iter().zip(bounds) {
                let lead = skews[to.service_text()] as i64 - skews[from.service_text()] as i64;
                assert!(most.is_none_or(|most| lead <= most), "seed {seed}: {lead} exceeds {most:?}");
                bounded += usize::from(most.is_some() && to.index() != from.index());
            }
        }
    }
    assert!(bounded > 300, "{bounded}");
}

/// By the store's clock, `write` (span 3) runs 2 s after `unlock` (span 5).
fn late_write(client: Outcome, server: Outcome) -> Vec<Sketch> {
    let job = Sketch::new(1, "job", 0, 1200 * MS).of("worker", SERVER);
    let call_write = Sketch::new(2, "call write", 20 * MS, 1020 * MS).of("worker", CLIENT).below(&job);
    let write = Sketch::new(3, "write", 3000 * MS, 3005 * MS).of("store", SERVER).below(&call_write);
    let call_unlock = Sketch::new(4, "call unlock", 1050 * MS, 1070 * MS).of("worker", CLIENT).below(&job);
    let unlock = Sketch::new(5, "unlock", 1055 * MS, 1065 * MS).of("locks", SERVER).below(&call_unlock);
    vec![job, client.on(call_write), server.on(write), call_unlock, unlock]
}

#[track_caller]
fn assert_write_precedes_unlock(spans: &[Sketch], expected: bool) {
    let desk = Desk::new();
    desk.record(spans);
    desk.expect(r#"before("write", "unlock")"#).assert_exit(if expected { &[0] } else { &[1] }, spans);
    desk.run("order spans.jsonl --from 3 --to 5").says(if expected {
        "all of A is before all of B"
    } else {
        "concurrent"
    });
}

#[test]
fn order_and_the_gate_need_the_reply_of_the_server_itself() {
    use Outcome::{Code, Error, Unstated};
    for (client, server, is_answered) in [
        (Code(HTTP, 500), Code(HTTP, 500), true),
        (Code(HTTP, 409), Unstated, true),
        (Error("RemoteError: DiskFull"), Error("DiskFull"), true),
        (Code(HTTP, 504), Code(HTTP, 200), false),
        (Code(HTTP, 502), Unstated, false),
        (Code(HTTP, 0), Unstated, false),
        (Code(GRPC, 4), Code(GRPC, 4), false),
        (Code(GRPC, 1), Code(GRPC, 0), false),
        (Error("TimeoutError"), Unstated, false),
        (Error("ECONNRESET"), Error("EPIPE"), false),
    ] {
        assert_write_precedes_unlock(&late_write(client, server), is_answered);
    }
}

/// What both ends may record of a timeout and of a reply alike.
const AMBIGUOUS: [Outcome; 2] = [Outcome::Unstated, Outcome::Code(HTTP, 504)];

#[track_caller]
fn assert_order_is_unknown(spans: &[Sketch]) {
    let desk = Desk::new();
    desk.record(spans);
    desk.expect(r#"before("write", "unlock")"#).exits(3);
    for pair in ["--from 3 --to 5", "--from 5 --to 3"] {
        let report = desk.run(&format!("order spans.jsonl {pair} --report json")).json().to_string();
        assert!(report.contains(r#""relation":"unknown""#) && report.contains("timed out"), "{report}");
    }
}

#[test]
fn a_presumed_reply_orders_nothing_until_another_call_shows_the_skew() {
    for outcome in AMBIGUOUS {
        let mut spans = late_write(outcome, outcome);
        assert_order_is_unknown(&spans);

        // A second timeout with the same delay is no evidence.
        let again = Sketch::new(6, "call put", 5020 * MS, 6020 * MS).of("worker", CLIENT);
        let put = Sketch::new(7, "put", 8000 * MS, 8005 * MS).of("store", SERVER).below(&again);
        spans.extend([outcome.on(again), outcome.on(put)]);
        assert_order_is_unknown(&spans);

        let call = Sketch::new(8, "call get", 9000 * MS, 9010 * MS).of("worker", CLIENT);
        spans.extend([Sketch::new(9, "get", 11_502 * MS, 11_507 * MS).of("store", SERVER).below(&call), call]);
        assert_write_precedes_unlock(&spans, true);
    }
}

#[test]
fn ordinary_calls_without_a_status_corroborate_each_other() {
    let mut spans = late_write(Outcome::Unstated, Outcome::Unstated);
    spans[1].end = 30 * MS;
    assert_order_is_unknown(&spans);

    let call = Sketch::new(6, "call get", 5020 * MS, 5030 * MS).of("worker", CLIENT);
    spans.extend([Sketch::new(7, "get", 8001 * MS, 8006 * MS).of("store", SERVER).below(&call), call]);
    assert_write_precedes_unlock(&spans, true);
}

#[test]
fn another_call_exposes_a_timeout_that_was_not_recorded() {
    let mut spans = late_write(Outcome::Unstated, Outcome::Unstated);
    let call = Sketch::new(6, "call get", 5 * MS, 15 * MS).of("worker", CLIENT).below(&spans[0]);
    spans.extend([Sketch::new(7, "get", 7 * MS, 12 * MS).of("store", SERVER).below(&call), call]);
    assert_write_precedes_unlock(&spans, false);
}

#[test]
fn a_retry_may_end_with_the_reply_to_an_earlier_attempt() {
    let mut spans = late_write(Outcome::Unstated, Outcome::Unstated);
    spans[1].start = 1000 * MS;
    spans.push(Sketch::new(6, "call write", 0, 1000 * MS).of("worker", CLIENT).below(&spans[0]));
    assert_write_precedes_unlock(&spans, false);
}

#[test]
fn a_server_span_that_ends_after_its_reply_contradicts_no_clock() {
    let first = Sketch::new(1, "call", 0, 10 * MS).of("web", CLIENT);
    let second = Sketch::new(2, "call", 11 * MS, 20 * MS).of("web", CLIENT);
    let store = stored(&[
        Sketch::new(3, "handle", 5 * MS, 14 * MS).of("api", SERVER).below(&first),
        Sketch::new(4, "handle", 12 * MS, 18 * MS).of("api", SERVER).below(&second),
        first,
        second,
    ]);
    let graph = CausalGraph::new(&store);
    assert!(!has_contradiction(&store, &graph));
    assert_eq!(graph.follow_any(&[graph.end(2).unwrap()], &[graph.start(3)]), [true]);
}

#[test]
fn an_error_response_is_no_timeout_although_its_server_continues() {
    let desk = Desk::new();
    for (client, is_timeout) in [(Outcome::Code(HTTP, 500), false), (Outcome::Error("TimeoutError"), true)] {
        let call = Sketch::new(1, "call", 0, 100 * MS).of("web", CLIENT);
        let server = Sketch::new(2, "handle", MS, 300 * MS).of("api", SERVER).below(&call).with(HTTP, 500);
        desk.record(&[client.on(call), server]);

        let report = desk.run("analyze spans.jsonl --report json").json();
        let findings = report["findings"].as_array().unwrap();
        assert_eq!(findings.iter().any(|finding| finding["rule"] == "timeout"), is_timeout, "{findings:?}");
    }
}

#[test]
fn clock_skew_does_not_excuse_what_else_shows_a_timeout() {
    let mut outlasting = late_write(Outcome::Unstated, Outcome::Unstated);
    outlasting[2].start = 30 * MS;
    assert_write_precedes_unlock(&outlasting, false);

    let mut proxied = late_write(Outcome::Code(HTTP, 500), Outcome::Unstated);
    proxied[1] = proxied[1].clone().with("error.type", "timeout");
    assert_write_precedes_unlock(&proxied, false);

    let desk = Desk::new();
    let unmarked = late_write(Outcome::Unstated, Outcome::Unstated);
    desk.write("spans.jsonl", crate::check::spellings::on_host(&unmarked, "host.name", "box"));
    desk.expect(r#"before("write", "unlock")"#).exits(1);
}
