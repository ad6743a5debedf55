//! The ids that only a comparison reveals: constants recur from run to run, and generated ids do not.
//!
//! ```text
//! base               head
//! /orders/17, 23     /orders/58       all become /orders/{id}
//! /carts/k3xq9mzt    /carts/p7wd2hav  both become /carts/{id}
//! /status/200        /status/500      stay: a single number may be a version or a status
//! /shards/1          /shards/1, 2     stay: the first recurs, and the second replaces nothing
//! ```
//!
//! A name that both sides have can be compared as it is. It is never merged with others, which could hide its regression.

use crate::ids::{self, IdFormat, IdStyles};
use std::collections::{BTreeMap, BTreeSet};

/// Some names of the base, and some of the head.
type Sides<'a> = [Vec<&'a str>; 2];

/// The template of each name with a regenerated id, given the names of both sides. `known` are the templates whose random ids were
/// recognized without a comparison.
pub(super) fn templates([base, head]: &[BTreeSet<&str>; 2], known: &BTreeSet<String>) -> BTreeMap<String, String> {
    let unmatched = [base.difference(head), head.difference(base)].map(|names| Vec::from_iter(names.copied()));

    let mut generated = by_template(&unmatched, IdStyles::Possible);
    generated.retain(|template, names| {
        if is_on_both_sides(names) {
            return known.contains(template) || generated_ids(names).next().is_some();
        }

        // On one side only, a short segment such as `s3sync` may be a new route.
        known.contains(template) && names.iter().flatten().copied().flat_map(ids::possible_ids).all(ids::is_token)
    });
    add_lookalikes(&mut generated, &unmatched);

    let mut numbered = by_template(&unmatched, IdStyles::Numeric);
    numbered.retain(|_, names| is_on_both_sides(names) && names.iter().any(|side| side.len() > 1));

    // Numbers come last and so prevail: in `/v1alpha1/jobs/17`, the number alone explains why a name does not recur.
    let mut templates = BTreeMap::new();
    for (template, names) in generated.into_iter().chain(numbered) {
        if !(base.contains(template.as_str()) && head.contains(template.as_str())) {
            templates.extend(names.into_iter().flatten().map(|name| (name.to_owned(), template.clone())));
        }
    }
    templates
}

fn by_template<'a>(names: &Sides<'a>, styles: IdStyles) -> BTreeMap<String, Sides<'a>> {
    let mut groups: BTreeMap<String, Sides<'a>> = BTreeMap::new();
    for (side, names) in names.iter().enumerate() {
        for &name in names {
            if let Some(template) = ids::template(name, styles) {
                groups.entry(template.text).or_default()[side].push(name);
            }
        }
    }
    groups
}

fn is_on_both_sides(names: &Sides<'_>) -> bool {
    names.iter().all(|side| !side.is_empty())
}

/// The ids that look generated, and that only one side has.
fn generated_ids<'a>(names: &Sides<'a>) -> impl Iterator<Item = &'a str> {
    let [base, head] =
        names.each_ref().map(|side| BTreeSet::from_iter(side.iter().copied().flat_map(ids::possible_ids)));
    (&base ^ &head).into_iter().filter(|id| ids::looks_generated(id))
}

/// Some short ids have no digit by chance, such as the booking code `KQMZBA`. Their format shows where they belong.
fn add_lookalikes<'a>(groups: &mut BTreeMap<String, Sides<'a>>, unmatched: &Sides<'a>) {
    let formats_of = |names| BTreeSet::from_iter(generated_ids(names).filter_map(IdFormat::of));
    let formats = BTreeMap::from_iter(groups.iter().map(|(template, names)| (template.clone(), formats_of(names))));
    let all_formats = BTreeSet::from_iter(formats.values().flatten().copied());

    for (side, names) in unmatched.iter().enumerate() {
        for &name in names {
            let template = ids::template(name, IdStyles::Possible);
            if let Some(guess) = ids::guess(template.as_ref().map_or(name, |template| &template.text), &all_formats)
                && formats.get(&guess.template).is_some_and(|formats| formats.contains(&guess.format))
            {
                groups.entry(guess.template).or_default()[side].push(name);
            }
        }
    }
}
