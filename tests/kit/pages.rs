//! The examples in the README and the manual.
//!
//! A `console` block has commands, each after a `$` and followed by its output. In that output, `…` matches any part of a
//! line, and any number of lines if it is a line by itself. The last verdict in it is the expected exit code.
//!
//! A section whose heading begins with "Tutorial" is followed in an empty directory, by `tests/realtime/tutorials.rs`. All other
//! examples run in the checkout, in `tests/main/project/docs.rs`.

use std::process::Command;

/// How the lines that give a verdict begin, with its exit code.
const VERDICTS: [(&str, i32); 5] = [("✓ ", 0), ("≈ ", 0), ("✗ ", 1), ("## ❌", 1), ("? unknown", 3)];

/// The text from a heading of the second level up to the next one.
pub struct Section<'a> {
    /// Empty for the beginning of a page.
    pub heading: &'a str,
    pub lines: Vec<&'a str>,
}

impl Section<'_> {
    pub fn is_tutorial(&self) -> bool {
        self.heading.starts_with("Tutorial")
    }
}

pub fn sections(page: &str) -> Vec<Section<'_>> {
    let mut sections = vec![Section { heading: "", lines: Vec::new() }];
    let mut is_in_code = false;
    for line in page.lines() {
        is_in_code ^= line.starts_with("```");
        match line.strip_prefix("## ").filter(|_| !is_in_code) {
            Some(heading) => sections.push(Section { heading, lines: Vec::new() }),
            None => sections.last_mut().unwrap().lines.push(line),
        }
    }
    sections
}

/// What a command has done.
pub struct Output {
    pub code: Option<i32>,
    pub text: String,
}

impl Output {
    pub fn of(shell: &mut Command) -> Self {
        let output = shell.output().unwrap();
        Self { code: output.status.code(), text: String::from_utf8_lossy(&output.stdout).into_owned() }
    }
}

/// A command of a page, with the output that the page shows.
pub struct ShownCommand {
    pub line: String,
    output: Vec<String>,
}

impl ShownCommand {
    /// The commands of a `console` block.
    pub fn all_in(block: &[&str]) -> Vec<Self> {
        let command = |lines: &[&str]| Self {
            line: lines[0].strip_prefix("$ ").expect("a console block begins with a command").to_owned(),
            output: lines[1..].iter().map(|line| (*line).to_owned()).collect(),
        };
        block.chunk_by(|_, next| !next.starts_with("$ ")).map(command).collect()
    }

    pub fn code(&self) -> i32 {
        let verdict = |line: &String| VERDICTS.iter().find(|(start, _)| line.starts_with(start));
        self.output.iter().rev().find_map(verdict).map_or(0, |(_, code)| *code)
    }

    pub fn shows(&self, output: &str) -> bool {
        lines_match(&self.output, &output.trim_end().lines().collect::<Vec<_>>())
    }

    /// How a result differs from the page, if it does.
    pub fn difference(&self, Output { code, text }: &Output) -> Option<String> {
        let is_right = *code == Some(self.code()) && self.shows(text);
        let (line, expected) = (&self.line, self.output.join("\n"));
        (!is_right).then(|| {
            format!("$ {line}\nexpected exit code {} and:\n{expected}\n\ngot {code:?} and:\n{text}", self.code())
        })
    }

    pub fn assert_result(&self, output: &Output) {
        if let Some(difference) = self.difference(output) {
            panic!("{difference}");
        }
    }
}

fn line_matches(pattern: &str, line: &str) -> bool {
    let Some((start, pattern)) = pattern.split_once('…') else { return pattern == line };
    let Some(rest) = line.strip_prefix(start) else { return false };
    (0..=rest.len()).filter_map(|skipped| rest.get(skipped..)).any(|rest| line_matches(pattern, rest))
}

fn lines_match(patterns: &[String], lines: &[&str]) -> bool {
    match patterns.split_first() {
        None => lines.is_empty(),
        Some((first, rest)) if first == "…" => (0..=lines.len()).any(|skipped| lines_match(rest, &lines[skipped..])),
        Some((first, rest)) => {
            lines.first().is_some_and(|line| line_matches(first, line)) && lines_match(rest, &lines[1..])
        }
    }
}
