//! Rules see a request with its jobs, and are unknown where the recording does not say which request a span belongs to.

use crate::kit::{CLIENT, CONSUMER, Desk, MS, SERVER, Sketch};

const PRODUCER: u8 = 4;
const SECOND: u64 = 1000 * MS;

/// Three requests that authenticate and send a message, and a span after all deadlines.
struct Orders {
    spans: Vec<Sketch>,
    messages: Vec<Sketch>,
}

impl Orders {
    fn new() -> Self {
        let mut spans = vec![Sketch::new(9999, "GET /", 900 * SECOND, 900 * SECOND + MS).of("api", SERVER)];
        let mut messages = Vec::new();
        for number in 1..=3 {
            let (id, start) = (10 * number, SECOND + 100 * number * MS);
            let root = Sketch::new(id, "order", start, start + 20 * MS).of("api", SERVER);
            let auth = Sketch::new(id + 1, "auth", start + 2 * MS, start + 4 * MS).of("api", CLIENT).below(&root);
            let send = Sketch::new(id + 2, "send", start + 9 * MS, start + 12 * MS).of("api", PRODUCER).below(&root);
            messages.push(send.clone());
            spans.extend([root, auth, send]);
        }
        Self { spans, messages }
    }

    /// A span that links to all messages.
    fn batch(&self, name: &'static str) -> Sketch {
        let batch = Sketch::new(100, name, 1400 * MS, 1410 * MS).of("worker", CONSUMER);
        self.messages.iter().fold(batch, Sketch::linked_to)
    }

    fn job(&self, number: usize) -> Sketch {
        let start = 1500 * MS + 100 * number as u64 * MS;
        Sketch::new(200 + number as u64, "process", start, start + 50 * MS).of("worker", CONSUMER)
    }

    fn with(&self, spans: impl IntoIterator<Item = Sketch>) -> Desk {
        let desk = Desk::new();
        desk.record(&Vec::from_iter(self.spans.iter().cloned().chain(spans)));
        desk
    }
}

fn step(id: u64, name: &'static str, parent: &Sketch, after: u64) -> Sketch {
    Sketch::new(id, name, parent.start + after, parent.start + after + 2 * MS).of("worker", CLIENT).below(parent)
}

fn failed(span: Sketch) -> Sketch {
    span.with("error.type", "Refused")
}

#[test]
fn rules_cover_a_request_with_its_linked_jobs() {
    let orders = Orders::new();
    let jobs = Vec::from_iter((0..3).map(|at| orders.job(at).linked_to(&orders.messages[at])));
    let steps = [step(300, "charge", &jobs[0], 5 * MS), step(301, "auth", &jobs[1], 5 * MS)];
    let desk = orders.with(jobs.into_iter().chain(steps));

    for holds in [r#"before("auth", "charge")"#, r#"requires("order", "process")"#, r#"per_trace.max("auth") == 2"#] {
        desk.expect(holds).exits(0);
    }
    desk.expect(r#"requires("order", "charge")"#).exits(1).says("2 of 3");
    desk.expect(r#"unbroken("api")"#).exits(0);
}

#[test]
fn a_root_that_its_children_link_to_is_their_request_and_no_loop() {
    let root = Sketch::new(500, "import", 2 * SECOND, 2 * SECOND + 50 * MS).of("cron", 1);
    let job = Sketch::new(501, "row", 2 * SECOND + MS, 2 * SECOND + 9 * MS).of("worker", CONSUMER);
    let job = job.below(&root).linked_to(&root);
    let desk = Orders::new().with([root, job]);

    desk.expect(r#"requires("import", "row")"#).exits(0);
}

#[test]
fn a_failed_job_raises_the_rate_of_jobs_and_of_its_service_but_not_of_requests() {
    let orders = Orders::new();
    let mut spans = Vec::new();
    for at in 0..3 {
        let job = orders.job(at).linked_to(&orders.messages[at]);
        let receive = Sketch::new(300 + at as u64, "fetch", job.start - 2 * MS, job.start - MS).of("worker", CONSUMER);
        let settle = Sketch::new(400 + at as u64, "commit", job.end, job.end + MS).of("worker", CLIENT);
        spans.push(if at == 0 { failed(job) } else { job }.below(&receive));
        spans.extend([receive, settle.with("messaging.operation.type", "settle")]);
    }

    let desk = orders.with(spans);
    desk.expect("requests.error_rate == 0").exits(0);
    desk.expect("jobs.error_rate < 30%").exits(1).says("over 3 jobs");
    desk.expect(r#"errors.rate("worker") < 30%"#).exits(1).says("over 3 calls");
    orders.with([]).expect("jobs.error_rate < 1%").exits(0);
}

#[test]
fn steps_that_do_not_link_to_their_messages_can_miss_a_deadline_but_not_meet_it() {
    let rule = r#"leads_to("order", "index", within = "2s")"#;
    for (delays_ms, exit) in
        [(&[1, 3, 5][..], 3), (&[1], 3), (&[1, 3], 3), (&[1, 3, 5000], 3), (&[5000], 1), (&[4000, 5000, 6000], 1)]
    {
        let orders = Orders::new();
        let batch = orders.batch("process");
        let steps = Vec::from_iter((300..).zip(delays_ms).map(|(id, ms)| step(id, "index", &batch, ms * MS)));
        orders.with(steps.into_iter().chain([batch])).expect(rule).exits(exit);
    }
}

#[test]
fn jobs_that_do_not_name_their_messages_may_all_have_the_same_one() {
    for charging_jobs in 1..=3 {
        let orders = Orders::new();
        let receive = orders.batch("receive");
        let jobs = Vec::from_iter((0..3).map(|at| orders.job(at).below(&receive)));
        let steps =
            Vec::from_iter((300..).zip(&jobs[..charging_jobs]).map(|(id, job)| step(id, "charge", job, 5 * MS)));
        let desk = orders.with(jobs.into_iter().chain(steps).chain([receive]));

        desk.expect(r#"requires("order", "charge")"#).exits(3);
        desk.expect(r#"leads_to("order", "charge", within = "2s")"#).exits(3);
        desk.expect(r#"before("auth", "charge")"#).exits(0);
    }
}

#[test]
fn a_job_without_a_context_makes_unknown_only_what_it_could_change() {
    let orders = Orders::new();
    let jobs = (0..2).map(|at| orders.job(at).linked_to(&orders.messages[at]));
    let desk = orders.with(jobs.chain([Sketch { links: vec![(0, 0)], ..orders.job(2) }]));

    for unknown in [
        r#"requires("order", "process")"#,
        r#"before("auth", "process")"#,
        r#"leads_to("order", "process", within = "2s")"#,
        r#"per_trace.max("process") <= 1"#,
        r#"trace_duration.max("api", "order") < "500ms""#,
    ] {
        desk.expect(unknown).exits(3).says("may belong to any request").says("1 link without a context");
    }
    for holds in
        [r#"trace_duration.max("api", "order") < "1s""#, r#"before("auth", "send")"#, "requests.error_rate == 0"]
    {
        desk.expect(holds).exits(0);
    }
    desk.expect(r#"trace_duration.max("api", "order") < "100ms""#).exits(1);
}

#[test]
fn a_pushed_job_works_for_its_sender_and_for_the_request_that_delivers_it() {
    let orders = Orders::new();
    let job = orders.job(0).linked_to(&orders.messages[0]);
    let push = Sketch::new(300, "POST /push", job.start - MS, job.end + MS).of("worker", SERVER);
    let desk = orders.with([job.below(&push), push]);

    desk.expect(r#"requires("POST /push", "process")"#).exits(0);
    desk.expect(r#"before("auth", "process")"#).exits(0);
}

#[test]
fn linking_jobs_instead_of_nesting_them_is_no_change_in_a_comparison() {
    let desk = Desk::new();
    for (name, is_linked) in [("base.jsonl", false), ("head.jsonl", true)] {
        let mut lines = String::new();
        for number in 1..=40 {
            let root = Sketch::new(10 * number, "order", number * SECOND, number * SECOND + 20 * MS).of("api", SERVER);
            let send = Sketch::new(root.id + 1, "send", root.start + MS, root.end).of("api", PRODUCER).below(&root);
            let job = Sketch::new(root.id + 2, "process", root.end, root.end + 9 * MS).of("worker", CONSUMER);
            let job = if is_linked { job.linked_to(&send) } else { job.below(&send) };
            let queries = (3..6).map(|id| step(root.id + id, "query", &job, MS));
            lines.extend(queries.map(|query| query.line()).chain([&root, &send, &job].map(Sketch::line)));
        }
        desk.write(name, lines);
    }

    let report = desk.run("diff base.jsonl head.jsonl --json").json();
    assert_eq!(report["diff"]["head"]["traces"], 40);
    let calls = report["diff"]["calls"].as_array().unwrap();
    let query = calls.iter().find(|call| call["operation"] == "query").unwrap();
    assert_eq!(query["base"]["traces"], query["head"]["traces"]);
}

#[test]
fn a_single_step_serves_a_whole_batch_if_incomplete_traces_are_accepted() {
    let orders = Orders::new();
    let batch = orders.batch("process");
    let desk = orders.with([step(300, "index", &batch, MS), batch]);
    desk.expect(r#"requires("order", "index")"#).exits(3).says("which of its steps");

    let that = r#"requires("order", "index") and leads_to("order", "index", within = "2s")"#;
    desk.write(
        "warn.toml",
        format!("[traces]\ninputs = 'spans.jsonl'\nincomplete = 'warn'\n[[expect]]\nthat = '{that}'\n"),
    );
    desk.run("gate --config warn.toml").exits(0);
}

#[test]
fn a_loop_or_a_push_around_jobs_is_no_further_call() {
    const INTERNAL: u8 = 1;
    for is_pushed in [false, true] {
        let orders = Orders::new();
        let mut spans = vec![Sketch::new(300, "deliver", SECOND, 60 * SECOND).of("worker", INTERNAL)];
        for at in 0..3 {
            let job = orders.job(at).linked_to(&orders.messages[at]);
            let push = Sketch::new(310 + at as u64, "deliver", job.start - MS, job.end + MS).of("worker", SERVER);
            let job = job.below(if is_pushed { &push } else { &spans[0] });
            spans.push(if at == 0 { failed(job) } else { job });
            spans.extend(is_pushed.then_some(push));
        }

        let desk = orders.with(spans.into_iter().skip(usize::from(is_pushed)));
        desk.expect(r#"errors.rate("worker") < 30%"#).exits(1).says("over 3 calls");
        desk.expect(r#"per_trace.max("process") <= 1 and trace_duration.max < "2s""#).exits(0);
        desk.expect(r#"requires("deliver", "process") and before("deliver", "process")"#).exits(0);
    }
}

#[test]
fn a_job_that_links_to_its_own_message_too_stays_in_its_request() {
    let orders = Orders::new();
    let job = Sketch { end: 6 * SECOND, ..orders.job(0) }.linked_to(&orders.messages[0]);
    let again = step(300, "resend", &job, MS).of("worker", PRODUCER);
    orders.with([job.linked_to(&again), again]).expect(r#"trace_duration.max("api") < "1s""#).exits(1);
}

#[test]
fn a_job_whose_parent_is_missing_has_a_duration() {
    let orders = Orders::new();
    let job = Sketch { parent: 777, ..orders.job(0).below(&orders.messages[0]) };
    let desk = orders.with([job]);
    desk.expect(r#"trace_duration.max("worker") < "10ms""#).exits(1);
    desk.expect(r#"trace_duration.max("api") < "100ms""#).exits(1);
}

#[test]
fn a_span_below_two_batches_counts_once() {
    let orders = Orders::new();
    let batches = [100, 110].map(|id| Sketch { id, trace: id, ..orders.batch("process") });
    let sends = [0, 1].map(|at| step(300 + at as u64, "send", &batches[at], MS).of("worker", PRODUCER));
    let last = Sketch { name: "final", ..orders.job(0) }.linked_to(&sends[0]).linked_to(&sends[1]);

    let desk = orders.with(batches.into_iter().chain(sends).chain([last]));
    desk.write(
        "warn.toml",
        "[traces]\ninputs = 'spans.jsonl'\nincomplete = 'warn'\n[[expect]]\nthat = 'per_trace.max(\"final\") <= 1'\n",
    );
    desk.run("gate --config warn.toml").exits(3);
}
