//! Each test guesses at the command line, and does what the message says.

use super::{SECRET, advised, expect, recorded, requests};

#[test]
fn guesses_at_the_command_line_work_or_lead_to_a_result() {
    let desk = recorded("guesses", &requests(6));
    expect(&desk, "query spans.jsonl --group-by service", 0, &["web"]);
    expect(&desk, "compare spans.jsonl spans.parquet", 0, &["compared 6 traces"]);

    let hint = expect(&desk, "spans.jsonl", 2, &[]);
    expect(&desk, &advised(&hint, "analyze ", ".jsonl").replace("traces", "spans"), 0, &["12 spans"]);
    let hint = expect(&desk, "query spans.jsonl --errors", 2, &[]);
    expect(&desk, &format!("query spans.jsonl {}", advised(&hint, "--where", "--traces")), 4, &["0 of 12 spans"]);
    expect(&desk, "query spans.jsonl --where status>=500", 2, &["write `failed`", "http.response.status_code"]);

    expect(&desk, "query spans.jsonl --sort duration --limit 1", 0, &["--trace-id"]);
    let first = format!("{:032x}", 1);
    expect(&desk, &format!("query spans.jsonl --trace {first}"), 0, &[&format!("--trace-id {first} -v")]);

    expect(&desk, "explain critical-path", 0, &["What the root span waited for", "explain trace-terms"]);
    expect(&desk, "explain where", 0, &["causet query --help"]);
    expect(&desk, "explain ‹12›", 0, &["--show-values"]);
}

#[test]
fn an_unknown_word_gets_the_example_that_has_it() {
    let desk = recorded("unknown-word", &requests(6));
    let hint = expect(&desk, "query spans.jsonl --slowest 5", 2, &["Usage: causet query [OPTIONS]"]);
    assert!(!hint.contains("similar argument"), "{hint}");
    expect(&desk, &format!("query spans.jsonl {}", advised(&hint, "--sort", "5")), 0, &["16.0 ms"]);
    expect(&desk, "query spans.jsonl --min-duration 1s", 2, &["duration > 500ms"]);
    expect(&desk, "query spans.jsonl --serivce latest", 2, &["similar argument exists: '--service'"]);
    expect(&desk, "check spans.jsonl --properties x", 2, &["similar argument exists: '--property'"]);

    let hint = expect(&desk, "show spans.jsonl 1", 2, &[]);
    let option = advised(&hint, "--trace", " ID").replace("ID", &format!("{:032x}", 1));
    expect(&desk, &format!("analyze spans.jsonl {option}"), 0, &["GET /login"]);
}

#[test]
fn a_condition_in_shorthand_works_in_every_verb() {
    let desk = recorded("shorthand", &requests(6));
    for (shorthand, matches) in [
        ("tenant=1", 2),
        ("db.system=postgresql", 6),
        ("db.system==post*", 6),
        ("kind=server", 6),
        ("service:web", 12),
        ("@tenant:>0", 4),
        ("tenant!=null", 6),
    ] {
        expect(&desk, &format!("query spans.jsonl --where {shorthand}"), 0, &[&format!(": {matches} of 12 spans")]);
        for verb in ["analyze spans.jsonl", "diff spans.jsonl spans.parquet"] {
            expect(&desk, &format!("{verb} --where {shorthand}"), 0, &[&format!("where {shorthand}: ")]);
        }
    }

    expect(&desk, "query spans.jsonl --tag tenant=1", 2, &["--where tenant=1"]);
    expect(&desk, "query spans.jsonl --where {span.tenant>0}", 2, &["perhaps 'tenant>0'"]);
    expect(&desk, "query spans.jsonl --where servce=web", 2, &["`service`"]);
}

#[test]
fn tips_name_the_option_and_the_input_of_the_user() {
    let desk = recorded("own-input", &requests(6));
    expect(&desk, "query spans.jsonl --errors", 2, &["causet query spans.jsonl --where failed"]);
    expect(&desk, "query spans.jsonl --from 12:00", 2, &["--since TIME"]);
    expect(&desk, "gate --expect x", 2, &["[[expect]]", "causet explain gate"]);
    expect(&desk, "explain gate", 0, &[]);
}

#[test]
fn a_condition_without_its_flag_gives_no_numbers() {
    let desk = recorded("no-flag", &requests(6));
    for condition in [
        "duration > 1s",
        "duration>1s",
        "service = 'web'",
        "operation ~ 'GET*'",
        "not failed",
        "service:web",
        "{ resource.service.name = \"web\" && status = error }",
        "duration > 1s && failed",
    ] {
        let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_causet"));
        let output = command.args(["query", "spans.jsonl", condition]).current_dir(&desk).output().unwrap();

        assert_eq!((output.status.code(), &*output.stdout), (Some(2), &[][..]), "{condition}");
        assert!(String::from_utf8_lossy(&output.stderr).contains("follows --where"), "{condition}");
    }
}

#[test]
fn an_unknown_option_is_recognized_by_its_value() {
    let desk = recorded("by-value", &requests(6));
    for (verb, guess, result) in [
        ("analyze", "--format json", "schema_version"),
        ("query", "--output=csv", "count,errors"),
        ("query", "-o json", "schema_version"),
        ("query", "--order latest", "root span"),
        ("convert", "--format otlp-json", "resourceSpans"),
    ] {
        let hint = expect(&desk, &format!("{verb} spans.jsonl {guess}"), 2, &[]);
        assert!(!hint.contains("similar argument"), "{hint}");

        let option = advised(&hint, "fits `", "`").replace("fits", "").replace('`', "");
        expect(&desk, &format!("{verb} spans.jsonl {option}"), 0, &[result]);
    }
}

#[test]
fn a_key_without_its_namespace_gets_the_whole_key() {
    let desk = recorded("namespace", &requests(6));
    for verb in ["query spans.jsonl", "query spans.parquet", "analyze spans.jsonl"] {
        expect(&desk, &format!("{verb} --where attribute('system')"), 4, &["did you mean `db.system`?"]);
        expect(&desk, &format!("{verb} --where attribute('db.system')"), 0, &[]);
    }
}

#[test]
fn a_file_to_write_gets_the_option_for_its_format() {
    let desk = recorded("by-extension", &requests(6));
    let hint = expect(&desk, "analyze spans.jsonl -o page.html", 2, &[]);
    expect(&desk, &format!("analyze spans.jsonl {}", advised(&hint, "--report", ".html")), 0, &[]);
    assert!(desk.join("page.html").exists());

    let hint = expect(&desk, "convert spans.jsonl --input spans.parquet", 2, &[]);
    assert!(!hint.contains("=spans.parquet"), "{hint}");
}

#[test]
fn an_unknown_verb_gets_the_examples_of_all_verbs() {
    let desk = recorded("unknown-verb", &requests(6));
    for (verb, example) in [("services", "--by service"), ("report", "--report"), ("search", "--traces")] {
        let hint = expect(&desk, &format!("{verb} spans.jsonl"), 2, &[example]);
        assert!(!hint.contains("similar"), "{hint}");
    }
    expect(&desk, "chekc spans.jsonl", 2, &["similar", "'check'"]);
    expect(&desk, "trace spans.jsonl", 2, &["causet analyze"]);
}

#[test]
fn a_word_of_another_verb_leads_there_without_further_examples() {
    let desk = recorded("elsewhere", &requests(6));
    for (guess, tips) in [
        ("gate --update-baseline", &["`causet baseline update`", "an option of `causet provoke`"][..]),
        ("gate --accept-new", &["an option of `causet baseline update`"]),
        ("analyze spans.jsonl --predict", &["an option of `causet races`"]),
        ("completions bash", &["`causet generate completions`"]),
        ("completion", &["`causet generate completions`"]),
        ("prune", &["`causet baseline prune`"]),
        ("ui --help", &["`causet view`"]),
        ("browser", &["`causet view`", "`causet maelstrom serve`"]),
        ("chekc spans.jsonl", &["'check'"]),
        ("query spans.jsonl --serivce web", &["'--service'"]),
        ("analyze spans.jsonl --format json", &["--report json"]),
    ] {
        let hint = expect(&desk, guess, 2, tips);
        assert_eq!(hint.matches("tip:").count(), tips.len(), "{hint}");
    }
}

#[test]
fn a_command_after_the_gate_needs_its_flag() {
    let desk = recorded("no-run", &requests(6));
    desk.write("tests.sh", "#!/bin/sh\n");
    desk.write("causet.toml", "[analyze]\nfail-on = 'high'");
    for command in ["pytest", "npm test --silent", "./tests.sh"] {
        expect(&desk, &format!("gate -- {command}"), 2, &["--run"]);
    }

    expect(&desk, "gate -- spans.jsonl", 0, &[]);
    for missing in ["gate -- gone.jsonl", "gate gone"] {
        assert!(!expect(&desk, missing, 2, &["gone"]).contains("--run"), "{missing}");
    }
}

#[test]
fn an_input_is_a_filter_only_if_it_names_no_file() {
    let desk = recorded("misplaced", &requests(6));
    let id = format!("{:032x}", 1);
    for verb in ["query", "analyze"] {
        let hint = expect(&desk, &format!("{verb} spans.jsonl {id}"), 2, &["follows --trace-id"]);
        assert!(!hint.contains("p50"), "{hint}");
    }

    for missing in ["day=*", "env=prod.json", "day=1/spans"] {
        expect(&desk, &format!("analyze spans.jsonl {missing}"), 2, &["12 spans"]);
    }
    expect(&desk, "query spans.jsonl day=1 --json", 2, &["schema_version", "follows --where"]);

    for (file, input) in [(&*id, &*id), ("day=1", "day=1"), ("day=1", "day=?")] {
        std::fs::copy(desk.join("spans.jsonl"), desk.join(file)).unwrap();
        expect(&desk, &format!("analyze {input}"), 0, &["12 spans"]);
    }
}

#[test]
fn a_correction_repeats_no_password() {
    let desk = recorded("password", &requests(6));
    for condition in [format!("password={SECRET}"), format!("url=\"redis://ann:it's{SECRET}@localhost\"")] {
        for (option, code) in [("", 2), ("--where", 4), ("--tag", 2)] {
            let hint = expect(&desk, &format!("query spans.jsonl {option} {condition}"), code, &[]);
            assert!(!hint.contains(SECRET), "{hint}");
        }
    }
}
