//! How the collector refuses a request for an unknown host.

use crate::refusal::{Failure, Refusal};
use causet_platform::net::hosts::UnknownHost;

pub(crate) fn refusal(host: &UnknownHost) -> Failure {
    Refusal::Host.because(format!("{host}, or add it with --allow-host"))
}

#[cfg(test)]
mod tests {
    use causet_platform::net::hosts::Hosts;
    use hyper::Request;
    use hyper::header::HOST;

    #[test]
    fn names_are_compared_whole_and_without_port() {
        let allowed = ["Traces.example:4319", "*.shop.example"].map(str::to_owned);
        let hosts = Hosts::new(allowed.iter(), None).unwrap();
        let allows = |host: &str| hosts.check(&Request::get("/").header(HOST, host).body(()).unwrap()).is_ok();
        for host in ["127.0.0.1:1", "[::1]:1", "[::1]", "LOCALHOST", "traces.example.:80", "eu.shop.example"] {
            assert!(allows(host), "{host}");
        }
        for host in ["localhost.other.example", "127.0.0.1.other.example", "xtraces.example", "myshop.example", "x"] {
            assert!(!allows(host), "{host}");
        }
        assert!(Hosts::new(["https://traces.example".to_owned()].iter(), None).is_err());
    }
}
