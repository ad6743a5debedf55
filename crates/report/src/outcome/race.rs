//! Races between requests.

use super::{Answer, Reason, SpanRef};
use crate::units::counted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How many columns or routes a title names.
const MAX_NAMED: usize = 3;

/// All occurrences of one kind of race on one object.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Race {
    /// The shape of the cycle.
    pub kind: RaceKind,
    /// The table, or the pattern of the key, path or queue.
    pub object: String,
    /// The columns that the example is about.
    pub columns: Vec<String>,
    /// How much of it is recorded.
    pub certainty: Certainty,
    /// How many groups of requests show it with this certainty.
    pub count: u64,
    /// The routes of those requests.
    pub routes: Vec<String>,
    /// Whether the requests of the example wrote the same values, which is evidence of harm.
    pub wrote_same_values: bool,
    /// What would have to be recorded to confirm or refute the example.
    pub missing: Vec<MissingFact>,
    /// Whether it needs `REPEATABLE READ`, and neither a span nor `isolation` in `[races]` states the level.
    #[serde(default)]
    pub depends_on_isolation: bool,
    /// The usual way to prevent it.
    pub remedy: String,
    /// Identifies the race across runs. It depends on the kind and the object.
    pub fingerprint: String,
    /// The occurrence with the best evidence.
    pub example: RaceExample,
    /// One racing request for each service and route that the example lacks.
    pub other_requests: Vec<SpanRef>,
}

/// The shapes of races.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RaceKind {
    /// A request overwrote a change that it had not seen.
    #[default]
    LostUpdate,
    /// A request incremented a value that had changed since it read it.
    CheckThenUpdate,
    /// Each request inserted a row that the other's check would have found.
    CheckThenInsert,
    /// Each request changed what another had read, in different rows.
    WriteSkew,
    /// A request cached old data after another had invalidated it.
    StaleCache,
    /// Two requests worked under one lock at the same time.
    TwoLockHolders,
    /// A message or call was handled before its sender had committed.
    SentBeforeCommit,
    /// A resource was not found after it had been created.
    CreatedNotFound,
    /// A retry or a redelivery took effect twice.
    AppliedTwice,
    /// A message was not handled, although a later one was.
    SkippedMessage,
    /// An older message overwrote the effect of a newer one.
    ReversedMessages,
    /// Only one request could delete or claim a row, but both acted as if they had.
    ActedTwice,
    /// Two requests depend on each other in a way that has no other name.
    StaleRead,
    /// The database aborted a statement because of a deadlock, and its request failed.
    Deadlock,
    /// A request failed because another had inserted its row since its check.
    UniqueViolation,
}

words!(RaceKind: LostUpdate = "lost-update", CheckThenUpdate = "check-then-update", CheckThenInsert = "check-then-insert",
    WriteSkew = "write-skew", StaleCache = "stale-cache", TwoLockHolders = "two-lock-holders",
    SentBeforeCommit = "sent-before-commit", CreatedNotFound = "created-not-found", AppliedTwice = "applied-twice",
    SkippedMessage = "skipped-message", ReversedMessages = "reversed-messages", ActedTwice = "acted-twice",
    StaleRead = "stale-read", Deadlock = "deadlock", UniqueViolation = "unique-violation");

impl RaceKind {
    /// What precedes the object in a title.
    fn phrase(self) -> &'static str {
        match self {
            Self::LostUpdate => "lost update on",
            Self::CheckThenUpdate => "check-then-update on",
            Self::CheckThenInsert => "check-then-insert on",
            Self::WriteSkew => "write skew on",
            Self::StaleCache => "stale cache fill of",
            Self::TwoLockHolders => "two holders of",
            Self::SentBeforeCommit => "message or call before the commit of",
            Self::CreatedNotFound => "new resource not found by",
            Self::AppliedTwice => "retry or redelivery applied twice to",
            Self::SkippedMessage => "skipped message in",
            Self::ReversedMessages => "messages applied in reverse to",
            Self::ActedTwice => "two actions for one claim of",
            Self::StaleRead => "stale read of",
            Self::Deadlock => "deadlock on",
            Self::UniqueViolation => "unique violation on",
        }
    }

    pub fn summary(self) -> &'static str {
        match self {
            Self::LostUpdate => "a request overwrote a change that it had not seen",
            Self::CheckThenUpdate => "the update is atomic, but the value had changed since the request read it",
            Self::CheckThenInsert => "each request inserted a row that the other's check would have found",
            Self::WriteSkew => "each request changed what another had read, in different rows",
            Self::StaleCache => "a request cached old data after another had changed and invalidated it",
            Self::TwoLockHolders => "a request took the lock while another was still working under it",
            Self::SentBeforeCommit => "the handler read the row before its sender had committed it",
            Self::CreatedNotFound => "a request got 404 for a resource that an earlier one had created",
            Self::AppliedTwice => "both attempts made a write that is not idempotent",
            Self::SkippedMessage => "no span handles a message, although a later one was handled",
            Self::ReversedMessages => "the handler of an older message overwrote the effect of a newer one",
            Self::ActedTwice => "only one request could delete or claim the row, but both acted as if they had",
            Self::StaleRead => "a request acted on data that another was changing, and no serial order explains both",
            Self::Deadlock => "each request waited for a lock of the other, and one of them failed",
            Self::UniqueViolation => "a request failed, because another had inserted the row since its check",
        }
    }

    /// The usual way to prevent it, in SQL or in Redis.
    pub fn remedy(self, in_redis: bool) -> &'static str {
        match self {
            Self::LostUpdate | Self::CheckThenUpdate | Self::WriteSkew | Self::StaleRead | Self::ActedTwice
                if in_redis =>
            {
                "one atomic command, a script, or WATCH and MULTI"
            }
            Self::LostUpdate => "SELECT … FOR UPDATE, a version column, or SET n = n + $1",
            Self::CheckThenUpdate => "SELECT … FOR UPDATE, or repeat the check in the WHERE of the UPDATE",
            Self::CheckThenInsert => "a unique constraint, or lock the parent row before the check at READ COMMITTED",
            Self::WriteSkew | Self::StaleRead => {
                "lock a common row in an earlier statement at READ COMMITTED, or SERIALIZABLE with a retry"
            }
            Self::StaleCache => "let writers set the key after their commit, and let readers fill it only with NX",
            Self::TwoLockHolders => "a lifetime that is longer than the work, and a fencing token in the writes",
            Self::SentBeforeCommit => "send after the commit, or through an outbox table",
            Self::CreatedNotFound => "answer after the commit, and read from the primary after a miss",
            Self::AppliedTwice => "one idempotency key for all attempts, stored under a unique constraint",
            Self::SkippedMessage => "no expiry of messages, a dead-letter queue, and acknowledgment after the work",
            Self::ReversedMessages => "a version in the message, and UPDATE … WHERE version < $1",
            Self::ActedTwice => "delete or claim the row first, and act only if the count of rows is 1",
            Self::Deadlock => "lock rows in the same order everywhere, or retry the transaction",
            Self::UniqueViolation => "INSERT … ON CONFLICT, or catch the error and read the row again",
        }
    }
}

/// How much of a race is recorded, the most first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Certainty {
    /// Recorded facts alone show it.
    Observed,
    /// It also needs something that is not recorded.
    #[default]
    Possible,
    /// It did not happen, and nothing visible prevents it.
    Predicted,
}

words!(Certainty: Observed = "observed", Possible = "possible", Predicted = "predicted");

/// Something that a possible race needs, and that is not recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum MissingFact {
    /// Whether and when a write was committed.
    Commit,
    /// How many rows a statement returned or changed.
    RowCount,
    /// Which rows a read covered.
    Row,
    /// The key of a command.
    Key,
    /// Whether a conditional command succeeded.
    Reply,
    /// Whether the clocks of two processes agree.
    Clocks,
    /// The order of two statements that are close in time.
    Order,
    /// Whether a write depends on a read.
    Use,
    /// Whether two requests use the same tenant's data.
    Tenant,
    /// Whether two requests are attempts at one task.
    Identity,
    /// Whether all spans are in the input.
    Spans,
    /// Whether a read saw an earlier snapshot of its transaction.
    Snapshot,
    /// What a statement or command does.
    Statement,
    /// Whether two addresses lead to the same data.
    Server,
    /// Whether a later step prevented or repaired the damage.
    Harm,
}

words!(MissingFact: Commit = "commit", RowCount = "row-count", Row = "row", Key = "key", Reply = "reply", Clocks = "clocks",
    Order = "order", Use = "use", Tenant = "tenant", Identity = "identity", Spans = "spans", Snapshot = "snapshot",
    Statement = "statement", Server = "server", Harm = "harm");

impl MissingFact {
    /// What is unknown, and how to record or settle it.
    pub fn advice(self) -> &'static str {
        match self {
            Self::Commit => {
                "whether and when the writes were committed; `causet explain recording-races` shows how to record that"
            }
            Self::RowCount => {
                "how many rows a statement found; `causet explain recording-races` shows how to record that"
            }
            Self::Row => "which rows a read covered; `causet explain recording-races` shows how to record their ids",
            Self::Key => "the keys of commands; `causet explain recording-races` shows how to record them",
            Self::Reply => "whether a conditional command of Redis succeeded; check the code",
            Self::Clocks => {
                "whether the clocks of the processes agree; record `host.name`, or pass --clock-uncertainty"
            }
            Self::Order => "the order of two statements that are too close in time; more requests may show it",
            Self::Use => "whether the write depends on what was read; check the code",
            Self::Tenant => "whether both requests use the same tenant's data; set the schema in each request",
            Self::Identity => "whether both requests are attempts at the same task; their values differ",
            Self::Snapshot => {
                "whether a read saw an old snapshot. It can if its statement waited for a lock, or at REPEATABLE READ, which is MySQL's default. State the level as `isolation` in [races]"
            }
            Self::Statement => {
                "what one of the statements does. Its text is incomplete or not understood, or it may use a view or a function. Check the code, or pass --schema"
            }
            Self::Server => "whether two addresses or names are one database, a replica or unrelated; use one for each",
            Self::Harm => "whether a later guard, write or retry made up for it; check the code",
            Self::Spans => "whether a missing span explains it; record all services without sampling",
        }
    }
}

/// One occurrence of a race.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RaceExample {
    /// In the order of their starts. Texts call them A, B and so on.
    pub requests: Vec<RaceRequest>,
    /// The edges of the cycle; `from` and `to` are positions in `requests`.
    pub because: Vec<Reason>,
}

impl RaceExample {
    /// The name of the request at a position.
    pub fn label(position: usize) -> String {
        ('A'..='Z').nth(position).map_or_else(|| format!("R{}", position + 1), String::from)
    }
}

/// A request in a race.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RaceRequest {
    /// Its span; the operation is its route.
    #[serde(flatten)]
    pub span: SpanRef,
    /// The steps that are part of the race, in order.
    pub steps: Vec<RaceStep>,
}

/// A statement, a commit, a call or a message of a request.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RaceStep {
    /// A word such as `SELECT`, `COMMIT` or `send`.
    pub verb: String,
    /// The statement without its values.
    pub statement: Option<String>,
    /// Its literals and parameters; only with `--show-values`.
    pub values: Vec<String>,
    /// `file:line`, if a span has it.
    pub code: Option<String>,
    /// The span; null for a commit.
    pub span_id: Option<String>,
    /// The start, in nanoseconds since 1970.
    pub start_ns: u64,
    /// The end.
    pub end_ns: u64,
}

/// What a search for races has examined, and what it could not.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct RaceCoverage {
    /// Requests that touched a table, a key or a queue.
    pub requests: u64,
    /// Those that overlapped in time with another one on the same object.
    pub overlapping_requests: u64,
    /// Statements and commands. The spans of an ORM and of its driver count once.
    pub statements: u64,
    /// Objects that at least two requests touched.
    pub shared_objects: u64,
    /// Writes of SQL whose rows are unknown.
    pub writes_without_parameters: u64,
    /// The instrumentation scopes that recorded them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes_without_parameters: Vec<String>,
    /// Writes of Redis whose keys are unknown.
    pub writes_without_keys: u64,
    /// Writes whose span has no parent.
    pub writes_without_request: u64,
    /// Writes without a recorded commit that an error or a retry followed.
    pub writes_presumed_rolled_back: u64,
    /// The objects with a further race if those writes were committed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub racing_if_committed: Vec<String>,
    /// The routes of requests that are too long for the search to relate a contested access to their last write.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub too_long: Vec<String>,
    /// Statements that could not be parsed.
    pub unparsed_statements: u64,
    /// Those of them that may write.
    pub unparsed_writes: u64,
    /// The most frequent of those statements.
    pub unparsed: Vec<UnexaminedStatement>,
    /// Whether the traces say that they are a sample.
    pub is_sampled: bool,
}

/// A statement that could not be parsed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct UnexaminedStatement {
    /// Its text without values.
    pub statement: String,
    /// How often it ran.
    pub count: u64,
}

impl Race {
    /// `lost update on accounts.balance: POST /deposit with itself, 12 times`.
    pub fn title(&self) -> String {
        let columns = match &self.columns[..] {
            [] => String::new(),
            [column] => format!(".{column}"),
            columns if columns.len() <= MAX_NAMED => format!(" ({})", columns.join(", ")),
            columns => format!(" ({} columns)", columns.len()),
        };
        let routes = match &self.routes[..] {
            [route] => format!("{route} with itself"),
            [one, other] if self.other_requests.is_empty() => format!("{one} with {other}"),
            routes if routes.len() <= MAX_NAMED => routes.join(", "),
            routes => format!("{} and {} more", routes[..MAX_NAMED].join(", "), routes.len() - MAX_NAMED),
        };

        let what = format!("{} {}{columns}: {routes}", self.kind.phrase(), self.object);
        match self.certainty {
            Certainty::Observed => format!("{what}, {}", counted(self.count, "time")),
            Certainty::Possible => format!("possible {what}, {}", counted(self.count, "time")),
            Certainty::Predicted => format!("predicted {what}"),
        }
    }

    /// What happened, in one sentence.
    pub fn summary(&self) -> String {
        match self.certainty {
            Certainty::Predicted => {
                "the request reads and then writes, and nothing visible keeps a second one out".to_owned()
            }
            _ if self.depends_on_isolation => {
                format!("only at REPEATABLE READ, MySQL's default: {}", self.kind.summary())
            }
            _ if self.wrote_same_values => format!(
                "{}; both wrote the same values, so both probably began with the same state",
                self.kind.summary()
            ),
            _ => self.kind.summary().to_owned(),
        }
    }

    /// Its effect on the verdict; a prediction has none.
    pub fn answer(&self) -> Option<Answer> {
        match self.certainty {
            Certainty::Observed => Some(Answer::Violated),
            Certainty::Possible => Some(Answer::Unknown),
            Certainty::Predicted => None,
        }
    }
}
