//! Seeded random numbers. The generator is the simulator's, whose sequence is the same on every platform and in every version.

pub use causet_systems::node::Random;

/// The draws that only tests need.
pub trait Draws {
    /// A position in a list of this length; 0 if the list is empty.
    fn index(&mut self, length: usize) -> usize;

    /// With a mean of 1.
    fn exponential(&mut self) -> f64;

    /// With a median of 1.
    fn log_normal(&mut self, sigma: f64) -> f64;

    fn choose<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.index(items.len())]
    }

    fn one_in(&mut self, cases: usize) -> bool {
        self.index(cases) == 0
    }
}

impl Draws for Random {
    fn index(&mut self, length: usize) -> usize {
        self.below(length as u64) as usize
    }

    fn exponential(&mut self) -> f64 {
        -(1.0 - self.unit()).ln()
    }

    fn log_normal(&mut self, sigma: f64) -> f64 {
        let normal = (2.0 * self.exponential()).sqrt() * (std::f64::consts::TAU * self.unit()).cos();
        (sigma * normal).exp()
    }
}
