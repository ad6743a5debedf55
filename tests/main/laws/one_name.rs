//! An operation has one name, however its spans are named. What was stored under another name keeps matching.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, SERVER, Sketch};

const ROUTE: &str = "GET /articles/{slug}";
const WORDS: [&str; 2] = ["GET /articles/winter", "GET /articles/spring"];
const OTHER_WORDS: [&str; 2] = ["GET /articles/summer", "GET /articles/autumn"];
const NUMBERS: [&str; 2] = ["GET /articles/1000001", "GET /articles/1000002"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Naming {
    Path,
    PathWithRoute,
    Route,
    Method,
    MethodWithRoute,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Regression {
    NoPermit,
    Slow,
    Errors,
}

/// Requests for two articles, and health checks. Each article with a regression has it in all its requests.
fn traffic(paths: [&'static str; 2], naming: Naming, regressions: [Option<Regression>; 2]) -> String {
    let mut spans = Vec::new();
    for number in 1..=40_u64 {
        let (id, start) = (10 * number, number * 1000 * MS);
        let (path, regression) = (paths[number as usize % 2], regressions[number as usize % 2]);
        let name = match naming {
            Naming::Path | Naming::PathWithRoute => path,
            Naming::Route => ROUTE,
            Naming::Method | Naming::MethodWithRoute => "GET",
        };

        let end = start + if regression == Some(Regression::Slow) { 500 * MS } else { 9 * MS };
        let status = if regression == Some(Regression::Errors) { 500 } else { 200 };
        let mut request = Sketch::new(id, name, start, end).of("web", SERVER).with("scenario", "reads");
        if !matches!(naming, Naming::Path | Naming::Method) {
            request = request.with("http.route", "/articles/{slug}");
        }

        if regression != Some(Regression::NoPermit) {
            spans.push(Sketch::new(id + 1, "permit", start + MS, start + 2 * MS).of("web", CLIENT).below(&request));
        }
        spans.push(request.with("http.response.status_code", status));
        spans.push(Sketch::new(id + 2, "HEAD /health", start, start + MS).of("web", SERVER));
    }
    spans.iter().map(Sketch::line).collect()
}

fn desk(configuration: &str) -> Desk {
    Desk::with(&[("causet.toml", format!("[traces]\ninputs = 'head'\n{configuration}"))])
}

fn expecting(expectation: &str) -> String {
    format!("[[expect]]\nthat = '{expectation}'\n")
}

#[test]
fn renaming_spans_to_their_route_turns_no_failing_gate_into_a_passing_one() {
    for seed in 0..24 {
        let mut random = Random::new(seed);
        let regression = [Regression::NoPermit, Regression::Slow, Regression::Errors][seed as usize % 3];
        let desk = desk(&match regression {
            Regression::NoPermit => expecting("unbroken()"),
            Regression::Slow => expecting(&format!(r#"latency.max("web", "{ROUTE}") < "100ms""#)),
            Regression::Errors => "[analyze]\nfail-on = 'medium'".to_owned(),
        });
        let paths = random.choose(&[WORDS, NUMBERS]);
        let earlier = random.choose(&[Naming::Path, Naming::PathWithRoute, Naming::Route]);
        if regression == Regression::NoPermit {
            desk.write("head", traffic(paths, earlier, [None; 2]));
            desk.run("baseline structure").exits(0);
        }

        let paths = random.choose(&[paths, OTHER_WORDS]);
        let regressions = [Some(regression), random.one_in(2).then_some(regression)];
        for naming in [Naming::PathWithRoute, Naming::Route] {
            for (regressions, code) in [([None; 2], 0), (regressions, 1)] {
                desk.write("head", traffic(paths, naming, regressions));
                desk.run("gate").assert_exit(&[code], (seed, earlier, paths, naming, regressions));
            }
        }
    }
}

#[test]
fn adding_a_route_keeps_a_handler_in_its_snapshot() {
    let steps = [(Naming::Path, Naming::PathWithRoute), (Naming::Method, Naming::MethodWithRoute)];
    for ((before, after), key) in steps.into_iter().flat_map(|step| [(step, "scenario"), (step, "test.case.name")]) {
        let desk = desk(&expecting("unbroken()"));
        let record =
            |naming, regression| desk.write("head", traffic(NUMBERS, naming, [regression; 2]).replace("scenario", key));
        record(before, None);
        desk.run("baseline structure").exits(0);

        record(after, None);
        desk.run("gate").omits("not visited").omits("not in the file").assert_exit(&[0], (after, key));
        record(after, Some(Regression::NoPermit));
        // A test that makes fewer calls is reported, and passes.
        desk.run("gate").says("permit").assert_exit(&[i32::from(key != "test.case.name")], (after, key));
    }
}

#[test]
fn a_new_snapshot_names_a_handler_by_its_declared_or_listed_route() {
    for (naming, routes) in [(Naming::PathWithRoute, ""), (Naming::Path, "[spans]\nroutes = ['/articles/{slug}']")] {
        let desk = desk(&(expecting("unbroken()") + routes));
        desk.write("head", traffic(WORDS, naming, [None; 2]));
        desk.run("baseline structure").exits(0).says(&format!("+ handler web {ROUTE}\n")).omits("winter");
        desk.run("query head --by operation").exits(0).says(ROUTE).omits("winter");
    }
}

#[test]
fn each_alias_selects_the_spans_that_have_it() {
    let desk = desk(&expecting("unbroken()"));
    let names = [(ROUTE, 40), ("GET /articles/{id}", 40), (NUMBERS[0], 20)];
    desk.write("head", traffic(NUMBERS, Naming::PathWithRoute, [None; 2]));
    desk.run("convert head --to parquet=head.parquet").exits(0);

    for (name, count) in names {
        let counts =
            format!(r#"calls.count("{name}") == {count} and calls.count(operation != "{name}") == {}"#, 120 - count);
        desk.write("causet.toml", expecting(&counts));
        desk.run("gate head").exits(0);

        let condition = format!(r#"operation == "{name}""#);
        for input in ["head", "head.parquet"] {
            // `--operation` of a query takes no guessed name.
            let by_flag = (!name.contains("{id}")).then_some(["--operation", name]);
            for filter in by_flag.into_iter().chain([["--where", &condition]]) {
                let rows = desk.run(&["query", input, filter[0], filter[1], "--json"]).exits(0).json();
                assert_eq!(rows["rows"][0]["count"], count, "{input} {filter:?}");
            }
        }
    }
}

#[test]
fn a_limit_on_a_route_covers_spans_that_have_only_the_method_in_their_name() {
    let desk = desk(&expecting(&format!(r#"latency.max("{ROUTE}") < "100ms""#)));
    let fast = Sketch::new(1, ROUTE, MS, 2 * MS).of("web", SERVER).line();
    desk.write("head", fast + &traffic(WORDS, Naming::MethodWithRoute, [Some(Regression::Slow); 2]));
    desk.run("gate").exits(1);
}

#[test]
fn what_is_accepted_for_a_path_does_not_excuse_its_route() {
    let desk = desk("[analyze]\nfail-on = 'medium'");
    let errors = Some(Regression::Errors);
    desk.write("head", traffic(WORDS, Naming::Path, [errors, None]));
    desk.run("gate").exits(1);
    desk.run("baseline write").exits(0);

    desk.write("head", traffic(WORDS, Naming::PathWithRoute, [errors, None]));
    desk.run("gate").exits(0).omits("no longer occurs");
    desk.write("head", traffic(WORDS, Naming::PathWithRoute, [errors; 2]));
    desk.run("gate").exits(1).says(ROUTE);
}

const PAGES: [&str; 6] = ["GET /d/intro", "GET /d/setup", "GET /d/faq", "GET /d/legal", "GET /d/about", "GET /d/news"];

/// Twenty requests for each page. Those for one page may have a regression.
fn pages(naming: Naming, broken: Option<(&str, Regression)>) -> String {
    let mut spans = Vec::new();
    for (number, page) in (1..=120_u64).zip(PAGES.into_iter().cycle()) {
        let (id, start) = (10 * number, number * 1000 * MS);
        let name = if naming == Naming::Route { "GET /d/{page}" } else { page };
        let mut request = Sketch::new(id, name, start, start + 9 * MS).of("web", SERVER).with("url.path", &page[4..]);
        if naming != Naming::Path {
            request = request.with("http.route", "/d/{page}");
        }

        if broken != Some((page, Regression::NoPermit)) {
            spans.push(Sketch::new(id + 1, "permit", start + MS, start + 2 * MS).of("web", CLIENT).below(&request));
        }
        let status = if broken == Some((page, Regression::Errors)) { 500 } else { 200 };
        spans.push(request.with("http.response.status_code", status));
    }
    spans.iter().map(Sketch::line).collect()
}

#[test]
fn a_route_does_not_dilute_the_finding_of_one_path() {
    let severe = "[analyze]\nfail-on = 'high'\n";
    let broken = |page| pages(Naming::PathWithRoute, Some((page, Regression::Errors)));
    let desk = desk(severe);
    desk.write("head", broken(PAGES[0]));
    desk.run("gate").exits(1).says(PAGES[0]);

    desk.run("baseline write").exits(0);
    desk.run("gate").exits(0).omits("no longer occurs");
    desk.write("head", broken(PAGES[1]));
    desk.run("gate").exits(1).says(PAGES[1]);

    let suppression = "[[suppress]]\nrule = 'error-status'\noperation = 'GET /d/{page}'\nreason = 'known'";
    desk.write("causet.toml", [severe, suppression].concat());
    desk.run("gate head").exits(0);
}

#[test]
fn a_call_that_one_path_of_a_route_has_lost_fails_the_snapshot() {
    for (before, after) in [(Naming::PathWithRoute, Naming::PathWithRoute), (Naming::Path, Naming::Route)] {
        let desk = desk(&expecting("unbroken()"));
        desk.write("head", pages(before, None));
        desk.run("baseline structure").exits(0);
        desk.write("head", pages(after, None));
        desk.run("gate").exits(0);

        desk.write("head", pages(after, Some((PAGES[3], Regression::NoPermit))));
        desk.run("gate").exits(1).says("permit");
        desk.run("baseline structure").exits(0);
        desk.run("gate").exits(0);
    }
}

#[test]
fn the_lines_of_a_caller_follow_its_renamed_callee() {
    let calling = |names: &[&'static str]| {
        let mut spans = Vec::new();
        for number in 1..=10_u64 {
            let (id, start) = (10 * number, number * 1000 * MS);
            let home = Sketch::new(id, "GET /home", start, start + 50 * MS).of("front", SERVER);
            for (at, name) in (1..).zip(names) {
                let start = start + 5 * at * MS;
                spans.push(Sketch::new(id + at, name, start, start + MS).of("web", SERVER).below(&home));
            }
            spans.push(home);
        }
        spans.iter().map(Sketch::line).collect::<String>()
    };

    for count in [1, 2] {
        let desk = desk(&expecting("unbroken()"));
        desk.write("head", calling(&WORDS[..count]));
        desk.run("baseline structure").exits(0);
        for calls in 0..=3 {
            desk.write("head", calling(&[ROUTE; 3][..calls]));
            desk.run("gate").assert_exit(&[i32::from(calls != count)], (count, calls));
        }
    }
}
