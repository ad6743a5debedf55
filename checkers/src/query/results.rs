//! What the results of changes are, where the model has no rule for them or several.
//!
//! A reading of the results is certain, possible or missing. A certain one becomes an option of the model. A possible one is a
//! [`Trial`]: a history that holds with it holds, and one that only it violates is unknown. Without a reading, the results may be
//! outcomes or evidence, so no verdict rests on them being ignored ([`Unread`]).
//!
//! A write's result is what was stored if it contains the input and later reads return it. Distinct numbers are tried
//! as increasing versions. A result that never changes, or differs only in its host and latency, is an acknowledgment,
//! unless it is a number above 1 or a tag. A violation stays despite uninterpreted results if these are ids, which
//! can't be outcomes.

use crate::explain::{brief, words};
use crate::history::{History, Operation, Status, Value};
use crate::intern::HASHER;
use crate::models::{self, ConcurrentMap, ModelEntry, Options, VersionSurvey, flagged, is_stated, truth, was_there};
use crate::order::Sort;
use crate::vocabulary::fields::CIRCUMSTANCES;
use crate::vocabulary::is_among;
use crate::vocabulary::outcomes::{OK, is_acknowledgment, is_http_status, looks_like_error};
use foldhash::fast::FixedState;
use hashbrown::HashSet;
use std::collections::BTreeSet;

const RESULTS: &str = models::RESULTS.name;
const DELETES: &str = models::DELETES.name;
const UNCHECKED: &str = "the model option `results=unchecked`";

/// Why a verdict is unknown and what settles it, with the operation that shows it.
#[derive(Clone)]
pub(super) struct Question {
    pub(super) example: u32,
    pub(super) detail: String,
}

impl Question {
    pub(super) fn new(history: &History, example: u32, text: &str) -> Self {
        Self { example, detail: format!("`{}`: {text}", words(history, example)) }
    }
}

/// Another reading that the data suggests: a model, and the values of one of its options, any of which will do.
pub(super) struct Trial {
    pub(super) model: &'static str,
    pub(super) option: &'static str,
    pub(super) values: &'static [&'static str],
    pub(super) question: Question,
}

/// Something that the model does not read, although it may matter.
pub(super) struct Unread {
    pub(super) question: Question,
    /// Whether it may explain a violation, and whether it may hide one.
    pub(super) may_explain: bool,
    pub(super) may_hide: bool,
}

#[derive(Default)]
pub(super) struct Interpretation {
    /// For each function whose results the model does not check, the first operation with one.
    pub(super) unchecked: Vec<u32>,
    /// Whether writes are taken to have stored what they returned, rather than what they were called with.
    pub(super) stores_results: bool,
    /// Whether the results of changes are checked like those of reads.
    pub(super) checks_results: bool,
    /// The first one; its check finds the others.
    pub(super) trial: Option<Trial>,
    /// A reading that allows more, and that the data suggests too.
    pub(super) lenient: Option<Trial>,
    pub(super) unread: Vec<Unread>,
    /// Whether the user accepts results that no rule checks.
    pub(super) is_tolerant: bool,
}

/// A history with its model and the options, to which the certain readings are added.
struct Inquiry<'a> {
    history: &'a History,
    entry: &'static ModelEntry,
    options: &'a mut Vec<(String, Value)>,
    found: Interpretation,
}

impl Interpretation {
    /// `answered` are the changes that have a result, although the model's function has none.
    pub(super) fn new(
        history: &History,
        entry: &'static ModelEntry,
        options: &mut Vec<(String, Value)>,
        answered: &[u32],
    ) -> Self {
        let has = |value: &str| options.iter().any(|option| option.0 == RESULTS && option.1.as_str() == Some(value));
        let (is_tolerant, is_ignored) = (has("unchecked"), has("ignored"));
        let found = Self { is_tolerant, checks_results: is_stated(options) && !is_ignored, ..Self::default() };
        let mut inquiry = Inquiry { history, entry, options, found };
        let has_reading = |index: &u32| {
            entry.has_option(RESULTS) && matches!(history.function(*index as usize), "write" | "put" | "add")
        };
        let (writes, mut unchecked): (Vec<u32>, Vec<u32>) = answered.iter().copied().partition(has_reading);
        if !writes.is_empty() && !is_stated(inquiry.options) {
            unchecked.extend(inquiry.writes(&writes));
        }
        if entry.has_option(DELETES) && entry.id != "versioned-kv" {
            unchecked.retain(|index| history.function(*index as usize) != "delete");
            unchecked.extend(inquiry.deletes());
        }
        unchecked.order_by_number(|&index| history.operation(index).function);
        unchecked.dedup_by_key(|index| history.operation(*index).function);
        unchecked.iter().filter(|_| !is_tolerant && !is_ignored).for_each(|&index| inquiry.unchecked(index));
        match entry.id {
            "versioned-kv" => inquiry.versions(),
            "map" => {
                inquiry.ambiguous_values();
                inquiry.guarded_puts();
            }
            "lease" => inquiry.fencing(),
            _ => {}
        }
        inquiry.other_model();
        Self { unchecked, ..inquiry.found }
    }
}

impl<'a> Inquiry<'a> {
    /// The operations of a function that returned.
    fn returned(&self, name: &str) -> impl Iterator<Item = (u32, &'a Operation)> + Clone + use<'a> {
        let function = self.history.functions().find(name);
        let all = function.map_or(&[][..], |_| self.history.operations());
        (0..).zip(all).filter(move |(_, op)| Some(op.function) == function && op.status == Status::Ok)
    }

    fn is_open(&self, option: &str) -> bool {
        Options(self.options).get(option).is_none_or(|value| value.as_str() == Some("auto"))
    }

    fn state(&mut self, option: &str, value: &str) {
        self.options.push((option.to_owned(), value.into()));
    }

    /// `meaning` is what the first of `values` says, and `otherwise` the value that does not check it.
    fn try_option(&mut self, example: u32, meaning: &str, (option, values, otherwise): Choice) {
        let text = format!(
            "if {meaning}, the history is violated; state it with the model option `{option}={}`, or set \
             `{option}={otherwise}`",
            values[0]
        );
        let question = Question::new(self.history, example, &text);
        self.found.trial.get_or_insert(Trial { model: self.entry.id, option, values, question });
    }

    /// Doubts any verdict.
    fn doubt(&mut self, example: u32, text: &str) {
        let question = Question::new(self.history, example, text);
        self.found.unread.push(Unread { question, may_explain: true, may_hide: true });
    }

    fn doubt_violations(&mut self, example: u32, text: &str) {
        let question = Question::new(self.history, example, text);
        self.found.unread.push(Unread { question, may_explain: true, may_hide: false });
    }

    /// Reads the results of writes or additions. Returns one of them if they stay unchecked.
    fn writes(&mut self, writes: &[u32]) -> Option<u32> {
        let (first, result) = (writes[0], brief(&self.history.operation(writes[0]).output));
        match kind_of_results(self.history, writes, self.entry.id == "map") {
            ResultKind::MaybeStored => self.doubt_violations(
                first,
                "reads return what writes returned; if that is what they stored, state it with the model option \
                 `results=new`, or set `results=ignored`",
            ),
            ResultKind::Stored => {
                self.found.stores_results = true;
                self.state(RESULTS, "new");
            }
            ResultKind::Maybe(values) => {
                self.found.checks_results = true;
                match self.entry.id {
                    "map" => self.state(RESULTS, values[0]),
                    _ => self.try_option(
                        first,
                        &format!("{result} is the {} value", values[0]),
                        (RESULTS, values, "ignored"),
                    ),
                }
            }
            ResultKind::Other if !self.found.is_tolerant && self.may_be_revisions(writes) => {
                let text = format!(
                    "if {result} is the new version of the key, the history is violated; state it with `--model versioned-kv`, \
                     or set the model option `results=ignored`"
                );
                let question = Question::new(self.history, first, &text);
                self.found.trial =
                    Some(Trial { model: "versioned-kv", option: "versions", values: &["increasing"], question });
            }
            ResultKind::Other => return Some(first),
        }
        None
    }

    /// Whether writes return numbers that `versioned-kv` can check, and nothing else needs another model.
    fn may_be_revisions(&self, writes: &[u32]) -> bool {
        let name = self.history.function(writes[0] as usize);
        let is_plain = |name| matches!(name, "get" | "put" | "read" | "write" | "cas" | "delete");
        self.history.functions().iter().all(is_plain)
            && self.returned(name).all(|(_, op)| op.output.as_int().is_some_and(|revision| revision > 0))
            && self.returned("delete").all(|(_, op)| op.output.is_nil() || op.output.as_int() > Some(1))
            && writes.len() > 1
            && are_ids(self.returned(name).map(|(_, op)| op))
    }

    /// Reads the results of deletes. Returns one of them if they stay unchecked.
    fn deletes(&mut self) -> Option<u32> {
        let is_map = self.entry.id == "map";
        let has_result = move |op: &Operation| {
            (op.output == Value::Bool(true) || !is_acknowledgment(&op.output)) && (op.input.is_nil() || !is_map)
        };
        let answered = self.returned("delete").filter(move |(_, op)| has_result(op));
        let (first, _) = answered.clone().next().filter(|_| self.is_open(DELETES))?;
        let outputs = || answered.clone().map(|(_, op)| &op.output);
        let puts = || self.returned("put").chain(self.returned("put-if-absent")).chain(self.returned("swap"));
        let is_flag = |output: &Value| was_there(output).or_else(|| Some(flagged(output)?.1));
        // Counts can't be told from values that are 0 or 1, except that an absent key has no value.
        let may_be_values = outputs().all(|output| output.as_int().is_some())
            && (self.returned("delete").any(|(_, op)| op.output.is_nil())
                || outputs().any(|output| output.as_int() == Some(0))
                    && puts().any(|(_, op)| op.input == Value::Int(0))
                || puts().next().is_some() && puts().all(|(_, op)| truth(&op.input).is_some()));
        if outputs().all(|output| is_flag(output).is_some()) {
            let has = |flag: bool| outputs().any(|output| is_flag(output) == Some(flag));
            // `true` alone may be an acknowledgment, and a field that is always false may never have been set.
            let is_certain = outputs().any(|output| *output == Value::Bool(false)) || has(true) && has(false);
            if is_certain && !may_be_values {
                self.found.checks_results = true;
                self.state(DELETES, "found");
                return None;
            }
            let values: &[&str] = if may_be_values { &["found", "previous"] } else { &["found"] };
            self.state(DELETES, "ignored");
            self.try_option(first, "that says whether the key was there", (DELETES, values, "ignored"));
            return None;
        }
        let written = values(self.history.operations().iter().map(|op| (&op.key, &op.input)));
        let known = answered.clone().filter(|(_, op)| written.contains(&(&op.key, &op.output))).count();
        let is_previous = 2 * known >= answered.clone().count();
        self.state(DELETES, if is_previous && is_map { "previous" } else { "ignored" });
        if is_previous && !is_map {
            self.try_option(first, "that is the previous value", (DELETES, &["previous"], "ignored"));
        }
        let is_tried = self.found.trial.as_ref().is_some_and(|trial| trial.model == "versioned-kv");
        (!is_previous && !is_tried).then_some(first)
    }

    /// Doubts the verdict unless the results of an operation's function only ever acknowledge it.
    fn unchecked(&mut self, first: u32) {
        let (name, model) = (self.history.function(first as usize), self.entry.id);
        let all = self.returned(name);
        let result = &self.history.operation(first).output;
        let is_success = |output: &Value| is_http_status(output) && !looks_like_error(output);
        // The same position or revision twice is no acknowledgment.
        let is_number = are_ids(std::iter::once(self.history.operation(first))) && *result != Value::Int(1);
        let is_constant = !is_number || all.clone().count() == 1;
        let is_same =
            |output: &Value| says_the_same(output, result) && is_constant || is_success(output) && is_success(result);
        let error = all.clone().find(|(_, op)| looks_like_error(&op.output) && op.output != Value::Bool(false));
        if error.is_none() && all.clone().all(|(_, op)| is_same(&op.output) || op.output == Value::Bool(false)) {
            return;
        }
        let may_explain = !are_ids(all.clone().map(|(_, op)| op));
        let advice = if may_explain { outcome_advice(all.map(|(_, op)| &op.output)) } else { None };
        let text = format!(
            "the model {model} does not check the results of `{name}`. {}; if they do not matter, set {UNCHECKED}",
            advice.unwrap_or_else(|| "A custom model can".to_owned())
        );
        let question = Question::new(self.history, error.map_or(first, |(index, _)| index), &text);
        self.found.unread.push(Unread { question, may_explain, may_hide: true });
    }

    fn versions(&mut self) {
        let survey = VersionSurvey::of(self.history, Options(self.options));
        for (option, value) in survey.options {
            self.options.extend(self.is_open(option).then(|| (option.to_owned(), value)));
        }
        // `true` alone may be an acknowledgment.
        let deletes = self.returned("delete").filter(|(_, op)| op.input.is_nil());
        let first = |flag: bool| deletes.clone().find(|(_, op)| op.output == Value::Bool(flag));
        if let (Some((example, _)), None, true) = (first(true), first(false), self.is_open(DELETES)) {
            self.state(DELETES, "ignored");
            self.try_option(example, "that says whether the key was there", (DELETES, &["found"], "ignored"));
        }
        if let Some(example) = survey.may_count {
            self.try_option(
                example,
                "each change adds 1 to the version of its key",
                ("versions", &["counted"], "increasing"),
            );
        }
        if let Some(example) = survey.foreign {
            let text = "that is the revision of a change of another key. If reads return the revision of the whole store, set \
                        the model option `versions=ignored`; if they return that of their key, `versions=increasing`";
            let question = Question::new(self.history, example, text);
            self.found.lenient =
                Some(Trial { model: self.entry.id, option: "versions", values: &["ignored"], question });
        }
        if let Some(example) = survey.from_zero {
            let text = "0 stands for an absent key. If versions begin at 0, give their fields roles and set `first-version = 0` \
                        in [history]";
            self.doubt_violations(example, text);
        }
        if let Some(example) = survey.unconfirmed {
            let text = "no read or condition names such a result. If it is the new version, set the model option `versions` to \
                        `counted`, `increasing` or `opaque`; if it is an outcome, `roles.output = \"outcome\"` and `words` in \
                        [history] say so";
            self.doubt(example, text);
        }
        if let Some(example) = survey.unanswered.filter(|_| !self.found.is_tolerant) {
            let text = format!(
                "other changes return \"OK\". If null says that the condition did not hold, record false instead; if it is an \
                 acknowledgment, set {UNCHECKED}"
            );
            self.doubt(example, &text);
        }
        if let Some(example) = survey.unversioned.filter(|_| !self.found.is_tolerant) {
            let text = "no operation has a version. If a field has it, such as one that never changes, set `roles.FIELD = \
                        \"version\"` or \"if-version\" in [history]; otherwise set the model option `versions=ignored`";
            let question = Question::new(self.history, example, text);
            self.found.unread.push(Unread { question, may_explain: false, may_hide: true });
        }
    }

    /// A `put-if-absent` that says "OK", or never says that it found nothing, may follow another convention.
    fn guarded_puts(&mut self) {
        let mut all = self.returned("put-if-absent");
        if all.clone().any(|(_, op)| op.output.as_str().is_some() && is_acknowledgment(&op.output))
            && let Some((blank, _)) = all.clone().find(|(_, op)| op.output.is_nil() && !self.found.is_tolerant)
        {
            let text = format!(
                "another `put-if-absent` returned \"OK\". If null says that it did not store, name it `setnx` in \
                 [history.operations]; if null is the previous value, set {UNCHECKED}"
            );
            self.doubt(blank, &text);
        }
        let is_value =
            |output: &Value| !is_acknowledgment(output) && output.as_bool().is_none() && flagged(output).is_none();
        // All conventions agree on a result that another operation has written.
        let are_foreign = || {
            let written = values(self.history.operations().iter().map(|op| (&op.key, &op.input)));
            all.clone().all(|(_, op)| {
                op.output != op.input && truth(&op.output).is_none() && written.contains(&(&op.key, &op.output))
            })
        };
        if all.clone().next().is_some()
            && all.clone().all(|(_, op)| is_value(&op.output))
            && !are_foreign()
            && let Some((first, _)) = all.next().filter(|_| !self.found.is_tolerant)
        {
            let text = format!(
                "no `put-if-absent` returned null. If it returns the value that is there afterwards, or 0 and 1, name it \
                 `load-or-store` or `setnx` in [history.operations]; if it returns the previous value, set {UNCHECKED}"
            );
            self.doubt_violations(first, &text);
        }
    }

    /// A map tells the forms of its operations by their shapes, which fails if the values have such shapes too.
    fn ambiguous_values(&mut self) {
        let has = |name| self.history.functions().find(name).is_some();
        let (has_exchanges, has_guards) = (has("replace") || has("swap"), has("replace") || has("put-if-absent"));
        let is_ambiguous = |value: &Value| {
            flagged(value).is_some()
                || has_exchanges && value.as_pair().is_some()
                || has_guards && value.as_str().is_some() && is_acknowledgment(value)
        };
        let mut stores =
            ["put", "put-if-absent", "setnx", "load-or-store"].into_iter().flat_map(|name| self.returned(name));
        if let Some((example, _)) = stores.find(|(_, op)| is_ambiguous(&op.input)) {
            let text = "the model map can't tell this value from a result with a flag, from `[old, new]` or from an \
                        acknowledgment; record the values in another form, or write a custom model (docs/reference/custom-models.md)";
            let question = Question::new(self.history, example, text);
            self.found.unread.push(Unread { question, may_explain: true, may_hide: true });
        }
    }

    fn fencing(&mut self) {
        let granted = values(self.returned("acquire").map(|(_, op)| (&op.key, &op.output)));
        let mut renewals = self.returned("renew").filter(|(_, op)| op.input.as_int().is_some());
        let are_plain = self.returned("acquire").any(|(_, op)| op.output.as_int().is_some());
        let is_token = |(_, op): (u32, &Operation)| granted.contains(&(&op.key, &op.input));
        if are_plain
            && !self.found.is_tolerant
            && !renewals.clone().any(is_token)
            && let Some((first, _)) = renewals.next()
        {
            let text = format!(
                "no `renew` names a token that was granted. If its input is a duration, set `renew = {{ f = \"renew\", \
                 input = [] }}` in [history.operations]; if it is a token, set {UNCHECKED}"
            );
            self.doubt_violations(first, &text);
        }
        if let Some((first, _)) = self.returned("write").next().filter(|_| self.is_open("fencing")) {
            self.try_option(first, "only the current lease may write", ("fencing", &["holder"], "highest"));
        }
    }

    /// Doubts the verdict of a model of plain values if the history has versions or flags in them.
    fn other_model(&mut self) {
        if self.found.is_tolerant || self.found.stores_results || !self.entry.has_option(RESULTS) {
            return;
        }
        let (what, model) = match self.entry.id {
            "register" | "cas-register" | "kv" | "map" if VersionSurvey::recognizes(self.history) => {
                ("versions", "versioned-kv")
            }
            "kv" if ConcurrentMap::recognizes(self.history) => ("flags or conditions", "map"),
            _ => return,
        };
        let is_nested = |value: &Value| matches!(value, Value::List(_) | Value::Map(_));
        let example = self.history.operations().iter().position(|op| is_nested(&op.input) || is_nested(&op.output));
        let text =
            format!("the model {} does not know {what}; use `--model {model}`, or set {UNCHECKED}", self.entry.id);
        let question = Question::new(self.history, example.unwrap_or(0) as u32, &text);
        self.found.trial = None;
        self.found.unread.insert(0, Unread { question, may_explain: true, may_hide: true });
    }
}

/// Whether the result of a change may say that it did not happen: false, 0, a flag that is false, or a word that is no success.
pub(super) fn may_be_refusal(result: &Value) -> bool {
    let is_other_word = |text: &str| !is_among(text, OK) && !text.contains(|letter: char| letter.is_ascii_digit());
    truth(result) == Some(false) || !is_acknowledgment(result) && result.as_str().is_some_and(is_other_word)
}

/// Whether two results differ at most in parts that say where and how fast they were made.
fn says_the_same(one: &Value, other: &Value) -> bool {
    let (Value::Map(one), Value::Map(other)) = (one, other) else { return one == other };
    let is_telling = |(name, part): &&(Value, Value)| {
        let name = name.as_str().unwrap_or_default().replace(['_', '-'], "").to_lowercase();
        let mut rests = CIRCUMSTANCES.iter().filter_map(|start| name.strip_prefix(start));
        matches!(part, Value::Map(_))
            || !rests.any(|rest| matches!(rest, "" | "id" | "name" | "s" | "ms" | "us" | "ns"))
    };
    one == other || one.iter().filter(is_telling).eq(other.iter().filter(is_telling))
}

/// The settings that make results the outcomes of their changes; `None` if they can't be.
fn outcome_advice<'h>(outputs: impl Iterator<Item = &'h Value>) -> Option<String> {
    const MAX_WORDS: usize = 8;
    let outputs: BTreeSet<&Value> = outputs.filter(|output| !output.is_nil()).collect();
    let flag = outputs.iter().find_map(|output| match output {
        Value::Map(pairs) => pairs.iter().find(|(_, part)| part.as_bool().is_some())?.0.as_str(),
        _ => None,
    });
    if flag.is_some() || outputs.iter().all(|output| truth(output).is_some()) {
        let path = flag.map(|name| format!(".{name}")).unwrap_or_default();
        return Some(format!(
            "If they say whether it took effect, set `roles.\"output{path}\" = \"applied\"` in [history]"
        ));
    }
    let word = |output: &&Value| output.as_str().map(str::to_owned).or_else(|| Some(output.as_int()?.to_string()));
    let listed = |is_error: bool| {
        outputs.iter().filter(|output| looks_like_error(output) == is_error).filter_map(word).collect::<Vec<_>>()
    };
    let (ok, errors) = (listed(false), listed(true));
    (1..=MAX_WORDS).contains(&(ok.len() + errors.len())).then(|| {
        format!(
            "If they are outcomes, set `roles.output = \"outcome\"` and `words = {{ ok = {ok:?}, info = {errors:?} }}` in [history], \
             with those that certainly had no effect as `fail`"
        )
    })
}

/// An option, the values to try, and the value that checks nothing.
type Choice = (&'static str, &'static [&'static str], &'static str);

/// Whether results are numbers or tags that differ for each key, so that they are not outcomes.
fn are_ids<'h>(mut ops: impl Iterator<Item = &'h Operation>) -> bool {
    let mut seen = HashSet::with_hasher(HASHER);
    ops.all(|op| {
        let is_id = match &op.output {
            Value::Int(number) => *number > 0 && (!is_http_status(&op.output) || seen.len() > 20),
            Value::Str(text) => text.contains(|letter: char| letter.is_ascii_digit()) && !looks_like_error(&op.output),
            output => *output == Value::Bool(false),
        };
        is_id && (op.output == Value::Bool(false) || seen.insert((&op.key, &op.output)))
    })
}

/// What the results of writes or additions look like.
enum ResultKind {
    /// The stored values: the calls had none, or each result has the input as a part, and reads return them.
    Stored,
    /// Reads return them, and not the inputs, but they have nothing of the inputs.
    MaybeStored,
    /// One of these values of the option `results`.
    Maybe(&'static [&'static str]),
    /// Something else, such as revision numbers, or the number of changed rows.
    Other,
}

/// In a map, other functions than that of `writes` store their inputs too.
fn kind_of_results(history: &History, writes: &[u32], is_map: bool) -> ResultKind {
    let ops = || writes.iter().map(|&index| history.operation(index));
    let first = history.operation(writes[0]);
    let alike = || history.operations().iter().filter(|op| op.function == first.function);
    let mut returned = alike().filter(|op| op.status == Status::Ok);
    if writes.len() > 2 && returned.all(|op| op.output == first.output) {
        return ResultKind::Other;
    }
    if history.functions().get(first.function) == "add" {
        return if first.output.as_int().is_some() {
            ResultKind::Maybe(&["new", "previous"])
        } else {
            ResultKind::Other
        };
    }
    let changes = history.operations().iter().filter(|op| is_map || op.function == first.function);
    let inputs = values(changes.flat_map(|op| {
        let new = op.input.as_pair().filter(|_| is_map).map(|(_, new)| new);
        [&op.input].into_iter().chain(new).map(|value| (&op.key, value))
    }));
    let written = ops().filter(|op| inputs.contains(&(&op.key, &op.output))).count();
    // The first result on each key may be a value from before the recording.
    if 2 * written >= writes.len() {
        return ResultKind::Maybe(&["previous"]);
    }
    let is_read = |op: &&Operation| matches!(history.functions().get(op.function), "read" | "get");
    let seen = values(history.operations().iter().filter(is_read).map(|op| (&op.key, &op.output)));
    let was_read = |op: &Operation, value: &Value| !value.is_nil() && seen.contains(&(&op.key, value));
    let are_read = ops().any(|op| was_read(op, &op.output)) && !ops().any(|op| was_read(op, &op.input));
    let has_input = |op: &Operation| match &op.output {
        Value::List(parts) => parts.contains(&op.input),
        Value::Map(fields) => fields.iter().any(|(_, part)| *part == op.input),
        _ => false,
    };
    match written {
        0 if ops().all(|op| op.input.is_nil()) || (are_read && ops().all(has_input)) => ResultKind::Stored,
        0 if are_read => ResultKind::MaybeStored,
        _ => ResultKind::Other,
    }
}

fn values<'h>(pairs: impl Iterator<Item = (&'h Value, &'h Value)>) -> HashSet<(&'h Value, &'h Value), FixedState> {
    let mut set = HashSet::with_hasher(HASHER);
    set.extend(pairs);
    set
}
