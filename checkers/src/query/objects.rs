//! Splits a history into the objects that are checked.

use crate::history::{History, Numbers, Operation, Value};
use crate::order::Sort;
use crate::properties::Object;
use rayon::prelude::*;

/// Fewer operations are not worth waking a thread for.
const MIN_PIECE_LENGTH: usize = 1 << 14;

pub(super) fn everything(history: &History) -> Object {
    (Value::Nil, (0..history.len() as u32).collect())
}

/// The operations of each key, in order of the keys.
pub(super) fn by_key(history: &History) -> Vec<Object> {
    let ops = history.operations();
    if !ops.is_empty() && ops.iter().all(|op| op.key.is_nil()) {
        return vec![everything(history)];
    }

    let objects = in_pieces(ops, ops.len().div_ceil(rayon::current_num_threads()).max(MIN_PIECE_LENGTH));
    assert_eq!(
        objects.iter().map(|object| object.1.len()).sum::<usize>(),
        ops.len(),
        "every operation is on one object"
    );
    debug_assert!(objects.iter().all(|object| object.1.is_sorted()), "operations of an object keep their order");
    objects
}

fn in_pieces(ops: &[Operation], length: usize) -> Vec<Object> {
    let pieces = ops.par_chunks(length).enumerate();
    let mut objects: Vec<Object> = pieces.flat_map_iter(|(number, piece)| grouped(piece, number * length)).collect();

    // The sort is stable, so the pieces of a key stay in order.
    objects.order_by(|a, b| a.0.cmp(&b.0));
    objects.dedup_by(|(key, later), (earlier_key, earlier)| {
        if key == earlier_key {
            earlier.append(later);
        }
        key == earlier_key
    });
    objects
}

/// The objects of some operations, which begin at the index `first` of their history.
fn grouped(ops: &[Operation], first: usize) -> Vec<Object> {
    let mut numbers = Numbers::with_capacity(ops.len() / 4);
    let mut keys: Vec<(&Value, usize)> = Vec::new();
    let mut places: Vec<u32> = Vec::with_capacity(ops.len());
    for op in ops {
        let number = numbers.of(&op.key);
        if number as usize == keys.len() {
            keys.push((&op.key, 0));
        }
        keys[number as usize].1 += 1;
        places.push(number);
    }

    let mut objects = Vec::from_iter(keys.iter().map(|(key, count)| ((*key).clone(), Vec::with_capacity(*count))));
    (first as u32..).zip(places).for_each(|(index, place)| objects[place as usize].1.push(index));
    objects
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Complete, Completion, HistoryBuilder};
    use std::collections::BTreeMap;

    #[test]
    fn pieces_of_any_length_give_the_same_objects() {
        let keys = [Value::Int(7), Value::str("7"), Value::Nil, Value::Int(-1), Value::list([Value::Int(7)])];
        let mut builder = HistoryBuilder::new();
        let mut expected: BTreeMap<Value, Vec<u32>> = BTreeMap::new();
        for index in 0..60_u32 {
            let key = keys[(index * index / 7) as usize % keys.len()].clone();
            expected.entry(key.clone()).or_default().push(index);

            let (call, completion) = (2 * i64::from(index), Completion::Ok(Value::Nil));
            let get = Complete {
                process: "a",
                function: "get",
                key,
                input: Value::Nil,
                call,
                ret: Some(call + 1),
                completion,
            };
            builder.operation(get).unwrap();
        }

        let (history, expected) = (builder.finish(), Vec::from_iter(expected));
        for length in 1..=61 {
            assert_eq!(in_pieces(history.operations(), length), expected, "{length}");
        }
    }
}
