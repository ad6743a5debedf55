//! The list of `--faults`, such as `default,-duplicate,drop=0.3,crash@leader`. It is read from left to right.

use super::experiment::{Chosen, Experiment, FaultChoice, FaultStyle};
use causet_checkers::no_such;
use causet_systems::node::System;
use causet_systems::sim::faults::{self, Fault};

/// The kinds of faults of a text, and those that aim at a role.
pub type AimedFaults = (FaultChoice, Vec<(&'static str, String)>);

/// Parses `partition,drop=0.3,crash@leader`, `all,-pause` or `none`. `beyond` allows faults that the system does not tolerate.
///
/// # Errors
/// A message with the problem and the valid alternatives.
pub fn fault_choice(text: &str, system: &dyn System, beyond: bool) -> Result<AimedFaults, String> {
    let list = FaultList::parse(text, system, beyond)?;
    if list.has_default {
        return Err("`default` stands for the faults of one seed; name the faults instead".to_owned());
    }
    Ok((FaultChoice::Kinds(list.kinds), list.aims))
}

/// A list of faults that may depend on the seed.
#[derive(Default)]
pub struct FaultList {
    /// Whether the faults that the seed chooses are included.
    has_default: bool,
    /// The kinds that are named, or that `all` stands for.
    kinds: Chosen,
    named: Vec<&'static str>,
    removed: Vec<&'static str>,
    aims: Vec<(&'static str, String)>,
}

impl FaultList {
    /// # Errors
    /// A message with the problem and the valid alternatives.
    pub fn parse(text: &str, system: &dyn System, beyond: bool) -> Result<Self, String> {
        let mut list = Self::default();
        if text == "none" {
            return Ok(list);
        }

        for (position, part) in text.split(',').map(str::trim).filter(|part| !part.is_empty()).enumerate() {
            match (part, part.strip_prefix('-')) {
                ("none", _) => return Err("`none` can't be combined with other faults".to_owned()),
                ("default", _) => list.has_default = true,
                ("all", _) => list.add_all(system, beyond),
                (_, Some(_)) if position == 0 => {
                    return Err(format!(
                        "a list of faults can't begin with a minus; write default,{part} or all,{part}"
                    ));
                }
                (_, Some(id)) => list.remove(id)?,
                (_, None) => list.add(part, system, beyond)?,
            }
        }
        Ok(list)
    }

    fn add_all(&mut self, system: &dyn System, beyond: bool) {
        for &fault in faults::ALL {
            let id = fault.entry.id;
            if (beyond || system.about().tolerates.contains(&id)) && !self.has(id) {
                self.kinds.push((fault, fault.knob.default));
                self.removed.retain(|removed| *removed != id);
            }
        }
    }

    /// Adds `ID[@ROLE][=AMOUNT]`.
    fn add(&mut self, part: &str, system: &dyn System, beyond: bool) -> Result<(), String> {
        let about = system.about();
        let (id, value) = part.split_once('=').map_or((part, None), |(id, value)| (id, Some(value)));
        let (id, role) = id.split_once('@').map_or((id, None), |(id, role)| (id, Some(role)));
        let fault = find(id)?;
        let id = fault.entry.id;
        if !beyond && !about.tolerates.contains(&id) {
            return Err(format!(
                "{} does not tolerate `{id}`; it tolerates {}. Use --beyond to inject it anyway",
                about.entry.id,
                about.tolerates.join(", ")
            ));
        }

        let amount = value.map_or(Ok(fault.knob.default), |value| amount(fault, value))?;
        if !self.named.contains(&id) {
            match self.kinds.iter_mut().find(|(known, _)| known.entry.id == id) {
                Some(of_all) => of_all.1 = amount,
                None => self.kinds.push((fault, amount)),
            }
            self.named.push(id);
            self.removed.retain(|removed| *removed != id);
        }

        if let Some(role) = role {
            about.check_role(role)?;
            self.aims.push((id, role.to_owned()));
        }
        Ok(())
    }

    fn remove(&mut self, id: &str) -> Result<(), String> {
        if id.contains(['=', '@']) || ["all", "default", "none"].contains(&id) {
            return Err(format!("-{id}: a minus removes one kind of fault, as in default,-duplicate"));
        }

        let id = find(id)?.entry.id;
        self.kinds.retain(|(fault, _)| fault.entry.id != id);
        self.named.retain(|named| *named != id);
        self.aims.retain(|(aimed, _)| *aimed != id);
        self.removed.push(id);
        Ok(())
    }

    fn has(&self, id: &str) -> bool {
        self.kinds.iter().any(|(fault, _)| fault.entry.id == id)
    }

    /// Whether the seed may choose a kind of fault, with its own amount and nodes.
    pub(super) fn leaves_to_seed(&self, id: &str) -> bool {
        self.has_default && !self.has(id) && !self.removed.contains(&id)
    }

    /// The kinds that must be active for a run to pass. `all` does not ask for the impossible.
    ///
    /// # Errors
    /// The links of the experiment rule out a fault that is named.
    pub fn required(&self, experiment: &Experiment) -> Result<Vec<&'static str>, String> {
        let mut required = Vec::new();
        for (fault, _) in &self.kinds {
            let id = fault.entry.id;
            let is_named = self.named.contains(&id);
            let is_excluded = experiment.links_exclude(id);
            if is_named && is_excluded {
                return Err(format!("links=fifo rules out the fault `{id}`; remove one of the two"));
            }
            if is_named || !(is_excluded || experiment.is_too_small_for(id)) {
                required.push(id);
            }
        }
        Ok(required)
    }

    /// Gives these faults to an experiment whose own faults are those that its seed has chosen.
    pub fn apply(&self, mut experiment: Experiment) -> Experiment {
        let mut kinds = Chosen::new();
        let mut style = FaultStyle::Plain;
        if self.has_default {
            kinds = experiment.kinds();
            kinds.retain(|(fault, _)| !self.removed.contains(&fault.entry.id) && !self.has(fault.entry.id));
            if let FaultChoice::Drawn(_, drawn) = &experiment.faults {
                style = drawn.clone();
            }
        }
        kinds.extend(&self.kinds);
        experiment.faults = FaultChoice::Drawn(kinds, style);
        experiment.aims.clone_from(&self.aims);

        // Ambushes, dense schedules and stalled disks add windows of kinds that were not chosen.
        if !self.removed.is_empty() && experiment.storm().is_none() {
            let mut schedule = experiment.schedule();
            while let Some(window) = schedule.windows.iter().position(|of| self.removed.contains(&of.fault)) {
                schedule = schedule.without(window);
            }
            experiment = experiment.with_schedule(schedule);
        }
        experiment
    }
}

fn find(id: &str) -> Result<&'static Fault, String> {
    let known = ["all", "default", "none"].into_iter().chain(faults::known().map(|fault| fault.entry.id));
    faults::by_id(id).ok_or_else(|| no_such("fault", id, known))
}

fn amount(fault: &Fault, value: &str) -> Result<f64, String> {
    let (low, high) = fault.knob.range;
    let amount = value.parse().ok().filter(|amount| (low..=high).contains(amount));
    amount.ok_or_else(|| format!("{}={value}: expected {}, from {low} to {high}", fault.entry.id, fault.knob.meaning))
}
