//! Maelstrom's journal: its Fressian, and a run that it explains.

use super::{texts, violated};
use crate::inputs::archives::{tarball, zip};
use crate::kit::{Desk, Random};
use causet_checkers::history::Value;
use causet_formats::journal;
use causet_report::outcome::{Mechanism, WhyBasis};
use std::fs;

/// Writes events as Maelstrom does, with its caches.
#[derive(Default)]
pub(super) struct Writer {
    pub bytes: Vec<u8>,
    cached: Vec<(bool, String)>,
    tags: Vec<&'static str>,
}

impl Writer {
    fn int(&mut self, number: i64) {
        // The bits of each packed form, its code for zero, and the bytes that follow.
        let forms = [(13, 0x50, 1), (20, 0x68, 2), (26, 0x72, 3), (34, 0x76, 4), (42, 0x7a, 5), (50, 0x7e, 6)];
        let form = forms.into_iter().find(|(bits, ..)| matches!(number >> (bits - 1), 0 | -1));
        let (code, length) = match form {
            _ if (-1..64).contains(&number) => (number, 0),
            Some((_, zero, length)) => (zero + (number >> (8 * length)), length),
            None => (0xf8, 8),
        };
        self.bytes.push(code as u8);
        self.bytes.extend(&number.to_be_bytes()[8 - length..]);
    }

    fn string(&mut self, text: &str) {
        if text.len() < 8 {
            self.bytes.push(0xda + text.len() as u8);
        } else {
            self.bytes.push(0xe3);
            self.int(text.len() as i64);
        }
        self.bytes.extend(text.bytes());
    }

    /// A string or a keyword, through the cache.
    fn cached(&mut self, is_keyword: bool, text: &str) {
        match self.cached.iter().position(|known| *known == (is_keyword, text.to_owned())) {
            Some(at @ ..32) => self.bytes.push(0x80 + at as u8),
            Some(at) => {
                self.bytes.push(0xcc);
                self.int(at as i64);
            }
            None => {
                self.cached.push((is_keyword, text.to_owned()));
                self.bytes.push(0xcd);
                if is_keyword {
                    self.bytes.extend([0xca, 0xf7]);
                    self.cached(false, text);
                } else {
                    self.string(text);
                }
            }
        }
    }

    fn tag(&mut self, tag: &'static str) {
        if let Some(at) = self.tags.iter().position(|known| *known == tag) {
            return self.bytes.push(0xa0 + at as u8);
        }
        self.tags.push(tag);
        self.bytes.push(0xef);
        self.string(tag);
        self.int(4);
    }

    pub(super) fn event(
        &mut self,
        [order, time, message]: [i64; 3],
        [what, from, to, kind]: [&str; 4],
        body: &[(&str, i64)],
    ) {
        self.tag("ev");
        self.int(order);
        self.int(time);
        self.cached(true, what);
        self.tag("msg");
        self.int(message);
        self.cached(false, from);
        self.cached(false, to);
        self.bytes.extend([0xc0, 0xed]);
        self.cached(true, "type");
        self.cached(false, kind);
        for (name, value) in body {
            self.cached(true, name);
            self.int(*value);
        }
        self.bytes.push(0xfd);
    }
}

#[test]
fn any_journal_is_read_back_and_any_part_of_it_says_where_it_ends() {
    for seed in 0..40 {
        let (mut random, mut writer) = (Random::new(seed), Writer::default());
        let (mut written, mut ends) = (Vec::new(), vec![0]);
        for _ in 0..60 {
            let [order, time, message, value] = [(); 4].map(|()| random.next() as i64 >> random.below(64));
            let [from, to, kind] = ["c", "n", "a-longer-type-"].map(|stem| format!("{stem}{}", random.below(20)));
            let is_send = random.chance(0.5);
            writer.event(
                [order, time, message],
                [if is_send { "send" } else { "recv" }, &from, &to, &kind],
                &[("value", value)],
            );
            written.push((order, time, message, is_send, from, to, kind, vec![Value::Int(value)]));
            ends.push(writer.bytes.len());
        }
        let (events, damage) = journal::parse_while(&writer.bytes, &|| true);
        let read = events.into_iter().map(|of| {
            (
                of.order,
                of.time_ns,
                of.message,
                of.is_send,
                of.from.to_string(),
                of.to.to_string(),
                of.kind.to_string(),
                of.values,
            )
        });
        assert_eq!((read.collect::<Vec<_>>(), damage), (written, None), "seed {seed}");
        let cut = random.below(writer.bytes.len() as u64) as usize;
        let whole = ends.partition_point(|end| *end <= cut) - 1;
        let (events, damage) = journal::parse_while(&writer.bytes[..cut], &|| true);
        let expected = format!("byte {}: the file ends in the middle of an object", ends[whole]);
        assert_eq!((events.len(), damage), (whole, (ends[whole] < cut).then_some(expected)), "seed {seed}");
    }
    let nested = journal::parse_while(&[0xe5; 100_000], &|| true).1;
    assert_eq!(nested.as_deref(), Some("byte 0: nested too deeply"));
}

/// Three nodes replicate each write to the others before they acknowledge it, and read locally. The second write does not
/// reach n2, which then answers a read.
fn write_run(folder: &Desk) {
    const MILLISECOND: i64 = 1_000_000;
    let (mut stripes, mut history) = ([Writer::default(), Writer::default()], String::new());
    let (mut order, mut time) = (0, 0);
    let mut message = |time: &mut i64, [from, to, kind]: [&str; 3], body: &[(&str, i64)], is_lost: bool| {
        let id = order;
        for what in ["send", "recv"].into_iter().take(if is_lost { 1 } else { 2 }) {
            (order, *time) = (order + 1, *time + MILLISECOND / 10);
            stripes[order as usize % 2].event([order, 77_000 * MILLISECOND + *time, id], [what, from, to, kind], body);
        }
    };
    message(&mut time, ["c9", "n0", "init"], &[("msg_id", 1)], false);
    for (number, (process, function, value)) in
        (1..).zip([(0, "write", 1), (0, "write", 2), (2, "read", 1), (0, "read", 2)])
    {
        time += 100 * MILLISECOND;
        let (client, node) = (format!("c{}", process + 3), format!("n{process}"));
        let line = |kind: &str, time: i64, value: &str| {
            format!("{{:time {time}, :type :{kind}, :process {process}, :f :{function}, :value [0 {value}]}}\n")
        };
        history += &line("invoke", time, &if function == "read" { "nil".to_owned() } else { value.to_string() });
        let body = [("msg_id", number), ("key", 0), ("value", value)];
        message(&mut time, [&client, &node, function], &body[..if function == "read" { 2 } else { 3 }], false);
        if function == "write" {
            message(&mut time, ["n0", "n1", "copy"], &body, false);
            message(&mut time, ["n0", "n2", "copy"], &body, value == 2);
            message(&mut time, ["n1", "n0", "copy_ok"], &[("in_reply_to", number)], false);
        }
        message(&mut time, [&node, &client, &format!("{function}_ok")], &[("in_reply_to", number)], false);
        history += &line("ok", time, &value.to_string());
    }
    folder.write("history.edn", history);
    for (number, stripe) in stripes.iter().enumerate() {
        folder.write(format!("net-journal/{number}.fressian"), &stripe.bytes);
    }
}

#[test]
fn a_maelstrom_run_is_explained_by_its_journal() {
    let folder = Desk::vacant("lin-kv");
    write_run(&folder);
    let why = &violated(&folder, "check .").why[0];
    assert_eq!(
        (why.mechanism, why.node.as_deref(), why.basis),
        (Mechanism::UnconfirmedRead, Some("n2"), WhyBasis::Messages)
    );
    // The nemesis did nothing, so the loss is a step and no fault.
    assert_eq!((&why.fault, why.undisturbed), (&None, false));
    assert!(
        texts(why).contains("`copy` from n0 to n2 carried 2 and, as far as the journal shows, was not received"),
        "{}",
        texts(why)
    );
    assert!(why.excerpt.messages.iter().any(|message| message.to.is_none() && message.label == "copy"));

    assert!(texts(why).contains("n2 answered `read → 1` of process 2; no other server confirmed it"), "{}", texts(why));

    // With a part of the journal, messages would seem lost.
    let stripe = folder.join("net-journal/1.fressian");
    let bytes = fs::read(&stripe).unwrap();
    fs::write(&stripe, &bytes[..bytes.len() - 3]).unwrap();
    let report = violated(&folder, "why .");
    assert_eq!(report.why[0].basis, WhyBasis::History);
    assert!(report.remarks.iter().any(|remark| remark.text.contains("1.fressian: byte ")), "{:?}", report.remarks);
}

#[test]
fn a_journal_in_an_archive_explains_the_history_beside_it() {
    let folder = Desk::new();
    write_run(&folder);
    let unpacked = violated(&folder, "why .").why.remove(0);
    let read = |name: &str| fs::read(folder.join(name)).unwrap();
    let [history, first, second] = ["history.edn", "net-journal/0.fressian", "net-journal/1.fressian"].map(read);
    let files = |second| {
        [
            ("store/1/net-journal/0.fressian", &first[..]),
            ("store/1/history.edn", &history),
            ("store/1/net-journal/._1.fressian", b"hidden"),
            ("store/1/net-journal/1.fressian", second),
        ]
    };
    let (packed, zipped) = (tarball(&files(&second)), zip(&files(&second)));
    for (name, bytes) in
        [("a.tgz", &packed), ("a.zip", &zipped), ("nested.zip", &zip(&[("a.tgz", &packed), ("README.md", b"#")]))]
    {
        folder.write(name, bytes);
        let why = violated(&folder, &format!("check {name}")).why.remove(0);
        assert_eq!((why.basis, &why.steps), (WhyBasis::Messages, &unpacked.steps), "{name}");
    }
    folder.write("cut.zip", zip(&files(&second[..second.len() - 3])));
    let report = violated(&folder, "why cut.zip");
    let position = "cut.zip/store/1/net-journal/1.fressian: byte ";
    assert!(report.remarks.iter().any(|remark| remark.text.contains(position)), "{:?}", report.remarks);
}
