//! The recording: the requests that may write, and each state of the database before one of them.

use crate::database::Scratch;
use crate::error::{ProvokeError, Result};
use crate::http::{Proxy, ProxyEvent, Request};
use crate::names::route_of;
use crate::redis::Redis;
use crate::rows::{Delta, Moment};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// How much the command may change. The recording is in memory too.
const MAX_LOG_BYTES: u64 = 256 << 20;
/// The bodies of all recorded requests together. Later requests are not sent again.
pub(crate) const MAX_RECORDED_BYTES: usize = 256 << 20;
/// How many requests in a row that only read are kept. One that takes longer than this is a long poll.
const MAX_READERS: usize = 16;
const MAX_READER_DURATION: Duration = Duration::from_secs(2);
const LAST_REQUEST_WAIT: Duration = Duration::from_secs(10);

#[derive(Default)]
pub(crate) struct Recording {
    /// The changes of requests, of fixtures and of background work, in their order.
    pub timeline: Vec<Delta>,
    /// In the order of their ends.
    pub requests: Vec<Recorded>,
    /// Also those that only read.
    pub all_requests: u64,
    log_bytes: u64,
    body_bytes: usize,
}

/// A request with an unsafe method, such as POST, one during which the database changed, or a GET soon after either.
pub(crate) struct Recorded {
    pub request: Request,
    /// Its position among all requests, from 1.
    pub number: u64,
    /// `POST /orders/7`, with any secrets.
    pub name: String,
    /// `POST /orders/{id}`.
    pub route: String,
    /// The state before it.
    pub moment: Moment,
    pub delta: Delta,
    pub status: u16,
    pub duration: Duration,
}

struct InFlight {
    request: Request,
    moment: Moment,
    began: Instant,
    /// Whether a request with an unsafe method ran at the same time.
    has_unsafe_neighbor: bool,
}

impl Recording {
    /// Records until `is_over`.
    pub(crate) fn record(
        &mut self,
        proxy: &Proxy,
        database: &mut (dyn Scratch + 'static),
        mut redis: Option<&mut Redis>,
        is_over: &dyn Fn() -> bool,
    ) -> Result<()> {
        let mut in_flight: BTreeMap<u64, InFlight> = BTreeMap::new();
        let mut last_recorded = Instant::now();

        loop {
            // A request that is still at work must not write after the last restore.
            let is_ending = is_over();
            if !is_ending {
                last_recorded = Instant::now();
            } else if in_flight.values().all(|open| open.request.method.is_safe())
                || last_recorded.elapsed() > LAST_REQUEST_WAIT
            {
                return Ok(());
            }

            let Ok((event, resume)) = proxy.events.recv_timeout(crate::POLL_PERIOD * 10) else { continue };
            match event {
                ProxyEvent::Begins { .. } if is_ending => continue,
                ProxyEvent::Begins { id, request } => {
                    self.all_requests += 1;
                    self.note_changes(database)?;
                    if let Some(redis) = &mut redis {
                        // Keys change and age while the rows stay, so each request has a moment of its own.
                        self.timeline.push(Delta::default());
                        redis.note(self.timeline.len())?;
                    }
                    for other in in_flight.values_mut() {
                        other.has_unsafe_neighbor |= !request.method.is_safe();
                    }

                    let has_unsafe_neighbor = in_flight.values().any(|other| !other.request.method.is_safe());
                    let moment = self.timeline.len();
                    in_flight
                        .insert(id, InFlight { request: *request, moment, began: Instant::now(), has_unsafe_neighbor });
                }
                ProxyEvent::Ends { id, status } => {
                    let Some(ended) = in_flight.remove(&id) else { continue };

                    // What changes during a long poll beside a POST is the work of the POST.
                    let may_have_written = !(ended.request.method.is_safe() && ended.has_unsafe_neighbor);
                    if let Some(status) = status.filter(|status| may_have_written && *status != 101) {
                        database.wait_for_commits(ended.began)?;
                        self.note_changes(database)?;
                        self.note_request(id + 1, ended, status);
                    }
                }
            }
            let _ = resume.send(());
        }
    }

    /// Adds what has changed since the last call to the timeline, and returns it.
    pub(crate) fn note_changes(&mut self, database: &mut dyn Scratch) -> Result<Option<&Delta>> {
        self.log_bytes += database.pending_bytes()?;
        if self.log_bytes > MAX_LOG_BYTES {
            return Err(ProvokeError::LogFull(MAX_LOG_BYTES));
        }

        let delta = database.advance_base()?;
        if delta.is_empty() {
            return Ok(None);
        }
        self.timeline.push(delta);
        Ok(self.timeline.last())
    }

    fn note_request(&mut self, number: u64, ended: InFlight, status: u16) {
        let InFlight { mut request, moment, began, .. } = ended;
        let delta = Delta::sum(&self.timeline[moment..]);
        let is_reader = request.may_show_rows() && status < 300 && began.elapsed() < MAX_READER_DURATION;
        let follows_writer = self.requests.iter().rev().take(MAX_READERS).any(|earlier| !earlier.delta.is_empty());
        if delta.is_empty() && request.method.is_safe() && !(is_reader && follows_writer) {
            return;
        }

        request.body.take_if(|body| self.body_bytes + body.len() > MAX_RECORDED_BYTES);
        self.body_bytes += request.body.as_ref().map_or(0, |body| body.len());

        let name = request.name();
        let route = route_of(&name);
        self.requests.push(Recorded { request, number, name, route, moment, delta, status, duration: began.elapsed() });
    }

    /// What leads from one state to another.
    pub(crate) fn shift(&self, from: Moment, to: Moment) -> Delta {
        let between = Delta::sum(&self.timeline[from.min(to)..from.max(to)]);
        if from <= to { between } else { Delta::default().minus(&between) }
    }
}
