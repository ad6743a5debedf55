//! A declared quotation is redacted whatever the words around it are.

use crate::kit::secrets::{leak, traces};
use crate::kit::{Desk, Draws, Random};
use crate::laws::partitions::TINY;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, DiffOptions, Inputs};
use causet_report::outcome::{Finding, Quotation, Report, RootCause};
use causet_traces::private::Privacy;

fn words(random: &mut Random) -> String {
    let pieces = ["; new load from ", " takes ", " calls have the key ", "`", "=", ": ", "ü", " "];
    (0..random.below(4)).map(|_| random.choose(&pieces)).collect()
}

#[test]
fn redaction_does_not_depend_on_the_wording() {
    for seed in 0..300 {
        let mut random = Random::new(seed);
        let mut quotations = Vec::new();
        let mut recorded = String::new();
        let mut redacted = String::new();

        // Each value begins with the one before it.
        let mut value = "secret".to_owned();
        for number in 1..=3 {
            value = format!("{value}{}secret", words(&mut random));
            let attribute = random.one_in(2).then(|| "app.payload".to_owned());
            let quotation = Quotation { attribute: attribute.clone(), value: value.clone() };
            let stand_in = Quotation { attribute, value: format!("‹{number}›") };

            let lead = words(&mut random);
            recorded += &format!("{lead}{quotation}, ");
            redacted += &format!("{lead}{stand_in}, ");
            quotations.push(quotation);
        }
        random.shuffle(&mut quotations);

        let mut part = Report::default();
        part.analysis.root_causes.push(RootCause {
            reason: recorded.clone(),
            quotations: quotations.clone(),
            ..RootCause::default()
        });
        part.analysis.findings.push(Finding { title: recorded.clone(), quotations, ..Finding::default() });

        for (shows_values, expected) in [(false, &redacted), (true, &recorded)] {
            // The part may come from another process.
            let mut report = Report::default();
            report.merge(serde_json::from_str(&serde_json::to_string(&part).unwrap()).unwrap());
            Privacy::new(shows_values).conceal(&mut report);

            assert_eq!(&report.analysis.findings[0].title, expected, "seed {seed}");
            assert_eq!(&report.analysis.root_causes[0].reason, expected, "seed {seed}");
            assert!(!serde_json::to_string(&report).unwrap().contains("quotations"), "seed {seed}");
        }
    }
}

/// Traces whose cause is new load with a secret value.
fn incident() -> Desk {
    // Findings also quote the messages of exceptions, which only a configuration makes sensitive.
    let [base, head] =
        [traces(1, 40, 40), traces(1, 110, 50)].map(|text| text.replace("exception.message", "exception.detail"));
    Desk::with(&[("base.json", base), ("head.json", head)])
}

#[track_caller]
fn assert_sentences_are_redacted(mut report: Report) {
    assert!(leak(&report.analysis.root_causes[0].reason).is_some(), "{:?}", report.analysis.root_causes);
    Privacy::default().conceal(&mut report);

    let titles = report.analysis.findings.iter().map(|finding| &finding.title);
    for sentence in titles.chain(report.analysis.root_causes.iter().map(|cause| &cause.reason)) {
        assert_eq!(leak(sentence), None);
    }
}

#[test]
fn quotations_survive_partitions() {
    let desk = incident();
    let (head, base) = (Inputs::new([desk.path("head.json")]), [desk.path("base.json")]);
    let context = Context::default();

    let options = AnalyzeOptions { search: true, ..AnalyzeOptions::default() };
    let analysis = pipeline::analyze_in_partitions(&options, (&head, &[]), (TINY, &*desk), &context);
    assert_sentences_are_redacted(analysis.unwrap().unwrap());

    let diff = pipeline::diff_in_partitions((&head, &base), &DiffOptions::default(), (TINY, &*desk), &context);
    assert_sentences_are_redacted(diff.unwrap().unwrap());
}

#[test]
#[cfg(feature = "collect")]
#[expect(clippy::disallowed_methods, reason = "simulated time needs an instant to start from")]
fn quotations_reach_the_announcements_of_the_collector() {
    let desk = incident();
    let data = pipeline::read(&Inputs::new([desk.path("head.json")]), &Context::default());
    let options = causet_collect::CollectOptions::default();
    let start = std::time::Instant::now();

    let mut live = causet_collect::LiveTraces::new(&options, start);
    live.add(&data.spans, start + options.delay);
    let (_, news) = live.judge(start + options.delay * 3, true).unwrap();
    assert_sentences_are_redacted(news.unwrap());
}
