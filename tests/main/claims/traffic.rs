//! Random traffic in which nothing changes over time. A seed chooses the system, and another one its requests.

use crate::kit::{CLIENT, MS, SERVER, Sketch};
use causet::statistics::mixed;

pub const BACKENDS: [&str; 4] = ["rooms", "rates", "users", "geo"];

/// `front` calls each backend once in a request.
#[derive(Clone, Copy)]
pub struct Site {
    pub system: u64,
    pub requests: u64,
    pub per_second: f64,
    /// A backend, and the factor of its own time.
    pub changed: (&'static str, f64),
}

/// The tests on this traffic are statistical, so another sequence of numbers needs a run of all their seeds.
struct Dice(u64);

impl Dice {
    fn uniform(&mut self) -> f64 {
        self.0 += 1;
        ((mixed(self.0) >> 11) as f64 + 0.5) / (1u64 << 53) as f64
    }

    fn exponential(&mut self) -> f64 {
        -self.uniform().ln()
    }

    fn log_normal(&mut self, sigma: f64) -> f64 {
        (sigma * (2.0 * self.exponential()).sqrt() * (std::f64::consts::TAU * self.uniform()).cos()).exp()
    }
}

impl Site {
    pub fn new(system: u64) -> Self {
        Self { system, requests: 400, per_second: 10.0, changed: ("", 1.0) }
    }

    fn chooses(&self, question: u64, answers: u64) -> u64 {
        mixed(mixed(self.system) ^ question) % answers
    }

    /// Narrow, skewed, or with the two modes of a cache.
    fn work_ms(&self, backend: usize, dice: &mut Dice) -> f64 {
        let typical = 5.0 + self.chooses(10 + backend as u64, 20) as f64;
        let factor = if BACKENDS[backend] == self.changed.0 { self.changed.1 } else { 1.0 };
        match (self.system + backend as u64) % 3 {
            0 if dice.uniform() < 0.5 => 0.3 * dice.log_normal(0.3),
            0 => factor * typical * dice.log_normal(0.6),
            1 => factor * typical * dice.log_normal(0.9),
            _ => factor * typical * dice.log_normal(0.2),
        }
    }

    pub fn record(&self, seed: u64) -> Vec<Sketch> {
        let (has_client_spans, is_parallel) = (self.chooses(1, 2) == 0, self.chooses(2, 3) == 0);
        let kind = if has_client_spans || self.chooses(3, 2) == 0 { SERVER } else { 0 };
        let ns = |ms: f64| (ms * MS as f64) as u64;
        let mut dice = Dice(mixed(mixed(self.system) ^ seed) >> 1);

        let (mut spans, mut start) = (Vec::new(), 0);
        for request in 1..=self.requests {
            start += ns(1e3 * dice.exponential() / self.per_second);
            let id = mixed(seed << 32 | request) >> 8 << 4;
            let root = Sketch::new(id, "GET /hotels", start, start).of("front", kind);

            let mut end = start + MS;
            let first = (dice.uniform() * BACKENDS.len() as f64) as usize;
            for backend in (first..first + BACKENDS.len()).map(|at| at % BACKENDS.len()) {
                let sent = if is_parallel { start + MS } else { end };
                let answered = sent + MS / 2 + ns(self.work_ms(backend, &mut dice));
                let call = Sketch::new(id + 1 + backend as u64, "GET", sent, answered + MS / 2);
                let call = call.below(&root).of("front", CLIENT);
                let visit = Sketch::new(id + 8 + backend as u64, "GET /find", sent + MS / 2, answered);
                spans.push(visit.below(if has_client_spans { &call } else { &root }).of(BACKENDS[backend], kind));

                end = end.max(call.end);
                spans.extend(has_client_spans.then_some(call));
            }
            spans.push(Sketch { end: end + MS, ..root });
        }
        spans
    }
}
