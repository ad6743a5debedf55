//! The clients of `probe` for a cluster that the harness starts, with one URL for each node.
//!
//! The data need not be removed, and the promise must be known before a server runs. A client stays with its node, so that
//! a restarted node is used again; it turns to another one only where its own refers it or does not take writes.

use super::address::Product;
use super::database::{follow, is_of_standby, session, workload};
use super::session::{Request, Session, SessionSettings, message, scrubbed_error};
use super::{IsolationSetting, promises};
use crate::runner::workloads::StandardWorkload;
use crate::runner::{CallError, ClientConnection, OperationCall};
use causet_checkers::history::Value;
use causet_platform::database::DatabaseUrl;
use causet_platform::database::deadline::Deadline;
use std::time::Duration;

pub(crate) struct NodeDatabase {
    servers: Vec<DatabaseUrl>,
    product: Product,
    settings: SessionSettings,
    /// Whether a client reads at its own node, even if that is a replica.
    has_replica_reads: bool,
}

type NodeSession = (usize, Box<dyn Session>);

impl NodeDatabase {
    /// Without a level, that is the strongest.
    pub(crate) fn new(urls: &[String], level: Option<&str>, has_replica_reads: bool) -> Result<Self, String> {
        let servers = urls.iter().map(|url| DatabaseUrl::parse(url, None)).collect::<Result<Vec<_>, _>>();
        let servers = servers.map_err(|error| format!("url: {error}"))?;
        if servers.windows(2).any(|pair| pair[0].host == pair[1].host) {
            return Err("url: its host must be {ip} or {name}".to_owned());
        }
        let product = servers[0].product;
        let level = promises::checked_level(product, level.map(str::parse).transpose()?)?;
        let level = level.or(promises::levels(product).last().copied()).unwrap_or(IsolationSetting::Linearizable);
        let settings = SessionSettings { namespace: "causet".to_owned(), level, is_replica: false };
        Ok(Self { servers, product, settings, has_replica_reads })
    }

    pub(crate) fn workload(&self, id: Option<&str>) -> Result<&'static StandardWorkload, String> {
        workload(self.product, id)
    }

    pub(crate) fn promise(&self, workload: &StandardWorkload) -> &'static str {
        promises::property(self.product, self.settings.level, self.has_replica_reads, workload.id)
    }

    pub(crate) fn reads_lag(&self) -> bool {
        promises::reads_lag(self.product, self.settings.level, self.has_replica_reads)
    }

    /// Creates the table, if the database has tables.
    pub(crate) fn create(&self, node: usize, timeout: Duration) -> Result<(), String> {
        let (node, mut session) = self.writer(node, timeout, &|| {})?;
        session.create(Deadline::after(timeout)).map_err(|error| self.at(node, message(&error)))
    }

    /// `is_standby` is called if the node answers, but takes no writes.
    pub(crate) fn connect(
        &self,
        node: usize,
        timeout: Duration,
        is_standby: &dyn Fn(),
    ) -> Result<Box<dyn ClientConnection + '_>, String> {
        let writer = self.writer(node, timeout, is_standby)?;
        let reader = (self.has_replica_reads && writer.0 != node).then(|| self.reader(node, timeout)).transpose()?;
        Ok(Box::new(NodeClient { database: self, writer, reader }))
    }

    fn at(&self, node: usize, error: &str) -> String {
        format!("n{}: {}", node + 1, self.servers[node].scrubbed(error))
    }

    fn writable(&self, node: usize, timeout: Duration, refers: &dyn Fn()) -> Result<NodeSession, String> {
        let deadline = self.servers[node].deadline(timeout);
        let (url, mut session) = follow(&self.servers[node], &self.settings, deadline, refers)?;
        session.require_writable(deadline).map_err(|error| message(&error).to_owned())?;
        let is_there = |other: &usize| {
            let names = [self.servers[*other].host.clone(), format!("n{}", other + 1)];
            names.contains(&url.host) || crate::addresses::address(*other).to_string() == url.host
        };
        Ok(((0..self.servers.len()).find(is_there).unwrap_or(node), session))
    }

    fn writer(&self, own: usize, timeout: Duration, is_standby: &dyn Fn()) -> Result<NodeSession, String> {
        let refusal = match self.writable(own, timeout, is_standby) {
            Err(error) if is_of_standby(&error) => error,
            found => return found.map_err(|error| self.at(own, &error)),
        };
        is_standby();
        let mut others = (1..self.servers.len()).map(|offset| (own + offset) % self.servers.len());
        let found = others.find_map(|node| self.writable(node, timeout, &|| {}).ok());
        found.ok_or_else(|| self.at(own, &format!("{refusal}, and no other node takes writes")))
    }

    fn reader(&self, node: usize, timeout: Duration) -> Result<NodeSession, String> {
        let deadline = self.servers[node].deadline(timeout);
        let settings = SessionSettings { is_replica: true, ..self.settings.clone() };
        let connected = session(&self.servers[node], settings, deadline).and_then(|mut session| {
            match session.referral(deadline).map_err(|error| message(&error).to_owned())? {
                None => Ok((node, session)),
                Some(_) => Err("replica-reads: the server at this URL has no copy of the data".to_owned()),
            }
        });
        connected.map_err(|error| self.at(node, &error))
    }
}

struct NodeClient<'a> {
    database: &'a NodeDatabase,
    writer: NodeSession,
    reader: Option<NodeSession>,
}

impl ClientConnection for NodeClient<'_> {
    fn call(&mut self, call: &mut OperationCall<'_>) -> Result<Value, CallError> {
        let request = Request::required(call.operation)?;
        let only_reads = request.written_keys().is_empty();
        let (node, session) = self.reader.as_mut().filter(|_| only_reads).unwrap_or(&mut self.writer);
        call.attempt(*node);
        let output = session.perform(&request, Deadline::after(call.timeout));
        output.map_err(|error| scrubbed_error(&self.database.servers[*node], &error))
    }
}
