//! Jobs whose tasks the environment executes, on files.
//!
//! The text of such a job is [`MARK`] and a line for each map task. A worker has a task executed by loading the blob that
//! [`Order::name`] names; its content is the result, as [`Pairs`]. These pairs name files, one for each partition after a
//! map task and one after a reduce task. They travel as the counts of words do, so that the coordinator need not know the
//! difference.

use super::Pairs;
use serde::{Deserialize, Serialize};

/// The beginning of the text of such a job, and of each of its map tasks.
pub(crate) const MARK: &str = "\0";
const PREFIX: &str = "task/";

/// What the environment is to execute.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Order {
    /// Map what this line of the job describes.
    Map { attempt: u64, line: String, partitions: u64 },
    /// Reduce these results of all map tasks.
    Reduce { attempt: u64, partition: u64, inputs: Pairs },
}

impl Order {
    /// The name of the blob with its result.
    pub(super) fn name(&self) -> String {
        format!("{PREFIX}{}", serde_json::to_string(self).unwrap_or_default())
    }

    /// The order in the name of a blob, if there is one.
    #[cfg(feature = "serve")]
    pub(crate) fn of(name: &str) -> Option<Self> {
        serde_json::from_str(name.strip_prefix(PREFIX)?).ok()
    }
}
