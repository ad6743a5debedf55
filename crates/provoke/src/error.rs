//! What ends a run before its time.

use crate::redis::RedisFailure;
use causet_platform::database::connection::SqlFailure;
use causet_report::units::show_size;
use std::fmt;

pub(crate) type Result<T> = std::result::Result<T, ProvokeError>;

/// Why `provoke` refused to start, or could not go on.
#[derive(Debug)]
pub enum ProvokeError {
    /// What is wrong with the URL of the application.
    ApplicationUrl(&'static str),
    /// The URL is not that of PostgreSQL, MySQL or MariaDB.
    UnsupportedDatabase,
    /// The option, or the database, that is outside of loopback.
    Remote(&'static str),
    /// The name of the database, which the user has not repeated.
    NotScratch(String),
    /// Another run uses the database.
    Busy,
    /// A run that was killed has left its log.
    Leftovers,
    /// The missing rights, and what could not be undone.
    Obstacles(Vec<String>),
    /// The tables that the command has created, altered or dropped.
    SchemaChanged(Vec<String>),
    /// Why a change could not have been undone, and so was rejected.
    Irreversible(String),
    /// What has changed, although the log does not cover it.
    UnloggedChange(Vec<String>),
    /// What the log does not cover, and still differs after the last restore.
    LastingChange(Vec<String>),
    /// What the last restore had to leave as it was.
    NotRestored(Vec<String>),
    /// The log is that of other tables than the present ones.
    ForeignLog,
    /// The tables that were created again and filled since the log was started.
    Reloaded(Vec<String>),
    /// The command has dropped the log.
    LogLost,
    /// The command has changed more than this number of bytes.
    LogFull(u64),
    /// A statement of ours has failed.
    Database(SqlFailure),
    /// Why Redis could not be copied or rewound.
    Redis(RedisFailure),
    /// Why no connection to the application could be made.
    Unreachable(String),
    /// Why the proxy could not start.
    Listen(std::io::Error),
    /// Why the agents in the tests can't be reached or understood.
    Agent(std::io::Error),
    /// A limit was reached, or the user has interrupted.
    Stopped,
}

impl From<SqlFailure> for ProvokeError {
    fn from(failure: SqlFailure) -> Self {
        Self::Database(failure)
    }
}

impl From<RedisFailure> for ProvokeError {
    fn from(failure: RedisFailure) -> Self {
        Self::Redis(failure)
    }
}

impl fmt::Display for ProvokeError {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ApplicationUrl(reason) => write!(to, "--app: {reason}"),
            Self::UnsupportedDatabase => {
                write!(
                    to,
                    "--database: only PostgreSQL (postgres://), and MySQL and MariaDB (mysql://) can be restored and held"
                )
            }
            Self::Remote(option) => {
                write!(to, "{option} is not on loopback; add --allow-remote if it is meant for tests only")
            }
            Self::NotScratch(name) => {
                write!(to, "--scratch does not repeat the name of the database, which is \"{name}\"")
            }

            Self::Busy => write!(to, "another `causet provoke` is using this database; wait for it to end"),
            Self::Leftovers => write!(
                to,
                "an earlier run has not restored this database; add --clean to undo all changes since its start, also new tables"
            ),
            Self::Obstacles(obstacles) => write!(to, "nothing was changed, because {}", obstacles.join("; and ")),

            Self::SchemaChanged(tables) => write!(
                to,
                "no request was sent again, because these tables were created, altered or dropped, or their triggers \
                 were disabled: {}; run migrations before `causet provoke`",
                tables.join(", ")
            ),
            Self::Irreversible(reason) => {
                write!(to, "a change to the database was rejected, because it could not be undone: {reason}")
            }
            Self::UnloggedChange(names) => write!(
                to,
                "no further request was sent, because changes to these can't be undone between replays: {}; \
                 leave out the tests that change them",
                names.join(", ")
            ),
            Self::LastingChange(names) => {
                write!(to, "the database is not as it was; changes to these can't be undone: {}", names.join(", "))
            }
            Self::NotRestored(names) => write!(
                to,
                "the database is not as it was; all is undone except for changes to: {}. The undo log is kept: \
                 --clean tries these again, which also undoes later changes to them, and \
                 --clean --discard-log accepts the present state",
                names.join(", ")
            ),
            Self::ForeignLog => write!(
                to,
                "nothing was changed, because the undo log of an earlier run does not belong to the present tables, \
                 which were created again or loaded from a dump; --clean --discard-log removes only the log"
            ),
            Self::Reloaded(tables) => write!(
                to,
                "nothing was changed, because these tables were created again or loaded from a dump: {}. \
                 --clean --discard-log keeps the present state; to undo all changes since the start of the earlier run, \
                 empty these tables and repeat --clean",
                tables.join(", ")
            ),
            Self::LogLost => write!(
                to,
                "the database can't be restored, because the undo log was dropped; \
                 keep fixtures away from all that is named causet_provoke"
            ),
            Self::LogFull(limit) => write!(
                to,
                "the command has changed more than {} of rows; load large fixtures before `causet provoke`",
                show_size(*limit)
            ),

            Self::Database(failure) => write!(to, "the database: {failure}"),
            Self::Redis(failure) => write!(to, "--redis: {failure}"),
            Self::Unreachable(reason) => write!(to, "the application does not answer: {reason}"),
            Self::Listen(error) => write!(to, "the proxy can't listen: {error}"),
            Self::Agent(error) => write!(to, "the connection to the tests has failed: {error}"),
            Self::Stopped => write!(to, "stopped"),
        }
    }
}

impl std::error::Error for ProvokeError {}
