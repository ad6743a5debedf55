//! Protocols inside the node of another: a Raft group in each shard of a database, a replicated coordinator.

use super::effects::Carries;
use super::{NodeInput, Note, Recovered, Timer};

/// A process whose log has only the records of one nested protocol uses them as they are.
impl<T> Carries<T> for T {
    fn carry(_: u8, inner: T) -> Self {
        inner
    }

    fn carried(&self, _: u8) -> Option<&T> {
        Some(self)
    }
}

/// Says which variant of a message or a record contains those of a nested protocol: `carries!(Message::Log(raft::Message));`
macro_rules! carries {
    ($outer:ident::$variant:ident($inner:ty)) => {
        impl $crate::node::Carries<$inner> for $outer {
            fn carry(_: u8, inner: $inner) -> Self {
                Self::$variant(inner)
            }

            fn carried(&self, _: u8) -> Option<&$inner> {
                if let Self::$variant(inner) = self { Some(inner) } else { None }
            }
        }
    };
}
pub(crate) use carries;

impl<M, R> NodeInput<M, R> {
    /// The input for a nested protocol; `None` if this one does not concern it. Operations of clients are not passed on.
    pub fn nested<N: Clone, S: Clone>(&self, part: u8) -> Option<NodeInput<N, S>>
    where
        M: Carries<N>,
        R: Carries<S>,
    {
        let blob = |name: &String| name.strip_prefix(&format!("{part}/")).map(str::to_owned);
        Some(match self {
            Self::Start(found) => {
                let records = found.records.iter().filter_map(|record| record.carried(part).cloned()).collect();
                NodeInput::Start(Recovered { records, blobs: found.blobs.iter().filter_map(blob).collect() })
            }
            Self::Message { from, message } => {
                NodeInput::Message { from: *from, message: message.carried(part)?.clone() }
            }
            Self::Timer(timer) => {
                let (_, inner) = timer.part.split().filter(|(of, _)| *of == part)?;
                NodeInput::Timer(Timer { part: inner, ..*timer })
            }
            Self::Invoke(_) => return None,
            Self::Durable(barrier) => NodeInput::Durable(*barrier),
            Self::Blob { name, bytes } => NodeInput::Blob { name: blob(name)?, bytes: bytes.clone() },
        })
    }
}

impl Note {
    /// The note as a nested protocol made it, for the invariants of that protocol; `None` if another part made it.
    pub fn nested(&self, part: u8) -> Option<Self> {
        let (_, inner) = self.part.split().filter(|(of, _)| *of == part)?;
        Some(Self { part: inner, ..self.clone() })
    }
}
