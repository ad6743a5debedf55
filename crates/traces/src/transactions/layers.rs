//! Merges the spans that an ORM and its driver record for one statement.
//!
//! Sequelize's span is the parent of the driver's. SQLAlchemy's is a sibling that encloses it.

use crate::calls::Family;
use crate::statements::{BoundStatement, SlotValue, Statements};
use crate::store::StoredSpan;

/// The driver may set up a new connection between the start of the ORM's span and its statement.
const MAX_STATEMENTS_BETWEEN: usize = 16;

/// One statement, with all its spans.
pub struct Layers<'a> {
    /// The driver's first.
    pub spans: Vec<StoredSpan<'a>>,
    pub statement: BoundStatement,
}

impl<'a> Layers<'a> {
    /// The innermost span that covers the execution.
    pub fn driver(&self) -> StoredSpan<'a> {
        self.spans[0]
    }

    /// An ORM may fail where its driver does not, if it catches an error inside the database.
    pub fn has_failed(&self) -> bool {
        self.spans.iter().any(|span| span.has_failed())
    }

    fn is_same_call(&self, span: StoredSpan<'_>, statement: &BoundStatement, family: &Family) -> bool {
        let is_parent =
            |outer: StoredSpan<'_>, inner: StoredSpan<'_>| family.parent(inner.index()) == Some(outer.index());
        let is_nested = self.spans.iter().any(|own| is_parent(*own, span) || is_parent(span, *own));
        let is_enclosed =
            self.spans.iter().all(|own| own.scope().name != span.scope().name && span.start() <= own.end());
        (is_nested || is_enclosed) && words(&self.statement).eq(words(statement))
    }

    fn add(&mut self, span: StoredSpan<'a>, statement: BoundStatement) {
        // A shorter span of the same library is only a phase, such as the preparation.
        let is_inner = match span.scope().name == self.driver().scope().name {
            true => span.duration() > self.driver().duration(),
            false => span.duration() < self.driver().duration(),
        };
        if (known_values(&statement), is_inner) > (known_values(&self.statement), false) {
            self.statement = statement;
        }
        self.spans.insert(if is_inner { 0 } else { self.spans.len() }, span);
    }
}

/// The first words of a statement. The layers spell placeholders differently, and an ORM may truncate the text.
fn words(statement: &BoundStatement) -> impl Iterator<Item = &str> {
    let before_values = statement.template.shape.split(['?', '$', '%', ':']).next().unwrap_or_default();
    before_values.split([' ', ';']).filter(|word| !word.is_empty()).take(8)
}

fn known_values(statement: &BoundStatement) -> usize {
    statement.executions.iter().flatten().filter(|value| **value != SlotValue::Unknown).count()
}

/// The statements of a request, in program order.
pub(super) fn merged<'a>(spans: &[StoredSpan<'a>], family: &Family, statements: &mut Statements) -> Vec<Layers<'a>> {
    let mut all: Vec<Layers<'a>> = Vec::new();
    for &span in spans {
        // The span of an ORM may leave the text to that of its driver.
        let is_alone = !statements.has_text(span) && family.children(span.index()).is_empty();
        let statement = if is_alone { statements.read_operation(span) } else { statements.read(span) };
        let Some(statement) = statement else { continue };

        let mut recent = all.iter_mut().rev().take(MAX_STATEMENTS_BETWEEN);
        match recent.find(|layers| layers.is_same_call(span, &statement, family)) {
            Some(layers) => layers.add(span, statement),
            None => all.push(Layers { spans: vec![span], statement }),
        }
    }

    all.sort_by_key(|layers| (layers.driver().start(), layers.driver().index()));
    all
}
