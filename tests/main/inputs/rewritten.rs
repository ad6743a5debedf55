//! Tables of spans that a program for data frames has partitioned or edited.

use crate::kit::{Desk, encoded};
use causet_pipeline::{Context, Inputs, read, read_bytes};
use causet_traces::store::{SpanStore, StoreBuilder};
use polars::prelude::{Column, DataFrame, ParquetReader, ParquetWriter, SerReader};
use std::io::Cursor;

fn spans_and_frame() -> (SpanStore, DataFrame) {
    let spans = read(&Inputs::new(["testdata/gate/bad.jsonl"]), &Context::default()).spans;
    let bytes = encoded("parquet", &spans);
    assert!(memchr::memmem::find(&bytes, b"ARROW:schema").is_none(), "it would declare `string_view`");
    (spans, ParquetReader::new(Cursor::new(bytes)).finish().unwrap())
}

fn parquet(mut frame: DataFrame) -> Vec<u8> {
    let mut bytes = Vec::new();
    ParquetWriter::new(&mut bytes).finish(&mut frame).unwrap();
    bytes
}

#[test]
fn partitions_by_any_column_have_the_same_spans() {
    let (spans, frame) = spans_and_frame();
    for name in ["status_code", "service_name", "name", "kind", "status_message"] {
        let root = Desk::new();
        let column = frame.column(name).unwrap();
        let values: Vec<String> = (0..frame.height())
            .map(|row| match column.get(row).unwrap() {
                cell if cell.is_null() => "__HIVE_DEFAULT_PARTITION__".to_owned(),
                cell => cell.str_value().replace('/', "%2F").replace(':', "%3A").replace(' ', "%20"),
            })
            .collect();

        for value in std::collections::BTreeSet::from_iter(&values) {
            let rows = frame.filter(&values.iter().map(|own| own == value).collect()).unwrap();
            root.write(format!("{name}={value}/day=1/part-0.parquet"), parquet(rows.drop(name).unwrap()));
        }

        // Each span is a duplicate of its original, in all fields.
        let found = read(&Inputs::new([root.display().to_string()]), &Context::default()).spans;
        let mut both = StoreBuilder::new();
        both.append_store(&spans);
        both.append_store(&found);
        assert_eq!((found.len(), both.finish().distinct().0.len()), (spans.len(), spans.len()), "{name}");
    }
}

#[test]
fn other_tables_have_the_status_of_their_partition() {
    let csv = "trace_id,span_id,name,start,duration_ms\nb1,a1,GET,1790000000000,5\n";
    let json = r#"{"trace_id":"b1","span_id":"a1","name":"GET","start":1790000000000,"duration_ms":5}"#;
    for (partition, has_failed) in
        [("status=ERROR", true), ("status_code=2", true), ("error=true", true), ("status=OK", false)]
    {
        for table in [csv, json] {
            let root = Desk::vacant(&format!("timestamp=2026-01-01/{partition}"));
            root.write("part-0", table);

            let spans = read(&Inputs::new([root.display().to_string()]), &Context::default()).spans;
            let found: Vec<_> = spans.iter().map(|span| (span.has_failed(), span.start())).collect();
            assert_eq!(found, [(has_failed, 1_790_000_000_000_000_000)], "{partition}: {table}");
        }
    }
}

#[test]
fn an_edited_service_name_counts() {
    let (spans, mut frame) = spans_and_frame();
    let names: Vec<String> = spans.iter().map(|span| span.service_text().replace("payment", "billing")).collect();
    assert!(names.iter().any(|name| name == "billing"));
    frame.with_column(Column::new("service_name".into(), &names)).unwrap();

    let found = read_bytes("edited", &parquet(frame), &Context::default()).spans;
    assert_eq!(found.iter().map(|span| span.service_text()).collect::<Vec<_>>(), names);
}
