//! Converts a file of OTLP protobuf to otel-arrow's tables, keeps them, and prints the spans and the CPU seconds.

use cpu_time::ProcessTime;
use otel_arrow_dfe_pdata::encode::encode_spans_otap_batch;
use otel_arrow_dfe_pdata::views::otlp::bytes::traces::RawTraceData;

/// A batch can have 65,536 spans at most. These bytes are about the Collector's default of 8,192.
const BATCH: usize = 3 << 20;

fn main() {
    let bytes = std::fs::read(std::env::args().nth(1).expect("a file is given")).expect("it can be read");
    let (begin, mut batches, mut rest) = (ProcessTime::now(), Vec::new(), &bytes[..]);
    while !rest.is_empty() {
        let batch = rest;
        while !rest.is_empty() && batch.len() - rest.len() < BATCH {
            let mut group = &rest[1..];
            let length = prost::decode_length_delimiter(&mut group).expect("a group begins with its length");
            rest = &group[length..];
        }
        let batch = RawTraceData::new(&batch[..batch.len() - rest.len()]);
        batches.push(encode_spans_otap_batch(&batch).expect("it is valid"));
    }
    let spans: usize = batches.iter().map(|batch| batch.num_items()).sum();
    println!("{spans} {}", begin.elapsed().as_secs_f64());
}
