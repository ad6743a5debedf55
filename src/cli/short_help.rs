//! The options that `-h` shows for each subcommand, with texts that fit on one line. `--help` has all options, with their
//! full texts.

use clap::Arg;

/// An argument in `-h`: its long name, or the value name of a positional one, and its text.
type Line = (&'static str, &'static str);

const TRACES: Line = ("INPUT", "Traces: files, directories, archives, globs, backends, or -");
const WHERE: Line = ("where", "Only traces with a matching span: failed, '>200ms', region=eu");
const SERVICE: Line = ("service", "Only traces with a span of this service");
const SINCE: Line = ("since", "Only traces from this time on, such as -1h or 12:00:00");
const REPORT: Line = ("report", "Write a report, such as html=report.html or json");
const OPEN: Line = ("open", "Open the HTML report in a browser");
const TIMEOUT: Line = ("timeout", "Stop after this time, such as 30s; the verdict is then unknown");
const CONFIG: Line = ("config", "Configuration file [default: the nearest causet.toml]");
const FAIL_ON: Line = ("fail-on", "Exit with 1 from this severity: low, medium, high or critical");
const PROPERTY: Line = ("property", "Property to check (`causet list properties`)");
const SYSTEM: Line = ("SYSTEM", "A built-in algorithm (`causet list systems`)");
const MUTANT: Line = ("mutant", "Enable a seeded bug of a built-in algorithm");
const DURATION: Line = ("duration", "How long the clients run");
const OUT: Line = ("out", "Directory for the history, traces and logs");
const PROGRAM_ARGUMENTS: Line = ("ARGUMENT", "Arguments for the program of --bin");

const CHECK: &[Line] = &[
    ("INPUT", "Histories or traces: files, directories, archives, globs, backends, or -"),
    ("model", "Built-in model (`causet list models`) or a custom one"),
    ("model-option", "Model option, such as initial=0"),
    ("property", "Property (`causet list properties`) [default: linearizable]"),
    ("at-least", "Check all consistency levels; fail unless this one holds"),
    REPORT,
    OPEN,
    TIMEOUT,
];

/// The subcommands that have too many options for one screen. The others show all but the global ones.
const SUBCOMMANDS: &[(&str, &[Line])] = &[
    ("causet", &[("quiet", "Print less"), ("verbose", "Print more"), TIMEOUT]),
    ("check", CHECK),
    ("why", CHECK),
    (
        "analyze",
        &[
            TRACES,
            ("reference", "Traces of the healthy system, to compare with"),
            FAIL_ON,
            WHERE,
            ("trace-id", "Show this trace, span by span"),
            SERVICE,
            SINCE,
            REPORT,
            OPEN,
        ],
    ),
    (
        "query",
        &[
            TRACES,
            ("traces", "List the matching traces instead of groups of spans"),
            ("by", "Group by fields or attributes, such as service,operation"),
            ("sort", "Sort by a column, such as p99 or count"),
            ("sum", "Add up a numeric attribute in each group"),
            WHERE,
            SINCE,
            ("report", "Write text, json, ndjson or csv, such as csv=rows.csv"),
            ("limit", "Maximum number of rows; 0 shows all"),
        ],
    ),
    (
        "diff",
        &[
            ("INPUT", "The traces before and after, or one input that an option splits"),
            FAIL_ON,
            ("by-test", "Compare the queries of each test with its earlier run"),
            ("reference-window", "Take this period as the earlier side"),
            ("by", "Split by an attribute, such as service.version"),
            ("base", "Its value on the earlier side"),
            ("head", "Its value on the later side"),
            SINCE,
            REPORT,
            OPEN,
        ],
    ),
    (
        "order",
        &[
            TRACES,
            ("from", "A span id prefix; add @start or @end for one event"),
            ("to", "The span or event to compare it with"),
            ("concurrent-with", "List the spans that are concurrent with this one"),
            REPORT,
            OPEN,
        ],
    ),
    (
        "convert",
        &[
            ("INPUT", "Traces or a history: files, directories, archives, globs, backends, or -"),
            ("to", "Format (`causet list formats`) and file; repeatable"),
            WHERE,
            SERVICE,
            SINCE,
        ],
    ),
    (
        "collect",
        &[
            ("store", "Keep the traces in this directory"),
            ("listen", "Address to listen on [default: loopback]"),
            ("keep", "Delete traces older than this, such as 7d"),
            ("keep-size", "Delete the oldest traces above this size"),
            ("secret-file", "File with the token that senders need"),
            ("property", "Check the spans' operations for this property"),
            ("model", "Model of these operations, such as kv"),
            ("json", "Print events as JSON lines"),
            ("timeout", "Stop after this time, and exit with the verdict"),
        ],
    ),
    (
        "gate",
        &[
            ("INPUT", "Traces and histories instead of those in causet.toml; with --run, the command"),
            ("run", "Run the command after --, and check what it records"),
            FAIL_ON,
            SINCE,
            ("until", "Only traces before this time, such as -10s"),
            CONFIG,
            ("report", "Write a report, such as junit=causet.xml; repeatable"),
            OPEN,
        ],
    ),
    (
        "races",
        &[
            TRACES,
            ("predict", "Also list reads and writes that nothing visibly protects"),
            ("schema", "SQL dump or migrations, for views, triggers and unique keys"),
            REPORT,
            OPEN,
        ],
    ),
    (
        "provoke",
        &[
            ("COMMAND", "The test command; with --app, the tests send their requests to BASE_URL"),
            ("app", "URL of a running test instance; requests are replayed many times"),
            ("database", "Its PostgreSQL or MySQL database, which is modified and restored"),
            ("scratch", "The database's name, to confirm that it may be modified"),
            ("pair", "Try only the requests to this route, such as 'POST /orders'"),
            ("fail-on", "With medium, also fail on errors and minor races"),
            ("update-baseline", "Accept the race conditions that are found"),
            ("clean", "Only restore the database after a run that was killed"),
            REPORT,
            OPEN,
        ],
    ),
    (
        "simulate",
        &[
            SYSTEM,
            PROGRAM_ARGUMENTS,
            ("bin", "Your own node, in any language (`causet explain lockstep`)"),
            ("seed", "The seed of one run"),
            ("seeds", "Run each seed of a range, such as 1..100"),
            ("nodes", "Number of servers"),
            ("workload", "What the clients do, such as lin-kv"),
            ("faults", "Faults to inject (`causet list faults`), all or none"),
            MUTANT,
            ("shrink", "Minimize the first failing run"),
            ("replay", "Repeat the run of a run.toml"),
            OPEN,
        ],
    ),
    (
        "run",
        &[
            ("SYSTEM", "A cluster file NAME.toml, or a built-in algorithm (`causet list systems`)"),
            PROGRAM_ARGUMENTS,
            ("bin", "Your own node, which speaks Maelstrom's protocol"),
            ("workload", "What the clients do, such as lin-kv"),
            ("nodes", "Number of servers"),
            ("faults", "Faults to inject, such as crash,pause,partition"),
            MUTANT,
            ("shrink", "After a violation, look for a smaller run"),
            ("replay", "Repeat the run of a schedule.toml"),
            PROPERTY,
            DURATION,
            OUT,
            OPEN,
        ],
    ),
    (
        "probe",
        &[
            ("URL", "postgres://, mysql://, redis:// or etcd://; put the password in CAUSET_PASSWORD"),
            ("isolation", "Isolation level to request, such as repeatable-read"),
            ("read-from", "Send reads to this replica"),
            PROPERTY,
            DURATION,
            ("fault-command", "Shell command that injects a fault, and undoes it"),
            OUT,
            OPEN,
        ],
    ),
    (
        "maelstrom test",
        &[
            PROGRAM_ARGUMENTS,
            ("bin", "The node executable"),
            ("workload", "Workload, such as echo, broadcast or lin-kv"),
            ("node-count", "Number of nodes"),
            ("time-limit", "How long the clients run"),
            ("rate", "Requests per second"),
            ("nemesis", "Faults to inject, such as partition"),
            ("latency", "Network latency"),
            ("test-count", "Number of tests to run"),
            OPEN,
        ],
    ),
    (
        "serve",
        &[
            SYSTEM,
            ("id", "This server's name in --cluster"),
            ("cluster", "Addresses of all servers [default: this one alone]"),
            ("data", "Data directory"),
            ("listen", "Address for Redis clients"),
            ("secret-file", "File with the secret; required beyond loopback"),
            MUTANT,
            ("otlp", "Export spans to this OTLP endpoint"),
        ],
    ),
    (
        "play",
        &[
            ("MUTANT|FILE", "A seeded bug (`causet list mutants`), a script, or a run.toml"),
            ("correct", "Disable the seeded bug"),
            ("step", "Wait for the Enter key after each line"),
            OPEN,
        ],
    ),
    (
        "mutants",
        &[SYSTEM, ("mutant", "Only this seeded bug"), ("seeds", "Maximum seeds for each bug"), REPORT, TIMEOUT],
    ),
];

/// Shortens an argument's text in the `-h` of a subcommand, or hides it there.
pub(super) fn shorten(subcommand: &str, argument: Arg) -> Arg {
    let Some((_, lines)) = SUBCOMMANDS.iter().find(|(name, _)| *name == subcommand) else {
        let is_global = argument.is_global_set();
        return argument.hide_short_help(is_global);
    };

    let Some((_, short)) = lines.iter().find(|(name, _)| Some(*name) == name_of(&argument)) else {
        return argument.hide_short_help(true);
    };
    match argument.get_long_help().or(argument.get_help()).cloned() {
        Some(full) => argument.long_help(full).help(*short),
        None => argument,
    }
}

fn name_of(argument: &Arg) -> Option<&str> {
    argument.get_long().or_else(|| Some(argument.get_value_names()?.first()?.as_str()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::help;

    #[test]
    fn each_line_belongs_to_an_argument() {
        let root = help::command();
        for (path, lines) in SUBCOMMANDS {
            let mut names = path.split(' ').filter(|name| *name != "causet");
            // A build without a feature lacks its subcommand.
            let Some(command) = names.try_fold(&root, |command, name| command.find_subcommand(name)) else { continue };
            for (name, _) in *lines {
                let is_feature = !cfg!(feature = "collect") && *name == "run";
                let exists = command.get_arguments().any(|argument| name_of(argument) == Some(name));
                assert!(exists || is_feature, "{path} has no {name}");
            }
        }
    }
}
