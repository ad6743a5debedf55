//! The URL of an SQL database as an application has it: in the forms of Prisma, Rails, SQLAlchemy and JDBC.
//!
//! Most of its parameters configure the application's driver or pool, and mean nothing for another client. Those that say where the
//! server is, who logs in, or how the connection is protected are translated or refused, but never dropped.

use super::address::{DatabaseUrl, Product, is_socket_folder};
use super::conninfo::{self, decoded};
use super::libpq;

/// A parameter with one of these in its name is about the way to the server.
const ABOUT_THE_WAY: [&str; 9] =
    ["ssl", "tls", "cert", "gss", "require", "binding", "service", "passfile", "socketfactory"];

/// From the weakest to the strongest.
const TLS_MODES: [&str; 6] = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

/// What a parameter means for our connection.
enum Meaning {
    Nothing,
    /// `NAME=VALUE` for [`DatabaseUrl::parse_all`], which may refuse it.
    Parameter(String),
    /// A value of `sslmode`.
    TlsMode(String),
    User,
    Password,
    Socket,
    Pooler,
}

impl DatabaseUrl {
    /// `None` if the text names neither PostgreSQL nor MySQL. The other arguments are those of [`Self::parse_all`].
    pub fn parse_pasted(
        text: &str,
        password: Option<&str>,
        variable: &dyn Fn(&str) -> Option<String>,
    ) -> Result<Option<Self>, String> {
        let one_server = |text: &str| match <[Self; 1]>::try_from(Self::parse_all(text, password, variable)?) {
            Ok([server]) => Ok(server),
            Err(_) => Err("expected one host".to_owned()),
        };
        if conninfo::is_list(text) {
            return one_server(text).map(Some);
        }

        let (place, query) = text.split_once('?').unwrap_or((text, ""));
        let Some((product, mut place)) = product_and_place(place) else { return Ok(None) };

        let mut kept = Vec::new();
        let mut modes = Vec::new();
        let (mut user, mut stated_password, mut socket) = (None, None, None);
        for parameter in query.split('&').filter(|parameter| !parameter.is_empty()) {
            let (name, value) = parameter.split_once('=').unwrap_or((parameter, ""));
            match meaning(product, name, value) {
                Meaning::Nothing => {}
                Meaning::Parameter(parameter) => kept.push(parameter),
                Meaning::TlsMode(mode) => modes.push(mode),
                Meaning::User => user = decoded(value),
                Meaning::Password => stated_password = decoded(value),
                // Prisma allows parentheses in place of percent-encoding.
                Meaning::Socket => socket = decoded(value.trim_matches(['(', ')'])),
                Meaning::Pooler => return Err("this is the URL of a pooler; use the direct one".to_owned()),
            }
        }

        // For JDBC, unlike libpq, `ssl=true` without a mode verifies the server.
        if text.starts_with("jdbc:postgresql:") && modes == ["require"] && !query.contains("sslmode=") {
            modes.push("verify-full".to_owned());
        }
        // The strongest mode counts. An unknown one is passed on, to be refused.
        let strength =
            |mode: &&String| TLS_MODES.iter().position(|known| *known == mode.as_str()).unwrap_or(usize::MAX);
        kept.extend(modes.iter().max_by_key(strength).map(|mode| format!("sslmode={mode}")));

        // Beside a socket, the host may be missing.
        if let Some(at) = place.find('/').filter(|at| socket.is_some() && (*at == 0 || place[..*at].ends_with('@'))) {
            place.insert_str(at, "localhost");
        }
        let mut server = one_server(&format!("{}://{place}?{}", product.id(), kept.join("&")))?;
        server.user = user.or(server.user);
        server.password = stated_password.or(server.password);
        match socket {
            Some(path) if is_socket_folder(&path) => Ok(Some(Self { host: path, tls: None, ..server })),
            Some(_) => Err("the path of the socket must be absolute".to_owned()),
            None => Ok(Some(server)),
        }
    }
}

/// The place is what follows `://`.
fn product_and_place(url: &str) -> Option<(Product, String)> {
    let (scheme, rest) = url.strip_prefix("jdbc:").unwrap_or(url).split_once(':')?;
    // SQLAlchemy adds its driver, as in `postgresql+psycopg`, and Rails names only its adapter.
    let product = match scheme.split('+').next()? {
        "postgres" | "postgresql" | "postgis" => Product::Postgres,
        "mysql" | "mariadb" | "mysql2" | "trilogy" => Product::Mysql,
        _ => return None,
    };

    match rest.strip_prefix("//") {
        Some(place) => Some((product, place.to_owned())),
        None => url.starts_with("jdbc:postgresql:").then(|| (product, format!("localhost/{rest}"))),
    }
}

fn meaning(product: Product, name: &str, value: &str) -> Meaning {
    let named = |name: &str| Meaning::Parameter(format!("{name}={value}"));
    let mode = |mode: &str| Meaning::TlsMode(mode.to_owned());
    if product == Product::Postgres && libpq::is_honored(name) {
        return if name == "sslmode" { mode(value) } else { named(name) };
    }

    // Drivers spell one name as `sslMode`, `ssl_mode` and `ssl-mode`.
    let plain_name = decoded(name).unwrap_or_default().to_ascii_lowercase().replace(['_', '-'], "");
    match (plain_name.as_str(), value.to_ascii_lowercase().as_str()) {
        ("user" | "username", _) => Meaning::User,
        ("password", _) => Meaning::Password,
        // This is the rest of a password that has a `?`.
        _ if name.contains('@') || value.contains('@') => named(name),
        ("socket" | "unixsocket" | "localsocket" | "socketpath", _) if product == Product::Mysql => Meaning::Socket,
        ("pgbouncer", "true") => Meaning::Pooler,

        ("ssl" | "usessl" | "sslmode", "false" | "disable" | "disabled") | ("ssldisabled", "true") => mode("disable"),
        ("ssl" | "usessl" | "requiressl" | "sslmode", "true" | "require" | "required") => mode("require"),
        ("sslmode", "verify_ca") => mode("verify-ca"),
        ("sslmode", "verify_identity") | ("sslaccept", "strict") => mode("verify-full"),
        ("sslaccept", "accept_invalid_certs") if product == Product::Mysql => mode("require"),
        // These only permit less protection than a connection has without them.
        ("sslmode", "preferred") | ("sslaccept", "accept_invalid_certs") => Meaning::Nothing,
        ("requiressl" | "verifyservercertificate", "false") => Meaning::Nothing,
        ("sslca", _) => named("sslrootcert"),
        ("sslmode", _) => mode(value),
        ("sslcert" | "sslkey" | "host" | "port" | "database", _) => named(&plain_name),

        _ if ABOUT_THE_WAY.iter().any(|part| plain_name.contains(part)) => named(name),
        _ => Meaning::Nothing,
    }
}
