//! The ids that only a comparison reveals: constants recur from run to run, and generated ids do not.
//!
//! ```text
//! base               head
//! /orders/17         /orders/58         both become /orders/{id}
//! /carts/kqmzbade    /carts/xwpltona    both become /carts/{id}
//! /carts/k3xq9mzt    /carts/k3xq9mzt, p7wd2hav    all become /carts/{id}
//! /carts/checkout    /carts/download    stay: both read like words
//! /status/200        /status/500        stay: both are HTTP statuses
//! /shards/1          /shards/1, 2       stay: a small number that replaces nothing may be a new shard
//! ```
//!
//! Each name that only one side has is a [`Candidate`], with some evidence that its segments are ids. Candidates that replace each
//! other add up their evidence, and if that is wrong, a renamed route is compared with its predecessor. A candidate that replaces
//! nothing must convince alone, because a mistake would hide a new or vanished call.

use super::names::MANY_NAMES;
use crate::ids::{self, CONVINCING, ID_PLACEHOLDER, IdStyles, randomness};
use foldhash::{HashMap, HashSet};
use std::collections::{BTreeMap, BTreeSet};

/// The names of the base, and those of the head.
type Sides<'a> = [BTreeSet<&'a str>; 2];

/// The template of each name with a regenerated id.
pub(super) fn templates(sides: &Sides<'_>) -> BTreeMap<String, String> {
    let vocabulary = Vocabulary::of(sides);
    let mut routes: BTreeMap<String, Route<'_>> = BTreeMap::new();
    let mut layouts = BTreeSet::new();
    for side in 0..2 {
        for &name in sides[side].difference(&sides[1 - side]) {
            let layout = Vec::from_iter(ids::segments(name).map(|segment| vocabulary.may_be_id(segment)));
            if let Some(template) = template(name, &layout) {
                routes.entry(template).or_default().unmatched[side].push(vocabulary.candidate(name, &layout));
                layouts.insert(layout);
            }
        }
    }

    for &name in sides[0].intersection(&sides[1]) {
        let length = ids::segments(name).count();
        for layout in layouts.iter().filter(|layout| layout.len() == length) {
            if let Some(route) = template(name, layout).and_then(|template| routes.get_mut(&template)) {
                route.recurring.push(vocabulary.candidate(name, layout));
            }
        }
    }

    let mut templates = BTreeMap::new();
    for (template, route) in routes {
        templates.extend(route.names_with_ids().into_iter().map(|name| (name.to_owned(), template.clone())));
    }
    templates
}

/// `layout` says which segments are ids.
fn template(name: &str, layout: &[bool]) -> Option<String> {
    let template = ids::template_where(name, |position, _| layout[position])?.text;

    // A name with more words than a method and a path may be a statement, which redaction knows only by these templates.
    let is_request = name.split(' ').nth(2).is_none();
    (is_request || template == name || ids::templates(name).any(|known| known == template)).then_some(template)
}

/// The names that may belong to one template.
#[derive(Default)]
struct Route<'a> {
    /// Those that only the base has, and those that only the head has.
    unmatched: [Vec<Candidate<'a>>; 2],
    recurring: Vec<Candidate<'a>>,
}

impl<'a> Route<'a> {
    fn names_with_ids(mut self) -> Vec<&'a str> {
        let mut ids = self.take_replaced(|candidate| Some(candidate.format.clone()));
        ids.extend(self.take_replaced(|candidate| candidate.is_convincing().then_some(())));
        if self.unmatched.iter().all(|side| side.len() >= MANY_NAMES) {
            ids.extend(self.unmatched.iter_mut().flat_map(std::mem::take));
        }

        // Recurring names can be compared as they are. They are merged only if an added id has no other counterpart.
        let counterparts = if ids.is_empty() { &self.recurring } else { &ids };
        let counterparts = Vec::from_iter(counterparts.iter().filter(|candidate| candidate.evidence > 0.0));
        let added = Vec::from_iter(self.unmatched.iter().flatten().filter(|candidate| candidate.is_convincing()));

        let merged = [resembling(&added, &counterparts), resembling(&counterparts, &added)].concat();
        ids.iter().chain(merged).map(|candidate| candidate.name).collect()
    }

    /// Removes the ids that have replaced others of their kind.
    fn take_replaced<Kind: Ord>(&mut self, kind: impl Fn(&Candidate<'a>) -> Option<Kind>) -> Vec<Candidate<'a>> {
        let mut kinds: BTreeMap<Kind, [Vec<&Candidate<'a>>; 2]> = BTreeMap::new();
        for (side, candidates) in self.unmatched.iter().enumerate() {
            for candidate in candidates {
                if let Some(kind) = kind(candidate) {
                    kinds.entry(kind).or_default()[side].push(candidate);
                }
            }
        }

        let mut replaced = HashSet::default();
        for mut sides in kinds.into_values() {
            // The same tests generate as many ids in each run. Then one that reads like a word does so by chance.
            if sides[0].len() != sides[1].len() {
                sides.iter_mut().for_each(|side| side.retain(|candidate| !candidate.reads_like_word()));
            }

            let evidence: f64 = sides.iter().flatten().map(|candidate| candidate.evidence).sum();
            if evidence > CONVINCING && sides.iter().all(|side| !side.is_empty()) {
                replaced.extend(sides.iter().flatten().map(|candidate| candidate.name));
            }
        }

        let sides = self.unmatched.iter_mut();
        sides.flat_map(|side| side.extract_if(.., |candidate| replaced.contains(candidate.name))).collect()
    }
}

/// The candidates that may come from the same generator as one of the `others`. Ids without padding vary a little in length.
fn resembling<'c, 'a>(candidates: &[&'c Candidate<'a>], others: &[&Candidate<'a>]) -> Vec<&'c Candidate<'a>> {
    let formats = BTreeSet::from_iter(others.iter().map(|other| &other.format));
    let is_near =
        |own: &Format<'_>| formats.iter().any(|it| it.stems == own.stems && it.length.abs_diff(own.length) <= 1);
    candidates.iter().copied().filter(|candidate| is_near(&candidate.format)).collect()
}

/// A name, if some of its segments are taken for ids.
struct Candidate<'a> {
    name: &'a str,
    format: Format<'a>,
    /// On the scale of [`randomness`].
    evidence: f64,
}

impl Candidate<'_> {
    fn is_convincing(&self) -> bool {
        self.evidence > CONVINCING
    }

    fn reads_like_word(&self) -> bool {
        self.format.length > 0 && self.evidence <= 0.0
    }
}

/// What the ids of one generator have in common.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Format<'a> {
    /// Such as `cus_` and `user`.
    stems: Vec<&'a str>,
    /// The length of what follows them. Numbers don't count, since they grow.
    length: usize,
}

/// The path segments of both sides.
struct Vocabulary<'a> {
    recurring: HashSet<&'a str>,
    /// How many distinct segments may begin with each stem.
    stems: HashMap<&'a str, usize>,
}

impl<'a> Vocabulary<'a> {
    fn of(sides: &Sides<'a>) -> Self {
        let [base, head] =
            sides.each_ref().map(|names| HashSet::from_iter(names.iter().copied().flat_map(ids::segments)));

        let mut stems = HashMap::default();
        for stem in base.union(&head).copied().flat_map(possible_stems) {
            *stems.entry(stem).or_default() += 1;
        }
        Self { recurring: &base & &head, stems }
    }

    /// A number may recur by chance, and a random id if it names a fixture.
    fn may_be_id(&self, segment: &str) -> bool {
        let is_regenerated = !segment.is_empty() && ids::is_plain(segment) && !self.recurring.contains(segment);
        is_regenerated || segment == ID_PLACEHOLDER || IdStyles::Any.include(segment)
    }

    fn candidate(&self, name: &'a str, layout: &[bool]) -> Candidate<'a> {
        let mut format = Format::default();
        let (mut numbers, mut texts) = (Vec::new(), Vec::new());
        for (segment, _) in ids::segments(name).zip(layout).filter(|(_, is_id)| **is_id) {
            let is_shared = |stem: &&str| stem.is_empty() || self.stems.get(stem).is_some_and(|&segments| segments > 1);
            let stem = possible_stems(segment).find(is_shared).unwrap_or_default();
            format.stems.push(stem);

            match &segment[stem.len()..] {
                ID_PLACEHOLDER => numbers.push(f64::INFINITY),
                number if ids::is_number(number) => numbers.push(evidence_of_number(stem, number)),
                text => {
                    format.length += text.len();
                    texts.push(if ids::is_plain(text) { randomness(text) } else { f64::NEG_INFINITY });
                }
            }
        }

        // One word makes it another route, but a version beside a long number does not.
        let evidence = texts.into_iter().reduce(f64::min).or(numbers.into_iter().reduce(f64::max));
        Candidate { name, format, evidence: evidence.unwrap_or_default() }
    }
}

/// What precedes the number at the end of a segment, and what precedes its last word.
fn possible_stems(segment: &str) -> impl Iterator<Item = &str> {
    let before_number = segment.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let before_word = segment.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric());

    let stems = [before_number, before_word].into_iter().take(if before_number == before_word { 1 } else { 2 });
    stems.filter(|stem| stem.len() < segment.len())
}

/// Each digit makes it ten times less likely that a person chose the number.
fn evidence_of_number(stem: &str, number: &str) -> f64 {
    let is_status = number.parse::<http::StatusCode>().is_ok_and(|status| status.canonical_reason().is_some());
    match number.len() as f64 {
        _ if stem.is_empty() && is_status => 0.0,
        // People do attach such numbers to words: `v2`, `sha256`, `export2024`.
        digits if stem.ends_with(char::is_alphabetic) => (digits - CONVINCING).max(1.0),
        digits => digits,
    }
}
