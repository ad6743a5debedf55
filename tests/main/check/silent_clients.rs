//! What the silence of a Redis client excuses is unknown, and shown in every report.

use crate::kit::Desk;

const CONFIGURATION: &str = "[extract]\nrule-sets = ['database']\n\n[[check]]\nmodel = 'kv'\n";

/// One client falls silent, and a minute later another one misses its own write to `menu`.
fn silent_for_a_minute() -> String {
    std::fs::read_to_string("testdata/cases/check/redis-deployments/client-silent-for-a-minute.json").unwrap()
}

#[test]
fn every_route_and_format_has_the_counterexample_the_client_and_the_option() {
    let desk = Desk::with(&[("causet.toml", CONFIGURATION), ("traces.json", &silent_for_a_minute())]);
    for route in ["check", "gate"] {
        for format in ["text", "json", "markdown", "html", "junit", "sarif", "github"] {
            let report = desk.run(&format!("{route} traces.json --report {format}")).exits(3).stdout;
            for part in ["lost write to", "b recorded no end", "silence"] {
                assert!(report.contains(part), "{route}, {format}, {part}: {report}");
            }
        }
    }
}

#[test]
fn a_violation_of_another_key_does_not_hide_it() {
    // The same again on another key, an hour later, after all clients have ended.
    let ended =
        std::fs::read_to_string("testdata/cases/check/redis-deployments/client-ended-a-minute-ago.json").unwrap();
    let mut later: serde_json::Value =
        serde_json::from_str(&ended.replace("menu", "cart").replace("\"17900000", "\"17900036")).unwrap();
    for resource in later["resourceSpans"].as_array_mut().unwrap() {
        for span in resource["scopeSpans"][0]["spans"].as_array_mut().unwrap() {
            for id in ["traceId", "spanId"] {
                span[id] = span[id].as_str().unwrap().chars().rev().collect::<String>().into();
            }
            let mut attributes = span["attributes"].as_array_mut().unwrap().iter_mut();
            let process =
                &mut attributes.find(|it| it["key"] == "causet.redis.process").unwrap()["value"]["stringValue"];
            *process = format!("later-{}", process.as_str().unwrap()).into();
        }
    }

    let traces = format!("{}\n{later}\n", silent_for_a_minute().trim());
    let desk = Desk::with(&[("causet.toml", CONFIGURATION), ("traces.jsonl", &traces)]);
    desk.run("check traces.jsonl").exits(1).says_all(&[
        "✗ lost write to \"cart\"",
        "b recorded no end",
        "leaves 1 key undecided: lost write to \"menu\"",
    ]);
}
