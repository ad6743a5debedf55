//! Plants secrets in every private source, and searches all outputs for them.

use crate::kit::secrets::{CONFIG, MARK, leak, traces, unpacked};
use crate::kit::{Desk, run_in};
use std::fs;
use std::path::Path;

fn project(seed: u64) -> Desk {
    let folder = Desk::new();
    folder.write("causet.toml", CONFIG);
    folder.write("base.json", traces(seed, 40, 40));
    folder.write("head.json", traces(seed, 110, 50));
    folder
}

/// The exit code, and all that was printed.
fn unpacked_run(folder: &Path, arguments: &str) -> (i32, String) {
    let ran = run_in(folder, arguments);
    (ran.code, unpacked(&ran.text))
}

/// The exit code, and the reports in all formats.
pub(crate) fn all_reports(folder: &Path, arguments: &str) -> (i32, String) {
    let formats = causet_render::ALL.iter().map(|renderer| renderer.entry.id).filter(|id| *id != "csv");
    let reports: String = formats.clone().map(|id| format!(" --report {id}=report.{id}")).collect();
    let (code, mut text) = unpacked_run(folder, &format!("{arguments} -vv{reports}"));
    for path in formats.map(|id| folder.join(format!("report.{id}"))) {
        text += &unpacked(&fs::read_to_string(&path).unwrap_or_else(|_| panic!("{arguments}: {text}")));
        fs::remove_file(path).unwrap();
    }
    (code, text)
}

pub(crate) fn fingerprints(reports: &str) -> Vec<&str> {
    reports.split("\"fingerprint\":").skip(1).filter_map(|rest| rest.split('"').nth(1)).collect()
}

#[test]
fn no_report_has_a_secret_and_verdicts_are_those_of_the_recorded_values() {
    let mut everything = String::new();
    for seed in 0..10 / crate::stride() as u64 {
        let folder = project(seed);
        for verb in [
            "analyze head.json --fail-on low",
            "analyze head.json --trace-id 00000000000000000000000000000040",
            "analyze base.json --operation missing",
            "diff base.json head.json --fail-on low",
            "gate head.json",
            "check base.json",
            "order base.json --from 0000000000000002 --to 0000000000000003",
        ] {
            let (code, hidden) = all_reports(&folder, verb);
            assert_eq!(leak(&hidden), None, "seed {seed}: {verb}");

            if seed == 0 {
                let (shown_code, shown) = all_reports(&folder, &format!("{verb} --show-values"));
                assert!(leak(&shown).is_some(), "{verb} would show no secret anyway");
                assert_eq!((code, fingerprints(&hidden)), (shown_code, fingerprints(&shown)), "{verb}");
            }
            everything += &hidden;
        }
    }

    for expected in ["have the key `‹", "› takes 100 % of its time", "UPDATE users SET hash = ", "text/harmless"] {
        assert!(everything.contains(expected), "no report has {expected}");
    }
}

#[test]
fn a_baseline_has_no_secret_and_still_matches() {
    let folder = project(0);
    for arguments in ["baseline structure head.json", "baseline write head.json"] {
        let (code, printed) = unpacked_run(&folder, arguments);
        assert_eq!((code, leak(&printed)), (0, None), "{printed}");
    }

    for path in fs::read_dir(&folder).unwrap().map(|entry| entry.unwrap().path()) {
        if !path.ends_with("base.json") && !path.ends_with("head.json") {
            assert_eq!(leak(&fs::read_to_string(&path).unwrap()), None, "{}", path.display());
        }
    }
    assert_eq!(unpacked_run(&folder, "gate head.json").0, 0);
    assert_eq!(unpacked_run(&folder, "gate head.json --show-values").0, 0);
}

#[test]
fn messages_about_names_and_damaged_inputs_have_no_secret() {
    let folder = project(0);
    let line = traces(0, 1, 1);
    let cuts = || line.match_indices(MARK).map(|(at, _)| at).step_by(7);
    let heads: String = cuts().map(|at| format!("{}\n", &line[..at + 4])).collect();
    let tails: String = cuts().map(|at| format!("{}\n", &line[at..])).collect();
    folder.write("cut.json", format!("{line}\n{tails}{heads}"));

    for arguments in [
        "analyze cut.json --report json",
        "analyze cut.json --strict",
        "query base.json --operation missing",
        "diff base.json base.json --operation missing",
        "convert base.json --operation missing --to otlp-json",
    ] {
        assert_eq!(leak(&unpacked_run(&folder, arguments).1), None, "{arguments}");
    }
}

#[test]
fn the_page_omits_a_history_that_is_made_of_statements() {
    let folder = project(2);
    folder.write("causet.toml", format!("{CONFIG}[extract]\nrule-sets = \"database\"\n"));
    assert_eq!(leak(&unpacked_run(&folder, "check base.json --report html").1), None);
    assert!(unpacked_run(&folder, "check base.json --report html --show-values").1.contains("put "));
}

#[test]
fn what_is_asked_for_by_name_is_kept() {
    let folder = project(0);
    for arguments in
        ["query base.json --by url.full", "query base.json --by user.email", "convert base.json --to otlp-json"]
    {
        assert!(leak(&unpacked_run(&folder, arguments).1).is_some(), "{arguments}");
    }
}

#[test]
fn stand_ins_show_only_which_values_are_equal() {
    let show = |first: &str, second: &str| {
        let privacy = causet_traces::private::Privacy::default();
        [
            privacy.statement(&format!("SELECT a FROM t WHERE b = '{first}' OR b = '{second}'"), "postgresql"),
            privacy.attribute("db.query.parameter.0", second, None),
            privacy.text(&format!("`GET /a?{first}` failed")),
        ]
    };
    assert_eq!(show("ann", "bob"), ["SELECT a FROM t WHERE b = ‹1› OR b = ‹2›", "‹2›", "`GET /a?‹1›` failed"]);
    assert_eq!(show("ann", "bob"), show("zoe", "ann"));
}

#[test]
fn routes_and_placeholders_are_no_urls() {
    let privacy = causet_traces::private::Privacy::default();
    for name in
        [r"GET ^a/(?P<id>\d+)/?$", "GET /a/:id?/:b?", "SET a = b/?, c = ?", "api/users#show", "http://a/@ann", "/a?‹1›"]
    {
        assert_eq!(privacy.text(name), name);
    }
}

#[test]
fn what_is_not_known_to_be_harmless_is_hidden() {
    let privacy = causet_traces::private::Privacy::default();
    let private = "ai.response.text ai.toolCall.result gen_ai.later.field langfuse.observation.input mlflow.spanInputs \
        gcp.vertex.agent.llm_request llm.prompts output.value gen_ai.system_instructions causet.db.ids causet.op.input";
    let public = "gen_ai.request.model gen_ai.usage.input_tokens ai.toolCall.name llm.token_count.prompt causet.op.f";
    assert_eq!(private.split(' ').find(|name| !privacy.hides(name)), None);
    assert_eq!(public.split(' ').find(|name| !privacy.is_public(name)), None);

    for (system, rest) in [
        ("clickhouse", r"'O\'x' AND c = 'secret'"),
        ("mysql", "1 #secret"),
        ("oracle", "q'[it's secret]'"),
        ("cassandra", "1 // secret"),
    ] {
        assert_eq!(privacy.statement(&format!("SELECT a FROM t WHERE b = {rest}"), system), "SELECT ?", "{system}");
    }
}

#[test]
fn why_redacts_a_name_before_it_shortens_it() {
    let desk = Desk::new();
    desk.copy("testdata/runs/stale-read", "recorded");
    desk.copy("testdata/runs/stale-read/history.jsonl", "run/history.jsonl");
    desk.run("convert recorded/traces.otlp.jsonl.zst --to otlp-json=plain.jsonl").exits(0);

    // Either end of the name has a part of the password, without the characters that mark it as one.
    let name = r#""key":"message","value":{"stringValue":""#;
    let with_password = format!("{name}https://ann:{}@db/", MARK.repeat(20));
    desk.write("run/traces.otlp.jsonl", desk.read("plain.jsonl").replace(name, &with_password));
    desk.run("why run --report json").exits(1).says("@db/write").omits(MARK);
}
