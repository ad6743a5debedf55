//! Systems that are still running, or have had several incidents: what is missing at the end, what comes first, and why jobs wait.

use crate::kit::secrets::unpacked;
use crate::kit::{CLIENT, CONSUMER, Desk, MS, SERVER, Sketch, run};
use causet_pipeline::{AnalyzeOptions, Context, Inputs, Scale, analyze_in_partitions, analyze_paths};
use causet_report::statistics::mixed;
use serde_json::{Value, json};
use std::fs::File;

const SECOND: u64 = 1000 * MS;
const PRODUCER: u8 = 4;
const TWO_INCIDENTS: &str = "testdata/cases/analyze/incidents/two-incidents.jsonl.gz";

fn analyzed(spans: &[Sketch]) -> Value {
    let desk = Desk::new();
    desk.record(spans);
    desk.run("analyze spans.jsonl --no-config --report json").exits(0).json()
}

/// The service of each incident's cause.
fn culprits(report: &Value) -> Vec<String> {
    let name = |incident: &Value| incident["cause"]["service"].as_str().unwrap().to_owned();
    report["incidents"].as_array().unwrap().iter().map(name).collect()
}

/// Five requests a second, in which `web` calls `stock`. That takes so many milliseconds at each second.
fn shop(seconds: u64, stock_ms: impl Fn(u64) -> u64) -> Vec<Sketch> {
    let mut spans = Vec::new();
    for request in 0..5 * seconds {
        let (id, start) = (10 * request + 1, request * 200 * MS);
        let end = start + stock_ms(start / SECOND) * MS + mixed(id) % MS;
        let root = Sketch::new(id, "GET /cart", start, end + 4 * MS).of("web", SERVER);
        let call = Sketch::new(id + 1, "GET", start + MS, end + 3 * MS).of("web", CLIENT).below(&root);
        let visit = Sketch::new(id + 2, "GET /stock", start + 2 * MS, end + 2 * MS).of("stock", SERVER).below(&call);
        spans.extend([root, call, visit]);
    }
    spans
}

/// Without the spans of a service from some second on.
fn silent_after(second: u64, service: &str, mut spans: Vec<Sketch>) -> Vec<Sketch> {
    spans.retain(|span| span.service != service || span.end < second * SECOND);
    spans
}

#[test]
fn a_last_batch_that_is_missing_accuses_nobody() {
    for service in ["web", "stock"] {
        let report = analyzed(&silent_after(55, service, shop(60, |_| 20)));
        assert_eq!((&report["root_causes"], &report["findings"]), (&json!([]), &json!([])), "{service}");
        assert!(report["watermark_ns"].is_u64(), "{service}");
    }
    assert!(analyzed(&shop(60, |_| 20)).get("watermark_ns").is_none());
}

#[test]
fn a_longer_silence_is_evidence_and_slow_spans_count_to_the_end() {
    assert_eq!(culprits(&analyzed(&silent_after(35, "stock", shop(60, |_| 20)))), ["stock"]);

    let report = analyzed(&shop(60, |second| if second >= 54 { 150 } else { 20 }));
    assert_eq!(culprits(&report), ["stock"]);
    assert!(report["incidents"][0]["end_ns"].is_null());
}

#[test]
fn partitions_have_the_watermark_of_all_spans() {
    let (desk, context) = (Desk::new(), Context::default());
    desk.record(&silent_after(115, "web", shop(120, |second| if second >= 60 { 150 } else { 20 })));
    let inputs = Inputs::new([desk.path("spans.jsonl")]);
    let options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };

    let whole = analyze_paths(&inputs, &[], &options, &|_| {}, &context).unwrap().analysis;
    let scale = Scale { fitting_spans: 100, partition_spans: 200, ..crate::laws::partitions::TINY };
    let parts = analyze_in_partitions(&options, (&inputs, &[]), (scale, desk.as_ref()), &context).unwrap().unwrap();

    assert_eq!(whole.incidents.len(), 1);
    assert_eq!(parts.analysis.incidents, whole.incidents);
    assert_eq!(parts.analysis.watermark_ns, whole.watermark_ns);
    assert!(parts.analysis.findings.iter().all(|finding| finding.rule != "orphan-spans"));
}

#[test]
fn the_current_incident_comes_first_in_every_report() {
    let report = run(&["analyze", TWO_INCIDENTS, "--report", "json"]).exits(0).json();
    assert_eq!(culprits(&report), ["stock", "catalog"]);

    let [current, past] = [0, 1].map(|at| &report["incidents"][at]);
    assert!(current["end_ns"].is_null() && past["end_ns"].as_u64().unwrap() < current["start_ns"].as_u64().unwrap());
    assert_eq!([&current["harm"]["effect"], &past["harm"]["effect"]], ["slow", "failed"]);
    assert_eq!(report["root_causes"][1]["end_ns"], past["end_ns"]);
    assert!(report["root_causes"][0].get("footprint").is_none());

    run(&["analyze", TWO_INCIDENTS]).says_all(&["stock is the possible cause", "2. catalog (possible), but over"]);
    let page = unpacked(&run(&["analyze", TWO_INCIDENTS, "--report", "html"]).text);
    for part in ["Incident 1 is going on", "Incident 2 is over", "<a href=\"#cause-2\">catalog</a>", "id=\"cause-2\""] {
        assert!(page.contains(part), "{part}");
    }
}

#[test]
fn a_fault_that_comes_back_is_a_second_incident() {
    let is_slow = |second: u64| (30..60).contains(&second) || second >= 150;
    let report = analyzed(&shop(180, |second| if is_slow(second) { 150 } else { 20 }));

    assert_eq!(culprits(&report), ["stock", "stock"]);
    let seconds = |time: &Value| time.as_u64().map(|ns| (ns + SECOND / 2) / SECOND % 1000);
    let periods = [0, 1].map(|at| ["start_ns", "end_ns"].map(|time| seconds(&report["incidents"][at][time])));
    assert_eq!(periods, [[Some(150), None], [Some(30), Some(60)]]);
}

#[test]
fn errors_and_a_later_slowdown_of_one_operation_are_two_incidents() {
    let mut spans = shop(180, |second| if second >= 140 { 240 } else { 20 });
    for span in spans.iter_mut().filter(|span| (50 * SECOND..80 * SECOND).contains(&span.start)) {
        span.attributes.push(("error.type", "KeyError".into()));
    }
    let report = analyzed(&spans);

    assert_eq!(culprits(&report), ["stock", "stock"]);
    assert_eq!([0, 1].map(|at| &report["incidents"][at]["harm"]["effect"]), ["slow", "failed"]);
}

/// The numbers of a queue.
#[derive(Clone, Copy)]
struct Queue {
    jobs_per_second: u64,
    job_ms: u64,
    consumers: usize,
}

const CALM: Queue = Queue { jobs_per_second: 4, job_ms: 300, consumers: 2 };

/// A queue that is calm for a minute, and then as given for another. Jobs arrive irregularly.
fn queue(later: Queue) -> Vec<Sketch> {
    let (mut spans, mut free_at, mut now) = (Vec::new(), [0; 2], 0);
    while now < 120 * SECOND {
        let id = 10 * spans.len() as u64 + 1;
        let Queue { jobs_per_second, job_ms, consumers } = if now < 60 * SECOND { CALM } else { later };
        now += mixed(id) % (2 * SECOND / jobs_per_second);

        let root = Sketch::new(id, "POST /order", now, now + 5 * MS).of("api", SERVER);
        let send = Sketch::new(id + 1, "send mails", now + MS, now + 2 * MS).of("api", PRODUCER).below(&root);
        let consumer = (0..consumers).min_by_key(|at| free_at[*at]).unwrap();
        let start = free_at[consumer].max(now + 3 * MS);
        free_at[consumer] = start + job_ms * MS + mixed(!id) % (10 * MS);
        let job = Sketch::new(id + 2, "process mails", start, free_at[consumer]).of("mailer", CONSUMER).below(&send);
        spans.extend([root, send, job.with("consumer", consumer)]);
    }
    spans
}

/// The report on a queue whose consumers are instances.
fn analyzed_queue(later: Queue) -> Value {
    let lines = queue(later).into_iter().map(|span| {
        let mut line: Value = serde_json::from_str(&span.line()).unwrap();
        if let Some((_, consumer)) = span.attributes.first() {
            let instance =
                json!({"key": "service.instance.id", "value": {"stringValue": format!("mailer-{consumer}")}});
            line["resourceSpans"][0]["resource"]["attributes"].as_array_mut().unwrap().push(instance);
        }
        format!("{line}\n")
    });
    let desk = Desk::with(&[("spans.jsonl", lines.collect::<String>())]);
    desk.run("analyze spans.jsonl --no-config --report json").exits(0).json()
}

#[test]
fn a_backlog_is_blamed_on_the_number_that_changed() {
    assert_eq!(analyzed_queue(CALM)["incidents"], json!([]));

    for (later, service, instance, changed) in [
        (Queue { jobs_per_second: 9, ..CALM }, "api", None, "job-rate"),
        (Queue { job_ms: 700, ..CALM }, "mailer", None, "job-time"),
        (Queue { consumers: 1, ..CALM }, "mailer", Some("mailer-1"), "consumers"),
    ] {
        let report = analyzed_queue(later);
        let cause = &report["root_causes"][0];
        assert_eq!((culprits(&report), cause["instance"].as_str()), (vec![service.to_owned()], instance), "{cause}");

        for name in ["job-rate", "job-time", "consumers"] {
            let number = cause["evidence"].as_array().unwrap().iter().find(|number| number["name"] == name).unwrap();
            let factor = number["value"].as_f64().unwrap() / number["baseline"].as_f64().unwrap();
            assert_eq!(factor.ln().abs() > 1.5_f64.ln(), name == changed, "{number}");
        }
    }
}

#[test]
fn the_gate_takes_files_as_finished_but_not_a_store_that_is_being_written() {
    let desk = Desk::new();
    let record = |spans: &[Sketch]| desk.write("data/spans.jsonl", spans.iter().map(Sketch::line).collect::<String>());
    desk.write("causet.toml", "[traces]\ninputs = ['data']\n[[expect]]\nthat = 'unbroken()'\n");

    record(&silent_after(57, "web", shop(60, |_| 20)));
    desk.run("gate").exits(1).says("`--until -10s` leaves them out");
    desk.run("gate --until -10s").exits(0).says_all(&["in 250 traces", "--until: 50 traces with 0 failed spans"]);
    desk.run("gate --since -20s --until -10s").exits(0).says("in 50 traces");
    desk.run("gate --until -1h").exits(4).says("no request began between --since and --until");
    desk.run("gate --since -10s --until -20s").exits(2).says("--since must be earlier than --until");

    let lock = File::create(desk.path("data/.lock")).unwrap();
    lock.lock().unwrap();
    desk.run("gate").exits(3).says("may not have arrived yet");

    // A refused call will never get the span of a server.
    let mut crashed = silent_after(57, "stock", shop(60, |_| 20));
    for call in crashed.iter_mut().filter(|span| span.kind == CLIENT && span.start > 57 * SECOND) {
        call.attributes.push(("error.type", "ECONNREFUSED".into()));
    }
    record(&crashed);
    desk.write("through.toml", "[traces]\ninputs = ['data']\n[[expect]]\nthat = 'unbroken(\"web\", \"stock\")'\n");
    desk.run("gate --config through.toml").exits(1).omits("--until");

    // An earlier gap is a violation all the same.
    let mut spans = silent_after(57, "web", shop(60, |_| 20));
    spans.remove(1);
    record(&spans);
    desk.run("gate").exits(1).omits("--until");
    desk.run("gate --until -10s").exits(1);
}

#[test]
fn a_period_keeps_the_jobs_of_its_requests() {
    let mut spans = Vec::new();
    for second in 0..60 {
        let (id, start) = (10 * second + 1, second * SECOND);
        let root = Sketch::new(id, "order", start, start + 5 * MS).of("api", SERVER);
        let send = Sketch::new(id + 1, "send", start + MS, start + 2 * MS).of("api", PRODUCER).below(&root);
        let job = Sketch::new(id + 2, "ship", start + 3 * SECOND, start + 3 * SECOND + MS);
        spans.extend([job.of("worker", CONSUMER).linked_to(&send), root, send]);
    }
    let desk = Desk::new();
    desk.record(&spans);

    desk.expect(r#"requires("order", "ship")"#).exits(0);
    desk.run("gate --config gate.toml --since -40s --until -10s").exits(0).says("66 traces");
}
