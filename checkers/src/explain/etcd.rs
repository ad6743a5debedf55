//! The operations of the model `etcd` in short words, such as `get lamp → "on"@2, rev 3`.

use crate::history::{Status, Value};

/// The maximum number of keys or events that an operation lists.
const MAX_LISTED: usize = 2;

/// Of a longer key, an operation shows only the last part of its path.
const MAX_KEY_BYTES: usize = 20;

/// An operation of the model `etcd` as text; `None` for any other operation. `@2` is the revision of a key's last change,
/// and `rev 3` that of the store.
pub fn etcd_words(function: &str, input: &Value, status: Status, output: &Value) -> Option<String> {
    let request = match function.strip_prefix("etcd-")? {
        "range" => range(input)?,
        "txn" => transaction(input)?,
        "watch" => watch(input)?,
        "compact" => format!("compact to rev {}", get(input, "revision")?),
        "defragment" => "defragment".to_owned(),
        verb @ ("grant" | "revoke") => match get(input, "lease")?.as_int()? {
            0 => format!("{verb} a lease"),
            lease => format!("{verb} lease {lease:x}"),
        },
        _ => return None,
    };
    Some(match status {
        Status::Ok => format!("{request} → {}", response(input, output)?),
        Status::Info => format!("{request} → ?"),
        Status::Fail => format!("{request} → failed"),
    })
}

/// A key, in quotes only if it needs them.
pub(crate) fn key_words(key: &str) -> String {
    let is_plain = !key.is_empty() && key.chars().all(|c| c.is_alphanumeric() || "/_-.:".contains(c));
    if is_plain { key.to_owned() } else { format!("{key:?}") }
}

/// A field of a map.
pub(crate) fn get<'v>(map: &'v Value, name: &str) -> Option<&'v Value> {
    let Value::Map(fields) = map else { return None };
    fields.iter().find(|(field, _)| field.as_str() == Some(name)).map(|(_, value)| value)
}

fn key(map: &Value, name: &str) -> Option<String> {
    let key = get(map, name)?.as_str()?;
    Some(match key.trim_end_matches('/').rfind('/').filter(|slash| *slash > 0 && key.len() > MAX_KEY_BYTES) {
        Some(slash) => format!("…{}", key_words(&key[slash..])),
        None => key_words(key),
    })
}

fn list<'v>(map: &'v Value, name: &str) -> &'v [Value] {
    get(map, name).and_then(Value::as_list).unwrap_or_default()
}

fn joined(items: &[Value], between: &str, show: impl Fn(&Value) -> Option<String>) -> Option<String> {
    Some(items.iter().map(show).collect::<Option<Vec<_>>>()?.join(between))
}

/// A field after its introduction; empty if it is absent.
fn optional(map: &Value, name: &str, before: &str) -> String {
    get(map, name).map(|value| format!("{before}{value}")).unwrap_or_default()
}

fn range(input: &Value) -> Option<String> {
    let start = key(input, "key")?;
    let keys = key(input, "end").map_or_else(|| format!("get {start}"), |end| format!("range {start}..{end}"));
    // A range of all keys with a prefix ends at the prefix with its last byte increased.
    let last = |name| get(input, name)?.as_str()?.as_bytes().split_last();
    let is_prefix = last("key").zip(last("end")).is_some_and(|(key, end)| key.1 == end.1 && key.0 + 1 == *end.0);
    let keys = if is_prefix { format!("range {start}*") } else { keys };
    Some(keys + &optional(input, "limit", " limit ") + &optional(input, "revision", " at rev "))
}

fn step(step: &Value) -> Option<String> {
    if let Some(key) = key(step, "put") {
        let lease = get(step, "lease").and_then(Value::as_int).map(|lease| format!(" with lease {lease:x}"));
        return Some(format!("put {key}{}{}", optional(step, "value", "="), lease.unwrap_or_default()));
    }
    key(step, "delete").map(|key| format!("delete {key}")).or_else(|| range(get(step, "get")?))
}

fn transaction(input: &Value) -> Option<String> {
    let steps =
        |name| joined(list(input, name), ", ", step).map(|text| if text.is_empty() { "nothing".into() } else { text });
    let condition = |condition: &Value| {
        let key = key(condition, "key")?;
        Some(match (get(condition, "version"), get(condition, "modified")) {
            (Some(version), _) => format!("{key} has version {version}"),
            (None, None | Some(Value::Int(0))) => format!("no {key}"),
            (None, Some(modified)) => format!("{key}@{modified}"),
        })
    };
    let mut text = steps("then")?;
    if !list(input, "if").is_empty() {
        text += &format!(" if {}", joined(list(input, "if"), " and ", condition)?);
    }
    if !list(input, "else").is_empty() {
        text += &format!(" else {}", steps("else")?);
    }
    Some(text)
}

fn watch(input: &Value) -> Option<String> {
    let keys = match (get(input, "key")?.as_str()?, get(input, "prefix") == Some(&Value::Bool(true))) {
        ("", true) => "*".to_owned(),
        (_, true) => key(input, "key")? + "*",
        (_, false) => key(input, "key")?,
    };
    let after = get(input, "after").map(|after| format!(" after rev {after}"));
    Some(format!("watch {keys}{}", after.unwrap_or_else(|| optional(input, "from", " from rev "))))
}

/// What a range or a step of a transaction returned; `None` if that is nothing.
fn result(result: &Value, names_keys: bool) -> Option<String> {
    let pair = |pair: &Value| {
        let key = if names_keys { key(pair, "key")? + "=" } else { String::new() };
        Some(format!("{key}{}@{}", get(pair, "value")?, get(pair, "modified")?))
    };
    match (get(result, "deleted"), get(result, "found")) {
        (Some(deleted), _) => Some(format!("{deleted} deleted")),
        (None, found) => match found?.as_list()? {
            [] => Some("nothing".to_owned()),
            many if many.len() > MAX_LISTED => Some(format!("{} keys", many.len())),
            few => joined(few, ", ", pair),
        },
    }
}

fn response(input: &Value, output: &Value) -> Option<String> {
    if let Some(error) = get(output, "error") {
        return Some(format!("error: {}", error.as_str()?));
    }
    if let Some(revision) = get(output, "progress") {
        return Some(format!("progress to rev {revision}"));
    }
    match list(output, "events") {
        [] => {}
        many @ [first, .., last] if many.len() > MAX_LISTED => {
            let (first, last) = (get(first, "revision")?, get(last, "revision")?);
            return Some(format!("{} events, rev {first} to {last}", many.len()));
        }
        few => return joined(few, ", ", |event| Some(format!("{}@{}", step(event)?, get(event, "revision")?))),
    }
    let mut parts = Vec::new();
    parts.extend((get(output, "succeeded") == Some(&Value::Bool(false))).then(|| "condition false".to_owned()));
    parts.extend(result(output, get(input, "end").is_some()));
    parts.extend(list(output, "results").iter().filter_map(|one| result(one, true)));
    parts.extend(get(output, "revision").map(|revision| format!("rev {revision}")));
    Some(if parts.is_empty() { "ok".to_owned() } else { parts.join(", ") })
}
