//! A built-in algorithm runs, and its history and spans go through `check`, the detectors and `gate`. Every route must give the
//! verdict of the simulator.

use crate::kit::{Desk, sample};
use crate::sized;
use causet_checkers::Shrink;
use causet_lab::{self as lab, Experiment, FaultChoice, JudgedBy, Judgement, files};
use causet_pipeline::{self as pipeline, AnalyzeOptions, CheckOptions, Context, Data};
use causet_report::outcome::{Answer, InputAccount, Report};
use causet_systems::algorithms;
use causet_systems::node::record::RecordedKind;
use causet_systems::node::{Mutant, System};
use causet_systems::sim::{Recording, Run, SECOND};
use causet_traces::store::SpanStore;
use rayon::prelude::*;

const SEEDS: u64 = 2000;

/// These say that a system has done something wrong. The other detectors only describe its faults.
const SAFETY_RULES: [&str; 3] = ["two-leaders", "stale-leader-reads", "clock-disagreement"];

/// The seed also chooses among the default faults, `--faults all`, `--hard`, and `--hard` with `transfer=paced`.
fn experiment(system: &'static dyn System, seed: u64) -> Experiment {
    let about = system.about();
    let workload = &about.workloads[(seed / 4) as usize % about.workloads.len()];
    let usual = Experiment { operations: 60, active_ns: 2 * SECOND, workload, ..Experiment::new(system, seed) };
    let hard = Experiment { operations: 80, ..Experiment::hard(system, seed, None) };

    match seed % 4 {
        0 => usual,
        1 => Experiment { faults: lab::fault_choice("all", system, false).unwrap().0, ..usual },
        2 => hard,
        _ => with_paced_transfers(hard),
    }
}

fn with_paced_transfers(mut experiment: Experiment) -> Experiment {
    if experiment.system.about().check_option("transfer", "paced").is_ok() {
        experiment.options.push(("transfer".to_owned(), "paced".to_owned()));
    }
    experiment
}

fn name(experiment: &Experiment) -> String {
    let bug = experiment.mutant.map_or("no bug", |mutant| mutant.id);
    format!("{}, seed {}, {bug}", experiment.system.about().entry.id, experiment.seed)
}

/// The simulator's verdict on the history alone; `None` for `clocks`, whose clients read nothing and are promised nothing.
fn verdict_on_history(judgement: &Judgement) -> Option<Answer> {
    let of_history = judgement.results.iter().filter(|result| !result.model.is_empty());
    let answers: Vec<Answer> = of_history.map(|result| result.answer).collect();
    let in_order = [Answer::Violated, Answer::Unknown, Answer::Holds, Answer::Empty];
    in_order.into_iter().find(|answer| answers.contains(answer))
}

/// `causet check` without options, but with the simulator's limit.
fn check(data: &Data) -> Report {
    let steps = Some(lab::MOST_STEPS);
    let request = CheckOptions { follows_workload: true, steps, shrink: Shrink::Off, ..CheckOptions::default() };
    causet_pipeline::check(data, &request, &Context::default())
}

fn history_of(experiment: &Experiment, run: &Run) -> Data {
    let mut bytes = Vec::new();
    files::write_history(experiment, run, &mut bytes).unwrap();
    pipeline::read_bytes("operations.jsonl", &bytes, &Context::default())
}

fn as_input(spans: SpanStore) -> Data {
    let account = InputAccount { path: "spans".to_owned(), spans: spans.len() as u64, ..InputAccount::default() };
    let mut data = Data::default();
    data.inputs.push(account.clone());
    data.traces.push(account);
    data.spans = spans;
    data
}

/// A process that is killed loses the spans that it has not exported yet: here, those of its last 300 ms.
fn without_last_spans_of_crashed_servers(spans: &SpanStore, run: &Run) -> Option<SpanStore> {
    let record = run.observed.record.as_ref()?;
    let lanes = record.lanes();
    let has_crashed = |lane: u32| {
        let own = lanes[lane as usize];
        lanes.iter().any(|other| other.node == own.node && other.incarnation > own.incarnation)
    };

    let mut last_event_ns = vec![0; lanes.len()];
    for event in record.events().iter().filter(|event| event.kind != RecordedKind::Start) {
        last_event_ns[event.lane as usize] = event.time_ns;
    }
    let late = record.events().iter().filter(|event| {
        has_crashed(event.lane) && event.time_ns + 3 * SECOND / 10 >= last_event_ns[event.lane as usize]
    });
    let lost: std::collections::BTreeSet<u64> = late.map(|event| record.spans()[event.span as usize].id).collect();

    let keep: Vec<bool> = spans.iter().map(|span| !lost.contains(&span.id())).collect();
    (!lost.is_empty()).then(|| spans.select(&keep))
}

fn safety_findings(data: &Data) -> Vec<String> {
    let report = pipeline::analyze(data, &AnalyzeOptions::default(), &Context::default()).unwrap();
    let findings = report.analysis.findings.into_iter().filter(|finding| SAFETY_RULES.contains(&&*finding.rule));
    findings.map(|finding| format!("{}: {}", finding.rule, finding.title)).collect()
}

/// What the routes say that the simulator does not.
fn disagreements(experiment: &Experiment) -> Vec<String> {
    let (run, judgement) = lab::perform(experiment, Recording::Full, Shrink::Off);
    if judgement.answer() == Answer::Violated {
        return vec![format!("the simulator: {:?}", judgement.wrong)];
    }

    let expected = verdict_on_history(&judgement).map_or(vec![Answer::Holds, Answer::Unknown], |answer| vec![answer]);
    let spans = pipeline::traces(experiment, &run);
    let cut_short = without_last_spans_of_crashed_servers(&spans, &run).map(as_input);
    let spans = as_input(spans);
    let history = history_of(experiment, &run);

    let mut found = Vec::new();
    let routes = [("history", Some(&history)), ("spans", Some(&spans)), ("spans cut short", cut_short.as_ref())];
    for (route, data) in routes.into_iter().filter_map(|(route, data)| Some((route, data?))) {
        let report = check(data);
        let answer = report.answer().unwrap();
        let is_excused = route == "spans cut short" && answer == Answer::Unknown;
        if !expected.contains(&answer) && !is_excused {
            let causes = Vec::from_iter(report.results.iter().filter_map(|result| result.cause.as_ref()));
            found.push(format!("{route}: {answer:?} instead of {expected:?}; {causes:?} {:?}", report.errors));
        }
        if !data.spans.is_empty() {
            found.extend(safety_findings(data).into_iter().map(|finding| format!("{route}: {finding}")));
        }
    }

    // The files take most of the time, and have the same content.
    if experiment.seed.is_multiple_of(sized(1, 25)) {
        let code = simulated(experiment).run("check run").code;
        if expected.iter().all(|answer| exit_code(*answer) != code) {
            found.push(format!("directory: exit code {code} instead of {expected:?}"));
        }
    }
    found
}

fn exit_code(answer: Answer) -> i32 {
    match answer {
        Answer::Holds => 0,
        Answer::Violated => 1,
        Answer::Error => 2,
        Answer::Unknown => 3,
        Answer::Empty => 4,
    }
}

/// A directory with the files of the run in `run/`.
fn simulated(experiment: &Experiment) -> Desk {
    let desk = Desk::new();
    desk.write("replay.toml", files::run_file(experiment));
    desk.run("simulate --replay replay.toml --out run").assert_exit(&[0, 1, 3], name(experiment));
    desk
}

#[test]
fn a_correct_system_gets_the_verdict_of_the_simulator_on_every_route() {
    // Consecutive systems take different variants of the experiment.
    let first_seeds: Vec<u64> = sample::seeds(algorithms::ALL.len() as u64, SEEDS).collect();
    let mut experiments = Vec::new();
    for (system, own_seed) in sample::one_in(4, algorithms::ALL.iter().zip(&first_seeds)) {
        experiments.extend(sized(*own_seed..own_seed + 1, 0..SEEDS).map(|seed| (*system, seed + 1)));
    }

    let failures: Vec<String> = experiments
        .into_par_iter()
        .flat_map_iter(|(system, seed)| {
            let experiment = experiment(system, seed);
            disagreements(&experiment).into_iter().map(move |text| format!("{}: {text}", name(&experiment)))
        })
        .collect();
    assert!(failures.is_empty(), "{} disagreements:\n{}", failures.len(), failures.join("\n"));
}

/// A run in which the simulator rejects the history, unless clients seldom see the bug.
fn rejected_run(system: &'static dyn System, mutant: &'static Mutant, seeds: u64) -> Option<Experiment> {
    let witness = files::read_run_file(mutant.witness, algorithms::by_id).ok();
    let hard = (1..=seeds).map(|seed| Experiment { operations: 80, ..Experiment::hard(system, seed, Some(mutant)) });
    witness
        .into_iter()
        .chain(hard)
        .find(|experiment| lab::perform(experiment, Recording::History, Shrink::Off).1.found(JudgedBy::History))
}

/// The routes on which no check of the history is violated.
fn routes_that_miss(experiment: &Experiment) -> Vec<String> {
    let desk = simulated(experiment);
    desk.copy(desk.path("run/history.jsonl"), "operations.jsonl");
    desk.copy(desk.path("run/traces.otlp.jsonl"), "spans.jsonl");

    // A gate may also fail because of the faults, so its exit code proves too little.
    let is_rejected = |command: &str| {
        let ran = desk.run(&format!("{command} --report json"));
        ran.code == 1 && ran.json()["results"].as_array().unwrap().iter().any(|result| result["verdict"] == "violated")
    };

    let mut missed = Vec::new();
    for input in ["run", "run/history.jsonl", "spans.jsonl"] {
        missed.extend((!is_rejected(&format!("check {input} --shrink off"))).then(|| format!("check {input}")));
    }
    // Away from its directory, a history does not say how it began, so a violation that depends on that is unknown.
    if !matches!(desk.run("check operations.jsonl --shrink off").code, 1 | 3) {
        missed.push("check of a copy of the history".to_owned());
    }
    for input in ["run", "spans.jsonl"] {
        desk.run(&format!("init --traces {input}")).exits(0);
        missed.extend((!is_rejected("gate")).then(|| format!("gate for {input}")));
        std::fs::remove_file(desk.path("causet.toml")).unwrap();
    }
    missed.into_iter().map(|route| format!("{}: {route}", name(experiment))).collect()
}

#[test]
fn a_history_that_the_simulator_rejects_is_rejected_on_every_route() {
    let bugs = algorithms::ALL.iter().flat_map(|system| system.about().mutants.iter().map(move |bug| (*system, *bug)));
    let sampled: Vec<Option<Experiment>> =
        sample::one_in(40, bugs).into_par_iter().map(|(system, bug)| rejected_run(system, bug, sized(2, 40))).collect();

    // The sample may have only bugs that clients do not see.
    let raft = algorithms::by_id("raft").unwrap();
    let stale_reads = raft.about().mutants.iter().find(|bug| bug.id == "follower-read").unwrap();
    let certain = rejected_run(raft, stale_reads, 40).unwrap();

    let experiments: Vec<Experiment> = sampled.into_iter().flatten().chain([certain]).collect();
    println!("{} seeded bugs have a rejected history", experiments.len());
    let missed: Vec<String> = experiments.par_iter().flat_map_iter(routes_that_miss).collect();
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn the_gate_that_init_writes_passes_a_run_without_faults() {
    let with_promises = algorithms::ALL.iter().filter(|system| !system.about().promises.is_empty());
    sample::one_in(3, with_promises).into_par_iter().for_each(|system| {
        let faults = FaultChoice::Kinds(Vec::new());
        let experiment = Experiment { operations: 40, active_ns: 2 * SECOND, faults, ..Experiment::new(*system, 1) };
        let desk = simulated(&experiment);

        for input in ["run", "run/traces.otlp.jsonl"] {
            desk.run(&format!("init --traces {input}")).exits(0);
            desk.run("gate").says("decided on").assert_exit(&[0], (name(&experiment), input));
            std::fs::remove_file(desk.path("causet.toml")).unwrap();
        }
    });
}
