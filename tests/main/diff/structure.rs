//! Changes of a handler's calls fail `diff` and the gate after a few requests, and noise does not.

use crate::kit::{self, Desk, MS, Random, Sketch, encoded};
use causet_traces::store::{Any, NewSpan, StoreBuilder};
use std::fs;
use std::path::Path;

const SERVER: i32 = 2;
const CLIENT: i32 = 3;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Edit {
    None,
    QueryForEachRow,
    NewCall,
    DoubledCall,
    NoPermissionCheck,
    Sequential,
    NoCache,
    LostContext,
    WriteFirst,
    SwallowedError,
    FurtherColumn,
    LostSpans,
    WithoutList,
    SlowList,
    OtherCallForCheck,
    LostInnerSpan,
}

/// Each with what `diff` and the gate say.
const REGRESSIONS: [(Edit, &str, &str); 9] = [
    (Edit::QueryForEachRow, "`postgresql SELECT users` 5 times instead of 1", "+   calls 5x postgresql SELECT users"),
    (Edit::NewCall, "now calls `postgresql DELETE carts`", "+   calls 1x postgresql DELETE carts"),
    (Edit::DoubledCall, "2 times instead of 1", "+   calls 2x postgresql INSERT orders"),
    (Edit::NoPermissionCheck, "no longer calls `auth POST /permit`", "-   calls 1x auth POST /permit"),
    (Edit::Sequential, "in parallel", "-   parallel price GET /price & stock GET /stock"),
    (Edit::NoCache, "now calls `postgresql SELECT rates`", "-   rare 1x postgresql SELECT rates"),
    (Edit::LostContext, "loses the trace context", "-   calls 1x auth POST /permit"),
    (Edit::WriteFirst, "INSERT orders` before `auth POST /permit`", "+   order postgresql INSERT orders -> auth"),
    (Edit::SwallowedError, "succeeds although `auth POST /permit` fails", "+   ignores-errors auth POST /permit"),
];

/// Records a test of a shop with three routes.
struct Shop {
    builder: StoreBuilder,
    random: Random,
    edit: Edit,
    /// How many times as long each step takes.
    load: u64,
    trace_id: u128,
    now: u64,
}

impl Shop {
    fn work(&mut self) {
        self.now += (2_000_000 + self.random.below(1_000_000)) * self.load;
    }

    fn begin(&mut self, service: &str, name: &str, kind: i32, parent: u64) -> NewSpan {
        let resource = self.builder.resource_of(&[("service.name", service)]);
        let name = self.builder.string(name);
        let id = 1 + self.random.below(1 << 50);
        let span = NewSpan {
            trace_id: self.trace_id,
            id,
            parent,
            name,
            kind,
            resource,
            start: self.now,
            ..NewSpan::default()
        };
        self.work();
        span
    }

    fn end(&mut self, span: NewSpan) {
        self.builder.span(NewSpan { end: self.now, ..span });
    }

    fn query(&mut self, visit: u64, statement: &str) {
        let span = self.begin("shop", "query", CLIENT, visit);
        let statement = statement.replace('?', &format!("'secret {}'", span.id));
        let pairs = [("db.system.name", "postgresql"), ("db.query.text", statement.as_str())];
        let pairs = pairs.map(|(key, value)| (self.builder.string(key), Any::Str(self.builder.string(value))));
        let attributes = self.builder.rows(&pairs);
        self.end(NewSpan { attributes, ..span });
    }

    fn call(&mut self, visit: u64, service: &str, route: &str) {
        let client = self.begin("shop", "HTTP", CLIENT, visit);
        let server = self.begin(service, route, SERVER, client.id);
        match self.edit {
            Edit::LostContext if service == "auth" => {
                self.end(NewSpan { trace_id: server.id.into(), parent: 0, ..server });
            }
            Edit::SwallowedError if service == "auth" => self.end(NewSpan { status_code: 2, ..server }),
            Edit::LostSpans if service == "auth" => {}
            _ => self.end(server),
        }
        self.end(client);
    }

    fn list(&mut self, visit: u64) {
        let columns = if self.edit == Edit::FurtherColumn { "id, total" } else { "id" };
        self.query(visit, &format!("SELECT {columns} FROM \"orders\" WHERE owner = ?"));
        for _ in 0..if self.edit == Edit::QueryForEachRow { 5 } else { 1 } {
            self.query(visit, "SELECT name FROM users WHERE id = ?");
        }
        if self.edit == Edit::SlowList {
            self.now += 200_000_000;
        }
    }

    fn item(&mut self, visit: u64, is_cached: bool) {
        let start = self.now;
        self.call(visit, "price", "GET /price");
        let first_end = self.now;
        if self.edit != Edit::Sequential {
            self.now = start + self.random.below(100_000);
        }
        self.call(visit, "stock", "GET /stock");
        self.now = self.now.max(first_end);

        if !is_cached || self.edit == Edit::NoCache {
            self.query(visit, "SELECT * FROM rates");
        }
    }

    fn order(&mut self, visit: u64) {
        if ![Edit::NoPermissionCheck, Edit::WriteFirst, Edit::OtherCallForCheck].contains(&self.edit) {
            self.call(visit, "auth", "POST /permit");
        }
        self.query(visit, "INSERT INTO orders VALUES (?)");
        match self.edit {
            Edit::WriteFirst => self.call(visit, "auth", "POST /permit"),
            Edit::DoubledCall => self.query(visit, "INSERT INTO orders VALUES (?)"),
            Edit::LostInnerSpan => self.query(visit + 1, "SELECT 1"),
            Edit::OtherCallForCheck => {
                let call = self.begin("shop", "GET /ads", CLIENT, visit);
                self.end(call);
            }
            Edit::NewCall => self.query(visit, "DELETE FROM carts"),
            _ => {}
        }
    }
}

/// Six visits of each route. The cache misses in the first one, and with an odd seed also at random.
fn record(path: &Path, seed: u64, edit: Edit, load: u64) {
    let random = Random::new(seed + 1);
    let mut shop =
        Shop { builder: StoreBuilder::new(), random, edit, load, trace_id: 0, now: 1_700_000_000_000_000_000 };
    for round in 0..6 {
        for route in ["GET /list", "GET /item", "POST /orders"].into_iter().skip(usize::from(edit == Edit::WithoutList))
        {
            shop.trace_id = 1 + u128::from(shop.random.below(1 << 50));
            let visit = shop.begin("shop", route, SERVER, 0);
            let is_cached = round > 0 && (seed.is_multiple_of(2) || shop.random.below(6) > 0);
            match route {
                "GET /list" => shop.list(visit.id),
                "GET /item" => shop.item(visit.id, is_cached),
                _ => shop.order(visit.id),
            }
            shop.end(visit);
        }
    }

    fs::write(path, encoded("otlp-json", &shop.builder.finish())).unwrap();
}

/// A folder with a base, and its committed structure.
fn project() -> Desk {
    let folder = Desk::new();
    folder.write("causet.toml", "[traces]\ninputs = 'head'\n[analyze]");
    record(&folder.join("base"), 100, Edit::None, 1);
    folder.run("baseline structure base").exits(0).says("6 handlers");
    folder
}

const DIFF: &str = "diff base head --fail-on medium";

#[test]
fn each_regression_fails_on_any_machine_until_it_is_accepted() {
    for (seed, (edit, in_diff, in_gate)) in crate::sample::one_in(3, (0..).zip(REGRESSIONS)) {
        let folder = project();
        for load in [1, 4] {
            record(&folder.join("head"), seed, edit, load);
            folder.run(DIFF).exits(1).says(in_diff).omits("? unknown");
            folder.run("gate").exits(1).says(in_gate);
        }

        // The baseline of known problems does not accept it.
        folder.run("baseline write").exits(0).says("known");
        folder.run("gate").exits(1).says("`causet baseline structure` accepts");
        folder.run("baseline structure").exits(0).says(in_gate);
        folder.run("gate").exits(0).says("the handlers make the calls");
    }
}

#[test]
fn twenty_unchanged_runs_pass_and_leave_the_file_alone() {
    let folder = project();
    let file = folder.read("causet-structure.txt");
    assert!(!file.contains("secret") && file.contains("\n  calls 1x postgresql SELECT orders\n"), "{file}");

    for seed in (0..20).step_by(crate::stride()) {
        let load = [1, 2, 8][seed as usize % 3];
        record(&folder.join("head"), seed, if seed < 15 { Edit::None } else { Edit::FurtherColumn }, load);
        let ran = folder.run(DIFF).omits(" cause");
        match load {
            1 => ran.says("no significant worsening").assert_exit(&[0], seed),
            // Six requests do not always prove so small a slowdown.
            2 => ran.says("slower alike").assert_exit(&[0, 3], seed),
            _ => ran.says("slower alike").assert_exit(&[3], seed),
        }
        folder.run("gate").exits(0).says("holds");
        folder.run("baseline structure").exits(0).says("6 handlers");
        assert_eq!(folder.read("causet-structure.txt"), file);
    }
}

#[test]
fn a_handler_that_is_far_slower_than_the_rest_fails_on_a_busy_machine() {
    let folder = project();
    record(&folder.join("head"), 0, Edit::SlowList, 2);
    folder.run(DIFF).exits(1).says("its own time in `GET /list`");
}

#[test]
fn what_was_not_recorded_is_named_and_no_violation() {
    let folder = project();
    record(&folder.join("head"), 0, Edit::LostSpans, 1);
    folder.run("gate").exits(3).says("may be missing");

    record(&folder.join("head"), 0, Edit::WithoutList, 1);
    folder.run("gate").exits(0).says("not visited, so not checked: shop GET /list");
    folder.run(DIFF).exits(0).says("not visited, so not compared: shop GET /list");
    folder.run("baseline structure").exits(0).says("6 handlers");
    folder.run("baseline structure --prune").exits(0).says("- handler shop GET /list");
    folder.run("gate base").exits(0).says("not in the file, so not checked: shop GET /list");
}

#[test]
fn no_further_change_hides_a_regression() {
    let folder = project();
    record(&folder.join("head"), 0, Edit::OtherCallForCheck, 1);
    folder.run("diff base head --fail-on high").exits(1).says("no longer calls `auth POST /permit`");

    record(&folder.join("head"), 0, Edit::LostInnerSpan, 1);
    folder.run("gate").exits(3).says("lacks a span");

    // Only half of the visits have these.
    for edit in [Edit::NoPermissionCheck, Edit::WriteFirst, Edit::QueryForEachRow] {
        record(&folder.join("head"), 0, edit, 1);
        folder.run("gate base head").exits(1).says("makes the calls");
    }
}

#[test]
fn a_call_that_only_some_runs_make_is_optional() {
    let folder = project();
    record(&folder.join("head"), 0, Edit::NewCall, 1);
    folder.run("baseline structure base head").exits(0).says("+   optional 1x postgresql DELETE carts");
    folder.run("gate base").exits(0).says("holds");
    folder.run("gate head").exits(0).says("holds");
}

/// Ten visits, of which the first ones miss a cache and the last ones are rejected.
fn ten_visits(misses: u64, rejections: u64) -> Vec<Sketch> {
    let mut spans = Vec::new();
    for at in 1..=10 {
        let start = at * 10 * MS;
        let status = if at + rejections > 10 { 403 } else { 200 };
        let visit = Sketch::new(at, "GET /item", start, start + 5 * MS).of("shop", kit::SERVER);
        let load = Sketch::new(100 + at, "load", start + MS, start + 2 * MS).of("shop", kit::CLIENT);
        spans.extend((at <= misses).then(|| load.below(&visit)));
        spans.push(visit.with("http.response.status_code", status));
    }
    spans
}

#[test]
fn a_cache_with_many_misses_and_a_handler_that_seldom_succeeds() {
    for misses in 1..5 {
        let desk = Desk::new();
        desk.write("causet.toml", "[analyze]");
        desk.record(&ten_visits(misses, 1));
        fs::rename(desk.join("spans.jsonl"), desk.join("base")).unwrap();
        desk.run("baseline structure base").exits(0).says("1 handler");

        desk.write("causet.toml", "");
        for (head, code) in [(ten_visits(misses + 2, 2), 0), (ten_visits(10, 1), 1), (ten_visits(0, 9), 1)] {
            desk.record(&head);
            desk.run("diff base spans.jsonl --fail-on medium").assert_exit(&[code], misses);
            desk.run("gate spans.jsonl").assert_exit(&[code], misses);
        }
        desk.run("baseline structure spans.jsonl").exits(0).says("+   mostly-fails");
        desk.run("gate spans.jsonl").exits(0).says("holds");
    }
}

#[test]
fn forum_with_real_spans() {
    let desk = Desk::new();
    desk.write("causet.toml", "[analyze]");
    desk.copy("testdata/recordings/forum/base.otlp.zst", "base");
    desk.run("baseline structure base").exits(0).says("handlers");

    let changed = ["cache", "context", "double", "n1", "new", "noauth", "seq", "swallow", "swap"];
    let changed = changed.map(|name| (name.to_owned(), 1, 1));
    let unchanged = (1..=14).map(|run| (format!("same{run}"), 0, 0));
    let busy = (1..=6).map(|run| (format!("busy{run}"), 3, 0));
    for (name, of_diff, of_gate) in crate::sample::one_in(5, unchanged.chain(busy).chain(changed)) {
        desk.copy(format!("testdata/recordings/forum/{name}.otlp.zst"), "head");
        desk.run(DIFF).assert_exit(&[of_diff], &name);
        desk.run("gate head").assert_exit(&[of_gate], &name);
    }
}

#[test]
fn a_damaged_file_is_an_error_with_its_line() {
    let folder = project();
    for line in ["<<<<<<< HEAD", "calls 0x db", "calls 3-2x db", "calls db", "order a", "parallel a"] {
        folder.write("causet-structure.txt", format!("version 1\r\nhandler a\r\n{line}\r\n"));
        folder.run("gate base").exits(2).says("line 3");
        folder.run("baseline structure base").exits(2).says("line 3");
    }
    folder.write("causet-structure.txt", "version 1\nhandler of another application");
    folder.run("gate base").exits(4).says("none of its handlers");
}

#[test]
fn the_counts_of_parts_merge_into_those_of_the_whole() {
    use causet_analyses::compare::structure::Structure;
    use causet_traces::calls::Family;

    let bytes = fs::read("testdata/recordings/bookshop/retry-storm.otlp.zst").unwrap();
    let all = causet_pipeline::read_bytes("all", &bytes[..], &Default::default()).spans;
    let mut merged = Structure::default();
    for part in 0..3 {
        let part = all.select(&Vec::from_iter(all.iter().map(|span| span.trace() % 3 == part)));
        merged.merge(Structure::new(&part, &Family::new(&part)));
    }
    let whole = serde_json::json!(Structure::new(&all, &Family::new(&all)));
    assert!(whole["handlers"].as_object().unwrap().len() > 3);
    assert_eq!(serde_json::json!(merged), whole);
}

/// A request to `POST /buy` with these calls in series, and one to another handler.
fn purchase(calls: [&'static str; 2]) -> Vec<Sketch> {
    let visit = Sketch::new(1, "POST /buy", 0, 50 * MS).of("shop", kit::SERVER);
    let mut spans = vec![visit.clone(), Sketch::new(9, "GET /home", 0, MS).of("shop", kit::SERVER)];
    for (id, name) in (2..).zip(calls) {
        spans.push(Sketch::new(id, name, id * 10 * MS, (id * 10 + 5) * MS).of("shop", kit::CLIENT).below(&visit));
    }
    spans
}

#[test]
fn no_typo_in_the_lines_of_a_handler_turns_a_violation_into_a_pass() {
    for [first, second] in [["set", "get"], ["cart -> db", "mail"]] {
        let desk = Desk::with(&[("causet.toml", ""), ("causet-structure.txt", "version 1\n")]);
        desk.record(&purchase([first, second]));
        desk.run("baseline structure spans.jsonl").exits(0);
        desk.run("gate spans.jsonl").exits(0);
        desk.record(&purchase([second, first]));
        desk.run("gate spans.jsonl").exits(1);

        let file = desk.read("causet-structure.txt");
        for at in (file.find("/buy\n").unwrap() + "/buy".len()..file.len()).step_by(crate::stride()) {
            let mut mistyped = file.clone();
            mistyped.replace_range(at..=at, ["", "s", "G"][at % 3]);
            desk.write("causet-structure.txt", &mistyped);
            assert_ne!(desk.run("gate spans.jsonl").code, 0, "{mistyped}");
        }

        for (route, code, hint) in [("/buy # pays\n", 3, "a line of its own"), ("/buy", 2, "line break")] {
            desk.write("causet-structure.txt", file.replace("/buy\n", route));
            desk.run("gate spans.jsonl").exits(code).says(hint);
        }

        desk.write("causet-structure.txt", format!("{}t\n", file.trim_end()));
        desk.run("gate spans.jsonl").exits(3).says("checks nothing").omits("the handlers make the calls");
        desk.run("baseline structure spans.jsonl").exits(0).says_all(&["-   order", "+   order"]);
        desk.run("gate spans.jsonl").exits(0);
    }
}

#[test]
fn a_renamed_handler_is_named_and_fails_no_job() {
    let desk = Desk::with(&[("causet.toml", ""), ("causet-structure.txt", "version 1\n")]);
    desk.record(&purchase(["set", "get"]));
    desk.run("baseline structure spans.jsonl").exits(0);

    let mut renamed = purchase(["get", "mail"]);
    renamed[0] = Sketch::new(1, "POST /buys", 0, 50 * MS).of("shop", kit::SERVER);
    desk.record(&renamed);
    desk.run("gate spans.jsonl").exits(0).says_all(&["not visited", "not in the file", "shop POST /buys"]);
}
