//! Whether a difference between two samples is more than chance.

/// Cliff's delta of two groups of ascending values: the probability that a value of the second is greater than one of the
/// first, less the probability that it is smaller. O(values).
#[inline]
pub fn dominance(first: &[u64], second: &[u64]) -> f64 {
    let (mut below, mut up_to, mut sum) = (0, 0, 0.0);
    for value in second {
        below += first[below..].iter().take_while(|other| *other < value).count();
        up_to = up_to.max(below);
        up_to += first[up_to..].iter().take_while(|other| *other <= value).count();
        sum += below as f64 - (first.len() - up_to) as f64;
    }
    sum / (first.len() * second.len()).max(1) as f64
}

/// The probability that a standard normal variable is at least this far from 0.
pub fn two_sided(z: f64) -> f64 {
    libm::erfc(z.abs() / std::f64::consts::SQRT_2)
}

/// The probability that a share rises at least this much by chance (Fisher's exact test). Each sample is the number of
/// affected observations, and of all. 1 if the share did not rise.
pub fn chance_of_rise(before: (u64, u64), now: (u64, u64)) -> f64 {
    if u128::from(now.0) * u128::from(before.1) <= u128::from(before.0) * u128::from(now.1) {
        return 1.0;
    }
    let [a, b, c, d] = [now.0, now.1 - now.0, before.0, before.1 - before.0].map(|count| count as f64);
    let ways = |n: f64, k: f64| libm::lgamma(n + 1.0) - libm::lgamma(k + 1.0) - libm::lgamma(n - k + 1.0);
    let mut table = (ways(a + b, a) + ways(c + d, c) - ways(a + b + c + d, a + c)).exp();
    let (mut sum, mut moved) = (0.0, 0.0);
    // Each more extreme table is less probable than the one before it.
    while table > sum * f64::EPSILON {
        sum += table;
        table *= (b - moved) * (c - moved) / ((a + moved + 1.0) * (d + moved + 1.0));
        moved += 1.0;
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dominance_counts_pairs() {
        let (a, b) = ([1, 2, 2, 5, 9], [2, 3, 5, 5]);
        let sign = |x: &u64, y: &u64| f64::from(i8::from(y > x) - i8::from(y < x));
        let pairs: f64 = a.iter().flat_map(|x| b.iter().map(move |y| sign(x, y))).sum();
        assert_eq!(dominance(&a, &b), pairs / 20.0);
        assert_eq!((dominance(&a, &a), dominance(&[1], &[2, 3]), dominance(&[], &b)), (0.0, 1.0, 0.0));
    }

    #[test]
    fn probabilities_are_those_of_the_normal_distribution() {
        for (z, expected) in [(0.0, 1.0), (1.0, 0.317_310_5), (-1.959_964, 0.05), (5.0, 5.733_031e-7)] {
            let found = two_sided(z);
            assert!((found / expected - 1.0).abs() < 1e-5, "{z}: {found}, not {expected}");
        }
    }

    #[test]
    fn the_lady_tastes_tea() {
        // Fisher, The Design of Experiments: of 70 ways to choose four cups, 1 has all right, and 16 have three right.
        assert!((chance_of_rise((0, 4), (4, 4)) - 1.0 / 70.0).abs() < 1e-12);
        assert!((chance_of_rise((1, 4), (3, 4)) - 17.0 / 70.0).abs() < 1e-12);
        assert_eq!([chance_of_rise((3, 4), (1, 4)), chance_of_rise((0, 0), (1, 1))], [1.0; 2]);
    }

    #[test]
    fn large_samples_agree_with_the_normal_distribution() {
        let (exact, z) = (chance_of_rise((500_000, 1_000_000), (502_000, 1_000_000)), 0.002 / 5e-7f64.sqrt());
        assert!((2.0 * exact / two_sided(z) - 1.0).abs() < 0.01, "{exact}");
    }
}
