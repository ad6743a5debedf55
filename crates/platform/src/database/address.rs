//! The URL of a server. No message quotes it, since it may contain a password.

use super::conninfo::{ENCODE_PASSWORD, decoded};
pub use crate::net::tls::Trust;
use causet_checkers::no_such;
use std::fmt;
use std::net::IpAddr;
use std::time::Duration;
use url::Url;

/// What a connection does if its first choice, with or without TLS, fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fallback {
    #[default]
    Never,
    /// `sslmode=prefer`.
    ToPlain,
    /// `sslmode=allow`.
    ToTls,
}

/// The settings that only PostgreSQL has.
#[derive(Clone, Default)]
pub struct PostgresSettings {
    pub options: Option<String>,
    pub application_name: Option<String>,
    pub fallback: Fallback,
    pub target: SessionTarget,
}

/// A value of `target_session_attrs`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum SessionTarget {
    #[default]
    Any,
    ReadWrite,
    ReadOnly,
    Primary,
    Standby,
}

pub(super) const SCHEMES: [(&str, Product); 8] = [
    ("postgres", Product::Postgres),
    ("postgresql", Product::Postgres),
    ("mysql", Product::Mysql),
    ("mariadb", Product::Mysql),
    ("redis", Product::Redis),
    ("rediss", Product::Redis),
    ("etcd", Product::Etcd),
    ("etcds", Product::Etcd),
];
const PARAMETERS: [&str; 5] = ["sslmode", "sslrootcert", "sslcert", "sslkey", "master"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Product {
    Postgres,
    Mysql,
    Redis,
    Etcd,
}

causet_report::words!(Product: Postgres = "postgres", Mysql = "mysql", Redis = "redis", Etcd = "etcd");

impl Product {
    pub fn is_sql(self) -> bool {
        matches!(self, Self::Postgres | Self::Mysql)
    }

    pub(super) fn default_port(self) -> u16 {
        match self {
            Self::Postgres => 5432,
            Self::Mysql => 3306,
            Self::Redis => 6379,
            Self::Etcd => 2379,
        }
    }
}

/// The contents of PEM files.
#[derive(Clone)]
pub struct Certificates {
    /// The issuers to trust instead of the usual ones.
    pub roots: Option<Vec<u8>>,
    /// The client's certificate and its key.
    pub identity: Option<(Vec<u8>, Vec<u8>)>,
    pub trust: Trust,
}

impl Certificates {
    /// Reads the files of `sslrootcert`, `sslcert` and `sslkey`.
    pub fn read(
        roots: Option<&str>,
        certificate: Option<&str>,
        key: Option<&str>,
        trust: Trust,
    ) -> Result<Self, String> {
        let read = |name: &str, path: Option<&str>| {
            path.map(|path| std::fs::read(path).map_err(|error| format!("{name}={path}: {error}"))).transpose()
        };
        let identity = match (read("sslcert", certificate)?, read("sslkey", key)?) {
            (None, None) => None,
            (Some(certificate), Some(key)) => Some((certificate, key)),
            _ => return Err("sslcert and sslkey belong together".to_owned()),
        };
        Ok(Self { roots: read("sslrootcert", roots.filter(|path| *path != "system"))?, identity, trust })
    }
}

/// Where a server is, and how to log in. It is displayed as `HOST:PORT`.
#[derive(Clone)]
pub struct DatabaseUrl {
    pub product: Product,
    /// A name or an IP address; for PostgreSQL also the folder of a Unix-domain socket, and for MySQL its path.
    pub host: String,
    /// The address to connect to instead of that of `host`.
    pub address: Option<IpAddr>,
    pub port: u16,
    pub user: Option<String>,
    pub password: Option<String>,
    pub database: Option<String>,
    /// The name under which a Sentinel knows the primary.
    pub master: Option<String>,
    /// `None`: no TLS.
    pub tls: Option<Certificates>,
    pub connect_timeout: Option<Duration>,
    pub postgres: PostgresSettings,
}

impl DatabaseUrl {
    /// Parses `SCHEME://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE][?PARAMETERS]`, and reads the certificates that it names.
    /// `password` is used if the URL has none.
    ///
    /// # Errors
    /// What is wrong with it.
    pub fn parse(text: &str, password: Option<&str>) -> Result<Self, String> {
        match <[Self; 1]>::try_from(Self::parse_all(text, password, &|_| None)?) {
            Ok([server]) => Ok(server),
            Err(_) => Err("expected one host".to_owned()),
        }
    }

    pub(super) fn of_url(
        text: &str,
        (scheme, product): (&str, Product),
        password: Option<&str>,
    ) -> Result<Self, String> {
        let url = Url::parse(text).map_err(|error| format!("{error}; {ENCODE_PASSWORD}"))?;
        // Otherwise a part of the password would be taken for the host or the path, and be shown.
        if url.fragment().is_some() || url[url::Position::BeforePath..].contains('@') {
            return Err(ENCODE_PASSWORD.to_owned());
        }
        let host = url.host_str().filter(|host| !host.is_empty()).ok_or("the URL has no host")?;
        let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
        let database = decoded(url.path().trim_start_matches('/'));
        match (product, &database) {
            (Product::Mysql, None) => return Err("name a database for the table, as in mysql://HOST/test".to_owned()),
            (Product::Etcd, Some(_)) => return Err("etcd has no databases, so its URL has no path".to_owned()),
            (Product::Redis, Some(number)) if number.parse::<u32>().is_err() => {
                return Err("the path of a Redis URL is the number of a database".to_owned());
            }
            _ => {}
        }
        let tls = certificates(&url, matches!(scheme, "rediss" | "etcds"), product.is_sql() && !is_loopback(&host))?;
        let master = url.query_pairs().find(|pair| pair.0 == "master").map(|pair| pair.1.into_owned());
        if master.is_some() && product != Product::Redis {
            return Err("the URL parameter `master` is for a Sentinel of Redis".to_owned());
        }
        let mut user = decoded(url.username());
        let mut password =
            url.password().and_then(decoded).or(password.filter(|text| !text.is_empty()).map(str::to_owned));
        // As for redis-cli, a login without a colon is a password. Beside `password`, it can only be a user.
        if product == Product::Redis && password.is_none() && !text.contains(":@") {
            password = user.take();
        }
        Ok(Self {
            product,
            port: url.port().unwrap_or(product.default_port()),
            host,
            user,
            password,
            database,
            master,
            tls,
            address: None,
            connect_timeout: None,
            postgres: PostgresSettings::default(),
        })
    }

    /// The path of the server's Unix-domain socket, if it is reached by one.
    pub fn socket(&self) -> Option<String> {
        (self.address.is_none() && is_socket_folder(&self.host)).then(|| match self.product {
            Product::Mysql => self.host.clone(),
            _ => format!("{}/.s.PGSQL.{}", self.host, self.port),
        })
    }

    /// Whether another machine could pose as the server, although the URL does not turn TLS off.
    pub fn is_unverified(&self) -> bool {
        let is_lax = |tls: &Certificates| tls.trust == Trust::Anyone || self.postgres.fallback != Fallback::Never;
        !is_local(&self.host, self.address) && self.tls.as_ref().is_some_and(is_lax)
    }

    /// Another server with the same login.
    pub fn at(&self, host: &str, port: u16) -> Self {
        let host = if host.is_empty() { &self.host } else { host };
        Self { host: host.to_owned(), port, ..self.clone() }
    }

    /// A message of a server or a library, without the password, should it quote that.
    pub fn scrubbed(&self, message: &str) -> String {
        self.password.as_ref().map_or_else(|| message.to_owned(), |password| message.replace(password, "***"))
    }
}

/// Whether a host, which may have a given address, is known to be this machine.
pub(super) fn is_local(host: &str, address: Option<IpAddr>) -> bool {
    address.map_or_else(|| is_loopback(host) || is_socket_folder(host), |address| address.is_loopback())
}

fn is_loopback(host: &str) -> bool {
    host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
}

pub(super) fn is_socket_folder(host: &str) -> bool {
    host.starts_with('/')
}

fn certificates(url: &Url, is_required: bool, is_default: bool) -> Result<Option<Certificates>, String> {
    if let Some((name, _)) = url.query_pairs().find(|(name, _)| !PARAMETERS.contains(&&**name)) {
        return Err(no_such("URL parameter", &name, PARAMETERS));
    }
    let parameter = |name: &str| url.query_pairs().find(|pair| pair.0 == name).map(|pair| pair.1.into_owned());
    let [mode, roots, certificate, key] = ["sslmode", "sslrootcert", "sslcert", "sslkey"].map(parameter);
    let is_required = is_required || roots.is_some() || certificate.is_some();
    let trust =
        if mode.as_deref() == Some("verify-full") { Trust::IssuerAndName } else { Trust::IssuerAndNameOrPinned };
    let certificates = Certificates::read(roots.as_deref(), certificate.as_deref(), key.as_deref(), trust)?;
    match mode.as_deref() {
        None => Ok((is_required || is_default).then_some(certificates)),
        Some("require" | "verify-ca" | "verify-full") => Ok(Some(certificates)),
        Some("disable") if is_required => Err("sslmode=disable, but the rest of the URL asks for TLS".to_owned()),
        Some("disable") => Ok(None),
        Some(_) => Err("sslmode must be verify-full or disable".to_owned()),
    }
}

impl fmt::Display for DatabaseUrl {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        let host = self.address.map_or_else(|| self.host.clone(), |address| address.to_string());
        match host.contains(':') {
            true => write!(to, "[{host}]:{}", self.port),
            false => write!(to, "{host}:{}", self.port),
        }
    }
}

impl fmt::Debug for DatabaseUrl {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}://{self}", self.product.id())
    }
}
