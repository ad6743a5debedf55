//! The login to MySQL and MariaDB.

use super::address::{Certificates, DatabaseUrl};
use crate::net::tls::system_roots;
use mysql_async::{ClientIdentity, Conn, Error, OptsBuilder, SslOpts};

pub async fn log_in(url: &DatabaseUrl) -> Result<Conn, String> {
    let options = OptsBuilder::default()
        .ip_or_hostname(&url.host)
        .tcp_port(url.port)
        .socket(url.socket())
        .user(url.user.as_ref())
        .pass(url.password.as_ref())
        .db_name(url.database.as_ref())
        .prefer_socket(false)
        .client_found_rows(true)
        .ssl_opts(url.tls.as_ref().map(tls_options));
    Conn::new(options).await.map_err(|error| describe(&error))
}

fn tls_options(certificates: &Certificates) -> SslOpts {
    let roots = match &certificates.roots {
        Some(pem) => vec![pem.clone().into()],
        None => system_roots().iter().map(|root| root.to_vec().into()).collect(),
    };
    let identity = certificates.identity.clone().map(|(chain, key)| ClientIdentity::new(chain.into(), key.into()));
    SslOpts::default().with_disable_built_in_roots(true).with_root_certs(roots).with_client_identity(identity)
}

pub fn describe(error: &Error) -> String {
    match error {
        Error::Server(error) => format!("{} ({})", error.message, error.code),
        _ => {
            let causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
            causes.last().map(ToString::to_string).unwrap_or_default()
        }
    }
}
