//! Live incidents of a real collector: its output, its gauge, and a restart. Their timing is tested in simulated time, in
//! `searching.rs`.

use super::{Collector, request};
use crate::kit::{Desk, causet, until};
use opentelemetry_proto::tonic::trace::v1::TracesData;
use prost::Message;
use serde_json::Value;
use std::io::read_to_string;
use std::process::Stdio;
use std::time::Duration;

const START_NS: u64 = 1_700_000_000_000_000_000;
const STEP_NS: u64 = 100_000_000;
/// From this one on, requests are ten times slower.
const FIRST_SLOW: u64 = 200;

/// Ten requests to `cart` in each second of its own clock.
struct Traffic {
    sent: u64,
}

impl Traffic {
    fn send(&mut self, collector: &Collector, requests: u64) {
        let numbers = self.sent..self.sent + requests;
        let mut data = TracesData::decode(&request(numbers.clone().map(|number| number + 1))[..]).unwrap();
        for (span, number) in data.resource_spans[0].scope_spans[0].spans.iter_mut().zip(numbers) {
            let usual_ns = 8_000_000 + number % 7 * 100_000;
            span.start_time_unix_nano = START_NS + number * STEP_NS;
            span.end_time_unix_nano = span.start_time_unix_nano + usual_ns * if number < FIRST_SLOW { 1 } else { 10 };
        }
        assert!(collector.send(&data.encode_to_vec()));
        self.sent += requests;
    }

    fn until_it_is_open(&mut self, collector: &Collector) {
        until("the incident is open", || {
            self.send(collector, 10);
            std::thread::sleep(Duration::from_millis(300));
            collector.get("/", "host: localhost\r\n").1.contains("1 open incident: cart")
        });
        assert_gauge(collector);
    }
}

fn assert_gauge(collector: &Collector) {
    let metrics = collector.get("/metrics", "").1;
    assert!(metrics.contains("\ncauset_open_incidents{service=\"cart\",fault=\"cpu\",severity="), "{metrics}");
}

fn start(store: &Desk, report: &str) -> Collector {
    let mut command = causet(&["collect", "--max-delay", "300ms", "--report", report, "--store"]);
    command.arg(store).stdout(Stdio::piped());
    Collector::run(command)
}

fn output(mut collector: Collector) -> String {
    let stdout = collector.process.stdout.take().unwrap();
    collector.stop();
    read_to_string(stdout).unwrap()
}

#[test]
fn an_incident_is_open_again_after_a_restart_with_its_id_and_its_start() {
    let (store, mut traffic) = (Desk::vacant("store"), Traffic { sent: 0 });
    let collector = start(&store, "ndjson");
    traffic.send(&collector, FIRST_SLOW + 50);
    traffic.until_it_is_open(&collector);

    let lines: Vec<Value> = output(collector).lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let incidents = Vec::from_iter(lines.iter().filter(|line| line["type"] == "incident"));
    let [opened] = incidents[..] else { panic!("{lines:?}") };
    assert_eq!((&opened["event"], &opened["start_ns"]), (&"opened".into(), &(START_NS + FIRST_SLOW * STEP_NS).into()));
    assert_eq!(lines.iter().filter(|line| line["type"] == "root-cause").count(), 1);

    // All that this run receives is slow.
    let collector = start(&store, "text");
    let page = collector.get("/", "host: localhost\r\n").1;
    assert!(page.contains("1 unconfirmed incident: cart") && !page.contains("nothing to check"));
    assert_gauge(&collector);
    traffic.until_it_is_open(&collector);

    let (text, id) = (output(collector), opened["id"].as_str().unwrap());
    let line = text.lines().find(|line| line.starts_with("opened")).unwrap();
    assert!(line.contains(&format!("incident {id} in cart")) && line.contains("since 22:13:40 UTC"), "{text}");
    assert!(text.contains("\nroot cause cart: "), "{text}");
}

#[test]
fn a_corrupt_list_of_incidents_is_reported() {
    let store = Desk::vacant("store");
    Collector::start(&store, &[]).stop();

    store.write(".causet-incidents", "{");
    let notes = Collector::start(&store, &[]).stop();
    assert!(notes.contains("starting without the earlier incidents"), "{notes}");
}
