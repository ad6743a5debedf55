//! `porcupine-kv`: the key-value histories of Porcupine's test suite.
//!
//! The format resembles Jepsen's operation maps, with a separate field for the key. Reading an absent key returns "",
//! not null, so the reader sets [`History::initial`]. Other tests write the same maps for stores that return nil instead,
//! so it is marked as a guess.
//!
//! [`History::initial`]: causet_checkers::history::History::initial

use super::event_names::function_name;
use super::events::Event;
use super::jepsen_edn::{first_operation, read_operations};
use super::kind::Kind;
use crate::{Format, KeyMode, Reading, Source};
use causet_checkers::history::Value;
use std::io;
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) const FORMAT: Format =
    Format::history("porcupine-kv", include_str!("../docs/porcupine-kv.md"), recognises, read);

fn recognises(head: &[u8]) -> bool {
    first_operation(head).is_some_and(|fields| {
        let function = fields.function.as_ref().and_then(|name| function_name(name).ok());
        fields.key.is_some() && matches!(function.as_deref(), Some("get" | "put" | "append"))
    })
}

fn read(source: &mut Source, into: &mut Reading) -> io::Result<()> {
    let signs = SignsOfAbsence::default();
    let check = |event: Event| {
        if event.key.is_none() && matches!(event.kind, Kind::Invoke | Kind::Ok) {
            return Err("expected an operation with a `:key`".to_owned());
        }
        signs.see(&event);
        Ok(event)
    };
    read_operations(source, KeyMode::None, check, into)?;

    // Either way the store starts empty, so a value that nobody wrote is a violation.
    into.history.set_initial(signs.guess());
    into.history.unstated_mut().absent_value = true;
    Ok(())
}

/// What the events suggest about the value of an absent key.
#[derive(Default)]
struct SignsOfAbsence {
    has_found_nil: AtomicBool,
    has_found_empty: AtomicBool,
    has_written_empty: AtomicBool,
}

impl SignsOfAbsence {
    fn see(&self, event: &Event) {
        let (found, written) = match (event.kind, event.function.as_deref()) {
            (Kind::Ok, Some("get")) => (Some(&event.value), None),
            (Kind::Invoke, Some("put" | "append")) => (None, Some(&event.value)),
            (Kind::Invoke, Some("cas")) => event.value.as_pair().unzip(),
            _ => return,
        };

        let is_empty = |value: &Value| value.as_str() == Some("");
        self.has_found_nil.fetch_or(found.is_some_and(Value::is_nil), Ordering::Relaxed);
        self.has_found_empty.fetch_or(found.is_some_and(is_empty), Ordering::Relaxed);
        self.has_written_empty.fetch_or(written.is_some_and(is_empty), Ordering::Relaxed);
    }

    fn guess(self) -> Value {
        let shows_empty = self.has_found_empty.into_inner() && !self.has_written_empty.into_inner();
        if self.has_found_nil.into_inner() && !shows_empty { Value::Nil } else { Value::str("") }
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::{Case, check, check_skips, survives};
    use super::*;

    #[test]
    fn values_stay_what_they_are() {
        check(&FORMAT, FORMAT.entry.example, &[r#"0 put "9": "x" -> null [1..3]"#, r#"1 get "9": null -> "" [2..4]"#]);
        let text = "{:process 0, :type :invoke, :f :append, :key \"1\", :value \"x 0 0 y\"}\r\n\
                    {:process 1, :type :invoke, :f :get, :key [7 8], :value nil}\r\n\
                    {:process 0, :type :info, :f :append, :key \"1\", :value nil}\r\n\
                    {:process 1, :type :ok, :f :get, :key [7 8], :value [1 2]}";
        check(&FORMAT, text, &[r#"0 append "1": "x 0 0 y" -> null [1..open]"#, "1 get [7, 8]: null -> [1, 2] [2..4]"]);
    }

    #[test]
    fn an_absent_key_is_nil_only_if_gets_return_nil_and_never_empty_text() {
        let get = |output: &&str| {
            let call = "{:process 0, :type :invoke, :f :get, :key 1, :value nil}";
            format!("{call}\n{{:process 0, :type :ok, :f :get, :key 1, :value {output}}}\n")
        };
        let cases: [(&[&str], Value); 4] = [
            (&["\"x\""], Value::str("")),
            (&["\"\""], Value::str("")),
            (&["nil", "\"\""], Value::str("")),
            (&["nil", "\"x\""], Value::Nil),
        ];
        for (outputs, absent) in cases {
            let text: String = outputs.iter().map(get).collect();
            assert_eq!(super::super::testing::read(&FORMAT, text).0.initial(), Some(&absent), "{outputs:?}");
        }
    }

    #[test]
    fn what_does_not_fit_is_told() {
        let call = "{:process 0, :type :invoke, :f :get, :key \"1\", :value nil}";
        let cases: [Case<'_>; 4] = [
            (call.replace(":key \"1\", ", ""), 0, &[("line 1, byte 0", "`:key`")]),
            (
                format!("{call}\n{{:process 0, :type :ok, :f :get, :key \"2\"}}"),
                1,
                &[("line 2, byte 59", "key of the call")],
            ),
            (format!("{call}\n{{:process 0, :type :ok, :f :get, :ke"), 1, &[("line 2, byte 59", "the input ends")]),
            (format!("{call}\n{call}"), 2, &[("line 2, byte 59", "still open")]),
        ];
        for (text, operations, losses) in cases {
            check_skips(&FORMAT, text, operations, losses);
        }
    }

    #[test]
    fn every_damage_is_survived_and_told() {
        survives(&FORMAT, FORMAT.entry.example, false, |text| {
            let whole = |line: &[u8]| line.contains(&b'{') && !line.contains(&b';');
            text.split(|byte| *byte == b'\n').filter(|line| whole(line)).count()
        });
    }

    #[test]
    fn recognised_by_key_and_name() {
        let jepsen = "{:process 0, :type :invoke, :f :get, :value nil}";
        let other = "{:process 0, :type :invoke, :f :lock, :key 1, :value nil}";
        for text in ["", jepsen, other, r#"{"process":0,"f":"get","key":"x"}"#] {
            assert!(!recognises(text.as_bytes()), "{text}");
        }
        assert!(recognises(format!("{{:damaged\n{}", FORMAT.entry.example).as_bytes()));
    }
}
