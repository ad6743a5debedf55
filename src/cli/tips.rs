//! Tips for an unknown verb or option: the option that takes its value, and the verbs and examples that have its name.
//! A file in the place of a verb gets the verb that reads its format.
//!
//! They come from the definitions and the help texts. Other examples are shown only if there is no tip at all.

use super::commands::Cli;
use super::help::{MAIN_EXAMPLES, MORE_EXAMPLES, own_examples};
use causet_formats::{self as formats, Format};
use causet_pipeline::{TraceOrder, has_comparison, quoted};
use clap::builder::StyledStr;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Arg, Command, CommandFactory, Error};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;

const MAX_EXAMPLES: usize = 3;

/// A usage error must not take long, even for a directory with thousands of files.
const MAX_SNIFFED_FILES: usize = 100;

/// Our options, each with the names that other tools have for it.
const SYNONYMS: [(&str, &[&str]); 7] = [
    ("reference", &["baseline", "base", "normal", "against", "compare"]),
    ("where", &["filter", "search", "grep", "query"]),
    ("since", &["from", "start", "after"]),
    ("until", &["to", "end", "before"]),
    ("sort", &["sort-by", "order-by"]),
    ("limit", &["top"]),
    ("listen", &["port", "host", "address", "bind"]),
];

/// What people type instead of `--open`.
const WAYS_TO_SHOW: [&str; 7] = ["visualize", "visualise", "viz", "plot", "draw", "open", "render"];

/// An example with one of these has a name, a time or a format that the user's traces lack.
const MADE_UP: [&str; 8] = [
    "causet order",
    "causet convert",
    "--trace-id",
    "--service",
    "--reference",
    "--schema",
    "ancestor(",
    "causet diff",
];

/// Adds tips to an error of clap. They lead further than the usage does.
pub(super) fn with_tips(mut error: Error, words: &[OsString]) -> Error {
    let command = Cli::command();
    let verb = words.iter().skip(1).find_map(|word| command.find_subcommand(word));
    let unknown = error.get(ContextKind::InvalidSubcommand).filter(|_| verb.is_none());
    let exact = match (unknown, verb) {
        (Some(typed), _) => for_unknown_word(&typed.to_string(), words),
        (None, Some(verb)) if verb.get_name() == "convert" && error.kind() == ErrorKind::MissingRequiredArgument => {
            for_conversion(words)
        }
        _ => None,
    };
    if let Some(tip) = exact {
        error.remove(ContextKind::SuggestedSubcommand);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![tip.into()]));
        return error;
    }

    let tips = match (error.kind(), verb) {
        (ErrorKind::InvalidSubcommand, None) => for_verb(&mut error, &command),
        (ErrorKind::UnknownArgument, Some(verb)) => for_option(&mut error, &command, verb, words),
        _ => Vec::new(),
    };

    if !tips.is_empty() {
        let typed = words.iter().skip(1).filter_map(|word| word.to_str());
        let mut before_options = typed.take_while(|word| !word.starts_with('-'));
        let input = before_options.find(|word| command.find_subcommand(word).is_none() && Path::new(word).exists());
        let check = input.filter(|input| verb.is_none() && is_history(input)).and_then(|input| for_input(input, ""));
        let mut tips = Vec::from_iter(check.into_iter().chain(tips.into_iter().map(|tip| with_input(tip, input))));

        // An example with the user's input may be the same command, with another comment.
        let mut commands = BTreeSet::new();
        tips.retain(|tip| commands.insert(tip.split("  #").next().unwrap_or_default().trim().to_owned()));
        let tips = tips.into_iter().map(StyledStr::from).collect();
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    }
    error
}

/// The command for `causet FILE` and for `causet visualize FILE`.
fn for_unknown_word(typed: &str, words: &[OsString]) -> Option<String> {
    if WAYS_TO_SHOW.contains(&typed) {
        return for_input(words.last()?.to_str()?, " --open");
    }
    for_input(typed, "")
}

/// The command for `causet convert INPUT OUTPUT`.
fn for_conversion(words: &[OsString]) -> Option<String> {
    let [_, _, input, output] = words else { return None };
    let (input, output) = (input.to_str()?, output.to_str()?);
    // An existing file may have been meant as a second input, which the tip would overwrite.
    if Path::new(output).exists() || input.starts_with('-') || output.starts_with('-') {
        return None;
    }

    let extension = output.trim_end_matches(".gz").trim_end_matches(".zst").rsplit('.').next()?;
    let format = match (extension, format_of(Path::new(input))?.has_traces()) {
        ("json" | "jsonl", false) => "jsonl",
        ("json" | "jsonl", true) => "otlp-json",
        ("binpb" | "pb", true) => "otlp-proto",
        ("parquet" | "dot", true) => extension,
        _ => return Some("name a format and a file, as in --to jsonl=out.jsonl; see `causet list formats`".to_owned()),
    };
    Some(format!("causet convert {} --to {format}={}  # see `causet list formats`", quoted(input), quoted(output)))
}

/// The command that reads a file or directory, if its format is recognized.
fn for_input(typed: &str, options: &str) -> Option<String> {
    let format = format_of(Path::new(typed))?;
    let (verb, content) = if format.has_traces() { ("analyze", "traces") } else { ("check", "a history") };
    Some(format!("causet {verb} {}{options}  # it contains {content} ({})", quoted(typed), format.entry.id))
}

/// The format of a file. For a directory, a history takes precedence: a test run keeps its traces next to it.
fn format_of(path: &Path) -> Option<&'static Format> {
    let of_file = |file: &Path| formats::by_id(formats::input::recorded(file)?);
    let Ok(entries) = path.read_dir() else { return of_file(path) };

    let found = entries.flatten().take(MAX_SNIFFED_FILES).filter_map(|entry| of_file(&entry.path()));
    found.min_by_key(|format| (format.has_traces(), format.entry.id))
}

fn is_history(input: &str) -> bool {
    Path::new(input).is_file() && format_of(Path::new(input)).is_some_and(|format| !format.has_traces())
}

/// An example with the user's input in the place of its own. One that does not fit that input is only called an example.
fn with_input(example: String, input: Option<&str>) -> String {
    let own = example.strip_prefix("causet ").and_then(|rest| rest.split(' ').nth(1));
    let own = own.filter(|word| word.starts_with("traces") || word.starts_with("history."));
    match own.zip(input) {
        Some((own, input)) if own.starts_with("traces") && is_history(input) => format!("for example, {example}"),
        Some((own, input)) if !MADE_UP.iter().any(|part| example.contains(part)) => {
            example.replacen(own, &quoted(input), 1)
        }
        _ if input.is_some() && example.starts_with("causet ") => format!("for example, {example}"),
        _ => example,
    }
}

/// What a verb has instead of an option that users expect.
fn replacement(verb: &Command, typed: &str) -> Option<String> {
    if verb.get_name() == "gate" && ["expect", "assert"].contains(&typed) {
        return Some("expectations are [[expect]] tables in causet.toml; see `causet explain gate`".to_owned());
    }
    let (name, _) = SYNONYMS.into_iter().find(|(_, others)| others.contains(&typed))?;
    let option = verb.get_arguments().find(|option| option.get_long() == Some(name))?;
    Some(format!("use `--{name} {}`", option.get_value_names()?.first()?))
}

fn for_verb(error: &mut Error, command: &Command) -> Vec<String> {
    let typed = name_in(error, ContextKind::InvalidSubcommand).unwrap_or_default();
    if let Some(ContextValue::Strings(verbs)) = error.get(ContextKind::SuggestedSubcommand)
        && !verbs.iter().any(|verb| is_typo(&typed, verb) || is_part(&typed, verb))
    {
        error.remove(ContextKind::SuggestedSubcommand);
    }

    if typed == "version" {
        return vec!["causet --version".to_owned()];
    }

    let verbs = Verb::all(command);
    let mut tips: Vec<String> = verbs.iter().filter(|verb| verb.is_nested_as(&typed)).map(Verb::tip).collect();
    if !tips.is_empty() {
        error.remove(ContextKind::SuggestedSubcommand);
    }

    // The examples of a subcommand with others below it would only repeat those tips.
    let of_verbs: Vec<String> =
        command.get_subcommands().filter(|verb| !verb.has_subcommands()).map(own_examples).collect();
    let help = format!("{MAIN_EXAMPLES}\n{MORE_EXAMPLES}\n{}", of_verbs.join("\n"));
    tips.extend(examples(&help).filter(|example| mentions(example, &typed)));
    if tips.is_empty() {
        tips.extend(verbs.iter().filter(|verb| mentions(&verb.about(), &typed)).map(Verb::tip));
    }
    if tips.is_empty() && error.get(ContextKind::SuggestedSubcommand).is_some() {
        tips
    } else {
        or_examples(tips, &help)
    }
}

fn for_option(error: &mut Error, command: &Command, verb: &Command, words: &[OsString]) -> Vec<String> {
    let typed = name_in(error, ContextKind::InvalidArg).unwrap_or_default();
    let suggested = name_in(error, ContextKind::SuggestedArg);
    let replacement = replacement(verb, &typed);
    if replacement.is_none() && suggested.as_ref().is_some_and(|option| is_typo(&typed, option)) {
        return Vec::new();
    }

    // The value says more than a part of the name: `--format json` is `--report`, not `--input-format`.
    let own = replacement.or_else(|| for_value(verb, value_of(&typed, words)?));
    if suggested.is_some_and(|option| own.is_some() || !is_part(&typed, &option)) {
        // clap has put its suggestion into the usage too.
        let usage = verb.clone().bin_name(format!("causet {}", verb.get_name())).render_usage();
        error.remove(ContextKind::SuggestedArg);
        error.insert(ContextKind::Usage, ContextValue::StyledStr(usage));
    }
    if let Some(tip) = own {
        return vec![tip];
    }

    let help = own_examples(verb);
    let mut tips = elsewhere(command, &typed);
    if tips.is_empty() {
        tips.extend(examples(&help).filter(|example| mentions(example, &typed)));
    }
    if tips.is_empty() && error.get(ContextKind::SuggestedArg).is_some() { tips } else { or_examples(tips, &help) }
}

/// A verb at any depth, such as `baseline update`.
struct Verb<'a> {
    path: Vec<&'a str>,
    definition: &'a Command,
}

impl<'a> Verb<'a> {
    fn all(parent: &'a Command) -> Vec<Self> {
        let mut verbs = Vec::new();
        for definition in parent.get_subcommands().filter(|verb| !verb.is_hide_set()) {
            verbs.push(Self { path: vec![definition.get_name()], definition });
            for mut inner in Self::all(definition) {
                inner.path.insert(0, definition.get_name());
                verbs.push(inner);
            }
        }
        verbs
    }

    /// Whether it is below another verb, and has this name or its plural.
    fn is_nested_as(&self, typed: &str) -> bool {
        let name = self.definition.get_name();
        self.path.len() > 1 && (name == typed || name.strip_suffix('s') == Some(typed))
    }

    /// Whether the words of an option are its path, in any order.
    fn is_spelled_by(&self, option: &str) -> bool {
        option.split('-').count() == self.path.len() && self.path.iter().all(|name| mentions(option, name))
    }

    fn name(&self) -> String {
        format!("`causet {}`", self.path.join(" "))
    }

    fn about(&self) -> String {
        self.definition.get_about().map(ToString::to_string).unwrap_or_default()
    }

    fn tip(&self) -> String {
        format!("see {}: {}", self.name(), self.about())
    }
}

/// The verbs that do what an option says, and those that have it.
fn elsewhere(command: &Command, option: &str) -> Vec<String> {
    let verbs = Verb::all(command);
    let mut tips: Vec<String> = verbs.iter().filter(|verb| verb.is_spelled_by(option)).map(Verb::tip).collect();

    let has_option = |verb: &&Verb<'_>| verb.definition.get_arguments().any(|known| known.get_long() == Some(option));
    let owners: Vec<String> = verbs.iter().filter(has_option).map(Verb::name).collect();
    // An option that many verbs have leads to none of them.
    if (1..=MAX_EXAMPLES).contains(&owners.len()) {
        tips.push(format!("`--{option}` is an option of {}", owners.join(", ")));
    }
    tips
}

/// Names the options of a verb that take this value, the required ones first.
fn for_value(verb: &Command, value: &str) -> Option<String> {
    let mut options: Vec<_> = verb.get_arguments().filter(|option| option.get_action().takes_values()).collect();
    options.sort_by_key(|option| !option.is_required_set());

    let uses: Vec<_> = options.iter().filter_map(|option| with_value(option, value)).collect();
    (!uses.is_empty()).then(|| format!("this value fits `{}`", uses.join("` or `")))
}

/// The option with a value that it knows, with a condition, or with a file whose extension is one of its formats.
fn with_value(option: &Arg, value: &str) -> Option<String> {
    let knows = |word| option.get_possible_values().iter().any(|known| known.matches(word, false));
    let name = option.get_long()?;
    if knows(value) || name == "sort" && TraceOrder::named(value).is_ok() {
        return Some(format!("--{name} {value}"));
    }
    // With a colon, it may be a header or a login, which no message repeats.
    if name == "where" && !value.contains(':') {
        let is_safe = !value.contains("password") && !value.contains(['\'', '{']);
        return (is_safe && has_comparison(value)).then(|| format!("--where {}", quoted(value)));
    }

    let (_, extension) = value.rsplit_once('.')?;
    let takes_path = option.get_value_names()?.iter().any(|form| form.ends_with("[=PATH]"));
    // The file may have been meant as an input, which the tip would overwrite.
    let is_new = !Path::new(value).exists();
    (takes_path && is_new && knows(extension)).then(|| format!("--{name} {extension}={}", quoted(value)))
}

fn examples(help: &str) -> impl Iterator<Item = String> {
    help.lines()
        .filter(|line| line.starts_with("  causet ") && !line.ends_with('\\'))
        .map(|example| example.trim().to_owned())
}

/// The first tips, or else the first examples of a help text.
fn or_examples(mut tips: Vec<String>, help: &str) -> Vec<String> {
    if tips.is_empty() {
        tips.extend(examples(help));
    }
    tips.truncate(MAX_EXAMPLES);
    tips
}

/// Whether a text has one of the typed words, or its singular.
fn mentions(text: &str, typed: &str) -> bool {
    let text = text.to_lowercase();
    let mut words = text.split([' ', '-', ',', ':', '(', ')']).filter(|word| !word.is_empty());
    words.any(|word| typed.split('-').any(|own| own == word || own.strip_suffix('s') == Some(word)))
}

fn name_in(error: &Error, kind: ContextKind) -> Option<String> {
    Some(error.get(kind)?.to_string().trim_start_matches('-').to_owned())
}

/// The word after an option, or after its `=`.
fn value_of<'a>(option: &str, words: &'a [OsString]) -> Option<&'a str> {
    let mut words = words.iter().filter_map(|word| word.to_str());
    let typed =
        words.find(|word| word.starts_with('-') && word.trim_start_matches('-').split('=').next() == Some(option))?;
    typed.split_once('=').map(|(_, value)| value).or(words.next())
}

/// clap asks for less: it takes `--slowest` for `--allow-empty`, and `report` for `order`.
fn is_typo(typed: &str, known: &str) -> bool {
    let few_edits = (typed.len() / 3).max(2);
    strsim::osa_distance(typed, known) <= few_edits
}

fn is_part(typed: &str, known: &str) -> bool {
    known.contains(typed) || typed.contains(known)
}
