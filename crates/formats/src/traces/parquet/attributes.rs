//! Decodes a cell of the column `attributes` directly into the store: the fast path for an object as we write it.
//!
//! Only the values that differ from those of the last span with the same name are parsed. `rows.rs` decodes any other form.

use crate::syntax::json_cursor::JsonCursor;
use causet_traces::store::{Any, Part, Rows, StoreBuilder, Sym};

/// The attributes of a span with this name and kind.
pub(super) fn decode(text: &[u8], name: (Sym, i32), store: &mut StoreBuilder) -> Option<Rows> {
    if text.is_empty() {
        return Some(Rows::default());
    }

    let mut cursor = JsonCursor { text, at: 0 };
    cursor.took_text(b"{").then_some(())?;
    let mut progress = store.repeated.begin(b'"', name);
    loop {
        // Each part ends with a comma, or with the brace that ends the object.
        cursor.at += store.repeated.pass(&mut progress, &text[cursor.at..]);
        if text[cursor.at - 1] == b'}' {
            return (cursor.at == text.len()).then(|| store.finish_list(&progress, &text[1..]));
        }

        let start = cursor.at;
        let key = match store.repeated.head(&progress, &text[start..]) {
            Some(((key, _), head)) => {
                cursor.at += head;
                key
            }
            None => store.string_from_utf8(&cursor.string()?).filter(|_| cursor.took_text(b":"))?,
        };
        let head = [0, cursor.at - start];

        let value =
            if cursor.next() == b'[' { list(&mut cursor, key, store)? } else { scalar(&mut cursor, key, store)? };
        let has_more = cursor.has_more(b'}')?;
        (has_more || cursor.at == text.len()).then_some(())?;
        store.repeated.add(&mut progress, Part { attribute: (key, value.into()), length: cursor.at - start, head });
    }
}

#[inline]
fn scalar(cursor: &mut JsonCursor<'_>, key: Sym, store: &mut StoreBuilder) -> Option<Any> {
    match cursor.next() {
        b'"' => store.value_from_utf8(key, &cursor.string()?).map(Any::Str),
        b't' | b'f' => cursor.boolean().map(Any::Bool),
        _ => match cursor.number::<serde_json::Number>()? {
            number if number.is_f64() => number.as_f64().map(Any::Double),
            number => number.as_i64().map(Any::Int),
        },
    }
}

fn list(cursor: &mut JsonCursor<'_>, key: Sym, store: &mut StoreBuilder) -> Option<Any> {
    let mut items = Vec::new();
    cursor.list(|cursor| scalar(cursor, key, store).map(|item| items.push((Sym::EMPTY, item))))?;
    Some(Any::List(store.rows(&items)))
}
