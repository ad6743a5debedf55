//! Export requests to a receiver of OTLP, over HTTP or gRPC, and what their responses mean for the spans.
//!
//! A unary gRPC call is one length-prefixed message in each direction, and a status in the trailers. The sections "Partial
//! Success", "Failures" and "Throttling" of the specification say which responses allow a retry, and when.

use super::backlog::ExportError;
use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_STANDARD_NO_PAD};
use causet_platform::net;
use causet_platform::net::headers::retry_after;
use causet_platform::net::http::HttpConnection;
use causet_platform::net::otlp::{OtlpResponse, RpcStatus, grpc_frame};
use flate2::Compression;
use flate2::read::{GzEncoder, MultiGzDecoder, ZlibDecoder};
use http_body_util::{BodyExt, LengthLimitError, Limited};
use hyper::body::Bytes;
use hyper::header::{
    ACCEPT_ENCODING, AUTHORIZATION, CONTENT_ENCODING, CONTENT_TYPE, HOST, HeaderName, HeaderValue, TE, USER_AGENT,
};
use hyper::{HeaderMap, Request, Response, Uri};
use percent_encoding::percent_decode;
use prost::Message;
use std::io::{self, Read};
use std::time::{Duration, SystemTime};
use tokio::runtime::Runtime;

pub(super) const DEFAULT_TIMEOUT: Duration = Duration::from_secs(10);
/// By default, a gRPC server closes a connection that pings more often.
const PING_INTERVAL: Duration = Duration::from_secs(300);
const EXPORTER: &str = concat!("Causet-OTLP-Exporter-Rust/", env!("CARGO_PKG_VERSION"));
const ACCEPTED_ENCODINGS: &str = "gzip,deflate";
const MAX_RESPONSE_BYTES: usize = 4 << 20;
const HTTP_PATH: &str = "/v1/traces";
const GRPC_PATH: &str = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";

/// `CANCELLED`, `DEADLINE_EXCEEDED`, `ABORTED`, `OUT_OF_RANGE`, `UNAVAILABLE` and `DATA_LOSS`.
const RETRYABLE_CODES: [u32; 6] = [1, 4, 10, 11, 14, 15];
/// It allows a retry only with a `RetryInfo`: the request itself may be too large.
const RESOURCE_EXHAUSTED: u32 = 8;

/// How spans travel to a receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    timeout: Duration,
    uses_gzip: bool,
    /// The connection of the last request, if that got a response.
    kept: Option<KeptConnection>,
}

enum Answer {
    Whole(Response<Bytes>),
    /// Its body is above [`MAX_RESPONSE_BYTES`].
    Oversized,
}

/// The runtime drives the connection only during a request, and closes it when it is dropped.
struct KeptConnection {
    connection: HttpConnection,
    runtime: Runtime,
}

impl Endpoint {
    pub(super) fn new(
        url: &str,
        further: &[(String, String)],
        protocol: OtlpProtocol,
        timeout: Duration,
    ) -> Result<Self, String> {
        let shown = if url.contains('@') { "the URL".to_owned() } else { format!("`{url}`") };
        let malformed = || match protocol {
            OtlpProtocol::Http => format!("{shown}: expected a URL of OTLP over HTTP, such as http://127.0.0.1:4318"),
            OtlpProtocol::Grpc => {
                format!(
                    "{shown}: expected a URL of OTLP over gRPC without a path or query, such as http://127.0.0.1:4317"
                )
            }
        };
        let uri = url.parse::<Uri>().ok().filter(|uri| uri.scheme_str() == Some("http")).ok_or_else(malformed)?;
        let authority = uri.authority().ok_or_else(malformed)?;
        let (user_info, host) = authority.as_str().rsplit_once('@').unwrap_or(("", authority.as_str()));
        let address = format!("{}:{}", authority.host(), authority.port_u16().unwrap_or(80));
        let path = uri.path().trim_end_matches('/');

        let mut headers = HeaderMap::new();
        let target = match protocol {
            OtlpProtocol::Http => {
                headers.insert(HOST, HeaderValue::from_str(host).map_err(|_| malformed())?);
                headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-protobuf"));
                headers.insert(ACCEPT_ENCODING, HeaderValue::from_static(ACCEPTED_ENCODINGS));
                let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
                format!("{}{HTTP_PATH}{query}", path.strip_suffix(HTTP_PATH).unwrap_or(path))
            }
            OtlpProtocol::Grpc if !path.is_empty() || uri.query().is_some() => return Err(malformed()),
            OtlpProtocol::Grpc => {
                headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
                headers.insert(TE, HeaderValue::from_static("trailers"));
                headers.insert("grpc-accept-encoding", HeaderValue::from_static(ACCEPTED_ENCODINGS));
                headers.extend(grpc_timeout(timeout).map(|value| (HeaderName::from_static("grpc-timeout"), value)));
                format!("http://{address}{GRPC_PATH}")
            }
        };

        for ((name, value), number) in further.iter().zip(1..) {
            // Even the name may be part of a secret, as in `Authorization: Basic YQ==`.
            let (Ok(name), Ok(mut value)) = (HeaderName::try_from(name), HeaderValue::try_from(value)) else {
                return Err(format!("OTLP header {number} has a character that HTTP forbids in its name or value"));
            };
            value.set_sensitive(true);
            headers.append(name, value);
        }
        if !user_info.is_empty() {
            headers.entry(AUTHORIZATION).or_insert(basic_credentials(user_info).ok_or_else(malformed)?);
        }
        headers.entry(USER_AGENT).or_insert(HeaderValue::from_static(EXPORTER));

        let target = target.parse().map_err(|_| malformed())?;
        Ok(Self { protocol, address, target, headers, timeout, uses_gzip: false, kept: None })
    }

    pub(super) fn with_gzip(mut self) -> Self {
        let name = match self.protocol {
            OtlpProtocol::Http => CONTENT_ENCODING,
            OtlpProtocol::Grpc => HeaderName::from_static("grpc-encoding"),
        };
        self.headers.insert(name, HeaderValue::from_static("gzip"));
        Self { uses_gzip: true, ..self }
    }

    /// The body of the request for a message.
    fn encode(&self, mut message: Bytes) -> io::Result<Bytes> {
        if self.uses_gzip {
            let mut compressed = Vec::new();
            GzEncoder::new(&message[..], Compression::fast()).read_to_end(&mut compressed)?;
            message = compressed.into();
        }
        if self.protocol == OtlpProtocol::Http {
            return Ok(message);
        }

        let mut frame = grpc_frame(&message);
        frame[0] = self.uses_gzip.into();
        Ok(frame.into())
    }

    pub(super) fn export(&mut self, message: Bytes) -> Result<(), ExportError> {
        let answer = self.encode(message).and_then(|body| self.exchange(&body)).map_err(|error| {
            ExportError::Retryable { reason: format!("{}: {error}", self.address), retry_after: Duration::ZERO }
        })?;
        let Answer::Whole(response) = answer else { return Err(self.oversized()) };

        match self.protocol {
            OtlpProtocol::Http => self.http_outcome(&response),
            OtlpProtocol::Grpc => self.grpc_outcome(&response),
        }
    }

    /// Sends a request within the timeout, and keeps the connection if there is a response.
    fn exchange(&mut self, body: &Bytes) -> io::Result<Answer> {
        let (runtime, earlier) = match self.kept.take() {
            Some(kept) => (kept.runtime, Some(kept.connection)),
            None => (tokio::runtime::Builder::new_current_thread().enable_all().build()?, None),
        };

        let attempts = async {
            // A receiver may close an idle connection at any time, which is no outage.
            if let Some(mut connection) = earlier
                && let Ok(response) = self.post(&mut connection, body.clone()).await
            {
                return Ok((connection, response));
            }
            let mut connection = self.connect().await?;
            let response = self.post(&mut connection, body.clone()).await?;
            io::Result::Ok((connection, response))
        };
        let Ok(result) = runtime.block_on(async { tokio::time::timeout(self.timeout, attempts).await }) else {
            let reason = format!("no response within {:?}; see OTEL_EXPORTER_OTLP_TIMEOUT", self.timeout);
            return Err(io::Error::new(io::ErrorKind::TimedOut, reason));
        };

        let (connection, response) = result?;
        if matches!(response, Answer::Whole(_)) {
            self.kept = Some(KeptConnection { connection, runtime });
        }
        Ok(response)
    }

    async fn connect(&self) -> io::Result<HttpConnection> {
        let stream = net::connect(&self.address).await?;
        let connection = match self.protocol {
            OtlpProtocol::Http => HttpConnection::http1(stream).await,
            OtlpProtocol::Grpc => HttpConnection::http2(stream, PING_INTERVAL, self.timeout).await,
        };
        connection.map_err(io::Error::other)
    }

    /// The response has its trailers among its headers, where gRPC puts them itself if there is no message.
    async fn post(&self, connection: &mut HttpConnection, body: Bytes) -> io::Result<Answer> {
        let mut request = Request::post(&self.target).body(body).map_err(io::Error::other)?;
        *request.headers_mut() = self.headers.clone();

        let (mut head, body) = connection.begin(request).await.map_err(io::Error::other)?.into_parts();
        let body = match Limited::new(body, MAX_RESPONSE_BYTES).collect().await {
            Ok(body) => body,
            Err(error) if error.is::<LengthLimitError>() => return Ok(Answer::Oversized),
            // The status is known, and the body would only add details.
            Err(_) if self.protocol == OtlpProtocol::Http || head.headers.contains_key("grpc-status") => {
                return Ok(Answer::Whole(Response::from_parts(head, Bytes::new())));
            }
            Err(error) => return Err(io::Error::other(error)),
        };
        head.headers.extend(body.trailers().cloned().unwrap_or_default());
        Ok(Answer::Whole(Response::from_parts(head, body.to_bytes())))
    }

    /// Such a response may reject any number of spans, and the specification forbids a retry.
    fn oversized(&self) -> ExportError {
        let what = format!("the answer has more than {MAX_RESPONSE_BYTES} bytes");
        ExportError::Rejected { reason: self.reason(&what, "") }
    }

    fn http_outcome(&self, response: &Response<Bytes>) -> Result<(), ExportError> {
        let message = decompress(response.body(), response.headers().get(CONTENT_ENCODING));
        if response.status().is_success() {
            return self.accepted(message);
        }

        let status = RpcStatus::decode(&message.unwrap_or_default()[..]).unwrap_or_default();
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
            Ok(0) => return self.accepted(grpc_message(response)),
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

    /// A success whose message is empty or no protobuf is a full one.
    fn accepted(&self, message: io::Result<Vec<u8>>) -> Result<(), ExportError> {
        let message = message.map_err(|error| match error.kind() {
            io::ErrorKind::FileTooLarge => self.oversized(),
            _ => ExportError::PartlyRejected {
                spans: 0,
                reason: self.reason("the answer may reject spans, but can't be decompressed", &error.to_string()),
            },
        })?;

        let partial = OtlpResponse::decode(&message[..]).unwrap_or_default().partial_success.unwrap_or_default();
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

/// The `Authorization` for the `USER:PASSWORD` of a URL.
fn basic_credentials(user_info: &str) -> Option<HeaderValue> {
    let mut credentials: Vec<u8> = percent_decode(user_info.as_bytes()).collect();
    if !user_info.contains(':') {
        credentials.push(b':');
    }

    let mut value = HeaderValue::try_from(format!("Basic {}", BASE64_STANDARD.encode(credentials))).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// The header has at most eight digits before its unit.
fn grpc_timeout(timeout: Duration) -> Option<HeaderValue> {
    let text = match timeout.as_millis() {
        milliseconds @ ..100_000_000 => format!("{milliseconds}m"),
        milliseconds => format!("{}S", milliseconds.div_ceil(1000)),
    };
    text.parse().ok()
}

/// The message follows a flag for compression, and its length.
fn grpc_message(response: &Response<Bytes>) -> io::Result<Vec<u8>> {
    match &response.body()[..] {
        [0, _, _, _, _, message @ ..] => Ok(message.to_vec()),
        [_, _, _, _, _, message @ ..] => decompress(message, response.headers().get("grpc-encoding")),
        _ => Ok(Vec::new()),
    }
}

fn decompress(bytes: &[u8], encoding: Option<&HeaderValue>) -> io::Result<Vec<u8>> {
    let encoding = encoding.map(|name| String::from_utf8_lossy(name.as_bytes()).to_ascii_lowercase());
    let decoder: Box<dyn Read + '_> = match encoding.as_deref() {
        _ if bytes.is_empty() => return Ok(Vec::new()),
        None | Some("identity") => return Ok(bytes.to_vec()),
        Some("gzip" | "x-gzip") => Box::new(MultiGzDecoder::new(bytes)),
        Some("deflate") => Box::new(ZlibDecoder::new(bytes)),
        Some(other) => return Err(io::Error::other(format!("its encoding is {other}"))),
    };

    let mut message = Vec::new();
    decoder.take(MAX_RESPONSE_BYTES as u64 + 1).read_to_end(&mut message)?;
    if message.len() > MAX_RESPONSE_BYTES {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    Ok(message)
}

#[cfg(test)]
mod tests {
    use super::*;
    use hyper::header::{DATE, RETRY_AFTER};

    #[test]
    fn a_url_keeps_its_prefix_and_its_query() {
        for (url, target) in [
            ("http://localhost:4318", "/v1/traces"),
            ("http://localhost?key=a/", "/v1/traces?key=a/"),
            ("http://localhost/otlp/?a=1&b=%20", "/otlp/v1/traces?a=1&b=%20"),
            ("http://localhost/v1/traces?a=1", "/v1/traces?a=1"),
        ] {
            assert_eq!(
                Endpoint::new(url, &[], OtlpProtocol::Http, DEFAULT_TIMEOUT).unwrap().target.to_string(),
                target
            );
            assert_eq!(Endpoint::new(url, &[], OtlpProtocol::Grpc, DEFAULT_TIMEOUT).is_ok(), target == HTTP_PATH);
        }
    }

    #[test]
    fn a_compressed_partial_success_is_no_full_one() {
        use causet_platform::net::otlp::PartialSuccess;
        use flate2::read::ZlibEncoder;

        let partial_success = Some(PartialSuccess { rejected: 3, error_message: "too old".to_owned() });
        let message = OtlpResponse { partial_success }.encode_to_vec();
        let (mut gzip, mut deflate) = (Vec::new(), Vec::new());
        GzEncoder::new(&message[..], Compression::fast()).read_to_end(&mut gzip).unwrap();
        ZlibEncoder::new(&message[..], Compression::fast()).read_to_end(&mut deflate).unwrap();
        let endpoint = Endpoint::new("http://localhost", &[], OtlpProtocol::Grpc, DEFAULT_TIMEOUT).unwrap();

        // What can't be decompressed causes a warning.
        for (encoding, body, lost) in
            [("gzip", &gzip, 3), ("deflate", &deflate, 3), ("gzip", &deflate, 0), ("br", &gzip, 0)]
        {
            let http = Response::builder().header(CONTENT_ENCODING, encoding).body(body.clone().into()).unwrap();
            let mut frame = grpc_frame(body);
            frame[0] = 1;
            let grpc = Response::builder().header("grpc-encoding", encoding).header("grpc-status", "0");

            for outcome in [endpoint.http_outcome(&http), endpoint.grpc_outcome(&grpc.body(frame.into()).unwrap())] {
                assert!(
                    matches!(outcome, Err(ExportError::PartlyRejected { spans, .. }) if spans == lost),
                    "{encoding}"
                );
            }
        }
    }

    #[test]
    fn a_password_is_only_in_the_authorization() {
        for protocol in [OtlpProtocol::Http, OtlpProtocol::Grpc] {
            let endpoint = Endpoint::new("http://ann:ses%40me@localhost:9", &[], protocol, DEFAULT_TIMEOUT).unwrap();
            assert_eq!(endpoint.headers[AUTHORIZATION], format!("Basic {}", BASE64_STANDARD.encode("ann:ses@me")));
            assert!(endpoint.headers.get(HOST).is_none_or(|host| host == "localhost:9"));
            assert!(!format!("{} {}", endpoint.target, endpoint.address).contains("ann"));

            let error = Endpoint::new("https://ann:sesame@localhost", &[], protocol, DEFAULT_TIMEOUT).err().unwrap();
            assert!(!error.contains("sesame"), "{error}");
        }
    }

    #[test]
    fn a_compressed_request_says_so() {
        let endpoint =
            |protocol| Endpoint::new("http://localhost", &[], protocol, DEFAULT_TIMEOUT).unwrap().with_gzip();
        let (http, grpc) = (endpoint(OtlpProtocol::Http), endpoint(OtlpProtocol::Grpc));

        let body = http.encode("spans".into()).unwrap();
        assert_eq!(decompress(&body, Some(&http.headers[CONTENT_ENCODING])).unwrap(), b"spans");
        let frame = grpc.encode("spans".into()).unwrap();
        assert_eq!(frame[0], 1);
        assert_eq!(decompress(&frame[5..], Some(&grpc.headers["grpc-encoding"])).unwrap(), b"spans");
    }

    #[test]
    fn a_response_that_unpacks_beyond_the_limit_is_an_error() {
        let endpoint = Endpoint::new("http://localhost", &[], OtlpProtocol::Http, DEFAULT_TIMEOUT).unwrap().with_gzip();
        let body = endpoint.encode(vec![0; MAX_RESPONSE_BYTES + 1].into()).unwrap();
        let response = Response::builder().header(CONTENT_ENCODING, "gzip").body(body).unwrap();
        assert!(matches!(endpoint.http_outcome(&response), Err(ExportError::Rejected { .. })));
    }

    #[test]
    fn a_grpc_request_states_its_timeout() {
        for (seconds, expected) in [(10, "10000m"), (100_000, "100000S")] {
            let endpoint = Endpoint::new("http://localhost", &[], OtlpProtocol::Grpc, Duration::from_secs(seconds));
            assert_eq!(endpoint.unwrap().headers["grpc-timeout"], expected);
        }
    }

    #[test]
    fn retry_after_is_seconds_or_a_date() {
        // Sun, 06 Nov 1994 08:49:30 GMT
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(784_111_770);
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
