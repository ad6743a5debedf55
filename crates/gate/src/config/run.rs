//! `[run]`: how `causet gate --run` records a command, and how the traces that it keeps are judged.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
pub struct RunSection {
    pub recorder: bool,
    pub intended_4xx: bool,
    pub fresh_histories: bool,
    pub accept_unrecorded_sql: bool,
}

impl Default for RunSection {
    /// Older configurations keep their results, unless those rest on the histories of an earlier run.
    fn default() -> Self {
        Self { recorder: false, intended_4xx: false, fresh_histories: true, accept_unrecorded_sql: false }
    }
}
