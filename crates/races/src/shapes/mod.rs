//! The kinds of cycles. Each module looks for its own, and knows the correct code that resembles it.

mod derived;
mod inserts;
mod locks;
mod messages;
mod repeats;
mod resources;
mod skew;
mod updates;

use crate::conflicts::Conflicts;
use crate::findings::Findings;

pub(crate) const ALL: [for<'a> fn(&Conflicts<'a>, &mut Findings<'a>); 10] = [
    updates::find,
    inserts::find,
    skew::find,
    derived::find,
    locks::find,
    messages::find_overtaken_commits,
    messages::find_skipped,
    messages::find_reversed,
    repeats::find,
    resources::find,
];
