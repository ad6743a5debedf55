//! Round trips, and what each kind of damage costs.

use super::*;
use crate::testing::{json, read, sample, write};

#[test]
fn nothing_is_lost_on_the_way_through() {
    for store in [sample(), SpanStore::default()] {
        let bytes = write("parquet", &store);
        assert!(recognises(&bytes));
        let back = read("parquet", bytes);
        assert!(back.skipped.is_empty(), "{:?}", back.skipped);
        assert_eq!(json(&back.spans.finish()), json(&store));
    }
}

#[test]
fn the_deepest_value_of_protobuf_is_kept() {
    let mut builder = causet_traces::store::StoreBuilder::new();
    let value = (0..49).fold(Any::Int(1), |value, _| Any::List(builder.rows(&[(Sym::EMPTY, value)])));
    let attributes = builder.rows(&[(Sym::EMPTY, value)]);
    builder.span(causet_traces::store::NewSpan { trace_id: 1, id: 1, attributes, ..Default::default() });
    let store = read("otlp-proto", write("otlp-proto", &builder.finish())).spans.finish();
    assert_eq!((store.len(), json(&read("parquet", write("parquet", &store)).spans.finish())), (1, json(&store)));
}

/// The reader limits how much text a row group repeats.
#[test]
fn a_large_resource_ends_a_row_group_early() {
    let mut builder = causet_traces::store::StoreBuilder::new();
    let schema_url = builder.string(&"x".repeat(1 << 20));
    let resource = builder.resource(causet_traces::store::NewResource { schema_url, ..Default::default() });
    (1..=200).for_each(|id| builder.span(causet_traces::store::NewSpan { trace_id: 1, id, ..Default::default() }));
    builder.set_resource(0..200, resource);
    let store = builder.finish();
    assert_eq!(groups(&store, &OwnerTexts::of(&store), MIN_GROUP_ROWS), [0..129, 129..200]);
}

#[test]
fn a_bit_flip_anywhere_costs_nothing() {
    let (whole, expected) = (write("parquet", &sample()), json(&sample()));
    let footer = whole.len() - parity::footer_length(&whole).unwrap();
    let places =
        (0..whole.len()).step_by(97).chain(0..4).chain(footer - 60..footer).chain(whole.len() - 8..whole.len());
    for at in places {
        let mut bytes = whole.clone();
        bytes[at] ^= 1 << (at % 8);
        assert!(recognises(&bytes), "byte {at}");
        let back = read("parquet", bytes);
        assert!(at >= 100 && at < footer || !back.skipped.is_empty(), "byte {at} is not reported");
        assert_eq!(json(&back.spans.finish()), expected, "byte {at}");
    }
}

fn numbered(spans: u64) -> SpanStore {
    let mut builder = causet_traces::store::StoreBuilder::new();
    (1..=spans).for_each(|id| builder.span(causet_traces::store::NewSpan { trace_id: 1, id, ..Default::default() }));
    builder.finish()
}

/// The ids of the spans, and what is reported.
fn outcome(bytes: &[u8]) -> (Vec<u64>, String) {
    let back = read("parquet", bytes.to_vec());
    let reports = back.skipped.first().iter().map(|skip| format!("{}: {}\n", skip.position, skip.reason));
    (back.spans.store().iter().map(|span| span.id()).collect(), reports.collect())
}

/// A file with three row groups of 1000 spans, and their bytes.
fn three_groups() -> (Vec<u8>, [Range<usize>; 3]) {
    let file = encode(&numbered(3000), 7).unwrap();
    let groups: Vec<_> = markers::stretches(&file).into_iter().map(|stretch| stretch.bytes).collect();
    (file, groups.try_into().unwrap())
}

#[test]
fn row_groups_grow_with_the_file() {
    for (spans, expected) in [(0, [1, 0]), (1001, [2, 1000]), (10_000, [4, 2500]), (50_000, [7, 8192])] {
        let file = encode(&numbered(spans), 0).unwrap();
        let groups = markers::stretches(&file);
        assert_eq!([groups.len().max(1), groups.first().map_or(0, |first| first.rows.len())], expected, "{spans}");
    }
}

/// Otherwise a change in the writer's encodings would only make reading slow.
#[test]
fn own_row_groups_are_decoded_by_their_pages_as_by_the_general_decoder() {
    for store in [sample(), numbered(40_000)] {
        let file = write("parquet", &store);
        let (mut paged, mut general) = (Reading::default(), Reading::default());
        for stretch in markers::stretches(&file) {
            let pages = pages(&stretch).unwrap();
            let piece = Piece::of_pages(&empty_table(), &pages).unwrap();
            rows::add(stretch.rows.start as u64, &piece, |_| true, &mut paged);
        }
        rows::file(&file, 0, &mut general).unwrap();
        assert!(paged.skipped.is_empty() && paged.spans.len() == store.len());
        assert_eq!(json(&paged.spans.finish()), json(&general.spans.finish()));
    }
}

/// This is how other programs and version 0 read.
#[test]
fn the_footer_leads_past_markers_and_parity() {
    let mut into = Reading::default();
    rows::file(&three_groups().0, 0, &mut into).unwrap();
    assert!(into.skipped.is_empty() && into.spans.store().iter().map(|span| span.id()).eq(1..=3000));
}

#[test]
fn a_cut_is_reported_and_costs_the_row_groups_after_it() {
    let (file, groups) = three_groups();
    let footer = file.len() - parity::footer_length(&file).unwrap();
    let ends = groups.iter().flat_map(|group| [group.end - 1, group.end]);
    for cut in [1, 4, markers::HEAD - 1, markers::HEAD, footer - 1, footer, file.len() - 1].into_iter().chain(ends) {
        let (ids, said) = outcome(&file[..cut]);
        let rows = 1000 * groups.iter().filter(|group| group.end <= cut).count();
        assert!(ids.into_iter().eq(1..=rows as u64), "cut at {cut}");
        assert!(said.starts_with(&format!("byte {cut}: the file is cut")), "cut at {cut}: {said}");
        let is_stamped = cut >= markers::HEAD;
        assert_eq!(said.contains(&format!("rows {rows} to 3000 skipped")), is_stamped && rows < 3000, "{said}");
        let expected = if is_stamped { Stamp { version: VERSION, time: 7 } } else { Stamp { version: 0, time: 0 } };
        assert_eq!(stamp(io::Cursor::new(&file[..cut])).unwrap(), expected, "cut at {cut}");
    }
}

#[test]
fn a_file_that_another_program_extended_has_no_stamp() {
    let (mut file, groups) = three_groups();
    let (footer, rows) = (file.len() - parity::footer_length(&file).unwrap(), file[groups[0].clone()].to_vec());
    assert_eq!(stamp(io::Cursor::new(&file)).unwrap().time, 7);
    file.splice(footer..footer, rows);
    assert_eq!(stamp(io::Cursor::new(&file)).unwrap().time, 0);
}

#[test]
fn damage_beyond_the_parity_costs_its_row_group() {
    let (file, [first, second, third]) = three_groups();
    let footer = file.len() - parity::footer_length(&file).unwrap();
    for (damage, lost) in [(0..first.end, 0..1000), (second, 1000..2000), (footer - 2000..footer + 2000, 0..0)] {
        let (mut zeroed, mut shortened) = (file.clone(), file.clone());
        zeroed[damage.clone()].fill(0);
        // Otherwise, the parity could restore a small row group.
        zeroed[third.end..third.end + 4096].fill(0xff);
        shortened.drain(damage.clone());
        for (ids, said) in [outcome(&zeroed), outcome(&shortened)] {
            assert!(ids.into_iter().eq((1..=3000).filter(|id| !lost.contains(&(id - 1)))), "{damage:?}: {said}");
            assert!(!said.is_empty() && !said.contains("is cut"), "{damage:?}: {said}");
            assert_eq!(said.contains(&format!("rows {} to {} skipped", lost.start, lost.end)), !lost.is_empty());
        }
    }
}

#[test]
fn a_newer_version_is_refused() {
    let (store, mut plain, newer) = (sample(), Vec::new(), Stamp { version: 12, time: 5 });
    let version = [(VERSION_KEY.to_owned(), "12".to_owned())];
    write_parquet([piece(&store, &OwnerTexts::of(&store), 0..1)].into_iter(), &version, &mut plain).unwrap();
    let mut protected = plain.clone();
    parity::protect(&mut protected, newer);
    let cut = markers::mark(&plain, newer, &|_| None).unwrap()[..100].to_vec();
    for bytes in [plain, protected, cut] {
        assert_eq!(stamp(io::Cursor::new(&bytes)).unwrap().version, 12);
        assert_eq!(outcome(&bytes), (vec![], format!("byte 0: {}\n", too_new(12, VERSION))));
    }
}
