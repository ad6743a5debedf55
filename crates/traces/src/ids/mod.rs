//! Recognizes the ids in names such as `GET /orders/17`.
//!
//! The form of a word only suggests that it is an id, and the cost of a mistake depends on the use. So one description of a word,
//! its `WordForm`, is read with three degrees of caution:
//!
//! | use | replaces | because |
//! |---|---|---|
//! | grouping operations: [`template`] | numbers and hexadecimal ids; random ones only if they vary | merging two routes hides a regression |
//! | snapshots: [`without_id_words`] | also long words with several digits, anywhere in a name | a name must be stable, even if it occurs once |
//! | redaction: [`is_token`], [`has_code`] | whatever may be random | a missed token leaks |
//!
//! Snapshots, baselines and fingerprints contain the resulting names, so a change to a rule invalidates stored files.
//!
//! A comparison also knows which segments recur. Its `Vocabulary` weighs the others by their `randomness`.

mod randomness;
mod vocabulary;

pub(crate) use randomness::CONVINCING;
use randomness::randomness;
pub use vocabulary::certain_templates;
pub(crate) use vocabulary::{Candidate, Format, Vocabulary};

/// What stands for an id in a name.
pub const ID_PLACEHOLDER: &str = "{id}";

/// How many names must differ only in a short segment to suggest that it is an id. A few may be regions or algorithms.
pub const SEVERAL_NAMES: usize = 8;
/// So many names that differ only in one segment are too many for versions, shards or routes.
pub(crate) const MANY_NAMES: usize = 32;

/// The length of a one-time code.
const MIN_CODE_LENGTH: usize = 6;
/// Longer than `sha256` and `base64`.
const MIN_SERIAL_LENGTH: usize = 8;
/// From this length on, a mix of letters and digits is a token.
const MIN_TOKEN_LENGTH: usize = 16;
/// Longer than the words of a path, even if several are written as one.
const MIN_UNBROKEN_LENGTH: usize = 24;
/// Snapshots match a UUID by its length, unlike [`is_uuid`], and their stored names depend on that.
const UUID_LENGTH: usize = 36;
/// Arguments of `changes_every`: the first may include camel case, and the second excludes it.
const MAX_TOKEN_RUN: usize = 5;
const MAX_RANDOM_RUN: usize = 3;

/// The characters of a run of ASCII letters and digits.
#[derive(Clone, Copy)]
struct WordForm {
    length: usize,
    digits: usize,
    lowercase: usize,
    /// How often a letter follows a digit, or a digit follows a letter.
    alternations: usize,
    is_hexadecimal: bool,
}

impl WordForm {
    fn of(word: &str) -> Self {
        let pairs = word.as_bytes().windows(2);
        Self {
            length: word.len(),
            digits: word.bytes().filter(u8::is_ascii_digit).count(),
            lowercase: word.bytes().filter(u8::is_ascii_lowercase).count(),
            alternations: pairs.filter(|pair| pair[0].is_ascii_digit() != pair[1].is_ascii_digit()).count(),
            is_hexadecimal: is_hexadecimal(word),
        }
    }

    /// Like `inv20240117` or `deadbeef`.
    fn is_serial(self) -> bool {
        self.length >= MIN_SERIAL_LENGTH && (self.digits > 2 || self.is_hexadecimal)
    }

    /// Like `K7QX2M`, and unlike `v1alpha1`.
    fn is_code(self) -> bool {
        let is_mixed = self.alternations > 3 || self.alternations > 0 && (self.is_hexadecimal || self.lowercase == 0);
        self.length >= MIN_CODE_LENGTH && is_mixed
    }

    /// Very long, and not in camel case.
    fn is_unbroken(self) -> bool {
        self.length >= MIN_UNBROKEN_LENGTH && (self.lowercase == 0 || self.lowercase + self.digits == self.length)
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_ascii_alphanumeric())
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Allows the hyphens of a UUID.
fn is_hexadecimal(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-')
}

/// Whether a segment changes between lowercase letters, capitals and digits at least once in so many characters. Base62 does
/// so about every second character, and camel case once for each word.
fn changes_every(characters: usize, segment: &str) -> bool {
    let changes = segment.as_bytes().windows(2).filter(|pair| {
        let is_inside_word = pair[0].is_ascii_alphabetic() && pair[1].is_ascii_lowercase();
        let is_alike = pair.iter().all(u8::is_ascii_uppercase) || pair.iter().all(u8::is_ascii_digit);
        pair.iter().all(u8::is_ascii_alphanumeric) && !is_inside_word && !is_alike
    });
    changes.count() * characters >= segment.len()
}

/// Whether a path segment has the groups of a UUID.
pub fn is_uuid(segment: &str) -> bool {
    segment.split('-').map(str::len).eq([8, 4, 4, 4, 12])
}

/// Whether a path segment is long, and may be random.
pub fn is_token(segment: &str) -> bool {
    words(segment).map(WordForm::of).any(|word| word.length >= MIN_TOKEN_LENGTH && word.alternations > 0)
        || segment.len() >= MIN_TOKEN_LENGTH && changes_every(MAX_TOKEN_RUN, segment)
}

/// Whether a segment that is too short or too plain for [`is_token`] may be random all the same.
pub fn has_code(segment: &str) -> bool {
    words(segment).map(WordForm::of).any(|word| word.is_code() || word.is_unbroken())
}

/// Whether a text is a number that is long enough for a one-time code.
pub fn is_numeric_code(text: &str) -> bool {
    text.len() >= MIN_CODE_LENGTH && is_number(text)
}

/// Which path segments count as ids.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IdStyles {
    /// Numbers, UUIDs and long hexadecimal numbers.
    Numeric,
    /// Also ULIDs, Nano IDs and other random-looking segments, any one of which may be a constant.
    Any,
    /// Also segments that are merely unlike words, as many short ids are by chance. This form alone justifies no repair.
    Possible,
}

impl IdStyles {
    fn include(self, segment: &str) -> bool {
        let is_numeric = is_number(segment) || segment.len() >= MIN_TOKEN_LENGTH && is_hexadecimal(segment);
        match self {
            Self::Numeric => is_numeric,
            Self::Any => is_numeric || looks_random(segment),
            Self::Possible => is_numeric || looks_random(segment) || is_unlike_words(segment),
        }
    }
}

/// Other punctuation marks a file, a host or a package.
fn is_plain(segment: &str) -> bool {
    segment.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_=".contains(&byte))
}

fn looks_random(segment: &str) -> bool {
    let mut forms = words(segment).map(WordForm::of);
    let is_long_mix = || segment.len() >= MIN_TOKEN_LENGTH && changes_every(MAX_RANDOM_RUN, segment);
    is_plain(segment) && (forms.any(|word| word.is_code() || word.is_serial()) || is_long_mix())
}

/// Like `kqmzbade` or `user-17`.
fn is_unlike_words(segment: &str) -> bool {
    let is_random = segment.len() >= MIN_CODE_LENGTH && randomness(segment) > CONVINCING;
    is_plain(segment) && (is_random || words(segment).last().is_some_and(is_number))
}

/// The path segments of a name.
fn segments(name: &str) -> impl Iterator<Item = &str> {
    name.split('/').skip(1).map(|part| split_segment(part).0)
}

/// Splits what follows a slash into a path segment and the text after the path.
fn split_segment(part: &str) -> (&str, &str) {
    part.split_at(part.find([' ', '?']).unwrap_or(part.len()))
}

/// The words of a name that are too long and too mixed for a region or an algorithm, as a ULID is.
pub(crate) fn long_codes(name: &str) -> Vec<&str> {
    words(name).filter(|word| word.len() >= MIN_TOKEN_LENGTH && WordForm::of(word).is_code()).collect()
}

/// A name with placeholders for its ids.
pub struct NameTemplate {
    /// Such as `GET /orders/{id}`.
    pub text: String,
    /// The length of the longest id.
    pub id_length: usize,
}

/// Replaces each path segment that is an id; `None` if the name has none.
pub fn template(name: &str, styles: IdStyles) -> Option<NameTemplate> {
    template_where(name, |segment| styles.include(segment))
}

fn template_where(name: &str, mut is_id: impl FnMut(&str) -> bool) -> Option<NameTemplate> {
    let (start, path) = name.split_once('/')?;
    let mut template = NameTemplate { text: start.to_owned(), id_length: 0 };
    for part in path.split('/') {
        let (mut segment, rest) = split_segment(part);
        if is_id(segment) {
            template.id_length = template.id_length.max(segment.len());
            segment = ID_PLACEHOLDER;
        }
        template.text.extend(["/", segment, rest]);
    }
    (template.id_length > 0).then_some(template)
}

/// The templates that the form of a name suggests, the most general one first. Only a comparison may give it another one.
pub fn templates(name: &str) -> impl Iterator<Item = String> {
    [IdStyles::Possible, IdStyles::Any, IdStyles::Numeric]
        .into_iter()
        .filter_map(move |styles| Some(template(name, styles)?.text))
}

/// The templates in which any one segment is an id, as an email address or the slug of an article may be.
pub fn templates_of_each_segment(name: &str) -> impl Iterator<Item = String> {
    (0..segments(name).count()).filter_map(|id| {
        let mut positions = 0..;
        Some(template_where(name, |_| positions.next() == Some(id))?.text)
    })
}

/// The template of a name that is judged alone, or else the name.
pub fn without_numeric_ids(name: &str) -> String {
    template(name, IdStyles::Numeric).map_or_else(|| name.to_owned(), |template| template.text)
}

/// A name without the query of a URL, and with a placeholder for each UUID, number and long word with digits.
pub fn without_id_words(name: &str) -> String {
    let mut rest = name.split_once('?').filter(|(_, query)| query.contains('=')).map_or(name, |(path, _)| path);
    let mut masked = String::new();
    while let Some(start) = rest.find(|letter: char| letter.is_ascii_alphanumeric()) {
        masked += &rest[..start];
        rest = &rest[start..];

        let uuid = rest.get(..UUID_LENGTH).filter(|text| is_hexadecimal(text));
        let word = uuid.or_else(|| words(rest).next()).unwrap_or(rest);
        let is_id = uuid.is_some() || is_number(word) || WordForm::of(word).is_serial();
        masked += if is_id { ID_PLACEHOLDER } else { word };
        rest = &rest[word.len()..];
    }
    masked + rest
}
