//! Finds the servers behind lost and late messages.
//!
//! A *spell* is a time in which one link kept losing or delaying messages. Either end may be at fault, and their other links
//! decide: the faulty server has trouble with its other peers too, while the healthy one still reaches them. So a leader is not
//! blamed for a follower, although it takes part in all of the follower's messages.

use crate::execution::{Act, Execution, Party};
use crate::fault::{Ailment, Flow, InferredFault};
use crate::messages::{Fate, Link, MOMENT, Message, Messages};
use crate::{go_on, percentile};
use causet_checkers::budget::Stop;
use causet_checkers::order::Sort;
use causet_report::outcome::WhyBasis;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Fewer messages are mishaps, which any network has.
const MIN_MESSAGES: usize = 5;
/// So many timely messages in a row end a spell.
const RECOVERY: usize = 24;
/// The odds from which messages mostly have one fate, and from which the other fate is negligible.
const MOSTLY: usize = 4;
const NEGLIGIBLE: usize = 8;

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

    /// Whether most of this spell lies within another one.
    fn is_during(&self, other: &Self) -> bool {
        (other.start() - MOMENT / 2..=other.end() + MOMENT / 2).contains(&self.0[self.0.len() / 2].sent)
    }
}

/// The peers with which a node had trouble, less those with which it had none. Clients may be on either side of a partition, so
/// they only break ties.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Suspicion {
    servers: i64,
    clients: i64,
}

/// Who is blamed for a spell.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Culprit {
    server: Party,
    is_ambiguous: bool,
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
        faults.extend(search.joined(spells).iter().filter_map(|spell| search.fault(culprit, spell)));
    }

    // Trouble with clients alone, or on a link that could be anyone's, belongs to a clearer fault at the same time.
    let is_clear =
        |fault: &InferredFault| !fault.is_ambiguous && fault.peers.iter().any(|peer| execution.is_server(*peer));
    faults.order_by_key(|fault| Reverse((is_clear(fault), fault.affected.len())));
    let mut kept: Vec<InferredFault> = Vec::new();
    for fault in faults {
        let middle = execution.time(fault.event);
        if is_clear(&fault) || !kept.iter().any(|clearer| clearer.overlaps(middle - MOMENT, middle + MOMENT)) {
            kept.push(fault);
        }
    }

    // If all servers hear late from each other, the cluster is under load.
    kept.retain(|fault| !(fault.is_ambiguous && fate == Fate::Late && fault.peers.len() > 1));
    Some(kept)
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

    /// Gives each spell to a server. The longest spells have the best evidence, and their culprits take the shorter ones.
    fn blame(&self, stop: &Stop) -> Option<BTreeMap<Culprit, Vec<Spell>>> {
        let mut spells = self.spells();
        let mut is_troubled = vec![false; self.execution.events.len()];
        spells.iter().flat_map(|spell| &spell.0).for_each(|message| is_troubled[message.send] = true);

        let middle = |spell: &Spell| spell.0[spell.0.len() / 2].sent;
        spells.order_by_number(middle);
        let mut order: Vec<usize> = (0..spells.len()).collect();
        order.order_by_key(|at| {
            Reverse((self.execution.is_between_servers(spells[*at].0[0].send), spells[*at].0.len()))
        });

        let mut culprits: Vec<Option<Culprit>> = vec![None; spells.len()];
        for at in order {
            go_on(stop)?;
            let seed = &spells[at];
            let Some(culprit) = culprits[at].is_none().then(|| self.culprit(seed, &is_troubled)).flatten() else {
                continue;
            };

            let first = spells.partition_point(|spell| middle(spell) < seed.start() - MOMENT / 2);
            for other in (first..spells.len()).take_while(|other| spells[*other].is_during(seed)) {
                if spells[other].0[0].link.peer_of(culprit.server).is_some() {
                    culprits[other].get_or_insert(culprit);
                }
            }
        }

        let mut blamed: BTreeMap<Culprit, Vec<Spell>> = BTreeMap::new();
        for (culprit, spell) in culprits.into_iter().zip(spells).filter_map(|(culprit, spell)| Some((culprit?, spell)))
        {
            blamed.entry(culprit).or_default().push(spell);
        }
        Some(blamed)
    }

    /// The end of a spell's link that is at fault; `None` if that is a client.
    fn culprit(&self, spell: &Spell, is_troubled: &[bool]) -> Option<Culprit> {
        let Link { from, to } = spell.0[0].link;
        let [sender, receiver] = [from, to].map(|node| self.suspicion(node, spell, is_troubled));

        let has_many = |suspicion: Suspicion| suspicion.servers >= 0 && suspicion.servers + suspicion.clients > 1;
        let server = match [from, to].map(|node| self.execution.is_server(node)) {
            [true, true] if sender == receiver => return Some(Culprit { server: from.min(to), is_ambiguous: true }),
            [true, true] if sender > receiver => from,
            [true, true] => to,
            [true, false] if has_many(sender) => from,
            [false, true] if has_many(receiver) => to,
            _ => return None,
        };
        Some(Culprit { server, is_ambiguous: false })
    }

    /// Faults may have one direction, so only messages in that of the spell clear a node.
    fn suspicion(&self, node: Party, spell: &Spell, is_troubled: &[bool]) -> Suspicion {
        let is_sender = spell.0[0].link.from == node;
        let margin = spell.margin();

        let mut peers: BTreeMap<Party, i64> = BTreeMap::new();
        for message in self.messages.during(spell.start() - margin, spell.end() + margin) {
            let Some(peer) = message.link.peer_of(node) else { continue };
            if is_troubled[message.send] {
                *peers.entry(peer).or_default() += NEGLIGIBLE as i64;
            } else if self.is_spared(message) && (message.link.from == node) == is_sender {
                *peers.entry(peer).or_default() -= 1;
            }
        }

        let mut suspicion = Suspicion::default();
        for (peer, balance) in peers {
            let side = if self.execution.is_server(peer) { &mut suspicion.servers } else { &mut suspicion.clients };
            *side += balance.signum();
        }
        suspicion
    }

    /// Joins the spells of one server, unless its links worked for a while between them.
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

        joined.iter_mut().for_each(|spell| spell.0.order_by_key(|message| message.send));
        joined
    }

    /// `None` if the trouble is too slight for a fault.
    fn fault(&self, Culprit { server, is_ambiguous }: Culprit, spell: &Spell) -> Option<InferredFault> {
        let (start, end, count) = (spell.start(), spell.end(), spell.0.len());
        let is_proven = self.fate == Fate::Lost && self.execution.basis != WhyBasis::Spans;
        if count < MIN_MESSAGES || end - start < if is_proven { MOMENT / 5 } else { MOMENT } {
            return None;
        }

        let links = spell.links();
        let peers: BTreeSet<Party> = links.iter().filter_map(|link| link.peer_of(server)).collect();
        let spared = self.spared(&links, start, end);
        let flow = self.flow(server, &peers, spell);
        let ailment = match self.fate {
            Fate::Lost if MOSTLY * spared <= count => Ailment::CutOff,
            Fate::Lost => Ailment::LossyLink,
            _ if flow == Flow::Incoming && !is_ambiguous && self.is_paced(server, spell) => Ailment::Slow,
            // A slow link delays what passes it, while a busy machine delays some messages here and there.
            _ if MOSTLY * spared <= count => Ailment::SlowLink,
            _ => return None,
        };

        let later = self.messages.during(end, i64::MAX);
        let has_recovered = later.iter().any(|message| self.is_spared(message) && links.contains(&message.link));
        let is_over = has_recovered || later.last().is_some_and(|last| last.sent - end > 2 * MOMENT);
        Some(InferredFault {
            is_ambiguous,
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
    fn flow(&self, server: Party, peers: &BTreeSet<Party>, spell: &Spell) -> Flow {
        let works = |link: &dyn Fn(Party) -> Link| {
            let links: BTreeSet<Link> = peers.iter().map(|peer| link(*peer)).collect();
            let troubled = spell.0.iter().filter(|message| links.contains(&message.link)).count();
            self.spared(&links, spell.start(), spell.end()) > NEGLIGIBLE * troubled + 1
        };
        match (works(&|to| Link { from: server, to }), works(&|from| Link { from, to: server })) {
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
