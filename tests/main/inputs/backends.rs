//! A backend gives the traces that a file with the same traces gives, or the result says that it is incomplete.

use super::backend_server::{Backend, Kind, Limit, MILLISECOND, Request, SECOND, Server, Stored, ok, refusal};
use crate::kit::{Desk, Draws, Launch, Random, causet, run_in};
use causet_pipeline::{Context, Data, Inputs, read};
use serde_json::json;
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};

const BEGIN: u64 = 1_790_000_000 * SECOND;
const HOUR: u64 = 3600 * SECOND;

/// Traces at these times, of which every third fails and every second calls `stock`.
fn traces(starts: impl IntoIterator<Item = u64>) -> Vec<Stored> {
    let trace = |(start, at): (u64, u128)| Stored {
        id: (at + 1).wrapping_mul(0x0123_4567_89ab_cdef_0fed_cba9_8765_4321),
        start: start / 1000 * 1000,
        has_failed: at % 3 == 0,
        calls_stock: at % 2 == 0,
        steps: 0,
    };
    starts.into_iter().zip(0..).map(trace).collect()
}

/// One trace a minute, for the last half hour.
fn recent() -> Vec<Stored> {
    let now = Context::default().now().as_nanos() as u64;
    traces((0..30).map(|minute| now - (60 * minute + 30) * SECOND))
}

fn fetch(server: &Server, parameters: &str) -> Data {
    let input = format!("{}?since={BEGIN}&until={}&{parameters}", server.url, BEGIN + HOUR);
    read(&Inputs::new([input]), &Context::default())
}

fn ids(data: &Data) -> BTreeSet<u128> {
    data.spans.traces().iter().copied().collect()
}

/// The first error or gap.
fn problem(data: &Data) -> String {
    data.errors.first().map(ToString::to_string).or_else(|| data.inputs[0].lost()).unwrap_or_default()
}

#[test]
fn every_trace_of_the_window_is_read_once_whatever_the_server_cuts() {
    let seeds = crate::sized(4, 200);
    for (seed, kind) in (0..seeds).flat_map(|seed| Kind::ALL.map(|kind| (seed, kind))) {
        let mut random = Random::new(seed * 5 + kind as u64);
        // Sparse traffic around the window, a burst, several traces at one moment, and traces at both edges.
        let (burst, moment) = (BEGIN + random.below(HOUR), BEGIN + random.below(3600) * SECOND);
        let mut starts: Vec<u64> = (0..25).map(|_| BEGIN - HOUR / 8 + random.below(HOUR + HOUR / 4)).collect();
        starts.extend((0..20).map(|_| burst + random.below(20 * SECOND)));
        starts.extend([moment; 7].into_iter().chain([
            BEGIN - MILLISECOND,
            BEGIN,
            BEGIN + HOUR - MILLISECOND,
            BEGIN + HOUR,
        ]));
        let all = traces(starts);
        // The limit that is asked for, or one that the server applies without a word.
        let (cap, page) = if seed % 2 == 0 { (usize::MAX, 6) } else { (12 + random.index(8), 100) };
        let server = Backend { cap, ..Backend::new(kind, &all) }.start();
        let of_stock = seed % 4 > 1;
        let data =
            fetch(&server, &format!("page-size={page}&concurrency=3{}", if of_stock { "&service=stock" } else { "" }));
        let is_wanted =
            |trace: &&Stored| (BEGIN..BEGIN + HOUR).contains(&trace.start) && (trace.calls_stock || !of_stock);
        let wanted: Vec<&Stored> = all.iter().filter(is_wanted).collect();
        assert_eq!(problem(&data), "", "{kind:?}, seed {seed}");
        assert_eq!(ids(&data), wanted.iter().map(|trace| trace.id).collect(), "{kind:?}, seed {seed}");
        let spans: usize = wanted.iter().map(|trace| 1 + usize::from(trace.calls_stock)).sum();
        assert_eq!((data.spans.len(), data.inputs[0].ignored.duplicates), (spans, 0), "{kind:?}, seed {seed}");
        assert!(server.record.most_active.load(Ordering::SeqCst) <= 3);
        let names_stock =
            |request: &Request| request.query.is_empty() || request.query.values().any(|value| value.contains("stock"));
        assert!(!of_stock || server.requests().iter().all(names_stock));
    }
}

#[test]
fn a_window_is_whole_or_reported_whatever_the_server_limits() {
    let (seeds, mut reported) = (crate::sized(20, 400), 0);
    for seed in 0..seeds {
        let mut random = Random::new(seed);
        let limit = [Limit::Traces, Limit::AnyTraces, Limit::Rows, Limit::Size][seed as usize % 4];
        let is_by_traces = matches!(limit, Limit::Traces | Limit::AnyTraces);
        let kind = Kind::ALL[random.below(if is_by_traces { 5 } else { 2 }) as usize];
        // Traces that are far apart or overlap, on whole milliseconds and seconds too; some are long.
        let grain = [MILLISECOND, 7 * MILLISECOND, SECOND, 60 * SECOND][random.index(4)];
        let mut all = traces((0..1 + random.below(30)).map(|_| BEGIN + random.below(60) * grain));
        all.iter_mut()
            .for_each(|trace| trace.steps = if random.below(8) == 0 { random.below(40) } else { random.below(3) });
        let cap = if is_by_traces { 2 + random.below(20) } else { 45 + random.below(60) } as usize;
        let page = [2, 5, 10, 100][random.index(4)];
        let data = fetch(&Backend { cap, limit, ..Backend::new(kind, &all) }.start(), &format!("page-size={page}"));
        let is_whole = ids(&data) == all.iter().map(|trace| trace.id).collect();
        assert!(is_whole || !problem(&data).is_empty(), "seed {seed}: {kind:?}, {limit:?} {cap}, page {page}");
        reported += u64::from(!problem(&data).is_empty());
    }
    assert!(4 * reported < seeds, "{reported}");
}

#[test]
fn a_trace_at_the_very_end_of_a_search_may_fill_its_response() {
    let ticks = [
        27, 28, 29, 6, 41, 58, 32, 27, 52, 55, 5, 17, 19, 46, 2, 30, 39, 59, 8, 37, 43, 39, 46, 22, 57, 21, 56, 10, 41,
    ];
    let steps = [2, 0, 2, 0, 0, 2, 1, 1, 0, 0, 32, 11, 1, 2, 37, 0, 0, 2, 27, 1, 1, 0, 1, 2, 1, 2, 1, 2, 2];
    let mut all = traces(ticks.map(|tick: u64| BEGIN + tick * SECOND));
    all.iter_mut().zip(steps).for_each(|(trace, steps)| trace.steps = steps);

    let server = Backend { cap: 72, limit: Limit::Size, ..Backend::new(Kind::Jaeger, &all) }.start();
    let data = fetch(&server, "page-size=100");
    assert!(ids(&data) == all.iter().map(|trace| trace.id).collect() || !problem(&data).is_empty());
}

#[test]
fn a_long_trace_does_not_hide_the_window_on_cassandra() {
    let mut all = traces((0..200).map(|at| BEGIN + at * 10 * SECOND));
    all[190].steps = 350;
    for kind in [Kind::Jaeger, Kind::JaegerV3] {
        let server = Backend { limit: Limit::Rows, ..Backend::new(kind, &all) }.start();
        let data = fetch(&server, "");
        assert_eq!((problem(&data), ids(&data).len()), (String::new(), 200));
        assert!(server.requests().len() < 100, "{}", server.requests().len());
    }
}

#[test]
fn a_trace_that_is_refused_costs_no_other() {
    let all = traces((0..80).map(|at| BEGIN + at * 10 * SECOND));
    let (backend, refused) = (Backend::new(Kind::Tempo, &all), format!("{:032x}", all[0].id));
    let server = Server::start(Kind::Tempo, move |request| match request.path.ends_with(&refused) {
        true => refusal("422 Unprocessable Entity", "trace exceeds max size"),
        false => backend.respond(request),
    });
    let data = fetch(&server, "");
    assert!(ids(&data).len() == 79 && problem(&data).contains("exceeds max size"), "{}", problem(&data));
}

#[test]
fn a_secret_is_hidden_in_any_spelling() {
    const TOKEN: &str = "Qx7/Zk9+Wm\"4&Jv5==";
    let headers = "Cookie: first=Hp3Tn8; second=Rd6Ls2";
    let folder = Desk::with(&[("token", TOKEN.as_bytes()), ("headers", headers.as_bytes())]);
    let encoded = |text: &str| url::form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
    let escaped = json!(TOKEN).to_string().replace('/', "\\/").replace('&', "\\u0026");
    let html = TOKEN.replace('&', "&amp;").replace('"', "&#34;");
    for echo in
        [json!(escaped).to_string(), encoded(&escaped), escaped, encoded(&encoded(TOKEN)), html, "Hp3Tn8".to_owned()]
    {
        let server = Server::start(Kind::Zipkin, move |_| refusal("401 Unauthorized", &format!("wrong: {echo}")));
        let said = folder
            .run(&format!("analyze {}?token-file=token&header-file=headers", server.url))
            .exits(2)
            .says("***")
            .text;
        assert!(!["Qx7", "Zk9", "Jv5", "Hp3Tn8"].iter().any(|part| said.contains(part)), "{said}");
    }
}

#[test]
fn a_window_that_is_too_long_for_the_server_is_divided() {
    let all = traces((0..30).map(|at| BEGIN + at * 100 * SECOND));
    let backend = Backend::new(Kind::Tempo, &all);
    let server = Server::start(Kind::Tempo, move |request| {
        let time = |name: &str| request.query.get(name).map_or(0, |time| time.parse::<u64>().unwrap());
        match time("end") - time("start") {
            601.. => refusal("400 Bad Request", "range specified by start and end exceeds 10m0s"),
            _ => backend.respond(request),
        }
    });
    let data = fetch(&server, "");
    assert_eq!((problem(&data), ids(&data).len()), (String::new(), 30));
}

#[test]
fn the_traces_of_jaeger_itself_are_read_only_on_request() {
    let backend = Backend::new(Kind::Jaeger, &traces([BEGIN + SECOND]));
    let server = Server::start(Kind::Jaeger, move |request| match &*request.path {
        "/api/services" => ok(&json!({"data": ["jaeger-query", "web"]})),
        _ => backend.respond(request),
    });
    let was_asked =
        || server.requests().iter().any(|request| request.query.values().any(|value| value == "jaeger-query"));
    assert_eq!((ids(&fetch(&server, "uiFind=GET")).len(), was_asked()), (1, false));
    fetch(&server, "service=jaeger-query");
    assert!(was_asked());
}

#[test]
fn what_no_search_can_reach_is_reported() {
    let all = traces([BEGIN + SECOND; 130]);
    let data = fetch(&Backend { cap: 100, ..Backend::new(Kind::Tempo, &all) }.start(), "");
    assert!(problem(&data).contains("no response had more than these 100 traces"), "{}", problem(&data));
    let server = Backend::new(Kind::Tempo, &all).start();
    assert_eq!(problem(&fetch(&server, "server-limit=1000")), "");
    // A server that ignores the window.
    let all = traces((0..30).map(|at| BEGIN + at * 100 * SECOND));
    let summary =
        |trace: &Stored| json!({"traceID": format!("{:x}", trace.id), "startTimeUnixNano": trace.start.to_string()});
    let (found, backend) =
        (json!({"traces": Vec::from_iter(all[..10].iter().map(summary))}), Backend::new(Kind::Tempo, &all));
    let server = Server::start(Kind::Tempo, move |request| match &*request.path {
        "/api/search" => ok(&found),
        _ => backend.respond(request),
    });
    assert_eq!(ids(&fetch(&server, "page-size=10")).len(), 10);
    assert!(server.requests().len() < 100, "{}", server.requests().len());
}

#[test]
fn the_seconds_that_tempo_does_not_search_yet_are_awaited() {
    let now = || Context::default().now().as_nanos() as u64;
    // Behind a proxy, the version is unknown.
    for about in [ok(&json!({"version": "3.0.0"})), refusal("403 Forbidden", "")] {
        let start = now() - 29_900 * MILLISECOND;
        let backend = Backend::new(Kind::Tempo, &traces([start]));
        let server = Server::start(Kind::Tempo, move |request| match &*request.path {
            "/api/status/buildinfo" => about.clone(),
            "/api/search" if now() - 30 * SECOND < start => ok(&json!({"metrics": {}})),
            _ => backend.respond(request),
        });
        let input = format!("{}?until={}", server.url, start + MILLISECOND);
        assert_eq!(ids(&read(&Inputs::new([input]), &Context::default())).len(), 1);
    }
}

#[test]
fn a_sample_is_even_and_cheaper_than_the_window() {
    // The second half of the time has three quarters of the traffic.
    let mut random = Random::new(1);
    let all = traces((0..4000).map(|at| BEGIN + random.below(HOUR / 2) + if at % 4 > 0 { HOUR / 2 } else { 0 }));
    let server = Backend::new(Kind::Tempo, &all).start();
    let data = fetch(&server, "max-traces=200&page-size=20");
    assert!(problem(&data).contains("an even sample"), "{}", problem(&data));
    let starts: Vec<u64> = data.spans.trace_starts().into_iter().flatten().collect();
    assert!((150..=200).contains(&starts.len()), "{}", starts.len());
    for (quarter, expected) in [0.125, 0.125, 0.375, 0.375].into_iter().enumerate() {
        let share = starts.iter().filter(|start| (**start - BEGIN) * 4 / HOUR == quarter as u64).count() as f64
            / starts.len() as f64;
        assert!((share - expected).abs() < 0.09, "quarter {quarter}: {share}");
    }
    // Every trace of the sample was asked for, and no other.
    assert_eq!(server.requests().iter().filter(|request| request.query.is_empty()).count(), starts.len());
    let searches = server.requests().len() - starts.len();
    assert!(searches < all.len() / 20 * 2, "{searches}");
}

#[test]
fn a_gate_passes_only_on_a_whole_window() {
    let server = Backend::new(Kind::Jaeger, &recent()).start();
    let gate = |parameters: &str, limit: &str, more: &str| {
        format!(
            "[traces]\ninputs = \"{}{parameters}\"\n{more}\n[[expect]]\nthat = \"errors.rate < {limit}%\"\n",
            server.url
        )
    };
    let files = [
        ("whole.toml", gate("", "90", "")),
        ("strict.toml", gate("?since=-40m", "1", "")),
        ("sample.toml", gate("?max-traces=20", "90", "")),
        ("accepted.toml", gate("?max-traces=20", "90", "incomplete = \"warn\"")),
    ];
    let folder = Desk::with(&files);
    folder.run("gate --config whole.toml").exits(0).says("30 traces");
    folder.run("gate --config whole.toml --since -10m").exits(0).says("10 traces");
    folder.run("gate --config whole.toml --until -1h").exits(4).says("0 traces");
    folder.run("gate --config strict.toml").exits(1);
    folder.run("gate --config sample.toml").exits(3).says("an even sample");
    folder.run("gate --config accepted.toml").exits(0).says("an even sample");
    folder.run("races --no-config --since -10m whole.toml").exits(2).says("no input is one");
}

#[test]
fn verbs_push_their_filters_down_and_count_times_from_now() {
    let all = recent();
    let server = Backend::new(Kind::Zipkin, &all).start();
    let (url, folder) = (&server.url, Desk::new());
    // From the latest span, which is 30 s old, the window would have another trace.
    folder.run(&format!("analyze {url} --since -615s --until -2m")).exits(0).says("12 spans").says("8 traces");
    folder.run(&format!("analyze {url} --since -10m --reference-window -30m..-10m")).exits(0).says("30 traces from");
    folder
        .run(&format!("analyze {url} --since -10m --reference {url}?until=-10m"))
        .exits(0)
        .says("10 traces from")
        .says("20 traces from");
    folder.run(&format!("diff {url}?until=-15m {url}?since=-15m")).exits(0).says("15 traces from");
    folder.run(&format!("order {url} --since -1m --concurrent-with 0000000000000002")).exits(0).says("1 trace from");
    folder.run(&format!("check {url} --since -1m")).exits(4).says("1 trace from");
    folder.run(&format!("diff {url} --since -10m --reference-window -30m..-10m")).exits(0).says("30 traces from");
    folder
        .run(&format!("convert {url} --since -615s --until -2m --service stock --to otlp-json=saved"))
        .exits(0)
        .says("4 of 4 traces");
    folder
        .run(&format!("query {url} --since -615s --until -2m --by service --report csv"))
        .exits(0)
        .says("web,8,")
        .says("stock,4,");
    folder.run(&format!("convert {url}?max-traces=10 --to otlp-json=sample")).exits(3).says("an even sample");
    let before = server.requests().len();
    folder.run(&format!("analyze {url} --trace-id {:032x}", all[0].id)).exits(0).says("stock");
    assert_eq!(server.requests().len(), before + 1);
    folder
        .run(&format!("analyze {url} --trace-id {}", &format!("{:032x}", all[1].id)[..8]))
        .exits(0)
        .says("1 trace from");
    folder.run(&format!("analyze {url} --trace-id {:032x}", 5)).exits(4).says("no trace has this id");
    let jaeger = Backend::new(Kind::JaegerV3, &all).start().url;
    folder.run(&format!("analyze {jaeger}/trace/{:032x}", all[0].id)).exits(0).says("2 spans");
    folder.run(&format!("analyze {jaeger} --service stok")).exits(2).says("no service `stok`; did you mean `stock`?");
}

#[test]
fn failures_are_retried_and_what_stays_missing_is_reported() {
    let all = traces((0..12).map(|at| BEGIN + at * 100 * SECOND));
    let flaky = |failures: std::ops::Range<usize>, status: &'static str| {
        let (backend, count) = (Backend::new(Kind::Zipkin, &all), AtomicUsize::new(0));
        Server::start(Kind::Zipkin, move |request| match failures.contains(&count.fetch_add(1, Ordering::SeqCst)) {
            true => refusal(status, "busy"),
            false => backend.respond(request),
        })
    };
    for status in
        ["429 Too Many Requests\r\nretry-after: 0", "503 Service Unavailable\r\nretry-after: 0", "502 Bad Gateway"]
    {
        let data = fetch(&flaky(0..1, status), "");
        assert_eq!((ids(&data).len(), problem(&data)), (12, String::new()), "{status}");
    }
    for date in ["3600", "Fri, 31 Dec 2100 23:59:59 GMT"] {
        let server =
            Server::start(Kind::Zipkin, move |_| refusal(&format!("429 Too Many Requests\r\nretry-after: {date}"), ""));
        assert!(problem(&fetch(&server, "")).contains("the server asks to wait"));
        assert_eq!(server.requests().len(), 1);
    }
    let data = fetch(&flaky(0..99, "500 Internal Server Error\r\nretry-after: 0"), "retries=2");
    assert!(data.errors[0].message.ends_with("500 Internal Server Error: busy (3 attempts)"), "{}", problem(&data));
    let data = fetch(&flaky(1..99, "400 Bad Request"), "page-size=5");
    assert!(
        data.errors.is_empty() && ids(&data).len() == 5 && problem(&data).contains("400 Bad Request"),
        "{}",
        problem(&data)
    );
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let input = format!("zipkin+http://{}?timeout=50ms&retries=0", silent.local_addr().unwrap());
    assert!(problem(&read(&Inputs::new([input]), &Context::default())).contains("no response within 50"));
}

#[test]
fn a_response_that_is_partial_or_foreign_is_never_taken_for_all() {
    let all = traces([BEGIN + SECOND]);
    let changed = |kind: Kind, from: &'static str, to: &'static str| {
        let backend = Backend::new(kind, &all);
        problem(&fetch(
            &Server::start(kind, move |request| {
                let (status, body) = backend.respond(request);
                (status, body.replace(from, to))
            }),
            "",
        ))
    };
    for (problem, expected) in [
        (
            changed(Kind::Jaeger, "\"errors\":null", r#""errors":[{"msg":"shard failed"}]"#),
            "Jaeger reports: shard failed",
        ),
        (changed(Kind::Tempo, "\"metrics\":{}", "\"status\":\"PARTIAL\""), "only a part of the trace"),
        (changed(Kind::Tempo, "\"totalJobs\":1", "\"totalJobs\":9"), "before all its jobs"),
        (changed(Kind::Tempo, "\"traceID\":\"", "\"traceID\":\"1"), "the search lists it, but it was not found"),
        (changed(Kind::Zipkin, "}]]", "}"), "a part of a response"),
    ] {
        assert!(problem.contains(expected), "{expected}: {problem}");
    }
    for (kind, body) in
        Kind::ALL.into_iter().flat_map(|kind| ["<html>Log in", r#"{"message":"hello"}"#].map(|body| (kind, body)))
    {
        let data = fetch(&Server::start(kind, move |_| refusal("200 OK", body)), "");
        assert!(problem(&data).contains("expected a response of"), "{kind:?}, {body}: {}", problem(&data));
    }
}

#[test]
fn secrets_go_to_their_server_and_nowhere_else() {
    const TOKEN: &str = "s3cret-of-the-test";
    let backend = Backend::new(Kind::Zipkin, &recent());
    let other = Backend::new(Kind::Zipkin, &[]).start();
    let elsewhere = other.url.replace("zipkin+", "");
    let server = Server::with_tls(Kind::Zipkin, move |request| match request.path.split('/').nth(1).unwrap() {
        "away" => refusal(&format!("302 Found\r\nlocation: {elsewhere}/api/v2/traces"), ""),
        "moved" => refusal("307 Temporary Redirect\r\nlocation: /echo", ""),
        "echo" => refusal("401 Unauthorized", &format!("{:?}", request.headers)),
        _ => backend.respond(request),
    });
    let issuer = std::fs::read("testdata/tls/issuer.pem").unwrap();
    let (line, headers) = (format!("{TOKEN}\n"), format!("X-Api-Key: {TOKEN}\n"));
    let config = format!("[traces]\ninputs = \"{}?ca-file=ca.pem&token-file=token\"\n[analyze]\n", server.url);
    let files = [
        ("ca.pem", &*issuer),
        ("token", line.as_bytes()),
        ("headers", headers.as_bytes()),
        ("gate.toml", config.as_bytes()),
    ];
    let folder = Desk::with(&files);
    let run = |input: &str, code: i32, text: &str| {
        let mut command = causet(&["analyze", input, "--report", "json"]);
        command.env("TOKEN", TOKEN).current_dir(&folder).ran().exits(code).says(text).omits(TOKEN);
    };
    let header = |name: &str| server.requests().last().unwrap().headers[name].clone();
    let url = &server.url;
    run(&format!("{url}?token-env=TOKEN"), 2, "ca-file=PATH");
    assert!(server.requests().is_empty());
    run(&format!("{url}?ca-file=ca.pem&token-env=TOKEN&tenant=shop&header-file=headers"), 0, "30 traces");
    assert_eq!(
        ["authorization", "x-scope-orgid", "x-api-key"].map(header),
        [&format!("Bearer {TOKEN}"), "shop", TOKEN]
    );
    run(&format!("{url}/moved?ca-file=ca.pem&token-file=token&user=ann"), 2, "Basic ***");
    assert_eq!(header("authorization"), "Basic YW5uOnMzY3JldC1vZi10aGUtdGVzdA==");
    run(&format!("{url}/away?ca-file=ca.pem&token-env=TOKEN"), 2, "redirected to another server");
    assert!(other.requests().is_empty());
    run(&url.replace("://", &format!("://ann:{TOKEN}@")), 2, "a login in the URL");
    run(&format!("{url}?token={TOKEN}"), 2, "unknown parameter `token`");
    run(&format!("{url}?token-env={TOKEN}"), 2, "no such variable");
    run(&url.replace("zipkin+", ""), 2, "expected jaeger+URL");
    // Files are relative to the configuration.
    let config = format!("{}/gate.toml", folder.file_name().unwrap().display());
    run_in(folder.parent().unwrap(), &["gate", "--config", &config]).exits(0).says("30 traces");
}

#[test]
fn a_content_coding_has_any_case() {
    for coding in ["gzip", "GZIP", "X-Gzip"] {
        let backend = Backend::new(Kind::Jaeger, &traces([BEGIN + SECOND]));
        let server = Server::start(Kind::Jaeger, move |request| {
            let (status, body) = backend.respond(request);
            (format!("{status}\r\ncontent-encoding: {coding}"), body)
        });
        let data = fetch(&server, "");
        assert_eq!((problem(&data), ids(&data).len()), (String::new(), 1), "{coding}");
    }
}

#[test]
fn a_search_that_is_too_deep_for_the_server_is_divided_or_reported() {
    let mut with_long_trace = traces((0..30).map(|at| BEGIN + at * 10 * SECOND));
    with_long_trace[28].steps = 350;
    let at_one_moment = traces([BEGIN + SECOND; 130]);

    for (all, found) in [(with_long_trace, 30), (at_one_moment, 100)] {
        let backend = Backend { limit: Limit::Rows, ..Backend::new(Kind::JaegerV3, &all) };
        let is_too_deep =
            |request: &Request| request.query.get("query.search_depth").is_some_and(|depth| depth.len() > 3);
        let server = Server::start(Kind::JaegerV3, move |request| match is_too_deep(request) {
            true => refusal("500 Internal Server Error", "too deep"),
            false => backend.respond(request),
        });

        let data = fetch(&server, "page-size=100&retries=0&service=web");
        assert!(server.requests().iter().any(is_too_deep));
        assert_eq!((ids(&data).len(), problem(&data).is_empty()), (found, found == all.len()), "{}", problem(&data));
    }
}
