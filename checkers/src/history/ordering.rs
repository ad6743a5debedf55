//! The order of values: null, booleans, numbers, text, lists, maps. Numbers are ordered by value, however they are stored.

use super::Value;
use std::cmp::Ordering;

impl PartialOrd for Value {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Value {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        match (self, other) {
            (Self::Int(a), Self::Int(b)) => a.cmp(b),
            (Self::Str(a), Self::Str(b)) => a.cmp(b),
            (Self::Bool(a), Self::Bool(b)) => a.cmp(b),
            (Self::Float(a), Self::Float(b)) => a.cmp(b),
            (Self::BigInt(a), Self::BigInt(b)) => compare_digits(a, b),
            (Self::List(a), Self::List(b)) => a.cmp(b),
            (Self::Map(a), Self::Map(b)) => a.cmp(b),
            // Equality is structural, so the variant also separates 1e19 from the integer.
            _ => compare_numbers(self, other).then(self.variant().cmp(&other.variant())),
        }
    }
}

impl Value {
    pub(crate) fn is_number(&self) -> bool {
        matches!(self, Self::Int(_) | Self::Float(_) | Self::BigInt(_))
    }

    /// The number that is written exactly like this.
    pub(crate) fn number_spelled(text: &str) -> Option<Self> {
        let number = match text.parse::<i128>() {
            Ok(integer) => Self::wide_integer(integer),
            Err(_) => Self::float(text.parse().ok().filter(|number: &f64| number.is_finite())?),
        };
        (number.to_string() == text).then_some(number)
    }

    /// The least number above this one; `None` for other values, and for integers beyond 128 bits.
    pub(crate) fn next_number(&self) -> Option<Self> {
        /// From here on, floats have no fraction.
        const WHOLE: f64 = (1u64 << 52) as f64;

        match self.rounded()? {
            small if small.abs() < WHOLE => Some(Self::float(small.next_up())),
            _ => self.digits().parse::<i128>().ok()?.checked_add(1).map(Self::wide_integer),
        }
    }

    /// The Euclidean remainder of an integer of any size, for a positive modulus.
    pub(crate) fn remainder(&self, modulus: i64) -> Option<i64> {
        let Self::BigInt(text) = self else { return Some(self.as_int()?.rem_euclid(modulus)) };
        let digits = text.chars().filter_map(|digit| digit.to_digit(10));
        let rest = digits.fold(0i128, |rest, digit| (rest * 10 + i128::from(digit)) % i128::from(modulus)) as i64;
        Some(if text.starts_with('-') { (-rest).rem_euclid(modulus) } else { rest })
    }

    fn wide_integer(integer: i128) -> Self {
        integer.try_into().map_or_else(|_| Self::BigInt(integer.to_string().into()), Self::Int)
    }

    fn variant(&self) -> u8 {
        match self {
            Self::Nil => 0,
            Self::Bool(_) => 1,
            Self::Int(_) => 2,
            Self::Float(_) => 3,
            Self::BigInt(_) => 4,
            Self::Str(_) => 5,
            Self::List(_) => 6,
            Self::Map(_) => 7,
        }
    }

    fn rounded(&self) -> Option<f64> {
        match self {
            Self::Int(number) => Some(*number as f64),
            Self::Float(number) => Some(number.get()),
            Self::BigInt(digits) => Some(digits.parse::<f64>().ok()?.clamp(f64::MIN, f64::MAX)),
            _ => None,
        }
    }

    /// The exact digits of a number without a fraction.
    fn digits(&self) -> String {
        if let Self::Float(number) = self { format!("{:.0}", number.get()) } else { self.to_string() }
    }
}

/// Compares numbers of different variants; all other values are equal here.
fn compare_numbers(a: &Value, b: &Value) -> Ordering {
    let (Some(x), Some(y)) = (a.rounded(), b.rounded()) else { return Ordering::Equal };
    // Rounding keeps the order, and a float that an integer rounds to has no fraction.
    x.total_cmp(&y).then_with(|| compare_digits(&a.digits(), &b.digits()))
}

fn compare_digits(a: &str, b: &str) -> Ordering {
    let by_magnitude = (a.len(), a).cmp(&(b.len(), b));
    match (a.starts_with('-'), b.starts_with('-')) {
        (false, false) => by_magnitude,
        (true, true) => by_magnitude.reverse(),
        (true, false) => Ordering::Less,
        (false, true) => Ordering::Greater,
    }
}
