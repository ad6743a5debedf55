//! Rules by key: against a direct evaluation on random spans, under the laws of verdicts, and on recordings.

use crate::kit::{Desk, MS, Random, Sketch};
use causet_pipeline::{Context, Inputs, Plan, Scale};
use causet_report::outcome::Answer;
use std::collections::BTreeSet;

const RULES: [&str; 9] = [
    r#"leads_to("a", "b", by = "key", within = "20ms")"#,
    r#"leads_to("a", "b", by = "key", within = 20ms, times = 1)"#,
    r#"before("a", "b", by = "key")"#,
    r#"unique("a", by = "key")"#,
    r#"exclusive("a" or "b", by = "key")"#,
    r#"increasing("a" or "b", "version", by = "key")"#,
    r#"unique("a" or "b", by = ["key", "version"])"#,
    r#"per_trace.max("a") <= 1"#,
    r#"per_trace.min("a") >= 1"#,
];

struct Step {
    span: Sketch,
    key: u64,
    version: u64,
}

fn steps(random: &mut Random, services: [&'static str; 2], traces: Option<u64>) -> Vec<Step> {
    let keys = random.between(1, 2);
    let steps = (1..=random.between(2, 7)).map(|id| {
        let name = if id == 1 || id > 2 && random.chance(0.5) { "a" } else { "b" };
        let start = random.between(101 * MS, 125 * MS) + if name == "b" { 8 * MS } else { 0 };
        let span = Sketch::new(id, name, start, start + random.below(6 * MS)).of(services[random.below(2) as usize], 1);

        let key = random.below(keys);
        let version = 8 + random.below(4);
        let span = if random.chance(0.5) { span.with("key", key) } else { span.with("key", key.to_string()) };
        let trace = traces.map_or(id, |traces| 1 + random.below(traces));
        // The steps of one trace are one request only if they share a root, which `judged` adds.
        let parent = if traces.is_some() { 100 + trace } else { 0 };
        Step { span: Sketch { trace, parent, ..span.with("version", version) }, key, version }
    });
    steps.collect()
}

/// Whether each of [`RULES`] holds, by its definition on true times.
fn directly(steps: &[Step]) -> [bool; 9] {
    let mut holds = [true; 9];
    for one in steps {
        let Sketch { name, start, end, trace, id, .. } = one.span;
        let others = steps.iter().filter(|other| other.key == one.key && other.span.id != id);
        let other_a = others.clone().filter(|other| other.span.name == "a");
        let effects = others
            .clone()
            .filter(|other| other.span.name == "b" && (start..=start + 20 * MS).contains(&other.span.start))
            .count();
        let in_trace = steps.iter().filter(|other| other.span.trace == trace && other.span.name == "a").count();

        holds[0] &= name != "a" || effects >= 1;
        holds[1] &= name != "a" || effects == 1;
        holds[2] &= name != "b" || other_a.clone().any(|other| other.span.end <= start);
        holds[3] &= name != "a" || other_a.count() == 0;
        holds[4] &= others.clone().all(|other| other.span.end <= start || end <= other.span.start);
        holds[5] &= others.clone().all(|other| other.span.end > start || other.version <= one.version);
        holds[6] &= others.clone().all(|other| other.version != one.version);
        holds[7] &= in_trace <= 1;
        holds[8] &= in_trace >= 1;
    }
    holds
}

/// The answer and the detail of each rule, for a recording that begins long before the steps and outlasts all deadlines.
fn judged(desk: &Desk, steps: &[Step], in_partitions: bool) -> Vec<(Answer, String)> {
    let last = Sketch::new(99, "last", 900 * MS + 1, 901 * MS).below(&steps[0].span);
    let with_roots = steps.iter().filter(|step| step.span.parent != 0).map(|step| step.span.trace);
    let traces: BTreeSet<u64> = with_roots.chain([last.trace]).collect();
    let firsts = traces.into_iter().map(|trace| Sketch { trace, ..Sketch::new(100 + trace, "first", MS + 1, 2 * MS) });
    desk.record(&steps.iter().map(|step| step.span.clone()).chain(firsts).chain([last]).collect::<Vec<_>>());
    let text = "[traces]\ninputs = 'spans.jsonl'\n".to_owned()
        + &*RULES.map(|that| format!("[[expect]]\nthat = '{that}'\n")).concat();
    let plan = Plan::new(causet_gate::config::parse(&desk.join("causet.toml"), text).unwrap()).unwrap();

    let tiny = Scale { partition_spans: 2, ..crate::laws::partitions::TINY };
    let report = match in_partitions {
        true => plan.run_at(&Inputs::default(), (tiny, desk), &Context::default()),
        false => causet_pipeline::gate(&plan, &Inputs::default(), &Context::default()),
    };
    assert_eq!(report.errors, []);
    report.gate.unwrap().expectations.into_iter().map(|each| (each.answer, each.detail)).collect()
}

fn answer(holds: bool) -> Answer {
    if holds { Answer::Holds } else { Answer::Violated }
}

#[test]
fn rules_agree_with_a_direct_evaluation_also_in_partitions() {
    let desk = Desk::new();
    let mut seen = BTreeSet::new();
    for seed in 0..500 / crate::stride() as u64 {
        let steps = steps(&mut Random::new(seed), ["web", "worker"], Some(4));
        let found = judged(&desk, &steps, false);
        for (rule, holds) in directly(&steps).into_iter().enumerate() {
            assert_eq!(found[rule].0, answer(holds), "seed {seed}: {}: {}", RULES[rule], found[rule].1);
            seen.insert((rule, holds));
        }
        if seed % 10 == 0 {
            assert_eq!(judged(&desk, &steps, true), found, "seed {seed}");
        }
    }
    assert_eq!(seen.len(), 2 * RULES.len());
}

#[test]
fn a_coarse_clock_or_a_sample_gives_the_true_answer_or_none() {
    let desk = Desk::new();
    let mut seen = BTreeSet::new();
    for seed in 0..500 / crate::stride() as u64 {
        let mut random = Random::new(seed);
        let mut steps = steps(&mut random, ["node", "worker"], None);
        let truth = directly(&steps);
        let is_sampled = seed % 3 == 0;
        if is_sampled {
            steps.retain(|step| step.span.id <= 2 || random.chance(0.5));
            steps.iter_mut().for_each(|step| step.span.state = "ot=th:8");
        }

        for (rule, (found, detail)) in judged(&desk, &steps, false).into_iter().enumerate().take(7) {
            assert!([answer(truth[rule]), Answer::Unknown].contains(&found), "seed {seed}: {}: {detail}", RULES[rule]);
            seen.insert((is_sampled, found));
        }
    }
    assert_eq!(seen.len(), 5, "all answers occur, but a sample never holds: {seen:?}");
}

fn step(id: u64, name: &'static str, start_ms: u64, end_ms: u64) -> Sketch {
    Sketch::new(id, name, start_ms * MS, end_ms * MS).with("key", 7)
}

#[test]
fn what_is_not_recorded_decides_nothing() {
    let desk = Desk::new();
    let cause = step(1, "a", 10, 12);
    let last = step(9, "last", 50, 51);
    for (others, expected, text) in [
        (vec![], 3, "the recording ends before the deadline"),
        (vec![last.clone()], 1, "no service or operation `b`"),
        (vec![last.clone(), Sketch::new(2, "b", 13 * MS, 14 * MS)], 3, "the key `key`"),
        (vec![Sketch { trace: 1, parent: 5, ..last.clone() }], 3, "the traces lack 1 span"),
        // The consumer's clock is behind.
        (vec![last.clone(), step(2, "b", 3, 4).of("worker", 5).below(&cause)], 0, "holds"),
        (vec![last, step(2, "b", 3, 4).of("worker", 5)], 1, "clock_uncertainty"),
    ] {
        desk.record(&[vec![cause.clone()], others].concat());
        let ran = desk.expect(RULES[0]);
        ran.assert_exit(&[expected], text);
        assert!(ran.text.contains(text), "{}", ran.text);
    }
    desk.expect(r#"leads_to("a", "b", by = "key", within = 20ms, clock_uncertainty = 9ms)"#)
        .assert_exit(&[3], "declared");
    desk.expect(r#"not leads_to("a", "c", by = "key", within = 20ms)"#).assert_exit(&[2], "misspelled");
    desk.expect(r#"unique("a", by = "kee")"#).assert_exit(&[3], "no key");
}

#[test]
fn a_recording_may_begin_between_the_steps_of_a_key() {
    let desk = Desk::new();
    for seed in 0..6 {
        let mut random = Random::new(seed);
        let lead_ms = random.between(15, 60);
        let steps = (1..=30).flat_map(|key| {
            [(2 * key, "a", 10 * key), (2 * key + 1, "b", 10 * key + lead_ms)]
                .map(|(id, name, at)| Sketch::new(id, name, at * MS + 7, at * MS + 99).with("key", key))
        });
        let begin = random.between(20, 100) * MS;
        let mut late: Vec<Sketch> = steps.filter(|span| span.start > begin).collect();
        desk.record(&late);
        desk.expect(RULES[2]).assert_exit(&[3], seed);

        late.retain(|span| span.id != 40);
        desk.record(&late);
        desk.expect(RULES[2]).assert_exit(&[1], seed);
    }
}

#[test]
fn a_key_is_as_private_as_its_attribute() {
    let desk = Desk::new();
    for name in ["url.full", "db.statement", "http.request.header.cookie"] {
        desk.record(&[1, 2].map(|id| step(id, "a", id, id + 1).with(name, "reset?secret")));
        let ran = desk.expect(&format!(r#"unique("a", by = "other | {name}")"#));
        assert!(ran.code == 1 && !ran.text.contains("secret"), "{ran:?}");
    }
}

#[test]
fn a_violation_shows_one_key_on_a_timeline() {
    let desk = Desk::new();
    desk.record(&[step(1, "job", 1, 21), step(2, "job", 11, 40)]);
    let text = desk.expect(r#"exclusive("job", by = "key")"#).text;

    let bars: Vec<usize> =
        text.lines().filter(|line| line.contains("✗ app job")).filter_map(|line| line.find('├')).collect();
    assert!(text.contains("key = 7") && bars.len() == 2 && bars[0] < bars[1], "{text}");
}

#[test]
fn a_call_that_two_libraries_record_counts_once() {
    let desk = Desk::new();
    let outer = step(1, "send", 1, 9).of("app", 4);
    for (attempts, expected) in [(1, 0), (2, 1)] {
        let inner = (2..2 + attempts).map(|id| step(id, "send", id, id + 1).of("app", 4).below(&outer));
        desk.record(&inner.chain([outer.clone(), outer.clone()]).collect::<Vec<_>>());
        desk.expect(r#"unique("send", by = "key")"#).assert_exit(&[expected], attempts);
    }
}

#[test]
fn the_ends_of_a_call_count_once_and_a_count_needs_its_deadline() {
    let desk = Desk::new();
    let client = step(2, "b", 3, 9).of("app", 3);
    desk.record(&[step(1, "a", 1, 2), step(3, "b", 4, 8).of("bank", 2).below(&client), client]);
    desk.expect(r#"unique("b", by = "key")"#).assert_exit(&[0], "one call");
    desk.expect(RULES[1]).assert_exit(&[3], "a second may follow");
}

#[test]
fn mistakes_have_a_position() {
    for (text, at, message) in [
        (r#"unique("a")"#, 0, "expected a key"),
        (r#"unique("a", "b", by = "k")"#, 0, "expected unique("),
        (r#"unique("a", by = 3)"#, 17, "an attribute or a column"),
        (r#"unique("a", by = [])"#, 18, "found `]`"),
        (r#"unique("a", by = "k", by = "k")"#, 22, "given twice"),
        (r#"unique("a", by = "k", within = 1s)"#, 22, "takes no `within`"),
        (r#"requires("a", "b", by = "k")"#, 19, "takes no `by`"),
        (r#"leads_to("a", "b", by = "k", within = 3)"#, 38, "a duration"),
        (r#"leads_to("a", "b", by = "k", times = 0)"#, 29, "from 1"),
    ] {
        let error = causet_gate::parse(text).unwrap_err();
        assert!(error.0 == at && error.1.contains(message), "{text}: {error:?}");
    }
    assert!(causet_gate::parse(&"unique(by = ".repeat(10_000)).unwrap_err().1.contains("nested"));
}

#[test]
fn two_models_fit_into_one_gate() {
    let desk = Desk::new();
    let store = "[[check]]\nmodel = 'kv'\nwhere = '\"put\" or \"get\"'\n";
    let queue = "[[check]]\nmodel = 'fifo-queue'\nwhere = 'attribute(\"causet.op.f\") ~ \"*queue\"'\n";
    for (read, expected) in [(2, 1), (1, 0)] {
        let operations = [(1, "put", 1), (2, "get", read), (3, "enqueue", 1), (4, "dequeue", 1)];
        desk.record(&operations.map(|(id, name, value)| {
            let field = if id % 2 == 1 { "causet.op.input" } else { "causet.op.output" };
            step(id, name, 2 * id, 2 * id + 1).with("causet.op.f", name).with(field, value)
        }));
        desk.gate(&[store, queue].concat()).assert_exit(&[expected], read);
    }

    let partial = desk.gate(store);
    assert!(partial.code == 3 && partial.text.contains("2 spans carry operations that no check uses"), "{partial:?}");
    for wrong in ["where = '\"putt\"'", "where = '('", "where = 'failed'\ninputs = 'spans.jsonl'"] {
        desk.gate(&format!("[[check]]\n{wrong}")).assert_exit(&[2], wrong);
    }
}

#[test]
fn the_rules_of_the_manual_tell_the_shop_from_its_fixed_twin() {
    let desk = Desk::new();
    let manual = std::fs::read_to_string("docs/reference/expectations.md").unwrap();
    let rules: Vec<&str> = manual.lines().filter(|line| line.starts_with("that = ")).collect();
    for (bug, rule) in [("no-compensation", rules[0]), ("no-event", rules[1])] {
        for (language, attribute) in [("python", "db.statement"), ("node", "db.query.text")] {
            desk.write("causet.toml", format!("[[expect]]\n{}", rule.replace("db.statement", attribute)));
            for (twin, expected) in [("", 1), ("-fixed", 0)] {
                let name = format!("{language}-{bug}{twin}.otlp.zst");
                desk.copy(format!("testdata/recordings/races/shop/{name}"), &name);
                let ran = desk.run(&format!("gate {name}"));
                ran.assert_exit(&[expected], &name);
                assert!(!ran.text.contains("= 105"), "a parameter is private: {}", ran.text);
                assert!(expected == 0 || desk.run(&format!("gate {name} --show-values")).text.contains("= 105"));
            }
        }
    }
}
