//! The words for listings and other operations on several keys, and for the commit of a transaction.

use super::Words;

/// What selects the keys of a `list` or a `delete-range`: the prefix, the first key, the key before the first, the end, the
/// limit and the direction. The first name of each list is causet's own.
pub const SELECTORS: [Words; 6] = [
    &["prefix"],
    &["from", "startkey"],
    &["after", "startafter"],
    &["to", "endkey", "rangeend"],
    &["limit", "maxkeys"],
    &["reverse"],
];
/// The input of a `multi-get` or a `multi-delete`.
pub const KEYS: Words = &["keys"];
/// The key in an entry of a listing.
pub const LISTED_KEY: Words = &["key", "k", "name"];
/// The place of a transaction in the order of commits.
pub const COMMIT_VERSION: Words = &["commitversion", "committs", "committimestamp"];

/// The names of a listing, as models spell them.
pub const LISTS: Words = &["list", "scan", "range", "get-range", "list-objects"];
/// The names of the deletion of a range.
pub const RANGE_DELETES: Words = &["delete-range", "delete-prefix", "clear-range"];
/// The names of a read of several keys.
pub const MULTI_GETS: Words = &["multi-get", "mget", "batch-get"];
/// The names of a write of several keys.
pub const MULTI_PUTS: Words = &["multi-put", "mset"];
/// The names of a delete of several keys.
pub const MULTI_DELETES: Words = &["multi-delete"];
