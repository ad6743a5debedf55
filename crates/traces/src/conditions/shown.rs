//! The wider search for text of `--where` and the page: it finds whatever a report shows of a span.
//!
//! ```text
//! rooms-y7           the value of service.instance.id in the resource
//! 409                the number in http.response.status_code, but not the port 54091 or the id a409f
//! "cache miss"       the attribute of an event
//! "shop GET /cart"   the service with the operation, as lists print them
//! ```
//!
//! A value is searched as [`Privacy`] shows it, because a series of searches would reveal the rest. The gate does not use this
//! module: `text("…")` in `causet.toml` must keep selecting the spans that it selected when it was written.

use crate::calls::{Failures, Family};
use crate::ids::templates;
use crate::private::Privacy;
use crate::store::{Any, Rows, SpanStore, StoredSpan, Sym};
use causet_report::outcome::CallChange;
use foldhash::HashMap;

/// A report shows nothing that is nested deeper.
const MAX_DEPTH: usize = 3;

/// Adds the spans of which a report would show the text to `answers`, which is by span.
pub(super) fn add(store: &SpanStore, text: &str, privacy: &Privacy, answers: &mut [Option<bool>]) {
    // The stand-ins of this search must not use up the numbers of the report.
    let privacy = privacy.for_another_report();
    privacy.learn(store);
    let wanted = Wanted { text: text.to_lowercase(), privacy };

    // Only a text of several words can span a name and its work, which takes long to find.
    let is_phrase = text.contains([' ', '[']);
    let family = is_phrase.then(|| Family::new(store));
    let failures = is_phrase.then(|| Failures::new(store));

    let mut values = Values { wanted: &wanted, is_recorded: vec![None; store.strings().len()] };
    let mut by_resource = vec![None; store.resources().len()];
    let mut by_heading = HashMap::default();
    for span in store.iter() {
        if answers[span.index()] == Some(true) {
            continue;
        }

        let work = family.as_ref().map_or("", |family| family.works(store).label(span));
        let failure = failures.as_ref().filter(|_| span.has_failed());
        let is_found = *by_heading
            .entry((span.process(), span.name(), work))
            .or_insert_with(|| headings(span, work).iter().any(|heading| wanted.is_shown_in(heading)))
            || *by_resource[span.resource_id().index()]
                .get_or_insert_with(|| values.any(span, span.resource().attributes))
            || values.any(span, span.attributes())
            || span.events().any(|event| values.any(span, event.attributes))
            || failure.is_some_and(|failures| wanted.is_shown_in(&failures.reason(span)));
        if is_found {
            answers[span.index()] = Some(true);
        }
    }
}

/// The ways in which reports name a span.
fn headings(span: StoredSpan<'_>, work: &str) -> Vec<String> {
    let (service, name) = (span.service_text(), span.name_text());
    let process = span.store().text(span.process().1);

    let mut headings = vec![format!("{service} {name}")];
    headings.extend(templates(name).map(|template| format!("{service} {template}")));
    if !process.is_empty() {
        headings.extend([format!("{service}/{process} {name}"), format!("{service} on {process}")]);
    }
    if !work.is_empty() {
        headings.extend([format!("{service} {work}"), format!("{service} {}", CallChange::title_of(name, work))]);
    }
    headings
}

struct Wanted {
    /// In lower case.
    text: String,
    privacy: Privacy,
}

impl Wanted {
    /// Whether the text occurs, and neither begins nor ends inside of a word or a number.
    fn is_in(&self, other: &str) -> bool {
        let (text, other) = (self.text.as_bytes(), other.to_lowercase());
        let joins = |left: Option<&u8>, right: Option<&u8>| {
            left.is_some_and(u8::is_ascii_alphanumeric) && right.is_some_and(u8::is_ascii_alphanumeric)
        };
        other.match_indices(&self.text).any(|(at, _)| {
            let (before, rest) = other.as_bytes().split_at(at);
            !joins(before.last(), text.first()) && !joins(text.last(), rest.get(text.len()))
        })
    }

    /// The number in a stand-in such as `‹7›` is no part of the data.
    fn is_between_stand_ins(&self, shown: &str) -> bool {
        shown.split('‹').any(|part| self.is_in(part.split_once('›').map_or(part, |(_, after)| after)))
    }

    /// Whether the text is in an item that another one labels, as in `[backup, --password, hunter2]`.
    fn is_hidden_in_list(&self, store: &SpanStore, name: &str, rows: Rows) -> bool {
        let texts = store.attributes().pairs(rows).filter_map(|(_, item)| match item {
            Any::Str(text) => Some(store.text(text)),
            _ => None,
        });
        let recorded = Vec::from_iter(texts).join(", ");
        self.is_in(&recorded) && !self.is_between_stand_ins(&self.privacy.list(name, &recorded))
    }

    /// For a name or a sentence.
    fn is_shown_in(&self, recorded: &str) -> bool {
        self.is_in(recorded) && self.is_between_stand_ins(&self.privacy.text(recorded))
    }
}

/// Searches the values of attributes.
struct Values<'a> {
    wanted: &'a Wanted,
    /// By symbol: whether the recorded string has the text. Few have, and only those need to be concealed.
    is_recorded: Vec<Option<bool>>,
}

impl Values<'_> {
    fn any(&mut self, span: StoredSpan<'_>, rows: Rows) -> bool {
        let store = span.store();
        store.attributes().pairs(rows).any(|(key, value)| self.has(span, store.text(key), value, 0))
    }

    fn has(&mut self, span: StoredSpan<'_>, name: &str, value: Any, depth: usize) -> bool {
        let (store, Wanted { text, privacy }) = (span.store(), self.wanted);
        match value {
            Any::Str(sym) => {
                self.is_recorded(store, sym)
                    && self.wanted.is_between_stand_ins(&privacy.attribute(name, store.text(sym), Some(span)))
            }
            Any::Int(number) => text.parse() == Ok(number) && privacy.is_public(name),
            Any::Double(number) => text.parse() == Ok(number) && privacy.is_public(name),
            Any::Bool(flag) => text.parse() == Ok(flag) && privacy.is_public(name),
            Any::List(rows) if depth <= MAX_DEPTH => {
                store.attributes().pairs(rows).any(|(_, item)| self.has(span, name, item, depth + 1))
                    && !self.wanted.is_hidden_in_list(store, name, rows)
            }
            Any::Map(rows) if depth <= MAX_DEPTH && !privacy.hides(name) => store
                .attributes()
                .pairs(rows)
                .any(|(key, field)| self.has(span, &format!("{name}.{}", store.text(key)), field, depth + 1)),
            _ => false,
        }
    }

    fn is_recorded(&mut self, store: &SpanStore, sym: Sym) -> bool {
        let wanted = self.wanted;
        *self.is_recorded[sym.index()].get_or_insert_with(|| wanted.is_in(store.text(sym)))
    }
}
