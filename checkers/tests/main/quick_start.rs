//! A cache that no write invalidates returns a stale value.

use causet_checkers::recorder::HistoryRecorder;
use std::collections::BTreeMap;

#[test]
#[should_panic(expected = "`get` returned 1, but the value was 2")]
fn reads_are_fresh() {
    let recorder = HistoryRecorder::new();
    let (ann, bob) = (recorder.client("ann"), recorder.client("bob"));
    let (mut store, mut cache) = (BTreeMap::new(), BTreeMap::new());
    for value in [1, 2] {
        let put = ann.invoke("put", "x", value);
        store.insert("x", value);
        put.ok(());
        let get = bob.invoke("get", "x", ());
        get.ok(*cache.entry("x").or_insert(store["x"]));
    }
    recorder.assert_holds("kv", "linearizable");
}
