//! "Before" has one definition. Executions with known true times are recorded with coarse clocks, offsets and late ends.

use crate::kit::{CLIENT, Desk, MS, SERVER, Sketch};
use causet_systems::node::Random;
use causet_traces::calls::Family;
use causet_traces::causal::before::{Before, ClockEvidence, SpanTimes};
use causet_traces::store::{NewSpan, StoreBuilder};
use std::time::Duration;

/// A request that asks `auth` for a permit and writes, one right after the other. Its ids begin with `id`.
fn request(random: &mut Random, id: u64, service: &'static str, offset: u64, writes_first: bool) -> Vec<Sketch> {
    let start = id * 10 * MS + random.below(MS);
    let middle = start + random.between(4 * MS, 6 * MS);
    let (ask, write) = if writes_first { (middle, start) } else { (start, middle) };
    let duration = middle - start - 20_000;
    let late_end = ask + duration + random.below(3 * MS) - MS;

    let root = Sketch::new(id, "order", start - MS, start + 20 * MS).of(service, SERVER);
    let client = Sketch::new(id + 1, "ask", ask, ask + duration).of(service, CLIENT).below(&root);
    let server = Sketch::new(id + 2, "permit", ask + random.between(MS, 2 * MS) + offset, late_end + offset);
    let server = server.of("auth", SERVER).below(&client);
    let write = Sketch::new(id + 3, "write", write, write + duration).of(service, CLIENT).below(&root);
    vec![root, client, server, write]
}

#[test]
fn the_gate_and_order_find_the_true_order_of_awaited_calls() {
    let desk = Desk::new();
    for seed in crate::sample::one_in(5, 0..12) {
        let mut random = Random::new(seed);
        let service = ["node", "python"][seed as usize % 2];
        let offset = [0, 7 * MS, 5_000 * MS][seed as usize % 3];
        let is_wrong = seed >= 6;
        let requests = (1..=8).flat_map(|at| request(&mut random, 16 * at, service, offset, is_wrong && at == 1));
        desk.record(&requests.collect::<Vec<_>>());

        desk.expect(r#"exclusive("ask" or "write", by = "service.name")"#).assert_exit(&[0], seed);

        for (first, id) in [("ask", "11"), ("permit", "12")] {
            desk.expect(&format!(r#"before("{first}", "write")"#)).assert_exit(&[i32::from(is_wrong)], seed);

            let order = desk.run(&format!("order spans.jsonl --from {id} --to 13")).text;
            assert_eq!(order.contains("before: all of A"), !is_wrong, "seed {seed}: {order}");
        }
    }
}

#[test]
fn no_verb_orders_what_a_coarse_clock_can_not_tell() {
    let desk = Desk::new();
    for seed in 0..8 {
        // The read is recorded after the write that it missed. In truth it is concurrent, unless it is delayed.
        let mut random = Random::new(seed);
        let is_stale = seed % 2 == 1;
        let write = 10 * MS - random.between(1_000, 100_000);
        let read = 10 * MS + random.below(100_000) + if is_stale { MS } else { 0 };
        let operations = [
            (1, "write", "causet.op.input", 1, MS),
            (2, "write", "causet.op.input", 2, write),
            (3, "read", "causet.op.output", 1, read),
        ];
        desk.record(&operations.map(|(id, name, field, value, start)| {
            let span = Sketch::new(id, name, start, start + MS / 2).of("node", CLIENT);
            span.with("causet.op.f", name).with(field, value).with("causet.op.process", id)
        }));

        for option in ["", "--order causal", "--clock-uncertainty traces"] {
            desk.run(&format!("check spans.jsonl {option}")).assert_exit(&[i32::from(is_stale)], (seed, option));
        }
        desk.run("order spans.jsonl --from 2 --to 3").assert_exit(&[if is_stale { 0 } else { 3 }], seed);
    }

    let root = Sketch::new(1, "order", MS, 9 * MS).of("node", SERVER);
    let [commit, send] = [(2, "commit"), (3, "send")]
        .map(|(id, name)| Sketch::new(id, name, 2 * MS + id, 2 * MS + MS / 3).of("node", CLIENT).below(&root));
    desk.record(&[root, commit, send]);
    desk.expect(r#"before("commit", "send")"#).assert_exit(&[3], "one millisecond");
}

#[test]
fn what_is_certainly_before_is_truly_before() {
    const MAX_OFFSET: u64 = 20 * MS;
    let mut across_clocks = [0; 3];
    for seed in 0..60 {
        let mut random = Random::new(seed);
        let offsets = [(); 4].map(|()| random.below(MAX_OFFSET) * (seed % 2));
        let mut evidence = ClockEvidence::default();
        let mut moments = Vec::new();

        // Each call has a store of its own.
        for trace_id in 1..10 {
            let sent = random.between(MS, 60 * MS);
            let arrived = sent + random.below(MS);
            let truth = [[sent, arrived + random.below(2 * MS)], [arrived, arrived + random.below(3 * MS)]];
            let mut builder = StoreBuilder::new();
            for (parent, [start, end]) in (0..).zip(truth) {
                let process = random.below(4) as usize;
                let language = ["nodejs", "go"][process % 2];
                let resource = builder.resource_of(&[
                    ("service.name", ["a", "b", "c", "d"][process]),
                    ("telemetry.sdk.language", language),
                ]);
                let cut = if language == "nodejs" { (start + offsets[process]) % MS } else { 0 };
                let [start, end] = [start, end].map(|time| time + offsets[process] - cut);
                let kind = i32::from(if parent == 0 { CLIENT } else { SERVER });
                builder.span(NewSpan {
                    trace_id,
                    id: parent + 1,
                    parent,
                    kind,
                    resource,
                    start,
                    end,
                    ..NewSpan::default()
                });
            }

            let store = builder.finish();
            let family = Family::new(&store);
            let times = SpanTimes::new(&store, &family);
            evidence.merge(times.evidence());
            for (span, [start, end]) in store.iter().zip(truth) {
                moments.extend([(times.start(span), start), (times.end(span), end)]);
            }
        }

        let measured = evidence.order(None);
        let declared = evidence.order(Some(Duration::from_nanos(MAX_OFFSET)));
        for &(first, first_time) in &moments {
            for &(second, second_time) in &moments {
                let answer = measured.before(first, second);
                let is_claimed = answer == Before::Certainly
                    || answer == Before::IfClocksAgree && offsets == [0; 4]
                    || declared.before(first, second) != Before::NotKnown;
                assert!(!is_claimed || first_time < second_time, "seed {seed}");
                across_clocks[answer as usize] += usize::from(first.clock != second.clock);
            }
        }
    }
    assert!(across_clocks.iter().all(|count| *count > 1_000), "{across_clocks:?}");
}

#[test]
fn clocks_that_contradict_each_other_order_nothing_for_certain() {
    for clocks in 2..6 {
        // In a ring of processes, each call arrives before it was sent.
        let mut builder = StoreBuilder::new();
        for caller in 0..clocks {
            for (parent, kind, start) in [(0, CLIENT, 50 * MS + 1), (1, SERVER, 40 * MS + 1)] {
                let resource = builder.resource_of(&[("service.name", &format!("s{}", (caller + parent) % clocks))]);
                let span = NewSpan { resource, start, end: start + 99 * MS, kind: kind.into(), ..NewSpan::default() };
                builder.span(NewSpan { trace_id: u128::from(caller) + 1, id: parent + 1, parent, ..span });
            }
        }

        let store = builder.finish();
        let family = Family::new(&store);
        let times = SpanTimes::new(&store, &family);
        let answer = times.evidence().order(None).before(times.start(store.span(0)), times.end(store.span(1)));
        assert!(answer != Before::Certainly, "{clocks} clocks");
    }
}
