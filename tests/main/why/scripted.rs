//! Runs that are written message by message.

use super::journals::Writer;
use super::violated;
use crate::kit::Desk;
use causet_report::outcome::{Mechanism, Why};

pub(super) const MILLISECOND: i64 = 1_000_000;

/// A Maelstrom run, message by message. Client N has process N and talks to node N.
#[derive(Default)]
pub(super) struct Run {
    journal: Writer,
    history: String,
    /// The number of events, and the time in milliseconds.
    events: i64,
    pub time: i64,
    last_id: i64,
}

impl Run {
    pub(super) fn post(&mut self, [from, to, kind]: [&str; 3], body: &[(&str, i64)], events: usize) {
        let id = self.events;
        for what in ["send", "recv"].into_iter().take(events) {
            self.events += 1;
            self.time += 1;
            self.journal.event([self.events, self.time * MILLISECOND, id], [what, from, to, kind], body);
        }
    }

    pub(super) fn request(&mut self, ends: [&str; 3], body: &[(&str, i64)]) -> i64 {
        self.last_id += 1;
        self.post(ends, &[body, &[("msg_id", self.last_id)]].concat(), 2);
        self.last_id
    }

    pub(super) fn log(&mut self, kind: &str, process: u8, function: &str, value: &str) {
        let time = self.time * MILLISECOND;
        self.history +=
            &format!("{{:time {time}, :type :{kind}, :process {process}, :f :{function}, :value {value}}}\n");
    }

    /// The nemesis does something to n1.
    pub(super) fn nemesis(&mut self, function: Option<&str>) {
        let time = self.time * MILLISECOND;
        let line =
            |function| format!("{{:time {time}, :type :info, :process :nemesis, :f :{function}, :value [\"n1\"]}}\n");
        self.history.extend(function.map(|function| line(function).repeat(2)));
    }

    pub(super) fn call(&mut self, process: u8, function: &str, body: &[(&str, i64)]) -> i64 {
        self.time += 1;
        self.log("invoke", process, function, &body.first().map_or("nil".to_owned(), |(_, value)| value.to_string()));
        self.request([&format!("c{process}"), &format!("n{process}"), function], body)
    }

    pub(super) fn answer(&mut self, process: u8, function: &str, request: i64, value: &str) {
        self.post(
            [&format!("n{process}"), &format!("c{process}"), &format!("{function}_ok")],
            &[("in_reply_to", request)],
            2,
        );
        self.log("ok", process, function, value);
    }

    /// A round trip to a service about key 0.
    pub(super) fn store(
        &mut self,
        node: &str,
        [asked, answered]: [&str; 2],
        question: &[(&str, i64)],
        answer: &[(&str, i64)],
    ) {
        let id = self.request([node, "seq-kv", asked], &[question, &[("key", 0)]].concat());
        self.post(["seq-kv", node, answered], &[answer, &[("in_reply_to", id)]].concat(), 2);
    }

    pub(super) fn load(&mut self, node: &str, value: i64) {
        self.store(node, ["read", "read_ok"], &[], &[("value", value)]);
    }

    pub(super) fn save(&mut self, node: &str, value: i64) {
        self.store(node, ["write", "write_ok"], &[("value", value)], &[]);
    }

    /// A whole operation, whose request has no value. `work` is what happens before its reply.
    pub(super) fn perform(
        &mut self,
        process: u8,
        function: &str,
        [input, output]: [&str; 2],
        work: impl FnOnce(&mut Self),
    ) {
        self.time += 20;
        self.log("invoke", process, function, input);
        let request = self.request([&format!("c{process}"), &format!("n{process}"), function], &[]);
        work(self);
        self.answer(process, function, request, output);
    }

    pub(super) fn why(mut self, model: &str) -> Why {
        self.time += 500;
        self.post(["c9", "n0", "end"], &[], 2);
        let folder = Desk::new();
        folder.write("history.edn", self.history);
        folder.write("net-journal/0.fressian", self.journal.bytes);
        violated(&folder, &format!("why history.edn --model {model}")).why.remove(0)
    }
}

pub(super) fn verdict(why: &Why) -> (Mechanism, Option<&str>) {
    (why.mechanism, why.node.as_deref())
}
