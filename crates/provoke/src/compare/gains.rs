//! What a client gains by a success that every serial order rejects.
//!
//! ```text
//! serially                       concurrently
//! 204                  404       204                  204                  nothing: the row is gone either way
//! 200 + cookie         403       200 + cookie         200 + cookie         a session
//! 200 {token: x}       400       200 {token: y}       200 {token: z}       a secret
//! 200 {paid: 80}       409       200 {paid: 80}       200 {paid: 80}       a payout, if a balance fell by 80 only once
//! ```
//!
//! Equal responses are no proof of innocence: a signed cookie or token is the same for both clients within one second. Nothing counts
//! that the client has sent itself, or that a rejection contains too.

use super::credentials::{Sent, signed_content};
use super::{Response, Role, Run, SerialRuns};
use crate::rows::{Catalog, ColumnId, Row, RowChange, ValueKind};
use causet_traces::ids::{has_code, is_numeric_code, is_token, is_uuid};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Gain {
    Session,
    Secret,
    Payout,
}

impl Gain {
    pub(crate) fn noun(self) -> &'static str {
        match self {
            Self::Session => "a session",
            Self::Secret => "a secret",
            Self::Payout => "a payout",
        }
    }
}

impl Response {
    pub(crate) fn is_of_deletion(&self) -> bool {
        self.request.is_deletion
    }

    /// The keys of the claims that its client did not have before.
    fn new_claims(&self) -> impl Iterator<Item = &String> {
        let granted = self.envelope.claims.0.iter();
        granted.filter(|(key, value)| self.request.claims.0.get(*key) != Some(value)).map(|(key, _)| key)
    }

    fn values(&self) -> impl Iterator<Item = &String> {
        self.fields.values().flatten()
    }
}

/// What a run has taken out of the rows, apart from ids.
#[derive(Default)]
struct Taken<'a> {
    /// The texts of deleted rows and of cleared columns.
    texts: BTreeSet<&'a str>,
    /// The numbers of deleted rows, and by how much others have fallen.
    amounts: Vec<f64>,
    /// The rows that still exist, with their keys.
    updated: Vec<(Row, &'a Row)>,
}

impl<'a> Taken<'a> {
    fn by(run: &'a Run, catalog: &Catalog) -> Self {
        let removed: BTreeSet<&Row> = run.delta.removed().collect();
        let mut taken = Self::default();
        for change in run.delta.changes(catalog) {
            match change {
                RowChange::Updated { key, before, after } => {
                    for (column, value) in before.cells() {
                        taken.note(catalog, column, value, after.values[column.position].as_deref());
                    }
                    taken.updated.push((key, after));
                }
                RowChange::InsertedOrDeleted(row) if removed.contains(row) => {
                    row.cells().for_each(|(column, value)| taken.note(catalog, column, value, None));
                }
                RowChange::InsertedOrDeleted(_) => {}
            }
        }
        taken
    }

    fn note(&mut self, catalog: &Catalog, column: ColumnId, before: &'a str, after: Option<&str>) {
        let column = catalog.column(column);
        if column.is_amount() {
            let [before, after] = [before, after.unwrap_or("0")].map(|number| number.parse().unwrap_or(f64::NAN));
            // A 1 in a response is more often an id or a count.
            self.amounts.extend(Some(before - after).filter(|amount| *amount > 1.0));
        } else if column.kind == ValueKind::Other && !column.is_id() && after.is_none_or(str::is_empty) {
            self.texts.extend(Some(before).filter(|text| !text.is_empty()));
        }
    }

    /// Whether a value states one of the amounts, perhaps with a currency, or with decimals where the database has cents.
    fn has_amount(&self, value: &str) -> bool {
        let number = value.trim_matches(|letter: char| !letter.is_ascii_digit() && letter != '-');
        let Ok(paid) = number.parse::<f64>() else { return false };
        let is_taken = |amount: f64| self.amounts.iter().any(|own| (own - amount).abs() < 1e-6);
        is_taken(paid) || number.contains('.') && is_taken(paid * 100.0)
    }

    /// Whether a value is only there because the response shows the object that was updated.
    fn is_attribute(&self, value: &str, response: &Response) -> bool {
        self.updated.iter().any(|(key, row)| {
            row.cells().any(|(_, own)| own == value)
                && key.cells().all(|(_, id)| response.values().any(|own| own == id))
        })
    }
}

impl SerialRuns {
    /// What both clients get in a run, although every serial order rejects one of them.
    pub(crate) fn gain(&self, run: &Run, catalog: &Catalog) -> Option<Gain> {
        let refusals = self.serial_refusals().filter(|_| self.has_bypassed_refusal(run))?;
        let taken = Taken::by(run, catalog);
        let [first, second] = Role::BOTH.map(|role| run.responses.get(&role));
        gain_of(first?, second?, &refusals, &taken).and(gain_of(second?, first?, &refusals, &taken))
    }
}

fn gain_of(response: &Response, other: &Response, refusals: &[&Response], taken: &Taken<'_>) -> Option<Gain> {
    let routine: BTreeSet<&String> = refusals.iter().flat_map(|refusal| refusal.new_claims()).collect();
    if response.new_claims().any(|key| !routine.contains(key)) {
        return Some(Gain::Session);
    }

    let Sent { is_deletion, text: sent, .. } = &response.request;
    let is_signed =
        |value: &String| !sent.contains(value) && value.split(['=', '&']).any(|part| signed_content(part).is_some());
    if response.envelope.other_values.iter().any(is_signed) {
        return Some(Gain::Secret);
    }

    for (place, values) in &response.fields {
        // Such as the id of the request.
        let in_refusals: BTreeSet<_> = refusals.iter().filter_map(|refusal| refusal.fields.get(place)).collect();
        if in_refusals.len() > 1 {
            continue;
        }

        for value in values.iter().filter(|value| !in_refusals.iter().any(|usual| usual.contains(value))) {
            // A deletion often returns what it has deleted.
            if taken.has_amount(value) && !is_deletion && !taken.is_attribute(value, response) {
                return Some(Gain::Payout);
            }

            let is_secret = if taken.texts.contains(value.as_str()) {
                !is_deletion
            } else if other.values().any(|own| own == value) {
                let is_random = is_token(value) && !is_uuid(value) && !value.contains([' ', '/']);
                is_signed(value) || is_random && !taken.is_attribute(value, response)
            } else {
                is_token(value) || is_uuid(value) || has_code(value) || is_numeric_code(value)
            };
            if is_secret && !sent.contains(value) {
                return Some(Gain::Secret);
            }
        }
    }
    None
}
