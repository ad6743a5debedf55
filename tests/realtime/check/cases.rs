//! Small inputs as users bring them, each with its right result: `testdata/cases/check/*/cases.json`.

use crate::kit::released::elements;

/// The search for some session guarantees outlasts the timeout, and the required level needs only a moment.
#[test]
fn strongest_leaves_time_for_the_required_level() {
    let check = "check testdata/cases/check/unchecked-operations/strongest-spends-all-on-one-level.jsonl --timeout 5s --report json";
    for (level, verdict, code) in [("read-your-writes", "violated", 1), ("bounded-staleness", "holds", 0)] {
        let report = crate::kit::run(&format!("{check} --at-least {level}")).exits(code).json();
        let results = Vec::from_iter(elements(&report["results"]));

        let (first, last) = (results[0], results[results.len() - 1]);
        assert_eq!([&first["property"], &first["verdict"]], ["strongest", "unknown"]);
        assert_eq!([&last["property"], &last["verdict"]], [level, verdict]);
    }
}
