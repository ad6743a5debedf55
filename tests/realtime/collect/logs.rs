//! Log records are stored as durably as spans, and find their spans wherever those are.

use super::{Collector, PROTOBUF, Reserved, contents, framed, request};
use crate::kit::logs::{events, load, protobuf};
use crate::kit::{Desk, causet, until};
use serde_json::{Value, json};

const LOGS: &str = "/opentelemetry.proto.collector.logs.v1.LogsService/Export";

#[test]
fn logs_survive_a_crash_and_the_conversion_of_their_segment() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request([1])));
    let message = protobuf(&[((1, 1), 17, "over HTTP"), ((0, 0), 9, "in no span"), ((3, 3), 17, "before its span")]);
    // A sender may repeat a request.
    (0..2).for_each(|_| assert_eq!(collector.post("/v1/logs", PROTOBUF, &message).unwrap().0, 200));
    assert_eq!(collector.call(LOGS, "identity", framed(&protobuf(&[((1, 1), 9, "over gRPC")]), false)).0, "0");
    // Without any time, the record looks least like one.
    let record =
        |span: &str| json!({"traceId": format!("{:032x}", 1), "spanId": span, "body": {"stringValue": "as JSON"}});
    let records = [record("0000000000000001"), record("1")];
    let json = json!({"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}).to_string();
    let (.., answer) = collector.post("/v1/logs", "content-type: application/json\r\n", json.as_bytes()).unwrap();
    assert_eq!(serde_json::from_slice::<Value>(&answer).unwrap()["partialSuccess"]["rejectedLogRecords"], "1");
    let counted =
        ["logs", "ignored_logs", "rejected_logs"].map(|name| collector.metric(&format!("causet_{name}_total")));
    assert_eq!(counted, [6, 2, 1]);
    collector.kill();
    let expected = ["as JSON", "over HTTP", "over gRPC"];
    assert_eq!(events(&load(&store), 1), expected);

    let collector = Collector::start(&store, &[]);
    assert!(collector.send(&request([1, 3])));
    collector.stop();
    let names: Vec<String> = contents(&store).into_keys().map(|name| name["traces-".len() + 23..].to_owned()).collect();
    assert_eq!(names, ["-logs.otlp", ".parquet", ".parquet"]);
    let data = load(&store);
    assert_eq!((data.spans.len(), events(&data, 1), events(&data, 3)), (2, expected.to_vec(), vec!["before its span"]));

    let said = Collector::start(&store, &["--keep-size", "1"]).stop();
    assert!(contents(&store).is_empty() && !said.contains("no stamp"), "{said}");
}

#[test]
fn logs_go_to_the_owners_of_their_spans() {
    let reserved = [0; 2].map(|_| Reserved::new());
    let peers = reserved.each_ref().map(|port| port.address.clone());
    let stores = [Desk::vacant("a"), Desk::vacant("b")];
    let [first, second] = [0, 1].map(|at| {
        let mut command = causet("collect --store");
        command.arg(&stores[at]).args(["--cluster", &peers.join(","), "--id", &peers[at]]);
        Collector::run_with(command, &format!("http={}", peers[at]))
    });
    let records: Vec<_> = (1..=20u64).map(|id| ((id.into(), id), 9, "hello")).collect();
    assert!(first.send(&request(1..=20)));
    assert_eq!(second.post("/v1/logs", PROTOBUF, &protobuf(&records)).unwrap().0, 200);
    [first, second].into_iter().for_each(|collector| drop(collector.stop()));
    for data in stores.map(|store| load(&store)) {
        assert!(!data.spans.is_empty() && data.spans.iter().all(|span| span.events().len() == 1));
        assert!(data.inputs.iter().all(|input| input.ignored.logs == 0));
    }
}

#[test]
fn the_page_quotes_logs_and_says_what_it_counts() {
    let store = Desk::vacant("store");
    let collector = Collector::start(&store, &["--max-delay", "100ms"]);
    assert!(collector.send(&request([1])));
    until("the trace is shown", || collector.get("/", "").1.contains("Latest traces"));
    assert_eq!(collector.post("/v1/logs", PROTOBUF, &protobuf(&[((1, 1), 13, "cache is cold")])).unwrap().0, 200);
    until("the late log is shown", || collector.get(&format!("/trace/{:032x}", 1), "").1.contains(": cache is cold"));
    let (_, page) = collector.get("/", "");
    let parts =
        ["These counts are a sliding window", "too few traces to compare", "Since the start: 1 span, 1 log record"];
    assert!(parts.iter().all(|part| page.contains(part)), "{page}");
    collector.stop();
}
