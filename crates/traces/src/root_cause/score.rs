//! Whose fault is it? Combines all clues into a score for each service.
//!
//! The score for slowness is *strength × share × √fit*: the effect of the change that weighs most; the share of all weights
//! that involve the service; and the fit between the changes and a fault of the service, which would slow down all
//! calls to it, all calls from it, or all its own work. The share ranks a caller, which is involved in one slow call,
//! below the callee, which is involved in all of them. The strongest other clue is added to the score.

use super::clue::{Change, Clue, SYMPTOM, Scope};
use super::contrast::Contrast;
use super::evidence::repertoire::repertoires;
use super::evidence::slowdowns::{self, Site, Slowdown};
use super::evidence::timing::{End, Place, Side};
use super::evidence::{direct, early_end, failures, idle, load, more_calls, vanished};
use causet_checkers::order::Sort;
use std::collections::{BTreeMap, BTreeSet};

/// Effects beyond e^1.5, or 4.5 times, fit no better: a larger change says no more about the location of the cause.
const FULL_FIT: f64 = 1.5;
/// Weight of outgoing calls: they all slow down if the service's network does, but also if a service that all of them
/// need does.
const CALLS_OUT: f64 = 0.8;

/// A service and the evidence against it.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspect<'a> {
    pub service: &'a str,
    pub score: f64,
    /// Those that are proven first, then the strongest.
    pub clues: Vec<Clue<'a>>,
    /// By [`Side`]: how much of it changed, from 0 to 1.
    fit: [f64; 3],
    /// The contribution of all evidence but `timing` to the score.
    broken: f64,
    /// Whether it records spans; databases often do not.
    pub is_recorded: bool,
}

impl<'a> Suspect<'a> {
    pub(super) fn proven(&self) -> impl Iterator<Item = &Clue<'a>> + Clone {
        self.clues.iter().take_while(|clue| clue.is_proven)
    }

    /// Of some of its clues, the one that explains best why it is suspect.
    pub(super) fn telling<'b>(&self, mut clues: impl Iterator<Item = &'b Clue<'a>> + Clone) -> Option<&'b Clue<'a>> {
        // Failures and early ends are the reason if they are most of the score.
        let is_broken = self.broken * 2.0 > self.score;
        // A call that fails also stops early, but the error says more.
        let is_error =
            |clue: &&Clue<'_>| matches!(clue.change, Change::Failures(..)) && clue.weight >= SYMPTOM * self.broken;
        let error = clues.clone().find(is_error).filter(|_| is_broken);
        error.or_else(|| clues.clone().find(|clue| clue.is_timing() != is_broken)).or_else(|| clues.next())
    }

    /// Whether it is a cause of its own: it has a clue that the suspects before it have no part in, and that is no mere side effect
    /// beside theirs.
    pub(super) fn is_independent(&self, before: &[Self]) -> bool {
        let strongest = before.iter().flat_map(Self::proven).map(|clue| clue.weight).fold(0.0, f64::max);
        self.proven().filter(|clue| clue.weight >= SYMPTOM * strongest).any(|clue| {
            let is_same = |other: &Clue<'_>| matches!((&clue.change, &other.change), (Change::Timing(a, _), Change::Timing(b, _)) if a == b);
            !before.iter().any(|other| clue.touches(other.service) || other.clues.iter().any(is_same))
        })
    }

    /// Whether its calls became slower, but hardly its own work.
    pub(super) fn is_network(&self) -> bool {
        let [own, incoming, outgoing] = self.fit;
        own * 4.0 < incoming.max(outgoing)
    }

    /// If its calls to a peer without spans changed most: how strong its other changes are in comparison; otherwise 1. A locked
    /// table slows down a single client, and there are no spans to show that the time was spent in the database.
    fn beside_peer(&self, peers: &BTreeSet<&str>) -> f64 {
        let strongest = self.clues.iter().max_by(|a, b| a.weight.total_cmp(&b.weight));
        match strongest.map(|clue| (clue.weight, &clue.change)) {
            Some((most, Change::Timing(Place::Gap { service, .. }, _)))
                if most > 0.0 && service != self.service && peers.contains(&**service) =>
            {
                let others = self.clues.iter().filter(|clue| !clue.touches(service));
                others.map(|clue| clue.weight / most).fold(0.0, f64::max)
            }
            _ => 1.0,
        }
    }
}

/// The other side of the only connection of a service that changed: nothing else that either of them does became slower,
/// although both record spans and have other connections.
pub(super) fn connection<'a>(clue: &Clue<'a>, suspects: &[Suspect<'a>]) -> Option<&'a str> {
    let Change::Timing(Place::Gap { caller, service, .. }, _) = clue.change else { return None };
    let is_only = |end: &str| {
        let known = suspects
            .iter()
            .filter(|suspect| suspect.service == end && suspect.is_recorded)
            .flat_map(|suspect| &suspect.clues);
        let mut others = known.filter(|clue| !(clue.touches(caller) && clue.touches(service)));
        // Of a connection with a handful of requests, nobody knows whether it changed.
        let is_known = |clue: &Clue<'_>| matches!(&clue.change, Change::Timing(Place::Gap { .. }, shift) if shift.requests.iter().all(|n| *n >= 5));
        others.clone().any(is_known) && others.all(|other| !other.is_proven && other.weight < SYMPTOM * clue.weight)
    };
    let other = if caller == clue.service { service } else { caller };
    (clue.scope == Scope::All && caller != service && is_only(caller) && is_only(service)).then_some(other)
}

/// All services with evidence against them, the highest score first.
pub(super) fn weigh(contrast: Contrast<'_>) -> Vec<Suspect<'_>> {
    let mut suspects = slow(contrast);
    let proven = suspects.values().filter(|suspect| suspect.clues.iter().any(|clue| clue.is_proven));
    let slowest = proven.map(|suspect| suspect.score).filter(|score| *score >= 1.0).fold(0.0, f64::max);
    let mut clues = failures::clues(contrast, slowest);
    if contrast.is_over_time() {
        let repertoires = repertoires(contrast.normal, contrast.now);
        let (proven, doubtful): (Vec<_>, Vec<_>) =
            early_end::clues(contrast, &repertoires).into_iter().partition(|clue| clue.is_proven);
        clues.extend(proven);
        vanished::blame(&repertoires, &mut clues);
        vanished::blame_failing(contrast.now, &repertoires, &mut clues);
        direct::excuse(contrast.normal, &repertoires, &mut clues);
        clues.extend(idle::clues(contrast));
        clues.extend(more_calls::clues(contrast, &repertoires));
        // By a third or more.
        let slower = suspects.values().filter(|suspect| suspect.fit[Side::Own as usize] * FULL_FIT > 0.3).count();
        if slower > 1 && 2 * slower > suspects.values().filter(|suspect| suspect.is_recorded).count() {
            clues.extend(load::entry(contrast));
        }
        clues.extend(doubtful.into_iter().map(|clue| Clue { weight: SYMPTOM * clue.weight, ..clue }));
    }
    for clue in clues {
        let suspect =
            suspects.entry(clue.service).or_insert_with(|| Suspect { service: clue.service, ..Suspect::default() });
        // Beside proven changes, a doubtful one explains nothing.
        if clue.is_proven || !suspect.clues.iter().any(|clue| clue.is_proven) {
            suspect.broken = suspect.broken.max(clue.weight);
        }
        suspect.clues.push(clue);
    }
    let mut suspects: Vec<Suspect<'_>> = suspects.into_values().collect();
    for suspect in &mut suspects {
        suspect.score += suspect.broken;
        suspect.clues.order_by(|a, b| b.is_proven.cmp(&a.is_proven).then(b.weight.total_cmp(&a.weight)));
    }
    // Services whose changes may all be chance rank below the best one with a proven change.
    let best = |is_proven: bool| {
        let such = suspects.iter().filter(|suspect| suspect.proven().next().is_some() == is_proven);
        such.map(|suspect| suspect.score).fold(0.0, f64::max)
    };
    let scale = if best(true) > 0.0 { (SYMPTOM * best(true) / best(false)).min(1.0) } else { 1.0 };
    suspects.iter_mut().filter(|suspect| suspect.proven().next().is_none()).for_each(|suspect| suspect.score *= scale);
    // Scores have an upper limit, so they can be equal. Then the service that made more requests fail, or added more time, leads.
    let extent = |suspect: &Suspect<'_>| {
        let of_clue = |clue: &Clue<'_>| match &clue.change {
            Change::Failures(of, [_, now]) => (contrast.now.failures.get(of).map_or(0, |of| of.decisive), now.some),
            change => (0, change.shift().map_or(0, |shift| (shift.added_ms * shift.requests[1] as f64) as u64)),
        };
        suspect.proven().map(of_clue).max()
    };
    suspects.order_by(|a, b| b.score.total_cmp(&a.score).then_with(|| extent(b).cmp(&extent(a))));
    suspects
}

/// The sums over the places on one side of a service.
#[derive(Clone, Copy, Default)]
struct SideSums {
    places: f64,
    fit: f64,
    weight: f64,
}

/// The size of a change, as its weight and its effect.
type Size = (f64, f64);

impl Slowdown<'_> {
    /// The size of the change for the service at one end: that of the whole place, or of its instances that stand out. Their
    /// share counts as that of a slow tail does.
    fn size(&self, end: End) -> Size {
        let sites = || self.sites.iter().filter(|site| site.end == end && site.stands_out);
        let share = sites().map(|site| site.share).sum::<f64>().cbrt();
        let larger = |(weight, effect): Size, site: &Site<'_>| {
            (weight.max(share * site.shift.weight()), effect.max(site.shift.effect))
        };
        sites().fold((self.shift.weight(), self.shift.effect), larger)
    }
}

fn slow<'a>(contrast: Contrast<'a>) -> BTreeMap<&'a str, Suspect<'a>> {
    let mut suspects: BTreeMap<&str, (Suspect<'_>, [SideSums; 3])> = BTreeMap::new();
    let (mut total, mut strongest): (f64, Size) = Default::default();
    let callees = direct::Callees::new(contrast.now);
    for slowdown in slowdowns::find(contrast, &callees) {
        let (place, sizes) = (slowdown.place, [End::Worker, End::Caller].map(|end| slowdown.size(end)));
        total += sizes[0].0.max(sizes[1].0);
        strongest = sizes.into_iter().fold(strongest, |most, size| if size.0 > most.0 { size } else { most });
        let mut blame = |service: &'a str, side: Side, end: Option<End>, factor: f64| {
            let (suspect, sums) = suspects
                .entry(service)
                .or_insert_with(|| (Suspect { service, ..Suspect::default() }, Default::default()));
            let (weight, effect) =
                end.map_or((slowdown.shift.weight(), slowdown.shift.effect), |end| slowdown.size(end));
            let sums = &mut sums[side as usize];
            sums.places += 1.0;
            sums.fit += (factor * effect).min(FULL_FIT) / FULL_FIT;
            sums.weight += factor * weight;
            suspect.is_recorded |= side != Side::Incoming;
            let whole = (Scope::All, &slowdown.shift, slowdown.is_proven);
            let sites = slowdown.sites.iter().filter(|site| Some(site.end) == end).map(|site| {
                let scope = if site.stands_out { Scope::Only } else { Scope::Node };
                (scope(site.instance.to_owned()), &site.shift, true)
            });
            suspect.clues.extend(sites.chain([whole]).map(|(scope, shift, is_proven)| {
                let change = Change::Timing(place, Box::new(shift.clone()));
                Clue { service, scope, change, weight: factor * shift.weight(), is_proven }
            }));
        };
        match place {
            Place::Own { service, .. } => {
                blame(service, Side::Own, Some(End::Worker), 1.0);
                let callees = callees.of(place).filter(|_| slowdown.sites.is_empty());
                callees.for_each(|callee| blame(callee, Side::Incoming, None, direct::WEIGHT));
            }
            // A message to itself.
            Place::Gap { caller, service, .. } if caller == service && !contrast.is_cluster(service) => {
                blame(service, Side::Own, Some(End::Worker), 1.0);
            }
            Place::Gap { caller, service, .. } => {
                blame(service, Side::Incoming, Some(End::Worker), 1.0);
                blame(caller, Side::Outgoing, Some(End::Caller), 1.0);
            }
        }
    }
    let peers: BTreeSet<&str> = suspects.iter().filter(|(_, (of, _))| !of.is_recorded).map(|(peer, _)| *peer).collect();
    let scored = |(service, (mut suspect, sums)): (&'a str, (Suspect<'a>, [SideSums; 3]))| {
        let [own, incoming, outgoing] = sums.map(|side| side.fit / side.places.max(1.0));
        // A single slow outgoing call is evidence against the called service instead, unless only some instances have it.
        let is_own =
            sums[Side::Outgoing as usize].places > 1.0 || suspect.clues.iter().any(|clue| clue.scope != Scope::All);
        suspect.fit = [own, incoming, if is_own { CALLS_OUT * outgoing } else { 0.0 }];
        let share = (sums.iter().map(|side| side.weight).sum::<f64>() / total.max(f64::MIN_POSITIVE)).min(1.0);
        let fit = suspect.fit.into_iter().fold(0.0, f64::max).sqrt();
        suspect.score = strongest.1 * share * fit * suspect.beside_peer(&peers);
        (service, suspect)
    };
    suspects.into_iter().map(scored).collect()
}
