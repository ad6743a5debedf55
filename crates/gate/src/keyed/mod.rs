//! Rules by key, across traces, such as `leads_to("reserve", "charge", by = "order.id", within = "30s")`.
//!
//! `rule` parses one. `sightings` keeps the key and the moments of each span that it is about, so partitions merge by
//! concatenation. `decide` judges the spans of one key, `verdict` adds up the keys and allows for what is not recorded, and
//! `timeline` draws an example.

mod decide;
mod packed;
mod rule;
mod sightings;
mod timeline;
mod verdict;

pub(super) use rule::KeyedRule;
pub(super) use sightings::Sightings;
pub(super) use verdict::{Recording, judged};
