//! An input such as `tempo+https://host/tempo?tenant=shop&token-env=TEMPO_TOKEN`: the server, and how to ask it.
//!
//! The input is printed in reports, so it only says where a secret is. Settings are part of it because each backend of a run has
//! its own: a token for one never reaches another.

use crate::Filter;
use base64::Engine;
use causet_checkers::order::Sort;
use causet_checkers::suggest;
use causet_formats::edited::read_text;
use hyper::header::{AUTHORIZATION, HeaderMap, HeaderName, HeaderValue};
use regex::Regex;
use std::time::Duration;
use url::Url;

const PARAMETERS: [&str; 17] = [
    "since",
    "until",
    "service",
    "trace-id",
    "max-traces",
    "tenant",
    "user",
    "token-env",
    "token-file",
    "header-env",
    "header-file",
    "ca-file",
    "concurrency",
    "page-size",
    "server-limit",
    "timeout",
    "retries",
];

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Product {
    Jaeger,
    Tempo,
    Zipkin,
}

pub(super) struct Address {
    pub(super) product: Product,
    /// What precedes `/api`.
    pub(super) base: Url,
    /// Whether the path ended in `/api/v3`.
    pub(super) names_v3: bool,
    own: Filter,
    pub(super) max_traces: usize,
    pub(super) concurrency: usize,
    /// The number of traces that a search asks for.
    pub(super) page_size: usize,
    /// The number of traces that the server is known to return if it is asked for them.
    pub(super) server_limit: usize,
    pub(super) timeout: Duration,
    pub(super) retries: u32,
    pub(super) headers: HeaderMap,
    /// The texts that no message may have, the longest first.
    pub(super) secrets: Vec<Regex>,
    pub(super) ca_file: Option<String>,
    user: Option<String>,
    token: Option<String>,
}

/// An input without its login and its parameters.
pub(super) fn without_secrets(input: &str) -> String {
    let (scheme, rest) = input.split_once("://").unwrap_or(("", input));
    // A password may have any character, and a parameter may have an @; neither part is shown then.
    let server = match (rest.rfind('@'), rest.find(['?', '#'])) {
        (Some(login), Some(query)) if query < login => "…",
        (login, query) => &rest[login.map_or(0, |at| at + 1)..query.unwrap_or(rest.len())],
    };
    format!("{scheme}://{server}")
}

impl Address {
    pub(super) fn parse(input: &str) -> Result<Self, String> {
        let (product, url) = input.split_once('+').unwrap_or_default();
        let (product, page_size) = match &*product.to_ascii_lowercase() {
            "jaeger" => (Product::Jaeger, 100),
            // Its search returns only ids.
            "tempo" => (Product::Tempo, 1000),
            "zipkin" => (Product::Zipkin, 100),
            _ => return Err("expected jaeger+URL, tempo+URL or zipkin+URL".to_owned()),
        };
        let mut base = Url::parse(url).map_err(|error| format!("not a URL: {error}"))?;
        if !["http", "https"].contains(&base.scheme()) {
            return Err("expected http:// or https:// after the +".to_owned());
        }
        if base.password().is_some() || !base.username().is_empty() {
            return Err("a login in the URL would be printed in reports; use ?user=NAME&token-env=VARIABLE".to_owned());
        }
        let (query, path) = (base.query().unwrap_or_default().to_owned(), base.path().trim_end_matches('/').to_owned());
        // The address of a trace in the UI, or of the API.
        let page = ["/trace/", "/traces/"].iter().find_map(|word| path.rsplit_once(word));
        let trace = page.and_then(|(prefix, id)| Some((prefix, id.parse().ok()?)));
        let prefix = trace.as_ref().map_or(&*path, |(prefix, _)| *prefix);
        let ends = ["/api/v3", "/api/v2", "/api", "/search"];
        base.set_path(ends.iter().find_map(|end| prefix.strip_suffix(end)).unwrap_or(prefix));
        base.set_query(None);
        base.set_fragment(None);
        let mut address = Self {
            product,
            base,
            names_v3: prefix.ends_with("/api/v3"),
            own: Filter { trace: trace.map(|(_, id)| id), ..Filter::default() },
            max_traces: 10_000,
            concurrency: 4,
            page_size,
            server_limit: 2,
            timeout: Duration::from_secs(60),
            retries: 4,
            headers: HeaderMap::new(),
            secrets: Vec::new(),
            ca_file: None,
            user: None,
            token: None,
        };
        for parameter in query.split('&').filter(|parameter| !parameter.is_empty()) {
            let Some((name, value)) = parameter.split_once('=') else {
                return Err("expected NAME=VALUE after ? and &".to_owned());
            };
            // A + stays, as in the offset of a time.
            address.set(name, &percent_encoding::percent_decode_str(value).decode_utf8_lossy())?;
        }
        address.authorize()?;
        address.secrets.order_by_number(|secret| std::cmp::Reverse(secret.as_str().len()));
        Ok(address)
    }

    fn set(&mut self, name: &str, value: &str) -> Result<(), String> {
        let wrong = |message: String| format!("`{name}`: {message}");
        let number = |least: usize, most: usize| {
            let number = value.parse().ok().filter(|number| (least..=most).contains(number));
            number.ok_or_else(|| wrong(format!("expected a whole number from {least} to {most}")))
        };
        match name {
            "since" => self.own.since = Some(value.parse().map_err(wrong)?),
            "until" => self.own.until = Some(value.parse().map_err(wrong)?),
            "service" => self.own.services.push(value.to_owned()),
            "trace-id" => self.own.trace = Some(value.parse().map_err(wrong)?),
            "max-traces" => self.max_traces = number(1, 1_000_000_000)?,
            "concurrency" => self.concurrency = number(1, 64)?,
            "page-size" => self.page_size = number(2, 100_000)?,
            "server-limit" => self.server_limit = number(2, 1_000_000_000)?,
            "retries" => self.retries = number(0, 100)? as u32,
            "timeout" => self.timeout = causet_report::units::duration(value).map_err(wrong)?,
            "ca-file" => self.ca_file = Some(value.to_owned()),
            "user" => self.user = Some(value.to_owned()),
            "tenant" => {
                let header = if self.product == Product::Jaeger { "x-tenant" } else { "x-scope-orgid" };
                self.header(header, value).map_err(wrong)?;
            }
            "token-env" | "token-file" => self.token = Some(secret(name, value).map_err(wrong)?),
            "header-env" | "header-file" => {
                for line in secret(name, value).map_err(wrong)?.lines().filter(|line| !line.trim().is_empty()) {
                    let pair = line.split_once(':').ok_or("expected `Name: value` on each line".to_owned());
                    let (header, text) = pair.map_err(wrong)?;
                    self.header(header.trim(), text.trim()).map_err(wrong)?;
                    // A server may repeat only one of several cookies or parameters. A shorter part is in any text.
                    let parts = text.split([' ', '\t', ';', ',', '=', '"']).filter(|part| part.len() >= 4);
                    for part in parts.chain([text.trim()]).filter(|part| !part.is_empty()) {
                        self.secrets.push(any_spelling(part)?);
                    }
                }
            }
            // The state of Jaeger's UI, in an address that was copied from it.
            _ if name.starts_with("ui") => {}
            _ => return Err(format!("unknown parameter `{name}`{}", suggest(name, PARAMETERS))),
        }
        Ok(())
    }

    fn header(&mut self, name: &str, value: &str) -> Result<(), String> {
        let name = HeaderName::try_from(name).map_err(|_| "a header's name has a character that HTTP forbids")?;
        let mut value = HeaderValue::try_from(value).map_err(|_| "a header's value has a control character")?;
        value.set_sensitive(true);
        self.headers.append(name, value);
        Ok(())
    }

    /// A token is a password if there is a user.
    fn authorize(&mut self) -> Result<(), String> {
        let (scheme, credentials) = match (&self.user, self.token.take()) {
            (None, None) => return Ok(()),
            (Some(_), None) => return Err("`user` needs its password in `token-env` or `token-file`".to_owned()),
            (None, Some(token)) => ("Bearer", token),
            (Some(user), Some(password)) => {
                let login = base64::engine::general_purpose::STANDARD.encode(format!("{user}:{password}"));
                self.secrets.push(any_spelling(&password)?);
                ("Basic", login)
            }
        };
        self.header(AUTHORIZATION.as_str(), &format!("{scheme} {credentials}"))?;
        self.secrets.push(any_spelling(&credentials)?);
        Ok(())
    }

    /// The filter of a verb, with what the input says in its place.
    pub(super) fn overriding(&self, filter: &Filter) -> Filter {
        let own = &self.own;
        let times = if own.since.is_some() || own.until.is_some() { own } else { filter };
        Filter {
            trace: own.trace.clone().or_else(|| filter.trace.clone()),
            services: if own.services.is_empty() { &filter.services } else { &own.services }.clone(),
            since: times.since,
            until: times.until,
            ..filter.clone()
        }
    }
}

/// Matches a secret also as JSON, a URL or HTML has it, or several of them: they keep letters and digits, and escape the rest.
fn any_spelling(secret: &str) -> Result<Regex, String> {
    const ESCAPE: &str =
        r"(?:(?:\\|%5[Cc])+u[[:xdigit:]]{4}){1,2}|(?:%(?:25)*[[:xdigit:]]{2}){1,4}|&#?[[:alnum:];]+?;|\+";
    let pattern = |letter: char| match letter.is_ascii_alphanumeric() {
        true => letter.to_string(),
        false => format!(r"(?:\\|%5[Cc])*(?:{ESCAPE}|{}|\\[a-z])", regex::escape(&letter.to_string())),
    };
    // The library's message would quote the secret.
    Regex::new(&secret.chars().map(pattern).collect::<String>()).map_err(|_| "a secret is too long".to_owned())
}

/// The text in a variable or a file. The message does not repeat `place`, which is the secret itself if the user erred.
fn secret(parameter: &str, place: &str) -> Result<String, String> {
    let text = match parameter.ends_with("-env") {
        true => std::env::var(place).map_err(|_| "the environment has no such variable".to_owned())?,
        false => read_text(place.as_ref()).map_err(|error| format!("the file can't be read: {error}"))?,
    };
    let text = text.trim();
    if text.is_empty() { Err("it is empty".to_owned()) } else { Ok(text.to_owned()) }
}
