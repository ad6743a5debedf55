//! Takes the condition out of a write, as a store does that ignores it. That never adds a violation.

use crate::history::{History, Operation, Status, Value};
use crate::vocabulary::is_condition;

impl History {
    /// Lets a conditional write take effect whatever the key held. Returns whether it had a condition.
    #[doc(hidden)]
    pub fn forget_condition(&mut self, index: u32) -> bool {
        let Operation { function, input, output, status, .. } = self.operation(index).clone();
        let name = self.function(index as usize);
        let is_change = matches!(name, "cas" | "put" | "write" | "delete");
        if !is_change || status == Status::Fail || output == Value::Bool(false) {
            return false;
        }

        if let Value::Map(fields) = &input
            && fields.iter().any(|(name, value)| is_condition(name) && !value.is_nil())
        {
            let field = |(name, value): &(Value, Value)| {
                (name.clone(), if is_condition(name) { Value::Nil } else { value.clone() })
            };
            self.restate(index, function, Value::map(fields.iter().map(field)), output);
            return true;
        }

        if name == "cas"
            && let Some(write) = self.functions().find("put").or(self.functions().find("write"))
            && let Some((_, new)) = input.as_pair()
        {
            self.restate(index, write, new.clone(), Value::Nil);
            return true;
        }
        false
    }
}
