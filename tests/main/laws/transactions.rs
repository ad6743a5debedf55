//! The five laws for those who read statements: races, rules by key, the structure, and the severities of detectors.

use crate::kit::{CLIENT, Desk, MS, Random, SERVER, Sketch};
use causet_pipeline::{Context, Inputs, Plan, Scale};
use causet_report::outcome::{Answer, Severity};

const CONFIGURATION: &str = r#"
traces = { inputs = "spans.jsonl" }
races = {}
analyze = { fail-on = "high" }
expect = [{ that = 'leads_to("pay", "ship", by = "orders.id|order_id", within = "50s")' }]
"#;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Overlap,
    LostShipment,
    Loop(&'static str),
}

const FAULTS: [Fault; 5] = [Fault::Overlap, Fault::LostShipment, Fault::Loop("a"), Fault::Loop("b"), Fault::Loop("c")];

#[derive(Clone, Copy, Default)]
struct Spelling {
    has_parameters: bool,
    has_coarse_clock: bool,
}

/// Six orders, each paid and shipped, and a last request long after them.
fn record(seed: u64, faults: &[Fault], spelling: Spelling) -> Vec<Sketch> {
    let mut random = Random::new(seed);
    let mut spans = vec![Sketch::new(1, "last", 900_000 * MS + 1, 900_001 * MS)];
    for order in 1..=6 {
        let mut statements = vec![("read", "SELECT n FROM stock WHERE id = 7 AND n > #".to_owned())];
        for fault in faults {
            if let Fault::Loop(table) = fault {
                statements.extend(vec![("read", format!("SELECT * FROM {table} WHERE id = #")); 12]);
            }
        }
        statements.push(("price", "SELECT price FROM articles WHERE id = #".to_owned()));
        statements.push(("take", "UPDATE stock SET n = # WHERE id = 7".to_owned()));
        statements.push(("pay", "UPDATE orders SET paid = true WHERE id = #".to_owned()));
        if order != 3 || !faults.contains(&Fault::LostShipment) {
            statements.push(("ship", "INSERT INTO parcels (order_id) VALUES (#)".to_owned()));
        }

        let round = if faults.contains(&Fault::Overlap) { order / 2 } else { order };
        let start = (round + 1) * 10_000 * MS + random.below(20 * MS);
        let end_of = |position: u64| start + position * 50_000_777;
        let request = Sketch::new(100 * order, "POST /orders", start, end_of(statements.len() as u64));
        let request = request.of(if spelling.has_coarse_clock { "node" } else { "python" }, SERVER);

        for (at, (name, text)) in (0..).zip(statements) {
            let span = Sketch::new(request.id + at + 1, name, end_of(at) + 9_000, end_of(at + 1));
            let span = span.of(request.service, CLIENT).below(&request).with("causet.db.transaction", "autocommit");
            spans.push(match spelling.has_parameters {
                true => span.with("db.query.text", text.replace('#', "$1::int")).with("db.query.parameter.0", order),
                false => span.with("db.statement", text.replace('#', &order.to_string())),
            });
        }
        spans.push(request);
    }
    spans
}

#[derive(Debug, PartialEq)]
struct Verdicts {
    whole: Option<Answer>,
    races: Option<Answer>,
    rule: Option<Answer>,
    structure: Option<Answer>,
    severity: Option<Severity>,
}

/// A desk with the structure of a run without faults.
fn desk(spelling: Spelling) -> Desk {
    let desk = Desk::new();
    desk.write("causet.toml", CONFIGURATION);
    desk.record(&record(0, &[], spelling));
    desk.run("baseline structure").exits(0);
    desk
}

fn verdicts_at(desk: &Desk, scale: Scale) -> Verdicts {
    let configuration = causet_gate::config::parse(&desk.join("causet.toml"), CONFIGURATION.to_owned()).unwrap();
    let report = Plan::new(configuration).unwrap().run_at(&Inputs::default(), (scale, desk), &Context::default());
    assert_eq!(report.errors, []);

    let all = report.expectations().iter();
    Verdicts {
        whole: report.answer(),
        races: all.clone().filter(|each| each.is_race()).map(|each| each.answer).max(),
        rule: all.clone().filter(|each| each.expression.starts_with("leads_to")).map(|each| each.answer).max(),
        structure: all
            .filter(|each| !each.is_race() && !each.expression.starts_with("leads_to"))
            .map(|each| each.answer)
            .max(),
        severity: report
            .analysis
            .findings
            .iter()
            .filter(|each| each.rule == "n-plus-one")
            .map(|each| each.severity)
            .max(),
    }
}

fn verdicts(desk: &Desk, spans: &[Sketch]) -> Verdicts {
    desk.record(spans);
    verdicts_at(desk, Scale::of(&Context::default()))
}

fn seeded_faults() -> impl Iterator<Item = (u64, Vec<Fault>)> {
    crate::sample::seeds(16, 200).map(|seed| {
        let mut random = Random::new(seed);
        (seed, FAULTS.into_iter().filter(|_| random.chance(0.4)).collect())
    })
}

#[test]
fn no_fault_hides_another_with_any_memory() {
    let desk = desk(Spelling::default());
    for (seed, faults) in seeded_faults() {
        let answer = |is_faulty| Some(if is_faulty { Answer::Violated } else { Answer::Holds });
        let has_loop = faults.iter().any(|fault| matches!(fault, Fault::Loop(_)));
        let expected = Verdicts {
            whole: answer(!faults.is_empty()),
            races: answer(faults.contains(&Fault::Overlap)),
            rule: answer(faults.contains(&Fault::LostShipment)),
            structure: answer(has_loop),
            severity: has_loop.then_some(Severity::High),
        };

        assert_eq!(verdicts(&desk, &record(seed, &faults, Spelling::default())), expected, "seed {seed}: {faults:?}");
        let partitions = Scale { partition_spans: 20, ..crate::laws::partitions::TINY };
        assert_eq!(verdicts_at(&desk, partitions), expected, "seed {seed}, in partitions: {faults:?}");
    }
}

#[test]
fn neither_parameters_nor_a_coarse_clock_change_a_verdict() {
    let usual = Spelling::default();
    let usual_desk = desk(usual);
    for spelling in [Spelling { has_parameters: true, ..usual }, Spelling { has_coarse_clock: true, ..usual }] {
        let desk = desk(spelling);
        for (seed, faults) in seeded_faults() {
            let expected = verdicts(&usual_desk, &record(seed, &faults, usual));
            assert_eq!(verdicts(&desk, &record(seed, &faults, spelling)), expected, "seed {seed}: {faults:?}");
        }
    }
}

#[test]
fn a_part_of_a_correct_run_neither_holds_nor_is_violated() {
    let desk = desk(Spelling::default());
    for (seed, _) in seeded_faults() {
        let mut random = Random::new(seed);
        let victim = *random.pick(&["read", "take", "ship"]).unwrap();
        let spans = record(seed, &[], Spelling::default());
        let lines = spans.iter().map(|span| match span.name == victim {
            true => format!("{}\n", &span.line()[..20 + random.below(100) as usize]),
            false => span.line(),
        });
        desk.write("spans.jsonl", lines.collect::<String>());
        assert_eq!(verdicts_at(&desk, Scale::of(&Context::default())).whole, Some(Answer::Unknown), "seed {seed}");

        let mut sample = record(seed, &[Fault::LostShipment], Spelling::default());
        sample[0] = sample[0].clone().with("sampler.type", "probabilistic").with("sampler.param", 0.1);
        assert_eq!(verdicts(&desk, &sample).rule, Some(Answer::Unknown), "seed {seed}");
    }
}
