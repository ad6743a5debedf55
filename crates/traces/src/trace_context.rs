//! W3C Trace Context: the headers that propagate the calling span with a request or a message.
//!
//! Implements `traceparent` and `tracestate` of the recommendations Level 1 (2021) and Level 2 (2024). Level 2 adds a
//! `traceparent` flag for random trace ids and allows more keys in `tracestate`. Parsing is strict and rejects
//! everything that the recommendation forbids. A malformed `traceparent` starts a new trace; a malformed `tracestate`
//! is dropped, and the trace continues.
//!
//! Used by messages between simulated nodes, by the trace readers to validate ids, by the store to parse the
//! `tracestate` of spans and links, and by commands that accept a `traceparent` as the name of a span.

use std::fmt;

/// A parsed `traceparent`: identifies the calling span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TraceParent {
    /// Never 0.
    pub trace_id: u128,
    /// Never 0.
    pub parent_id: u64,
    /// The flags.
    pub flags: Flags,
}

/// The flags of a `traceparent` that this version defines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Flags(pub u8);

impl Flags {
    /// The caller may have recorded the trace.
    pub const SAMPLED: Self = Self(1);
    /// Level 2: at least the seven rightmost bytes of the trace id are random.
    pub const RANDOM: Self = Self(2);

    /// Whether all given flags are set.
    pub fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }
}

/// Length of a version 00 `traceparent`, in bytes.
pub const TRACEPARENT: usize = 55;

/// Why a header is malformed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MalformedHeader {
    /// Not of the form `00-…-…-00`; holds the offset of the first wrong byte.
    Form(usize),
    /// Version ff is forbidden.
    Version,
    /// The trace id or parent id is all zeros.
    Zero,
    /// Malformed key in `tracestate`; holds the position of the member, from 1.
    Key(usize),
    /// Malformed value in `tracestate`; holds the position of the member, from 1.
    Value(usize),
    /// Repeated key in `tracestate`; holds the position of the later member, from 1.
    Duplicate(usize),
    /// More than 32 members.
    Members,
}

impl fmt::Display for MalformedHeader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Form(at) => {
                write!(f, "byte {at}: expected 00-<32 lower-case hex>-<16 lower-case hex>-<2 lower-case hex>")
            }
            Self::Version => f.write_str("version ff is forbidden"),
            Self::Zero => f.write_str("all zeroes, which is invalid"),
            Self::Key(member) => write!(f, "member {member}: not a valid key"),
            Self::Value(member) => write!(f, "member {member}: not a valid value"),
            Self::Duplicate(member) => write!(f, "member {member}: the key of an earlier member"),
            Self::Members => write!(f, "more than {MOST_MEMBERS} members"),
        }
    }
}

impl std::error::Error for MalformedHeader {}

impl TraceParent {
    /// Parses a header's value and ignores surrounding spaces and tabs. For later versions, parses the fields that
    /// version 00 defines.
    ///
    /// # Errors
    /// When the header is malformed; the receiver must then start a new trace.
    pub fn parse(text: &str) -> Result<Self, MalformedHeader> {
        let text = text.trim_matches([' ', '\t']).as_bytes();
        let version = field::<2>(text, 0)?;
        if version == 0xff {
            return Err(MalformedHeader::Version);
        }
        let dash = |at: usize| if text.get(at) == Some(&b'-') { Ok(()) } else { Err(MalformedHeader::Form(at)) };
        dash(2)?;
        let trace_id = field::<32>(text, 3)?;
        dash(35)?;
        let parent_id = field::<16>(text, 36)? as u64;
        dash(52)?;
        let flags = field::<2>(text, 53)? as u8;
        if text.len() > TRACEPARENT {
            // Later versions may only append fields.
            if version == 0 {
                return Err(MalformedHeader::Form(TRACEPARENT));
            }
            dash(TRACEPARENT)?;
        }
        not_zero(trace_id.to_be_bytes())?;
        not_zero(parent_id.to_be_bytes())?;
        // Unknown flags must not be propagated.
        Ok(Self { trace_id, parent_id, flags: Flags(flags & (Flags::SAMPLED.0 | Flags::RANDOM.0)) })
    }

    /// The header's value, in version 00 format.
    pub fn format(&self) -> [u8; TRACEPARENT] {
        let mut text = [b'-'; TRACEPARENT];
        text[..2].copy_from_slice(b"00");
        put(&mut text[3..35], &self.trace_id.to_be_bytes());
        put(&mut text[36..52], &self.parent_id.to_be_bytes());
        put(&mut text[53..], &[self.flags.0]);
        text
    }
}

impl fmt::Display for TraceParent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(std::str::from_utf8(&self.format()).map_err(|_| fmt::Error)?)
    }
}

/// Checks an id; the recommendation forbids ids that are all zeros.
///
/// # Errors
/// [`MalformedHeader::Zero`].
pub fn not_zero<const BYTES: usize>(id: [u8; BYTES]) -> Result<[u8; BYTES], MalformedHeader> {
    if id == [0; BYTES] { Err(MalformedHeader::Zero) } else { Ok(id) }
}

const DIGITS: &[u8; 16] = b"0123456789abcdef";

fn put(text: &mut [u8], bytes: &[u8]) {
    for (pair, byte) in text.as_chunks_mut::<2>().0.iter_mut().zip(bytes) {
        pair[0] = DIGITS[usize::from(byte >> 4)];
        pair[1] = DIGITS[usize::from(byte & 15)];
    }
}

/// Parses a fixed number of lowercase hexadecimal digits.
fn field<const LENGTH: usize>(text: &[u8], at: usize) -> Result<u128, MalformedHeader> {
    let mut number = 0;
    for place in at..at + LENGTH {
        let digit = match text.get(place) {
            Some(digit @ b'0'..=b'9') => digit - b'0',
            Some(digit @ b'a'..=b'f') => digit - b'a' + 10,
            _ => return Err(MalformedHeader::Form(place)),
        };
        number = number << 4 | u128::from(digit);
    }
    Ok(number)
}

/// Maximum number of `tracestate` members.
pub const MOST_MEMBERS: usize = 32;
/// Number of `tracestate` characters that a propagator must always pass on.
pub const PASSED_ON: usize = 512;
/// Members longer than this are dropped first when `tracestate` is too long.
const LONG_MEMBER: usize = 128;
const LONGEST_KEY: usize = 256;
const LONGEST_VALUE: usize = 256;

/// The recommendation whose grammar applies to the keys of `tracestate`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum KeyRules {
    /// A key begins with a letter, or has the form `tenant@system` with at most 14 characters after the `@`.
    One,
    /// A key begins with a letter or a digit; `@` has no special meaning.
    #[default]
    Two,
}

/// A `tracestate`: vendor-specific key-value pairs, most recent first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TraceState {
    members: Vec<(String, String)>,
}

impl TraceState {
    /// Parses the values of all `tracestate` headers of a request, in order.
    ///
    /// # Errors
    /// When a member is malformed; the whole `tracestate` must then be dropped.
    pub fn parse<'a>(headers: impl IntoIterator<Item = &'a str>, level: KeyRules) -> Result<Self, MalformedHeader> {
        let mut members: Vec<(String, String)> = Vec::new();
        let all = headers.into_iter().flat_map(|header| header.split(','));
        // Empty members and an empty list are allowed.
        let all = all.map(|member| member.trim_matches([' ', '\t'])).filter(|member| !member.is_empty());
        for (at, member) in all.enumerate() {
            if at == MOST_MEMBERS {
                return Err(MalformedHeader::Members);
            }
            let (key, value) = member.split_once('=').ok_or(MalformedHeader::Key(at + 1))?;
            if !is_key(key, level) {
                return Err(MalformedHeader::Key(at + 1));
            }
            if !is_value(value) {
                return Err(MalformedHeader::Value(at + 1));
            }
            if members.iter().any(|(known, _)| known == key) {
                return Err(MalformedHeader::Duplicate(at + 1));
            }
            members.push((key.to_owned(), value.to_owned()));
        }
        Ok(Self { members })
    }

    /// The value of a key.
    pub fn get(&self, key: &str) -> Option<&str> {
        self.members.iter().find(|(known, _)| known == key).map(|(_, value)| value.as_str())
    }

    /// All members, most recent first.
    pub fn members(&self) -> impl ExactSizeIterator<Item = (&str, &str)> {
        self.members.iter().map(|(key, value)| (key.as_str(), value.as_str()))
    }

    /// Adds a member at the front and removes an older one with the same key. If there are too many members, drops the
    /// last one. Returns `false` if the key or the value is malformed.
    pub fn set(&mut self, key: &str, value: &str) -> bool {
        if !is_key(key, KeyRules::Two) || !is_value(value) {
            return false;
        }
        self.members.retain(|(known, _)| known != key);
        self.members.insert(0, (key.to_owned(), value.to_owned()));
        self.members.truncate(MOST_MEMBERS);
        true
    }

    /// The header's value, limited to a number of characters (the recommendation requires at least [`PASSED_ON`]).
    /// Drops whole members from the end, starting with those longer than 128 characters.
    pub fn format(&self, most: usize) -> String {
        let mut texts: Vec<String> = self.members.iter().map(|(key, value)| format!("{key}={value}")).collect();
        let length = |texts: &[String]| texts.iter().map(|text| text.len() + 1).sum::<usize>().saturating_sub(1);
        while length(&texts) > most {
            let long = texts.iter().rposition(|text| text.len() > LONG_MEMBER);
            texts.remove(long.unwrap_or(texts.len() - 1));
        }
        texts.join(",")
    }
}

/// Parses a request's headers; names are case-insensitive. Returns `None` if a new trace must start because
/// `traceparent` is missing, malformed or repeated. A malformed `tracestate` is dropped on its own.
pub fn read_headers(headers: &[(&str, &str)], level: KeyRules) -> Option<(TraceParent, TraceState)> {
    let named = |wanted: &'static str| {
        headers.iter().filter(move |(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| *value)
    };
    let mut parents = named("traceparent");
    let (first, second) = (parents.next()?, parents.next());
    let parent = TraceParent::parse(first).ok().filter(|_| second.is_none())?;
    Some((parent, TraceState::parse(named("tracestate"), level).unwrap_or_default()))
}

fn is_key(key: &str, level: KeyRules) -> bool {
    let part = |text: &str, longest: usize, digit_first: bool, at: bool| {
        let first = text.bytes().next().is_some_and(|c| c.is_ascii_lowercase() || digit_first && c.is_ascii_digit());
        let fits = |c: u8| matches!(c, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-' | b'*' | b'/') || at && c == b'@';
        first && text.len() <= longest && text.bytes().all(fits)
    };
    match (level, key.split_once('@')) {
        (KeyRules::Two, _) => part(key, LONGEST_KEY, true, true),
        (KeyRules::One, None) => part(key, LONGEST_KEY, false, false),
        (KeyRules::One, Some((tenant, system))) => part(tenant, 241, true, false) && part(system, 14, false, false),
    }
}

/// Printable, without comma and equals sign, not empty, and not ending in a space.
fn is_value(value: &str) -> bool {
    let fits = |c: u8| matches!(c, b' '..=b'~') && c != b',' && c != b'=';
    (1..=LONGEST_VALUE).contains(&value.len()) && value.bytes().all(fits) && !value.ends_with(' ')
}
