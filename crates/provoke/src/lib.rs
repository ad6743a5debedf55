//! Provokes races between the requests of an unchanged application, and shows their harm in its database.
//!
//! The application is its own specification: two requests are linearizable if their concurrent result is that of one serial order,
//! and both orders can simply be run. Say that a test sends `DELETE /star` once, while `user.num_stars` is 1:
//!
//! ```text
//! A, then B      A  SELECT star, DELETE star, UPDATE user      B  SELECT star                       num_stars = 0
//! A is held      A  SELECT star ──────────────── held ──────────────── DELETE star, UPDATE user
//!                B               SELECT star, DELETE star, UPDATE user                              num_stars = -1
//! ```
//!
//! 1. `recording` takes the requests of the user's test from the proxy in `http`, and their changes from the undo log in `database`.
//! 2. `candidates` sends each writing request alone, `plan` chooses the pairs, and `search` goes through them.
//! 3. A `trial` runs the serial orders of a pair, and then holds each request at its writes and commits. `served`
//!    restores the database before each of these runs, so cookies, CSRF tokens and ids are valid again. `redis` rewinds
//!    the sessions and caches that are kept there.
//! 4. `compare` judges a run, without what `background` has seen the application write by itself.
//! 5. `results` describes each pair, and `verdict` ranks them and counts the routes that were decided.
//! 6. `ending` restores the first state, which checksums confirm.
//!
//! `in_tests` is a second `stage` for steps 3 to 5: it needs no server, and runs the requests in copies of a test's process.
//!
//! No SQL of a served application is read. Comparing serial with concurrent replays is also the idea of RaceDB, for PHP.
//!
//! This crate is no API boundary: `causet` has the verb that is promised.

#![expect(clippy::disallowed_methods, reason = "a real application needs a real clock and threads")]
#![cfg_attr(not(target_os = "linux"), allow(dead_code, reason = "only Linux has the stage in tests"))]

#[macro_use]
extern crate causet_report;

mod action;
mod background;
mod candidates;
mod compare;
mod database;
mod ending;
mod error;
mod http;
#[cfg(target_os = "linux")]
mod in_tests;
mod names;
mod plan;
mod recording;
mod redis;
mod results;
mod rows;
mod search;
mod served;
mod served_pair;
mod stage;
mod trial;
mod undecided;
mod verdict;

pub use ending::Restoration;
pub use error::ProvokeError;
#[cfg(target_os = "linux")]
pub use in_tests::{TestOptions, search_in_tests};
pub use verdict::{ReleasedForms, TriedPair, add_pairs};

use crate::redis::Redis;
use causet_platform::database::DatabaseUrl;
use causet_report::outcome::PairCoverage;
use compare::Knowledge;
use database::{Scratch, Unlogged};
use error::Result;
use http::{Application, Proxy};
use recording::Recording;
use search::Search;
use served::Served;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tokio::runtime::Runtime;

const POLL_PERIOD: Duration = Duration::from_millis(2);
/// How long the idle application is watched before the recording, and how often.
const IDLE_WATCH: Duration = Duration::from_secs(2);
const IDLE_POLL_PERIOD: Duration = Duration::from_millis(50);

/// Where a run reports its progress, and learns that it must end.
pub trait Observer: Sync {
    /// `done` of `all` items of a stage are done.
    fn progress(&self, stage: &str, done: u64, all: u64);
    /// Whether a limit was reached, or the user has interrupted.
    fn is_stopped(&self) -> bool;
}

/// The database, and the user's consent to change it.
pub struct ScratchDatabase<'a> {
    /// Where it is.
    pub url: &'a DatabaseUrl,
    /// Its name, as the user has repeated it.
    pub name: &'a str,
    /// The database of Redis that is rewound with it. Naming it is the consent.
    pub redis: Option<&'a DatabaseUrl>,
    /// Whether these, the application and the proxy may be outside of loopback.
    pub allows_remote: bool,
}

/// Which pairs are tried, and what their results show.
pub struct SearchOptions {
    /// With how many of the following requests each one is paired.
    pub nearby: usize,
    /// The names of one or two requests, if only that pair is wanted.
    pub pair: Vec<String>,
    /// Whether texts of the database and tokens in paths are shown.
    pub shows_values: bool,
}

/// The result of a search.
pub struct SearchedPairs {
    /// In the order in which they were tried.
    pub pairs: Vec<TriedPair>,
    /// How much was done.
    pub coverage: PairCoverage,
    /// The routes of the requests that wrote.
    pub routes: BTreeSet<String>,
    /// What has ended the search early.
    pub interruption: Option<ProvokeError>,
}

impl ScratchDatabase<'_> {
    fn open(&self) -> Result<Box<dyn Scratch>> {
        if self.url.sql_product().is_some() && !self.url.is_local() && !self.allows_remote {
            return Err(ProvokeError::Remote("--database"));
        }
        database::open(self.url, self.name)
    }

    /// Restores what a killed run has left, and returns whether there was anything.
    pub fn clean(&self) -> Result<bool> {
        let mut database = self.open()?;
        if !database.has_log()? {
            return Ok(false);
        }
        if database.is_log_foreign()? {
            return Err(ProvokeError::ForeignLog);
        }
        let reloaded = database.reloaded_tables()?;
        if !reloaded.is_empty() {
            return Err(ProvokeError::Reloaded(reloaded));
        }
        ending::restore_first_state(database.as_mut()).map(|()| true)
    }

    /// Removes the log of an earlier run, and leaves the rows as they are. Returns the triggers of the application that could not be
    /// put back, or `None` if there was no log.
    pub fn discard_log(&self) -> Result<Option<Vec<String>>> {
        let mut database = self.open()?;
        database.has_log()?.then(|| database.discard_log()).transpose()
    }
}

/// One run: [`record`](Self::record), then [`search`](Self::search), and in any case [`restore`](Self::restore).
pub struct Provocation<'a> {
    database: Box<dyn Scratch>,
    has_started_log: bool,
    unlogged: Unlogged,
    redis: Option<Redis>,
    application: Application,
    /// `None` after the recording.
    proxy: Option<Proxy>,
    runtime: Runtime,
    observer: &'a dyn Observer,
    knowledge: Knowledge,
    recording: Recording,
}

impl<'a> Provocation<'a> {
    /// Checks the application, the database and our rights, and opens the port of the proxy. It changes nothing.
    pub fn prepare(
        app: &str,
        scratch: &ScratchDatabase<'_>,
        listen: SocketAddr,
        observer: &'a dyn Observer,
    ) -> Result<Self> {
        let application = Application::parse(app)?;
        for (option, is_local) in [
            ("--app", application.is_local()),
            ("--listen", listen.ip().is_loopback()),
            ("--redis", scratch.redis.is_none_or(DatabaseUrl::is_local)),
        ] {
            if !is_local && !scratch.allows_remote {
                return Err(ProvokeError::Remote(option));
            }
        }

        let mut database = scratch.open()?;
        if database.has_log()? {
            return Err(if database.is_log_foreign()? { ProvokeError::ForeignLog } else { ProvokeError::Leftovers });
        }
        let obstacles = database.obstacles()?;
        if !obstacles.is_empty() {
            return Err(ProvokeError::Obstacles(obstacles));
        }

        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.map_err(ProvokeError::Listen)?;
        let reached = runtime.block_on(application.connect::<http_body_util::Empty<hyper::body::Bytes>>());
        reached.map_err(|error| ProvokeError::Unreachable(format!("{}: {error}", application.origin())))?;

        let unlogged = Unlogged::read(database.as_mut())?;
        let proxy = Some(Proxy::start(listen, &application, &runtime)?);
        Ok(Self {
            database,
            has_started_log: false,
            unlogged,
            redis: scratch.redis.map(Redis::open).transpose()?,
            application,
            proxy,
            runtime,
            observer,
            knowledge: Knowledge::default(),
            recording: Recording::default(),
        })
    }

    /// Names what is neither restored nor watched.
    pub fn omissions(&mut self) -> Result<Vec<String>> {
        self.database.omissions()
    }

    /// Starts the undo log, and records the requests of `test`. That gets the address of the proxy, and a function that says
    /// whether it should end early.
    pub fn record<T>(&mut self, test: impl FnOnce(&str, &dyn Fn() -> bool) -> T) -> Result<T> {
        self.knowledge.catalog = self.database.install_log()?;
        self.has_started_log = true;
        self.watch_idle_application()?;

        let proxy = self.proxy.take().ok_or(ProvokeError::Stopped)?;
        let base_url = proxy.base_url.clone();
        let Self { database, redis, recording, observer, .. } = self;
        let is_over = AtomicBool::new(false);

        let result = std::thread::scope(|scope| {
            let recorder = scope.spawn(|| {
                let proxy = proxy;
                recording.record(&proxy, database.as_mut(), redis.as_mut(), &|| is_over.load(Ordering::Relaxed))
            });
            let result = test(&base_url, &|| observer.is_stopped() || recorder.is_finished());
            is_over.store(true, Ordering::Relaxed);
            recorder.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)).map(|()| result)
        });

        // A changed table is the reason for whatever else has failed.
        match self.database.changed_tables()? {
            changed if changed.is_empty() => {
                self.database.check_rejections()?;
                self.unlogged.check(self.database.as_mut()).and(result)
            }
            changed => Err(ProvokeError::SchemaChanged(changed)),
        }
    }

    fn watch_idle_application(&mut self) -> Result<()> {
        let began = Instant::now();
        while began.elapsed() < IDLE_WATCH {
            if self.observer.is_stopped() {
                return Err(ProvokeError::Stopped);
            }
            std::thread::sleep(IDLE_POLL_PERIOD);

            if let Some(delta) = self.recording.note_changes(self.database.as_mut())? {
                self.knowledge.background.note_idle(delta, &self.knowledge.catalog);
            }
        }
        Ok(())
    }

    /// The tables and columns that change while the application is idle, and so are not compared.
    pub fn idle_writes(&self) -> Vec<String> {
        self.knowledge.background.idle_names(&self.knowledge.catalog).into_iter().collect()
    }

    fn stage<'s>(&'s mut self, observer: &'s dyn Observer) -> Served<'s> {
        Served {
            database: self.database.as_mut(),
            unlogged: &self.unlogged,
            redis: self.redis.as_mut(),
            application: &self.application,
            runtime: self.runtime.handle(),
            moment: self.recording.timeline.len(),
            coverage: PairCoverage { recorded_requests: self.recording.all_requests, ..PairCoverage::default() },
            recording: &self.recording,
            knowledge: &mut self.knowledge,
            observer,
            flights: BTreeMap::new(),
            gated: BTreeMap::new(),
            most_sessions: 0,
        }
    }

    /// Tries the pairs of the recording.
    pub fn search(&mut self, options: &SearchOptions) -> SearchedPairs {
        let began = Instant::now();
        let mut stage = self.stage(self.observer);
        let mut search = Search::new(&mut stage, options);
        let result = search.run();
        let pairs = search.pairs;

        let interruption = result.and(stage.release()).err();
        stage.coverage.search_ms = began.elapsed().as_secs_f64() * 1e3;
        let writers = stage.recording.requests.iter().filter(|recorded| !recorded.delta.is_empty());
        let routes = writers.map(|recorded| recorded.route.clone()).collect();
        SearchedPairs { pairs, routes, coverage: stage.coverage, interruption }
    }
}
