//! The operation of a request whose method and path don't name it: GraphQL, JSON-RPC, `_method` and WordPress's `rest_route`.

use super::Request;
use hyper::Method;
use regex::Regex;
use serde_json::Value;
use std::sync::LazyLock;

const MAX_NAME_LENGTH: usize = 100;

/// The name of a GraphQL operation, or else its first field, without an alias.
static GRAPHQL: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(?m)(?:^|\})\s*(?:mutation|query)(?:\s+(\w+)|\s*(?:\([^)]*\))?\s*\{\s*(?:\w+\s*:\s*)?(\w+))")
        .expect("it is a valid pattern")
});

impl Request {
    /// The line as the application understands it, such as `POST /graphql addItem`. It may have secrets.
    pub(crate) fn name(&self) -> String {
        let method = overriding_method(self).unwrap_or_else(|| self.method.to_string());
        let operation = name(self).map(|name| format!(" {name}")).unwrap_or_default();
        format!("{method} {}{operation}", self.target.path())
    }
}

/// The method that a form, which can only POST, asks for.
fn overriding_method(request: &Request) -> Option<String> {
    let header = request.headers.get("x-http-method-override").and_then(|value| value.to_str().ok());
    let method = header.map(str::to_owned).or_else(|| parameter(request, "_method"))?.to_ascii_uppercase();
    (request.method == Method::POST && ["PUT", "PATCH", "DELETE"].contains(&&*method)).then_some(method)
}

fn name(request: &Request) -> Option<String> {
    if let Some(route) = parameter(request, "rest_route").filter(|route| route.starts_with('/')) {
        return route.split(|letter: char| letter == '?' || !letter.is_ascii_graphic()).next().map(str::to_owned);
    }

    // With an upload, the JSON of GraphQL is a field of a form.
    let body = serde_json::from_slice(request.body.as_ref()?).ok();
    let calls = match body.or_else(|| serde_json::from_str(&parameter(request, "operations")?).ok())? {
        Value::Array(batch) => batch,
        call => vec![call],
    };

    let mut names: Vec<&str> = calls.iter().filter_map(name_of_call).filter(|name| is_identifier(name)).collect();
    names.dedup();
    (!names.is_empty()).then(|| names.join("+"))
}

fn name_of_call(call: &Value) -> Option<&str> {
    if call.get("jsonrpc").is_some() {
        return call["method"].as_str();
    }
    call["operationName"].as_str().filter(|name| !name.is_empty()).or_else(|| {
        let found = GRAPHQL.captures(call["query"].as_str()?)?;
        Some(found.get(1).or(found.get(2))?.as_str())
    })
}

fn is_identifier(name: &str) -> bool {
    (1..=MAX_NAME_LENGTH).contains(&name.len())
        && name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_./:-".contains(letter))
}

/// A parameter of the query or of a form.
fn parameter(request: &Request, name: &str) -> Option<String> {
    let find = |encoded: &[u8]| Some(url::form_urlencoded::parse(encoded).find(|(key, _)| key == name)?.1.into_owned());
    if let Some(value) = request.target.query().and_then(|query| find(query.as_bytes())) {
        return Some(value);
    }

    let body = request.body.as_ref()?;
    match request.headers.get(hyper::header::CONTENT_TYPE)?.to_str().ok()?.split(';').next()? {
        "application/x-www-form-urlencoded" => find(body),
        "multipart/form-data" => {
            let text = String::from_utf8_lossy(body);
            let (_, part) = text.split_once(&format!(" name=\"{name}\""))?;
            Some(part.split_once("\r\n\r\n")?.1.split_once("\r\n--")?.0.to_owned())
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_has_the_operation_and_none_of_its_arguments() {
        const JSON: &str = "application/json";
        let part = "--b\r\nContent-Disposition: form-data; name=\"_method\"\r\n\r\npatch\r\n--b--";

        for (target, kind, body, name) in [
            ("/api", JSON, r#"{"operationName": "Pay", "query": "mutation Other { x }"}"#, "POST /api Pay"),
            ("/api", JSON, r#"{"query": "fragment F on T { id } mutation Pay { x }"}"#, "POST /api Pay"),
            ("/api", JSON, r#"{"query": "mutation($a: Int) { it: pay(pin: 7) }"}"#, "POST /api pay"),
            (
                "/api",
                JSON,
                r#"[{"jsonrpc": "2.0", "method": "a.b"}, {"jsonrpc": "2.0", "method": "c"}]"#,
                "POST /api a.b+c",
            ),
            ("/api", JSON, r#"{"method": "card", "query": "red lamps"}"#, "POST /api"),
            ("/posts/7", "application/x-www-form-urlencoded", "a=1&_method=delete", "DELETE /posts/7"),
            ("/posts/7", "multipart/form-data; boundary=b", part, "PATCH /posts/7"),
            ("/?rest_route=%2Fwp%2Fv2%2Ftags&key=secret", JSON, "", "POST / /wp/v2/tags"),
        ] {
            let headers = [(hyper::header::CONTENT_TYPE, kind.parse().unwrap())].into_iter().collect();
            let request =
                Request { method: Method::POST, target: target.parse().unwrap(), headers, body: Some(body.into()) };
            assert_eq!(request.name(), name);
        }
    }
}
