//! How well the places that became slower fit a fault of each service.
//!
//! A fault of a service slows down all calls to it, all calls from it, or all its own work. A caller has a part in one slow
//! call, and the callee in all of them.

use super::clue::{Change, Clue, Scope};
use super::contrast::Contrast;
use super::evidence::direct;
use super::evidence::slowdowns::{self, Site, Slowdown};
use super::measures::timing::{End, Place, Side};
use super::rules::Rule;
use super::suspect::{Slowness, Suspect};
use std::collections::{BTreeMap, BTreeSet};

/// Effects beyond e^1.5, or 4.5 times, fit no better: a larger change says no more about the location of the cause.
const FULL_FIT: f64 = 1.5;
/// Weight of a side that may also be slow because of another service: the calls from a service, and the own time of a caller
/// without client spans. Below 1, so that the direct explanation leads; above a half, so that two witnesses do.
const INDIRECT: f64 = 0.8;
/// The effect of a slowdown by a third.
const NOTABLE_EFFECT: f64 = 0.3;

impl Slowness {
    pub(super) fn strength(&self) -> f64 {
        self.largest_effect * self.share * self.own.max(self.incoming).max(self.outgoing).sqrt() * self.beside_peer
    }

    /// Whether its calls became slower, but hardly its own work.
    pub(super) fn is_network(&self) -> bool {
        self.own * 4.0 < self.incoming.max(self.outgoing)
    }

    pub(super) fn has_slower_work(&self) -> bool {
        self.own * FULL_FIT > NOTABLE_EFFECT
    }
}

/// The sums over the places on one side of a service.
#[derive(Clone, Copy, Default)]
struct SideSums {
    places: f64,
    fit: f64,
    weight: f64,
}

/// The size of a change.
#[derive(Clone, Copy, Default)]
struct Size {
    weight: f64,
    effect: f64,
}

/// The size of a change for the service at one end: that of the whole place, or of its instances that stand out. Their share
/// counts as that of a slow tail does.
fn size(slowdown: &Slowdown<'_>, end: Option<End>) -> Size {
    let sites = || slowdown.sites.iter().filter(|site| Some(site.end) == end && site.stands_out);
    let share = sites().map(|site| site.share).sum::<f64>().cbrt();
    let larger = |size: Size, site: &Site<'_>| Size {
        weight: size.weight.max(share * site.shift.weight()),
        effect: size.effect.max(site.shift.effect.ln()),
    };
    sites().fold(Size { weight: slowdown.shift.weight(), effect: slowdown.shift.effect.ln() }, larger)
}

#[derive(Default)]
struct Tally<'a>(BTreeMap<&'a str, (Suspect<'a>, [SideSums; 3])>);

impl<'a> Tally<'a> {
    /// Counts a change against a service. Without an end, the service is only called from the place, without client spans.
    fn blame(&mut self, service: &'a str, side: Side, end: Option<End>, slowdown: &Slowdown<'a>) {
        let (suspect, sums) =
            self.0.entry(service).or_insert_with(|| (Suspect { service, ..Suspect::default() }, Default::default()));
        let (size, factor) = (size(slowdown, end), if end.is_some() { 1.0 } else { INDIRECT });
        let sums = &mut sums[side as usize];
        sums.places += 1.0;
        sums.fit += (factor * size.effect).min(FULL_FIT) / FULL_FIT;
        sums.weight += factor * size.weight;
        suspect.is_recorded |= side != Side::Incoming;
        let whole = (Scope::All, &slowdown.shift, slowdown.is_proven);
        let sites = slowdown.sites.iter().filter(|site| Some(site.end) == end).map(|site| {
            let scope = if site.stands_out { Scope::Only } else { Scope::Node };
            (scope(site.instance.to_owned()), &site.shift, true)
        });
        suspect.clues.extend(sites.chain([whole]).map(|(scope, shift, is_proven)| {
            let change = Change::Timing(slowdown.place, Box::new(shift.clone()));
            Clue { scope, is_proven, ..Clue::proven(service, factor * shift.weight(), change) }
        }));
    }
}

/// All services that have a part in a place that can be compared.
pub(super) fn suspects(contrast: Contrast<'_>) -> BTreeMap<&str, Suspect<'_>> {
    let (mut tally, mut total_weight, mut largest) = (Tally::default(), 0.0, Size::default());
    let callees = direct::Callees::new(contrast.now);
    for slowdown in slowdowns::find(contrast, &callees) {
        let [worker, caller] = [End::Worker, End::Caller].map(|end| size(&slowdown, Some(end)));
        let size = if caller.weight > worker.weight { caller } else { worker };
        total_weight += size.weight;
        largest = if size.weight > largest.weight { size } else { largest };
        match slowdown.place {
            Place::Own { service, .. } => {
                tally.blame(service, Side::Own, Some(End::Worker), &slowdown);
                let callees = callees
                    .of(slowdown.place)
                    .filter(|callee| slowdown.sites.is_empty() && Rule::DirectCall.applies_to(callee));
                callees.for_each(|callee| tally.blame(callee, Side::Incoming, None, &slowdown));
            }
            // A message to itself.
            Place::Gap { caller, service, .. } if caller == service && !contrast.is_cluster(service) => {
                tally.blame(service, Side::Own, Some(End::Worker), &slowdown);
            }
            Place::Gap { caller, service, .. } => {
                tally.blame(service, Side::Incoming, Some(End::Worker), &slowdown);
                tally.blame(caller, Side::Outgoing, Some(End::Caller), &slowdown);
            }
        }
    }
    let peers: BTreeSet<&str> = tally.0.iter().filter(|(_, (of, _))| !of.is_recorded).map(|(peer, _)| *peer).collect();
    let mut suspects = BTreeMap::new();
    for (service, (mut suspect, sums)) in tally.0 {
        let [own, incoming, outgoing] = sums.map(|side| side.fit / side.places.max(1.0));
        // A single slow outgoing call is evidence against the called service instead, unless only some instances have it.
        let is_own =
            sums[Side::Outgoing as usize].places > 1.0 || suspect.clues.iter().any(|clue| clue.scope != Scope::All);
        suspect.facts.slowness = Slowness {
            largest_effect: largest.effect,
            share: (sums.iter().map(|side| side.weight).sum::<f64>() / f64::max(total_weight, f64::MIN_POSITIVE))
                .min(1.0),
            own,
            incoming,
            outgoing: if is_own { INDIRECT * outgoing } else { 0.0 },
            beside_peer: beside_peer(&suspect, &peers),
        };
        suspects.insert(service, suspect);
    }
    suspects
}

fn beside_peer(suspect: &Suspect<'_>, peers: &BTreeSet<&str>) -> f64 {
    let strongest = suspect.clues.iter().max_by(|a, b| a.weight.total_cmp(&b.weight));
    match strongest.map(|clue| (clue.weight, &clue.change)) {
        Some((most, Change::Timing(Place::Gap { service, .. }, _)))
            if most > 0.0
                && service != suspect.service
                && peers.contains(&**service)
                && Rule::SlowPeer.applies_to(suspect.service) =>
        {
            let others = suspect.clues.iter().filter(|clue| !clue.touches(service));
            others.map(|clue| clue.weight / most).fold(0.0, f64::max)
        }
        _ => 1.0,
    }
}
