//! `[history]` in causet.toml: the names and words that a recorder uses. What it omits is inferred (`infer.rs`).

use crate::text::dates::DateStyle;
use crate::text::embedded;
use crate::text::names::{field, same_name};
use crate::text::times::TimeUnit;
use causet_checkers::history::Value;
use causet_checkers::vocabulary::fields::{FUNCTION, PROCESS};
use causet_checkers::vocabulary::{Words, outcomes};
use serde::{Deserialize, Deserializer, Serialize, de};
use std::collections::BTreeMap;

/// How the records of a history in JSON, CSV or Parquet become operations. Fields are paths such as `Input.Key`.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", default)]
pub struct HistoryMapping {
    /// The names of the columns of CSV without a header.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) columns: Vec<String>,
    pub(crate) separator: Option<ColumnSeparator>,
    pub(crate) process: Option<OneOrMore>,
    /// The words in several fields make one name, with spaces between them.
    pub(crate) f: Option<OneOrMore>,
    /// Whether a record is a call or a return.
    #[serde(rename = "type")]
    pub(crate) kind: Option<String>,
    /// What a call and its return have in common; without it, a return ends the last call of its process.
    pub(crate) id: Option<String>,
    pub(crate) status: Option<String>,
    pub(crate) error: Option<String>,
    pub(crate) key: Option<OneOrMore>,
    pub(crate) input: Option<OneOrMore>,
    pub(crate) output: Option<OneOrMore>,
    /// The input of a call or a change, and the output of a return or a read.
    pub(crate) value: Option<OneOrMore>,
    pub(crate) time: Option<String>,
    pub(crate) call: Option<String>,
    #[serde(rename = "return")]
    pub(crate) ret: Option<String>,
    pub(crate) duration: Option<String>,
    pub(crate) time_unit: Option<TimeUnit>,
    pub(crate) duration_unit: Option<TimeUnit>,
    pub(crate) dates: Option<DateStyle>,
    pub(crate) order: Option<EventOrder>,
    pub(crate) decimal_mark: Option<DecimalMark>,
    pub(crate) fractions: Option<Fractions>,
    pub(crate) first_version: Option<FirstVersion>,
    /// Fields that do not matter for the verdict.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) ignore: Vec<String>,
    /// By path: fields beside the input and the output.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "roles")]
    pub(crate) roles: BTreeMap<String, Role>,
    /// By the recorder's name of an operation: the roles that fields have in it instead.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", deserialize_with = "roles_in")]
    pub(crate) roles_in: BTreeMap<String, BTreeMap<String, Role>>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) words: BTreeMap<Meaning, OneOrMore>,
    /// By the name that the recorder gives an operation.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) operations: BTreeMap<String, OperationMapping>,
}

fn roles<'de, D: Deserializer<'de>>(table: D) -> Result<BTreeMap<String, Role>, D::Error> {
    without_constants(BTreeMap::deserialize(table)?)
}

fn roles_in<'de, D: Deserializer<'de>>(table: D) -> Result<BTreeMap<String, BTreeMap<String, Role>>, D::Error> {
    BTreeMap::deserialize(table)?.into_iter().map(|(name, roles)| Ok((name, without_constants(roles)?))).collect()
}

fn without_constants<E: de::Error>(roles: BTreeMap<String, Role>) -> Result<BTreeMap<String, Role>, E> {
    match roles.keys().find(|path| path.contains("|=")) {
        Some(path) => Err(E::custom(format!(
            "`{path}`: a role takes no constant; if a missing version demands an absent key, set `words.if-absent = \"missing\"`"
        ))),
        None => Ok(roles),
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum EventOrder {
    Lines,
    Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
#[repr(u8)]
pub(crate) enum DecimalMark {
    Point = b'.',
    Comma = b',',
}

/// A separator of columns that is not recognized by itself, because cells may contain it too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum ColumnSeparator {
    Spaces,
}

/// The lowest version of a key that exists: 0 or 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "i64")]
pub struct FirstVersion(i64);

impl TryFrom<i64> for FirstVersion {
    type Error = &'static str;

    fn try_from(number: i64) -> Result<Self, Self::Error> {
        matches!(number, 0 | 1).then_some(Self(number)).ok_or("expected 0 or 1")
    }
}

/// What `1.10` in a cell of CSV is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Fractions {
    Numbers,
    Text,
}

/// What a field says of its operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Role {
    IfVersion,
    IfValue,
    IfAbsent,
    Token,
    Unknown,
    Outcome,
    Applied,
    Refused,
    DryRun,
    Found,
    Version,
    Prefix,
    From,
    After,
    To,
    Limit,
    Reverse,
}

impl Role {
    /// In the order in which they are applied: conditions, outcomes, results, and what voids them all.
    pub(crate) const ALL: [Self; 11] = [
        Self::IfVersion,
        Self::IfValue,
        Self::IfAbsent,
        Self::Token,
        Self::Unknown,
        Self::Outcome,
        Self::Applied,
        Self::Refused,
        Self::Found,
        Self::Version,
        Self::DryRun,
    ];

    /// Those that select the keys of a range, in the order of the vocabulary's `SELECTORS`.
    pub(crate) const SELECTORS: [Self; 6] =
        [Self::Prefix, Self::From, Self::After, Self::To, Self::Limit, Self::Reverse];

    pub(crate) fn meaning(self) -> &'static str {
        match self {
            Self::Prefix => "the prefix of the keys",
            Self::From => "the first key",
            Self::After => "the key before the first",
            Self::To => "the key after the last",
            Self::Limit => "the most keys to list",
            Self::Reverse => "whether the last keys are listed",
            Self::IfVersion => "the version that a change expects",
            Self::IfValue => "the value that a change expects",
            Self::IfAbsent => "whether a change expects the key to be absent",
            Self::Token => "the fencing token",
            Self::Unknown => "whether the outcome is unknown",
            Self::Outcome => "the outcome",
            Self::Applied => "whether a change took effect",
            Self::Refused => "whether a change was refused",
            Self::DryRun => "whether a change was only tried",
            Self::Found => "whether the key was there",
            Self::Version => "the version that was returned",
        }
    }
}

/// What a word in `type` or `status` says.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Meaning {
    Invoke,
    /// A return whose outcome is in `status`.
    Return,
    Ok,
    Fail,
    Info,
    /// In a field with the role `if-absent`: the key must be absent.
    IfAbsent,
    /// In the same field: the key must exist.
    IfPresent,
    /// A refusal because the condition did not hold, or because the key was absent.
    Mismatch,
    NoKey,
}

/// Several paths make a list, such as `[old, new]` of a `cas`. Several words mean the same.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(untagged, expecting = "expected a text in quotes, or a list of them")]
pub(crate) enum OneOrMore {
    One(String),
    More(Vec<String>),
}

#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "expected a name in quotes, or a table with `f`, `input`, `output`, and words in quotes for `true`, `false` and `null`"
)]
pub(crate) enum OperationMapping {
    Name(String),
    /// An empty list of paths is no value.
    Fields {
        f: String,
        input: Option<Shape>,
        output: Option<Shape>,
        /// The outputs that stand for these three.
        r#true: Option<OneOrMore>,
        r#false: Option<OneOrMore>,
        null: Option<OneOrMore>,
    },
}

/// Where the input or the output of one operation is. A table of paths makes an object.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(untagged)]
pub(crate) enum Shape {
    Paths(OneOrMore),
    Object(BTreeMap<String, String>),
}

impl Shape {
    pub(crate) fn paths(&self) -> Vec<&String> {
        match self {
            Self::Paths(paths) => paths.all().iter().collect(),
            Self::Object(paths) => paths.values().collect(),
        }
    }
}

impl OperationMapping {
    /// What a recorded output stands for, if it is one of the listed words. Outputs are data, so letter case counts.
    /// `*` stands for all others but null and unknown outcomes.
    pub(crate) fn translated(&self, output: &Value, mapping: &HistoryMapping) -> Option<Value> {
        let Self::Fields { r#true, r#false, null, .. } = self else { return None };
        let is_output =
            |word: &String| output.as_str().map_or_else(|| output.to_string() == *word, |text| text == word);
        let meanings = [(r#true, Value::Bool(true)), (r#false, Value::Bool(false)), (null, Value::Nil)];
        let find = |fits: &dyn Fn(&String) -> bool| {
            meanings.iter().find(|(words, _)| words.iter().flat_map(OneOrMore::all).any(fits))
        };
        let is_unknown = |text: &str| outcomes::is_timeout(text) || mapping.meaning(text) == Some(Meaning::Info);
        let is_answer = !output.is_nil() && !output.as_str().is_some_and(is_unknown);
        Some(find(&is_output).or_else(|| find(&|word| word == "*" && is_answer))?.1.clone())
    }
}

impl OneOrMore {
    pub(crate) fn all(&self) -> &[String] {
        match self {
            Self::One(one) => std::slice::from_ref(one),
            Self::More(more) => more,
        }
    }
}

/// The words that need no mapping. An error or a `false` does not say that nothing happened, so its outcome is unknown.
const WORDS: [(Meaning, Words); 6] = [
    (Meaning::Invoke, outcomes::INVOKE),
    (Meaning::Return, outcomes::RETURN),
    (Meaning::Ok, outcomes::OK),
    (Meaning::Fail, outcomes::FAIL),
    (Meaning::Info, outcomes::INFO),
    (Meaning::Info, outcomes::NOT_OK),
];

impl HistoryMapping {
    /// Whether events are ordered by their times instead of their lines.
    pub fn orders_by_time(&self) -> bool {
        self.order == Some(EventOrder::Time)
    }

    /// Whether the user has said what orders events.
    pub fn states_order(&self) -> bool {
        self.order.is_some()
    }

    /// The same mapping for events that are ordered by their lines, whatever their times say.
    #[must_use]
    pub fn ordered_by_lines(self) -> Self {
        Self { order: Some(EventOrder::Lines), ..self }
    }

    /// The same mapping for events that are ordered by their times.
    #[must_use]
    pub fn ordered_by_time(self) -> Self {
        Self { order: Some(EventOrder::Time), ..self }
    }

    /// The section as it is written in causet.toml; empty if nothing is set.
    pub fn to_toml(&self) -> String {
        let section = BTreeMap::from([("history", self)]);
        if *self == Self::default() { String::new() } else { toml::to_string(&section).unwrap_or_default() }
    }

    /// Whether complete operations have the time of their return and a duration, and no time of their call.
    pub(crate) fn counts_back(&self) -> bool {
        self.kind.is_none() && self.call.is_none() && self.ret.is_some() && self.duration.is_some()
    }

    pub(crate) fn counts_from_zero(&self) -> bool {
        self.first_version == Some(FirstVersion(0))
    }

    /// A field's value as the models count it, for which the version 0 is an absent key.
    pub(crate) fn shifted_version(&self, role: Role, value: &Value) -> Option<Value> {
        (self.counts_from_zero() && matches!(role, Role::Version | Role::IfVersion)).then_some(())?;
        let number = value.as_int().or_else(|| value.as_str()?.parse().ok())?;
        (number >= 0).then(|| Value::Int(number.saturating_add(1)))
    }

    /// Whether null in a condition demands an absent key.
    pub(crate) fn null_demands_absence(&self) -> bool {
        ["null", "missing"].iter().any(|word| self.own_meaning(word) == Some(Meaning::IfAbsent))
    }

    /// The paths of all fields.
    pub(crate) fn paths(&self) -> impl Iterator<Item = &String> {
        let Self { process, f, kind, id, status, error, key, input, output, value, time, call, ret, duration, .. } =
            self;
        let of_operations = self.operations.values().flat_map(|operation| match operation {
            OperationMapping::Name(_) => [&None; 2],
            OperationMapping::Fields { input, output, .. } => [input, output],
        });
        let lists = [process, f, key, input, output, value].into_iter().flatten().flat_map(OneOrMore::all);
        let lists = lists.chain(of_operations.flatten().flat_map(Shape::paths));
        let all = [kind, id, status, error, time, call, ret, duration].into_iter().flatten().chain(lists);
        all.filter(|path| !path.starts_with('='))
    }

    /// Whether several paths make the output of any operation.
    pub(crate) fn has_compound_outputs(&self) -> bool {
        let is_compound = |own: &OperationMapping| matches!(own, OperationMapping::Fields { output: Some(shape), .. } if shape.paths().len() > 1);
        [&self.output, &self.value].into_iter().flatten().any(|paths| paths.all().len() > 1)
            || self.operations.values().any(is_compound)
    }

    /// The paths that together identify a client.
    pub(crate) fn process_paths(&self) -> &[String] {
        self.process.as_ref().map_or(&[], OneOrMore::all)
    }

    /// The names under which the file has an operation.
    pub fn recorded_names<'a>(&'a self, function: &'a str) -> Vec<&'a str> {
        let names =
            Vec::from_iter(self.operations.keys().map(String::as_str).filter(|name| self.function(name) == function));
        if names.is_empty() { vec![function] } else { names }
    }

    /// The paths of the name of an operation. Every call has the first.
    pub(crate) fn name_paths(&self) -> &[String] {
        self.f.as_ref().filter(|_| self.constant_name().is_none()).map_or(&[], OneOrMore::all)
    }

    /// The name of all operations, as in `f = "=txn"`.
    pub(crate) fn constant_name(&self) -> Option<&str> {
        match self.f.as_ref()?.all() {
            [only] => only.strip_prefix('='),
            _ => None,
        }
    }

    /// Whether a record is one of this recorder: it has the fields that were named for all records. A project may have other
    /// histories too.
    pub(crate) fn describes(&self, record: &Value) -> bool {
        let has = |path: &String| field(record, path).is_some() || embedded::has_field(record, path);
        let has_default = |path: &&String| path.starts_with('=') || path.contains("|=");
        let process = self.process_paths().iter();
        let others = [&self.kind, &self.call].into_iter().flatten().chain(self.name_paths().first());

        let mut required = process.clone().filter(|path| !has_default(path)).take(1).chain(others).peekable();
        if required.peek().is_some() {
            return required.all(has);
        }
        // A default alone is for records that lack a client, but have the name of an operation.
        if self.process.is_some() {
            let has_any = |names: Words| {
                names
                    .iter()
                    .any(|name| field(record, name).is_some() && !self.ignore.iter().any(|it| same_name(it, name)))
            };
            let is_operation = self.constant_name().is_some() || has_any(FUNCTION);
            return process.clone().any(has) || is_operation && !has_any(PROCESS) && !has_any(&["span_id"]);
        }

        // A constant alone is for records of a client that have no name.
        self.constant_name().is_some()
            && PROCESS.iter().any(|name| field(record, name).is_some())
            && ["f", "span_id"].iter().all(|name| field(record, name).is_none())
    }

    /// The model's name for an operation.
    pub(crate) fn function<'a>(&'a self, name: &'a str) -> &'a str {
        match self.operations.get(name) {
            Some(OperationMapping::Name(f) | OperationMapping::Fields { f, .. }) => f,
            None => name,
        }
    }

    /// What a word means. A `*` in a word of the mapping stands for any text, and exact words come first.
    pub(crate) fn meaning(&self, word: &str) -> Option<Meaning> {
        let usual = || WORDS.iter().find(|(_, words)| words.iter().any(|known| same_name(known, word)));
        self.own_meaning(word).or_else(|| Some(usual()?.0))
    }

    /// What a word means by the words of the mapping alone.
    pub(crate) fn own_meaning(&self, word: &str) -> Option<Meaning> {
        let own =
            || self.words.iter().flat_map(|(meaning, words)| words.all().iter().map(move |word| (*meaning, word)));
        let exact = own().find(|(_, known)| known.eq_ignore_ascii_case(word));
        let like = || own().find(|(_, pattern)| fits(&word.to_lowercase(), &pattern.to_lowercase()).is_some());
        exact.or_else(like).map(|(meaning, _)| meaning)
    }
}

/// Whether a word matches a pattern that has a `*`.
fn fits(word: &str, pattern: &str) -> Option<()> {
    let (start, rest) = pattern.split_once('*')?;
    let (middle, end) = rest.rsplit_once('*').unwrap_or(("", rest));
    let inner = word.strip_prefix(start)?.strip_suffix(end)?;
    middle.split('*').try_fold(inner, |inner, part| Some(inner.split_once(part)?.1)).map(|_| ())
}
