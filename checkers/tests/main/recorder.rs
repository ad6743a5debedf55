//! The recorder: what threads, futures, panics and misuse leave in the history, and when its assertion fails.

use causet_checkers::Query;
use causet_checkers::history::{OPEN, Status, Value};
use causet_checkers::recorder::{HistoryRecorder, ToValue};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Mutex;
use std::task::{Context, Waker};

fn panic_message(action: impl FnOnce()) -> String {
    *catch_unwind(AssertUnwindSafe(action)).expect_err("it passed").downcast::<String>().unwrap()
}

fn outcomes(recorder: &HistoryRecorder) -> Vec<String> {
    let history = recorder.history();
    let describe = |index| format!("{} {}", history.process(index), history.operation(index as u32).status.id());
    history.by_call().map(describe).collect()
}

#[test]
fn threads_on_a_correct_store_raise_no_alarm() {
    let (recorder, store) = (HistoryRecorder::new(), Mutex::new(BTreeMap::new()));
    let work = |thread: u64| {
        let client = recorder.client(thread);
        for step in 0..2_000 {
            let (key, value) = (step % 3, thread * 10_000 + step);
            if step % 2 == 0 {
                let call = client.invoke("put", key, value);
                store.lock().unwrap().insert(key, value);
                if step % 500 == 0 { call.unknown() } else { call.ok(()) }
            } else {
                let call = client.invoke("get", key, ());
                let value = store.lock().unwrap().get(&key).copied();
                std::thread::yield_now();
                call.ok(value);
            }
        }
    };
    std::thread::scope(|scope| (0..4).for_each(|thread| drop(scope.spawn(move || work(thread)))));
    let history = recorder.history();
    assert_eq!((history.len(), history.pending()), (8_000, 16));
    recorder.assert_holds("kv", "linearizable");
}

#[test]
fn a_dropped_write_may_take_effect_later_and_a_failed_one_never() {
    let record = |is_failed: bool| {
        let recorder = HistoryRecorder::new();
        let ann = recorder.client("ann");
        ann.invoke("write", (), 1).ok(());
        let call = ann.invoke("write", (), 2);
        if is_failed {
            call.fail();
        } else {
            drop(call);
        }
        ann.invoke("read", (), ()).ok(1);
        ann.invoke("read", (), ()).ok(2);
        recorder
    };
    assert_eq!(outcomes(&record(false)), ["ann ok", "ann info", "ann ok", "ann ok"]);
    record(false).assert_holds("register", "linearizable");
    assert_eq!(outcomes(&record(true)), ["ann ok", "ann fail", "ann ok", "ann ok"]);
    let message = panic_message(|| record(true).assert_holds("register", "linearizable"));
    assert!(message.starts_with("violated: linearizable register\n"), "{message}");
}

#[test]
fn a_panic_and_a_cancelled_future_are_unknown() {
    let recorder = HistoryRecorder::new();
    let ann = recorder.client("ann");
    panic_message(|| {
        let call = ann.invoke("write", (), 1);
        call.ok("no number".parse::<u8>().unwrap());
    });
    let mut future: std::pin::Pin<Box<dyn Future<Output = ()> + Send>> = Box::pin(async {
        let call = ann.invoke("write", (), 2);
        std::future::pending::<()>().await;
        call.ok(());
    });
    assert!(future.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
    drop(future);
    ann.invoke("read", (), ()).ok(2);
    assert_eq!(outcomes(&recorder), ["ann info", "ann info", "ann ok"]);
}

#[test]
fn an_open_call_is_unknown_until_it_returns() {
    let recorder = HistoryRecorder::new();
    let call = recorder.client("ann").invoke("write", (), 1);
    let before = recorder.history();
    assert_eq!((before.operation(0).status, before.operation(0).ret), (Status::Info, OPEN));
    call.ok(());
    assert_eq!(outcomes(&recorder), ["ann ok"]);
}

#[test]
fn a_name_is_one_session() {
    let recorder = HistoryRecorder::new();
    recorder.client("ann").invoke("write", (), 1).ok(());
    recorder.client("bob").invoke("read", (), ()).ok(());
    recorder.assert_holds("register", "read-your-writes");
    recorder.client("ann").invoke("read", (), ()).ok(());
    assert!(panic_message(|| recorder.assert_holds("register", "read-your-writes")).starts_with("violated"));
}

#[test]
fn misuse_fails_the_test_even_if_its_panic_is_swallowed() {
    let overlap = |recorder: &HistoryRecorder| {
        let ann = recorder.client("ann");
        let _calls = [ann.invoke("read", (), ()), ann.invoke("read", (), ())];
    };
    let reserved_name = |recorder: &HistoryRecorder| drop(recorder.client("ann#2"));
    type Misuse = fn(&HistoryRecorder);
    let cases: [(Misuse, &str); 2] = [(overlap, "previous call is open"), (reserved_name, "contains `#`")];
    for (misuse, expected) in cases {
        let recorder = HistoryRecorder::new();
        assert!(panic_message(|| misuse(&recorder)).contains(expected));
        recorder.client("bob").invoke("read", (), ()).ok(());
        assert!(panic_message(|| recorder.assert_holds("register", "linearizable")).contains(expected));
    }
}

#[test]
fn only_a_verdict_on_something_passes() {
    let recorder = HistoryRecorder::new();
    let ann = recorder.client("ann");
    let refusal = |model: &str, property: &str| panic_message(|| recorder.assert_holds(model, property));
    assert!(refusal("register", "linearizable").starts_with("no operation succeeded"));
    ann.invoke("read", (), ()).unknown();
    assert!(refusal("register", "linearizable").starts_with("no operation succeeded"));
    ann.invoke("write", "x", 1).ok(());
    assert!(refusal("register", "linearizable").starts_with("no read returned"));
    ann.invoke("read", "y", ()).ok(7);
    assert!(refusal("register", "linearizable").starts_with("unknown: "), "nobody wrote 7");
    assert!(refusal("regster", "linearizable").starts_with("no model `regster`"));
    assert!(refusal("register", "linear").starts_with("no property `linear`"));
    let options = [("initial".to_owned(), Value::Int(7))];
    recorder.assert_query(&Query { options: &options, ..Query::default() });
}

#[test]
fn values_that_differ_stay_different() {
    for (value, expected) in [
        (u64::MAX.to_value(), "18446744073709551615"),
        (i128::MIN.to_value(), "-170141183460469231731687303715884105728"),
        (b"\xff\x00".to_value(), "[255, 0]"),
        (vec![("r", 1, None), ("w", 1, Some(0.5))].to_value(), r#"[["r", 1, null], ["w", 1, 0.5]]"#),
        (BTreeMap::from([(1, String::from("a"))]).to_value(), r#"{1: "a"}"#),
    ] {
        assert_eq!(value.to_string(), expected);
    }
    assert_eq!([5_u8.to_value(), 5_u128.to_value(), 5.0_f32.to_value()], [const { Value::Int(5) }; 3]);
}

#[test]
fn a_model_of_ones_own_does_not_pass_until_an_operation_succeeds() {
    let recorder = HistoryRecorder::new();
    let check = || causet_checkers::assert_linearizable!(recorder.history(), causet_checkers::models::Register);
    let message = || *catch_unwind(AssertUnwindSafe(check)).expect_err("it passed").downcast::<&str>().unwrap();
    let ann = recorder.client("ann");
    assert_eq!(message(), "no operation succeeded, so nothing was tested");
    ann.invoke("write", (), 1).fail();
    drop(ann.invoke("write", (), 2));
    assert_eq!(message(), "no operation succeeded, so nothing was tested");
    ann.invoke("read", (), ()).ok(2);
    check();
}

#[test]
fn operations_may_have_the_names_that_the_command_accepts() {
    let recorded = |[write, read]: [&'static str; 2], result: u64| {
        let recorder = HistoryRecorder::new();
        let client = recorder.client("ann");
        client.invoke(write, "x", 1).ok(());
        client.invoke(write, "x", 2).ok(());
        client.invoke(read, "x", ()).ok(result);
        recorder
    };

    for names in [["set", "get"], ["Put", "Get"], ["store", "load"]] {
        recorded(names, 2).assert_holds("kv", "linearizable");
        let message = panic_message(|| recorded(names, 1).assert_holds("kv", "linearizable"));
        assert!(message.starts_with("violated: linearizable kv"), "{names:?}: {message}");
    }

    // An `update` need not replace the value, so it is not taken for a `put`.
    let message = panic_message(|| recorded(["update", "get"], 2).assert_holds("kv", "linearizable"));
    assert!(message.contains("update"), "{message}");
}

struct Warnings(Mutex<Vec<String>>);

impl log::Log for Warnings {
    fn enabled(&self, _: &log::Metadata<'_>) -> bool {
        true
    }

    fn log(&self, record: &log::Record<'_>) {
        self.0.lock().unwrap().push(record.args().to_string());
    }

    fn flush(&self) {}
}

#[test]
fn an_anomaly_that_the_property_allows_is_logged() {
    static WARNINGS: Warnings = Warnings(Mutex::new(Vec::new()));
    log::set_logger(&WARNINGS).unwrap();
    log::set_max_level(log::LevelFilter::Warn);

    let recorder = HistoryRecorder::new();
    let ann = recorder.client("ann");
    ann.invoke("enqueue", (), 1).ok(());
    (0..2).for_each(|_| ann.invoke("dequeue", (), ()).ok(1));
    recorder.assert_holds("unordered-queue", "durable");
    assert!(WARNINGS.0.lock().unwrap().iter().any(|warning| warning.contains("dequeued more often than enqueued")));
}

#[test]
fn a_queue_needs_a_name_that_says_whether_its_order_counts() {
    let assert_queue = |model: &str, taken: [i64; 2]| {
        let recorder = HistoryRecorder::new();
        let ann = recorder.client("ann");
        [1, 2].into_iter().for_each(|element| ann.invoke("enqueue", (), element).ok(()));
        taken.into_iter().for_each(|element| ann.invoke("dequeue", (), ()).ok(element));
        recorder.assert_holds(model, "linearizable");
    };

    assert_queue("unordered-queue", [2, 1]);
    assert!(panic_message(|| assert_queue("fifo-queue", [2, 1])).starts_with("violated"));
    assert!(panic_message(|| assert_queue("queue", [1, 2])).contains("`fifo-queue`, `unordered-queue`"));
}

#[test]
fn a_store_that_is_down_does_not_pass() {
    let recorder = HistoryRecorder::new();
    let ann = recorder.client("ann");
    ann.invoke("put", "x", 1).fail();
    ann.invoke("put", "x", 2).unknown();
    ann.invoke("get", "x", ()).ok(());
    let message = panic_message(|| recorder.assert_holds("kv", "linearizable"));
    assert_eq!(message, "no write succeeded and every read found nothing, so nothing was tested");

    ann.invoke("get", "x", ()).ok(2);
    recorder.assert_holds("kv", "linearizable");
}

#[test]
fn json_lines_refuse_what_a_reader_would_misread() {
    let mixed_keys = Value::map([(Value::Int(1), Value::Nil), (Value::str("1"), Value::Nil)]);
    for (client, input, reason) in [
        ("ann", [f64::NAN].to_value(), "JSON can't represent [NaN]"),
        ("ann", mixed_keys, "JSON can't represent {"),
        ("nemesis", Value::Int(1), "nemesis is reserved"),
    ] {
        let recorder = HistoryRecorder::new();
        recorder.client(client).invoke("put", "x", input).ok(());
        let message = panic_message(|| drop(recorder.json_lines()));
        assert!(message.contains(reason), "{message}");
    }
}

#[test]
fn integer_keys_are_text_in_json_lines() {
    let recorder = HistoryRecorder::new();
    recorder.client("ann").invoke("read", (), ()).ok(BTreeMap::from([(1, 10), (2, 20)]));
    assert!(recorder.json_lines().contains(r#""output":{"1":10,"2":20}"#));
}

#[test]
fn a_session_outlasts_a_timeout_but_not_a_reconnection() {
    let record = |reconnects: bool| {
        let recorder = HistoryRecorder::new();
        let ann = recorder.client("ann");
        ann.invoke("put", "x", 1).ok(());
        ann.invoke("put", "x", 2).ok(());
        ann.invoke("get", "x", ()).unknown();
        if reconnects {
            ann.new_session();
        }
        ann.invoke("get", "x", ()).ok(1);
        recorder
    };
    for property in ["read-your-writes", "causal", "sequential"] {
        assert!(panic_message(|| record(false).assert_holds("kv", property)).starts_with("violated"), "{property}");
        record(true).assert_holds("kv", property);
    }
    assert_eq!(outcomes(&record(true)), ["ann ok", "ann ok", "ann info", "ann#2 ok"]);
}

#[test]
fn a_client_keeps_its_lock_after_a_timeout() {
    let recorder = HistoryRecorder::new();
    let (ann, bob) = (recorder.client("ann"), recorder.client("bob"));
    ann.invoke("acquire", (), ()).unknown();
    ann.invoke("release", (), ()).ok(());
    bob.invoke("acquire", (), ()).ok(());
    recorder.assert_holds("owner-mutex", "linearizable");

    ann.invoke("acquire", (), ()).ok(());
    assert!(panic_message(|| recorder.assert_holds("owner-mutex", "linearizable")).starts_with("violated"));
}

#[test]
fn each_call_is_checked_for_its_promise() {
    let record = |promise: &str| {
        let recorder = HistoryRecorder::new();
        let (ann, bob) = (recorder.client("ann"), recorder.client("bob"));
        ann.invoke("put", "x", 1).ok(());
        ann.invoke("put", "x", 2).ok(());
        ann.invoke("get", "x", ()).ok(2);
        bob.invoke("get", "x", ()).promise(promise).ok(1);
        recorder
    };
    record("sequential").assert_holds("kv", "linearizable");
    assert!(panic_message(|| record("linearizable").assert_holds("kv", "linearizable")).starts_with("violated"));
    assert!(panic_message(|| drop(record("sequental"))).contains("sequential"));
}

#[test]
fn a_fault_needs_operations_that_succeed_during_or_after_it() {
    let record = |during: usize, after: usize, failing: usize| {
        let recorder = HistoryRecorder::new();
        let ann = recorder.client("ann");
        let read = |times: usize| (0..times).for_each(|_| ann.invoke("get", "x", ()).ok(1));
        ann.invoke("put", "x", 1).ok(());
        read(10);

        let fault = recorder.fault("kill the primary");
        read(during);
        drop(fault);
        read(after);
        (0..failing).for_each(|_| ann.invoke("get", "x", ()).unknown());
        recorder
    };
    record(5, 0, 0).assert_holds("kv", "linearizable");
    record(0, 5, 1).assert_holds("kv", "linearizable");
    for (during, after, failing) in [(0, 0, 0), (4, 4, 0), (9, 0, 3)] {
        let message = panic_message(|| record(during, after, failing).assert_holds("kv", "linearizable"));
        assert!(message.contains(r#"after the fault "kill the primary""#), "{message}");
    }
}
