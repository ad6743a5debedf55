//! Any memory limit gives the same verdict and findings, or names what it could not do. And a comparison passes only for what it
//! has compared.

use crate::kit::{Desk, Draws, MS, Random, SERVER, Sketch, attributes, otlp_line};
use crate::laws::partitions::TINY;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context, DiffOptions, Inputs, Plan, Scale};
use causet_report::outcome::{Answer, Finding, Report, Severity};
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Subcommand {
    Analyze,
    AnalyzeWithReference,
    Diff,
    Gate,
}

use Subcommand::{Analyze, AnalyzeWithReference, Diff, Gate};

impl Subcommand {
    /// Judges the file `head` with the threshold `high`: in partitions of some scale, or else in memory.
    fn run(self, desk: &Desk, scale: Option<Scale>) -> Report {
        let context = &Context::default();
        let head = Inputs::new([desk.path("head")]);
        let base = Vec::from_iter((self != Analyze).then(|| desk.path("base")));
        let fail_on = Some(Severity::High);
        let options = AnalyzeOptions { fail_on, search: true, ..AnalyzeOptions::default() };

        match (self, scale) {
            (Gate, _) => gate(desk, "", scale),
            (Diff, None) => {
                pipeline::diff_paths(&base, &head, &DiffOptions { fail_on, ..DiffOptions::default() }, &|_| {}, context)
                    .unwrap()
            }
            (Diff, Some(scale)) => {
                let options = DiffOptions { fail_on, ..DiffOptions::default() };
                pipeline::diff_in_partitions((&head, &base), &options, (scale, desk.as_ref()), context)
                    .unwrap()
                    .unwrap()
            }
            (_, None) => pipeline::analyze_paths(&head, &base, &options, &|_| {}, context).unwrap(),
            (_, Some(scale)) => {
                pipeline::analyze_in_partitions(&options, (&head, &base), (scale, desk.as_ref()), context)
                    .unwrap()
                    .unwrap()
            }
        }
    }
}

fn gate(desk: &Desk, configuration: &str, scale: Option<Scale>) -> Report {
    let text = format!("[traces]\ninputs = 'head'\n[analyze]\nfail-on = 'high'\n{configuration}");
    let plan = Plan::new(causet_gate::config::parse(&desk.join("causet.toml"), text).unwrap()).unwrap();
    let context = Context::default();
    plan.run_at(&Inputs::default(), (scale.unwrap_or_else(|| Scale::of(&context)), desk.as_ref()), &context)
}

fn any_scale(random: &mut Random) -> Scale {
    Scale { partition_spans: random.between(80, 300), sample_spans: random.choose(&[200, TINY.sample_spans]), ..TINY }
}

fn findings(report: &Report) -> BTreeSet<(&str, &str, Severity)> {
    report.analysis.findings.iter().map(|finding| (&*finding.rule, &*finding.fingerprint, finding.severity)).collect()
}

fn ground(report: &Report) -> String {
    report.ruling().ground().unwrap()
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Defect {
    Slow,
    Failing,
    OneUndecided,
    ManyUndecided,
    Renamed,
    Untimed,
    Orphan,
}

/// Requests of two common routes and of the rare `POST /pay`, each with one call.
fn shop(defects: &[Defect], random: &mut Random) -> String {
    let has = |defect| defects.contains(&defect);
    let [front, back] = if has(Defect::Renamed) { ["web-preview", "stock-preview"] } else { ["web", "stock"] };
    let mut spans = Vec::new();
    for request in 1..=160 {
        let route = if request <= 2 { "POST /pay" } else { random.choose(&["GET /cart", "GET /item"]) };
        let start = request * 1000 * MS;
        let work = random.between(5 * MS, 6 * MS) * if has(Defect::Slow) { 60 } else { 1 };
        let mut root = Sketch::new(2 * request, route, start, start + work + 2 * MS).of(front, SERVER);
        let mut call =
            Sketch::new(2 * request + 1, "count", start + MS, start + work + MS).of(back, SERVER).below(&root);

        if has(Defect::Failing) && !random.one_in(4) {
            root = root.with("http.response.status_code", 500);
        } else if has(Defect::ManyUndecided) || has(Defect::OneUndecided) && request == 7 {
            root = root.with("causet.outcome.undecided", "pending");
        }
        if has(Defect::Untimed) {
            root.end = 0;
            call.end = 0;
        }
        spans.extend((!has(Defect::Orphan) || request != 9).then_some(root));
        spans.push(call);
    }
    random.shuffle(&mut spans);
    spans.iter().map(Sketch::line).collect()
}

#[test]
fn partitions_give_the_verdict_the_findings_and_the_ground_from_memory() {
    use Defect::{Failing, ManyUndecided, OneUndecided, Orphan, Renamed, Slow, Untimed};
    let all = [Slow, Failing, OneUndecided, ManyUndecided, Renamed, Untimed, Orphan];
    let desk = Desk::new();
    let mut answers = BTreeSet::new();

    for seed in 0..crate::sized(10, 60) {
        let mut random = Random::new(seed);
        // Each defect alone, and then pairs.
        let defects =
            all.get(seed as usize).map_or_else(|| [random.choose(&all), random.choose(&all)], |only| [*only; 2]);
        desk.write("base", shop(&[], &mut random));
        desk.write("head", shop(&defects, &mut random));

        for subcommand in [Analyze, AnalyzeWithReference, Diff, Gate] {
            let scale = any_scale(&mut random);
            let [whole, parts] = [None, Some(scale)].map(|scale| subcommand.run(&desk, scale));
            let case = format!("seed {seed}, {defects:?}, {subcommand:?}, {scale:?}");
            assert_eq!(parts.answer(), whole.answer(), "{case}");
            assert_eq!(findings(&parts), findings(&whole), "{case}");
            assert_eq!(ground(&parts), ground(&whole), "{case}");
            answers.extend(whole.answer());
        }
    }
    assert_eq!(answers, BTreeSet::from([Answer::Holds, Answer::Unknown, Answer::Violated]));
}

#[test]
fn a_comparison_passes_only_for_what_it_has_compared() {
    let desk = Desk::new();
    let mut random = Random::new(1);
    desk.write("base", shop(&[], &mut random));

    for command in ["diff base head", "analyze head --reference base"] {
        let gated = format!("{command} --fail-on critical");
        desk.write("head", shop(&[], &mut random));
        desk.run(&gated).exits(0).says("1 operation too rare for a latency test (web `POST /pay`)");
        desk.run(&format!("{gated} --service stock")).exits(0).omits("too rare");

        for defect in [Defect::Renamed, Defect::Untimed] {
            desk.write("head", shop(&[defect], &mut random));
            desk.run(&gated).exits(3).says("0 of 320 traces compared");
            desk.run(command).exits(0).omits("✓ no significant");
        }
    }

    desk.run("diff base head --report markdown").exits(0).says("nothing could be compared");

    assert_eq!(Diff.run(&desk, None).answer(), Some(Answer::Unknown));
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    Healthy,
    Crash,
    Shutdown,
}

/// Three peers replicate a write every 10 ms. Unless it is healthy, `n2` is away for a while, and comes back as a new process.
fn cluster(fate: Fate, random: &mut Random) -> String {
    let first = random.between(60, 100);
    let away = if fate == Fate::Healthy { 0..0 } else { first..first + random.between(40, 80) };

    let mut lines = String::new();
    for write in 1..=240 {
        let line = |node: u64, span: Value| {
            let incarnation = u64::from(node == 2 && write >= away.end);
            let instance = ("service.instance.id", json!(format!("n{node}")));
            otlp_line(&[("service.name", json!("kv")), instance, ("causet.incarnation", json!(incarnation))], &[span])
        };
        let running = if away.contains(&write) { 2 } else { 3 };
        let sender = write % running;

        lines += &line(sender, step(write, 1, "put", None));
        for peer in (0..3).filter(|peer| *peer != sender) {
            let mut send = step(write, 2 + peer, "replicate", Some(1));
            send["attributes"] = attributes(&[("server.address", json!(format!("n{peer}")))]);
            lines += &line(sender, send);
            if peer < running {
                lines += &line(peer, step(write, 5 + peer, "apply", Some(2 + peer)));
            }
        }
        if fate == Fate::Shutdown && write == away.start {
            lines += &line(2, step(write, 9, "shutdown", None));
        }
    }
    lines
}

/// The span with this number in the trace of a write.
fn step(write: u64, number: u64, name: &str, parent: Option<u64>) -> Value {
    let start = (1_800_000_000_000 + 10 * write) * MS + number * MS / 5 + 137;
    let (kind, duration) = match name {
        "put" => (2, 3 * MS),
        "replicate" => (4, MS / 10),
        "apply" => (5, MS / 10),
        _ => (1, MS / 10),
    };
    json!({
        "traceId": format!("{write:032x}"),
        "spanId": format!("{:016x}", 10 * write + number),
        "parentSpanId": parent.map(|parent| format!("{:016x}", 10 * write + parent)).unwrap_or_default(),
        "name": name,
        "kind": kind,
        "startTimeUnixNano": start,
        "endTimeUnixNano": start + duration,
    })
}

fn faults(report: &Report) -> Vec<Value> {
    report.analysis.server_faults().iter().map(|fault| json!([fault.title, fault.start_ns, fault.end_ns])).collect()
}

#[test]
fn partitions_find_a_crash_and_name_the_faults_that_they_cannot_see() {
    let desk = Desk::new();
    for seed in 0..crate::sized(3, 30) {
        let mut random = Random::new(seed);
        let fate = [Fate::Healthy, Fate::Crash, Fate::Shutdown][seed as usize % 3];
        desk.write("head", cluster(fate, &mut random));
        let scale = any_scale(&mut random);

        for subcommand in [Analyze, Gate] {
            let [whole, parts] = [None, Some(scale)].map(|scale| subcommand.run(&desk, scale));
            let case = format!("seed {seed}, {fate:?}, {subcommand:?}");
            assert_eq!(faults(&whole).len(), usize::from(fate == Fate::Crash), "{case}");
            assert_eq!(faults(&parts), faults(&whole), "{case}");
            assert_eq!((parts.answer(), findings(&parts)), (whole.answer(), findings(&whole)), "{case}");
            assert!(ground(&parts).contains("not examined: server faults"), "{case}");
            assert!(!ground(&whole).contains("not examined"), "{case}");
        }

        // What was not examined withholds the pass only if its findings could fail the gate.
        let if_forbidden = if fate == Fate::Crash { Answer::Violated } else { Answer::Unknown };
        for (severity, answer) in [("high", if_forbidden), ("low", Answer::Holds)] {
            let configuration = format!("[analyze.detectors.{}]\nseverity = '{severity}'", Finding::FAULTY_SERVER);
            assert_eq!(gate(&desk, &configuration, Some(scale)).answer(), Some(answer), "seed {seed}, {severity}");
        }
    }
}

/// Requests for a static page, and for articles whose names are the given paths.
fn articles(paths: &[&'static str], factor: u64, declares_routes: bool, random: &mut Random) -> String {
    let request = |number: u64| {
        let is_static = number.is_multiple_of(2);
        let name = if is_static { "GET /articles/new" } else { random.choose(paths) };
        let start = number * 1000 * MS;
        let duration = random.between(5 * MS, 6 * MS) * if is_static { 1 } else { factor };
        let span = Sketch::new(number, name, start, start + duration).of("web", SERVER);
        let route = if is_static { "/articles/new" } else { "/articles/:slug" };
        if declares_routes { span.with("http.route", route) } else { span }.line()
    };
    (1..=160).map(request).collect()
}

#[test]
fn a_route_that_either_side_declares_applies_to_both() {
    let words = [["GET /articles/winter", "GET /articles/spring"], ["GET /articles/summer", "GET /articles/autumn"]];
    let numbers = [["GET /articles/1000001", "GET /articles/1000002"]; 2];
    let (desk, mut random) = (Desk::new(), Random::new(3));

    for paths in [words, numbers] {
        for declares in [[true, true], [true, false], [false, true]] {
            for (factor, expected) in [(1, Answer::Holds), (60, Answer::Violated)] {
                desk.write("base", articles(&paths[0], 1, declares[0], &mut random));
                desk.write("head", articles(&paths[1], factor, declares[1], &mut random));

                for subcommand in [Diff, AnalyzeWithReference] {
                    let [whole, parts] = [None, Some(any_scale(&mut random))].map(|scale| subcommand.run(&desk, scale));
                    let case = format!("{paths:?}, {declares:?}, ×{factor}, {subcommand:?}");
                    assert_eq!([whole.answer(), parts.answer()], [Some(expected); 2], "{case}");
                    assert_eq!(findings(&parts), findings(&whole), "{case}");
                    let is_route = |finding: &Finding| finding.span.operation == "GET /articles/:slug";
                    assert!(whole.analysis.findings.iter().all(is_route), "{case}");
                }
            }
        }
    }
}

#[test]
fn a_catch_all_route_hides_no_regression_of_an_undeclared_page() {
    let side = |paths, factor, random: &mut Random| {
        let page = |number: u64| {
            let start = number * 1000 * MS;
            let end = start + random.between(5 * MS, 6 * MS) * factor;
            Sketch::new(1000 + number, "GET /articles/feed", start, end).of("web", SERVER).line()
        };
        let pages: String = (1..=30).map(page).collect();
        pages + &articles(paths, 1, true, random)
    };
    let (desk, mut random) = (Desk::new(), Random::new(8));
    desk.write("base", side(&["GET /articles/winter"], 1, &mut random));
    desk.write("head", side(&["GET /articles/spring"], 60, &mut random));

    for scale in [None, Some(any_scale(&mut random))] {
        let report = AnalyzeWithReference.run(&desk, scale);
        let operations = BTreeSet::from_iter(report.analysis.findings.iter().map(|finding| &*finding.span.operation));
        assert_eq!(operations, BTreeSet::from(["GET /articles/feed"]));
    }
}

#[test]
fn a_limit_on_a_route_applies_in_partitions() {
    let (desk, mut random) = (Desk::new(), Random::new(9));
    let limit = r#"[[expect]]
        that = 'latency.max("GET /articles/:slug") < "100ms"'"#;
    for (factor, expected) in [(1, Answer::Holds), (60, Answer::Violated)] {
        desk.write("head", articles(&["GET /articles/winter", "GET /articles/1000001"], factor, true, &mut random));
        assert_eq!(gate(&desk, limit, Some(any_scale(&mut random))).answer(), Some(expected));
    }
}

#[test]
fn a_renamed_parameter_hides_no_regression() {
    let paths = ["GET /articles/winter", "GET /articles/spring"];
    let (desk, mut random) = (Desk::new(), Random::new(5));
    desk.write("base", articles(&paths, 1, true, &mut random));

    for spelling in [":id", ":title", "{slug}", "<str:slug>/"] {
        for (factor, expected) in [(1, Answer::Holds), (60, Answer::Violated)] {
            desk.write("head", articles(&paths, factor, true, &mut random).replace(":slug", spelling));
            for subcommand in [Diff, AnalyzeWithReference] {
                let answers = [None, Some(any_scale(&mut random))].map(|scale| subcommand.run(&desk, scale).answer());
                assert_eq!(answers, [Some(expected); 2], "{spelling}, ×{factor}, {subcommand:?}");
            }
        }
    }
}

#[test]
fn diff_takes_a_replaced_name_from_either_side() {
    let side = |path| articles(&[path], 1, true, &mut Random::new(6));
    let desk = Desk::with(&[("base", &*side("GET /articles/winter")), ("head", &*side("GET /articles/spring"))]);
    for name in ["GET /articles/winter", "GET /articles/spring"] {
        desk.run(&["diff", "base", "head", "--operation", name]).exits(0).says("80 traces");
    }
}

#[test]
fn a_listed_route_that_can_match_no_path_is_an_error() {
    let desk = Desk::with(&[("head", &*articles(&["GET /articles/winter"], 1, false, &mut Random::new(7)))]);
    for route in ["GET /articles/{slug}", "/articles/{slug", "/articles/*"] {
        desk.write("causet.toml", format!("[spans]\nroutes = [{route:?}]\n"));
        desk.run("analyze head").exits(2).warns(&format!("`{route}` is not a route"));
    }
}

#[test]
fn a_filter_takes_a_route_or_any_name_that_it_replaces() {
    let desk = Desk::new();
    desk.write("head", articles(&["GET /articles/1000001", "GET /articles/winter"], 1, true, &mut Random::new(4)));

    for (asked, shown) in
        [(":slug", ":slug"), ("{id}", ":slug"), ("1000001", ":slug"), ("winter", ":slug"), ("new", "new")]
    {
        let operations = vec![format!("GET /articles/{asked}")];
        let filter = pipeline::Filter { operations, ..Default::default() };
        let options = AnalyzeOptions { filter, ..AnalyzeOptions::default() };
        let report: Report =
            pipeline::analyze_paths(&Inputs::new([desk.path("head")]), &[], &options, &|_| {}, &Context::default())
                .unwrap();

        assert_eq!(report.filtered.unwrap().matching.spans, 80, "{asked}");
        assert_eq!(report.analysis.tables.unwrap().operations[0].operation, format!("GET /articles/{shown}"));
    }
}

#[test]
fn the_route_of_a_server_does_not_rename_its_calls() {
    let served = Sketch::new(1, "GET /ann/notes", MS, 9 * MS).of("web", SERVER).with("http.route", "/{owner}/{repo}");
    let call = Sketch::new(2, "GET /v1/rates", 2 * MS, 7 * MS).of("web", crate::kit::CLIENT).below(&served);
    let desk = Desk::with(&[("head", &*(served.line() + &call.line()))]);
    desk.run("analyze head").exits(0).says_all(&["GET /{owner}/{repo}", "GET /v1/rates"]);
}
