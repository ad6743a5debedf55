//! The faults that traces show, compared with those that the simulator injected.

use causet_analyses::detect::{
    KnownLeaders, Settings, Tallies, View, add_server_findings, blame_servers, server_account,
};
use causet_checkers::budget::Stop;
use causet_lab::diagnosis::sealed_traces;
use causet_lab::locate::{FAULTY, FaultyRun, faulty_run};
use causet_report::outcome::{
    Analysis, CallChange, CallStats, Changes, Confidence, Finding, RootCause, ServerAccount, ServerFault, Severity,
};
use causet_systems::algorithms;
use causet_systems::node::Random;
use causet_traces::calls::Family;
use causet_traces::causal::CausalOutline;
use causet_traces::store::{SpanStore, StoredSpan};

const SECOND: u64 = 1_000_000_000;

/// A fault of the simulator, its strength, and its name in a report.
const FAULTS: [(&str, f64, &str); 9] = [
    ("crash", 1.0, "down"),
    ("pause", 1.0, "paused"),
    ("partition", 1.0, "cut-off"),
    ("one-way", 1.0, "cut-off"),
    ("drop", 0.3, "lossy-link"),
    ("slow", 10.0, "slow"),
    ("delay", 50.0, "slow-link"),
    ("clog", 1.0, "slow-link"),
    ("slow-disk", 30.0, "slow-disk"),
];

fn run(system: &str, fault: (&str, f64), seed: u64) -> Option<FaultyRun> {
    faulty_run(*algorithms::ALL.iter().find(|known| known.about().entry.id == system).unwrap(), fault, seed)
}

fn account(spans: &SpanStore) -> ServerAccount {
    server_account(spans, &Family::new(spans), &Settings::default()).unwrap()
}

fn named(account: &ServerAccount) -> Vec<(Option<&str>, &str)> {
    account.faults.iter().map(|fault| (fault.instance.as_deref(), &*fault.fault)).collect()
}

#[test]
#[ignore = "slow"]
fn a_fault_is_found_with_its_server_its_kind_and_its_interval() {
    let systems = ["raft", "zab", "multi-paxos", "cache"].into_iter().cycle();
    for (seed, ((fault, amount, kind), system)) in (1..).zip(FAULTS.into_iter().zip(systems)) {
        let FaultyRun { node, spans } = run(system, (fault, amount), seed).unwrap();
        let account = account(&sealed_traces(&spans, true));
        assert_eq!(named(&account), [(Some(&*node), kind)], "{system}, {fault}");

        let found = &account.faults[0];
        for (seen, injected) in [(found.start_ns, FAULTY.start), (found.end_ns.unwrap(), FAULTY.end)] {
            assert!((seen - account.start_ns).abs_diff(injected) < SECOND, "{system}, {fault}: {found:?}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn no_system_gets_a_healthy_server_accused() {
    for (seed, system) in (0..).zip(algorithms::ALL) {
        for (fault, amount, _) in FAULTS.into_iter().skip(seed as usize % 5).step_by(5) {
            let Some(FaultyRun { node, spans }) = faulty_run(*system, (fault, amount), seed) else { continue };
            for has_events in [true, false] {
                let account = account(&sealed_traces(&spans, has_events));
                let mut accused = account.faults.iter().filter_map(|fault| fault.instance.as_ref());
                assert!(
                    accused.all(|name| *name == node),
                    "{}, {fault} of {node}, {has_events}: {:?}",
                    system.about().entry.id,
                    named(&account)
                );
            }
        }
    }
}

#[test]
fn neither_missing_records_nor_a_wrong_clock_are_a_fault() {
    let FaultyRun { spans, .. } = run("raft", ("clock-offset", 500.0), 3).unwrap();
    let mut random = Random::new(1);
    for has_events in [true, false] {
        let spans = sealed_traces(&spans, has_events);
        let assert_healthy = |case: &str, is_kept: &dyn Fn(StoredSpan<'_>) -> bool| {
            let kept = spans.select(&spans.iter().map(is_kept).collect::<Vec<_>>());
            assert_eq!(named(&account(&kept)), [], "{case}, with events: {has_events}");
        };

        let sampled: Vec<bool> = spans.traces().iter().map(|_| random.chance(0.5)).collect();
        assert_healthy("sampled", &|span| sampled[span.trace()]);

        let start = spans.iter().map(StoredSpan::start).min().unwrap();
        for (server, seconds) in [("n1", 0..3), ("n2", 2..5), ("n3", 6..u64::MAX)] {
            assert_healthy(server, &|span| {
                spans.text(span.process().1) != server || !seconds.contains(&((span.start() - start) / SECOND))
            });
        }
    }
}

#[test]
fn ordinary_spans_show_a_fault_which_fails_a_job_only_on_request() {
    let FaultyRun { node, spans } = run("raft", ("pause", 1.0), 7).unwrap();
    let account = account(&sealed_traces(&spans, false));
    assert_eq!(named(&account), [(Some(&*node), "paused")]);
    assert_eq!(account.faults[0].confidence, Confidence::Medium);

    let fails = |settings: &Settings| {
        let mut findings = Vec::new();
        add_server_findings(Some(&account), settings, &mut findings);
        findings[0].reaches(Severity::Low)
    };
    let mut settings = Settings::default();
    assert!(!fails(&settings));
    settings.set_fault_severity(Severity::Low);
    assert!(fails(&settings));
}

#[test]
fn neither_an_unchanged_role_nor_a_harmless_fault_hides_a_regression() {
    let FaultyRun { spans, .. } = run("raft", ("clock-offset", 500.0), 3).unwrap();
    let mut account = account(&spans);
    let [leader, follower] = [false, true]
        .map(|follows| account.lanes.iter().find(|lane| lane.leads.is_empty() == follows).unwrap().clone());
    account.faults =
        vec![ServerFault { service: follower.service, instance: Some(follower.instance), ..ServerFault::default() }];
    let slower = RootCause {
        rank: 1,
        service: leader.service,
        instance: Some(leader.instance),
        fault: Some("cpu".to_owned()),
        confidence: Confidence::High,
        ..RootCause::default()
    };

    for has_led_before in [true, false] {
        let mut analysis =
            Analysis { servers: Some(account.clone()), root_causes: vec![slower.clone()], ..Analysis::default() };
        blame_servers(&mut analysis, Some(&KnownLeaders::of(&spans, |_| has_led_before)));
        assert_eq!(analysis.root_causes, has_led_before.then(|| slower.clone()).as_slice());
    }
}

#[test]
fn a_passing_slowdown_still_fails_a_job_in_the_name_of_its_fault() {
    let faults = vec![ServerFault { harmed: 1, ..ServerFault::default() }];
    let mut analysis = Analysis {
        servers: Some(ServerAccount { faults, ..ServerAccount::default() }),
        findings: vec![Finding { rule: Finding::PASSING.to_owned(), ..Finding::default() }],
        ..Analysis::default()
    };
    blame_servers(&mut analysis, None);
    assert!(matches!(&analysis.findings[..], [only] if only.rule == Finding::CAUSE && only.reaches(Severity::Low)));
}

#[test]
fn with_a_reference_a_fault_is_severe_unless_the_clients_fare_as_before() {
    let instance = Some("n1".to_owned());
    let account = ServerAccount {
        faults: vec![ServerFault { instance: instance.clone(), ..ServerFault::default() }],
        clients: vec!["app".to_owned()],
        slowest_ns: vec![1],
        ..ServerAccount::default()
    };
    let symptom = RootCause { instance, confidence: Confidence::High, ..RootCause::default() };
    let fingerprint = symptom.fingerprint(Finding::CAUSE);
    let finding = Finding { fingerprint, severity: Severity::Critical, ..Finding::default() };

    for (service, traces, severity, expected) in [
        ("app", 100, None, Severity::Medium),
        ("app", 100, Some(Severity::Low), Severity::Critical),
        ("app", 2, None, Severity::Critical),
        ("no client", 100, None, Severity::Critical),
    ] {
        let side = Some(CallStats { traces, ..CallStats::default() });
        let call =
            CallChange { service: service.to_owned(), severity, base: side, head: side, ..CallChange::default() };
        let mut analysis = Analysis {
            servers: Some(account.clone()),
            root_causes: vec![symptom.clone()],
            findings: vec![finding.clone()],
            changes: Some(Changes { calls: vec![call], ..Changes::default() }),
            ..Analysis::default()
        };
        blame_servers(&mut analysis, Some(&KnownLeaders::default()));
        assert_eq!(analysis.findings[0].severity, expected, "{service}, {traces}, {severity:?}");
    }
}

#[test]
fn proposers_that_compete_are_no_cause() {
    let desk = crate::kit::Desk::new();
    desk.run("simulate paxos --nodes 5 --seed 66201 --ops 300 --faults none --out run").exits(0);
    desk.run("analyze run/traces.otlp.jsonl --fail-on high").exits(0).omits("its own time");
}

fn tallies(spans: &SpanStore, settings: &Settings, is_final: bool) -> Tallies {
    Tallies::new(
        &View::until(spans, &CausalOutline::new(spans), settings, &Default::default()).of_all_traces(is_final),
        settings,
    )
}

#[test]
fn the_released_detectors_omit_a_short_fault() {
    let mut settings = Settings::default();
    settings.set_text("slow-follower.least-delay=20").unwrap();
    let mut runs = (1..10).map(|seed| tallies(&run("raft", ("delay", 50.0), seed).unwrap().spans, &settings, true));
    let short = runs.find(|tallies| !tallies.short_faults(&settings).is_empty()).unwrap();
    assert!(short.judge(None, &settings).iter().all(|finding| finding.rule != "slow-follower"));
}

#[test]
fn tallies_know_whether_they_lack_the_faults() {
    let FaultyRun { spans, .. } = run("kv", ("pause", 1.0), 7).unwrap();
    let spans = sealed_traces(&spans, false);
    for is_final in [true, false] {
        let mut merged = Tallies::default();
        merged.merge(tallies(&spans, &Settings::default(), is_final));
        assert_eq!(merged.servers().unwrap().faults.is_empty(), !is_final);
        assert_eq!(merged.unexamined().any(|part| part.suspicion.is_some()), !is_final);
    }
}

#[test]
fn a_limit_ends_the_search_for_faults_and_leaves_no_account() {
    let FaultyRun { spans, .. } = run("kv", ("pause", 1.0), 7).unwrap();
    let family = Family::new(&spans);
    for polls in [0, 1_000, u32::MAX] {
        let tallies = Tallies::of_servers(&spans, &family, &Settings::default(), true, &Stop::after_polls(polls));
        assert_eq!(tallies.is_cut_short(), polls < u32::MAX);
        assert_eq!(tallies.servers().is_none(), tallies.is_cut_short());
    }
}

#[test]
#[ignore = "slow"]
fn the_leaders_of_different_shards_are_no_rivals() {
    let desk = crate::kit::Desk::new();
    for seed in 811..813 {
        desk.run(&format!("simulate spanner --seed {seed} --faults none --ops 40 --out run")).assert_exit(&[0], seed);
        desk.run("analyze run/traces.otlp.jsonl --fail-on medium").assert_exit(&[0], seed);
    }
}
