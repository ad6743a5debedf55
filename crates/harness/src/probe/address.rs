//! The URL of a server. No message quotes it, since it may contain a password.

use crate::registry::no_such;
use percent_encoding::percent_decode_str;
use std::fmt;
use std::net::IpAddr;
use std::path::PathBuf;
use url::Url;

const SCHEMES: [(&str, Product); 8] = [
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
pub(super) enum Product {
    Postgres,
    Mysql,
    Redis,
    Etcd,
}

words!(Product: Postgres = "postgres", Mysql = "mysql", Redis = "redis", Etcd = "etcd");

impl Product {
    pub(super) fn is_sql(self) -> bool {
        matches!(self, Self::Postgres | Self::Mysql)
    }

    fn default_port(self) -> u16 {
        match self {
            Self::Postgres => 5432,
            Self::Mysql => 3306,
            Self::Redis => 6379,
            Self::Etcd => 2379,
        }
    }
}

/// The contents of PEM files.
#[derive(Clone, Default)]
pub(super) struct Certificates {
    /// The issuers to trust instead of the usual ones.
    pub roots: Option<Vec<u8>>,
    /// The client's certificate and its key.
    pub identity: Option<(Vec<u8>, Vec<u8>)>,
    /// Whether the URL says `sslmode=verify-full`.
    pub is_verify_full: bool,
}

/// Where a server is, and how to log in. It is displayed as `HOST:PORT`.
#[derive(Clone)]
pub struct DatabaseUrl {
    pub(super) product: Product,
    pub(super) host: String,
    pub(super) port: u16,
    pub(super) user: Option<String>,
    pub(super) password: Option<String>,
    pub(super) database: Option<String>,
    /// The name under which a Sentinel knows the primary.
    pub(super) master: Option<String>,
    /// `None`: no TLS. With TLS, the server's certificate is always verified.
    pub(super) tls: Option<Certificates>,
}

impl DatabaseUrl {
    /// Parses `SCHEME://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE][?PARAMETERS]`, and reads the certificates that it names.
    /// `password` is used if the URL has none.
    ///
    /// # Errors
    /// What is wrong with it.
    pub fn parse(text: &str, password: Option<&str>) -> Result<Self, String> {
        let encode = "in a password, write `/`, `?`, `#` and `@` as %2F, %3F, %23 and %40";
        let scheme = text.split_once("://").map(|(scheme, _)| scheme);
        let Some(&(scheme, product)) = SCHEMES.iter().find(|(known, _)| Some(*known) == scheme) else {
            return Err("expected a URL that begins with postgres://, mysql://, redis:// or etcd://".to_owned());
        };
        let url = Url::parse(text).map_err(|error| format!("{error}; {encode}"))?;
        // Otherwise a part of the password would be taken for the host or the path, and be shown.
        if url.fragment().is_some() || url[url::Position::BeforePath..].contains('@') {
            return Err(encode.to_owned());
        }
        let host = url.host_str().filter(|host| !host.is_empty()).ok_or("the URL has no host")?;
        let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
        let decoded = |text: &str| {
            Some(percent_decode_str(text).decode_utf8_lossy().into_owned()).filter(|text| !text.is_empty())
        };
        let database = decoded(url.path().trim_start_matches('/'));
        match (product, &database) {
            (Product::Mysql, None) => return Err("name a database for the table, as in mysql://HOST/test".to_owned()),
            (Product::Etcd, Some(_)) => return Err("etcd has no databases, so its URL has no path".to_owned()),
            (Product::Redis, Some(number)) if number.parse::<u32>().is_err() => {
                return Err("the path of a Redis URL is the number of a database".to_owned());
            }
            _ => {}
        }
        let is_local = host == "localhost" || host.parse().is_ok_and(|address: IpAddr| address.is_loopback());
        let tls = certificates(&url, matches!(scheme, "rediss" | "etcds"), product.is_sql() && !is_local)?;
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
        })
    }

    /// Another server with the same login.
    pub(super) fn at(&self, host: &str, port: u16) -> Self {
        let host = if host.is_empty() { &self.host } else { host };
        Self { host: host.to_owned(), port, ..self.clone() }
    }

    /// A message of a server or a library, without the password, should it quote that.
    pub(super) fn scrubbed(&self, message: &str) -> String {
        self.password.as_ref().map_or_else(|| message.to_owned(), |password| message.replace(password, "***"))
    }
}

fn certificates(url: &Url, is_required: bool, is_default: bool) -> Result<Option<Certificates>, String> {
    if let Some((name, _)) = url.query_pairs().find(|(name, _)| !PARAMETERS.contains(&&**name)) {
        return Err(no_such("URL parameter", &name, PARAMETERS));
    }
    let parameter = |name: &str| url.query_pairs().find(|pair| pair.0 == name).map(|pair| pair.1.into_owned());
    let read = |name: &str| {
        let read = |path: PathBuf| std::fs::read(&path).map_err(|error| format!("{name}={}: {error}", path.display()));
        parameter(name).map(PathBuf::from).map(read).transpose()
    };
    let identity = match (read("sslcert")?, read("sslkey")?) {
        (None, None) => None,
        (Some(certificate), Some(key)) => Some((certificate, key)),
        _ => return Err("sslcert and sslkey belong together".to_owned()),
    };
    let is_required = is_required || parameter("sslrootcert").is_some() || identity.is_some();
    let roots = if parameter("sslrootcert").as_deref() == Some("system") { None } else { read("sslrootcert")? };
    let is_verify_full = parameter("sslmode").as_deref() == Some("verify-full");
    let certificates = Certificates { roots, identity, is_verify_full };
    match parameter("sslmode").as_deref() {
        None => Ok((is_required || is_default).then_some(certificates)),
        Some("require" | "verify-ca" | "verify-full") => Ok(Some(certificates)),
        Some("disable") if is_required => Err("sslmode=disable, but the rest of the URL asks for TLS".to_owned()),
        Some("disable") => Ok(None),
        Some(_) => Err("sslmode must be verify-full or disable".to_owned()),
    }
}

impl fmt::Display for DatabaseUrl {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            true => write!(to, "[{}]:{}", self.host, self.port),
            false => write!(to, "{}:{}", self.host, self.port),
        }
    }
}

impl fmt::Debug for DatabaseUrl {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(to, "{}://{self}", self.product.id())
    }
}
