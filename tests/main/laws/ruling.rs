//! Only a coverage gives a pass, and the released forms of a report have the verdict of the inner one.

use crate::kit::{Random, run};
use causet::pipeline::{Context, Inputs, RaceOptions, verbs};
use causet_report::compat;
use causet_report::outcome::{Answer, Coverage, Judge, Leniency, OmissionEffect, Report, Ruling};

#[test]
fn a_pass_needs_something_decided_and_a_harmless_reason_for_all_the_rest() {
    use OmissionEffect::{Empty, Named, Unknown};

    for seed in 0..2000 {
        let mut random = Random::new(seed);
        let [decided, omitted, forgotten] = [(); 3].map(|()| random.below(3));
        let effect = [Named, Unknown, Empty][random.below(3) as usize];
        let mut coverage = Coverage::given(Judge::Tests, decided + omitted + forgotten).decided(decided);
        coverage.omit(omitted, "set aside", effect);

        // The pass of another judge makes up for nothing.
        let other = random.chance(0.5).then(|| Coverage::given(Judge::Checks, 1).decided(1));
        let all: Vec<Coverage> = other.into_iter().chain([coverage]).collect();
        let ruling = Ruling::new([Answer::Holds], all.clone());

        let passes = decided > 0 && forgotten == 0 && (omitted == 0 || effect == Named);
        assert_eq!(ruling.answer() == Some(Answer::Holds), passes, "{ruling:?}");
        assert_eq!(ruling.exit_code(Leniency::default()) == 0, passes, "{ruling:?}");
        assert_eq!(ruling.ground().unwrap().contains("set aside"), omitted > 0, "{ruling:?}");

        let lenient = Leniency { unknown: true, empty: true, violated: false };
        assert_eq!(Ruling::new([Answer::Violated], all).exit_code(lenient), 1);
    }
    assert_eq!(Ruling::new([Answer::Holds], Vec::new()).answer(), None);
}

#[test]
fn each_form_of_a_report_has_the_same_verdict_and_expectations() {
    let stored = "testdata/released/c46daca/stored";
    let races = ["races/serial.jsonl", "races/mysql.jsonl", "races/unique.jsonl", "traces.parquet"].map(|file| {
        verbs::races(&Inputs::new([format!("{stored}/{file}")]), &RaceOptions::default(), &Context::default())
    });
    let gates = ["holds", "violated", "unknown", "empty"].map(|name| format!("testdata/gate/{name}.toml"));
    let configs = gates.into_iter().chain([format!("{stored}/tests/causet.toml")]);
    let gates = configs.map(|config| run(&["gate", "--json", "--config", &config]).parse::<Report>());

    for inner in races.into_iter().chain(gates) {
        let plain = Report::from(compat::Report::from(inner.clone()));
        let full = Report::from(compat::FullReport::from(inner.clone()));
        for other in [plain, full] {
            assert_eq!(other.answer(), inner.answer());
            assert_eq!(other.is_conclusive(), inner.is_conclusive());
            assert_eq!(other.expectations(), inner.expectations());
            assert_eq!(other.analysis.tables, inner.analysis.tables);
        }
    }
}
