//! The ids that only a comparison reveals: constants recur from run to run, and generated ids do not.
//!
//! ```text
//! base             head
//! GET /orders/17   GET /orders/58      both become GET /orders/{id}
//! GET /shards/1    GET /shards/1       stays
//!                  GET /shards/2       stays, and is a new call: nothing in the base has vanished in its place
//! ```
//!
//! This needs no minimum number of names. A name that both sides have can be compared as it is, so it is never merged with others,
//! which could hide its regression.

use crate::ids::{self, IdFormat, IdStyles};
use std::collections::{BTreeMap, BTreeSet};

/// The names of one template that occur only in the base, and only in the head.
#[derive(Default)]
struct Family<'a> {
    names: [Vec<&'a str>; 2],
}

impl Family<'_> {
    fn is_on_both_sides(&self) -> bool {
        self.names.iter().all(|names| !names.is_empty())
    }

    /// The formats of the ids that look generated and that only one side has.
    fn generated_formats(&self) -> BTreeSet<IdFormat> {
        let [base, head] =
            self.names.each_ref().map(|names| BTreeSet::from_iter(names.iter().copied().flat_map(ids::possible_ids)));
        base.symmetric_difference(&head).filter(|id| ids::looks_generated(id)).map(|id| IdFormat::of(id)).collect()
    }
}

/// The template of each name with a regenerated id, given the names of the base and of the head.
pub(super) fn templates([base, head]: &[BTreeSet<&str>; 2]) -> BTreeMap<String, String> {
    let unmatched = [base.difference(head), head.difference(base)].map(|names| Vec::from_iter(names.copied()));

    // Numbers come last and so prevail: in `/v1alpha1/jobs/17`, the number alone explains why a name does not recur.
    let families = generated_families(&unmatched).into_iter().chain(families(&unmatched, IdStyles::Numeric));

    let mut templates = BTreeMap::new();
    for (template, family) in families.filter(|(_, family)| family.is_on_both_sides()) {
        templates.extend(family.names.into_iter().flatten().map(|name| (name.to_owned(), template.clone())));
    }
    templates
}

fn families<'a>(unmatched: &[Vec<&'a str>; 2], styles: IdStyles) -> BTreeMap<String, Family<'a>> {
    let mut families: BTreeMap<String, Family<'a>> = BTreeMap::new();
    for (side, names) in unmatched.iter().enumerate() {
        for &name in names {
            if let Some(template) = ids::template(name, styles) {
                families.entry(template.text).or_default().names[side].push(name);
            }
        }
    }
    families
}

/// The families with a generated id. Some short ids read like words by chance, so a name also joins if its segment has the format
/// of such an id.
fn generated_families<'a>(unmatched: &[Vec<&'a str>; 2]) -> BTreeMap<String, Family<'a>> {
    let mut families = families(unmatched, IdStyles::Possible);
    let formats: BTreeMap<String, BTreeSet<IdFormat>> =
        families.iter().map(|(template, family)| (template.clone(), family.generated_formats())).collect();
    families.retain(|template, _| !formats[template].is_empty());
    if families.is_empty() {
        return families;
    }

    for (side, names) in unmatched.iter().enumerate() {
        for &name in names {
            let known = ids::template(name, IdStyles::Possible).map_or_else(|| name.to_owned(), |it| it.text);
            let fitting = ids::guesses(&known)
                .find(|guess| formats.get(&guess.template).is_some_and(|formats| formats.contains(&guess.format)));
            if let Some(family) = fitting.and_then(|guess| families.get_mut(&guess.template)) {
                family.names[side].push(name);
            }
        }
    }
    families
}
