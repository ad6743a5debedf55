//! Collections that were in use. The fast methods need an empty start, so they get the operations without the older elements.

use super::Prepared;
use crate::history::{History, Value};
use crate::models::OlderElements;
use crate::properties::Object;
use std::collections::BTreeMap;

/// Collections without their older elements. If all operations have a valid order, so have these.
pub(super) struct Younger {
    /// If lists of elements had to be shortened. Operations keep their indices.
    pub(super) history: Option<History>,
    pub(super) older: BTreeMap<Value, OlderElements>,
}

impl Younger {
    pub(super) fn of(check: &Prepared<'_>) -> Self {
        let (history, mut older) = (check.history, BTreeMap::new());
        let Some(insertion) = check.entry.insertion() else { return Self { history: None, older } };

        let mut failures: BTreeMap<&Value, Vec<u32>> = BTreeMap::new();
        for (index, failure) in (history.len() as u32..).zip(history.failures()) {
            failures.entry(&failure.key).or_default().push(index);
        }
        for (key, indices) in &check.objects {
            let indices = [&indices[..], failures.get(key).map_or(&[][..], Vec::as_slice)].concat();
            let found = OlderElements::of(history, &indices, &*check.model, insertion);
            older.extend((!found.elements.is_empty()).then(|| (key.clone(), found)));
        }

        let rests = Vec::from_iter(older.values().flat_map(|older| older.rests.iter().cloned()));
        Self { history: (!rests.is_empty()).then(|| history.with_results(rests)), older }
    }

    /// `None` if the object has no older elements.
    pub(super) fn object(&self, (key, indices): &Object) -> Option<Object> {
        let omitted = &self.older.get(key)?.omitted;
        Some((key.clone(), indices.iter().copied().filter(|index| omitted.binary_search(index).is_err()).collect()))
    }
}

/// The element that an operation inserts, if older elements are taken to differ from it. A set may get a member again.
pub(super) fn inserted(check: &Prepared<'_>, history: &History, index: u32) -> Option<Value> {
    let insertion = check.entry.insertion().filter(|_| check.entry.family != "set")?;
    let element =
        || check.model.moved(history, index).map_or_else(|| history.operation(index).input.clone(), |it| it.0);
    (history.function(index as usize) == insertion).then(element)
}
