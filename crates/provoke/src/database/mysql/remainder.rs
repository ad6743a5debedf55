//! What the last restore had to leave. Only that is tried again, since the user may have gone on working with the rest.

use super::schema::literal;
use crate::database::{Session, damaged_log};
use crate::error::Result;

pub(super) enum Remainder {
    /// No last restore has come to its end.
    Everything,
    /// Each is a [`label`].
    Only(Vec<String>),
}

/// Such as `the view totals`.
pub(super) fn label(kind: &str, name: &str) -> String {
    format!("the {} {name}", kind.to_lowercase())
}

impl Remainder {
    /// `own` is our database.
    pub(super) fn read(session: &mut Session, own: &str) -> Result<Self> {
        if session.values(&format!("SHOW TABLES FROM {own} LIKE 'remainder'"))?.is_empty() {
            return Ok(Self::Everything);
        }
        match session.values(&format!("SELECT labels FROM {own}.remainder"))?.pop() {
            Some(labels) => serde_json::from_str(&labels).map(Self::Only).map_err(|_| damaged_log()),
            None => Ok(Self::Everything),
        }
    }

    pub(super) fn save(session: &mut Session, own: &str, labels: Vec<String>) -> Result<()> {
        let labels = literal(&serde_json::Value::from(labels).to_string());
        session.execute(&format!(
            "CREATE TABLE IF NOT EXISTS {own}.remainder (id INT PRIMARY KEY, labels LONGTEXT) ENGINE = InnoDB"
        ))?;
        session.execute(&format!("REPLACE INTO {own}.remainder VALUES (1, {labels})"))
    }

    pub(super) fn includes(&self, kind: &str, name: &str) -> bool {
        match self {
            Self::Everything => true,
            Self::Only(labels) => labels.contains(&label(kind, name)),
        }
    }
}
