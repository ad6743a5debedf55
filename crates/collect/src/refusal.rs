//! Why a request is not accepted.

/// Why a request is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Refusal {
    Malformed,
    Unauthorized,
    /// The request names a host that is not allowed.
    Host,
    NotFound,
    Method,
    TimedOut,
    TooLarge,
    ContentType,
    Compression,
    /// The senders send more than can be processed.
    Busy,
    /// Spans can't be stored, or the collector is shutting down.
    Unavailable,
}

/// A refused request, with a message for the sender.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    pub refusal: Refusal,
    pub message: String,
}
