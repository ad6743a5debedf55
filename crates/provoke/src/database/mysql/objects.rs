//! The tables, views, routines and events of the application, and the way back to their first definitions.
//!
//! MySQL can neither refuse nor roll back DDL. But the log has a copy of all rows, so even a table can be dropped and created again.

use super::schema::{identifier, literal};
use crate::database::Session;
use crate::error::Result;
use regex::Regex;

struct Object {
    /// `TABLE`, `VIEW` and so on.
    kind: String,
    name: String,
    definition: Definition,
}

/// A `CREATE` statement, and the settings of the session that the object keeps. They are empty if it keeps none.
pub(super) struct Definition {
    pub sql_mode: String,
    pub collation: String,
    pub statement: String,
}

impl Definition {
    pub(super) fn create(&self, session: &mut Session) -> Result<()> {
        if !self.collation.is_empty() {
            let (sql_mode, collation) = (literal(&self.sql_mode), literal(&self.collation));
            session.execute(&format!("SET sql_mode = {sql_mode}, collation_connection = {collation}"))?;
        }
        let created = session.execute(&self.statement);
        session.execute(super::OWN_SETTINGS)?;
        created
    }

    /// The statement is empty if we may not see it, or if a view has lost its table.
    fn read(session: &mut Session, kind: &str, name: &str) -> Result<Self> {
        let shown = session.records(&format!("SHOW CREATE {kind} {}", identifier(name)));
        let mut rows = if kind == "TABLE" { shown? } else { shown.unwrap_or_default() };

        Ok(match (kind, rows.pop().unwrap_or_default()) {
            ("EVENT", [_, sql_mode, _, statement, _, collation])
            | ("FUNCTION" | "PROCEDURE", [_, sql_mode, statement, _, collation, _]) => {
                Self { sql_mode, collation, statement }
            }
            (_, [_, statement, _, collation, _, _]) => Self { sql_mode: String::new(), collation, statement },
        })
    }
}

fn present(session: &mut Session) -> Result<Vec<Object>> {
    let names = session.records(
        "SELECT IF(TABLE_TYPE IN ('VIEW', 'SEQUENCE'), TABLE_TYPE, 'TABLE'), TABLE_NAME FROM information_schema.TABLES
        WHERE TABLE_SCHEMA = DATABASE()
        UNION ALL SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = DATABASE()
        UNION ALL SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = DATABASE()",
    )?;
    let object =
        |[kind, name]: [String; 2]| Ok(Object { definition: Definition::read(session, &kind, &name)?, kind, name });
    names.into_iter().map(object).collect()
}

/// Saves the definitions in our database `own`.
pub(super) fn save(session: &mut Session, own: &str) -> Result<()> {
    session.execute(&format!(
        "CREATE TABLE {own}.objects (id SERIAL PRIMARY KEY, kind TEXT, name TEXT, mode TEXT, collation TEXT, definition LONGTEXT)
        ENGINE = InnoDB"
    ))?;

    for Object { kind, name, definition } in present(session)? {
        let values = [kind, name, definition.sql_mode, definition.collation, definition.statement];
        let values = values.map(|text| literal(&text)).join(", ");
        session.execute(&format!("INSERT INTO {own}.objects VALUES (NULL, {values})"))?;
    }
    Ok(())
}

/// Drops what is new or changed, and creates what is missing then. Names the views and routines that could not be restored.
pub(super) fn restore(session: &mut Session, own: &str) -> Result<Vec<String>> {
    let saved = session.records(&format!("SELECT kind, name, mode, collation, definition FROM {own}.objects"))?;
    let mut missing = Vec::new();
    for [kind, name, sql_mode, collation, statement] in saved {
        missing.push(Object { kind, name, definition: Definition { sql_mode, collation, statement } });
    }

    // The counter of a table advances by its use.
    let counter = Regex::new(r"(?m)^(\) ENGINE=\w+) AUTO_INCREMENT=\d+").expect("it is a valid pattern");
    let lasting = |object: &Object| counter.replace(&object.definition.statement, "$1").into_owned();

    let mut left = Vec::new();
    for object in present(session)? {
        let first = missing.iter().position(|first| first.kind == object.kind && first.name == object.name);
        // What we could not see, we could not create again.
        let stays = |first: &Object| first.definition.statement.is_empty() || lasting(first) == lasting(&object);
        if let Some(unchanged) = first.filter(|at| stays(&missing[*at])) {
            missing.remove(unchanged);
        } else if session.execute(&format!("DROP {} {}", object.kind, identifier(&object.name))).is_err() {
            left.extend(first.is_none().then_some(object));
        }
    }

    // A failure for a table is an error, which keeps the log with its rows. The others may depend on each other.
    for table in missing.extract_if(.., |object| object.kind == "TABLE") {
        table.definition.create(session)?;
    }
    while let Some(created) = missing.iter().position(|object| object.definition.create(session).is_ok()) {
        missing.remove(created);
    }

    left.append(&mut missing);
    Ok(left.iter().map(|object| format!("the {} {}", object.kind.to_lowercase(), object.name)).collect())
}
