//! W3C Trace Context, checked against the recommendation's grammar and against its test suite.

use crate::kit::{decoded_spans, encoded};
use crate::public_data;
use causet_formats::{self as formats, Writes};
use causet_traces::causal::CausalGraph;
use causet_traces::trace_context::{Flags, KeyRules, MOST_MEMBERS, PASSED_ON, TraceParent, TraceState, read_headers};
use serde_json::Value;

const PARENT: &str = "00-9d3e61c7b02f48a5b7c4e8150fa6d239-5c28f0a1e97b3d64-01";

/// Replaces, inserts and deletes a character at every position.
#[test]
fn a_traceparent_has_lowercase_hexadecimal_fields_of_fixed_lengths() {
    let is_valid = |text: &str| TraceParent::parse(text).is_ok();
    for (at, original) in PARENT.char_indices() {
        let (before, after) = (&PARENT[..at], &PARENT[at + 1..]);
        for other in (0..128).map(char::from).chain(['é']) {
            let fits = if original == '-' { other == '-' } else { matches!(other, '0'..='9' | 'a'..='f') };
            assert_eq!(is_valid(&format!("{before}{other}{after}")), fits, "{other:?} at {at}");
        }
        assert!(!is_valid(&format!("{before}{after}")), "without byte {at}");
        assert!(!is_valid(&format!("{before}0{original}{after}")), "one more at {at}");
        assert!(!is_valid(before), "cut at {at}");
    }
    let (trace_id, parent_id) = (&PARENT[3..35], &PARENT[36..52]);
    for (text, valid) in [
        (format!("\t {PARENT} \t"), true),
        (PARENT.replace(trace_id, &"0".repeat(32)), false),
        (PARENT.replace(parent_id, &"0".repeat(16)), false),
        (format!("ff{}", &PARENT[2..]), false),
        // Only later versions may have further fields.
        (format!("{PARENT}-7"), false),
        (format!("fe{}-7", &PARENT[2..]), true),
        (format!("fe{}7", &PARENT[2..]), false),
    ] {
        assert_eq!(is_valid(&text), valid, "{text}");
    }
}

#[test]
fn keys_of_a_tracestate_follow_the_grammar_of_their_level() {
    let long = |length| "k".repeat(length);
    for (key, by_level) in [
        ("a0_-*/z".to_owned(), [true, true]),
        (long(256), [true, true]),
        (format!("7{}@{}", long(240), long(14)), [true, true]),
        (format!("{}@k", long(242)), [false, true]),
        (format!("k@{}", long(15)), [false, true]),
        ("7up".to_owned(), [false, true]),
        ("k@7".to_owned(), [false, true]),
        ("k@".to_owned(), [false, true]),
        ("k@k@k".to_owned(), [false, true]),
        (long(257), [false, false]),
        (String::new(), [false, false]),
    ] {
        let is_valid = |level| TraceState::parse([&*format!("{key}=v")], level).is_ok();
        assert_eq!([KeyRules::One, KeyRules::Two].map(is_valid), by_level, "{key}");
    }
    for key in ["@k", "_k", "K", "kK", "k.k", "k k", "k ", "ké"] {
        for level in [KeyRules::One, KeyRules::Two] {
            assert!(TraceState::parse([&*format!("{key}=v")], level).is_err(), "{key}");
        }
    }
}

#[test]
fn values_of_a_tracestate_are_printable_and_short() {
    let value = |text: &str| Some(TraceState::parse([&*format!("k={text}")], KeyRules::Two).ok()?.get("k")?.to_owned());
    for character in (0..128).map(char::from).chain(['é']) {
        let text = format!("{character}v");
        let is_allowed = matches!(character, ' '..='~') && !matches!(character, ',' | '=');
        assert_eq!(value(&text), is_allowed.then_some(text), "{character:?}");
    }
    assert_eq!([0, 1, 256, 257].map(|length| value(&"v".repeat(length)).is_some()), [false, true, true, false]);
}

#[test]
fn a_bad_traceparent_starts_a_new_trace_and_a_bad_tracestate_is_dropped() {
    let state = |headers: &[(&str, &str)]| Some(read_headers(headers, KeyRules::Two)?.1.format(usize::MAX));
    let parent = ("traceparent", PARENT);
    assert_eq!(state(&[("tracestate", "n=1")]), None);
    assert_eq!(state(&[("traceparent", &PARENT[1..]), ("tracestate", "n=1")]), None);
    assert_eq!(state(&[parent, parent]), None);
    assert_eq!(state(&[("x-traceparent", PARENT)]), None);
    assert_eq!(state(&[("TRACEparent", PARENT), ("traceSTATE", "n=1"), ("x-tracestate", "s=2")]).unwrap(), "n=1");
    let members = |count| (0..count).map(|number| format!("k{number}=v")).collect::<Vec<_>>().join(",");
    let (most, too_many) = (members(32), members(33));
    for (headers, expected) in [
        (&[][..], ""),
        (&["w=3,n=1", "", "e=2"], "w=3,n=1,e=2"),
        (&["\tw=3 ,, \tn=1\t,"], "w=3,n=1"),
        (&[most.as_str()], most.as_str()),
        (&[too_many.as_str()], ""),
        (&[most.as_str(), "n=1"], ""),
        (&["w=3,n=1", "w=4"], ""),
        (&["w=3,n"], ""),
    ] {
        let headers: Vec<_> = [parent].into_iter().chain(headers.iter().map(|value| ("tracestate", *value))).collect();
        assert_eq!(state(&headers).unwrap(), expected, "{headers:?}");
    }
}

/// `trace` is the trace id to continue, or null if a new trace must start. `state` is the expected `tracestate` by
/// Level 2 and, if different, by Level 1.
#[test]
fn the_suite_of_the_recommendation() {
    let Some(path) = public_data::path("public/trace-context/cases.jsonl") else { return };
    let cases = std::fs::read_to_string(path).unwrap();
    let mut wrong = Vec::new();
    for (line, case) in cases.lines().enumerate() {
        let case: Value = serde_json::from_str(case).unwrap();
        let headers: Vec<(&str, &str)> = case["headers"]
            .as_array()
            .unwrap()
            .iter()
            .map(|pair| (pair[0].as_str().unwrap(), pair[1].as_str().unwrap()))
            .collect();
        for (level, name) in [(KeyRules::Two, "state"), (KeyRules::One, "level_1_state")] {
            let state = case.get(name).unwrap_or(&case["state"]).as_str().unwrap();
            let read = read_headers(&headers, level);
            let trace = read.as_ref().map(|(parent, _)| format!("{:032x}", parent.trace_id));
            let passed = read.as_ref().map_or_else(String::new, |(_, state)| state.format(usize::MAX));
            if trace.as_deref() != case["trace"].as_str() || passed != state {
                wrong.push((line + 1, case["case"].clone(), level, read));
            }
        }
    }
    assert!(cases.lines().count() > 90);
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn what_is_written_is_read_again() {
    let text = "00-9d3e61c7b02f48a5b7c4e8150fa6d239-5c28f0a1e97b3d64-03";
    let parent = TraceParent::parse(text).unwrap();
    assert_eq!((parent.trace_id, parent.parent_id), (0x9d3e_61c7_b02f_48a5_b7c4_e815_0fa6_d239, 0x5c28_f0a1_e97b_3d64));
    assert!(parent.flags.contains(Flags::SAMPLED) && parent.flags.contains(Flags::RANDOM));
    assert_eq!(parent.to_string(), text);
    // The header of a later version is passed on in version 00 format, without unknown fields.
    let later = TraceParent::parse("cc-9d3e61c7b02f48a5b7c4e8150fa6d239-5c28f0a1e97b3d64-ff-more").unwrap();
    assert_eq!(later.to_string(), text);
    assert_eq!(TraceParent::parse("00-9d3e").unwrap_err().to_string().split(':').next(), Some("byte 7"));
}

/// The most recent members are kept. Whole members are dropped: long ones first, then from the end.
#[test]
fn a_state_is_changed_and_cut_as_it_should() {
    let mut state = TraceState::parse(["bar=0"], KeyRules::Two).unwrap();
    for (key, value) in [("foo", "1"), ("bar", "2"), ("baz", "3")] {
        assert!(state.set(key, value));
    }
    assert_eq!(state.format(PASSED_ON), "baz=3,bar=2,foo=1");
    assert_eq!(state.get("bar"), Some("2"));
    for (key, value) in [("", "a"), ("FOO", "a"), ("@a", "a"), ("a.b", "a"), ("a", ""), ("a", "b=c"), ("a", "b ")] {
        assert!(!state.set(key, value), "{key}={value}");
    }
    let (long, longer) = ("x".repeat(129), "y".repeat(250));
    assert!(state.set("long", &long) && state.set("longer", &longer) && state.set("short", "z"));
    assert_eq!(state.format(PASSED_ON).len(), "short=z,longer=,long=,baz=3,bar=2,foo=1".len() + 129 + 250);
    assert_eq!(state.format(300), format!("short=z,longer={longer},baz=3,bar=2,foo=1"));
    assert_eq!(state.format(29), "short=z,baz=3,bar=2,foo=1");
    assert_eq!(state.format(20), "short=z,baz=3,bar=2");
    assert_eq!(state.format(3), "");
    for number in 0..40 {
        assert!(state.set(&format!("k{number}"), "v"));
    }
    assert_eq!(state.members().len(), MOST_MEMBERS);
    assert_eq!(state.members().next(), Some(("k39", "v")));
}

/// Every format that can represent a recorded `tracestate` keeps it unchanged; a single parser validates it.
#[test]
fn a_bad_state_in_a_trace_is_kept_and_told() {
    let span = |id: &str, state: &str, link: &str| {
        format!(
            r#"{{"traceId":"{:032x}","spanId":"{id}","name":"n","startTimeUnixNano":"1000","endTimeUnixNano":"2000","traceState":{state},"links":[{{"traceId":"{:032x}","spanId":"00000000000000aa","traceState":{link}}}]}}"#,
            7, 7
        )
    };
    let (good, bad) = (r#""north=a7Kq,south=1""#, r#""north=1, South=2""#);
    let spans = [span("00000000000000aa", good, good), span("00000000000000ab", bad, good)];
    let spans = [&spans[..], &[span("00000000000000ac", r#""a=1,a=2""#, bad)]].concat().join(",");
    let otlp = format!(r#"{{"resourceSpans":[{{"scopeSpans":[{{"spans":[{spans}]}}]}}]}}"#);
    let store = decoded_spans("otlp-json", otlp.into_bytes());
    for format in formats::ALL.iter().filter(|format| matches!(format.writes, Writes::Spans(_))) {
        let written = encoded(format.entry.id, &store);
        let back = decoded_spans(format.entry.id, written);
        let state = |at: usize| back.text(back.span(at).trace_state());
        assert_eq!([0, 1, 2].map(state), ["north=a7Kq,south=1", "north=1, South=2", "a=1,a=2"]);
        let link = back.span(2).links().next().unwrap().trace_state;
        let keeps_links = !format.loses.contains(&"everything in a link except its ids and type");
        assert_eq!(back.text(link), if keeps_links { "north=1, South=2" } else { "" }, "{}", format.entry.id);
        let graph = CausalGraph::new(&back);
        let found = graph.problems(&back).iter().find(|found| found.problem.id() == "invalid-tracestate").unwrap();
        let detail = r#"member 2: not a valid key, in "north=1, South=2""#;
        let count = 2 + u64::from(keeps_links);
        assert_eq!((found.count, found.example, found.detail.as_deref()), (count, 1, Some(detail)));
    }
}
