//! Protocols inside the node of another: a Raft group in each shard of a database, a replicated coordinator.

use super::{NodeInput, Note, Recovered, Timer};
use std::fmt;

/// The part of a node that a timer, a log or a note belongs to: the process itself or a protocol nested in it.
///
/// A process that contains others gives each a number from 1, passes on the inputs that concern it
/// ([`NodeInput::nested`]), and runs its steps with [`Effects::nested`](super::Effects::nested):
///
/// ```text
/// fn step(&mut self, input: NodeInput<Message, Record>, out: &mut Effects<Message, Record>) {
///     if let Some(input) = input.nested(1) {
///         out.nested(1, |out| self.raft.step(input, out));
///     }
///     match input {
///         NodeInput::Message { from, message: Message::Prepare { .. } } => …
///         NodeInput::Timer(Timer { name: "deadline", part: Part::OWN, .. }) => …
/// ```
///
/// Its `Message` and `Record` implement [`Carries`] for those of the nested protocol. All parts of a node share the
/// disk's barriers: what is durable up to a barrier is durable for every part, and one write makes the data of all parts
/// durable. Each part has its own blobs and its own log, so that [`Effects::rewrite`](super::Effects::rewrite) of one keeps the others.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Part(u32);

impl Part {
    /// The process itself.
    pub const OWN: Self = Self(0);

    /// This part, seen from the process that contains it as this number.
    pub(super) fn within(self, part: u8) -> Self {
        assert!(part > 0, "nested protocols are numbered from 1");
        assert!(self.0 < 1 << 24, "protocols are nested at most four levels deep");
        Self(self.0 << 8 | u32::from(part))
    }

    /// A number that identifies the part, for files.
    pub fn number(self) -> u32 {
        self.0
    }

    /// The number of the nested protocol, and the part as it sees it.
    pub fn split(self) -> Option<(u8, Self)> {
        (self != Self::OWN).then_some((self.0 as u8, Self(self.0 >> 8)))
    }
}

/// `1`, or `1.2` for a protocol inside a nested one.
impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.split() {
            None => f.write_str("0"),
            Some((part, Self::OWN)) => write!(f, "{part}"),
            Some((part, inner)) => write!(f, "{part}.{inner}"),
        }
    }
}

/// A message (or record) that can contain those of a nested protocol.
pub trait Carries<T>: Sized {
    /// Wraps a message of this part.
    fn carry(part: u8, inner: T) -> Self;
    /// The message of this part inside; `None` if there is none.
    fn carried(&self, part: u8) -> Option<&T>;
}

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
