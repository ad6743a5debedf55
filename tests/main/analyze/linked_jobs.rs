//! Jobs that run in a trace of their own, and link to their message.

use crate::kit::secrets::unpacked;
use crate::kit::{CLIENT, CONSUMER, Desk, Draws, MS, Random, SERVER, Sketch};
use causet_pipeline::{AnalyzeOptions, Context, Inputs, Plan, Scale, analyze_in_partitions};
use causet_report::outcome::Answer;
use serde_json::{Value, json};
use std::collections::BTreeSet;

const PRODUCER: u8 = 4;
const SECOND: u64 = 1000 * MS;

/// A request of 20 ms, and the span that sends its message after 5 ms.
fn request(id: u64, start: u64) -> [Sketch; 2] {
    let root = Sketch::new(id, "import", start, start + 20 * MS).of("api", SERVER);
    let publish = Sketch::new(id + 1, "publish", start + 5 * MS, start + 8 * MS).of("api", PRODUCER).below(&root);
    [root, publish]
}

/// A job of 30 ms in a trace of its own.
fn job(id: u64, sender: &Sketch, wait: u64) -> Sketch {
    let start = sender.start + wait;
    Sketch::new(id, "process", start, start + 30 * MS).of("worker", CONSUMER).linked_to(sender)
}

/// A span so late that all deadlines have passed.
fn much_later() -> Sketch {
    Sketch::new(9_999_999, "tick", 900 * SECOND, 900 * SECOND + MS)
}

fn recorded(spans: &[Sketch]) -> Desk {
    let desk = Desk::new();
    desk.record(spans);
    desk
}

const EXPECTATIONS: [&str; 9] = [
    r#"trace_duration.max("api", "import") < "2s""#,
    r#"trace_duration.max < "2s""#,
    r#"trace_duration.p50 < "2s""#,
    r#"trace_duration.mean < "4s""#,
    r#"leads_to("import", "process", within = "2s")"#,
    r#"leads_to("publish", "store", within = "2s")"#,
    r#"leads_to("import", "store", within = "60s", times = 1)"#,
    r#"findings("queueing") == 0"#,
    r#"latency.max("worker", "process") < "100ms""#,
];

#[derive(Debug, PartialEq)]
struct Verdicts {
    answers: Vec<Answer>,
    details: Vec<String>,
    warnings: Vec<String>,
}

fn verdicts(desk: &Desk, spans: &[Sketch], in_partitions: bool) -> Verdicts {
    verdicts_of(&EXPECTATIONS, desk, spans, in_partitions)
}

fn verdicts_of(expectations: &[&str], desk: &Desk, spans: &[Sketch], in_partitions: bool) -> Verdicts {
    desk.record(spans);
    let text = "[traces]\ninputs = 'spans.jsonl'\n".to_owned()
        + &*expectations.iter().map(|that| format!("[[expect]]\nthat = '{that}'\n")).collect::<Vec<_>>().concat();
    let plan = Plan::new(causet_gate::config::parse(&desk.join("causet.toml"), text).unwrap()).unwrap();

    let tiny = Scale { partition_spans: 8, ..crate::laws::partitions::TINY };
    let report = match in_partitions {
        true => plan.run_at(&Inputs::default(), (tiny, desk), &Context::default()),
        false => causet_pipeline::gate(&plan, &Inputs::default(), &Context::default()),
    };
    assert_eq!(report.errors, []);
    let gate = report.gate.unwrap();
    Verdicts {
        answers: gate.expectations.iter().map(|each| each.answer).collect(),
        details: gate.expectations.into_iter().map(|each| each.detail).collect(),
        warnings: gate.warnings.into_iter().map(|each| each.message).collect(),
    }
}

/// Requests whose jobs are children of their messages. A job may be late, slow, lost, or send a further message.
fn workload(random: &mut Random) -> Vec<Sketch> {
    let late_in_ten = random.choose(&[0, 0, 1, 6, 10]);
    let is_faulty = random.one_in(3);
    let mut spans = vec![much_later()];
    for number in 1..=12 {
        let [root, mut sender] = request(100 * number, number * SECOND);
        spans.extend([root, sender.clone()]);
        if is_faulty && number > 1 && random.one_in(12) {
            continue;
        }

        let hops = 1 + random.index(2) as u64;
        for hop in 1..=hops {
            let wait = if random.index(10) < late_in_ten { 12 * SECOND } else { 10 * MS };
            let length = if is_faulty && random.one_in(12) { 3 * SECOND } else { 30 * MS };
            let (id, start) = (100 * number + 10 * hop, sender.start + wait + random.index(5000) as u64 * 1000);
            let service = if hop == 1 { "worker" } else { "indexer" };
            let handler = Sketch::new(id, "process", start, start + length).of(service, CONSUMER).below(&sender);

            let (name, kind) = if hop == hops { ("store", CLIENT) } else { ("publish", PRODUCER) };
            sender = Sketch::new(id + 1, name, start + MS, start + 3 * MS).of(service, kind).below(&handler);
            spans.extend([handler, sender.clone()]);
        }
    }
    spans
}

/// Moves most jobs into traces of their own. Parents come before their children.
fn split(spans: &[Sketch], random: &mut Random) -> Vec<Sketch> {
    let mut moved: Vec<Sketch> = Vec::new();
    for span in spans.iter().cloned() {
        moved.push(match moved.iter().find(|parent| parent.id == span.parent) {
            Some(sender) if span.kind == CONSUMER && !random.one_in(5) => {
                Sketch { trace: span.id, parent: 0, ..span }.linked_to(sender)
            }
            Some(parent) => span.below(parent),
            None => span,
        });
    }
    moved
}

#[test]
fn splitting_traces_at_their_queues_changes_no_verdict_also_in_partitions() {
    let desk = Desk::new();
    let mut seen = BTreeSet::new();
    for seed in 0..60 {
        let random = &mut Random::new(seed);
        let whole = workload(random);
        let linked = split(&whole, random);

        let found = verdicts(&desk, &linked, false);
        let expected = verdicts(&desk, &whole, false);
        assert_eq!(found.answers, expected.answers, "seed {seed}: {found:#?} {expected:#?}");
        assert_eq!(found.warnings, expected.warnings, "seed {seed}");
        if seed % 5 == 0 {
            assert_eq!(verdicts(&desk, &linked, true), found, "seed {seed}");
        }
        seen.extend(found.answers.iter().map(|answer| *answer == Answer::Holds).enumerate());
    }
    assert_eq!(seen.len(), 2 * EXPECTATIONS.len(), "{seen:?}");
}

/// The id and duration of the slowest trace, and the longest step of its critical path.
fn slowest(report: &Value) -> Value {
    let trace = &report["slowest_traces"][0];
    let step = &trace["critical_path"][0];
    json!([
        trace["trace_id"].as_str().unwrap(),
        trace["duration_ns"],
        step["span"]["operation"].as_str().unwrap(),
        step["self_ns"]
    ])
}

#[test]
#[ignore = "slow"]
fn splitting_traces_at_their_queues_keeps_the_slowest_trace_also_in_partitions() {
    let mut has_waited = false;
    for seed in 0..20 {
        let random = &mut Random::new(seed);
        let whole = workload(random);
        let expected = slowest(&recorded(&whole).run("analyze spans.jsonl --json").json());
        has_waited |= expected[2] == "[queue] process";

        let desk = recorded(&split(&whole, random));
        assert_eq!(slowest(&desk.run("analyze spans.jsonl --json").json()), expected, "seed {seed}");

        let inputs = Inputs::new([desk.join("spans.jsonl").to_str().unwrap()]);
        let tiny = Scale { partition_spans: 8, ..crate::laws::partitions::TINY };
        let report =
            analyze_in_partitions(&AnalyzeOptions::default(), (&inputs, &[]), (tiny, &desk), &Context::default());
        assert_eq!(slowest(&json!(report.unwrap().unwrap())), expected, "seed {seed}, in partitions");
    }
    assert!(has_waited);
}

#[test]
fn a_batch_counts_for_the_request_that_waited_longest() {
    let [[first, early], [second, late]] = [request(10, SECOND), request(20, 3 * SECOND)];
    let batch = job(30, &late, 4 * SECOND).linked_to(&early);
    let untimed = Sketch::new(40, "publish", 0, 0).of("api", PRODUCER);
    let desk = recorded(&[job(50, &late, 0).linked_to(&untimed), untimed, second, late, batch, first, early]);

    let found = slowest(&desk.run("analyze spans.jsonl --json").json());
    assert_eq!(found, json!([format!("{:032x}", 10), 6035 * MS, "[queue] process", 5997 * MS]));
    desk.run("analyze spans.jsonl").says("and its whole trace 6.0");
}

#[test]
fn healthy_jobs_dilute_no_limit_on_requests() {
    let limits = [
        r#"latency.p50 < "100ms""#,
        r#"latency.mean < "150ms""#,
        r#"latency.p90 < "400ms""#,
        "requests.error_rate < 20%",
    ];
    let desk = Desk::new();
    let mut seen = BTreeSet::new();
    for seed in 0..40 {
        let random = &mut Random::new(seed);
        let bad_in_ten = random.choose(&[0, 2, 6]);
        let mut whole = workload(random);
        for root in whole.iter_mut().filter(|span| span.name == "import" && random.index(10) < bad_in_ten) {
            *root = Sketch { end: root.start + 500 * MS, ..root.clone() }.with("http.response.status_code", 500);
        }
        let linked = split(&whole, random);

        let found = verdicts_of(&limits, &desk, &linked, false);
        let expected = verdicts_of(&limits, &desk, &whole, false);
        for (at, (found, expected)) in found.answers.iter().zip(&expected.answers).enumerate() {
            assert_eq!(found, expected, "seed {seed}: {}", limits[at]);
            seen.extend((*found == Answer::Violated).then_some(at));
        }
        if seed % 5 == 0 {
            assert_eq!(verdicts_of(&limits, &desk, &linked, true), found, "seed {seed}");
        }
    }
    assert_eq!(seen.len(), limits.len(), "{seen:?}");
}

/// How some other trace shows the offset of the worker's clock.
#[derive(Clone, Copy, Debug)]
enum Proof {
    Job,
    LinkedJob,
    CallToWorker,
    CallFromWorker,
}

impl Proof {
    fn spans(self, id: u64) -> Vec<Sketch> {
        let [root, publish] = request(id, 500 * SECOND);
        let (caller, callee) = if matches!(self, Self::CallFromWorker) { ("worker", "api") } else { ("api", "worker") };
        let call = Sketch::new(id, "ask", root.start, root.end).of(caller, CLIENT);
        let served = Sketch::new(id + 1, "ask", call.start + MS, call.end - MS).of(callee, SERVER).below(&call);
        let linked = job(id + 2, &publish, 10 * MS);

        match self {
            Self::Job => vec![root, Sketch { links: Vec::new(), ..linked.below(&publish) }, publish],
            Self::LinkedJob => vec![root, publish, linked],
            Self::CallToWorker | Self::CallFromWorker => vec![call.with("http.response.status_code", 200), served],
        }
    }
}

#[test]
fn a_duration_allows_for_an_offset_that_any_other_trace_proves_also_in_partitions() {
    let desk = Desk::new();
    let limit = [r#"trace_duration.max("api", "import") < "2s""#];
    for proof in [Proof::Job, Proof::LinkedJob, Proof::CallToWorker, Proof::CallFromWorker] {
        // Messages can't show that a clock is ahead.
        let offsets: &[i64] = if matches!(proof, Proof::Job | Proof::LinkedJob) { &[-8] } else { &[-8, 8] };
        for (&offset, is_linked) in offsets.iter().flat_map(|offset| [(offset, false), (offset, true)]) {
            for (wait, answer) in [(10 * MS, Answer::Holds), (8 * SECOND, Answer::Violated)] {
                let [root, publish] = request(10, 20 * SECOND);
                let linked = job(12, &publish, wait);
                let job = if is_linked { linked } else { Sketch { links: Vec::new(), ..linked.below(&publish) } };
                let ticks = (100..200).map(|id| Sketch::new(id, "tick", SECOND, SECOND + MS));

                let mut spans = Vec::from_iter([root, publish, job].into_iter().chain(proof.spans(30)).chain(ticks));
                for span in spans.iter_mut().filter(|span| span.service == "worker") {
                    span.start = span.start.strict_add_signed(offset * 1_000_000_000);
                    span.end = span.end.strict_add_signed(offset * 1_000_000_000);
                }

                let in_memory = verdicts_of(&limit, &desk, &spans, false);
                assert_eq!(in_memory.answers, [answer], "{proof:?} {offset} {is_linked}: {in_memory:?}");
                assert_eq!(verdicts_of(&limit, &desk, &spans, true), in_memory, "{proof:?} {offset} {is_linked}");
            }
        }
    }
}

#[test]
fn an_offset_that_prompt_jobs_refute_excuses_no_late_job() {
    for (last_wait, exit) in [(10 * MS, 0), (8 * SECOND, 3)] {
        for is_linked in [false, true] {
            // The worker's clock was set forward after the prompt job, and nothing shows whether before the other one.
            let mut spans = Proof::CallToWorker.spans(90);
            spans[1].start += 8 * SECOND;
            spans[1].end += 8 * SECOND;
            for (number, wait) in [(1, 10 * MS), (2, last_wait)] {
                let [root, publish] = request(10 * number, 20 * number * SECOND);
                let linked = job(10 * number + 2, &publish, wait);
                let job = if is_linked { linked } else { Sketch { links: Vec::new(), ..linked.below(&publish) } };
                spans.extend([root, publish, job]);
            }

            let desk = recorded(&spans);
            desk.expect(r#"trace_duration.max("api", "import") < "2s""#).exits(exit);
            desk.expect(r#"leads_to("import", "process", within = "2s")"#).exits(exit);
        }
    }
}

#[test]
fn a_duration_allows_for_an_offset_that_drifts() {
    for offset_ms in [-5000_i64, 5000] {
        for (wait, exit) in [(10 * MS, 0), (5 * SECOND, 1)] {
            let [root, publish] = request(10, 20 * SECOND);
            let mut spans = vec![job(12, &publish, wait), root, publish];
            for (id, drift) in [(30, 0), (40, 100 * MS)] {
                let mut call = Proof::CallToWorker.spans(id);
                call[1].start += drift;
                call[1].end += drift;
                spans.extend(call);
            }

            for span in spans.iter_mut().filter(|span| span.service == "worker") {
                span.start = span.start.strict_add_signed(offset_ms * 1_000_000);
                span.end = span.end.strict_add_signed(offset_ms * 1_000_000);
            }
            recorded(&spans).expect(r#"trace_duration.max("api", "import") < "2s""#).exits(exit);
        }
    }
}

#[test]
fn the_jobs_that_a_service_sends_to_itself_dilute_no_limit_on_its_calls() {
    let mut spans = Vec::new();
    for number in 1..=10 {
        let [mut root, publish] = request(10 * number, number * SECOND);
        if number <= 2 {
            root = Sketch { end: root.start + 500 * MS, ..root }.with("http.response.status_code", 500);
        }
        spans.extend([job(10 * number + 2, &publish, 10 * MS).of("api", CONSUMER), root, publish]);
    }

    let desk = recorded(&spans);
    for diluted in [r#"latency.p90("api") < "100ms""#, r#"errors.rate("api") < 15%"#, "errors.rate < 15%"] {
        desk.expect(diluted).exits(1).says("over 10 calls");
    }
    desk.expect(r#"latency.p50("api") < "100ms""#).exits(0);
    desk.expect(r#"errors.rate("api") < 25%"#).exits(0);

    // Of jobs that send each other, none is the request.
    let first = job(1, &much_later(), 10 * MS);
    let second = job(2, &first, 10 * MS);
    let circle = recorded(&[Sketch { links: Vec::new(), ..first }.linked_to(&second), second]);
    circle.expect(r#"latency.mean("worker") < "100ms""#).exits(0);
    circle.expect(r#"latency.mean("worker") < "10ms""#).exits(1);
}

#[test]
fn jobs_and_polls_together_dilute_no_error_rate() {
    let mut spans = Vec::new();
    for number in 1..=10 {
        let [root, publish] = request(10 * number, number * SECOND);
        let tick = Sketch::new(10 * number + 3, "tick", root.start, root.end);
        let status = if number <= 2 { 500 } else { 200 };
        spans.extend([
            job(10 * number + 2, &publish, 10 * MS),
            root.with("http.response.status_code", status),
            publish,
            tick,
        ]);
    }

    let desk = recorded(&spans);
    desk.expect("requests.error_rate < 15%").exits(3).says("which may be polls");
    desk.expect("requests.error_rate < 25%").exits(0);
}

#[test]
fn loose_ends_keep_the_verdict_and_are_counted() {
    let [root, publish] = request(10, SECOND);
    let [_, unrecorded] = request(20, SECOND);
    let desk = recorded(&[root, publish, job(30, &unrecorded, 9 * SECOND), much_later()]);

    let note = "not followed: 1 message without a recorded consumer, and 1 link to a message that is not in the input";
    desk.expect(r#"trace_duration.max < "2s""#).exits(0).says(note);
    desk.expect(r#"leads_to("publish", "process", within = "2s")"#).exits(1).says(note);
    desk.expect(r#"latency.max < "2s""#).exits(0).omits("not followed");
    desk.run("analyze spans.jsonl").exits(0).says(note);
    desk.run("diff spans.jsonl spans.jsonl").says(note);
}

#[test]
fn the_span_that_sends_a_batch_is_no_consumer() {
    let [root, create] = request(10, SECOND);
    let send = Sketch::new(12, "send", create.end, create.end + MS).of("api", CLIENT).below(&root).linked_to(&create);
    let desk = recorded(&[root, create, send]);
    desk.expect(r#"trace_duration.max < "2s""#).exits(0).says("1 message without a recorded consumer");
}

#[test]
fn a_message_of_a_batch_continues_only_in_its_own_handler() {
    let ([first, first_sent], [second, second_sent]) = (request(10, SECOND), request(20, SECOND));
    let receive = Sketch::new(30, "receive", SECOND + 9 * MS, SECOND + 12 * MS).of("worker", CONSUMER);
    let receive = receive.linked_to(&first_sent).linked_to(&second_sent);
    let prompt = job(31, &first_sent, 20 * MS).below(&receive);
    let late = job(32, &second_sent, 5 * SECOND).below(&receive);
    let desk = recorded(&[first, first_sent, second, second_sent, receive, prompt, late, much_later()]);

    desk.expect(r#"leads_to("publish", "process", within = "2s")"#).exits(1).says("for 1 of 2 traces");
    desk.expect(r#"leads_to("publish", "process", within = "9s", times = 1)"#).exits(0);
    desk.expect(r#"trace_duration.min("api", "import") < "100ms""#).exits(0);
    desk.expect(r#"trace_duration.max("api", "import") < "2s""#).exits(1);
}

#[test]
fn a_limit_on_jobs_alone_still_measures_them() {
    let [root, publish] = request(10, SECOND);
    let desk = recorded(&[job(20, &publish, 5 * SECOND), root, publish]);
    desk.expect(r#"trace_duration.max("worker", "process") == "30ms""#).exits(0);
}

#[test]
fn limits_allow_for_a_clock_that_linked_jobs_prove_to_be_behind() {
    for (last_wait, exit) in [(10 * MS, 0), (5 * SECOND, 1)] {
        let mut spans = vec![much_later()];
        for (number, wait) in [(1, 10 * MS), (2, last_wait)] {
            let [root, publish] = request(10 * number, 20 * number * SECOND);
            let job = job(10 * number + 2, &publish, wait);
            spans.extend([root, publish, Sketch { start: job.start - 8 * SECOND, end: job.end - 8 * SECOND, ..job }]);
        }

        let desk = recorded(&spans);
        desk.expect(r#"leads_to("import", "process", within = "2s")"#).exits(exit);
        desk.expect(r#"trace_duration.max < "2s""#).exits(exit);
        desk.run("analyze spans.jsonl").says("the clock of worker is at least 7.96 s behind");
    }
}

#[test]
fn a_job_still_counts_for_its_trace_if_the_sender_is_lost() {
    let [root, lost] = request(10, SECOND);
    for (wait, exit) in [(10 * MS, 0), (5 * SECOND, 1)] {
        let desk = recorded(&[root.clone(), job(20, &lost, wait), much_later()]);
        desk.expect(r#"trace_duration.max("api", "import") < "2s""#).exits(exit).omits("not followed");
        desk.expect(r#"leads_to("import", "process", within = "2s")"#).exits(exit);
    }
}

#[test]
fn a_duration_allows_for_a_clock_that_jobs_in_the_same_trace_prove_to_be_behind() {
    for (last_wait, exit) in [(10 * MS, 0), (7 * SECOND, 1)] {
        let mut spans = Vec::new();
        for (number, wait) in [(1, 10 * MS), (2, last_wait)] {
            let [root, publish] = request(10 * number, 20 * number * SECOND);
            let job = Sketch { links: Vec::new(), ..job(10 * number + 2, &publish, wait).below(&publish) };
            spans.extend([root, publish, Sketch { start: job.start - 8 * SECOND, end: job.end - 8 * SECOND, ..job }]);
        }
        recorded(&spans).expect(r#"trace_duration.max < "2s""#).exits(exit);
    }
}

#[test]
fn a_duration_allows_for_the_clock_of_a_server_only_if_it_replied() {
    let [root, _] = request(10, 20 * SECOND);
    let call = Sketch::new(12, "ask", root.start + MS, root.end - MS).of("api", CLIENT).below(&root);
    for (start, status, exit) in [(12 * SECOND, 200, 0), (28 * SECOND, 200, 0), (28 * SECOND, 504, 1)] {
        let served = Sketch::new(13, "ask", start, start + 15 * MS).of("stock", SERVER).below(&call);
        let call = call.clone().with("http.response.status_code", status);
        recorded(&[root.clone(), call, served]).expect(r#"trace_duration.max < "2s""#).exits(exit);
    }
}

#[test]
#[ignore = "slow"]
fn one_trace_of_a_large_input_is_shown_with_its_whole_jobs() {
    let [root, publish] = request(10, SECOND);
    let first = job(20, &publish, SECOND);
    let forward = Sketch::new(21, "forward", first.start + MS, first.end - MS).of("worker", PRODUCER).below(&first);
    let second = job(30, &forward, SECOND);
    let store = Sketch::new(31, "store", second.start + MS, second.end - MS).of("worker", CLIENT).below(&second);
    let mut spans = vec![root, publish, first, forward, second, store];
    spans.extend((100..120_000).map(|id| Sketch::new(id, "tick", SECOND, SECOND + MS)));

    let command = format!("analyze spans.jsonl --trace-id {:032x} --report html=page.html", 10);
    let desk = recorded(&spans);
    desk.run(&command).exits(0).says("spans were loaded");

    let page = unpacked(&std::fs::read_to_string(desk.join("page.html")).unwrap());
    let data: Value = serde_json::from_str(&page[page.rfind("</html>").unwrap() + "</html>".len()..]).unwrap();
    let traces = data["traces"].as_array().unwrap();
    let trace = traces.iter().find(|trace| trace["id"] == format!("{:032x}", 10)).unwrap();
    let names: Value = trace["spans"].as_array().unwrap().iter().map(|span| span["name"].clone()).collect();
    assert_eq!(names, json!(["import", "publish", "process", "forward", "process", "store"]));
}

#[test]
fn a_poll_proves_skew_only_if_it_ends_before_its_message() {
    let [root, publish] = request(10, 20 * SECOND);
    let poll = |end: u64| Sketch::new(12, "orders receive", SECOND, end).of("worker", CONSUMER);

    for waiting in [poll(publish.end).below(&publish), poll(publish.end).linked_to(&publish)] {
        let desk = recorded(&[root.clone(), publish.clone(), waiting]);
        desk.run("analyze spans.jsonl -v").omits("skew");
        desk.expect(r#"trace_duration.max("api", "import") < "1s""#).exits(0);
    }

    let early = poll(publish.start - 4 * SECOND).below(&publish);
    recorded(&[root, publish, early]).run("analyze spans.jsonl").says("is at least 4.00 s behind");
}

#[test]
fn calls_tell_a_constant_wait_from_a_clock_offset() {
    let desk = Desk::new();
    let write = |name: &str, wait: u64, ahead: u64, has_call: bool| {
        let mut lines = String::new();
        for number in 1..=30 {
            let [root, publish] = request(10 * number, number * SECOND);
            let mut spans = vec![job(10 * number + 2, &publish, wait + ahead + number * 10_000)];
            if has_call {
                let call = Sketch::new(10 * number + 3, "ask", root.start + MS, root.start + 4 * MS);
                let call = call.of("api", CLIENT).below(&root);
                let served = Sketch::new(10 * number + 4, "ask", call.start + MS + ahead, call.end - MS + ahead);
                spans.extend([served.of("worker", SERVER).below(&call), call]);
            }
            lines.extend(spans.iter().chain([&root, &publish]).map(Sketch::line));
        }
        desk.write(name, lines);
    };
    let diff = || desk.run("diff base.jsonl head.jsonl --fail-on medium");

    write("base.jsonl", 10 * MS, 0, false);
    write("head.jsonl", 12 * SECOND, 0, false);
    diff().exits(1).says("to 12.0 s").says("either a wait or a clock offset");
    desk.run("analyze head.jsonl").says("30 messages wait").says("either a wait or a clock offset");

    write("base.jsonl", 10 * MS, 0, true);
    write("head.jsonl", 12 * SECOND, 0, true);
    diff().exits(1).says("to 12.0 s").omits("clock offset");
    desk.run("analyze head.jsonl").says("30 messages wait").omits("clock offset");
    write("head.jsonl", 10 * MS, 12 * SECOND, true);
    diff().exits(0).omits("the wait of");
}

#[test]
fn long_chains_and_circles_of_links_pass_nothing_unseen() {
    let [root, mut sender] = request(10, SECOND);
    let mut spans = vec![root, sender.clone(), much_later()];
    for number in 2..50 {
        let handler = job(10 * number, &sender, 100 * MS);
        sender =
            Sketch::new(handler.id + 1, "again", handler.start, handler.end).of("worker", PRODUCER).below(&handler);
        spans.extend([handler, sender.clone()]);
    }
    spans.push(Sketch { name: "finish", ..job(1000, &sender, 100 * MS) });

    let desk = recorded(&spans);
    desk.expect(r#"trace_duration.max < "4s""#).exits(1);
    desk.expect(r#"leads_to("import", "finish", within = "9s")"#).exits(0);
    desk.expect(r#"leads_to("import", "finish", within = "4s")"#).exits(1);

    spans[3].links = vec![(sender.trace, sender.id)];
    desk.record(&spans);
    desk.expect(r#"trace_duration.max < "4s""#).exits(1);
    desk.run("analyze spans.jsonl --report html").exits(0);
}

#[test]
fn the_html_report_shows_a_linked_job_below_its_message() {
    let [root, publish] = request(10, SECOND);
    let handler = job(20, &publish, 5 * SECOND);
    let store = Sketch::new(21, "store", handler.start + MS, handler.end - MS).of("worker", CLIENT).below(&handler);
    let desk = recorded(&[root, publish, handler, store]);

    for selection in [String::new(), format!("--trace-id {:032x}", 10)] {
        let page = desk.run(&format!("analyze spans.jsonl {selection} --report html")).exits(0).text;
        let page = unpacked(&page);
        let data: Value = serde_json::from_str(&page[page.rfind("</html>").unwrap() + "</html>".len()..]).unwrap();

        let traces = data["traces"].as_array().unwrap();
        let trace = traces.iter().find(|trace| trace["id"] == format!("{:032x}", 10)).unwrap();
        let spans = trace["spans"].as_array().unwrap();
        let rows: Value = spans.iter().map(|span| json!([span["name"], span["depth"]])).collect();
        assert_eq!(rows, json!([["import", 0], ["publish", 1], ["process", 2], ["store", 3]]));
        assert_eq!([&trace["duration"], &trace["extent"]], [20 * MS, 5035 * MS]);
        assert_eq!(spans[3]["critical"], json!([[5006 * MS, 5034 * MS]]));
    }
}

#[test]
fn a_trace_with_late_work_also_has_the_path_of_its_response() {
    let [root, publish] = request(10, SECOND);
    let late = Sketch { links: Vec::new(), ..job(12, &publish, 5 * SECOND).below(&publish) };
    let desk = recorded(&[root.clone(), publish.clone(), late]);
    let command = format!("analyze spans.jsonl --trace-id {:032x}", 10);
    desk.run(&command).says("Response time 20.0 ms: 85 % api import (17.0 ms), 15 % api publish (3.00 ms)");

    let report = desk.run(&format!("{command} --json")).json();
    let time = |span: usize, path: &str| -> u64 {
        let intervals = report["trace"]["spans"][span][path].as_array().unwrap().iter();
        intervals.map(|interval| interval[1].as_u64().unwrap() - interval[0].as_u64().unwrap()).sum()
    };
    assert_eq!([0, 1, 2].map(|span| time(span, "response_critical") / MS), [17, 3, 0]);
    assert_eq!([0, 1, 2].map(|span| time(span, "critical") / MS), [5, 3, 30]);

    recorded(&[root, publish]).run(&command).omits("Response time");
}
