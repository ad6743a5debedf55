//! `causet demo`: a Raft bug from its traces to the gate's verdict, then a slow service and a race condition.
//!
//! Nothing is precomputed. Each step shows a command, and lines of the report that this command prints.

use crate::cli::args::{Global, Reporting};
use crate::cli::output::{complain, print};
use crate::cli::{exit, limits};
use anstream::adapter::strip_str;
use causet_pipeline::{self as pipeline, AnalyzeOptions, Context};
use causet_pipeline::{DemoError, RaftStory};
use causet_render::{self as report, Look};
use causet_report::outcome::Report;

const DEPOSITS: &[u8] = include_bytes!("../../../testdata/recordings/demo/deposits.otlp.zst");
const RIDES: &[u8] = include_bytes!("../../../testdata/rides/locked-table.jsonl.zst");

/// The directory in which the printed commands keep the files of the Raft run.
const OUT: &str = "raft";

const COLUMNS: usize = 100;

struct Step {
    title: String,
    command: String,
    lines: Vec<String>,
}

pub(in crate::cli) fn run(global: &Global) -> u8 {
    match limits::within(global, limits::stopped, |context| (steps(context), context.stopped())) {
        (_, Some(cause)) => limits::stopped(&cause.kind, &cause.detail),
        (Ok(steps), None) => print(&text(&steps)),
        (Err(DemoError::Files(error)), None) => {
            complain(&format!("{error}; the demo needs a writable temporary directory, which TMPDIR can specify"));
            exit::USAGE
        }
        (Err(DemoError::Missed(message)), None) => {
            complain(&format!("the demo did not find its own bug; this is a bug in causet: {message}"));
            exit::BUG
        }
    }
}

fn steps(context: &Context) -> Result<Vec<Step>, DemoError> {
    let mut steps = raft(&pipeline::raft_story(context)?)?;
    steps.push(slow_service(context)?);
    steps.push(race_condition(context)?);
    Ok(steps)
}

fn raft(story: &RaftStory) -> Result<Vec<Step>, String> {
    let RaftStory { seed, write, stale_read, .. } = story;
    let exit_code = exit::code(&story.gate, &Reporting::default());

    let mut steps = vec![
        Step {
            title: "Run Raft with a seeded bug: a leader serves reads without confirming that it still leads"
                .to_owned(),
            command: format!(
                "causet simulate raft --mutant local-read --faults partition --nodes 3 --clients 3 --ops 40 --keys 1 \
                 --duration 2s --seed {seed} --out {OUT}"
            ),
            lines: excerpt(&story.simulation, &["raft on ", "faults: "])?,
        },
        Step {
            title: "Analyze its OTLP traces".to_owned(),
            command: format!("causet analyze {OUT}/traces.otlp.jsonl"),
            lines: excerpt(&story.analysis, &["was cut off", " spans in ", " edges: ", "stale-leader-reads"])?,
        },
        Step {
            title: "Look into the causal graph: do messages lead from the acknowledged write (A) to that read (B)?"
                .to_owned(),
            command: format!("causet order {OUT}/traces.otlp.jsonl --from {write} --to {stale_read}"),
            lines: vector_clocks(&story.order)?,
        },
        Step {
            title: "Check linearizability: the read came later in real time, but no message had told its server"
                .to_owned(),
            command: format!("causet check {OUT}/history.jsonl"),
            lines: [excerpt(&story.check, &["stale read"])?, timeline(&story.check)?].concat(),
        },
        Step {
            title: "Find the faulty server".to_owned(),
            command: format!("causet why {OUT}/history.jsonl"),
            lines: excerpt(&story.why, &["why: ", "node: ", "step: "])?,
        },
        Step {
            title: format!("Gate CI on it: the job ends with exit code {exit_code}"),
            command: format!("causet init --histories {OUT}/history.jsonl && causet gate"),
            lines: excerpt(&story.gate, &["check 1: "])?,
        },
    ];

    let directory = story.directory.display().to_string();
    for line in steps.iter_mut().flat_map(|step| &mut step.lines) {
        *line = line.replace(&directory, OUT);
    }
    Ok(steps)
}

fn slow_service(context: &Context) -> Result<Step, String> {
    let rides = pipeline::read_bytes("rides.jsonl.zst", RIDES, context);
    let report = pipeline::analyze(&rides, &AnalyzeOptions { search: true, ..AnalyzeOptions::default() }, context)?;
    Ok(Step {
        title: "Find the root cause of a slow service (this sample and the next are in the repository)".to_owned(),
        command: "causet analyze testdata/rides/locked-table.jsonl.zst".to_owned(),
        lines: excerpt(&report, &[" cause ", "critical path"])?,
    })
}

fn race_condition(context: &Context) -> Result<Step, String> {
    let spans = pipeline::read_bytes("deposits.otlp.zst", DEPOSITS, context).spans;
    let report = pipeline::races_in(&spans, context);
    Ok(Step {
        title: "Find a race condition in the traces of a Flask application".to_owned(),
        command: "causet races testdata/recordings/demo/deposits.otlp.zst".to_owned(),
        lines: [excerpt(&report, &["lost update"])?, timeline(&report)?, excerpt(&report, &["to prevent it"])?]
            .concat(),
    })
}

/// The lines of the text report, with their colors.
fn lines(report: &Report) -> Result<Vec<String>, String> {
    let text = report::by_id("text").ok_or("there is no text report")?.render(report, &Look::default());
    Ok(text.lines().map(str::to_owned).collect())
}

fn plain(line: &str) -> String {
    strip_str(line).to_string()
}

/// For each phrase, the first line of the report that contains it. Its indentation is replaced.
fn excerpt(report: &Report, phrases: &[&str]) -> Result<Vec<String>, String> {
    let lines = lines(report)?;
    let first_with = |phrase: &&str| match lines.iter().find(|line| plain(line).contains(phrase)) {
        Some(line) => Ok(format!("  {}", line.trim_start())),
        None => Err(format!("the report of `{}` has no line with `{phrase}`", report.command)),
    };
    phrases.iter().map(first_with).collect()
}

/// The rows that draw operations or statements as intervals.
fn timeline(report: &Report) -> Result<Vec<String>, String> {
    Ok(lines(report)?.into_iter().filter(|line| line.contains('├')).collect())
}

/// The relation, and the vector clock entries that decide it, which the report puts in brackets.
fn vector_clocks(report: &Report) -> Result<Vec<String>, String> {
    let lines = lines(report)?;
    let title = lines.iter().position(|line| line.contains("Vector clocks")).ok_or("there are no vector clocks")?;

    let headings = lines.iter().take(1).chain(lines.iter().skip(title).take(2));
    let deciding = lines.iter().skip(title + 2).filter(|line| plain(line).contains('['));
    Ok(headings.chain(deciding).map(|line| format!("  {line}")).collect())
}

fn text(steps: &[Step]) -> String {
    let (bold, dim) = (anstyle::Style::new().bold(), anstyle::Style::new().dimmed());
    let mut text = String::new();
    for (number, Step { title, command, lines }) in (1..).zip(steps) {
        put!(text, "{bold}{number}. {title}{bold:#}");
        put!(text, "{dim}{}{dim:#}", wrapped(&format!("$ {command}"), " \\"));
        for line in lines {
            put!(text, "{}", wrapped(line, ""));
        }
        text.push('\n');
    }
    text + "Now with your own data: causet analyze traces.jsonl, causet check history.edn, causet --help\n"
}

/// Breaks a line with colors between words. Each broken line ends with `continuation`, and the next is indented.
fn wrapped(line: &str, continuation: &str) -> String {
    let indentation = line.len() - line.trim_start().len() + 4;
    let mut text = String::new();
    let mut column = 0;

    for word in line.split_inclusive(' ') {
        let width = plain(word).chars().count();
        if column + width + continuation.len() > COLUMNS {
            text = format!("{}{continuation}\n{:indentation$}", text.trim_end(), "");
            column = indentation;
        }
        text += word;
        column += width;
    }
    text
}
