//! Anomalies of reads. A *place* is a register, a key, or the membership of one element in a set ([`Access`]).
//!
//! The *sources* of a read are the operations that may have written what it saw, and were not called after it had returned.
//!
//! | anomaly | definition |
//! |---|---|
//! | stale read | after all sources and before the read, another value was written or seen; or the read lacks an earlier append |
//! | lost write | the same, if the read found nothing or lacks an append, and so do all reads that are not before it |
//! | unwritten read | there is no source, and it is not the initial value |
//! | aborted read | the same, but a failed operation would have written it |

use super::{Violated, short};
use crate::explain::AnomalyName;
use crate::history::Value;
use crate::models::Access;
use crate::verdict::Conclusion;
use std::collections::{BTreeMap, BTreeSet};

/// What a read saw in one place.
struct Observation {
    read: u32,
    place: Value,
    value: Value,
}

/// What an operation did to that place.
enum Effect<'a> {
    Saw(Value),
    Wrote(Value),
    Appended(&'a str),
    /// It may have written anything.
    Unknown,
}

struct Event<'a> {
    index: u32,
    effect: Effect<'a>,
}

pub(super) fn anomaly(object: &Violated<'_>, read: u32) -> Option<Conclusion> {
    observations(object, read).into_iter().take_while(|_| object.allows_pass()).find_map(|seen| {
        let events = object.not_after(read).flat_map(|index| events(object, index, &seen.place)).collect();
        let past = Past { object, seen, events };
        past.unwritten().or_else(|| Some(past.missed(past.missed_append().or_else(|| past.replacement())?)))
    })
}

/// The last write that may explain why `witness` saw another value than the wrong operation, unless one is shown or cited.
pub(super) fn unshown_source(object: &Violated<'_>, conclusion: &Conclusion, witness: u32) -> Option<u32> {
    let (wrong, newer) = observations(object, conclusion.operation).into_iter().find_map(|wrong| {
        match events(object, witness, &wrong.place).pop()?.effect {
            Effect::Saw(newer) if newer != wrong.value => Some((wrong, newer)),
            _ => None,
        }
    })?;

    let events = object.not_after(witness).flat_map(|index| events(object, index, &wrong.place));
    let sources = events.filter(|event| match &event.effect {
        Effect::Wrote(value) => *value == newer,
        Effect::Appended(tail) => contains(&newer, tail) && !contains(&wrong.value, tail),
        Effect::Saw(_) | Effect::Unknown => false,
    });
    let sources = Vec::from_iter(sources.map(|event| event.index));

    let is_shown = sources.iter().any(|&source| object.is_shown(source) || conclusion.cites(source));
    sources.into_iter().max_by_key(|&source| object.history.operation(source).call).filter(|_| !is_shown)
}

/// What an operation read and wrote; `None` if it may have written anything.
fn accesses(object: &Violated<'_>, index: u32) -> Option<Vec<Access>> {
    let Violated { history, model, .. } = *object;
    let operation = history.operation(index);
    let of_several_keys = || match history.function(index as usize) {
        "multi-get" => {
            let pairs = operation.input.as_list()?.iter().zip(operation.output.as_list()?);
            // A list in place of a value may be a key with its value, or a value with its version.
            let pairs = pairs.filter(|(_, value)| !matches!(value, Value::List(_) | Value::Map(_)));
            Some(pairs.map(|(key, value)| Access::Read { place: key.clone(), value: value.clone() }).collect())
        }
        "multi-put" => {
            let pairs = operation.input.as_list()?.iter().map(Value::as_pair);
            pairs
                .map(|pair| pair.map(|(key, value)| Access::Write { place: key.clone(), value: value.clone() }))
                .collect()
        }
        _ => None,
    };

    let known = model.footprint(history, index).ok().flatten().or_else(of_several_keys);
    known.or_else(|| model.only_reads(history, index).ok()?.then(Vec::new))
}

fn observations(object: &Violated<'_>, read: u32) -> Vec<Observation> {
    let mut observations = Vec::new();
    let mut own_writes = BTreeSet::new();
    for access in accesses(object, read).unwrap_or_default() {
        match access {
            Access::Read { place, value } if !own_writes.contains(&place) => {
                observations.push(Observation { read, place, value });
            }
            Access::Write { place, .. } => drop(own_writes.insert(place)),
            Access::Members(members) => {
                // Most elements of a large set have nothing to do with the violation.
                let written = written_places(object, object.not_after(read));
                let unwritten = members.iter().find(|member| !written.contains(member)).cloned();
                for place in unwritten.into_iter().chain(disputed_elements(object, &members)) {
                    observations.push(Observation { read, value: members.contains(&place).into(), place });
                }
            }
            Access::Read { .. } | Access::Other { .. } => {}
        }
    }
    observations
}

/// The elements that the counterexample's operations are about; for a read of the whole set, those in which it differs.
fn disputed_elements(object: &Violated<'_>, members: &[Value]) -> BTreeSet<Value> {
    let members = BTreeSet::from_iter(members.iter().cloned());
    let mut disputed = BTreeSet::new();
    for access in object.example.operations.iter().filter_map(|&index| accesses(object, index)).flatten() {
        match access {
            Access::Members(others) => disputed.extend(&BTreeSet::from_iter(others) ^ &members),
            Access::Read { place, .. } | Access::Write { place, .. } | Access::Other { place, .. } => {
                disputed.insert(place);
            }
        }
    }
    disputed
}

fn written_places(object: &Violated<'_>, indices: impl Iterator<Item = u32>) -> BTreeSet<Value> {
    let all = indices.filter_map(|index| accesses(object, index)).flatten();
    all.filter_map(|access| if let Access::Write { place, .. } = access { Some(place) } else { None }).collect()
}

fn events<'a>(object: &Violated<'a>, index: u32, wanted: &Value) -> Vec<Event<'a>> {
    let operation = object.history.operation(index);
    let Some(accesses) = accesses(object, index) else {
        let is_append = object.history.function(index as usize) == "append" && wanted.is_nil();
        let text = operation.input.as_str().filter(|_| is_append);
        return vec![Event { index, effect: text.map_or(Effect::Unknown, Effect::Appended) }];
    };

    // `cas [2, 2]` can't bring back a value that is gone.
    let is_idle = object.history.function(index as usize) == "cas"
        && operation.input.as_pair().is_some_and(|(old, new)| old == new);
    let effects = accesses.into_iter().filter_map(|access| match access {
        Access::Write { place, value } if place == *wanted && !is_idle => Some(Effect::Wrote(value)),
        _ if !object.is_ok(index) => None,
        Access::Read { place, value } if place == *wanted => Some(Effect::Saw(value)),
        Access::Members(members) => Some(Effect::Saw(members.contains(wanted).into())),
        _ => None,
    });
    effects.map(|effect| Event { index, effect }).collect()
}

/// What may have happened to a place before a read of it.
struct Past<'a> {
    object: &'a Violated<'a>,
    seen: Observation,
    events: Vec<Event<'a>>,
}

impl<'a> Past<'a> {
    fn is_source(&self, event: &Event<'_>) -> bool {
        match &event.effect {
            Effect::Saw(_) => false,
            Effect::Wrote(value) => *value == self.seen.value,
            Effect::Appended(tail) => self.seen.value.as_str().is_some_and(|text| text.ends_with(tail)),
            Effect::Unknown => true,
        }
    }

    fn is_membership(&self) -> bool {
        !self.seen.place.is_nil() && self.object.model.blank() == Value::Bool(false)
    }

    fn is_absent(&self, value: &Value) -> bool {
        value.is_nil() || value.as_str() == Some("") || self.is_membership() && *value == Value::Bool(false)
    }

    /// The first other read to return the same value, if that was before this one.
    fn first_sighting(&self) -> Option<u32> {
        let same =
            self.events.iter().filter(|event| matches!(&event.effect, Effect::Saw(it) if *it == self.seen.value));
        let earlier = same.map(|event| event.index).filter(|&index| self.object.precedes(index, self.seen.read));
        earlier.min_by_key(|&index| self.object.history.operation(index).ret)
    }

    /// Whether the place may have had the value when the history began.
    fn may_be_initial(&self) -> bool {
        let Observation { place, value, .. } = &self.seen;
        let object = self.object;
        let mut stated = ["initial", "contents"].into_iter().filter_map(|name| object.options.get(name));
        let is_stated = stated.any(|start| match start {
            Value::Map(pairs) if !place.is_nil() => pairs.iter().any(|(_, initial)| initial == value),
            Value::List(items) if self.is_membership() => items.contains(place),
            Value::List(pairs) if !place.is_nil() => pairs.iter().any(|pair| pair.as_pair() == Some((place, value))),
            start => start == value,
        });

        // A read that no source explains, and that is not the violation, has shown the initial value.
        let is_inferred = self.first_sighting().is_some_and(|first| {
            !object.is_blamed(first) && self.sources().all(|source| object.precedes(first, source.index))
        });
        *value == object.model.blank() || is_stated || is_inferred || object.begins_late && !self.started_otherwise()
    }

    /// Whether the place is known to have started with another value. A reader that may lag behind can see several old ones.
    fn started_otherwise(&self) -> bool {
        let object = self.object;
        let is_traceable = self.events.iter().all(|event| matches!(event.effect, Effect::Saw(_) | Effect::Wrote(_)));
        let mut first_writes = BTreeMap::new();
        for event in &self.events {
            if let Effect::Wrote(value) = &event.effect {
                let call = object.history.operation(event.index).call;
                first_writes.entry(value).and_modify(|first: &mut i64| *first = call.min(*first)).or_insert(call);
            }
        }

        let shows_start = |event: &Event<'_>| match &event.effect {
            Effect::Saw(other) if *other != self.seen.value && object.precedes(event.index, self.seen.read) => {
                first_writes.get(other).is_none_or(|call| *call > object.history.operation(event.index).ret)
            }
            _ => false,
        };
        let is_stated = object.options.states_start() && !object.history.recording().is_excerpt;
        is_stated || object.is_about_linearizability() && is_traceable && self.events.iter().any(shows_start)
    }

    fn sources(&self) -> impl Iterator<Item = &Event<'a>> {
        self.events.iter().filter(|event| self.is_source(event))
    }

    fn unwritten(&self) -> Option<Conclusion> {
        let Self { object, seen, .. } = self;
        // Another read may only be shown because it saw the initial value.
        let is_due = object.is_blamed(seen.read) || !object.infers_start();
        if !is_due || self.sources().next().is_some() || self.may_be_initial() {
            return None;
        }

        let verb = if self.is_membership() { "added" } else { "written" };
        Some(object.unexplained(seen.read, &self.claim(), verb, |failure| {
            let events = events(object, failure, &seen.place);
            events.iter().any(|event| !matches!(event.effect, Effect::Unknown) && self.is_source(event))
        }))
    }

    /// An earlier append that the value lacks, although nothing can have overwritten it.
    fn missed_append(&self) -> Option<&Event<'a>> {
        let overwrites = self.events.iter().filter(|event| matches!(event.effect, Effect::Wrote(_) | Effect::Unknown));
        let last_overwrites = self.last_to_return(overwrites);
        self.clearest(|event| {
            matches!(event.effect, Effect::Appended(tail) if !contains(&self.seen.value, tail))
                && last_overwrites.iter().all(|&overwrite| self.object.precedes(overwrite, event.index))
        })
    }

    /// An operation between all sources and the read that wrote or saw another value.
    fn replacement(&self) -> Option<&Event<'a>> {
        let value = &self.seen.value;
        let may_be_initial = self.may_be_initial();
        let last_sources = self.last_to_return(self.sources());
        // A single source has taken effect once its value is seen, even if it never returns.
        let sighting = self.first_sighting().filter(|_| !may_be_initial && self.sources().count() == 1);

        let has_existed = self.first_sighting().is_some()
            || self.sources().any(|source| matches!(source.effect, Effect::Wrote(_)))
            || may_be_initial && !self.object.begins_late;
        let is_appended = self.sources().any(|source| matches!(source.effect, Effect::Appended(_)));

        self.clearest(|event| {
            let is_newer = match &event.effect {
                Effect::Wrote(other) => other != value && (has_existed || may_be_initial || is_appended),
                Effect::Saw(other) if is_appended => {
                    other != value && value.as_str().is_some_and(|it| contains(other, it))
                }
                Effect::Saw(other) => other != value && has_existed,
                Effect::Appended(_) | Effect::Unknown => false,
            };
            is_newer
                && (last_sources.iter().all(|&source| self.object.precedes(source, event.index))
                    || sighting.is_some_and(|sighting| self.object.precedes(sighting, event.index))
                        && !last_sources.contains(&event.index))
        })
    }

    /// What follows these operations follows all the given ones.
    fn last_to_return(&self, events: impl Iterator<Item = &'a Event<'a>>) -> Vec<u32> {
        let history = self.object.history;
        let mut indices: Vec<u32> = events.map(|event| event.index).collect();
        let last = indices.iter().map(|&index| history.operation(index).ret).max();
        // With uncertain clocks, an operation can follow one of its own process, and not an earlier one of another.
        indices.retain(|&index| Some(history.operation(index).ret) == last || history.has_slack());
        indices.reverse();
        indices
    }

    /// Of the fitting events that the read had to see: if possible, the first write in the counterexample.
    fn clearest(&self, fits: impl Fn(&Event<'a>) -> bool) -> Option<&Event<'a>> {
        let object = self.object;
        let fitting = self.events.iter().filter(|event| object.must_see(event.index, self.seen.read) && fits(event));
        fitting.min_by_key(|event| {
            let is_read = matches!(event.effect, Effect::Saw(_));
            (!object.is_shown(event.index), is_read, object.history.operation(event.index).ret)
        })
    }

    fn missed(&self, event: &Event<'_>) -> Conclusion {
        let read = self.seen.read;
        let sentence = self.object.missed(self.claim(), event.index, read);
        let lost = self.lost_write(event);
        let sentence = match lost {
            None => sentence,
            Some(write) if write == event.index => sentence.say(", and no later read saw it"),
            Some(write) => sentence.cite(write, format!(", and no later read saw {}", self.object.words(write))),
        };

        let anomaly = if lost.is_some() { AnomalyName::LostWrite } else { AnomalyName::StaleRead };
        Conclusion::new(anomaly, read, Some(event.index), sentence)
    }

    /// The acknowledged write behind a missed event, if neither the read nor any later one shows it.
    fn lost_write(&self, missed: &Event<'_>) -> Option<u32> {
        let Self { object, seen, .. } = self;
        let lacks_it = |value: &Value| match missed.effect {
            Effect::Appended(tail) => !contains(value, tail),
            _ => self.is_absent(value),
        };
        let is_write = |event: &Event<'_>| matches!(event.effect, Effect::Wrote(_) | Effect::Appended(_));

        let later = object.indices.iter().filter(|&&index| !object.precedes(index, seen.read));
        let mut later = later.flat_map(|&index| events(object, index, &seen.place));
        if !lacks_it(&seen.value) || later.any(|event| matches!(&event.effect, Effect::Saw(value) if !lacks_it(value)))
        {
            return None;
        }

        let writes = self.events.iter().filter(|event| is_write(event) && !self.is_source(event));
        let write = writes.filter(|write| object.is_ok(write.index)).max_by_key(|write| {
            let was_seen = matches!((&write.effect, &missed.effect), (Effect::Wrote(a), Effect::Saw(b)) if a == b);
            (write.index == missed.index, was_seen)
        });
        write.map(|write| write.index)
    }

    /// The part of the read's result that is wrong.
    fn claim(&self) -> String {
        let Observation { read, place, value } = &self.seen;
        let function = self.object.history.function(*read as usize);
        if place.is_nil() || self.object.history.operation(*read).output.as_list().is_none() {
            return self.object.result(*read);
        }
        match value {
            Value::Bool(true) if self.is_membership() => format!("{function} included {}", short(place)),
            _ if self.is_membership() => format!("{function} lacked {}", short(place)),
            _ => format!("{function} returned {} for {}", short(value), short(place)),
        }
    }
}

fn contains(value: &Value, part: &str) -> bool {
    value.as_str().is_some_and(|text| text.contains(part))
}
