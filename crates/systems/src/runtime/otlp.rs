//! One export request to a receiver of OTLP, over HTTP or gRPC, and what its response means for the spans.
//!
//! A unary gRPC call is one length-prefixed message in each direction, and a status in the trailers. The sections "Partial
//! Success", "Failures" and "Throttling" of the specification say which responses allow a retry, and when.

use super::backlog::ExportError;
use base64::Engine;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use causet_platform::net;
use causet_platform::net::http::HttpConnection;
use causet_platform::net::otlp::{OtlpResponse, RpcStatus, grpc_frame};
use http_body_util::{BodyExt, Limited};
use hyper::body::Bytes;
use hyper::header::{CONTENT_TYPE, DATE, HOST, HeaderName, HeaderValue, RETRY_AFTER, TE};
use hyper::{HeaderMap, Request, Response, Uri};
use percent_encoding::percent_decode;
use prost::Message;
use std::io;
use std::time::{Duration, SystemTime};

const PATIENCE: Duration = Duration::from_secs(5);
const MAX_RESPONSE_BYTES: usize = 4 << 20;
const HTTP_PATH: &str = "/v1/traces";
const GRPC_PATH: &str = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";

/// `CANCELLED`, `DEADLINE_EXCEEDED`, `ABORTED`, `OUT_OF_RANGE`, `UNAVAILABLE` and `DATA_LOSS`.
const RETRYABLE_CODES: [u32; 6] = [1, 4, 10, 11, 14, 15];
/// It allows a retry only with a `RetryInfo`: the request itself may be too large.
const RESOURCE_EXHAUSTED: u32 = 8;

/// How spans travel to a receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[doc(hidden)]
pub enum OtlpProtocol {
    Http,
    Grpc,
}

pub(super) struct Endpoint {
    protocol: OtlpProtocol,
    /// As `HOST:PORT`. Warnings name only this, since a query may have a key.
    address: String,
    target: Uri,
    headers: HeaderMap,
}

impl Endpoint {
    pub(super) fn new(url: &str, further: &[(String, String)], protocol: OtlpProtocol) -> Result<Self, String> {
        let malformed = || match protocol {
            OtlpProtocol::Http => format!("`{url}`: expected a URL of OTLP over HTTP, such as http://127.0.0.1:4318"),
            OtlpProtocol::Grpc => {
                format!(
                    "`{url}`: expected a URL of OTLP over gRPC without a path or query, such as http://127.0.0.1:4317"
                )
            }
        };
        let uri = url.parse::<Uri>().ok().filter(|uri| uri.scheme_str() == Some("http")).ok_or_else(malformed)?;
        let authority = uri.authority().ok_or_else(malformed)?;
        let address = format!("{}:{}", authority.host(), authority.port_u16().unwrap_or(80));
        let path = uri.path().trim_end_matches('/');

        let mut headers = HeaderMap::new();
        let target = match protocol {
            OtlpProtocol::Http => {
                headers.insert(HOST, HeaderValue::from_str(authority.as_str()).map_err(|_| malformed())?);
                headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-protobuf"));
                let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
                format!("{}{HTTP_PATH}{query}", path.strip_suffix(HTTP_PATH).unwrap_or(path))
            }
            OtlpProtocol::Grpc if !path.is_empty() || uri.query().is_some() => return Err(malformed()),
            OtlpProtocol::Grpc => {
                headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
                headers.insert(TE, HeaderValue::from_static("trailers"));
                format!("http://{address}{GRPC_PATH}")
            }
        };
        for (name, value) in further {
            let pair = HeaderName::try_from(name).ok().zip(HeaderValue::try_from(value).ok());
            headers.extend([pair.ok_or_else(|| format!("the header `{name}` is malformed"))?]);
        }
        Ok(Self { protocol, address, target: target.parse().map_err(|_| malformed())?, headers })
    }

    pub(super) fn export(&self, body: Bytes) -> Result<(), ExportError> {
        let threads = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let request = async { tokio::time::timeout(PATIENCE, self.post(body)).await? };
        let response = threads.and_then(|threads| threads.block_on(request)).map_err(|error| {
            ExportError::Retryable { reason: format!("{}: {error}", self.address), retry_after: Duration::ZERO }
        })?;

        match self.protocol {
            OtlpProtocol::Http => self.http_outcome(&response),
            OtlpProtocol::Grpc => self.grpc_outcome(&response),
        }
    }

    /// The response has its trailers among its headers, where gRPC puts them itself if there is no message.
    async fn post(&self, body: Bytes) -> io::Result<Response<Bytes>> {
        let stream = net::connect(&self.address).await?;
        let (connection, body) = match self.protocol {
            OtlpProtocol::Http => (HttpConnection::http1(stream).await, body),
            OtlpProtocol::Grpc => (HttpConnection::http2(stream, PATIENCE, PATIENCE).await, grpc_frame(&body).into()),
        };
        let mut connection = connection.map_err(io::Error::other)?;
        let mut request = Request::post(&self.target).body(body).map_err(io::Error::other)?;
        *request.headers_mut() = self.headers.clone();

        let (mut head, body) = connection.begin(request).await.map_err(io::Error::other)?.into_parts();
        let body = match Limited::new(body, MAX_RESPONSE_BYTES).collect().await {
            Ok(body) => body,
            // The status is known, and the body would only add details.
            Err(_) if self.protocol == OtlpProtocol::Http || head.headers.contains_key("grpc-status") => {
                return Ok(Response::from_parts(head, Bytes::new()));
            }
            Err(error) => return Err(io::Error::other(error)),
        };
        head.headers.extend(body.trailers().cloned().unwrap_or_default());
        Ok(Response::from_parts(head, body.to_bytes()))
    }

    fn http_outcome(&self, response: &Response<Bytes>) -> Result<(), ExportError> {
        if response.status().is_success() {
            return self.accepted(response.body());
        }

        let status = RpcStatus::decode(&response.body()[..]).unwrap_or_default();
        let reason = self.reason(&format!("the answer is {}", response.status()), &status.message);
        match response.status().as_u16() {
            429 | 502..=504 => {
                let retry_after = retry_after(response.headers(), SystemTime::now()).unwrap_or_default();
                Err(ExportError::Retryable { reason, retry_after })
            }
            _ => Err(ExportError::Rejected { reason }),
        }
    }

    fn grpc_outcome(&self, response: &Response<Bytes>) -> Result<(), ExportError> {
        let text = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let code = match text("grpc-status").parse::<u32>() {
            // The message follows a flag and its length.
            Ok(0) => return self.accepted(response.body().get(5..).unwrap_or_default()),
            Ok(code) => code,
            // A proxy has answered. gRPC takes the same statuses for temporary as OTLP over HTTP does.
            Err(_) if !response.status().is_success() => return self.http_outcome(response),
            Err(_) => return Err(ExportError::Rejected { reason: self.reason("the answer has no gRPC status", "") }),
        };

        let message = percent_decode(text("grpc-message").as_bytes()).decode_utf8_lossy();
        let reason = self.reason(&format!("the answer is gRPC status {code}"), &message);
        let details = BASE64_STANDARD_NO_PAD.decode(text("grpc-status-details-bin").trim_end_matches('='));
        let delay = details.ok().and_then(|details| RpcStatus::decode(&details[..]).ok()?.retry_delay());
        if RETRYABLE_CODES.contains(&code) || code == RESOURCE_EXHAUSTED && delay.is_some() {
            Err(ExportError::Retryable { reason, retry_after: delay.unwrap_or_default() })
        } else {
            Err(ExportError::Rejected { reason })
        }
    }

    /// A success whose message is unreadable or empty is a full one.
    fn accepted(&self, message: &[u8]) -> Result<(), ExportError> {
        let partial = OtlpResponse::decode(message).unwrap_or_default().partial_success.unwrap_or_default();
        let spans = usize::try_from(partial.rejected).unwrap_or(0);
        if spans == 0 && partial.error_message.is_empty() {
            return Ok(());
        }
        let what = if spans == 0 { "the receiver warns" } else { "the receiver rejected them" };
        Err(ExportError::PartlyRejected { spans, reason: self.reason(what, &partial.error_message) })
    }

    /// The receiver's message is quoted, so that it stays on one line of the log.
    fn reason(&self, what: &str, message: &str) -> String {
        let quoted = if message.is_empty() { String::new() } else { format!(": {message:?}") };
        format!("{}: {what}{quoted}", self.address)
    }
}

/// `Retry-After` is a number of seconds, or a date by the receiver's clock, which may differ from ours.
fn retry_after(headers: &HeaderMap, now: SystemTime) -> Option<Duration> {
    let text = |name: HeaderName| headers.get(name)?.to_str().ok();
    if let Ok(seconds) = text(RETRY_AFTER)?.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let date = |name| httpdate::parse_http_date(text(name)?).ok();
    date(RETRY_AFTER)?.duration_since(date(DATE).unwrap_or(now)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_keeps_its_prefix_and_its_query() {
        for (url, target) in [
            ("http://localhost:4318", "/v1/traces"),
            ("http://localhost?key=a/", "/v1/traces?key=a/"),
            ("http://localhost/otlp/?a=1&b=%20", "/otlp/v1/traces?a=1&b=%20"),
            ("http://localhost/v1/traces?a=1", "/v1/traces?a=1"),
        ] {
            assert_eq!(Endpoint::new(url, &[], OtlpProtocol::Http).unwrap().target.to_string(), target);
            assert_eq!(Endpoint::new(url, &[], OtlpProtocol::Grpc).is_ok(), target == HTTP_PATH);
        }
    }

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        let now = httpdate::parse_http_date("Sun, 06 Nov 1994 08:49:30 GMT").unwrap();
        for (value, date, seconds) in [
            ("12", "", Some(12)),
            ("Sun, 06 Nov 1994 08:49:37 GMT", "", Some(7)),
            ("Sunday, 06-Nov-94 08:49:37 GMT", "", Some(7)),
            ("Sun, 06 Nov 1994 08:00:03 GMT", "Sun, 06 Nov 1994 08:00:00 GMT", Some(3)),
            ("Sun, 06 Nov 1994 08:00:03 GMT", "", None),
            ("soon", "", None),
        ] {
            let headers = HeaderMap::from_iter([(RETRY_AFTER, value.parse().unwrap()), (DATE, date.parse().unwrap())]);
            assert_eq!(retry_after(&headers, now), seconds.map(Duration::from_secs), "{value}");
        }
    }
}
