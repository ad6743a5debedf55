//! Which server led when, by the events of consensus.

use super::run::Run;
use super::unsigned;
use crate::detect::Settings;
use crate::detect::consensus::{Cluster, Deed, clusters};
use causet_checkers::order::Sort;
use causet_execution::execution::{MAX_TIME, Party};
use causet_execution::fault::{Ailment, InferredFault};
use causet_report::outcome::{ServerLane, Tenure};
use causet_traces::store::SpanStore;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The role of a server when its fault began.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Follower,
    Leader,
    /// It led, and another server was elected during the fault.
    Replaced {
        by: Party,
        after: i64,
    },
}

struct Lead {
    log: causet_traces::store::Sym,
    server: Party,
    start: i64,
    end: i64,
}

/// In the order of the elections.
pub(super) struct Leaders(Vec<Lead>);

impl Leaders {
    pub(super) fn of(run: &Run<'_>, clusters: &[Cluster], faults: &[InferredFault], end: i64) -> Self {
        let acts = clusters.iter().flat_map(|cluster| &cluster.acts);
        let mut acts: Vec<_> =
            acts.filter(|act| matches!(act.deed, Deed::Candidate | Deed::Elected | Deed::Deposed)).collect();
        acts.order_by_number(|act| run.aligned(act.span as usize, act.time));

        let mut leads: Vec<Lead> = Vec::new();
        let mut leading: BTreeMap<Party, Vec<usize>> = BTreeMap::new();
        for act in acts {
            let Some(server) = run.first_event(act.span as usize).map(|event| event.node) else { continue };
            let time = run.aligned(act.span as usize, act.time).min(MAX_TIME as u64) as i64;
            let own = leading.entry(server).or_default();
            for at in Vec::from_iter(own.extract_if(.., |at| act.concerns(leads[*at].log))) {
                leads[at].end = time.min(leads[at].end);
            }
            if act.deed == Deed::Elected {
                let crash = faults
                    .iter()
                    .find(|fault| fault.server == server && fault.ailment == Ailment::Down && fault.start >= time);
                own.push(leads.len());
                leads.push(Lead { server, log: act.log, start: time, end: crash.map_or(end, |crash| crash.start) });
            }
        }
        Self(leads)
    }

    pub(super) fn tenures(&self, server: Party) -> Vec<Tenure> {
        let own = self.0.iter().filter(|lead| lead.server == server);
        own.map(|lead| Tenure { start_ns: unsigned(lead.start), end_ns: unsigned(lead.end) }).collect()
    }

    /// `None` if no leader is known at that time.
    pub(super) fn role(&self, fault: &InferredFault) -> Option<Role> {
        let (earlier, later) = self.0.split_at(self.0.partition_point(|lead| lead.start <= fault.start));
        let current = || earlier.iter().rev().filter(|lead| lead.end >= fault.start);
        current().next().filter(|_| !fault.is_ambiguous())?;

        // A deposed leader may not know it yet, so only the latest of each log counts.
        let mut latest = current().filter_map(|lead| current().find(|latest| latest.log == lead.log));
        let Some(leader) = latest.find(|lead| lead.server == fault.server) else { return Some(Role::Follower) };

        let successor = later
            .iter()
            .find(|next| next.log == leader.log)
            .filter(|next| next.server != fault.server && fault.overlaps(next.start, next.start));
        Some(successor.map_or(Role::Leader, |next| Role::Replaced { by: next.server, after: next.start - fault.start }))
    }
}

/// The servers that led at some time, by service and instance.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct KnownLeaders(BTreeSet<[String; 2]>);

impl KnownLeaders {
    /// In the spans that `counts` selects by position.
    pub fn of(store: &SpanStore, counts: impl Fn(usize) -> bool) -> Self {
        Self::among(store, &clusters(store, &Settings::default()), counts)
    }

    pub(in crate::detect) fn among(store: &SpanStore, clusters: &[Cluster], counts: impl Fn(usize) -> bool) -> Self {
        let mut leaders = BTreeSet::new();
        for cluster in clusters {
            // The election may precede the selection, but only a leader gets acknowledgments.
            let acts = cluster.of(Deed::Elected).chain(cluster.of(Deed::Acknowledged));
            leaders.extend(acts.filter(|act| counts(act.span as usize)).map(|act| [cluster.service, act.node]));
        }
        Self(leaders.into_iter().map(|names| names.map(|name| store.text(name).to_owned())).collect())
    }

    pub(in crate::detect) fn merge(&mut self, other: Self) {
        self.0.extend(other.0);
    }

    pub(super) fn contains(&self, lane: &ServerLane) -> bool {
        self.0.iter().any(|[service, instance]| *service == lane.service && *instance == lane.instance)
    }
}
