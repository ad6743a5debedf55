//! The coordinator: carries out the requests of clients at the replicas.
//!
//! Any server coordinates. It asks the replicas of the key, repeats its messages to those that don't respond, and lets
//! other servers stand in for them where the level allows it. All requests can be repeated, also at other coordinators:
//! a version that is stored twice is still the same version.

use super::level::Keyspace;
use super::version::{Seen, Version, Versions};
use super::{Event, Message, Mode, Need, Out, Server, mutants, number};
use crate::node::{NodeId, SpanToken, Timer};
use std::collections::{BTreeMap, BTreeSet};

/// After this time, the coordinator repeats its messages.
const AGAIN: u64 = 25_000_000;
/// After this many repetitions, it gives up.
const MOST_TRIES: u32 = 5;

/// A request of a client.
pub struct Job {
    client: NodeId,
    request: u64,
    span: SpanToken,
    key: String,
    /// Whether only the replicas of the key count, so that quorums intersect.
    strict: bool,
    /// Whether the client wants to know when the first copy is on disk.
    early: bool,
    homes: Vec<NodeId>,
    /// Servers that stand in for replicas that did not respond.
    stand_ins: BTreeMap<NodeId, NodeId>,
    tries: u32,
    answered: bool,
    phase: Phase,
}

enum Phase {
    /// Collects what the replicas have.
    Fetching { need: Need, seen: Seen, found: BTreeMap<NodeId, Versions> },
    /// Waits until enough replicas have stored the versions: that of a write, or what a read is going to return.
    Storing { versions: Versions, stored: BTreeSet<NodeId>, asked: Option<Seen> },
}

impl Server {
    fn begin(
        &mut self,
        (client, request): (NodeId, u64),
        key: &str,
        (strict, early): (bool, bool),
        phase: Phase,
        out: &mut Out<'_>,
    ) {
        let homes = self.members.homes(key);
        self.last_job += 1;
        let id = self.last_job;
        self.step.push(Event::Began { job: id, key: key.to_owned() });
        let job = Job {
            client,
            request,
            span: out.keep(),
            key: key.to_owned(),
            strict,
            early,
            homes,
            stand_ins: BTreeMap::new(),
            tries: 0,
            answered: false,
            phase,
        };
        self.jobs.insert(id, job);
        self.ask(id, out);
    }

    /// A client reads a key.
    pub(super) fn get(&mut self, from: (NodeId, u64), key: &str, need: Need, seen: Seen, out: &mut Out<'_>) {
        let strict = need != Need::Any || Keyspace::of(key) == Keyspace::Consistent;
        self.begin(from, key, (strict, false), Phase::Fetching { need, seen, found: BTreeMap::new() }, out);
    }

    /// A client writes a version.
    pub(super) fn put(&mut self, from: (NodeId, u64), key: &str, mut version: Version, mode: Mode, out: &mut Out<'_>) {
        if self.setup.has(&mutants::WALL_CLOCK) {
            version.stamp.clock = out.now() / 1000;
        }
        let versions = Versions(vec![version]);
        let phase = Phase::Storing { versions, stored: BTreeSet::new(), asked: None };
        self.begin(from, key, (mode != Mode::Sloppy, mode == Mode::Early), phase, out);
    }

    /// Sends the messages of a job to all servers that have not responded.
    fn ask(&mut self, id: u64, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get(&id) else { return };
        let ring = job.strict.then_some(self.members.number);
        let stand_ins = job.stand_ins.iter().map(|(node, home)| (*node, Some(*home)));
        for (node, home) in job.homes.iter().map(|node| (*node, None)).chain(stand_ins) {
            match &job.phase {
                Phase::Fetching { found, .. } if !found.contains_key(&node) => {
                    out.send(node, Message::Fetch { job: id, key: job.key.clone(), ring });
                }
                Phase::Storing { versions, stored, .. } if !stored.contains(&node) => {
                    let (key, versions) = (job.key.clone(), versions.clone());
                    out.send(
                        node,
                        Message::Store { job: id, key, versions, home, ring: ring.filter(|_| home.is_none()) },
                    );
                }
                _ => {}
            }
        }
        out.set_timer(Timer::keyed("again", id), AGAIN);
    }

    /// A replica returns what it has.
    pub(super) fn fetched(&mut self, from: NodeId, id: u64, versions: Versions, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        let Phase::Fetching { need, seen, found } = &mut job.phase else { return };
        found.insert(from, versions);
        let mut newest = Versions::default();
        for versions in found.values() {
            newest.merge(versions);
        }
        let all = newest.seen();
        if found.len() < self.members.counts.reads(job.strict) || !all.covers(seen) {
            return;
        }
        let (need, asked) = (*need, seen.clone());
        let (current, behind): (Vec<NodeId>, Vec<NodeId>) =
            found.keys().copied().partition(|node| found[node].seen().covers(&all));
        if need == Need::Newest
            && current.len() < self.members.counts.writes(true)
            && !newest.0.is_empty()
            && !self.setup.has(&mutants::NO_WRITE_BACK)
        {
            // Another read could miss this version, unless a quorum has it first.
            out.note("write-back", [("key", number(&job.key).into())]);
            job.phase = Phase::Storing { versions: newest, stored: current.into_iter().collect(), asked: Some(asked) };
            job.tries = 0;
            return self.ask(id, out);
        }
        let key = job.key.clone();
        let repaired = behind.into_iter().filter(|node| job.homes.contains(node)).collect::<Vec<_>>();
        self.answer(id, &newest, Some((asked, need)), out);
        self.finish(id, out);
        if need != Need::Clock && !self.setup.has(&mutants::NO_WRITE_BACK) {
            for home in repaired {
                out.note("read-repair", [("key", number(&key).into()), ("to", home.into())]);
                out.send(home, Message::Repair { key: key.clone(), versions: newest.clone() });
            }
        }
    }

    /// A server has the versions on disk.
    pub(super) fn stored(&mut self, from: NodeId, id: u64, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        let Phase::Storing { versions, stored, asked } = &mut job.phase else { return };
        stored.insert(from);
        let sloppy = !job.strict || self.setup.has(&mutants::SLOPPY_COUNTED);
        let copies = stored.iter().filter(|node| sloppy || job.homes.contains(node)).count();
        let stands_in = |home| job.stand_ins.iter().any(|(node, of)| of == home && stored.contains(node));
        let everywhere = job.homes.iter().all(|home| stored.contains(home) || stands_in(home));
        if !job.answered && copies >= self.members.counts.writes(job.strict) {
            let (versions, read) = (versions.clone(), asked.clone().map(|asked| (asked, Need::Newest)));
            self.answer(id, &versions, read, out);
        } else if !job.answered && job.early && stored.len() == 1 {
            out.send(job.client, Message::Kept { request: job.request, enough: false });
        }
        if everywhere {
            self.finish(id, out);
        }
    }

    /// Answers the client of a write, or of a read with what it asked for.
    fn answer(&mut self, id: u64, versions: &Versions, read: Option<(Seen, Need)>, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        job.answered = true;
        let request = job.request;
        let phase = if read.is_some() { "read" } else { "written" };
        out.note(phase, [("key", number(&job.key).into())]);
        let message = match &read {
            Some(_) => Message::Got { request, versions: versions.clone() },
            None => Message::Kept { request, enough: true },
        };
        let copies = match &read {
            Some((_, Need::Any | Need::Clock)) => 0,
            _ => self.members.counts.writes(job.strict),
        };
        self.step.push(Event::Answered {
            job: id,
            key: job.key.clone(),
            found: versions.seen(),
            asked: read.map(|(asked, _)| asked),
            strict: job.strict,
            copies,
        });
        out.resume(job.span);
        out.send(job.client, message);
    }

    fn finish(&mut self, id: u64, out: &mut Out<'_>) {
        self.jobs.remove(&id);
        out.cancel_timer(Timer::keyed("again", id));
    }

    /// The ring has changed: clients have to repeat their requests.
    pub(super) fn stop_jobs(&mut self, out: &mut Out<'_>) {
        for (id, job) in std::mem::take(&mut self.jobs) {
            if !job.answered {
                out.send(job.client, Message::Refused { request: job.request });
            }
            out.cancel_timer(Timer::keyed("again", id));
        }
    }

    /// Some servers have not responded in time. Others stand in for them, except where quorums have to intersect: there
    /// they only keep a hint.
    pub(super) fn again(&mut self, id: u64, out: &mut Out<'_>) {
        let Some(job) = self.jobs.get_mut(&id) else { return };
        job.tries += 1;
        if job.tries > MOST_TRIES {
            if !job.answered {
                out.resume(job.span);
                out.note("refuse", [("key", number(&job.key).into())]);
                out.send(job.client, Message::Refused { request: job.request });
            }
            self.jobs.remove(&id);
            return;
        }
        let absent = |node: &&NodeId| match &job.phase {
            Phase::Fetching { found, .. } => !job.strict && !found.contains_key(node),
            Phase::Storing { stored, .. } => !stored.contains(node),
        };
        let absent: Vec<NodeId> = job.homes.iter().filter(absent).copied().collect();
        let others = self.members.ring.following(&job.key).into_iter().skip(job.homes.len());
        job.stand_ins = others.zip(absent).chain(std::mem::take(&mut job.stand_ins)).collect();
        self.ask(id, out);
    }
}
