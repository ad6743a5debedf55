//! Random traffic in which nothing changes over time. A seed chooses the system, and another one its requests.

use crate::kit::{CLIENT, Draws, MS, Random, SERVER, Sketch};
use causet_report::statistics::mixed;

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

impl Site {
    pub fn new(system: u64) -> Self {
        Self { system, requests: 400, per_second: 10.0, changed: ("", 1.0) }
    }

    fn chooses(&self, question: u64, answers: u64) -> u64 {
        mixed(mixed(self.system) ^ question) % answers
    }

    /// Narrow, skewed, or with the two modes of a cache.
    fn work_ms(&self, backend: usize, random: &mut Random) -> f64 {
        let typical = 5.0 + self.chooses(10 + backend as u64, 20) as f64;
        let factor = if BACKENDS[backend] == self.changed.0 { self.changed.1 } else { 1.0 };
        match (self.system + backend as u64) % 3 {
            0 if random.unit() < 0.5 => 0.3 * random.log_normal(0.3),
            0 => factor * typical * random.log_normal(0.6),
            1 => factor * typical * random.log_normal(0.9),
            _ => factor * typical * random.log_normal(0.2),
        }
    }

    pub fn record(&self, seed: u64) -> Vec<Sketch> {
        let (has_client_spans, is_parallel) = (self.chooses(1, 2) == 0, self.chooses(2, 3) == 0);
        let kind = if has_client_spans || self.chooses(3, 2) == 0 { SERVER } else { 0 };
        let ns = |ms: f64| (ms * MS as f64) as u64;
        let mut random = Random::new(mixed(mixed(self.system) ^ seed));

        let (mut spans, mut start) = (Vec::new(), 0);
        for request in 1..=self.requests {
            start += ns(1e3 * random.exponential() / self.per_second);
            let id = mixed(seed << 32 | request) >> 8 << 4;
            let root = Sketch::new(id, "GET /hotels", start, start).of("front", kind);

            let mut end = start + MS;
            let first = (random.unit() * BACKENDS.len() as f64) as usize;
            for backend in (first..first + BACKENDS.len()).map(|at| at % BACKENDS.len()) {
                let sent = if is_parallel { start + MS } else { end };
                let answered = sent + MS / 2 + ns(self.work_ms(backend, &mut random));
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
