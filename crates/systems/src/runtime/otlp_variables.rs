//! The standard variables `OTEL_EXPORTER_OTLP_*` for the protocol, headers, timeout and compression, and `OTEL_RESOURCE_ATTRIBUTES`.
//!
//! As the specification asks, the variable for traces replaces the general one, an empty one is unset, and a malformed one
//! other than the headers is ignored with a warning.

use super::OtlpProtocol;
use super::otlp::DEFAULT_TIMEOUT;
use percent_encoding::percent_decode_str;
use std::collections::BTreeMap;
use std::time::Duration;

/// The specification allows it in the place of no limit.
const LONGEST_TIMEOUT: Duration = Duration::from_millis(i32::MAX as u64);

/// What the environment says about the export of spans.
pub struct OtlpVariables {
    pub protocol: OtlpProtocol,
    pub headers: Vec<(String, String)>,
    pub timeout: Duration,
    pub gzip: bool,
    pub resource_attributes: Vec<(String, String)>,
    pub warnings: Vec<String>,
}

struct Variable {
    name: String,
    value: String,
}

impl OtlpVariables {
    /// `lookup` returns the value of a variable. A `protocol` overrides them.
    ///
    /// # Errors
    /// The headers are malformed. The error quotes nothing of them, since they are secrets.
    pub fn read(protocol: Option<OtlpProtocol>, lookup: &dyn Fn(&str) -> Option<String>) -> Result<Self, String> {
        let mut warnings = Vec::new();
        let protocol = protocol
            .or_else(|| variables("PROTOCOL", lookup).find_map(|variable| variable.protocol(&mut warnings)))
            .unwrap_or(OtlpProtocol::Http);
        let timeout = variables("TIMEOUT", lookup).find_map(|variable| variable.timeout(&mut warnings));
        let headers = variables("HEADERS", lookup).next().map(|variable| variable.headers()).transpose()?;
        let gzip = variables("COMPRESSION", lookup).find_map(|variable| variable.gzip(&mut warnings));
        let resource_attributes = resource_attributes(lookup, &mut warnings);

        Ok(Self {
            protocol,
            headers: headers.unwrap_or_default(),
            timeout: timeout.unwrap_or(DEFAULT_TIMEOUT),
            gzip: gzip.unwrap_or(false),
            resource_attributes,
            warnings,
        })
    }
}

/// Those of a setting that are set, in order of precedence.
fn variables(setting: &str, lookup: &dyn Fn(&str) -> Option<String>) -> impl Iterator<Item = Variable> {
    let names = [format!("OTEL_EXPORTER_OTLP_TRACES_{setting}"), format!("OTEL_EXPORTER_OTLP_{setting}")];
    let set = names.into_iter().filter_map(|name| Some(Variable { value: lookup(&name)?.trim().to_owned(), name }));
    set.filter(|variable| !variable.value.is_empty())
}

/// One malformed pair discards all, and the last value of a key counts. Keys and values are percent-encoded.
fn resource_attributes(lookup: &dyn Fn(&str) -> Option<String>, warnings: &mut Vec<String>) -> Vec<(String, String)> {
    const NAME: &str = "OTEL_RESOURCE_ATTRIBUTES";
    let text = lookup(NAME).unwrap_or_default();

    let mut attributes = BTreeMap::new();
    for (pair, number) in text.split(',').filter(|pair| !pair.trim().is_empty()).zip(1..) {
        let Some((key, value)) = decode_pair(pair) else {
            warnings.push(format!("{NAME} is ignored: expected KEY=VALUE,…, but attribute {number} is malformed"));
            return Vec::new();
        };
        attributes.insert(key, value);
    }
    attributes.into_iter().collect()
}

fn decode_pair(pair: &str) -> Option<(String, String)> {
    let (key, value) = pair.split_once('=').filter(|(key, _)| !key.trim().is_empty())?;
    let [key, value] = [key, value].map(|text| percent_decode_str(text.trim()).decode_utf8().ok());
    Some((key?.into_owned(), value?.into_owned()))
}

impl Variable {
    fn gzip(&self, warnings: &mut Vec<String>) -> Option<bool> {
        let Self { name, value } = self;
        match &*value.to_ascii_lowercase() {
            "gzip" => Some(true),
            "none" => Some(false),
            _ => {
                warnings.push(format!("{name}={value:?} is ignored: expected gzip or none"));
                None
            }
        }
    }

    fn protocol(&self, warnings: &mut Vec<String>) -> Option<OtlpProtocol> {
        let Self { name, value } = self;
        match &*value.to_ascii_lowercase() {
            "grpc" => Some(OtlpProtocol::Grpc),
            "http/protobuf" => Some(OtlpProtocol::Http),
            "http/json" => {
                warnings.push(format!("{name}={value:?} is not supported, so spans are sent as http/protobuf"));
                Some(OtlpProtocol::Http)
            }
            _ => {
                warnings.push(format!("{name}={value:?} is ignored: expected grpc or http/protobuf"));
                None
            }
        }
    }

    fn timeout(&self, warnings: &mut Vec<String>) -> Option<Duration> {
        let Self { name, value } = self;
        match value.parse() {
            Ok(0) => Some(LONGEST_TIMEOUT),
            Ok(milliseconds) => Some(Duration::from_millis(milliseconds).min(LONGEST_TIMEOUT)),
            Err(_) => {
                warnings.push(format!("{name}={value:?} is ignored: expected a whole number of milliseconds"));
                None
            }
        }
    }

    /// The format is that of W3C Baggage: only values are percent-encoded, as UTF-8.
    fn headers(&self) -> Result<Vec<(String, String)>, String> {
        let mut headers = Vec::new();
        for (header, number) in self.value.split(',').filter(|header| !header.trim().is_empty()).zip(1..) {
            let Some((name, value)) = header.split_once('=') else {
                return Err(format!("{}: expected NAME=VALUE,…, but header {number} has no `=`", self.name));
            };
            headers.push((name.trim().to_owned(), percent_decode_str(value.trim()).decode_utf8_lossy().into_owned()));
        }
        Ok(headers)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(protocol: Option<OtlpProtocol>, set: &[(&str, &str)]) -> Result<OtlpVariables, String> {
        OtlpVariables::read(protocol, &|name| {
            let found = set.iter().find(|(suffix, _)| name.strip_prefix("OTEL_EXPORTER_OTLP_") == Some(suffix));
            found.map(|(_, value)| (*value).to_owned())
        })
    }

    #[test]
    fn the_protocol_is_that_of_the_flag_or_of_the_first_valid_variable() {
        use OtlpProtocol::{Grpc, Http};
        for (flag, of_traces, general, expected, warnings) in [
            (None, "", "", Http, 0),
            (None, "", "GRPC", Grpc, 0),
            (None, "http/protobuf", "grpc", Http, 0),
            (None, "http/json", "grpc", Http, 1),
            (None, "udp", "grpc", Grpc, 1),
            (Some(Http), "udp", "grpc", Http, 0),
        ] {
            let found = read(flag, &[("TRACES_PROTOCOL", of_traces), ("PROTOCOL", general)]).unwrap();
            assert_eq!((found.protocol, found.warnings.len()), (expected, warnings), "{of_traces} {general}");
        }
    }

    #[test]
    fn a_timeout_is_in_milliseconds_and_zero_is_no_limit() {
        for (of_traces, general, milliseconds, warnings) in [
            ("", "", 10_000, 0),
            ("", "250", 250, 0),
            ("30000", "250", 30_000, 0),
            ("5s", "-1", 10_000, 2),
            ("0", "250", LONGEST_TIMEOUT.as_millis(), 0),
            ("18446744073709551615", "", LONGEST_TIMEOUT.as_millis(), 0),
        ] {
            let found = read(None, &[("TRACES_TIMEOUT", of_traces), ("TIMEOUT", general)]).unwrap();
            assert_eq!((found.timeout.as_millis(), found.warnings.len()), (milliseconds, warnings), "{of_traces}");
        }
    }

    #[test]
    fn compression_is_gzip_or_none() {
        for (of_traces, general, gzip, warnings) in
            [("", "", false, 0), ("", "GZIP", true, 0), ("none", "gzip", false, 0), ("zstd", "gzip", true, 1)]
        {
            let found = read(None, &[("TRACES_COMPRESSION", of_traces), ("COMPRESSION", general)]).unwrap();
            assert_eq!((found.gzip, found.warnings.len()), (gzip, warnings), "{of_traces} {general}");
        }
    }

    #[test]
    fn resource_attributes_are_decoded_or_all_ignored() {
        for (text, expected) in [
            ("b=1, a%3D = x%2Cy ,b=2,", &[("a=", "x,y"), ("b", "2")][..]),
            ("a=1,sesame", &[]),
            ("a=1,=2", &[]),
            ("a=%ff", &[]),
        ] {
            let mut warnings = Vec::new();
            let found = resource_attributes(&|_| Some(text.to_owned()), &mut warnings);
            assert_eq!(Vec::from_iter(found.iter().map(|(key, value)| (&**key, &**value))), expected);
            assert_eq!(warnings.len(), usize::from(expected.is_empty()), "{text}");
        }
    }

    #[test]
    fn headers_are_decoded_and_never_quoted() {
        let found = read(None, &[("HEADERS", "general=1"), ("TRACES_HEADERS", " a = x%20%C3%A4%2C+ ,b=YQ==,c=5%,")]);
        let expected = [("a", "x ä,+"), ("b", "YQ=="), ("c", "5%")];
        assert_eq!(found.unwrap().headers, expected.map(|(name, value)| (name.to_owned(), value.to_owned())));

        let error = read(None, &[("HEADERS", "a=1,sesame")]).err().unwrap();
        assert!(error.contains("header 2") && !error.contains("sesame"), "{error}");
    }
}
