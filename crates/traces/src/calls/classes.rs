//! Classes of spans: those that say the same, apart from ids, times and data.
//!
//! The spans of a class have the same resource, scope, name, kind and status, the same values of the attributes below, the same
//! server in their URL, and exceptions that escaped alike. So they have one outcome, route, peer and statement.

use super::conventions::PEERS;
use super::failure::{CONTRADICTION_KEY, UNDECIDED_KEY};
use super::protocols::CODE_KEYS;
use crate::semconv;
use crate::store::chunks::in_chunks;
use crate::store::classes::{Classes, Classifier};
use crate::store::{SpanKind, SpanStore, StoredSpan, Sym};
use foldhash::HashMap;
use std::hash::Hash;
use std::ops::Index;

/// The attributes that define a class, beside the response codes.
const CLASS_KEYS: &[&[&str]] = &[
    &[CONTRADICTION_KEY, UNDECIDED_KEY, "error", "error.type"],
    &["asgi.event.type", "celery.task_name", "graphql.operation.name", "http.route", "url.template"],
    &["rpc.method", "rpc.service", "db.query.summary", semconv::MCP_METHOD],
    semconv::MESSAGING_SYSTEM,
    semconv::HTTP_METHOD,
    semconv::URL_SCHEME,
    semconv::RPC_SYSTEM,
    semconv::DB_COLLECTION,
    semconv::DB_OPERATION,
    semconv::DB_STATEMENT,
    semconv::DB_SYSTEM,
    semconv::DESTINATION,
    semconv::MESSAGING_OPERATION,
];

/// These and [`PEERS`] count only for clients and producers. A server has its caller in them, with another port for each connection.
const PEER_KEYS: &[&[&str]] = &[semconv::REMOTE_ADDRESS, semconv::REMOTE_PORT];

impl SpanStore {
    /// The classes of the spans, computed once. O(spans).
    #[inline]
    pub fn classes(&self) -> &Classes {
        self.classes.get_or_init(|| classify(self))
    }
}

fn classify(store: &SpanStore) -> Classes {
    let attributes = store.attributes();
    let mut keys: Vec<Sym> = store.keys(&CLASS_KEYS.concat());
    keys.extend(CODE_KEYS.iter().flat_map(|(names, _)| store.keys(names)));
    let of_visits = attributes.projection(&keys);
    keys.extend(PEER_KEYS.iter().chain(&PEERS).flat_map(|names| store.keys(names)));
    let of_calls = attributes.projection(&keys);

    let exception = store.event_name("exception");
    let escaped = attributes.projection(store.key("exception.escaped").as_slice());

    Classifier::merge(in_chunks(store.len(), |spans| {
        let mut classifier = Classifier::default();
        let mut key = Vec::new();
        for span in spans.map(|at| store.span(at)) {
            key.clear();
            key.extend(span.shared_fields());
            if matches!(span.kind(), SpanKind::Client | SpanKind::Producer) {
                key.push(store.url_server(span).unwrap_or_default().index() as u32);
                of_calls.encode(span.attributes(), &mut key);
            } else {
                of_visits.encode(span.attributes(), &mut key);
            }
            for event in span.events().filter(|event| Some(event.name) == exception) {
                escaped.encode(event.attributes, &mut key);
            }
            classifier.add(span.index(), &key);
        }
        classifier
    }))
}

/// A value for each class, indexed by span.
pub struct PerClass<'a, T> {
    classes: &'a Classes,
    values: Vec<T>,
}

impl<T> Index<StoredSpan<'_>> for PerClass<'_, T> {
    type Output = T;

    #[inline]
    fn index(&self, span: StoredSpan<'_>) -> &T {
        &self.values[self.classes.of(span)]
    }
}

impl<T> PerClass<'_, T> {
    /// The values, by the number of their class.
    pub fn into_values(self) -> Vec<T> {
        self.values
    }
}

impl Classes {
    /// The number of classes.
    pub fn count(&self) -> usize {
        self.first.len()
    }

    /// The number of a span's class.
    #[inline]
    pub fn of(&self, span: StoredSpan<'_>) -> usize {
        self.by_span[span.index()] as usize
    }

    /// The first span of each class.
    pub fn firsts<'s>(&self, store: &'s SpanStore) -> impl Iterator<Item = StoredSpan<'s>> {
        self.first.iter().map(|first| store.span(*first as usize))
    }

    /// Asks a question of the first span of each class. A debug build checks that the last one has the same answer.
    #[track_caller]
    pub fn decide<'s, T: PartialEq>(
        &self,
        store: &'s SpanStore,
        mut question: impl FnMut(StoredSpan<'s>) -> T,
    ) -> PerClass<'_, T> {
        let values: Vec<T> = self.firsts(store).map(&mut question).collect();

        if cfg!(debug_assertions) {
            let mut last = self.first.clone();
            (0..).zip(&self.by_span).for_each(|(span, class)| last[*class as usize] = span);
            let agrees = last.iter().zip(&values).all(|(last, value)| question(store.span(*last as usize)) == *value);
            assert!(agrees, "the answer depends on more than the class of a span");
        }
        PerClass { classes: self, values }
    }

    /// The spans of the classes that pass a test, in order. O(classes) if there are none.
    #[track_caller]
    pub fn select<'s>(
        &self,
        store: &'s SpanStore,
        test: impl FnMut(StoredSpan<'s>) -> bool,
    ) -> impl Iterator<Item = StoredSpan<'s>> {
        let passes = self.decide(store, test).values;
        let classes = if passes.contains(&true) { &self.by_span[..] } else { &[] };
        classes.iter().enumerate().filter(move |(_, class)| passes[**class as usize]).map(|(at, _)| store.span(at))
    }

    /// Adds each span to the sum for the key of its class, if that has one. Keys are in order of first appearance.
    #[track_caller]
    pub fn collect<'s, K: Copy + Eq + Hash, C: Default>(
        &self,
        store: &'s SpanStore,
        key: impl FnMut(StoredSpan<'s>) -> Option<K>,
        add: impl FnMut(&mut C, StoredSpan<'s>),
    ) -> Vec<(K, C)> {
        self.collect_among(store.iter(), key, add)
    }

    /// Like [`Classes::collect`], for some spans in any order. A debug build checks the key of each span.
    #[track_caller]
    pub fn collect_among<'s, K: Copy + Eq + Hash, C: Default>(
        &self,
        spans: impl Iterator<Item = StoredSpan<'s>>,
        mut key: impl FnMut(StoredSpan<'s>) -> Option<K>,
        mut add: impl FnMut(&mut C, StoredSpan<'s>),
    ) -> Vec<(K, C)> {
        const UNSEEN: u32 = u32::MAX;
        const WITHOUT_KEY: u32 = u32::MAX - 1;

        let mut groups: Vec<(K, C)> = Vec::new();
        let mut by_key: HashMap<K, u32> = HashMap::default();
        let mut by_class = vec![UNSEEN; self.count()];
        for span in spans {
            let number = &mut by_class[self.of(span)];
            if *number == UNSEEN {
                *number = key(span).map_or(WITHOUT_KEY, |key| {
                    *by_key.entry(key).or_insert_with(|| {
                        groups.push((key, C::default()));
                        groups.len() as u32 - 1
                    })
                });
            }

            let group = groups.get_mut(*number as usize);
            debug_assert!(key(span) == group.as_ref().map(|group| group.0), "the key depends on more than the class");
            if let Some((_, sum)) = group {
                add(sum, span);
            }
        }
        groups
    }
}
