//! Pairs of requests that were made to overlap, and what came of it.

use super::Severity;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Two requests, and whether their concurrent result is that of a serial order.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ProvokedPair {
    /// The method, the path and the operation of each request, in the order of the recording.
    pub requests: [String; 2],
    /// The position of each among the recorded requests, from 1.
    pub positions: [u64; 2],
    /// Whether it is one request, sent twice.
    pub is_twice: bool,
    /// The verdict.
    pub outcome: PairOutcome,
    /// Why the pair is undecided, or what limits its verdict.
    pub reason: Option<String>,
    /// Identifies the result across runs. It depends on the routes, the outcome, and the tables with wrong data; for a race
    /// in a test, on the outcome, the severity, the function that made the check, the table that it read, and the harmed columns.
    pub fingerprint: String,
    /// The number of schedules in which one request was held while the other was sent.
    pub schedules: u64,
    /// What was not compared exactly, such as `orders.created_at: times`.
    pub masks: Vec<String>,
    /// The schedule that gave wrong data, an error or a wrong response.
    pub race: Option<ProvokedRace>,
    /// The severity of its race, which `--fail-on` is compared with.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub severity: Option<Severity>,
    /// The runner's name of the test in whose process the requests ran.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub test: Option<String>,
    /// The test that the second request is borrowed from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub other_test: Option<String>,
}

/// The verdict on a pair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum PairOutcome {
    /// The rows are those of no serial order.
    WrongData,
    /// The rows are right, but a request ended with a 5xx or hung, and does not in a serial order.
    Error,
    /// Each schedule matched a serial order, or one request was refused without an effect.
    Serializable,
    /// Runs that should agree did not.
    Unstable,
    /// A replay did not do what the recorded request did.
    NotRepeatable,
    /// The application handled nothing else while a request was held.
    NotOverlapping,
    /// The search did not get to it, or could not hold it.
    #[default]
    NotTried,
    /// The rows are right, but the responses are those of no serial order.
    WrongResponse,
}

words!(PairOutcome: WrongData = "wrong-data", Error = "error", Serializable = "serializable", Unstable = "unstable",
    NotRepeatable = "not-repeatable", NotOverlapping = "not-overlapping", NotTried = "not-tried",
    WrongResponse = "wrong-response");

impl PairOutcome {
    /// The outcomes that are races. Their ids are the rules in a baseline and in `[[suppress]]`.
    pub const RACES: [Self; 3] = [Self::WrongData, Self::Error, Self::WrongResponse];
}

/// A schedule that matches no serial order.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ProvokedRace {
    /// The request that was sent first, and held.
    pub held: ProvokedRequest,
    /// The request that was sent meanwhile.
    pub other: ProvokedRequest,
    /// How many writes of the first request were complete when it was held.
    pub writes_before_hold: u64,
    /// Whether the other request had to wait for the release of the first.
    pub other_waited: bool,
    /// How often the schedule was replayed.
    pub replays: u64,
    /// How many of the replays had this result.
    pub repeated: u64,
    /// How the rows differ from those of the nearest serial order.
    pub differences: Vec<RowDifference>,
    /// Whether the only harm is a second entry in a table that looks like a log.
    pub only_repeats_log: bool,
    /// How the responses differ from those of each serial order, if that is the harm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wrong_response: Option<String>,
    /// The request that fails when it is sent once more after the race, but not after a serial order.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lasting_failure: Option<String>,
    /// What usually fixes a race of this kind.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
    /// In a test: whether both requests succeed, although one after the other the second is refused.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub bypasses_refusal: bool,
    /// In a test: the line after which the other request runs, and the line that then does the harm.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lines: Vec<ProvokedLine>,
}

/// A line of the application in a race.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ProvokedLine {
    /// The file, from the working folder; null if a library handles the whole request.
    pub path: Option<String>,
    /// The number of the line, from 1; 0 without a file.
    pub line: u64,
    /// What happens there, such as `reads orders`.
    pub action: String,
}

/// One request in a schedule.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct ProvokedRequest {
    /// The method and the path.
    pub request: String,
    /// Its position among the recorded requests.
    pub position: u64,
    /// What it writes when it runs alone, such as `UPDATE user`.
    pub writes: Vec<String>,
    /// The status of its response; null if there was none.
    pub status: Option<u16>,
    /// Its status in the serial order that begins with the held request.
    pub serial_status: Option<u16>,
}

/// One way in which the rows after a race differ from those after a serial order.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct RowDifference {
    /// What differs.
    pub kind: RowDifferenceKind,
    /// The table.
    pub table: String,
    /// The column, if a value differs.
    pub column: Option<String>,
    /// The key of a row whose value differs, or the values of an extra or missing row, as far as they may be shown.
    pub row: Option<String>,
    /// The value after the race; null if it is private.
    pub concurrent: Option<String>,
    /// The value after the serial order; null if it is private.
    pub serial: Option<String>,
    /// In a test: whether an extra row is one that the other request had deleted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_deleted: bool,
}

/// The kinds of [`RowDifference`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RowDifferenceKind {
    /// A row has another value.
    #[default]
    Value,
    /// A row exists only after the race.
    ExtraRow,
    /// A row exists only after the serial order.
    MissingRow,
    /// In a test: a mail, a task or the call of a mock happens more often in the race. `table` names it.
    ExtraEffect,
    /// It happens less often in the race.
    MissingEffect,
}

/// How much a search for pairs has done, and where its time went.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PairCoverage {
    /// The requests that passed through the proxy.
    pub recorded_requests: u64,
    /// Those that wrote to the database.
    pub writing_requests: u64,
    /// The requests that were sent again.
    pub replayed_requests: u64,
    /// How often the database was restored.
    pub restores: u64,
    /// The time from the end of the recording to the end of the search.
    pub search_ms: f64,
    /// The part of it in which the application worked on a request.
    pub requests_ms: f64,
    /// The part of it that restores took.
    pub restores_ms: f64,
}

impl ProvokedPair {
    /// Whether it has a race in a test that is only counted, unless `-v` or `--fail-on` asks for it.
    pub fn is_minor(&self) -> bool {
        self.race.as_ref().is_some_and(|race| !race.lines.is_empty()) && self.severity < Some(Severity::High)
    }

    /// `POST /orders/7, twice at once`, or `POST /pay with POST /cancel`.
    pub fn title(&self) -> String {
        let [first, second] = &self.requests;
        let [first_position, second_position] = self.positions;
        match self.is_twice {
            true => format!("{first}, twice at once"),
            false if first == second && self.test.is_some() => format!("{first}, two different requests at once"),
            false if first == second => format!("{first}, as request {first_position} with request {second_position}"),
            false => format!("{first} with {second}"),
        }
    }
}
