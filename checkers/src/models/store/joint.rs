//! Operations on several keys at once, parsed from the values of a history.

use super::cell::{KeyOp, Rule};
use crate::explain::brief;
use crate::history::Value;
use crate::models::key_range::KeyRange;
use crate::models::values::{bad_input, bad_output};
use crate::models::{Call, Unsupported};
use crate::order::Sort;
use crate::vocabulary::fields::{CONTENT, REMOVED, VERSION};
use crate::vocabulary::outcomes::is_acknowledgment;
use crate::vocabulary::ranges::{LISTED_KEY, SELECTORS};
use crate::vocabulary::{is_unset, named, parts};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;

/// An operation that joins keys: it does something to each of them, all at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Joint {
    /// In order of their keys, each key once.
    pub(crate) named: Vec<(Value, KeyOp)>,
    /// What it does to the other keys of a range.
    pub(crate) rest: Option<(KeyRange<Value>, KeyOp)>,
    /// How many of its keys were present, if it says so.
    pub(crate) found: Option<RangeInclusive<usize>>,
}

impl Joint {
    /// What it does to a key.
    pub(crate) fn part(&self, key: &Value) -> Option<&KeyOp> {
        match self.named.binary_search_by(|(own, _)| own.cmp(key)) {
            Ok(at) => Some(&self.named[at].1),
            Err(_) => self.rest.as_ref().filter(|(range, _)| range.contains(key)).map(|(_, op)| op),
        }
    }

    pub(crate) fn parts(&self) -> impl Iterator<Item = &KeyOp> {
        self.named.iter().map(|(_, op)| op).chain(self.rest.as_ref().map(|(_, op)| op))
    }

    /// Lets any state of a key pass.
    pub(super) fn forget(&mut self, key: &Value) {
        match self.named.binary_search_by(|(own, _)| own.cmp(key)) {
            Ok(at) => self.named[at].1 = KeyOp::Unchecked,
            Err(at) => self.named.insert(at, (key.clone(), KeyOp::Unchecked)),
        }
    }

    /// The same on some keys, in ascending order, out of all that may be present. It allows at least the same orders.
    pub(crate) fn restricted(&self, keys: &[Value], all: &[Value]) -> Self {
        let named: Vec<_> = keys.iter().filter_map(|key| Some((key.clone(), self.part(key)?.clone()))).collect();
        let found = self.found.as_ref().map(|found| {
            let count = |keys: &[Value]| match &self.rest {
                Some((range, _)) => range.places(keys, |key| key).len(),
                None => self.named.iter().filter(|(key, _)| keys.binary_search(key).is_ok()).count(),
            };
            let kept = named.iter().filter(|(key, _)| all.binary_search(key).is_ok()).count();
            found.start().saturating_sub(count(all) - kept)..=*found.end()
        });
        Self { named, rest: None, found }
    }
}

/// Which keys a `list` or a `delete-range` asks for.
struct Selection {
    range: KeyRange<Value>,
    limit: Option<usize>,
    is_reverse: bool,
    /// Whether a bound has no name, so that it may mean something else: the first key, an end that is included, or a count.
    is_presumed: bool,
}

/// Whether a selection has the limit 0, which is no limit in etcd and no key in S3.
pub(super) fn has_limit_zero(input: &Value) -> bool {
    let placed = input.as_list().and_then(|parts| parts.get(2));
    placed.or_else(|| named(input, SELECTORS[4])) == Some(&Value::Int(0))
}

/// The key right after a key.
fn successor(key: &Value) -> Option<Value> {
    match key {
        Value::Str(text) => KeyRange::of_text(text, None).end,
        _ => key.next_number(),
    }
}

fn have_one_type(a: &Value, b: &Value) -> bool {
    a.is_number() && b.is_number() || std::mem::discriminant(a) == std::mem::discriminant(b)
}

impl Selection {
    /// `key` is that of the operation: the prefix, or the first key of a range that has an end.
    /// A prefix without that name must not be a key: stores take it for that key alone, or for the first one.
    fn parse(key: &Value, input: &Value, is_key: impl Fn(&Value) -> bool) -> Option<Self> {
        let mut is_presumed = !matches!(input, Value::Nil | Value::Map(_));
        let fields = match (input, input.as_list()) {
            (Value::Nil, _) => [None; 6],
            (Value::Str(_), _) => [Some(input), None, None, None, None, None],
            (_, Some([from, to])) => [None, Some(from), None, Some(to), None, None],
            (_, Some([from, to, limit])) => [None, Some(from), None, Some(to), Some(limit), None],
            _ => parts(input, SELECTORS)?,
        };
        let is_given = |value: &&Value| !value.is_nil() && value.as_str() != Some("");
        let [mut prefix, mut from, after, to, limit, reverse] = fields.map(|field| field.filter(is_given));
        from.zip(to).is_none_or(|(from, to)| have_one_type(from, to) || to.as_str() == Some("\0")).then_some(())?;
        if is_given(&key) && ![prefix, from].contains(&Some(key)) {
            // Beside a prefix or a first key, it may be a bucket or a table.
            prefix.or(from).is_none().then_some(())?;
            *(if to.is_some() { &mut from } else { &mut prefix }) = Some(key);
            is_presumed = true;
        }
        (!(is_presumed && prefix.is_some_and(is_key))).then_some(())?;
        let mut range = match prefix {
            Some(prefix) => KeyRange::of_prefix(prefix.as_str()?),
            None => KeyRange { first: Value::Nil, end: None },
        };
        let after = after.map(successor).map_or(Some(None), |next| next.map(Some))?;
        range.first = from.cloned().into_iter().chain(after).fold(range.first, Ord::max);
        let to = to.and_then(|to| to.as_str().map_or(Some(to.clone()), |to| KeyRange::of_text("", Some(to)).end));
        range.end = range.end.into_iter().chain(to).min();
        let limit = match limit.filter(|limit| !is_unset(limit)) {
            Some(limit) => Some(usize::try_from(limit.as_int()?).ok()?),
            None => None,
        };
        let is_reverse = reverse.map_or(Some(false), Value::as_bool)?;
        // Stores differ in which bound such a listing begins with.
        let is_backward = range.end.as_ref().is_some_and(|end| *end < range.first);
        (!(is_reverse && is_backward)).then_some(Self { range, limit, is_reverse, is_presumed })
    }
}

/// The keys of a result or of an input, each with its value and its version if it has them.
pub(crate) type Entries<'v> = Vec<(&'v Value, Option<&'v Value>, Option<&'v Value>)>;

/// `is_key` tells a compound key from a pair of a key and a value.
pub(crate) fn entries<'v>(all: &'v Value, is_key: impl Fn(&Value) -> bool) -> Option<Entries<'v>> {
    let entry = |entry: &'v Value| match entry {
        Value::List(_) | Value::Map(_) if is_key(entry) => Some((entry, None, None)),
        Value::List(_) => entry.as_pair().map(|(key, value)| (key, Some(value), None)),
        Value::Map(_) => {
            let [key, value, version] = parts(entry, [LISTED_KEY, CONTENT, VERSION])?;
            Some((key?, value, version))
        }
        _ => Some((entry, None, None)),
    };
    match all {
        Value::Nil => Some(Vec::new()),
        Value::Map(pairs) => Some(pairs.iter().map(|(key, value)| (key, Some(value), None)).collect()),
        _ => all.as_list()?.iter().map(entry).collect(),
    }
}

/// The key that a name in a map stands for. JSON makes text of numbers there, and a keyword of EDN has no colon there.
pub(crate) fn key_of_name(name: &Value, is_key: impl Fn(&Value) -> bool) -> Value {
    let other = |text: &str| {
        let keyword = text.strip_prefix(':').map_or_else(|| Value::str(&format!(":{text}")), Value::str);
        text.parse()
            .ok()
            .map(Value::Int)
            .or_else(|| Value::number_spelled(text))
            .into_iter()
            .chain([keyword])
            .find(&is_key)
    };
    name.as_str().filter(|_| !is_key(name)).and_then(other).unwrap_or_else(|| name.clone())
}

/// What parsing needs to know of the whole history.
pub(super) struct Parser<'s> {
    pub(super) rule: &'s Rule,
    /// The keys that may be present, in ascending order.
    pub(super) keys: &'s [Value],
    /// Whether a listing with the limit 0 has returned a key.
    pub(super) zero_is_no_limit: bool,
    pub(super) deletions_return_statuses: bool,
}

impl Parser<'_> {
    pub(super) fn parse(&self, key: &Value, call: &Call<'_>) -> Result<Joint, Unsupported> {
        match call.function {
            "list" => self.list(self.selection(key, call)?, call),
            "delete-range" => match self.selection(key, call)? {
                Selection { range, limit: None, .. } => {
                    Ok(Joint { named: Vec::new(), rest: Some((range, KeyOp::Delete)), found: self.deleted(call)? })
                }
                _ => Err(bad_input(call, "a range without a limit")),
            },
            "multi-put" if key.is_nil() => self.multi_put(call),
            "multi-get" => self.multi_get(keys(key, call)?, call),
            "multi-delete" => {
                let named = keys(key, call)?.iter().map(|key| (key.clone(), KeyOp::Delete)).collect();
                Ok(Joint { named: each_once(named, |_, _| {}), rest: None, found: self.deleted(call)? })
            }
            _ => Err(Unsupported(format!("`{}` has its keys in its input, not {key}", call.function))),
        }
    }

    fn is_key(&self, key: &Value) -> bool {
        self.keys.binary_search(key).is_ok()
    }

    pub(super) fn key(&self, name: &Value) -> Value {
        key_of_name(name, |key| self.is_key(key))
    }

    fn selection(&self, key: &Value, call: &Call<'_>) -> Result<Selection, Unsupported> {
        if self.rule.initial().value().is_some() {
            return Err(Unsupported("with the option `initial`, every key is present; use `contents` instead".into()));
        }
        let selection = Selection::parse(key, call.input, |key| self.is_key(key)).ok_or_else(|| {
            let expected = "a prefix that is no key itself, [from, to], or {prefix, from, after, to, limit, reverse}";
            let beside = if key.is_nil() { String::new() } else { format!(" beside the key {key}") };
            Unsupported(format!("`{}` takes {expected}, not {}{beside}", call.function, call.input))
        })?;

        let bounds = [&selection.range.first].into_iter().chain(&selection.range.end);
        let incomparable = bounds.filter(|bound| !bound.is_nil()).find_map(|bound| self.incomparable_key(bound));
        match incomparable {
            Some(key) => Err(Unsupported(format!(
                "the bounds of `{}` have another type than the key {}, so their order is unknown; record both as numbers, or both \
                 as text (the names in a JSON object are text)",
                call.function,
                brief(key)
            ))),
            None => Ok(selection),
        }
    }

    /// A key that the store may have compared with a bound, although it is recorded with another type. O(log keys).
    fn incomparable_key(&self, bound: &Value) -> Option<&Value> {
        let place = self.keys.partition_point(|key| key < bound);
        let mut neighbors = self.keys.iter().skip(place.saturating_sub(1)).take(2);
        if !neighbors.any(|key| have_one_type(key, bound)) {
            return self.keys.last();
        }

        // Among keys of both types, only numbers and their texts can be confused.
        match bound.as_str() {
            Some(text) => {
                Value::number_spelled(text.trim_end_matches('\0'))?;
                self.first_key_from(&Value::float(f64::NEG_INFINITY)).filter(|key| key.is_number())
            }
            None => (["-", "0"].into_iter().filter_map(|start| self.first_key_from(&start.into())))
                .find(|key| bound.is_number() && key.as_str().and_then(Value::number_spelled).is_some()),
        }
    }

    fn first_key_from(&self, least: &Value) -> Option<&Value> {
        self.keys.get(self.keys.partition_point(|key| key < least))
    }

    /// How many keys a deletion found. A status above the number of keys is no count.
    fn deleted(&self, call: &Call<'_>) -> Result<Option<RangeInclusive<usize>>, Unsupported> {
        let status = call.output.and_then(Value::as_int).filter(|_| self.deletions_return_statuses);
        match status.filter(|status| *status > self.keys.len() as i64) {
            Some(200..300) => Ok(None),
            Some(_) => Err(bad_output(call, "the number of deleted keys, or a status of success")),
            None => deleted(call),
        }
    }

    fn list(
        &self,
        Selection { mut range, limit, is_reverse, is_presumed }: Selection,
        call: &Call<'_>,
    ) -> Result<Joint, Unsupported> {
        let Some(output) = call.output else { return Ok(Joint::default()) };
        if has_limit_zero(call.input) && !self.zero_is_no_limit {
            let meanings =
                "that is no limit in etcd, and no key in S3. For no limit, record null; otherwise omit the listing";
            return Err(Unsupported(format!("no listing with the limit 0 has a key; {meanings}")));
        }
        let shapes = || bad_output(call, "a list of keys, of [key, value] or of {key, value, version}, or a map");
        let mut named = Vec::new();
        for (key, value, version) in entries(output, |key| self.is_key(key)).ok_or_else(shapes)? {
            let key = self.key(key);
            let op = match range.contains(&key) {
                true => self.rule.listed(value, version)?,
                false if self.is_key(&key) && is_presumed => {
                    let advice = "name the bounds, as in {from, to, limit}";
                    return Err(Unsupported(format!(
                        "{} is outside what was taken for the range; {advice}",
                        brief(&key)
                    )));
                }
                false if self.is_key(&key) => KeyOp::Impossible,
                false if let Some(name) = list_in(output) => {
                    let setting = format!("{{ f = \"list\", output = \"output.{name}\" }}");
                    return Err(Unsupported(format!(
                        "`{name}` is no key; if it has the entries, give this operation `{setting}` in [history.operations]"
                    )));
                }
                false => {
                    let key = brief(&key);
                    return Err(Unsupported(format!("{key} is not in the range of the listing; record whole keys")));
                }
            };
            named.push((key, op));
        }
        let is_full = limit.is_some_and(|limit| named.len() >= limit);
        let mut named = each_once(named, |first, _| *first = KeyOp::Impossible);
        if is_reverse {
            named.reverse();
        }
        named.iter_mut().skip(limit.unwrap_or(usize::MAX)).for_each(|(_, op)| *op = KeyOp::Impossible);
        // A listing that reached its limit says nothing about the keys after its last one.
        match named.last().filter(|_| is_full) {
            Some((last, _)) if is_reverse => range.first = last.clone(),
            Some((last, _)) => range.end = Some(last.clone()),
            None => {}
        }
        if is_reverse {
            named.reverse();
        }
        Ok(Joint { named, rest: Some((range, KeyOp::Absent)), found: None })
    }

    fn multi_get(&self, keys: &[Value], call: &Call<'_>) -> Result<Joint, Unsupported> {
        let Some(output) = call.output else { return Ok(Joint::default()) };
        let shapes = || bad_output(call, "a list with a value or null for each key, or a map of the present keys");
        let mut named: Vec<(Value, KeyOp)> = Vec::with_capacity(keys.len());
        // They may be rows, or values that contain their keys.
        let is_row = |(key, value, _): &(&Value, Option<&Value>, _)| value.is_some() && keys.contains(&self.key(key));
        let has_rows = || entries(output, |_| false).is_some_and(|rows| rows.first().is_some_and(is_row));
        match output {
            Value::List(values) if values.len() == keys.len() && !has_rows() => {
                for (key, value) in keys.iter().zip(&**values) {
                    named.push((key.clone(), self.rule.read(value)?));
                }
            }
            Value::Map(pairs) => {
                let places: BTreeMap<Value, usize> = pairs.iter().map(|(name, _)| self.key(name)).zip(0..).collect();
                let mut is_asked = vec![false; pairs.len()];
                for key in keys {
                    let at = places.get(key).copied().inspect(|&at| is_asked[at] = true);
                    named.push((key.clone(), at.map_or(Ok(KeyOp::Absent), |at| self.rule.read(&pairs[at].1))?));
                }
                if is_asked.contains(&false) {
                    return Err(shapes());
                }
            }
            _ => return Err(shapes()),
        }
        let named = each_once(named, |first, again| {
            if first != again {
                *first = KeyOp::Impossible;
            }
        });
        Ok(Joint { named, ..Joint::default() })
    }

    fn multi_put(&self, call: &Call<'_>) -> Result<Joint, Unsupported> {
        let put = |(key, value, version): (&Value, Option<&Value>, Option<&Value>)| {
            Some((self.key(key), KeyOp::Put(value.filter(|_| version.is_none())?.clone())))
        };
        let named = entries(call.input, |_| false).and_then(|all| all.into_iter().map(put).collect::<Option<Vec<_>>>());
        let named = named.filter(|_| !call.input.is_nil());
        let named = named.ok_or_else(|| bad_input(call, "a map, or a list of [key, value]"))?;
        Ok(Joint { named: each_once(named, |first, again| first.clone_from(again)), ..Joint::default() })
    }
}

/// The name of the first list in a reply that is a map.
fn list_in(reply: &Value) -> Option<&str> {
    let Value::Map(pairs) = reply else { return None };
    pairs.iter().find(|(_, part)| part.as_list().is_some())?.0.as_str()
}

/// The keys of a `multi-get` or a `multi-delete`: its input, or else its key.
fn keys<'v>(key: &'v Value, call: &Call<'v>) -> Result<&'v [Value], Unsupported> {
    let keys = if call.input.is_nil() { key.as_list() } else { call.input.as_list().filter(|_| key.is_nil()) };
    keys.ok_or_else(|| bad_input(call, "a list of keys, and no other key"))
}

/// Sorts parts by key. `merge` gets the first part of a key and a later one.
fn each_once(mut named: Vec<(Value, KeyOp)>, merge: impl Fn(&mut KeyOp, &KeyOp)) -> Vec<(Value, KeyOp)> {
    if named.is_sorted_by(|a, b| a.0 < b.0) {
        return named;
    }
    named.order_by(|a, b| a.0.cmp(&b.0));
    named.dedup_by(|again, first| (again.0 == first.0).then(|| merge(&mut first.1, &again.1)).is_some());
    named
}

/// How many keys a deletion found, if it says so.
fn deleted(call: &Call<'_>) -> Result<Option<RangeInclusive<usize>>, Unsupported> {
    let Some(output) = call.output else { return Ok(None) };
    let count = parts(output, [REMOVED]).and_then(|[count]| count).unwrap_or(output);
    match count.as_int().map(usize::try_from) {
        Some(Ok(count)) => Ok(Some(count..=count)),
        None if is_acknowledgment(output) || output == call.input => Ok(None),
        _ => Err(bad_output(call, "the number of deleted keys, or nothing")),
    }
}
