//! Values, reduced to what comparisons need. The text of a parameter is not kept, so no report can show it by mistake.

use causet_traces::statements::SlotValue;
use causet_traces::transactions::digest;
use jiff::fmt::temporal::Pieces;
use std::cmp::Ordering;

#[derive(Clone, Debug)]
pub(crate) enum Value {
    Unknown,
    One(Scalar),
    List(Box<[Scalar]>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Null,
    /// Equal to the numbers 0 and 1, as in MySQL and SQLite.
    Boolean,
    Number,
    Time,
    Text,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Scalar {
    /// The hash of what all spellings have in common that some collation or type takes as equal.
    pub folded: u64,
    /// Tells those spellings apart.
    case: u32,
    kind: Kind,
    /// Orders numbers and times.
    rank: f64,
}

impl Scalar {
    pub(crate) const NULL: Self = Self { folded: 0, case: 0, kind: Kind::Null, rank: 0.0 };
    pub(crate) const FALSE: Self = Self { kind: Kind::Boolean, ..Self::integer(0) };
    pub(crate) const TRUE: Self = Self { kind: Kind::Boolean, ..Self::integer(1) };

    const fn integer(number: i64) -> Self {
        Self { folded: number as u64, case: 0, kind: Kind::Number, rank: number as f64 }
    }

    /// `true`, `1` and `1.00` are one value, as are the spellings of a time.
    pub(crate) fn of(text: &str) -> Self {
        match text {
            "true" => Self::TRUE,
            "false" => Self::FALSE,
            _ => Self::number(text).or_else(|| Self::time(text)).unwrap_or_else(|| Self {
                folded: Self::fold(text),
                case: digest(text) as u32,
                kind: Kind::Text,
                rank: 0.0,
            }),
        }
    }

    /// Ignores case, padding with spaces or zeros, and the hyphens of a UUID.
    fn fold(text: &str) -> u64 {
        const UUID_LENGTH: usize = 36;
        let text = text.trim_end_matches(' ').to_lowercase();
        match text.parse() {
            Ok(number) => Self::integer(number).folded,
            Err(_) if text.len() == UUID_LENGTH => digest(text.replace('-', "")),
            Err(_) => digest(text),
        }
    }

    fn number(text: &str) -> Option<Self> {
        // `007` is a code, and another one than `7`.
        let is_padded = matches!(text.as_bytes(), [b'0', b'0'..=b'9', ..]);
        if is_padded || !text.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'.' | b'-')) {
            return None;
        }

        let rank = text.parse().ok()?;
        let shortest = if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { text };
        Some(
            shortest
                .parse()
                .map_or(Self { folded: digest(shortest), case: 0, kind: Kind::Number, rank }, Self::integer),
        )
    }

    /// A date of ISO 8601 with an optional time. One application is taken to write one offset.
    fn time(text: &str) -> Option<Self> {
        // Without hyphens, it may be a code.
        if text.as_bytes().get(4) != Some(&b'-') {
            return None;
        }

        // Sequelize and Ruby write a space before the offset.
        let local = text.rsplit_once(' ').filter(|(_, offset)| offset.starts_with(['+', '-', 'Z']));
        let pieces = Pieces::parse(local.map_or(text, |(local, _)| local)).ok()?;
        let time = pieces.date().to_datetime(pieces.time().unwrap_or_default());
        let digits = format!("{}{:06}", time.strftime("%Y%m%d%H%M%S"), time.subsec_nanosecond() / 1000);
        Some(Self { folded: digest(&digits), case: 0, kind: Kind::Time, rank: digits.parse().ok()? })
    }

    pub(crate) fn is_time(self) -> bool {
        self.kind == Kind::Time
    }

    /// Whether it is a Unix time, in any unit, within a minute of this one.
    pub(crate) fn is_unix_time_near(self, time_ns: u64) -> bool {
        const MINUTE_NS: f64 = 60e9;
        // Small numbers would be near the readings of a clock that starts at zero.
        const YEAR_2001: f64 = 1e9;
        let is_near = |unit_ns: f64| (self.rank * unit_ns - time_ns as f64).abs() < MINUTE_NS;
        self.is_number() && self.rank > YEAR_2001 && [1e9, 1e6, 1e3, 1.0].into_iter().any(is_near)
    }

    pub(crate) fn is_number(self) -> bool {
        self.kind == Kind::Number
    }

    pub(crate) fn is_null(self) -> bool {
        self.kind == Kind::Null
    }

    pub(crate) fn equals(self, other: Self, ignores_case: bool) -> bool {
        self.is_null() == other.is_null() && self.folded == other.folded && (ignores_case || self.case == other.case)
    }

    /// `None` for texts, whose order depends on the collation, and for values that are too close to tell.
    pub(crate) fn compare(self, other: Self) -> Option<Ordering> {
        if self.equals(other, false) {
            return Some(Ordering::Equal);
        }
        self.rank.partial_cmp(&other.rank).filter(|ordering| self.kind == other.kind && ordering.is_ne())
    }
}

impl Value {
    pub(crate) fn of(value: &SlotValue) -> Self {
        match value {
            SlotValue::Unknown => Self::Unknown,
            SlotValue::Null => Self::One(Scalar::NULL),
            SlotValue::Text(text) => Self::One(Scalar::of(text)),
            SlotValue::List(items) => {
                let scalars = items.iter().map(|item| match Self::of(item) {
                    Self::One(scalar) => Some(scalar),
                    _ => None,
                });
                scalars.collect::<Option<_>>().map_or(Self::Unknown, Self::List)
            }
        }
    }

    pub(crate) fn scalars(&self) -> Option<&[Scalar]> {
        match self {
            Self::Unknown => None,
            Self::One(scalar) => Some(std::slice::from_ref(scalar)),
            Self::List(scalars) => Some(scalars),
        }
    }
}
