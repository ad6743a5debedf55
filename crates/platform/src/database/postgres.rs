//! The login to PostgreSQL.

use super::address::{DatabaseUrl, Fallback};
use super::transport;
use crate::net::Duplex;
use std::error::Error as _;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_postgres::config::SslMode;
use tokio_postgres::{Client, Config, NoTls};

/// The protocol's SSLRequest: its length and its code.
const SSL_REQUEST: [u32; 2] = [8, 80_877_103];

/// Logs in with or without TLS. As in libpq, `prefer` and `allow` try the other way after any refusal by the server.
pub async fn negotiate(url: &DatabaseUrl) -> Result<Client, String> {
    let fallback = if url.tls.is_some() { url.postgres.fallback } else { Fallback::Never };
    let mut has_tls = url.tls.is_some() && fallback != Fallback::ToTls;
    let mut stream = transport::connect(url).await?;
    if has_tls && !offers_tls(&mut stream).await? {
        return match fallback {
            Fallback::ToPlain => log_in(stream, url, false).await,
            _ => Err("the server has no TLS; `?sslmode=disable` connects without it".to_owned()),
        };
    }
    let first = match log_in(stream, url, has_tls).await {
        Err(error) if fallback != Fallback::Never => error,
        result => return result,
    };
    has_tls = !has_tls;
    let mut stream = transport::connect(url).await?;
    if has_tls && !offers_tls(&mut stream).await? {
        return Err(first);
    }
    let way = if has_tls { "with" } else { "without" };
    let both = |second: String| if second == first { second } else { format!("{first}; {way} TLS: {second}") };
    log_in(stream, url, has_tls).await.map_err(both)
}

async fn offers_tls(stream: &mut Box<dyn Duplex>) -> Result<bool, String> {
    stream.write_all(&SSL_REQUEST.map(u32::to_be_bytes).concat()).await.map_err(|error| error.to_string())?;
    match stream.read_u8().await.map_err(|error| error.to_string())? {
        b'S' => Ok(true),
        b'N' => Ok(false),
        _ => Err("the server did not answer the request for TLS as PostgreSQL does".to_owned()),
    }
}

async fn log_in(stream: Box<dyn Duplex>, url: &DatabaseUrl, has_tls: bool) -> Result<Client, String> {
    let mut config = Config::new();
    // The stream has TLS before the client gets it.
    config.ssl_mode(SslMode::Disable).application_name(url.postgres.application_name.as_deref().unwrap_or("causet"));
    if let Some(user) = &url.user {
        config.user(user);
    }
    if let Some(password) = &url.password {
        config.password(password);
    }
    if let Some(database) = &url.database {
        config.dbname(database);
    }
    if let Some(options) = &url.postgres.options {
        config.options(options);
    }
    let stream = if has_tls { transport::secure(stream, url).await? } else { stream };
    let (client, connection) = config.connect_raw(stream, NoTls).await.map_err(|error| describe(&error))?;
    tokio::spawn(connection);
    Ok(client)
}

pub fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(error), _) => format!("{} ({})", error.message(), error.code().code()),
        (None, Some(source)) => format!("{error}: {source}"),
        (None, None) => error.to_string(),
    }
}
