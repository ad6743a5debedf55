//! Tells random text from text that a person wrote, by the pairs of adjacent characters.
//!
//! Each pair adds the decimal logarithm of how much more often its kind occurs in random ids than in routes (a naive Bayes
//! classifier). `checkout` scores -1.5, `graphql` 1.0, `kqmzbade` 4.5 and `k3xq9mzt` 14.
//!
//! The frequencies are those of the 4,128 distinct path segments in the API definitions of AWS (botocore 1.45), and of ids with
//! eight characters: lowercase letters, all letters, hexadecimal, base36 and base62 in equal shares.

/// By letter: the letters that follow it in 98 % of the pairs inside words.
const USUAL_SUCCESSORS: [&str; 26] = [
    "bcdfgiklmnprstuvy",
    "adeijloqrsuy",
    "acehikloprstuy",
    "adefgimnoprsuz",
    "abcdefgijlmnopqrstuvwxy",
    "aefilort",
    "aeghilmnoprsu",
    "aeimoru",
    "abcdefglmnoprstvz",
    "eo",
    "efis",
    "acdeilostuy",
    "abeimopsu",
    "acdefgikmnorstuv",
    "abcdfgiklmnoprstuvwy",
    "acdeghiloprstu",
    "u",
    "acdegiklmnorstuvy",
    "acehiklnopstuvy",
    "acdefghijoprstuwy",
    "abcdegilmnoprst",
    "aeiop",
    "aeios",
    "ept",
    "cmnps",
    "aeo",
];

/// Odds of 100 to 1. A text with a higher score is taken to be random.
pub(crate) const CONVINCING: f64 = 2.0;

/// The evidence that a text is random: negative for words, and positive for most ids.
pub(super) fn randomness(text: &str) -> f64 {
    text.as_bytes().windows(2).map(|pair| of_pair(pair[0], pair[1])).sum()
}

fn of_pair(first: u8, second: u8) -> f64 {
    match (first, second) {
        _ if !first.is_ascii_alphanumeric() || !second.is_ascii_alphanumeric() => 0.0,
        (b'0'..=b'9', b'0'..=b'9') => 1.5,
        (b'0'..=b'9', _) => 2.6,
        (_, b'0'..=b'9') => 2.2,
        // Camel case begins a word there.
        (b'a'..=b'z', b'A'..=b'Z') => 0.3,
        _ => {
            let usual = USUAL_SUCCESSORS[usize::from(first.to_ascii_lowercase() - b'a')];
            if usual.as_bytes().contains(&second.to_ascii_lowercase()) { -0.5 } else { 1.5 }
        }
    }
}
