//! What can stand beside a verdict. [`Doubt`] is the one list of it.
//!
//! | kind | test | what happens |
//! |---|---|---|
//! | open question | some answer to it gives another verdict | the verdict is unknown, and the report names what answers it |
//! | settled | each answer gives the same verdict, or the user has stated the answer | the verdict, with at most a remark |
//! | limit | it is true of every recording of its kind | a remark |
//!
//! A doubt with an [answer](Doubt::answer) is a question, which is open or settled for an input. The others are limits.

macro_rules! doubts {
    ($($name:ident = $id:literal, $sentence:literal $(, answer: $answer:literal)?;)*) => {
        /// A reason why a verdict may say less than it seems to.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Doubt {
            $(#[doc = $sentence] $name,)*
        }

        impl Doubt {
            /// All of them.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// Its name in reports, and for `causet explain`.
            pub fn id(self) -> &'static str {
                match self {
                    $(Self::$name => $id,)*
                }
            }

            /// What is in doubt.
            pub fn sentence(self) -> &'static str {
                match self {
                    $(Self::$name => $sentence,)*
                }
            }

            /// The setting or the step that answers it; `None` for a limit.
            pub fn answer(self) -> Option<&'static str> {
                match self {
                    $(Self::$name => None$(.or(Some($answer)))?,)*
                }
            }
        }
    };
}

doubts! {
    // Questions about histories.
    NothingTested = "nothing-tested",
        "No result could have been wrong, or no write succeeded and every read found nothing.",
        answer: "record writes that succeed, and reads that return";
    UntestedFault = "untested-fault",
        "Too few operations succeeded during or after a fault that the test has marked.",
        answer: "let the clients go on until the system works again";
    EqualTimes = "equal-times",
        "The property is about real time, but all calls and returns have the same time.",
        answer: "record the times, or name a property without real time, such as `sequential` or `serializable`";
    BackwardTimes = "backward-times",
        "The times of events run backwards, so the lines and the times give different orders.",
        answer: "`--order time` or `--order lines` (`order` in [history]) says which is right";
    UnmergedClients = "unmerged-clients",
        "Files of different clients may be the parts of one run, or separate runs.",
        answer: "`--merge` or `--no-merge` (`merge` in a [[check]]) says which is right";
    UnreadField = "unread-field",
        "Nothing reads a field, which may be a part of the key, a condition or an outcome.",
        answer: "map the field in causet.toml, or list it in `ignore` (`--ignore-field`)";
    NumberOrText = "number-or-text",
        "Spans spell a number in several ways, such as 1.1 and 1.10, which may be one value or different strings.",
        answer: "record strings as JSON text, with their quotes, and numbers as native attributes";
    KeysInPairs = "keys-in-pairs",
        "Most values are pairs such as [1 5], which may be a key and a value, but some event has none.",
        answer: "`--key tuple` or `--key none` (`key` in a [[check]]) says which is right; with `tuple`, `--lenient` skips the events without a pair";
    UnnamedDatabase = "unnamed-database",
        "Several services use a key of Redis without naming their database, which may be one or several.",
        answer: "record `db.namespace`; the rule set `database-replicated` says that they share one";
    SplitTransactions = "split-transactions",
        "The level is defined for single operations, so it does not see whether a transaction is atomic.",
        answer: "name a level for transactions, such as `transactional-causal` or `serializable`";
    RepeatedInsert = "repeated-insert",
        "A row was inserted while it existed, which is valid only if an insert overwrites.",
        answer: "if an insert overwrites, record it as the step `w`; otherwise the store is at fault";
    HiddenAnomalies = "hidden-anomalies",
        "The search behind an accepted anomaly has stopped, so that anomaly may hide another.",
        answer: "record shorter histories, or let `fail-on = \"violated\"` in the [[check]] accept that";
    GroupEntry = "group-entry",
        "An entry of the baseline names all keys that listings or transactions join, so it would accept new faults on any of them.",
        answer: "`causet baseline update` narrows it to the keys whose results are wrong now";
    Retries = "retries",
        "Only retries of commands, or writes that are not recorded, explain a key.",
        answer: "`lenient` accepts that";
    UncheckedResults = "unchecked-results",
        "The model has no rule for the results of an operation.",
        answer: "the model option `results` says what they mean";
    UnknownStart = "unknown-start",
        "The recording does not say how a key began.",
        answer: "the model option `initial` states it";
    UnrecognizedFile = "unrecognized-file",
        "The command has written a file of an unknown format among its histories, and no check has read it.",
        answer: "map its fields with `causet init --from FILE`, or skip it with `--ignore`";

    // Questions about traces.
    UnmeasuredEntry = "unmeasured-entry",
        "An entry of the baseline accepts an expectation without its value, which may be much worse now.",
        answer: "`causet baseline update` fills in the present value";
    PossibleIds = "possible-ids",
        "Names that differ only in a part may be one route with ids, or several routes.",
        answer: "their names may differ only in ids; record `http.route`, or list `routes` under [spans] in causet.toml";

    // Questions about races.
    PresumedRollback = "presumed-rollback",
        "Writes before an error or a retry have no recorded commit or rollback, and are part of a race if they were committed.",
        answer: "record commits and rollbacks (`causet explain recording-races`)";
    LongRequest = "long-request",
        "A request still writes more than 1,000 accesses after one that another request competed for. The search does not relate them.",
        answer: "let the request work on fewer rows, or record each of its items as a request";
    UndecidedPair = "undecided-pair",
        "A pair of requests has no verdict and may have a race, although other pairs decide its routes.",
        answer: "the report has the reason for each pair; `--inconclusive pass` accepts them";
    UnheldSteps = "unheld-steps",
        "A request has so many writes that it was held only in the first and last rounds of its loops.",
        answer: "let the test give that request fewer rows; `--inconclusive pass` accepts the other rounds";

    // Limits of histories.
    Sampled = "sampled", "The traces are sampled, and a pass covers the operations that were kept.";
    MissingCommands = "missing-commands", "The recording lacks commands, and a pass covers those that it has.";
    UncheckedOperations = "unchecked-operations", "The property is not about some kinds of operations.";
    UncheckedLevel = "unchecked-level", "Some operations promise nothing that a recording could refute.";
    UncheckedOrder = "unchecked-order", "Jepsen's workload `queue` promises no order.";
    ToleratedAnomaly = "tolerated-anomaly", "The history has an anomaly that the property allows.";
    RefusedChanges = "refused-changes", "A change that was refused did not happen, and tests only its refusal.";
    StoredResults = "stored-results", "A write that returns its value has stored that value.";
}

impl Doubt {
    /// The doubt with this id.
    pub fn find(id: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|doubt| doubt.id() == id)
    }

    /// Whether it can be true of a part of a history, and false of the whole.
    pub fn needs_whole_history(self) -> bool {
        matches!(self, Self::NothingTested | Self::EqualTimes)
    }

    /// Whether a remark about it counts operations that no check has judged, so that the last line of a report repeats it.
    pub fn leaves_operations_unjudged(self) -> bool {
        matches!(self, Self::MissingCommands | Self::Retries | Self::UncheckedLevel)
    }
}
