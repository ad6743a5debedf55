//! Each test guesses at the command line, and does what the message says.

use super::{SECRET, advised, recorded, requests};

#[test]
fn guesses_at_the_command_line_work_or_lead_to_a_result() {
    let desk = recorded(&requests(6));
    desk.run("query spans.jsonl --group-by service").exits(0).says("web");
    desk.run("compare spans.jsonl spans.parquet").exits(0).says("compared 6 traces");

    let hint = desk.run("spans.jsonl").exits(2).text;
    desk.run(&advised(&hint, "analyze ", ".jsonl").replace("traces", "spans")).exits(0).says("12 spans");
    let hint = desk.run("query spans.jsonl --errors").exits(2).text;
    desk.run(&format!("query spans.jsonl {}", advised(&hint, "--where", "--traces"))).exits(4).says("0 of 12 spans");
    desk.run("query spans.jsonl --where status>=500").exits(2).says("write `failed`").says("http.response.status_code");

    desk.run("query spans.jsonl --sort duration --limit 1").exits(0).says("--trace-id");
    let first = format!("{:032x}", 1);
    desk.run(&format!("query spans.jsonl --trace {first}")).exits(0).says(&format!("--trace-id {first} -v"));

    desk.run("explain critical-path").exits(0).says("What the root span waited for").says("explain trace-terms");
    desk.run("explain where").exits(0).says("causet query --help");
    desk.run("explain ‹12›").exits(0).says("--show-values");
}

#[test]
fn an_unknown_word_gets_the_example_that_has_it() {
    let desk = recorded(&requests(6));
    let hint = desk.run("query spans.jsonl --slowest 5").exits(2).says("Usage: causet query [OPTIONS]").text;
    assert!(!hint.contains("similar argument"), "{hint}");
    desk.run(&format!("query spans.jsonl {}", advised(&hint, "--sort", "5"))).exits(0).says("16.0 ms");
    desk.run("query spans.jsonl --min-duration 1s").exits(2).says("duration > 500ms");
    desk.run("query spans.jsonl --serivce latest").exits(2).says("similar argument exists: '--service'");
    desk.run("check spans.jsonl --properties x").exits(2).says("similar argument exists: '--property'");

    let hint = desk.run("show spans.jsonl 1").exits(2).text;
    let option = advised(&hint, "--trace", " ID").replace("ID", &format!("{:032x}", 1));
    desk.run(&format!("analyze spans.jsonl {option}")).exits(0).says("GET /login");
}

#[test]
fn a_condition_in_shorthand_works_in_every_verb() {
    let desk = recorded(&requests(6));
    for (shorthand, matches) in [
        ("tenant=1", 2),
        ("db.system=postgresql", 6),
        ("db.system==post*", 6),
        ("kind=server", 6),
        ("service:web", 12),
        ("@tenant:>0", 4),
        ("tenant!=null", 6),
    ] {
        desk.run(&format!("query spans.jsonl --where {shorthand}")).exits(0).says(&format!(": {matches} of 12 spans"));
        for verb in ["analyze spans.jsonl", "diff spans.jsonl spans.parquet"] {
            desk.run(&format!("{verb} --where {shorthand}")).exits(0).says(&format!("where {shorthand}: "));
        }
    }

    desk.run("query spans.jsonl --tag tenant=1").exits(2).says("--where tenant=1");
    desk.run("query spans.jsonl --where {span.tenant>0}").exits(2).says("perhaps 'tenant>0'");
    desk.run("query spans.jsonl --where servce=web").exits(2).says("`service`");
}

#[test]
fn tips_name_the_option_and_the_input_of_the_user() {
    let desk = recorded(&requests(6));
    desk.run("query spans.jsonl --errors").exits(2).says("causet query spans.jsonl --where failed");
    desk.run("query spans.jsonl --from 12:00").exits(2).says("--since TIME");
    desk.run("gate --expect x").exits(2).says("[[expect]]").says("causet explain gate");
    desk.run("explain gate").exits(0);
}

#[test]
fn a_condition_without_its_flag_gives_no_numbers() {
    let desk = recorded(&requests(6));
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
        let ran = desk.run(&["query", "spans.jsonl", condition]).exits(2).warns("follows --where");
        assert_eq!(ran.stdout, "", "{condition}");
    }
}

#[test]
fn an_unknown_option_is_recognized_by_its_value() {
    let desk = recorded(&requests(6));
    for (verb, guess, result) in [
        ("analyze", "--format json", "schema_version"),
        ("query", "--output=csv", "count,errors"),
        ("query", "-o json", "schema_version"),
        ("query", "--order latest", "root span"),
        ("convert", "--format otlp-json", "resourceSpans"),
    ] {
        let hint = desk.run(&format!("{verb} spans.jsonl {guess}")).exits(2).text;
        assert!(!hint.contains("similar argument"), "{hint}");

        let option = advised(&hint, "fits `", "`").replace("fits", "").replace('`', "");
        desk.run(&format!("{verb} spans.jsonl {option}")).exits(0).says(result);
    }
}

#[test]
fn a_key_without_its_namespace_gets_the_whole_key() {
    let desk = recorded(&requests(6));
    for verb in ["query spans.jsonl", "query spans.parquet", "analyze spans.jsonl"] {
        desk.run(&format!("{verb} --where attribute('system')")).exits(4).says("did you mean `db.system`?");
        desk.run(&format!("{verb} --where attribute('db.system')")).exits(0);
    }
}

#[test]
fn a_file_to_write_gets_the_option_for_its_format() {
    let desk = recorded(&requests(6));
    let hint = desk.run("analyze spans.jsonl -o page.html").exits(2).text;
    desk.run(&format!("analyze spans.jsonl {}", advised(&hint, "--report", ".html"))).exits(0);
    assert!(desk.join("page.html").exists());

    desk.run("convert spans.jsonl --input spans.parquet").exits(2).omits("=spans.parquet");
}

#[test]
fn an_unknown_verb_gets_the_examples_of_all_verbs() {
    let desk = recorded(&requests(6));
    for (verb, example) in [("services", "--by service"), ("report", "--report"), ("search", "--traces")] {
        desk.run(&format!("{verb} spans.jsonl")).exits(2).says(example).omits("similar");
    }
    desk.run("chekc spans.jsonl").exits(2).says("similar").says("'check'");
    desk.run("trace spans.jsonl").exits(2).says("causet analyze");
}

#[test]
fn a_word_of_another_verb_leads_there_without_further_examples() {
    let desk = recorded(&requests(6));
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
        let hint = desk.run(guess).exits(2).says_all(tips).text;
        assert_eq!(hint.matches("tip:").count(), tips.len(), "{hint}");
    }
}

#[test]
fn a_command_after_the_gate_needs_its_flag() {
    let desk = recorded(&requests(6));
    desk.write("tests.sh", "#!/bin/sh\n");
    desk.write("causet.toml", "[analyze]\nfail-on = 'high'");
    for command in ["pytest", "npm test --silent", "./tests.sh"] {
        desk.run(&format!("gate -- {command}")).exits(2).says("--run");
    }

    desk.run("gate -- spans.jsonl").exits(0);
    for missing in ["gate -- gone.jsonl", "gate gone"] {
        assert!(!desk.run(missing).exits(2).says("gone").text.contains("--run"), "{missing}");
    }
}

#[test]
fn an_input_is_a_filter_only_if_it_names_no_file() {
    let desk = recorded(&requests(6));
    let id = format!("{:032x}", 1);
    for verb in ["query", "analyze"] {
        desk.run(&format!("{verb} spans.jsonl {id}")).exits(2).says("follows --trace-id").omits("p50");
    }

    for missing in ["day=*", "env=prod.json", "day=1/spans"] {
        desk.run(&format!("analyze spans.jsonl {missing}")).exits(2).says("12 spans");
    }
    desk.run("query spans.jsonl day=1 --json").exits(2).says("schema_version").says("follows --where");

    for (file, input) in [(&*id, &*id), ("day=1", "day=1"), ("day=1", "day=?")] {
        desk.copy(desk.join("spans.jsonl"), file);
        desk.run(&format!("analyze {input}")).exits(0).says("12 spans");
    }
}

#[test]
fn a_correction_repeats_no_password() {
    let desk = recorded(&requests(6));
    for condition in [format!("password={SECRET}"), format!("url=\"redis://ann:it's{SECRET}@localhost\"")] {
        for (option, code) in [("", 2), ("--where", 4), ("--tag", 2)] {
            desk.run(&format!("query spans.jsonl {option} {condition}")).exits(code).omits(SECRET);
        }
    }
}
