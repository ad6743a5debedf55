//! etcd, through the JSON gateway of its v3 API. Guarantees: "etcd API guarantees" in its documentation.
//!
//! etcd has no interactive transactions. One that depends on values reads them first, and then writes on the condition
//! that none of its keys has changed.

use super::IsolationSetting;
use super::address::DatabaseUrl;
use super::session::{COUNTER_KEY, ListStep, Request, Session, SessionSettings, elements, message, number, timed_out};
use super::transport::{self, Driver};
use crate::runner::CallError;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use causet_checkers::history::Value;
use causet_platform::database::deadline::Deadline;
use causet_platform::net::http::{HttpConnection, HttpError};
use serde_json::{Value as Json, json};
use std::collections::{BTreeMap, BTreeSet};

const MAX_RESPONSE_BYTES: usize = 16 << 20;
const MAX_REASON_BYTES: usize = 250;
/// The gRPC codes INVALID_ARGUMENT, PERMISSION_DENIED and UNAUTHENTICATED. RESOURCE_EXHAUSTED is not here: the write that
/// exceeds the quota is applied.
const REJECTIONS: [u64; 3] = [3, 7, 16];

pub(super) struct EtcdSession {
    sender: HttpConnection,
    host: String,
    token: Option<String>,
    settings: SessionSettings,
    driver: Driver,
}

/// The value of a key, and the revision of its last change; for an absent key `None` and 0.
struct Stored {
    text: Option<String>,
    revision: Json,
}

pub(super) fn connect(url: &DatabaseUrl, settings: SessionSettings, deadline: Deadline) -> Result<EtcdSession, String> {
    let driver = Driver::new()?;
    let connecting = async {
        let stream = transport::secure(transport::connect(url).await?, url).await?;
        HttpConnection::http1(stream).await.map_err(|error| error.to_string())
    };
    let sender = driver.run(deadline, connecting).ok_or("timeout")??;
    let mut session = EtcdSession { sender, host: url.to_string(), token: None, settings, driver };
    if let Some(user) = &url.user {
        let login = json!({"name": user, "password": url.password});
        let response =
            session.post("auth/authenticate", &login, deadline).map_err(|error| message(&error).to_owned())?;
        session.token = response["token"].as_str().map(str::to_owned);
    }
    Ok(session)
}

/// What etcd refuses before its gateway, such as a client certificate with a common name, it explains in plain text.
fn plain_error(status: hyper::StatusCode, body: &[u8]) -> String {
    let start = String::from_utf8_lossy(&body[..body.len().min(MAX_REASON_BYTES)]);
    match start.split_whitespace().collect::<Vec<_>>().join(" ") {
        reason if reason.is_empty() => format!("HTTP status {status}, without a response of etcd"),
        reason => format!("{reason} (HTTP status {})", status.as_u16()),
    }
}

fn encode(text: &str) -> String {
    BASE64_STANDARD.encode(text)
}

/// The outcome of an operation whose failed request could change nothing.
fn harmless(error: CallError) -> CallError {
    match error {
        error if error == timed_out() => error,
        CallError::Unknown(text) => CallError::Disconnected(text),
        error => error,
    }
}

impl EtcdSession {
    fn key(&self, key: i64) -> String {
        encode(&format!("{}/{key}", self.settings.namespace))
    }

    fn post(&mut self, path: &str, body: &Json, deadline: Deadline) -> Result<Json, CallError> {
        let mut request = hyper::Request::post(format!("/v3/{path}")).header("host", &self.host);
        if let Some(token) = &self.token {
            request = request.header("authorization", token);
        }
        let request = request.body(body.to_string().into()).map_err(|error| CallError::Fatal(error.to_string()))?;
        let (status, bytes) =
            match self.driver.run(deadline, self.sender.send(request, MAX_RESPONSE_BYTES)).ok_or_else(timed_out)? {
                Ok(response) => (response.status(), response.into_body()),
                Err(HttpError::NotSent(reason)) => return Err(CallError::Disconnected(reason)),
                Err(error) => return Err(CallError::Unknown(error.to_string())),
            };
        let body: Json = serde_json::from_slice(&bytes).unwrap_or_default();
        if status.is_success() && body["header"].is_object() {
            return Ok(body);
        }
        let text = body["message"].as_str().or(body["error"].as_str());
        let text = text.map_or_else(|| plain_error(status, &bytes), str::to_owned);
        Err(match body["code"].as_u64() {
            // A new session gets a new token.
            Some(code) if REJECTIONS.contains(&code) => CallError::Disconnected(text),
            _ => CallError::Unknown(text),
        })
    }

    fn range(&self, key: i64) -> Json {
        json!({"key": self.key(key), "serializable": self.settings.level == IsolationSetting::Serializable})
    }

    fn put(&self, key: i64, text: &str) -> Json {
        json!({"key": self.key(key), "value": encode(text)})
    }

    fn get(&mut self, key: i64, deadline: Deadline) -> Result<Stored, CallError> {
        self.post("kv/range", &self.range(key), deadline).map(|response| stored(&response)).map_err(harmless)
    }

    /// Returns whether the conditions held.
    fn put_if(&mut self, conditions: &[Json], puts: &[Json], deadline: Deadline) -> Result<bool, CallError> {
        let puts: Vec<Json> = puts.iter().map(|put| json!({"request_put": put})).collect();
        // JSON leaves out a field that is false.
        Ok(self.post("kv/txn", &json!({"compare": conditions, "success": puts}), deadline)?["succeeded"] == true)
    }

    /// Writes values unless one of the keys that were read has changed since.
    fn commit(&mut self, read: &BTreeMap<i64, Stored>, puts: &[Json], deadline: Deadline) -> Result<(), CallError> {
        let is_unchanged = |(&key, stored): (&i64, &Stored)| json!({"key": self.key(key), "target": "MOD", "result": "EQUAL", "mod_revision": stored.revision});
        let conditions: Vec<Json> = read.iter().map(is_unchanged).collect();
        match self.put_if(&conditions, puts, deadline)? {
            true => Ok(()),
            false => Err(CallError::Failed("a key has changed since it was read".to_owned())),
        }
    }

    fn transaction(&mut self, steps: &[ListStep], deadline: Deadline) -> Result<Value, CallError> {
        let keys: BTreeSet<i64> = steps.iter().map(|step| step.key).collect();
        let ranges: Vec<Json> = keys.iter().map(|&key| json!({"request_range": self.range(key)})).collect();
        let response = self.post("kv/txn", &json!({"success": ranges}), deadline).map_err(harmless)?;
        let responses = response["responses"].as_array().filter(|responses| responses.len() == keys.len());
        let responses = responses.ok_or_else(|| CallError::Fatal("a transaction lacks responses".to_owned()))?;
        let mut lists: BTreeMap<i64, Stored> =
            keys.into_iter().zip(responses.iter().map(|response| stored(&response["response_range"]))).collect();
        let (mut completed, mut puts) = (Vec::new(), BTreeMap::new());
        for step in steps {
            let list = lists.get_mut(&step.key).expect("each key was read").text.get_or_insert_default();
            if let Some(value) = step.appended {
                *list += &format!(" {value}");
                puts.insert(step.key, self.put(step.key, list));
            }
            completed.push(step.completed(elements(list)));
        }
        if !puts.is_empty() {
            self.commit(&lists, &puts.into_values().collect::<Vec<_>>(), deadline)?;
        }
        Ok(Value::list(completed))
    }

    fn add(&mut self, amount: i64, deadline: Deadline) -> Result<(), CallError> {
        let counter = self.get(COUNTER_KEY, deadline)?;
        let sum = counter.text.as_deref().map_or(Some(0), |text| number(text).as_int());
        let sum = sum.ok_or_else(|| CallError::Fatal("the counter is not a number".to_owned()))?;
        let put = self.put(COUNTER_KEY, &sum.saturating_add(amount).to_string());
        self.commit(&BTreeMap::from([(COUNTER_KEY, counter)]), &[put], deadline)
    }
}

fn stored(range: &Json) -> Stored {
    let Some(pair) = range["kvs"].get(0) else { return Stored { text: None, revision: json!("0") } };
    let bytes = BASE64_STANDARD.decode(pair["value"].as_str().unwrap_or_default()).unwrap_or_default();
    Stored { text: Some(String::from_utf8_lossy(&bytes).into_owned()), revision: pair["mod_revision"].clone() }
}

impl Session for EtcdSession {
    /// A serializable read needs no leader.
    fn identity(&mut self, deadline: Deadline) -> Option<String> {
        let response = self.post("kv/range", &json!({"key": self.key(0), "serializable": true}), deadline).ok()?;
        let header = &response["header"];
        Some(format!("{} {}", header["cluster_id"], header["member_id"].as_str()?))
    }

    /// Every member takes writes, if it answers at all.
    fn require_writable(&mut self, deadline: Deadline) -> Result<(), CallError> {
        self.post("kv/range", &json!({"key": self.key(-1), "serializable": true}), deadline).map(drop)
    }

    fn remove(&mut self, _keys: &BTreeSet<i64>, deadline: Deadline) -> Result<(), CallError> {
        // `0` follows `/`.
        let [key, range_end] = ['/', '0'].map(|last| encode(&format!("{}{last}", self.settings.namespace)));
        self.post("kv/deleterange", &json!({"key": key, "range_end": range_end}), deadline).map(drop)
    }

    fn perform(&mut self, request: &Request, deadline: Deadline) -> Result<Value, CallError> {
        match request {
            Request::Read { key } => Ok(self.get(*key, deadline)?.text.map_or(Value::Nil, |text| number(&text))),
            Request::ReadCounter => {
                Ok(self.get(COUNTER_KEY, deadline)?.text.map_or(Value::Int(0), |text| number(&text)))
            }
            Request::Write { key, value } => {
                self.post("kv/put", &self.put(*key, &value.to_string()), deadline).map(|_| Value::Nil)
            }
            Request::CompareAndSet { key, old, new } => {
                let is_old = json!({"key": self.key(*key), "target": "VALUE", "result": "EQUAL", "value": encode(&old.to_string())});
                self.put_if(&[is_old], &[self.put(*key, &new.to_string())], deadline).map(Value::Bool)
            }
            Request::Add { amount } => self.add(*amount, deadline).map(|()| Value::Nil),
            Request::Transaction(steps) => self.transaction(steps, deadline),
        }
    }
}
