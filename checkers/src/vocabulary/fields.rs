//! The names of fields.

use super::Words;

// The fields of a record. The first name of each list is causet's own, and earlier names are preferred.

/// The client.
pub const PROCESS: Words = &[
    "process",
    "processid",
    "proc",
    "client",
    "clientid",
    "session",
    "sessionid",
    "worker",
    "workerid",
    "thread",
    "threadid",
    "tid",
    "actor",
    "pid",
];
/// The name of the operation.
pub const FUNCTION: Words = &[
    "f",
    "op",
    "operation",
    "opname",
    "optype",
    "function",
    "func",
    "fn",
    "command",
    "cmd",
    "method",
    "action",
    "type",
    "kind",
];
/// Whether an event is a call or a return.
pub const TYPE: Words = &["type", "kind", "event", "eventtype", "phase", "status"];
/// What a call and its return have in common.
pub const ID: Words = &["opid", "operationid", "callid", "requestid", "id"];
/// Fields that say where an operation was served, what it is called or how long it took. They change no verdict.
pub const HARMLESS: Words = &[
    "node",
    "host",
    "hostname",
    "server",
    "requestid",
    "reqid",
    "traceid",
    "spanid",
    "latency",
    "latencyms",
    "latencyus",
    "latencyns",
];
/// How the operation ended.
pub const STATUS: Words = &["status", "outcome", "result", "state", "type", "success", "succeeded", "ok"];
/// Those of them that may be 1 or 0.
pub const STATUS_FLAG: Words = STATUS.split_at(5).1;
/// Why it failed.
pub const ERROR: Words = &["error", "err", "exception"];
/// Those of them that occur in results.
pub const ERROR_PART: Words = ERROR.split_at(2).0;
/// The object.
pub const KEY: Words = &["key", "k", "object", "obj", "register"];
/// The input.
pub const INPUT: Words = &["input", "in", "arg", "argument", "args", "arguments", "params", "request", "req"];
/// The output.
pub const OUTPUT: Words = &[
    "output",
    "out",
    "result",
    "response",
    "res",
    "resp",
    "reply",
    "retval",
    "returnvalue",
    "ret",
    "returned",
    "actual",
    "observed",
    "got",
    "readvalue",
];
/// The input of a change, or the output of a read.
pub const VALUE: Words = &["value", "val", "v", "item", "element"];
/// The time of an event.
pub const TIME: Words = &["time", "timestamp", "ts", "t", "at"];
/// The time of the call.
pub const CALL: Words = &[
    "call",
    "calltime",
    "calledat",
    "start",
    "starttime",
    "started",
    "startedat",
    "begin",
    "begintime",
    "invoke",
    "invoketime",
    "invoked",
    "invokedat",
    "t0",
];
/// The time of the return.
pub const RETURN: Words = &[
    "return",
    "returntime",
    "returnedat",
    "end",
    "endtime",
    "ended",
    "endedat",
    "finish",
    "finishtime",
    "finished",
    "finishedat",
    "complete",
    "completetime",
    "completed",
    "completedat",
    "responsetime",
    "stop",
    "t1",
    "ret",
    "returned",
];
/// The time between the two.
pub const DURATION: Words = &["duration", "latency", "elapsed"];
/// Where Porcupine's operations and events have a struct.
pub const STRUCTS: Words = &["input", "value", "request"];
/// The fields of `jsonl`.
pub const OWN: Words = &["process", "f", "type", "key", "input", "output", "value", "call", "return", "time", "status"];
/// What is not taken for a value that the mapping has missed, nor searched for roles.
pub const RECORDING: Words = &[
    "",
    "index",
    "unnamed0",
    "indexlevel0",
    "id",
    "opid",
    "seq",
    "line",
    "node",
    "host",
    "server",
    "endpoint",
    "thread",
    "worker",
    "pid",
    "time",
    "timestamp",
    "ts",
    "duration",
    "latency",
    "elapsed",
    "note",
    "notes",
    "comment",
    "description",
    "metadata",
    "level",
    "logger",
    "msg",
    "message",
    "traceid",
    "spanid",
    "attempts",
    "error",
    "err",
    "exception",
];

// Conditions, versions and results: beside the input and the output, or as parts of them.

/// The value in a structured input or result.
pub const CONTENT: Words =
    &["value", "val", "data", "body", "content", "actual", "previous", "prev", "old", "previousvalue", "oldvalue"];
/// Those of them that do not stand for an earlier value.
pub const STORED: Words = CONTENT.split_at(5).0;
/// Whether the key was there.
pub const FOUND: Words = &["found", "loaded", "exists", "existed", "present"];
/// Those of them that are also understood beside a result.
pub const FOUND_BESIDE: Words = FOUND.split_at(3).0;
/// Whether a change took effect.
pub const APPLIED: Words =
    &["ok", "applied", "success", "succeeded", "swapped", "stored", "inserted", "deleted", "acquired", "accepted"];
/// Those of them that are also understood beside a result.
pub const APPLIED_BESIDE: Words = APPLIED.split_at(9).0;
/// Whether the outcome is unknown.
pub const UNKNOWN: Words = &["unknown", "timedout", "indeterminate"];
/// How many keys a delete has found.
pub const REMOVED: Words =
    &["deleted", "removed", "deletedcount", "count", "n", "rows", "rowcount", "rowsaffected", "affectedrows"];
/// A fencing token.
pub const TOKEN: Words = &["token", "fence", "fencingtoken", "fencetoken", "epoch"];
/// Those of them that are also understood beside a value.
pub const TOKEN_BESIDE: Words = TOKEN.split_at(4).0;
/// The version that a change expects.
pub const CONDITION: Words = &[
    "ifversion",
    "expectedversion",
    "expectversion",
    "ifrevision",
    "expectedrevision",
    "expectedrev",
    "ifgenerationmatch",
    "ifmatch",
    "ifetag",
    "expectedetag",
];
/// Whether a change expects the key to be absent.
pub const IF_ABSENT: Words = &["ifabsent", "ifnotexists"];
/// HTTP's way to say so, with the value `*`.
pub const IF_NONE_MATCH: Words = &["ifnonematch"];
/// The version in a result.
pub const VERSION: Words =
    &["version", "ver", "revision", "rev", "modrevision", "modifyindex", "resourceversion", "generation", "etag"];
/// The version beside a result.
pub const VERSION_BESIDE: Words =
    &["version", "revision", "rev", "etag", "newversion", "modrevision", "modifyindex", "resourceversion"];
/// Versions that may count the changes of their key.
pub const COUNTS: Words = &["version", "ver", "ifversion", "expectedversion", "expectversion"];
/// Versions that need not grow, even if they are numbers.
pub const TAGS: Words = &["etag", "ifmatch", "ifetag", "expectedetag"];
/// How the names of the parts of a result begin that say where and how fast it was made.
pub const CIRCUMSTANCES: Words = &[
    "host",
    "node",
    "server",
    "servedby",
    "endpoint",
    "took",
    "latency",
    "duration",
    "elapsed",
    "requestid",
    "traceid",
];
