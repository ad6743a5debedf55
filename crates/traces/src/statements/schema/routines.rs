//! The tables that views, triggers and stored functions may reach.
//!
//! Their bodies are in many languages, and `mysqldump` writes them inside of comments. So each is taken as a bag of words, and
//! reaches whatever it names. A word too many can only make a race possible.

use std::collections::{BTreeMap, BTreeSet};

/// By the name of a view, of a function, or of a table with triggers: the words of its definitions.
#[derive(Clone, Debug, Default)]
pub(super) struct Routines(BTreeMap<String, BTreeSet<String>>);

impl Routines {
    pub(super) fn apply(&mut self, script: &str) {
        let script = script.to_lowercase();
        let code = script.lines().filter(|line| !line.trim_start().starts_with("--")).flat_map(|line| line.split(';'));
        let lines: Vec<Vec<&str>> = code.map(words).collect();

        for statement in lines.chunk_by(|_, next| !ends_definition(next)) {
            let words = statement.concat();
            if let Some(owner) = owner(&words) {
                self.0.entry(owner.to_owned()).or_default().extend(words.into_iter().map(str::to_owned));
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn reaches(&self, from: &str, table: &str) -> bool {
        let mut seen = BTreeSet::new();
        let mut pending = vec![from];
        while let Some(name) = pending.pop() {
            pending
                .extend(self.0.get(name).into_iter().flatten().map(String::as_str).filter(|word| seen.insert(*word)));
        }
        seen.contains(table)
    }
}

/// Whether a line begins a statement that is not found in the bodies of views and functions.
fn ends_definition(line: &[&str]) -> bool {
    !matches!(line, ["create", "temp" | "temporary", ..])
        && matches!(line, ["create" | "alter" | "grant", ..] | ["comment", "on", ..] | ["delimiter"])
}

/// The names and keywords, without quotes and qualifiers.
fn words(line: &str) -> Vec<&str> {
    let names = line.split(|letter: char| !letter.is_alphanumeric() && !"_.\"`".contains(letter));
    let own = names.filter_map(|name| Some(name.rsplit('.').next()?.trim_matches(['"', '`'])));
    own.filter(|word| word.starts_with(|letter: char| !letter.is_ascii_digit())).collect()
}

/// What a statement must name to run this definition.
fn owner<'a>(words: &[&'a str]) -> Option<&'a str> {
    let mut rest = words.strip_prefix(&["create"])?.iter().copied();
    match rest.find(|word| matches!(*word, "table" | "index" | "view" | "function" | "procedure" | "trigger"))? {
        "table" | "index" => None,
        "trigger" => rest.skip_while(|word| *word != "on").nth(1),
        _ => rest.find(|word| !matches!(*word, "if" | "not" | "exists")),
    }
}
