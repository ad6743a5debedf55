//! How long messages take between nodes, and between a node and a service.

use causet_checkers::no_such;
use causet_systems::node::Random;
use std::str::FromStr;
use std::time::Duration;

/// The distribution of latencies around their mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LatencyDistribution {
    Constant,
    /// From zero to twice the mean.
    Uniform,
    Exponential,
}

words!(LatencyDistribution: Constant = "constant", Uniform = "uniform", Exponential = "exponential");

impl FromStr for LatencyDistribution {
    type Err = String;

    fn from_str(id: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|distribution| distribution.id() == id);
        found.ok_or_else(|| no_such("distribution", id, Self::ALL.map(Self::id)))
    }
}

impl LatencyDistribution {
    pub(crate) fn draw(self, mean: Duration, random: &mut Random) -> Duration {
        match self {
            Self::Constant => mean,
            Self::Uniform => mean.mul_f64(2.0 * random.unit()),
            Self::Exponential => mean.mul_f64((1.0 - random.unit()).ln().abs()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distributions_have_the_same_mean_and_different_tails() {
        for (distribution, above_150_ms) in LatencyDistribution::ALL.into_iter().zip([0.0, 0.25, (-1.5_f64).exp()]) {
            let mut random = Random::new(1);
            let drawn: Vec<_> =
                (0..20_000).map(|_| distribution.draw(Duration::from_millis(100), &mut random)).collect();
            let share = drawn.iter().filter(|time| time.as_millis() >= 150).count() as f64 / 20_000.0;
            assert!((98..=102).contains(&(drawn.iter().sum::<Duration>() / 20_000).as_millis()));
            assert!((share - above_150_ms).abs() < 0.01, "{distribution:?}: {share}");
        }
    }
}
