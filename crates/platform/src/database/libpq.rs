//! What the keywords of libpq mean for `probe`: "Parameter Key Words" and "Environment Variables" in PostgreSQL's manual.
//! Each is honored or refused.

use super::address::{
    self, Certificates, DatabaseUrl, Fallback, PostgresSettings, Product, SCHEMES, SessionTarget, Trust,
};
use super::conninfo::{self, ENCODE_PASSWORD, Keywords};
use Support::{Full, Only};
use causet_checkers::suggest;
use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::Path;
use std::time::Duration;

/// libpq 15 raises a `connect_timeout` of one second to this.
const MIN_CONNECT_SECONDS: u64 = 2;

enum Support {
    Full,
    /// Only these values, which describe what the client does anyway; and why no others.
    Only(&'static [&'static str], &'static str),
}

const NO_KEEPALIVES: &str = "--op-timeout ends a silent connection";
const NO_GSS: &str = "the client has no GSSAPI";
const NO_REVOCATION: &str = "the client reads no revocation lists";

/// Each keyword with its environment variable, if it has one.
const KEYWORDS: [(&str, &str, Support); 41] = [
    ("host", "PGHOST", Full),
    ("hostaddr", "PGHOSTADDR", Full),
    ("port", "PGPORT", Full),
    ("dbname", "PGDATABASE", Full),
    ("user", "PGUSER", Full),
    ("password", "PGPASSWORD", Full),
    ("connect_timeout", "PGCONNECT_TIMEOUT", Full),
    ("options", "PGOPTIONS", Full),
    ("application_name", "PGAPPNAME", Full),
    ("fallback_application_name", "", Full),
    ("target_session_attrs", "PGTARGETSESSIONATTRS", Full),
    ("sslmode", "PGSSLMODE", Full),
    ("sslrootcert", "PGSSLROOTCERT", Full),
    ("sslcert", "PGSSLCERT", Full),
    ("sslkey", "PGSSLKEY", Full),
    ("channel_binding", "PGCHANNELBINDING", Only(&["disable", "prefer"], "sslmode=verify-full verifies the server")),
    ("client_encoding", "PGCLIENTENCODING", Only(&["UTF8", "UTF-8"], "the client speaks UTF-8")),
    ("gssencmode", "PGGSSENCMODE", Only(&["disable", "prefer"], NO_GSS)),
    ("gssdelegation", "PGGSSDELEGATION", Only(&["0"], NO_GSS)),
    ("gsslib", "PGGSSLIB", Only(&[], NO_GSS)),
    ("krbsrvname", "PGKRBSRVNAME", Only(&[], NO_GSS)),
    ("keepalives", "", Only(&["0"], NO_KEEPALIVES)),
    ("keepalives_idle", "", Only(&[], NO_KEEPALIVES)),
    ("keepalives_interval", "", Only(&[], NO_KEEPALIVES)),
    ("keepalives_count", "", Only(&[], NO_KEEPALIVES)),
    ("tcp_user_timeout", "", Only(&["0"], NO_KEEPALIVES)),
    ("load_balance_hosts", "PGLOADBALANCEHOSTS", Only(&["random"], "the clients spread over all hosts")),
    ("passfile", "PGPASSFILE", Only(&[], "put the password into CAUSET_PASSWORD")),
    ("replication", "", Only(&["0", "false", "off", "no"], "the clients run transactions")),
    ("require_auth", "PGREQUIREAUTH", Only(&[], "the server chooses the method")),
    ("requirepeer", "PGREQUIREPEER", Only(&[], "the client does not ask who owns a socket")),
    ("requiressl", "PGREQUIRESSL", Only(&[], "use sslmode")),
    ("service", "PGSERVICE", Only(&[], "give the settings of the service as keywords")),
    ("sslcertmode", "PGSSLCERTMODE", Only(&["allow"], "sslcert is sent if the server asks for it")),
    ("sslcompression", "PGSSLCOMPRESSION", Only(&["0"], "TLS is not compressed")),
    ("sslcrl", "PGSSLCRL", Only(&[], NO_REVOCATION)),
    ("sslcrldir", "PGSSLCRLDIR", Only(&[], NO_REVOCATION)),
    ("sslnegotiation", "PGSSLNEGOTIATION", Only(&["postgres"], "the client asks the server for TLS first")),
    ("sslpassword", "", Only(&[], "sslkey must not be encrypted")),
    ("sslsni", "PGSSLSNI", Only(&["1"], "the client always names the server")),
    ("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION", Only(&["TLSv1", "TLSv1.1", "TLSv1.2"], TLS_VERSIONS)),
];
const TLS_VERSIONS: &str = "the client offers TLS 1.2 and 1.3";

/// Whether this is a keyword whose values all take effect.
pub(super) fn is_honored(name: &str) -> bool {
    KEYWORDS.iter().any(|(keyword, _, support)| *keyword == name && matches!(support, Full))
}

/// The value of each keyword that has one.
struct Settings(BTreeMap<&'static str, String>);

impl Settings {
    fn new(
        given: &Keywords,
        password: Option<&str>,
        variable: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Self, String> {
        let names = || KEYWORDS.iter().map(|(name, ..)| *name);
        if let Some((name, _)) = given.iter().find(|(name, _)| names().all(|known| known != name)) {
            return Err(format!("the keyword `{name}` is unknown or not supported{}", suggest(name, names())));
        }
        let mut settings = BTreeMap::new();
        for (name, variable_name, support) in &KEYWORDS {
            let stated = given.iter().rev().find(|(keyword, _)| keyword == name).map(|(_, value)| value.as_str());
            let stated = stated.or(password.filter(|text| *name == "password" && !text.is_empty()));
            let (source, value) = match stated {
                Some(value) => (name, value.to_owned()),
                None if variable_name.is_empty() => continue,
                None => (variable_name, variable(variable_name).unwrap_or_default()),
            };
            match support {
                _ if value.is_empty() => {}
                Full => drop(settings.insert(*name, value)),
                // libpq does not read the file then.
                _ if *name == "passfile" && settings.contains_key("password") => {}
                Only([], reason) => return Err(format!("`{source}` is not supported: {reason}")),
                Only(values, _) if values.iter().any(|known| known.eq_ignore_ascii_case(&value)) => {}
                Only(values, reason) => {
                    return Err(format!("`{source}` is only supported as {}: {reason}", values.join(" or ")));
                }
            }
        }
        Ok(Self(settings))
    }

    fn get(&self, keyword: &str) -> Option<&str> {
        self.0.get(keyword).map(String::as_str)
    }

    fn list(&self, keyword: &str) -> Vec<&str> {
        self.get(keyword).map_or_else(Vec::new, |text| text.split(',').collect())
    }

    /// `default_roots` is the file that libpq trusts without `sslrootcert`, if it exists.
    fn tls(&self, default_roots: Option<&str>, is_local: bool) -> Result<(Option<Certificates>, Fallback), String> {
        let (roots, mode) = (self.get("sslrootcert"), self.get("sslmode"));
        let has_files = roots.is_some() || self.get("sslcert").is_some();
        let roots = roots.or(default_roots.filter(|_| mode != Some("disable")));
        let is_system = roots == Some("system");
        if is_system && mode.is_some_and(|mode| mode != "verify-full") {
            return Err("sslrootcert=system needs sslmode=verify-full".to_owned());
        }
        let if_named = if roots.is_some() { Trust::Issuer } else { Trust::Anyone };
        let (trust, fallback) = match mode {
            Some("disable") => return Ok((None, Fallback::Never)),
            // Whoever names certificates expects them to protect the connection.
            None if has_files => (Trust::IssuerAndNameOrPinned, Fallback::Never),
            // Unlike libpq's, these two never send a password to a machine that has not proved its name.
            None | Some("require") if !is_local => (Trust::IssuerAndNameOrPinned, Fallback::Never),
            None | Some("prefer") => (if_named, Fallback::ToPlain),
            Some("allow") => (if_named, Fallback::ToTls),
            Some("require") => (if_named, Fallback::Never),
            Some("verify-ca") if roots.is_some() => (Trust::Issuer, Fallback::Never),
            // Anybody gets a certificate from the system's issuers, so only the name proves something.
            Some("verify-ca" | "verify-full") => (Trust::IssuerAndName, Fallback::Never),
            Some(_) => {
                return Err("sslmode must be disable, allow, prefer, require, verify-ca or verify-full".to_owned());
            }
        };
        Ok((Some(Certificates::read(roots, self.get("sslcert"), self.get("sslkey"), trust)?), fallback))
    }

    fn connect_timeout(&self) -> Result<Option<Duration>, String> {
        let seconds = self.get("connect_timeout").map_or(Ok(0), |text| text.trim().parse::<i32>());
        let seconds = seconds.map_err(|_| "connect_timeout must be a whole number of seconds")?;
        let seconds = u64::try_from(seconds).ok().filter(|seconds| *seconds > 0);
        Ok(seconds.map(|seconds| Duration::from_secs(seconds.max(MIN_CONNECT_SECONDS))))
    }

    fn target(&self) -> Result<SessionTarget, String> {
        Ok(match self.get("target_session_attrs") {
            None | Some("any") => SessionTarget::Any,
            Some("read-write") => SessionTarget::ReadWrite,
            Some("read-only") => SessionTarget::ReadOnly,
            Some("primary") => SessionTarget::Primary,
            Some("standby") => SessionTarget::Standby,
            Some(_) => {
                return Err("target_session_attrs must be any, read-write, read-only, primary or standby; name a \
                            standby with --read-from"
                    .to_owned());
            }
        })
    }
}

/// A server for each host. `password` comes before that of the environment; `variable` looks up the environment.
pub(super) fn servers(
    given: &Keywords,
    password: Option<&str>,
    variable: &dyn Fn(&str) -> Option<String>,
) -> Result<Vec<DatabaseUrl>, String> {
    let settings = Settings::new(given, password, variable)?;
    let default_roots = variable("HOME").map(|home| format!("{home}/.postgresql/root.crt"));
    let default_roots = default_roots.as_deref().filter(|path| Path::new(path).is_file());
    let owned = |keyword: &str| settings.get(keyword).map(str::to_owned);
    let postgres = PostgresSettings {
        options: owned("options"),
        application_name: owned("application_name").or_else(|| owned("fallback_application_name")),
        fallback: Fallback::Never,
        target: settings.target()?,
    };
    let (hosts, addresses, ports) = (settings.list("host"), settings.list("hostaddr"), settings.list("port"));
    let count = hosts.len().max(addresses.len()).max(1);
    if [hosts.len(), addresses.len()].iter().any(|length| ![0, count].contains(length))
        || ![0, 1, count].contains(&ports.len())
    {
        return Err("the lists of host, hostaddr and port differ in length".to_owned());
    }
    let server = |at: usize| -> Result<DatabaseUrl, String> {
        let item =
            |list: &[&str]| list.get(at).or(list.first()).filter(|text| !text.is_empty()).map(|&text| text.to_owned());
        let port = item(&ports).map_or(Ok(Product::Postgres.default_port()), |text| text.trim().parse());
        let port = port.map_err(|_| format!("the port is not a number up to 65535; {ENCODE_PASSWORD}"))?;
        let address = item(&addresses).map(|text| text.parse::<IpAddr>()).transpose();
        let address = address.map_err(|_| "hostaddr must be an IP address")?;
        // libpq's default is a folder that was chosen when it was compiled.
        let host = item(&hosts).or_else(|| item(&addresses));
        let host =
            host.ok_or("name a host, or the directory of the server's socket, as in host=/var/run/postgresql")?;
        let (tls, fallback) = settings.tls(default_roots, address::is_local(&host, address))?;
        Ok(DatabaseUrl {
            product: Product::Postgres,
            // As in libpq, a socket has no TLS.
            tls: tls.filter(|_| address.is_some() || !address::is_socket_folder(&host)),
            host,
            address,
            port,
            user: owned("user"),
            password: owned("password"),
            database: owned("dbname"),
            master: None,
            connect_timeout: settings.connect_timeout()?,
            postgres: PostgresSettings { fallback, ..postgres.clone() },
        })
    };
    (0..count).map(server).collect()
}

impl DatabaseUrl {
    /// The same for any connection string of libpq too, which may have several hosts. `variable` looks up the environment
    /// variables that complete such a string.
    pub fn parse_all(
        text: &str,
        password: Option<&str>,
        variable: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Vec<Self>, String> {
        let (scheme, rest) = text.split_once("://").unwrap_or_default();
        match SCHEMES.iter().find(|(known, _)| *known == scheme) {
            Some((_, Product::Postgres)) => servers(&conninfo::of_uri(rest)?, password, variable),
            Some(&(scheme, product)) => Ok(vec![Self::of_url(text, (scheme, product), password)?]),
            None if conninfo::is_list(text) => servers(&conninfo::of_list(text)?, password, variable),
            None => Err("expected a URL that begins with postgres://, mysql://, redis:// or etcd://".to_owned()),
        }
    }
}
