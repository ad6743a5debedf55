//! The application's own triggers, which must not fire during a restore.
//!
//! A session of MySQL can't switch triggers off. So each is replaced by a copy that asks for a variable first, and its definition
//! waits in the table `triggers` until the end. Every step can be repeated after `kill -9`.

use super::objects::Definition;
use super::schema::{identifier, literal};
use super::{OWN_PREFIX, RESTORING};
use crate::database::{Session, damaged_log};
use crate::error::Result;
use regex::Regex;

/// The names of the triggers of the database, in the order in which those of one event fire.
pub(super) fn names(session: &mut Session) -> Result<Vec<String>> {
    session.values(
        "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE() ORDER BY ACTION_ORDER",
    )
}

/// Replaces each trigger by a copy that does nothing during a restore. `own` is our database.
pub(super) fn guard(session: &mut Session, own: &str) -> Result<()> {
    let body_begins = Regex::new(r"(?i)\sFOR\s+EACH\s+ROW\b").expect("it is a valid pattern");

    for (position, name) in names(session)?.iter().enumerate() {
        let shown = session.records(&format!("SHOW CREATE TRIGGER {}", identifier(name)))?.pop();
        let [_, sql_mode, definition, _, collation] = shown.ok_or_else(damaged_log)?;
        let described = session.records(&format!(
            "SELECT ACTION_TIMING, EVENT_MANIPULATION, EVENT_OBJECT_TABLE, DEFINER FROM information_schema.TRIGGERS
            WHERE TRIGGER_SCHEMA = DATABASE() AND TRIGGER_NAME = {}",
            literal(name)
        ))?;
        let [timing, event, table, definer] = described.into_iter().next().ok_or_else(damaged_log)?;
        let (user, host) = definer.rsplit_once('@').ok_or_else(damaged_log)?;
        let body = &definition[body_begins.find(&definition).ok_or_else(damaged_log)?.end()..];

        let saved = [name, &sql_mode, &collation, &definition].map(|text| literal(text)).join(", ");
        session.execute(&format!("INSERT INTO {own}.triggers VALUES ({position}, {saved})"))?;

        // The copy comes first: it shows that we have the right to create the original again.
        let copy = format!(
            "CREATE DEFINER = {}@{} TRIGGER {OWN_PREFIX}copy_{position} {timing} {event} ON {} FOR EACH ROW
            BEGIN IF {RESTORING} IS NULL THEN {body}\n; END IF; END",
            identifier(user),
            identifier(host),
            identifier(&table)
        );
        Definition { sql_mode, collation, statement: copy }.create(session)?;
        session.execute(&format!("DROP TRIGGER {}", identifier(name)))?;
    }
    Ok(())
}

/// A table that was dropped and created again has lost its triggers, and is not among these.
pub(super) fn logged_tables(session: &mut Session) -> Result<Vec<String>> {
    session.values(&format!(
        "SELECT EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS
        WHERE TRIGGER_SCHEMA = DATABASE() AND TRIGGER_NAME LIKE '{OWN_PREFIX}log%'"
    ))
}

pub(super) fn drop_beginning_with(session: &mut Session, prefix: &str) -> Result<()> {
    drop_if(session, |name, _| name.starts_with(prefix))
}

/// `is_dropped` takes the names of a trigger and of its table.
pub(super) fn drop_if(session: &mut Session, is_dropped: impl Fn(&str, &str) -> bool) -> Result<()> {
    let sql =
        "SELECT TRIGGER_NAME, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = DATABASE()";
    for [name, table] in session.records(sql)? {
        if is_dropped(&name, &table) {
            session.execute(&format!("DROP TRIGGER {}", identifier(&name)))?;
        }
    }
    Ok(())
}

/// Replaces the copies by the triggers of the application, and names those that can't be created.
pub(super) fn put_back(session: &mut Session, own: &str) -> Result<Vec<String>> {
    drop_beginning_with(session, &format!("{OWN_PREFIX}copy_"))?;
    let present = names(session)?;

    let mut left = Vec::new();
    let saved = format!("SELECT name, mode, collation, definition FROM {own}.triggers ORDER BY position");
    for [name, sql_mode, collation, statement] in session.records(&saved)? {
        if !present.contains(&name)
            && let Err(error) = (Definition { sql_mode, collation, statement }).create(session)
        {
            left.push(format!("the trigger {name} ({error})"));
        }
    }
    Ok(left)
}
