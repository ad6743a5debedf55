//! Keeps private values out of reports.
//!
//! Analyses work on the recorded values, so that verdicts and fingerprints do not depend on what is shown. Values are replaced
//! on their way out:
//!
//! ```text
//! db.query.text     SELECT * FROM users WHERE name = 'ann'    SELECT * FROM users WHERE name = ‹1›
//! db.query.parameter.0                                 ann    ‹1›
//! url.full                  https://shop/reset?token=8f3a1    https://shop/reset?‹2›
//! exception.message              refused: password=hunter2    refused: password=‹3›
//! status                     bad credentials: ghp_R8x2…    bad credentials: ‹4›
//! ```
//!
//! A stand-in is a serial number. Unlike a hash, it says nothing about its value, so no guess can be tested against it; and
//! unlike a hash with a random key, it leaves reports reproducible.
//!
//! Code that shows an attribute asks [`Privacy::attribute`], and code that shows a value of a statement [`Privacy::stand_in`].
//! An analysis that puts a value into a sentence declares it as a [`Quotation`](causet_report::outcome::Quotation).
//! A finished report passes through [`Privacy::conceal`], and any other message through [`Privacy::message`].
//!
//! `sources` judges an attribute by its name, and `secrets` finds the credentials in any text. `operations` keeps counterexamples
//! proofs, and `masks` has the fixed placeholders of snapshots.

mod credentials;
mod labels;
mod logins;
mod masks;
mod operations;
mod quotes;
mod random;
mod report;
mod scan;
mod secrets;
mod sources;
mod tokens;
mod urls;

pub use masks::{masked_name, strictly_masked_name, without_secrets};
pub use secrets::{omitting, secret_around};
pub use urls::is_route_pattern;

use crate::ids::templates;
use crate::semconv;
use crate::statements::replace_values;
use crate::store::{Any, SpanStore, StoredSpan, Sym};
use foldhash::{HashMap, HashSet};
use globset::GlobSet;
use quotes::{Quote, Quotes};
use scan::Source;
use secrets::secrets_in;
use serde::{Deserialize, Serialize};
use sources::Exposure;
use std::collections::BTreeSet;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

/// A shorter value can't be told from the other words and numbers of a sentence.
const MIN_QUOTED_BYTES: usize = 6;
/// Of each cache. A server sees new names for weeks.
const MAX_CACHED: usize = 100_000;

/// What one report hides, and the stand-ins that it has used so far. The default hides private values.
#[derive(Default)]
pub struct Privacy {
    shows_values: bool,
    /// The names of further attributes to hide.
    configured: OnceLock<GlobSet>,
    /// By the hash of a value, since a body may be large.
    numbers: Mutex<HashMap<u64, usize>>,
    hasher: RandomState,
    learned: Mutex<Learned>,
    /// Most spans repeat the names and values of others, so each is examined once.
    attributes: Mutex<HashMap<String, AttributeRules>>,
    /// The hashes of texts that have no secret.
    harmless_texts: Mutex<HashSet<u64>>,
}

/// What [`Privacy::learn`] has found in spans. The workers of a cluster send it to their driver, which has no spans.
#[derive(Default, Serialize, Deserialize)]
pub struct Learned {
    has_spans: bool,
    quotes: Quotes,
    /// Words that look random, and are known to be the ids of instances, or keys and values of operations.
    ordinary_words: BTreeSet<String>,
}

/// What the name of an attribute says about its values.
#[derive(Clone, Copy)]
struct AttributeRules {
    exposure: Exposure,
    source: Source,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Privacy {
    /// With `shows_values`, nothing is hidden.
    pub fn new(shows_values: bool) -> Self {
        Self { shows_values, ..Self::default() }
    }

    /// The same rules, with stand-ins that begin at 1 again.
    #[must_use]
    pub fn for_another_report(&self) -> Self {
        Self { configured: self.configured.clone(), ..Self::new(self.shows_values) }
    }

    /// Whether the user has asked for the values.
    pub fn shows_values(&self) -> bool {
        self.shows_values
    }

    /// Also hides the attributes with these names. A run has one configuration, so only the first names count.
    pub fn hide_attributes(&self, names: &GlobSet) {
        if !names.is_empty() {
            self.configured.get_or_init(|| names.clone());
            lock(&self.attributes).clear();
        }
    }

    /// What a report shows for a private value: `‹7›`, or the value itself if the user has asked for it.
    pub fn stand_in(&self, value: &str) -> String {
        // Instrumentation that removes values leaves a question mark.
        if self.shows_values || matches!(value, "" | "?") {
            return value.to_owned();
        }

        let mut numbers = lock(&self.numbers);
        let next = numbers.len() + 1;
        format!("‹{}›", numbers.entry(self.hasher.hash_one(value)).or_insert(next))
    }

    /// What a report shows for a statement of a database system.
    pub fn statement(&self, text: &str, system: &str) -> String {
        if self.shows_values {
            return text.to_owned();
        }
        replace_values(text, system, |literal| self.stand_in(literal))
    }

    /// What a report shows for the value of an attribute. Without the span, which says what language a statement is in, all of a
    /// statement is hidden.
    pub fn attribute(&self, name: &str, value: &str, span: Option<StoredSpan<'_>>) -> String {
        match (self.exposure(name), span) {
            (Exposure::Public, _) => self.text_of(value, self.about(name).source),
            (Exposure::Url, _) => {
                // A JDBC URL has its password after a semicolon, and a servlet's path its session.
                let url = urls::conceal_url(value, &|part| self.stand_in(part));
                self.without_secrets(&url, Source::Prose)
            }
            (Exposure::Statement, Some(span)) => self.statement(value, database_system(span)),
            (Exposure::Statement | Exposure::Private, _) => self.stand_in(value),
        }
    }

    /// What a report shows for the items of a list, each of which is already concealed. One may be the label of the next, as in
    /// `[backup, --password, hunter2]`.
    pub fn list(&self, name: &str, items: &str) -> String {
        self.without_secrets(items, self.about(name).source)
    }

    /// Whether all of an attribute is hidden, with the keys of a map.
    pub fn hides(&self, name: &str) -> bool {
        self.exposure(name) == Exposure::Private
    }

    /// Whether no part of an attribute is hidden because of its name.
    pub fn is_public(&self, name: &str) -> bool {
        self.exposure(name) == Exposure::Public
    }

    fn exposure(&self, name: &str) -> Exposure {
        if self.shows_values { Exposure::Public } else { self.about(name).exposure }
    }

    /// Whether the user hides an attribute under any of its names.
    fn is_configured(&self, attribute: &str) -> bool {
        let Some(hidden) = self.configured.get() else { return false };

        // An older attribute may contain a newer one, as `http.target` contains `url.query`.
        semconv::names_of(attribute).iter().any(|name| hidden.is_match(name))
            || semconv::current_names(attribute).any(|name| hidden.is_match(name))
    }

    fn about(&self, attribute: &str) -> AttributeRules {
        let attribute = semconv::bare_key(attribute);
        let mut known = lock(&self.attributes);
        if let Some(rules) = known.get(attribute) {
            return *rules;
        }

        let source = if random::announces_id(attribute) { Source::Id } else { Source::Prose };
        let exposure = if self.is_configured(attribute) { Exposure::Private } else { Exposure::of(attribute) };
        let rules = AttributeRules { exposure, source };
        if known.len() < MAX_CACHED {
            known.insert(attribute.to_owned(), rules);
        }
        rules
    }

    /// What a report shows for a name or a sentence: no private parts of URLs, no credential, and nothing that
    /// [`Privacy::learn`] has found.
    pub fn text(&self, text: &str) -> String {
        self.text_of(text, Source::Prose)
    }

    /// What may be printed of an error or a note that quotes an input. The URLs in it keep their queries, since the user wrote them.
    pub fn message(&self, text: &str) -> String {
        self.without_secrets(text, Source::Prose)
    }

    fn text_of(&self, text: &str, source: Source) -> String {
        if self.shows_values {
            return text.to_owned();
        }

        let text = lock(&self.learned).quotes.replace(text, |quoted, quote| match quote {
            Quote::Statement { system } => self.statement(quoted, system),
            Quote::Value | Quote::Secret(_) => self.stand_in(quoted),
        });
        let text = urls::conceal_urls_in(&text, &|part| self.stand_in(part));
        self.without_secrets(&text, source)
    }

    fn without_secrets(&self, text: &str, source: Source) -> String {
        let hash = self.hasher.hash_one((text, source));
        if self.shows_values || lock(&self.harmless_texts).contains(&hash) {
            return text.to_owned();
        }

        let mut secrets = secrets_in(text, source);
        if secrets.is_empty() {
            let mut harmless = lock(&self.harmless_texts);
            if harmless.len() >= MAX_CACHED {
                harmless.clear();
            }
            harmless.insert(hash);
            return text.to_owned();
        }

        let learned = lock(&self.learned);
        secrets.retain(|secret| !secret.is_guess || !learned.ordinary_words.contains(&text[secret.value.clone()]));
        secrets::replace(text, &secrets, |secret| self.stand_in(&text[secret.value.clone()]))
    }

    /// Finds the private texts of a store that analyses may put into their sentences. O(spans), and O(attributes) if further
    /// attributes are hidden.
    pub fn learn(&self, store: &SpanStore) {
        if !self.shows_values && !store.is_empty() {
            lock(&self.learned).has_spans = true;
            self.learn_instances(store);
            self.learn_names(store);
            self.learn_configured_values(store);
        }
    }

    /// Gives away what [`Privacy::learn`] has found. The stand-ins stay.
    pub fn take_learned(&self) -> Learned {
        std::mem::take(&mut lock(&self.learned))
    }

    /// Adds what was found in other spans.
    pub fn add_learned(&self, other: Learned) {
        let mut learned = lock(&self.learned);
        learned.has_spans |= other.has_spans;
        learned.quotes.merge(other.quotes);
        learned.ordinary_words.extend(other.ordinary_words);
    }

    /// Sentences name an instance without saying that this is an id.
    fn learn_instances(&self, store: &SpanStore) {
        let mut seen = HashSet::default();
        for (key, value) in store.resources().iter().flat_map(|resource| store.attributes().pairs(resource.attributes))
        {
            if let Any::Str(value) = value
                && seen.insert((key, value))
                && self.about(store.text(key)).source == Source::Id
                && self.is_public(store.text(key))
            {
                let id = store.text(value);
                let words = random::random_words(id).into_iter().map(|word| id[word].to_owned());
                lock(&self.learned).ordinary_words.extend(words);
            }
        }
    }

    /// Some instrumentation names a span after its statement, or after the beginning of it.
    fn learn_names(&self, store: &SpanStore) {
        let keys: Vec<Sym> = store.keys(semconv::DB_STATEMENT);
        if keys.is_empty() {
            return;
        }

        let mut seen = HashSet::default();
        let has_statement = store.attributes().projection(&keys);
        for span in store.iter().filter(|span| has_statement.has_any(span.attributes())) {
            if seen.contains(&span.name()) {
                continue;
            }
            let Some(Any::Str(statement)) = keys.iter().find_map(|key| span.attribute(*key)) else { continue };
            seen.insert(span.name());

            let Some(quoted) = quoted_statement(span.name_text(), store.text(statement)) else { continue };
            let system = database_system(span);
            if replace_values(quoted, system, |_| "?".to_owned()) != quoted {
                let repaired: Vec<String> = templates(quoted).collect();
                for text in repaired.iter().map(String::as_str).chain([quoted]) {
                    lock(&self.learned).quotes.insert(text, Quote::Statement { system: system.to_owned() });
                }
                // Errors quote names with escapes, which would mislead the tokenizer.
                lock(&self.learned).quotes.insert(&quoted.escape_debug().to_string(), Quote::Value);
            }
        }
    }

    /// The user may hide what analyses name, such as hosts and the messages of exceptions.
    fn learn_configured_values(&self, store: &SpanStore) {
        if self.configured.get().is_none() {
            return;
        }
        let of_resources = store.resources().iter().map(|resource| resource.attributes);
        let of_events = store.iter().flat_map(|span| span.events().map(|event| event.attributes));
        let rows = of_resources.chain(store.iter().map(StoredSpan::attributes)).chain(of_events);

        let mut is_hidden = HashMap::default();
        let quotes = &mut lock(&self.learned).quotes;
        for (key, value) in rows.flat_map(|rows| store.attributes().pairs(rows)) {
            if let Any::Str(value) = value
                && *is_hidden.entry(key).or_insert_with(|| self.is_configured(store.text(key)))
            {
                // Of an error with several lines, a finding quotes one.
                let lines = store.text(value).lines().map(str::trim);
                lines.filter(|line| line.len() >= MIN_QUOTED_BYTES).for_each(|line| quotes.insert(line, Quote::Value));
            }
        }
    }
}

/// The end of a span's name, from where it has the first two words of its statement.
fn quoted_statement<'a>(name: &'a str, statement: &str) -> Option<&'a str> {
    let mut words = statement.split_whitespace();
    let (first, second) = (words.next()?, words.next().unwrap_or_default());
    let quoted = &name[name.find(first)?..];

    // The name may be cut inside of the second word.
    let named = quoted.split_whitespace().nth(1).unwrap_or_default().trim_end_matches(['.', '…']);
    second.starts_with(named).then_some(quoted)
}

fn database_system(span: StoredSpan<'_>) -> &str {
    let store = span.store();
    let mut pairs = store.attributes().pairs(span.attributes());
    match pairs.find(|(key, _)| semconv::DB_SYSTEM.contains(&store.text(*key)) || store.text(*key) == "db.type") {
        Some((_, Any::Str(system))) => store.text(system),
        _ => "",
    }
}

/// `request_body` for `requestBody`.
fn in_snake_case(name: &str) -> String {
    let mut separated = String::with_capacity(name.len());
    let mut follows_lower_case = false;
    for letter in name.chars() {
        if follows_lower_case && letter.is_ascii_uppercase() {
            separated.push('_');
        }
        follows_lower_case = letter.is_ascii_lowercase();
        separated.push(letter.to_ascii_lowercase());
    }
    separated
}
