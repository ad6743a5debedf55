//! Raft's invariants: the properties of figure 3 of the paper, and those that they rest on.

use super::{Index, Options, Payload, Role, Server, Term};
use crate::algorithms::common::{Agreement, ExactlyOnce, Kv, StateMachine};
use crate::node::{Broken, Field, NodeId, Note, Precedents, Quorum, Setup, Watch, broken};
use std::collections::{BTreeMap, BTreeSet};

pub(super) static ALL: &[(&str, &str)] = &[
    ("election-safety", "at most one leader is elected in a term"),
    ("vote-once", "no server's vote counts for two candidates in a term"),
    ("vote-given", "a vote is counted only for the candidate and in the term that it was given for"),
    ("vote-kept", "a server that restarts remembers the last of its votes that was counted"),
    ("leader-append-only", "a leader never changes or removes entries of its log"),
    ("log-matching", "two entries with the same index and term are equal, and so are all entries before them"),
    ("leader-completeness", "a leader's log has all entries that were committed in earlier terms"),
    ("state-machine-safety", "no two servers commit different entries at an index"),
    ("true-progress", "a leader counts an entry for a follower only if it was on the follower's disk"),
    ("committed-by-quorum", "an entry that a leader commits is on the disks of a quorum"),
    (
        "commit-is-final",
        "after a commit, no server without the entry could be elected by the servers as their disks are",
    ),
    ("fresh-reads", "a read returns the effects of all entries that were committed before it arrived"),
    ExactlyOnce::ENTRY,
    ("bounded-proposals", "a leader accepts no more bytes of uncommitted proposals than its limit"),
];

#[derive(Debug, Default)]
struct Seen {
    /// Its term, and its vote in that term.
    vote: (Term, Option<NodeId>),
    /// Term and index of the last entry on disk.
    last: (Term, Index),
    /// The index of its last snapshot's last entry that is not in the log any more.
    base: Index,
    /// Of a leader: its term and the index of its last entry.
    leading: Option<(Term, Index)>,
}

/// Checks all servers of a group.
#[derive(Default)]
pub struct Invariants<S: StateMachine = Kv> {
    most_uncommitted: usize,
    leaders: BTreeMap<Term, NodeId>,
    votes: BTreeMap<(NodeId, u64), NodeId>,
    /// By index and term: the term of the entry before it, and its payload.
    entries: BTreeMap<(Index, Term), (Option<Term>, Payload<S>)>,
    agreement: Agreement,
    executed: ExactlyOnce,
    /// Reads by server, client and sequence number: the last committed index when they arrived. If a client sends a
    /// read several times, the first time counts, even once it is answered: an answer may be to any of the copies.
    reads: BTreeMap<(NodeId, u16, u64), Index>,
    seen: BTreeMap<NodeId, Seen>,
    precedents: Precedents,
}

impl<S: StateMachine> Invariants<S> {
    /// The checks of a new run.
    pub fn new(setup: &Setup) -> Self {
        Self { most_uncommitted: Options::new(setup).most_uncommitted, ..Self::default() }
    }

    fn log_matching(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let Some(from) = server.step.appended_from else { return Ok(()) };
        if let Some((term, last)) = self.seen.entry(node).or_default().leading
            && term == server.term
            && !server.step.started
            && from <= last
        {
            self.precedents.cite(("leader", term));
            return broken("leader-append-only", format!("leader {node} of term {term} changed entry {from}"));
        }
        for index in from..=server.log.last().0 {
            let Some(entry) = server.log.get(index) else { continue };
            let before = server.log.term(index - 1);
            let known = self.entries.entry((index, entry.term)).or_insert_with(|| (before, entry.payload.clone()));
            self.precedents
                .first(("entry", index, entry.term), format_args!("appended entry {index} of term {}", entry.term));
            known.0 = known.0.or(before);
            if known.1 != entry.payload || before.is_some_and(|before| known.0 != Some(before)) {
                let detail = format!("entry {index} of term {} is not the same at server {node}", entry.term);
                self.precedents.cite(("entry", index, entry.term));
                return broken("log-matching", detail);
            }
        }
        Ok(())
    }

    fn elected(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if !server.step.elected {
            return Ok(());
        }
        let first = *self.leaders.entry(server.term).or_insert(node);
        self.precedents.first(("leader", server.term), format_args!("became the leader of term {}", server.term));
        if first != node {
            let detail = format!("servers {first} and {node} both lead in term {}", server.term);
            self.precedents.cite(("leader", server.term));
            return broken("election-safety", detail);
        }
        if let Some((index, term, has)) = self.agreement.lacking(&server.log, server.term) {
            let lacks = has.map_or_else(|| "nothing".to_owned(), |has| format!("one of term {has}"));
            let detail = format!(
                "leader {node} of term {} has {lacks} where entry {index} of term {term} was committed",
                server.term
            );
            self.agreement.precedents.cite(index);
            return broken("leader-completeness", detail);
        }
        Ok(())
    }

    fn stored(&mut self, node: NodeId, server: &Server<S>) {
        self.agreement.store(node, &server.log, server.step.appended_from);
        let seen = self.seen.entry(node).or_default();
        let durable = server.log.durable();
        seen.last = (server.log.term(durable).unwrap_or(0), durable);
        seen.base = server.log.base().0;
    }

    fn committed(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let more = match self.agreement.commit(node, &server.log, server.commit, server.term) {
            Ok(more) => more,
            Err((index, first, term)) => {
                let detail =
                    format!("entry {index} was committed as one of term {first} and, by server {node}, of {term}");
                return broken("state-machine-safety", detail);
            }
        };
        if !more || !matches!(server.role, Role::Leader(_)) {
            return Ok(());
        }
        if server.log.term(server.commit) == Some(server.term) {
            let have = self.agreement.holders(server.commit, server.term);
            if !is_quorum(server.log.config_at(server.commit), have) && !is_quorum(server.log.config().1, have) {
                let detail = format!(
                    "server {node} committed entry {} of term {}, which is on {} disks",
                    server.commit,
                    server.term,
                    have.len()
                );
                return broken("committed-by-quorum", detail);
            }
        }
        self.final_commit(node, server)
    }

    /// Whether a server has an entry, in its log or in a snapshot.
    fn has(&self, node: NodeId, index: Index, term: Term) -> bool {
        self.agreement.holders(index, term).contains(&node)
            || self.seen.get(&node).is_some_and(|seen| seen.base >= index)
    }

    /// The argument of §5.4.3, as a check of all disks: if all servers restarted now, could a server without the entry
    /// get the votes of a quorum?
    fn final_commit(&self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let (index, term) = (server.commit, server.log.term(server.commit).unwrap_or(0));
        let last = |node: NodeId| self.seen.get(&node).map_or((0, 0), |seen| seen.last);
        let elects = |config: &Quorum| {
            let lacks = |node: &NodeId| !self.has(*node, index, term);
            config.members().filter(lacks).find(|one| config.reached(|voter| last(voter) <= last(*one)))
        };
        match (elects(server.log.config().1), elects(server.log.config_at(index))) {
            (Some(one), Some(_)) => {
                let detail = format!(
                    "server {node} committed entry {index} of term {term}, and server {one} without it could be elected"
                );
                broken("commit-is-final", detail)
            }
            _ => Ok(()),
        }
    }

    /// A server that forgot a vote could vote again in the same term.
    fn remembers(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if !server.step.started {
            return Ok(());
        }
        let Some(((_, term), to)) = self.votes.range((node, 0)..=(node, Term::MAX)).next_back() else { return Ok(()) };
        if server.term < *term || server.term == *term && server.voted_for != Some(*to) {
            let detail = format!("server {node} does not remember its vote for {to} in term {term}");
            self.precedents.cite(("vote", node, term));
            return broken("vote-kept", detail);
        }
        Ok(())
    }

    /// What a leader has just learned about a follower is true.
    fn progress(&self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        let Role::Leader(leader) = &server.role else { return Ok(()) };
        let Some(follower) = server.step.acknowledged else { return Ok(()) };
        let Some(matched) = leader.progress.get(&follower).map(|of| of.matched) else { return Ok(()) };
        let has = match server.log.term(matched) {
            Some(term) => self.has(follower, matched, term),
            None => matched < server.log.base().0,
        };
        if matched > 0 && !has {
            let detail =
                format!("leader {node} of term {} takes server {follower} to have its entry {matched}", server.term);
            return broken("true-progress", detail);
        }
        Ok(())
    }

    fn reads(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        if let Some((client, sequence)) = server.step.asked {
            self.reads.entry((node, client, sequence)).or_insert(self.agreement.committed());
        }
        for (client, sequence, index) in &server.step.answered {
            let Some(committed) = self.reads.get(&(node, *client, *sequence)).copied() else { continue };
            if *index < committed {
                let detail = format!(
                    "server {node} answered a read as of entry {index}, after entry {committed} had been committed"
                );
                self.agreement.precedents.cite(committed);
                return broken("fresh-reads", detail);
            }
        }
        Ok(())
    }
}

fn is_quorum(config: &Quorum, have: &BTreeSet<NodeId>) -> bool {
    config.reached(|node| have.contains(&node))
}

impl<S: StateMachine> Watch<Server<S>> for Invariants<S> {
    fn after(&mut self, node: NodeId, server: &Server<S>) -> Result<(), Broken> {
        self.remembers(node, server)?;
        self.log_matching(node, server)?;
        self.elected(node, server)?;
        self.stored(node, server);
        self.progress(node, server)?;
        self.reads(node, server)?;
        self.committed(node, server)?;
        self.executed.check(&server.step.executed)?;
        let leading = match &server.role {
            Role::Leader(leader) => {
                if leader.proposals.bytes() > self.most_uncommitted {
                    let detail = format!(
                        "{} bytes of proposals are not committed, {} are allowed",
                        leader.proposals.bytes(),
                        self.most_uncommitted
                    );
                    return broken("bounded-proposals", detail);
                }
                Some((server.term, server.log.last().0))
            }
            _ => None,
        };
        let seen = self.seen.entry(node).or_default();
        (seen.leading, seen.vote) = (leading, (server.term, server.voted_for));
        Ok(())
    }

    fn precedents(&mut self, visit: &mut dyn FnMut(&mut Precedents)) {
        visit(&mut self.precedents);
        visit(&mut self.agreement.precedents);
        visit(&mut self.executed.precedents);
    }

    fn unsettled(&self, live: &[(NodeId, &Server<S>)]) -> Option<String> {
        let leaders = live.iter().filter(|(_, server)| matches!(server.role, Role::Leader(_)));
        let Some((_, leader)) = leaders.max_by_key(|(_, server)| server.term) else {
            return Some("there is no leader".to_owned());
        };
        let members = leader.log.config().1;
        let behind = |(node, of): &&(NodeId, &Server<S>)| members.contains(*node) && of.applied < leader.log.last().0;
        live.iter()
            .find(behind)
            .map(|(node, of)| format!("server {node} has applied {} of {} entries", of.applied, leader.log.last().0))
    }

    fn noted(&mut self, node: NodeId, note: &Note) -> Result<(), Broken> {
        if note.name != "vote-counted" {
            return Ok(());
        }
        if let [("term", Field::Int(term)), ("of", Field::Node(voter))] = note.fields[..] {
            let first = *self.votes.entry((voter, term)).or_insert(node);
            self.precedents
                .first(("vote", voter, term), format_args!("counted the vote of server {voter} in term {term}"));
            if first != node {
                let detail = format!("server {voter} voted for {first} and for {node} in term {term}");
                self.precedents.cite(("vote", voter, term));
                return broken("vote-once", detail);
            }
            // A candidate notes its own vote before the end of the step in which it votes.
            let (now, given) = self.seen.get(&voter).map_or((0, None), |seen| seen.vote);
            if voter != node && (now < term || now == term && given != Some(node)) {
                let detail = format!("server {node} counts a vote of server {voter} in term {term}");
                return broken("vote-given", detail);
            }
        }
        Ok(())
    }
}
