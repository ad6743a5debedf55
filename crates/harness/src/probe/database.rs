//! The servers of one database as a cluster under test: which server a client uses, and the data's life.

use super::address::Product;
use super::identity::ServerIdentity;
use super::session::{READ_ONLY, Referral, Request, Session, SessionSettings, message, scrubbed_error};
use super::{IsolationSetting, etcd, mysql, postgres, promises, redis, transport};
use crate::runner::workloads::{self, StandardWorkload};
use crate::runner::{CallError, ClientConnection, ClusterUnderTest, OperationCall, Surroundings, lock};
use causet_checkers::history::Value;
use causet_checkers::no_such;
use causet_platform::database::DatabaseUrl;
use causet_platform::database::deadline::Deadline;
use std::collections::{BTreeMap, BTreeSet};
use std::hash::{BuildHasher, RandomState};
use std::path::PathBuf;
use std::sync::Mutex;
use std::time::Duration;

const WORKLOADS: [&str; 3] = ["lin-kv", "txn-list-append", "g-counter"];
/// For the first connection, for creating the data, and for each try to remove it.
const SETUP_TIMEOUT: Duration = Duration::from_secs(10);
/// The least time for a client to connect. Handshakes take longer than operations.
const MIN_CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// A replica that answers this many reads without any data does not replicate. Stale reads alone violate nothing there.
const MAX_EMPTY_REPLICA_READS: u64 = 20;
const RETRY_PAUSE: Duration = Duration::from_millis(200);
/// How many servers may refer a client to another one.
const MAX_REFERRALS: usize = 4;
/// How many prefixes are tried to find one that a given shard of a cluster has.
const MAX_PREFIXES: usize = 2000;

/// What the attempts to connect have shown about a server.
enum Contact {
    Unreachable(String),
    /// It is a replica, or refers clients to another server.
    Standby,
    Serving,
}

/// The servers of one database. Clients spread over those that take writes, and turn to the next if theirs fails.
pub struct ProbedDatabase {
    /// The last one is the replica, if there is one.
    servers: Vec<DatabaseUrl>,
    has_replica: bool,
    product: Product,
    settings: SessionSettings,
    connect_timeout: Duration,
    written_keys: Mutex<BTreeSet<i64>>,
    may_have_data: bool,
    leftovers: Vec<String>,
    warnings: Vec<String>,
    /// The number of reads that the replica has answered; `None` once one of them has found data.
    empty_replica_reads: Mutex<Option<u64>>,
    contacts: Mutex<BTreeMap<usize, Contact>>,
}

impl ProbedDatabase {
    /// Connects once, to see that it can, and to learn the default isolation level unless `level` is given. With a
    /// `replica`, operations that only read go there. `timeout` is that of operations.
    ///
    /// # Errors
    /// The URLs or the level don't fit together, or no server can be used.
    pub fn open(
        mut servers: Vec<DatabaseUrl>,
        replica: Option<DatabaseUrl>,
        level: Option<IsolationSetting>,
        timeout: Duration,
    ) -> Result<Self, String> {
        let product = servers.first().ok_or("there is no URL")?.product;
        let has_replica = replica.is_some();
        servers.extend(replica);
        if servers.iter().any(|server| server.product != product) {
            return Err("all URLs must be servers of one database".to_owned());
        }
        servers
            .iter()
            .flat_map(|server| &server.tls)
            .try_for_each(|files| transport::configuration(files).map(drop))?;
        let (levels, level) = (promises::levels(product), promises::checked_level(product, level)?);
        let settings = SessionSettings { namespace: random_namespace(), level: levels[0], is_replica: false };
        let (connect_timeout, written_keys) = (timeout.max(MIN_CONNECT_TIMEOUT), Mutex::default());
        let mut database = Self {
            servers,
            has_replica,
            product,
            settings,
            connect_timeout,
            written_keys,
            may_have_data: false,
            leftovers: Vec::new(),
            warnings: Vec::new(),
            empty_replica_reads: Mutex::new(Some(0)),
            contacts: Mutex::default(),
        };
        database.drop_duplicates()?;
        let unverified = database.servers.iter().filter(|server| server.is_unverified());
        database
            .warnings
            .extend(unverified.map(|server| format!("{server} is not verified; sslmode=verify-full does that")));
        if product == Product::Redis {
            database.locate_keys();
        }
        let (node, mut session) = database.writer(0, SETUP_TIMEOUT)?;
        database.settings.level = match level {
            Some(level) => level,
            None => session
                .default_level(Deadline::after(SETUP_TIMEOUT))
                .map_err(|error| database.at(node, message(&error)))?,
        };
        database.reader(SETUP_TIMEOUT)?;
        Ok(database)
    }

    /// A workload by its id; without one, the workload that says most about this kind of server.
    ///
    /// # Errors
    /// The workloads that databases have.
    pub fn workload(&self, id: Option<&str>) -> Result<&'static StandardWorkload, String> {
        workload(self.product, id)
    }

    /// The isolation level of the clients.
    pub fn level(&self) -> IsolationSetting {
        self.settings.level
    }

    /// The name of the table, or the prefix of the keys.
    pub fn namespace(&self) -> &str {
        &self.settings.namespace
    }

    /// The property that the server's documentation promises for a workload.
    pub fn promise(&self, workload: &StandardWorkload) -> &'static str {
        promises::property(self.product, self.level(), self.has_replica, workload.id)
    }

    /// After the run: a warning for each server at which the data may remain, though another one has removed it.
    pub fn leftovers(&self) -> &[String] {
        &self.leftovers
    }

    /// What the user should know about the URLs.
    pub fn warnings(&self) -> &[String] {
        &self.warnings
    }

    fn identify(&self, url: &DatabaseUrl) -> ServerIdentity {
        let deadline = url.deadline(self.connect_timeout);
        let session = self.session(url, false, deadline).ok();
        ServerIdentity::new(url, session.and_then(|mut session| session.identity(deadline)))
    }

    /// A server counts once, however many URLs lead to it: coverage is by server.
    fn drop_duplicates(&mut self) -> Result<(), String> {
        if self.servers.len() < 2 {
            return Ok(());
        }
        let identities: Vec<ServerIdentity> = std::thread::scope(|scope| {
            let database = &*self;
            let threads: Vec<_> =
                database.servers.iter().map(|url| scope.spawn(move || database.identify(url))).collect();
            let joined = threads.into_iter().map(std::thread::ScopedJoinHandle::join);
            joined.map(|result| result.unwrap_or_else(|panic| std::panic::resume_unwind(panic))).collect()
        });
        // From the end, so that the earlier positions stay.
        for (at, identity) in identities.iter().enumerate().rev() {
            let Some(first) = identities[..at].iter().position(|earlier| earlier.is_same(identity)) else { continue };
            let same = format!("{} is the same server as {}", self.servers[at], self.servers[first]);
            if at == self.writers() {
                return Err(format!("--read-from: {same}, not a replica of it"));
            }
            self.warnings.push(format!("{same}, and was not used"));
            self.servers.remove(at);
        }
        Ok(())
    }

    fn data(&self) -> String {
        format!("{} {}", if self.product.is_sql() { "the table" } else { "the keys with" }, self.namespace())
    }

    /// The message of an error at a server.
    fn at(&self, node: usize, error: &str) -> String {
        format!("{}: {}", self.servers[node], self.servers[node].scrubbed(error))
    }

    fn session(&self, url: &DatabaseUrl, is_replica: bool, deadline: Deadline) -> Result<Box<dyn Session>, String> {
        session(url, SessionSettings { is_replica, ..self.settings.clone() }, deadline)
    }

    fn writers(&self) -> usize {
        self.servers.len() - usize::from(self.has_replica)
    }

    /// In a cluster, chooses keys that the replica's shard has, or else the first URL's, so that the user knows which
    /// servers to disturb. Adds the server to which that URL refers. Errors show when the clients connect.
    fn locate_keys(&mut self) {
        let anchor = if self.has_replica { self.writers() } else { 0 };
        let deadline = Deadline::after(SETUP_TIMEOUT);
        for _ in 0..MAX_PREFIXES {
            let session = self.session(&self.servers[anchor], true, deadline);
            let Ok(Ok(Some(Referral::Shard(_)))) = session.map(|mut session| session.referral(deadline)) else { break };
            self.settings.namespace = random_namespace();
        }
        if let Ok((url, _)) = self.follow(0, deadline)
            && self.node_at(&url).is_none()
        {
            // Clients come back with this spelling, so it replaces another one of the same server.
            let identity = self.identify(&url);
            match (1..self.writers()).find(|node| self.identify(&self.servers[*node]).is_same(&identity)) {
                Some(node) => self.servers[node] = url,
                None => self.servers.insert(self.writers(), url),
            }
        }
    }

    fn node_at(&self, url: &DatabaseUrl) -> Option<usize> {
        self.servers.iter().position(|server| (&server.host, server.port) == (&url.host, url.port))
    }

    fn follow(&self, node: usize, deadline: Deadline) -> Result<(DatabaseUrl, Box<dyn Session>), String> {
        follow(&self.servers[node], &self.settings, deadline, &|| self.note(node, Contact::Standby))
    }

    /// A server that has answered once was reached, and one that has been a standby may well have no operations.
    fn note(&self, node: usize, contact: Contact) {
        let mut contacts = lock(&self.contacts);
        match (contacts.get(&node), &contact) {
            (None | Some(Contact::Unreachable(_)), _) | (_, Contact::Standby) => drop(contacts.insert(node, contact)),
            _ => {}
        }
    }

    /// Operations at a server without a URL count for the server that has referred to it.
    fn writable(&self, node: usize, timeout: Duration) -> Result<NodeSession, String> {
        let deadline = self.servers[node].deadline(timeout);
        let found = self.follow(node, deadline).and_then(|(url, mut session)| {
            session.require_writable(deadline).map_err(|error| message(&error).to_owned())?;
            let is_referred = (&url.host, url.port) != (&self.servers[node].host, self.servers[node].port);
            Ok((self.node_at(&url).filter(|_| is_referred).unwrap_or(node), session))
        });
        match &found {
            Ok((serving, _)) => self.note(*serving, Contact::Serving),
            Err(error) if is_of_standby(error) => self.note(node, Contact::Standby),
            Err(error) => self.note(node, Contact::Unreachable(self.at(node, error))),
        }
        found.map_err(|error| self.at(node, &error))
    }

    /// The first server from this one on that takes writes.
    fn writer(&self, first: usize, timeout: Duration) -> Result<NodeSession, String> {
        let mut errors = Vec::new();
        for node in (0..self.writers()).map(|offset| (first + offset) % self.writers()) {
            match self.writable(node, timeout) {
                Ok(found) => return Ok(found),
                Err(error) => errors.push(error),
            }
        }
        errors.sort();
        Err(errors.join("; "))
    }

    fn reader(&self, timeout: Duration) -> Result<Option<NodeSession>, String> {
        let node = self.writers();
        let connect = || {
            let deadline = self.servers[node].deadline(timeout);
            let mut session = self.session(&self.servers[node], true, deadline)?;
            match session.referral(deadline).map_err(|error| message(&error).to_owned())? {
                None => Ok((node, session)),
                Some(Referral::Shard(other)) => Err(format!("it does not have the keys; {other} has them")),
                Some(Referral::Primary(_)) => Err("this is a Sentinel; --read-from needs a replica".to_owned()),
            }
        };
        self.has_replica.then(connect).transpose().map_err(|error| self.at(node, &error))
    }

    /// Removes the data at each server that takes writes: after a failover, two may have it. Fails if none has removed
    /// it; otherwise returns a warning for each server that may have a copy of its own.
    fn remove(&self) -> Result<Vec<String>, String> {
        let remove = |node: usize| -> Result<(), String> {
            let deadline = self.servers[node].deadline(self.connect_timeout);
            let (_, mut session) = self.follow(node, deadline)?;
            let removed = (session.require_writable(deadline))
                .and_then(|()| session.remove(&lock(&self.written_keys), Deadline::after(SETUP_TIMEOUT)));
            removed.map_err(|error| message(&error).to_owned())
        };
        let errors: Vec<(usize, String)> =
            (0..self.servers.len()).filter_map(|node| Some((node, remove(node).err()?))).collect();
        if errors.len() == self.servers.len() {
            return Err(errors.iter().map(|(node, error)| self.at(*node, error)).collect::<Vec<_>>().join("; "));
        }
        // Replicas, the other shards of a Redis cluster and the members of etcd have no copy of their own.
        let follows = |error: &str| self.product == Product::Etcd || is_of_standby(error);
        let others = errors.iter().filter(|(_, error)| !follows(error));
        Ok(others.map(|(node, error)| format!("{} may remain at {}", self.data(), self.at(*node, error))).collect())
    }
}

pub(super) fn workload(product: Product, id: Option<&str>) -> Result<&'static StandardWorkload, String> {
    match id.unwrap_or(if product.is_sql() { "txn-list-append" } else { "lin-kv" }) {
        id if WORKLOADS.contains(&id) => workloads::by_id(id),
        id => Err(no_such("workload for databases", id, WORKLOADS)),
    }
}

pub(super) fn session(
    url: &DatabaseUrl,
    settings: SessionSettings,
    deadline: Deadline,
) -> Result<Box<dyn Session>, String> {
    Ok(match url.product {
        Product::Postgres => Box::new(postgres::connect(url, settings, deadline)?),
        Product::Mysql => Box::new(mysql::connect(url, settings, deadline)?),
        Product::Redis => Box::new(redis::connect(url, settings, deadline)?),
        Product::Etcd => Box::new(etcd::connect(url, settings, deadline)?),
    })
}

/// Connects to a server, or to the one to which it refers its clients. `refers` is called if it does.
pub(super) fn follow(
    first: &DatabaseUrl,
    settings: &SessionSettings,
    deadline: Deadline,
    refers: &dyn Fn(),
) -> Result<(DatabaseUrl, Box<dyn Session>), String> {
    let mut url = first.clone();
    for referrals in 0..=MAX_REFERRALS {
        let there =
            |error: &str| if referrals == 0 { error.to_owned() } else { format!("it refers to {url}: {error}") };
        let mut session = session(&url, settings.clone(), deadline).map_err(|error| there(&error))?;
        match session.referral(deadline).map_err(|error| there(message(&error)))? {
            None => return Ok((url, session)),
            Some(Referral::Shard(other) | Referral::Primary(other)) => url = other,
        }
        refers();
    }
    Err(format!("the servers refer to each other more than {MAX_REFERRALS} times"))
}

/// The standard library seeds this from the operating system.
fn random_namespace() -> String {
    format!("causet_{:016x}", RandomState::new().hash_one(std::process::id()))
}

/// Whether a server refuses a write because that is for another server.
pub(super) fn is_of_standby(error: &str) -> bool {
    [READ_ONLY, "READONLY", "MOVED"].iter().any(|text| error.starts_with(text))
}

type NodeSession = (usize, Box<dyn Session>);

impl ClusterUnderTest for ProbedDatabase {
    fn name(&self) -> String {
        self.product.id().to_owned()
    }

    fn nodes(&self) -> Vec<String> {
        self.servers.iter().map(ToString::to_string).collect()
    }

    fn start(&mut self, _surroundings: &Surroundings) -> Result<(), String> {
        // With few clients, no other attempt may ever tell that a server is unreachable.
        std::thread::scope(|scope| {
            let database = &*self;
            for node in 0..database.writers() {
                scope.spawn(move || drop(database.writable(node, SETUP_TIMEOUT)));
            }
        });
        let (node, mut session) = self.writer(0, SETUP_TIMEOUT)?;
        self.may_have_data = true;
        session.create(Deadline::after(SETUP_TIMEOUT)).map_err(|error| self.at(node, message(&error)))
    }

    fn connect(&self, client: usize) -> Result<Box<dyn ClientConnection + '_>, String> {
        let writer = self.writer(client, self.connect_timeout)?;
        Ok(Box::new(Client { database: self, writer, reader: self.reader(self.connect_timeout)? }))
    }

    fn contact(&self, node: usize) -> Option<Result<(), String>> {
        match lock(&self.contacts).get(&node)? {
            Contact::Unreachable(error) => Some(Err(error.clone())),
            Contact::Standby => Some(Ok(())),
            Contact::Serving => None,
        }
    }

    fn reads_lag(&self) -> bool {
        promises::reads_lag(self.product, self.level(), self.has_replica)
    }

    fn stop(&mut self) -> Result<Vec<PathBuf>, String> {
        let deadline = Deadline::after(SETUP_TIMEOUT);
        while self.may_have_data {
            match self.remove() {
                Ok(leftovers) => (self.leftovers, self.may_have_data) = (leftovers, false),
                Err(error) if deadline.has_passed() => {
                    return Err(format!("{} could not be removed: {error}", self.data()));
                }
                Err(_) => std::thread::sleep(RETRY_PAUSE),
            }
        }
        match lock(&self.empty_replica_reads).filter(|reads| *reads >= MAX_EMPTY_REPLICA_READS) {
            Some(reads) => {
                Err(format!("--read-from: none of {reads} reads found any data; is it a replica of this database?"))
            }
            None => Ok(Vec::new()),
        }
    }
}

struct Client<'a> {
    database: &'a ProbedDatabase,
    writer: NodeSession,
    reader: Option<NodeSession>,
}

impl ClientConnection for Client<'_> {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let request = Request::required(call.operation)?;
        let keys = request.written_keys();
        let (node, session) = self.reader.as_mut().filter(|_| keys.is_empty()).unwrap_or(&mut self.writer);
        lock(&self.database.written_keys).extend(keys);
        call.attempt(*node);
        let output = session.perform(&request, Deadline::after(call.timeout));
        let output = output.map_err(|error| scrubbed_error(&self.database.servers[*node], &error))?;
        if *node == self.database.writers() {
            let mut reads = lock(&self.database.empty_replica_reads);
            *reads = reads.filter(|_| is_empty(&output)).map(|reads| reads + 1);
        }
        Ok(output)
    }
}

/// Whether a read has returned the initial state.
fn is_empty(output: &Value) -> bool {
    let found_nothing = |step: &Value| {
        step.as_list().and_then(<[Value]>::last).and_then(Value::as_list).is_some_and(<[Value]>::is_empty)
    };
    match output {
        Value::List(steps) => steps.iter().all(found_nothing),
        _ => matches!(output, Value::Nil | Value::Int(0)),
    }
}
