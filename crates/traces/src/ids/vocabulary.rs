//! Weighs the evidence that a name has ids, given the path segments of both sides of a comparison.

use super::{
    CONVINCING, ID_PLACEHOLDER, MIN_CODE_LENGTH, has_code, is_number, is_token, randomness, segments, template_where,
};
use foldhash::{HashMap, HashSet};
use std::collections::{BTreeMap, BTreeSet};

/// The evidence of one digit. It is also the most for a segment that people might well choose, such as `404`, `sha256` or `xlsx`.
const LABEL: f64 = 1.0;
/// So many digits at the end of a word may be a size or a standard, as in `sha256`.
const MAX_DIGITS_OF_LABEL: usize = 3;

/// A name, if each segment that may be an id is one.
pub(crate) struct Candidate<'a> {
    pub(crate) name: &'a str,
    pub(crate) template: String,
    pub(crate) format: Format<'a>,
    /// On the scale of [`randomness`].
    pub(crate) evidence: f64,
    /// Whether its own form leaves no doubt.
    pub(crate) is_certain: bool,
}

/// What the ids of one generator have in common.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Format<'a> {
    /// Such as `cus_` and `user`.
    stems: Vec<&'a str>,
    /// The length of what follows them. Numbers don't count, since they grow.
    length: usize,
}

/// The template of each name whose form leaves no doubt that it has ids, given the names of both sides of a comparison.
pub fn certain_templates<'a>(sides: &[BTreeSet<&'a str>; 2]) -> BTreeMap<&'a str, String> {
    let vocabulary = Vocabulary::of(sides);
    let candidates = sides[0].union(&sides[1]).filter_map(|name| vocabulary.candidate(name));
    candidates.filter(|candidate| candidate.is_certain).map(|candidate| (candidate.name, candidate.template)).collect()
}

/// The path segments of both sides.
pub(crate) struct Vocabulary<'a> {
    recurring: HashSet<&'a str>,
    /// How many distinct segments may begin with each stem.
    stems: HashMap<&'a str, usize>,
}

impl<'a> Vocabulary<'a> {
    /// Takes the names of each side.
    pub(crate) fn of(sides: &[BTreeSet<&'a str>; 2]) -> Self {
        let [base, head] = sides.each_ref().map(|names| HashSet::from_iter(names.iter().copied().flat_map(segments)));

        let mut stems = HashMap::default();
        for stem in base.union(&head).copied().flat_map(possible_stems) {
            *stems.entry(stem).or_default() += 1;
        }
        Self { recurring: &base & &head, stems }
    }

    /// `None` if no segment may be an id.
    pub(crate) fn candidate(&self, name: &'a str) -> Option<Candidate<'a>> {
        let template = template_where(name, |segment| self.may_be_id(segment))?.text;
        let ids = Vec::from_iter(segments(name).filter(|it| self.may_be_id(it)).map(|it| self.split(it)));
        let format = Format {
            stems: ids.iter().map(|id| id.stem).collect(),
            length: ids.iter().map(|id| id.tail()).filter(|tail| !is_number(tail)).map(str::len).sum(),
        };

        // If some segments have changed, the others say nothing about them.
        let has_changed = |id: &&Segment<'_>| !self.recurring.contains(id.text);
        let is_unchanged = !ids.iter().any(|id| has_changed(&id));
        let decisive = Vec::from_iter(ids.iter().filter(|id| is_unchanged || has_changed(id)));

        // One word makes it another route, but a small number beside a large one does not.
        let (numbers, others): (Vec<&Segment<'_>>, Vec<_>) = decisive.iter().partition(|id| is_number(id.text));
        let evidence = others.into_iter().map(Segment::evidence).reduce(f64::min);
        let evidence = evidence.or_else(|| numbers.into_iter().map(Segment::evidence).reduce(f64::max))?;

        Some(Candidate { name, template, format, evidence, is_certain: decisive.iter().all(|id| id.is_certain()) })
    }

    /// A number may recur by chance, and another id if it names a fixture.
    fn may_be_id(&self, segment: &str) -> bool {
        let is_new = !self.recurring.contains(segment);
        !segment.is_empty()
            && segment != ID_PLACEHOLDER
            && (is_new || is_number(segment) || self.split(segment).is_certain())
    }

    fn split<'s>(&self, text: &'s str) -> Segment<'s> {
        let is_shared = |stem: &&str| stem.is_empty() || self.stems.get(*stem).is_some_and(|&segments| segments > 1);
        Segment { text, stem: possible_stems(text).find(is_shared).unwrap_or_default() }
    }
}

/// What precedes the number at the end of a segment, and what precedes its last word.
fn possible_stems(segment: &str) -> impl Iterator<Item = &str> {
    let before_number = segment.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let before_word = segment.trim_end_matches(|letter: char| letter.is_ascii_alphanumeric());

    let stems = [Some(before_number), Some(before_word).filter(|stem| *stem != before_number)];
    stems.into_iter().flatten().filter(|stem| stem.len() < segment.len())
}

/// A path segment.
struct Segment<'a> {
    text: &'a str,
    /// The beginning that it shares with other segments, if any.
    stem: &'a str,
}

impl<'a> Segment<'a> {
    fn tail(&self) -> &'a str {
        &self.text[self.stem.len()..]
    }

    /// Whether it ends in a number that is attached to a word, as `v2` and `export2024` do.
    fn is_numbered_word(&self) -> bool {
        is_number(self.tail()) && self.stem.ends_with(char::is_alphabetic)
    }

    /// Each digit of a number makes it ten times less likely that a person chose it.
    fn evidence(&self) -> f64 {
        let tail = self.tail();
        if !is_number(tail) {
            return if tail.len() < MIN_CODE_LENGTH { randomness(tail).min(LABEL) } else { randomness(tail) };
        }

        let is_status = self.text.parse::<http::StatusCode>().is_ok_and(|status| status.canonical_reason().is_some());
        if is_status || self.is_numbered_word() && tail.len() <= MAX_DIGITS_OF_LABEL {
            LABEL
        } else {
            tail.len() as f64
        }
    }

    fn is_certain(&self) -> bool {
        // Lowercase letters alone may be a word of another language, and one number among them a name such as `sha256sums`.
        let tail = self.tail();
        let has_both_cases = tail.contains(char::is_lowercase) && tail.contains(char::is_uppercase);
        let has_form_of_id = is_number(tail) || has_both_cases || has_code(tail) || is_token(tail);
        has_form_of_id && !self.is_numbered_word() && self.evidence() > CONVINCING
    }
}
