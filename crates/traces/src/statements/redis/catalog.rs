//! The known commands, classified by what they do to keys.

use foldhash::HashMap;
use std::sync::LazyLock;

/// What a command does, whatever its arguments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CommandClass {
    /// Neither reads nor writes a value: it concerns the server, the connection or a channel, or asks for a lifetime.
    NoValue,
    /// Reads values, and changes none.
    Read,
    /// Changes the lifetime of a key.
    Expiry,
    /// May change or replace the string in its first argument.
    WriteFirstKey,
    /// Writes a hash, list, set or stream, and fails on a string.
    WriteCollection,
    /// May write keys other than its first argument.
    WriteOtherKeys,
    Script,
    /// May read or write each key that it names.
    Unknown,
}

const COMMANDS: [(CommandClass, &str); 7] = [
    (CommandClass::NoValue, NO_VALUE),
    (CommandClass::Read, READ),
    (CommandClass::Expiry, EXPIRY),
    (CommandClass::WriteFirstKey, WRITE_FIRST_KEY),
    (CommandClass::WriteCollection, WRITE_COLLECTION),
    (CommandClass::WriteOtherKeys, WRITE_OTHER_KEYS),
    (CommandClass::Script, SCRIPT),
];

/// `CONNECT` is a span of Node's instrumentations.
const NO_VALUE: &str = "\
    ACL ASKING AUTH BGREWRITEAOF BGSAVE CLIENT CLUSTER COMMAND CONFIG CONNECT DBSIZE DEBUG DISCARD ECHO EXEC \
    EXPIRETIME FAILOVER FUNCTION HELLO HPTTL HTTL INFO LASTSAVE LATENCY LOLWUT MEMORY MODULE MONITOR MULTI \
    PEXPIRETIME PING PSUBSCRIBE PTTL PUBLISH PUBSUB PUNSUBSCRIBE QUIT RANDOMKEY READONLY READWRITE REPLICAOF \
    RESET ROLE SAVE SCRIPT SELECT SENTINEL SHUTDOWN SLAVEOF SLOWLOG SPUBLISH SSUBSCRIBE STATS SUBSCRIBE \
    SUNSUBSCRIBE TIME TTL UNSUBSCRIBE UNWATCH VERSION WAIT WAITAOF WATCH";

const READ: &str = "\
    BITCOUNT BITFIELD_RO BITPOS DUMP EVALSHA_RO EVAL_RO EXISTS FCALL_RO GEODIST GEOHASH GEOPOS \
    GEORADIUSBYMEMBER_RO GEORADIUS_RO GEOSEARCH GET GETBIT GETEX GETRANGE GETS HEXISTS HGET HGETALL HKEYS HLEN \
    HMGET HRANDFIELD HSCAN HSTRLEN HVALS KEYS LCS LINDEX LLEN LPOS LRANGE MGET OBJECT PFCOUNT SCAN SCARD SDIFF \
    SINTER SINTERCARD SISMEMBER SMEMBERS SMISMEMBER SORT_RO SRANDMEMBER SSCAN STRLEN SUBSTR SUNION TOUCH TYPE \
    XINFO XLEN XPENDING XRANGE XREAD XREVRANGE ZCARD ZCOUNT ZDIFF ZINTER ZINTERCARD ZLEXCOUNT ZMSCORE \
    ZRANDMEMBER ZRANGE ZRANGEBYLEX ZRANGEBYSCORE ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK \
    ZSCAN ZSCORE ZUNION";

const EXPIRY: &str = "EXPIRE EXPIREAT PERSIST PEXPIRE PEXPIREAT";

const WRITE_FIRST_KEY: &str = "\
    ADD APPEND BITFIELD CAS DECR DECRBY DELEX DELIFEQ GEOSEARCHSTORE GETDEL GETSET INCR INCRBY INCRBYFLOAT \
    PFADD PFMERGE PREPEND PSETEX REPLACE RESTORE SDIFFSTORE SET SETBIT SETEX SETNX SETRANGE SINTERSTORE \
    SUNIONSTORE ZDIFFSTORE ZINTERSTORE ZRANGESTORE ZUNIONSTORE";

const WRITE_COLLECTION: &str = "\
    BLMOVE BLPOP BRPOP BRPOPLPUSH BZPOPMAX BZPOPMIN GEOADD HDEL HEXPIRE HGETDEL HGETEX HINCRBY HINCRBYFLOAT \
    HMSET HPERSIST HPEXPIRE HSET HSETEX HSETNX LINSERT LMOVE LPOP LPUSH LPUSHX LREM LSET LTRIM RPOP RPOPLPUSH \
    RPUSH RPUSHX SADD SMOVE SPOP SREM XACK XADD XAUTOCLAIM XCLAIM XDEL XSETID XTRIM ZADD ZINCRBY ZPOPMAX \
    ZPOPMIN ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK ZREMRANGEBYSCORE";

const WRITE_OTHER_KEYS: &str =
    "BITOP COPY DEL DELETE FLUSHALL FLUSHDB FLUSH_ALL MIGRATE MOVE MSET MSETNX RENAME RENAMENX SWAPDB UNLINK";

const SCRIPT: &str = "EVAL EVALSHA FCALL";

impl CommandClass {
    /// The class of a command, given its name in upper case.
    pub(super) fn of(name: &str) -> Self {
        static BY_NAME: LazyLock<HashMap<&str, CommandClass>> = LazyLock::new(|| {
            COMMANDS.iter().flat_map(|&(class, names)| names.split(' ').map(move |name| (name, class))).collect()
        });
        BY_NAME.get(name).copied().unwrap_or(Self::Unknown)
    }
}
