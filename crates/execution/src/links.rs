//! Finds the faults behind lost and late messages.
//!
//! A *spell* is a time in which one link kept losing or delaying messages, and an *episode* one in which any link did. In each
//! episode, `cover` explains the links that failed outright, and `rates` the remaining trouble. This module joins the explanations
//! with the same culprit, and decides the kind of each fault.

use crate::cover::{self, Explanation};
use crate::execution::{Act, Execution, Party};
use crate::fault::{Ailment, Extent, Flow, InferredFault};
use crate::messages::{Fate, Link, MIN_MESSAGES, MOMENT, Message, Messages, NEGLIGIBLE};
use crate::scopes::{Sample, partition_scopes, simple_scopes};
use crate::{go_on, percentile, rates};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::WhyBasis;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// So many timely messages in a row end a spell.
const RECOVERY: usize = 24;
/// The odds from which messages mostly have one fate.
const MOSTLY: usize = 4;

/// Messages with the same trouble, in the order in which they were sent. It is never empty.
struct Spell(Vec<Message>);

impl Spell {
    fn start(&self) -> i64 {
        self.0[0].sent
    }

    fn end(&self) -> i64 {
        self.0[self.0.len() - 1].sent
    }

    /// What extends a short spell to a moment, on each side.
    fn margin(&self) -> i64 {
        (MOMENT - (self.end() - self.start())).max(0) / 2
    }

    fn links(&self) -> BTreeSet<Link> {
        self.0.iter().map(|message| message.link).collect()
    }
}

/// Who is blamed for a spell.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Culprit {
    /// Empty if only links or the network can be named.
    servers: Vec<Party>,
    is_network: bool,
    /// Random loss is another fault than a partition, even right after it.
    is_random_loss: bool,
}

struct Search<'e, 'a> {
    execution: &'e Execution<'a>,
    messages: &'e Messages,
    /// The trouble that is searched for.
    fate: Fate,
}

/// The faults that explain the lost messages, or the late ones.
pub(crate) fn faults(
    execution: &Execution<'_>,
    messages: &Messages,
    fate: Fate,
    stop: &Stop,
) -> Option<Vec<InferredFault>> {
    let search = Search { execution, messages, fate };
    let mut faults = Vec::new();
    for (culprit, spells) in search.blame(stop)? {
        go_on(stop)?;
        faults.extend(
            search.joined(spells).iter().filter_map(|spell| search.fault(&culprit, spell)).flat_map(for_each_server),
        );
    }

    // Clients may be on either side of a partition, so trouble with them alone belongs to a clearer fault at the same time.
    let is_clear = |fault: &InferredFault| {
        fault.affected.iter().filter(|send| execution.is_between_servers(**send)).count() >= MIN_MESSAGES
    };
    faults.order_by_key(|fault| Reverse((is_clear(fault), fault.affected.len())));
    let mut kept: Vec<InferredFault> = Vec::new();
    for fault in faults {
        let middle = execution.time(fault.event);
        let is_alone = || !kept.iter().any(|clearer| clearer.overlaps(middle - MOMENT, middle + MOMENT));
        if is_clear(&fault) || fault.peers.len() > 1 && is_alone() {
            kept.push(fault);
        }
    }

    // If all servers hear late from each other, the cluster is under load.
    kept.retain(|fault| !(fault.extent == Extent::Network && fate == Fate::Late));
    Some(kept)
}

/// A partition is a fault of each server on its smaller side.
fn for_each_server(fault: InferredFault) -> Vec<InferredFault> {
    let Extent::Side(others) = &fault.extent else { return vec![fault] };
    let side = || others.iter().copied().chain([fault.server]);
    let of_server = |server: Party| {
        let extent = Extent::Side(side().filter(|other| *other != server).collect());
        InferredFault { server, extent, ..fault.clone() }
    };
    side().map(of_server).collect()
}

/// The times in which troubled samples follow each other within `gap`, each with half a gap before and after it.
fn episodes(samples: &[Sample], gap: i64) -> Vec<&[Sample]> {
    let times = Vec::from_iter(samples.iter().filter(|sample| sample.is_troubled).map(|sample| sample.message.sent));
    let position = |time: i64| samples.partition_point(|sample| sample.message.sent < time);
    let bursts = times.chunk_by(|one, next| next - one <= gap).filter(|burst| burst.len() >= MIN_MESSAGES);
    bursts.map(|burst| &samples[position(burst[0] - gap / 2)..position(burst[burst.len() - 1] + gap / 2)]).collect()
}

/// The samples that outright failures leave for a comparison of rates. Good messages go too, or their links would look better than they are.
fn remainder(samples: &[Sample], explanations: &[Explanation]) -> Vec<Sample> {
    let position = |time: i64| samples.partition_point(|sample| sample.message.sent < time);
    let mut rest = samples.to_vec();
    for Explanation { accused, troubled, .. } in explanations {
        let links: BTreeSet<Link> = troubled.iter().map(|at| samples[*at].message.link.undirected()).collect();
        let start = position(samples[troubled[0]].message.sent - MOMENT / 2);
        let end = position(samples[troubled[troubled.len() - 1]].message.sent + MOMENT / 2);
        for Sample { message, is_between_peers, .. } in &mut rest[start..end] {
            message.is_excused |= !*is_between_peers
                || links.contains(&message.link.undirected())
                || accused.iter().any(|node| message.link.peer_of(*node).is_some());
        }
    }
    rest.retain(|sample| !sample.message.is_excused);
    rest
}

/// Loss comes in bursts, and in one burst either end of a link may look worse. A server that loses nothing to its other peers in
/// the whole episode is not accused; the other end is, if that does.
fn reviewed(episode: &[Sample], spell: &Spell, accused: Vec<Party>) -> Vec<Party> {
    let &[server] = &accused[..] else { return accused };
    let link = spell.0[0].link.undirected();
    let Some(peer) = link.peer_of(server) else { return accused };
    if spell.0.iter().any(|message| message.link.undirected() != link) {
        return accused;
    }

    let with_others = |node: Party| {
        episode.iter().filter(move |Sample { message, is_between_peers, .. }| {
            *is_between_peers && message.link.peer_of(node).is_some() && message.link.undirected() != link
        })
    };
    let has_own_loss = |node: Party| with_others(node).any(|sample| sample.is_troubled);
    let period = spell.start() - MOMENT / 2..=spell.end() + MOMENT / 2;
    match with_others(server).filter(|sample| period.contains(&sample.message.sent)).count() {
        // A follower may talk to nobody but its leader.
        0 => accused,
        _ if has_own_loss(server) => accused,
        _ if has_own_loss(peer) => vec![peer],
        MIN_MESSAGES.. => Vec::new(),
        _ => accused,
    }
}

impl Search<'_, '_> {
    fn is_spared(&self, message: &Message) -> bool {
        message.fate == Fate::Timely || self.fate == Fate::Lost && message.arrived.is_some()
    }

    /// The number of messages that fared well on some links.
    fn spared(&self, links: &BTreeSet<Link>, from: i64, until: i64) -> usize {
        let sent = self.messages.during(from, until).iter();
        sent.filter(|message| self.is_spared(message) && links.contains(&message.link)).count()
    }

    /// The spells of all links.
    fn spells(&self) -> Vec<Spell> {
        struct Open {
            spell: usize,
            spared: usize,
        }

        let mut spells: Vec<Spell> = Vec::new();
        let mut open: BTreeMap<Link, Open> = BTreeMap::new();
        for message in self.messages.iter() {
            match open.get_mut(&message.link) {
                Some(open) if self.is_spared(message) => open.spared += 1,
                _ if message.fate != self.fate => {}
                Some(open) if open.spared < RECOVERY && message.sent - spells[open.spell].end() <= MOMENT => {
                    spells[open.spell].0.push(*message);
                    open.spared = 0;
                }
                _ => {
                    open.insert(message.link, Open { spell: spells.len(), spared: 0 });
                    spells.push(Spell(vec![*message]));
                }
            }
        }

        spells.retain(|spell| self.is_dense(spell));
        spells
    }

    /// Any loss is a trouble. But jitter makes some messages late, and habits have exceptions, which are presumed lost.
    fn is_dense(&self, spell: &Spell) -> bool {
        let margin = spell.margin();
        let spared = || self.spared(&spell.links(), spell.start() - margin, spell.end() + margin);
        match self.fate {
            Fate::Lost if self.execution.basis == WhyBasis::Spans => MOSTLY * spared() <= spell.0.len(),
            Fate::Lost => true,
            _ => spared() <= MOSTLY * spell.0.len(),
        }
    }

    /// The messages in spells, and those that fared well. Empty without a spell.
    fn samples(&self) -> Vec<Sample> {
        let spells = self.spells();
        if spells.is_empty() {
            return Vec::new();
        }
        let mut is_troubled = vec![false; self.execution.events.len()];
        spells.iter().flat_map(|spell| &spell.0).for_each(|message| is_troubled[message.send] = true);

        let sample = |message: &Message| Sample {
            message: *message,
            is_troubled: is_troubled[message.send],
            is_between_peers: self.execution.are_peers(message.link.from, message.link.to),
        };
        self.messages
            .iter()
            .filter(|message| is_troubled[message.send] || self.is_spared(message))
            .map(sample)
            .collect()
    }

    /// The troubled messages by their culprit, unless that is a client.
    fn blame(&self, stop: &Stop) -> Option<BTreeMap<Culprit, Vec<Spell>>> {
        let mut blamed: BTreeMap<Culprit, Vec<Spell>> = BTreeMap::new();
        let mut record =
            |episode: &[Sample], samples: &[Sample], explanations: Vec<Explanation>, is_random_loss: bool| {
                for Explanation { accused, is_network, troubled } in explanations {
                    let spell = Spell(troubled.into_iter().map(|at| samples[at].message).collect());
                    let servers = if self.fate == Fate::Lost { reviewed(episode, &spell, accused) } else { accused };
                    blamed.entry(Culprit { servers, is_network, is_random_loss }).or_default().push(spell);
                }
            };

        for episode in episodes(&self.samples(), 2 * MOMENT) {
            let mut scopes = simple_scopes(episode);
            if self.fate == Fate::Lost {
                scopes.extend(partition_scopes(self.execution, episode));
            }
            let outright = cover::explain(self.execution, episode, &scopes, stop)?;

            for rest in episodes(&remainder(episode, &outright), MOMENT) {
                record(episode, rest, rates::explain(self.execution, rest, stop)?, self.fate == Fate::Lost);
            }
            record(episode, episode, outright, false);
        }

        blamed.retain(|culprit, _| culprit.servers.iter().all(|node| self.execution.is_server(*node)));
        Some(blamed)
    }

    /// Joins the spells of one culprit, unless its links worked for a while between them.
    fn joined(&self, mut spells: Vec<Spell>) -> Vec<Spell> {
        spells.order_by_number(Spell::start);

        let mut joined: Vec<Spell> = Vec::new();
        let (mut end, mut links) = (0, BTreeSet::new());
        for spell in spells {
            let goes_on = || {
                let allowed = if spell.start() - end <= MOMENT { RECOVERY * links.len() } else { MIN_MESSAGES };
                self.spared(&links, end, spell.start()) < allowed
            };
            if let Some(last) = joined.last_mut().filter(|_| goes_on()) {
                end = spell.end().max(end);
                links.extend(spell.links());
                last.0.extend(spell.0);
            } else {
                (end, links) = (spell.end(), spell.links());
                joined.push(spell);
            }
        }

        for Spell(messages) in &mut joined {
            messages.order_by_key(|message| message.send);
            messages.dedup_by_key(|message| message.send);
        }
        joined
    }

    /// `None` if the trouble is too slight for a fault.
    fn fault(&self, culprit: &Culprit, spell: &Spell) -> Option<InferredFault> {
        let (start, end, count) = (spell.start(), spell.end(), spell.0.len());
        let is_proven = self.fate == Fate::Lost && self.execution.basis != WhyBasis::Spans;
        if count < MIN_MESSAGES || end - start < if is_proven { MOMENT / 5 } else { MOMENT } {
            return None;
        }

        let links = spell.links();
        let mut peers: BTreeSet<Party> = links.iter().flat_map(|link| [link.from, link.to]).collect();
        let server = *culprit.servers.iter().chain(&peers).find(|node| self.execution.is_server(**node))?;
        peers.retain(|node| *node != server && !culprit.servers.contains(node));
        let extent = match &culprit.servers[..] {
            [] if culprit.is_network => Extent::Network,
            [] => Extent::Links(links.iter().map(|link| [link.from, link.to]).collect()),
            [_] => Extent::Server,
            [_, others @ ..] => Extent::Side(others.to_vec()),
        };

        let spared = self.spared(&links, start, end);
        let flow = self.flow(&culprit.servers, &peers, spell);
        let ailment = match self.fate {
            // Bursts with mostly good messages between them are no partition.
            Fate::Lost if is_proven && spared > count => Ailment::LossyLink,
            Fate::Lost if !culprit.is_random_loss || MOSTLY * spared <= count => Ailment::CutOff,
            Fate::Lost if !is_proven => return None,
            Fate::Lost => Ailment::LossyLink,
            _ if flow == Flow::Incoming && self.is_paced(server, spell) => Ailment::Slow,
            // A slow link delays what passes it, while a busy machine delays some messages here and there.
            _ if MOSTLY * spared <= count => Ailment::SlowLink,
            _ => return None,
        };

        let later = self.messages.during(end, i64::MAX);
        let has_recovered = later.iter().any(|message| self.is_spared(message) && links.contains(&message.link));
        let is_over = has_recovered || later.last().is_some_and(|last| last.sent - end > 2 * MOMENT);
        Some(InferredFault {
            extent,
            peers: peers.into_iter().collect(),
            flow,
            affected: spell.0.iter().map(|message| message.send).collect(),
            spared,
            time: percentile(spell.0.iter().filter_map(Message::transit), 50).unwrap_or(0),
            usual_time: self.messages.usual_time,
            ..InferredFault::new(ailment, server, spell.0[count / 2].send, start, is_over.then_some(end))
        })
    }

    /// A fault has one direction only if messages in the other one fared well.
    fn flow(&self, servers: &[Party], peers: &BTreeSet<Party>, spell: &Spell) -> Flow {
        let works = |link: fn(Party, Party) -> Link| {
            let links: BTreeSet<Link> =
                servers.iter().flat_map(|server| peers.iter().map(move |peer| link(*server, *peer))).collect();
            let troubled = spell.0.iter().filter(|message| links.contains(&message.link)).count();
            self.spared(&links, spell.start(), spell.end()) > NEGLIGIBLE * troubled + 1
        };
        match (works(|from, to| Link { from, to }), works(|to, from| Link { from, to })) {
            (true, false) => Flow::Incoming,
            (false, true) => Flow::Outgoing,
            _ => Flow::Both,
        }
    }

    /// Whether a server took its time for each input. What the network has delayed arrives in bursts, as it was sent.
    fn is_paced(&self, server: Party, spell: &Spell) -> bool {
        let last = spell.0.iter().filter_map(|message| message.arrived).max().unwrap_or(spell.end());
        let events = self.execution.during(spell.start(), last).map(|id| &self.execution.events[id]);
        let inputs: Vec<i64> =
            events.filter(|event| event.node == server && event.act == Act::Receive).map(|event| event.time).collect();

        // The backlog goes quickly once the server has recovered, so only the first half counts.
        let is_burst = |pair: &[i64]| pair[1] - pair[0] < self.messages.patience / 4;
        let first_half = &inputs[..inputs.partition_point(|time| *time <= spell.start().midpoint(last))];
        let has_waited = spell.0.iter().any(|message| message.arrived <= first_half.last().copied());
        has_waited && NEGLIGIBLE * first_half.windows(2).filter(|pair| is_burst(pair)).count() < first_half.len()
    }
}
