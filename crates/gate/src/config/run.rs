//! `[run]`: how `causet gate --run` records a command, and how the traces that it keeps are judged.

use serde::{Deserialize, Serialize};

/// All keys are off unless the file sets them, so that older configurations keep their results.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
#[serde(deny_unknown_fields, default, rename_all = "kebab-case")]
#[doc(hidden)]
pub struct RunSection {
    pub recorder: bool,
    pub intended_4xx: bool,
    pub fresh_histories: bool,
    pub accept_unrecorded_sql: bool,
}
