//! Describes findings and cycles in words.

use super::findings::{Cycle, Finding, Link, Oddity, Relation};
use super::levels::{Anomaly, LevelScope};
use super::predicate::Predicate;
use super::transactions::{NONE, Transactions};
use crate::explain::{AnomalyName, Sentence, brief};
use crate::history::{Action, Status, Value, commit_version, parts, predicate_read, step_name, steps};
use crate::models::store::entries;
use crate::order::Sort;
use crate::verdict::{Because, Conclusion, Counterexample};

/// The engine that finds them.
pub(crate) const ENGINE: &str = "dependencies";

/// The role of a transaction that is shown beside a cycle.
pub(super) const SHOWS_ORDER: &str = "another transaction shows the version order";

/// The maximum number of dependencies in a headline.
const MAX_IN_HEADLINE: usize = 2;

/// The maximum number of steps that are shown of one transaction.
const MAX_STEPS: usize = 12;

impl Anomaly {
    /// A description in one sentence.
    pub fn summary(self) -> &'static str {
        match self {
            Self::DuplicateElements => "a list has an element twice that was appended once",
            Self::G0 => "each transaction wrote after the one before it, in a cycle (dirty write)",
            Self::DirtyUpdate => "a transaction overwrote a version of an aborted transaction",
            Self::G1a => "a transaction read a version of an aborted transaction (aborted read)",
            Self::G1b => "a transaction read what its writer later replaced (intermediate read)",
            Self::G1c => "each transaction depends on the one before it, in a cycle (circular information flow)",
            Self::IncompatibleOrder => "the elements of a list were read in an order that no order of appends explains",
            Self::UnwrittenRead => "a transaction read a value that was never written",
            Self::Internal => "a transaction did not read its own write",
            Self::FutureRead => "a transaction read a value before it wrote it",
            Self::NonMonotonicRead => {
                "a transaction saw a write of another one, and then a version that this one had replaced"
            }
            Self::NonRepeatableRead => "a transaction read a key twice and got different versions",
            Self::FracturedRead => "a transaction saw one write of another one, but missed another",
            Self::LostUpdate => "two transactions replaced the same version, and one of them had read it",
            Self::CausalityViolation => "a transaction missed a write that had led to what it read",
            Self::GSingle => "a transaction missed a write that is before it (read skew)",
            Self::LongFork => "two transactions saw two writes in opposite orders",
            Self::GNonadjacent => "transactions missed writes in a cycle that no order of snapshots allows",
            Self::WriteSkew => "two transactions each missed what the other one wrote",
            Self::G2Item => "transactions missed each other's writes in a cycle",
        }
    }
}

impl LevelScope {
    /// The suffix of an anomaly's name if it depends on this scope, as in Elle.
    pub fn suffix(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Session => "-process",
            Self::Time => "-realtime",
        }
    }
}

/// Names transactions T1, T2 and so on, and says what they did.
pub(super) struct Narrator<'t, 'h> {
    made: &'t Transactions<'h>,
    /// All transactions of the counterexample, in order of their calls.
    cast: Vec<u32>,
}

impl<'t, 'h> Narrator<'t, 'h> {
    pub(super) fn new(made: &'t Transactions<'h>, mut cast: Vec<u32>) -> Self {
        cast.order_by_number(|&one| (made.span(one).call, one));
        cast.dedup();
        Self { made, cast }
    }

    /// The same transactions, as operations of the history.
    pub(super) fn operations(&self) -> Vec<u32> {
        self.cast.iter().map(|&one| self.made.span(one).operation).collect()
    }

    /// `T1` for the transaction that was called first.
    pub(super) fn name(&self, transaction: u32) -> String {
        format!("T{}", self.cast.iter().take_while(|&&one| one != transaction).count() + 1)
    }

    /// One step for each transaction, with its name and what it did: `T1 (process 3): read x = [1], append 2 to y`.
    pub(super) fn introductions(&self) -> impl Iterator<Item = Because> {
        self.cast.iter().map(|&transaction| {
            let text = self.made.describe(transaction, &self.name(transaction));
            Because { kind: "transaction", from: self.made.span(transaction).operation, to: None, text }
        })
    }

    /// Whether a transaction knows a version only because a predicate read did not return its key.
    fn is_missed(&self, reader: u32, version: u32) -> bool {
        let (history, found) = (self.made.history, self.made.version(version));
        let (name, value) = (self.made.keys[found.key as usize].name, self.made.value(found.value));
        let mut all = steps(history.operation(self.made.span(reader).operation)).into_iter().flatten();
        let reads_it = |step: &Value| match predicate_read(step) {
            Some((_, rows)) => entries(rows, |_| false)
                .into_iter()
                .flatten()
                .any(|row| bare(row.0) == bare(name) && row.1 == Some(&value)),
            None => parts(step) == Some((Action::Read, name, &value)),
        };
        history.steps().is_lowered && !all.any(reads_it)
    }

    /// A version as a transaction read it. A list also has the elements that the reader had appended.
    fn read(&self, reader: u32, version: u32) -> String {
        let found = self.made.version(version);
        let (key, value) = (&self.made.keys[found.key as usize], self.made.value(found.value));
        let operation = self.made.history.operation(self.made.span(reader).operation);
        if self.is_missed(reader, version) {
            return format!("by predicate without finding {}", bare(key.name));
        }
        let mut appended = 0;
        for (action, _, list) in
            steps(operation).into_iter().flatten().filter_map(parts).filter(|step| step.1 == key.name)
        {
            appended += usize::from(action == Action::Append);
            let items = list.as_list().unwrap_or_default();
            let last = items.len().checked_sub(appended + 1).map(|at| &items[at]);
            if action == Action::Read && key.list && last == (version != key.initial).then_some(&value) {
                return format!("{} = {}", bare(key.name), brief(&Value::list(items.iter().cloned())));
            }
        }
        self.version(version)
    }

    /// `x = 1`; for a list, its last element.
    fn version(&self, version: u32) -> String {
        let found = self.made.version(version);
        let (key, value) = (&self.made.keys[found.key as usize], self.made.value(found.value));
        match (key.list, version == key.initial) {
            (true, true) => format!("{} = []", bare(key.name)),
            (true, false) => format!("{} = […, {value}]", bare(key.name)),
            (false, _) => format!("{} = {value}", bare(key.name)),
        }
    }

    /// `wrote x = 1` or `appended 1 to x`.
    pub(super) fn wrote(&self, version: u32) -> String {
        let found = self.made.version(version);
        let (key, value) = (&self.made.keys[found.key as usize], self.made.value(found.value));
        // A key that stands for a predicate has null in place of what was written.
        let is_derived = self.made.history.steps().is_lowered && value.is_nil() && found.writer != NONE;
        let operation = is_derived.then(|| self.made.history.operation(self.made.span(found.writer).operation));
        let mut writes = operation.and_then(steps).into_iter().flatten().filter_map(parts);
        let written =
            writes.rfind(|step| step.0 == Action::Write && step.1 == key.name).filter(|_| !found.intermediate);
        let value = written.map_or(value, |step| step.2.clone());
        match key.list {
            false if is_derived && value.is_nil() => format!("deleted {}", bare(key.name)),
            true => format!("appended {value} to {}", bare(key.name)),
            false => format!("wrote {} = {value}", bare(key.name)),
        }
    }

    pub(super) fn evidence(&self, transaction: u32, predicate: String) -> Evidence {
        Evidence { operation: self.made.span(transaction).operation, subject: self.name(transaction), predicate }
    }

    pub(super) fn link(&self, link: &Link) -> Because {
        let kind = match link.relation {
            Relation::Ww { .. } => "ww",
            Relation::Wr { .. } => "wr",
            Relation::Rw { .. } => "rw",
            Relation::Seen { .. } => "seen",
            Relation::Session => "session",
            Relation::Time => "realtime",
        };
        let operation = |one| self.made.span(one).operation;
        Because { kind, from: operation(link.from), to: Some(operation(link.to)), text: self.dependency(link).text() }
    }

    fn dependency(&self, link: &Link) -> Evidence {
        let (from, to) = (self.name(link.from), self.name(link.to));
        let (subject, predicate) = match link.relation {
            Relation::Ww { first, second } => {
                (link.to, format!("{}, after {from} {}", self.wrote(second), self.wrote(first)))
            }
            Relation::Wr { version } if self.is_missed(link.to, version) => {
                (link.to, format!("read {}, after {from} {}", self.read(link.to, version), self.wrote(version)))
            }
            Relation::Wr { version } => (link.to, format!("read {}, which {from} wrote", self.read(link.to, version))),
            Relation::Rw { read, later } => {
                (link.from, format!("read {}, before {to} {}", self.read(link.from, read), self.wrote(later)))
            }
            Relation::Seen { witness, first, second } => {
                let (witness, seen, read) = (self.name(witness), self.wrote(first), self.read(witness, second));
                (link.from, format!("{seen} before {to} did: {witness} had seen {from}, but read {read}"))
            }
            Relation::Session => (link.from, format!("was before {to} in the same session")),
            Relation::Time => (link.from, format!("returned before {to} was called")),
        };
        self.evidence(subject, predicate)
    }
}

/// A statement about one transaction, such as "T2 read x = 1". A headline puts the transaction's line after its name.
pub(super) struct Evidence {
    pub operation: u32,
    pub subject: String,
    pub predicate: String,
}

impl Evidence {
    pub(super) fn text(&self) -> String {
        format!("{} {}", self.subject, self.predicate)
    }
}

/// A transaction as `read x = 1, append 2 to y`; `None` for any other operation.
#[doc(hidden)]
pub fn transaction_words(input: &Value, status: Status, output: &Value) -> Option<String> {
    let has_output = status == Status::Ok && !output.is_nil();
    let steps = if has_output { output } else { input }.as_list().filter(|steps| !steps.is_empty())?;
    let words = steps.iter().map(|step| match step.as_pair() {
        Some((name, version)) if step_name(name) == Some("commit-version") => Some(format!("commit version {version}")),
        _ => step_words(step, has_output),
    });

    let outcome = match status {
        Status::Ok => "",
        Status::Info => " → ?",
        Status::Fail => " → failed",
    };
    Some(words.collect::<Option<Vec<_>>>()?.join(", ") + outcome)
}

/// A step of a transaction: `read x = 1`, or `read x` if it has no result.
pub(super) fn step_words(step: &Value, has_result: bool) -> Option<String> {
    if let Some((predicate, rows)) = predicate_read(step) {
        let rows = if has_result { format!(" → {}", brief(rows)) } else { String::new() };
        return Some(format!("read where {}{rows}", Predicate::parse(predicate)?));
    }
    let (action, key, value) = parts(step)?;
    Some(match action {
        Action::Read if !has_result => format!("read {}", bare(key)),
        Action::Read => format!("read {} = {}", bare(key), brief(value)),
        Action::Write if step_name(&step.as_list()?[0]) == Some("delete") => format!("delete {}", bare(key)),
        Action::Write => format!("write {} = {}", bare(key), brief(value)),
        Action::Append => format!("append {} to {}", brief(value), bare(key)),
    })
}

/// The beginning of a counterexample: the anomaly, what it means, and the evidence with its keys and values.
pub(super) fn headline(id: &str, operation: u32, summary: &str, evidence: &[Evidence]) -> Counterexample {
    let mut sentence = Sentence::default().say(summary);
    for (position, Evidence { operation, subject, predicate }) in evidence.iter().enumerate() {
        let separator = if position == 0 { ": " } else { "; " };
        sentence = sentence.cite(*operation, format!("{separator}{subject}")).say(format!(" {predicate}"));
    }

    let conclusion = Conclusion::new(AnomalyName::with_id(id), operation, None, sentence);
    let because = vec![conclusion.step()];
    Counterexample { conclusion: Some(conclusion), because, minimal: true, engine: ENGINE, ..Counterexample::default() }
}

/// A key without quotes.
pub(super) fn bare(name: &Value) -> String {
    name.as_str().map_or_else(|| name.to_string(), |text| text.trim_start_matches([':', '\'']).to_owned())
}

impl Transactions<'_> {
    /// A transaction with its process, outcome and steps.
    fn describe(&self, transaction: u32, name: &str) -> String {
        let (history, from) = (self.history, self.span(transaction).operation);
        let operation = history.operation(from);
        let all = steps(operation).unwrap_or_default();
        let step = |step: &Value| step_words(step, operation.status == Status::Ok);
        let mut shown: Vec<String> = all.iter().take(MAX_STEPS).filter_map(step).collect();
        shown.extend((all.len() > MAX_STEPS).then(|| format!("{} more steps", all.len() - MAX_STEPS)));

        // Readers give this name to the process of operations that name none.
        let process = Some(history.process(from as usize)).filter(|name| *name != "nil");
        let outcome = match operation.status {
            Status::Ok => None,
            Status::Info => Some("timed out".to_owned()),
            Status::Fail => Some("failed".to_owned()),
        };
        let outcome = outcome.or_else(|| Some(format!("commit version {}", commit_version(operation)?)));
        let about: Vec<String> = process.map(|name| format!("process {name}")).into_iter().chain(outcome).collect();
        let about = if about.is_empty() { String::new() } else { format!(" ({})", about.join(", ")) };
        format!("{name}{about}: {}", shown.join(", "))
    }

    /// Adds transactions that are not on the cycle of a counterexample, but show its dependencies. `role` says how.
    pub(super) fn add_evidence(&self, example: &mut Counterexample, evidence: &[u32], role: &str) {
        let steps = evidence.iter().map(|&transaction| Because {
            kind: "evidence",
            from: self.span(transaction).operation,
            to: None,
            text: self.describe(transaction, role),
        });
        example.operations.extend(evidence.iter().map(|&transaction| self.span(transaction).operation));
        example.operations.order_by_number(|&index| (self.history.operation(index).call, index));

        let last_introduction = example.because.iter().rposition(|step| step.kind == "transaction");
        let position = last_introduction.map_or(example.because.len(), |last| last + 1);
        example.because.splice(position..position, steps);
    }

    /// A cycle as a counterexample.
    pub(super) fn tell_cycle(&self, cycle: &Cycle) -> Counterexample {
        let mut cast: Vec<u32> = cycle.links.iter().map(|link| link.from).collect();
        cast.extend(cycle.links.iter().filter_map(|link| match link.relation {
            Relation::Seen { witness, .. } => Some(witness),
            _ => None,
        }));
        let narrator = Narrator::new(self, cast);
        let is_phantom =
            |link: &Link| matches!(link.relation, Relation::Rw { read, .. } if narrator.is_missed(link.from, read));
        let reader = cycle.links.iter().find(|link| matches!(link.relation, Relation::Rw { .. })).map(|link| link.from);
        let is_late = cycle
            .links
            .iter()
            .any(|link| Some(link.to) == reader && matches!(link.relation, Relation::Session | Relation::Time));
        let process = |transaction: u32| self.history.operation(self.span(transaction).operation).process;
        let is_seen_by_session = |link: &Link| {
            let is_own =
                matches!(link.relation, Relation::Seen { witness, .. } if process(witness) == process(link.from));
            is_own && cycle.scope == LevelScope::Session
        };
        // Adya's G2-item has only anti-dependencies on items.
        let (name, summary) = match (cycle.anomaly, cycle.links.iter().any(is_phantom)) {
            (Anomaly::WriteSkew | Anomaly::G2Item, true) => {
                ("G2", "transactions missed each other's writes in a cycle, through a predicate read (phantom)")
            }
            (Anomaly::GSingle, true) => ("G-single", "a predicate read missed a write that is before it (phantom)"),
            // Only the time or the session puts the reader after the write, so its reads agree with each other.
            (Anomaly::GSingle, _) if is_late => ("G-single", "a transaction read an old snapshot (stale read)"),
            // The reader need not have read anything of the transaction that it missed.
            (anomaly @ Anomaly::FracturedRead, _) if cycle.links.iter().any(is_seen_by_session) => {
                (anomaly.id(), "a transaction missed a write of an earlier one of its session")
            }
            (anomaly, _) => (anomaly.id(), anomaly.summary()),
        };
        let name = format!("{name}{}", cycle.scope.suffix());
        let first = self.span(cycle.links[0].from).operation;

        // What was missed is the best evidence, and the order of time or of a session has no key.
        let mut on_keys = Vec::from_iter(
            cycle.links.iter().filter(|link| !matches!(link.relation, Relation::Session | Relation::Time)),
        );
        on_keys.order_by_key(|link| !matches!(link.relation, Relation::Rw { .. } | Relation::Seen { .. }));
        let evidence = Vec::from_iter(on_keys.iter().take(MAX_IN_HEADLINE).map(|link| narrator.dependency(link)));

        let mut example = headline(&name, first, summary, &evidence);
        example.because.extend(narrator.introductions().chain(cycle.links.iter().map(|link| narrator.link(link))));
        let wrong_keys = self.key_names(cycle.links.iter().filter_map(|link| self.key_of_link(link)));
        Counterexample { operations: narrator.operations(), minimal: cycle.minimal, wrong_keys, ..example }
    }

    /// A finding as a counterexample.
    pub(super) fn tell_finding(&self, finding: &Finding) -> Counterexample {
        let other = self.other(&finding.oddity);
        let narrator = Narrator::new(self, std::iter::once(finding.transaction).chain(other).collect());
        let anomaly = finding.oddity.anomaly();
        let is_missed = |version| narrator.is_missed(finding.transaction, version);
        let (id, summary) = match finding.oddity {
            Oddity::Unrepeatable { first, second } if is_missed(first) || is_missed(second) => {
                ("G-single", "a row appeared or vanished between two reads of a transaction (phantom)")
            }
            _ => (anomaly.id(), anomaly.summary()),
        };

        let step = narrator.finding(finding);
        let mut example =
            headline(id, step.from, summary, &[narrator.oddity(finding.transaction, other, &finding.oddity)]);
        example.because.extend(narrator.introductions().chain([step]));
        let wrong_keys = self.key_names([self.key_of_oddity(&finding.oddity)]);
        Counterexample { operations: narrator.operations(), wrong_keys, ..example }
    }

    /// The other transaction that a finding is about, if there is one.
    fn other(&self, oddity: &Oddity) -> Option<u32> {
        match *oddity {
            Oddity::Aborted { version } | Oddity::Intermediate { version } | Oddity::Torn { version, .. } => {
                Some(self.version(version).writer)
            }
            Oddity::Incompatible { other, .. } | Oddity::LostUpdate { other, .. } => Some(other),
            Oddity::DirtyUpdate { aborted, .. } => Some(self.version(aborted).writer),
            _ => None,
        }
    }
}

impl Narrator<'_, '_> {
    pub(super) fn finding(&self, finding: &Finding) -> Because {
        let Finding { transaction, ref oddity } = *finding;
        let other = self.made.other(oddity);
        let text = self.oddity(transaction, other, oddity).text();
        let operation = |one| self.made.span(one).operation;
        Because { kind: oddity.anomaly().id(), from: operation(transaction), to: other.map(operation), text }
    }

    fn lists_read(&self, transaction: u32, key: u32) -> String {
        let all = steps(self.made.history.operation(self.made.span(transaction).operation)).into_iter().flatten();
        let name = self.made.keys[key as usize].name;
        let reads = all.filter_map(parts).filter(|(action, own, _)| *action == Action::Read && *own == name);
        Vec::from_iter(reads.map(|(_, _, list)| brief(list))).join(", then ")
    }

    fn oddity(&self, transaction: u32, other: Option<u32>, oddity: &Oddity) -> Evidence {
        let times =
            |transaction: u32| self.made.history.time_ns(self.made.spans[transaction as usize].operation as usize);
        let is_read_first =
            times(transaction).zip(other.and_then(times)).is_some_and(|((_, ret), (call, _))| ret < call);

        let who = self.name(transaction);
        let other = other.map(|other| self.name(other)).unwrap_or_default();
        let key = |key: u32| bare(self.made.keys[key as usize].name);
        let read = |version: u32| self.read(transaction, version);
        let predicate = match *oddity {
            Oddity::Internal { key: name, value, own } => {
                format!("read {} = {} after it {}", key(name), brief(&self.made.value(value)), self.wrote(own))
            }
            Oddity::Future { version } => format!("read {} before it wrote it", read(version)),
            Oddity::Unrepeatable { first, second } => {
                format!("read {}, and then {}", read(first), read(second))
            }
            Oddity::Aborted { version } if is_read_first => format!(
                "read {} before any write of it began; unless that is an initial value, no committed transaction explains it",
                read(version)
            ),
            Oddity::Aborted { version } => {
                let predicate = format!("{} and failed, but {who} read it", self.wrote(version));
                return self.evidence(self.made.version(version).writer, predicate);
            }
            Oddity::Intermediate { version } => {
                format!("read {}, which {other} replaced before it committed", read(version))
            }
            Oddity::Unwritten { key: name, value } => {
                format!("read {} in {}, which was never written", self.made.value(value), key(name))
            }
            Oddity::Duplicate { key: name, value } => {
                format!("read {} more than once in {}", self.made.value(value), key(name))
            }
            Oddity::Incompatible { key: name, other: reader } => {
                let [first, second] = [transaction, reader].map(|one| self.lists_read(one, name));
                format!("read {} = {first} and {other} read {second}, but neither begins with the other", key(name))
            }
            Oddity::Torn { version, missing } => {
                let (read, missing) = (self.version(version), self.wrote(missing));
                format!("read {read}, but not what {other} had appended before: {other} {missing}")
            }
            Oddity::DirtyUpdate { aborted, version } => {
                format!("{} after {other} {}, but {other} failed", self.wrote(version), self.wrote(aborted))
            }
            Oddity::LostUpdate { version, .. } => {
                let read = read(version);
                format!("read {read} and then wrote the key, but {other} also replaced this version")
            }
        };
        self.evidence(transaction, predicate)
    }
}
