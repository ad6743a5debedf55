//! However libraries record who waits for whom, the critical path leads to the work that a request waited for.

use crate::kit::Random;
use causet_traces::calls::{Family, Stretch};
use causet_traces::latency::{critical_path, self_times};
use causet_traces::store::{NewLink, NewSpan, SpanStore, StoreBuilder};

const MS: u64 = 1_000_000;
const INTERNAL: i32 = 1;
const SERVER: i32 = 2;
const CLIENT: i32 = 3;
const PRODUCER: i32 = 4;
const CONSUMER: i32 = 5;
const LOST: u64 = 9999;

struct Trace {
    builder: StoreBuilder,
    spans: u64,
    random: Random,
}

impl Trace {
    fn new(seed: u64) -> Self {
        Self { builder: StoreBuilder::new(), spans: 0, random: Random::new(seed) }
    }

    fn span(&mut self, parent: u64, service: u64, kind: i32, [start, end]: [u64; 2]) -> u64 {
        self.spans += 1;
        let (id, resource) = (self.spans, self.builder.resource_of(&[("service.name", &format!("s{service}"))]));
        self.builder.span(NewSpan {
            trace_id: 1,
            id,
            parent,
            kind,
            start: start * MS,
            end: end * MS,
            resource,
            ..NewSpan::default()
        });
        id
    }

    fn link(&mut self, span_id: u64) {
        self.builder.link(NewLink { trace_id: 1, span_id, ..NewLink::default() });
    }

    /// Lets a visit wait for one of the next service, in some style. Returns that one, which lies 10 ms within it.
    fn wait(&mut self, visit: u64, service: u64, [start, end]: [u64; 2]) -> u64 {
        let within = |margin: u64| [start + margin, end - margin];
        let brief = [start + 1, start + 2];

        let caller = match self.random.below(7) {
            0 => visit,
            1 => {
                let resolver = self.span(visit, service, INTERNAL, brief);
                self.span(resolver, service, INTERNAL, within(3))
            }
            2 => {
                let loads = [3, 2, 1].map(|margin| self.span(visit, service, CLIENT, within(margin)));
                loads.into_iter().for_each(|load| self.link(load));
                self.span(loads[0], service, INTERNAL, within(4))
            }
            3 => {
                self.span(visit, service, CLIENT, within(5));
                return self.span(LOST, service + 1, SERVER, within(10));
            }
            4 => {
                let sender = self.span(visit, service, PRODUCER, brief);
                return self.span(sender, service + 1, CONSUMER, within(10));
            }
            5 => {
                // The load that makes the call is not the last to end.
                self.span(visit, service, INTERNAL, [start + 3, end - 1]);
                self.span(visit, service, INTERNAL, within(2))
            }
            _ => {
                let starter = self.span(visit, service, INTERNAL, brief);
                self.span(visit, service, CLIENT, within(3));
                return self.span(starter, service + 1, INTERNAL, within(10));
            }
        };
        let call = self.span(caller, service, CLIENT, within(5));
        self.span(call, service + 1, SERVER, within(10))
    }
}

fn critical_ms(store: &SpanStore, id: u64) -> u64 {
    let path = critical_path(store, &Family::new(store), 0);
    path.iter().filter(|part| store.span(part.span).id() == id).map(|part| (part.to - part.from) / MS).sum()
}

#[test]
fn the_path_has_all_of_the_awaited_work_and_none_of_a_forgotten_job() {
    for seed in 0..500 {
        let mut trace = Trace::new(seed);
        let (mut period, hops) = ([100, 1100], 1 + trace.random.below(4));
        let mut visit = trace.span(0, 0, SERVER, period);
        for service in 0..hops {
            visit = trace.wait(visit, service, period);
            period = [period[0] + 10, period[1] - 10];
        }
        let kinds = [[PRODUCER, CONSUMER], [CLIENT, SERVER], [INTERNAL; 2]][trace.random.below(3) as usize];
        let sender = trace.span(visit, hops, kinds[0], [200, 200]);
        let job = trace.span(sender, 9, kinds[1], [210, 5000]);

        let store = trace.builder.finish();
        assert_eq!([visit, job].map(|id| critical_ms(&store, id)), [period[1] - period[0], 0], "seed {seed}");
    }
}

#[test]
fn with_any_parents_links_and_times_the_path_is_as_long_as_its_root() {
    for seed in 0..2000 {
        let mut trace = Trace::new(seed);
        for id in 1..=12 {
            let [parent, service, kind, start, length, link] =
                [id + 2, 2, 6, 6, 6, 30].map(|below| trace.random.below(below));
            trace.link(link);
            trace.span(parent, service, kind as i32, [1 + 20 * start, 1 + 20 * (start + length)]);
        }

        let store = trace.builder.finish();
        let family = Family::new(&store);
        for (span, own) in store.iter().zip(self_times(&store, &family)) {
            assert!(family.by_waits(&store).upwards(span).nth(12).is_none(), "seed {seed}");
            let path = critical_path(&store, &family, span.index());
            assert_eq!(path.iter().map(|part| part.to - part.from).sum::<u64>(), span.duration(), "seed {seed}");
            let stretches = path.iter().flat_map(|part| family.gaps(&store).divide(part.span, [part.from, part.to]));
            assert_eq!(stretches.map(Stretch::ns).sum::<u64>(), span.duration(), "seed {seed}");
            assert!(own <= span.duration(), "seed {seed}");
        }
    }
}
