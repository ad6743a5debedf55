//! The files in `integrations/`: what they say must fit to causet, and to each other.

use super::Collector;
use crate::kit::{Desk, binary, isolated};
use std::collections::BTreeMap;
use std::path::Path;
use std::process::Command;

/// The settings of a YAML file by path, such as `service.pipelines.traces.exporters`. Lists are their items.
fn yaml(path: &str) -> BTreeMap<String, Vec<String>> {
    let mut settings: BTreeMap<String, Vec<String>> = BTreeMap::new();
    let mut parents: Vec<(usize, String)> = Vec::new();
    for line in std::fs::read_to_string(path).unwrap().lines().filter(|line| !line.trim_start().starts_with('#')) {
        let text = line.trim().trim_start_matches("- ");
        let indent = line.len() - text.len();
        let is_item = line.trim().starts_with("- ");
        parents.retain(|(outer, _)| *outer < indent);
        let within = parents.iter().map(|(_, name)| name.as_str()).collect::<Vec<_>>().join(".");
        match text.split_once(": ").or(text.strip_suffix(':').map(|name| (name, ""))) {
            None if is_item => settings.entry(within).or_default().push(text.to_owned()),
            None => panic!("{path}: {line}"),
            Some((name, value)) => {
                let path = if within.is_empty() { name.to_owned() } else { format!("{within}.{name}") };
                let items = value.trim().trim_matches(['[', ']']).split(", ").filter(|item| !item.is_empty());
                settings.entry(path).or_default().extend(items.map(str::to_owned));
                parents.push((indent, name.to_owned()));
            }
        }
    }
    settings
}

#[test]
fn the_configurations_of_the_collector_are_consistent() {
    for (file, destinations) in [
        ("integrations/collector.yaml", "exporters.otlp_grpc/causet.endpoint"),
        ("integrations/load-balancing.yaml", "exporters.load_balancing.resolver.static.hostnames"),
    ] {
        let settings = yaml(file);
        for kind in ["receivers", "exporters"] {
            let used = &settings[&format!("service.pipelines.traces.{kind}")];
            assert!(
                !used.is_empty() && used.iter().all(|name| settings.contains_key(&format!("{kind}.{name}"))),
                "{file}"
            );
        }
        assert!(settings[destinations].iter().all(|to| to.starts_with("causet") && to.ends_with(":4317")), "{file}");
    }
    assert_eq!(yaml("integrations/load-balancing.yaml")["exporters.load_balancing.routing_key"], ["traceID"]);
}

/// The arguments of causet in the Dockerfile, in the compose file, and in the unit for systemd.
fn commands() -> Vec<Vec<String>> {
    let read = |name: &str| std::fs::read_to_string(Path::new("integrations").join(name)).unwrap();
    let (docker, unit) = (read("Dockerfile"), read("causet-collect.service"));
    let after = |text: &str, before: &str| text.lines().find_map(|line| line.strip_prefix(before).map(str::to_owned));
    let mut compose = yaml("integrations/compose.yaml").remove("services.causet.command").unwrap();
    compose.iter_mut().for_each(|word| *word = word.trim_matches('"').to_owned());
    let unit = after(&unit, "ExecStart=/usr/local/bin/causet ").unwrap();
    vec![
        serde_json::from_str(&after(&docker, "CMD ").unwrap()).unwrap(),
        compose,
        unit.split(' ').map(str::to_owned).collect(),
    ]
}

#[test]
fn causet_accepts_the_commands() {
    let store = Desk::vacant("store");
    for mut words in commands() {
        if let Some(flag) = words.iter().position(|word| word == "--secret-file") {
            words[flag + 1] = super::token(&store);
        }
        let mut command = isolated(binary());
        let place = words.iter().position(|word| word == "--store").unwrap() + 1;
        command.args(&words[..place]).arg(&store).args(&words[place + 1..]);
        Collector::run(command).stop();
    }
}

#[test]
fn the_image_needs_a_token() {
    let image = &commands()[0];
    assert!(image.windows(2).any(|pair| pair == ["--secret-file", "/run/secrets/token"]), "{image:?}");
    assert!(!commands().concat().iter().any(|word| word == "--trusted-network"));
}

#[test]
fn the_services_know_each_other() {
    let compose = yaml("integrations/compose.yaml");
    let is_service = |name: &str| compose.contains_key(&format!("services.{name}"));
    let scraped = &yaml("integrations/prometheus.yaml")["scrape_configs.static_configs.targets"];
    let collector = yaml("integrations/collector.yaml");
    let sources = yaml("integrations/grafana/sources.yaml");
    let shown = sources["datasources.url"].iter().map(|url| url.trim_start_matches("http://").to_owned());
    let sent = collector.iter().filter(|(path, _)| path.starts_with("exporters.") && path.ends_with(".endpoint"));
    let addresses = scraped.iter().cloned().chain(shown).chain(sent.flat_map(|(_, to)| to.clone()));
    let names: Vec<String> = addresses.map(|address| address.split(':').next().unwrap().to_owned()).collect();
    assert!(names.len() == 5 && names.iter().all(|name| is_service(name)), "{names:?}");
    let mounted = compose.iter().filter(|(path, _)| path.ends_with(".volumes")).flat_map(|(_, volumes)| volumes);
    let files: Vec<&str> = mounted.filter_map(|volume| volume.trim_matches('"').split(':').next()).collect();
    let files = files.iter().filter(|name| name.starts_with("./"));
    assert!(files.clone().count() == 3 && files.clone().all(|name| Path::new("integrations").join(name).is_file()));
}

#[test]
fn the_compose_file_has_fixed_versions_and_shows_no_spans_without_the_token() {
    let compose = yaml("integrations/compose.yaml");
    let all = |end: &'static str| compose.iter().filter(move |(path, _)| path.ends_with(end));
    assert_eq!(all(".image").filter(|(_, image)| image[0].ends_with(|last: char| last.is_ascii_digit())).count(), 4);
    let published: Vec<&String> = all(".ports").map(|(path, _)| path).collect();
    assert_eq!(published, ["services.causet.ports", "services.collector.ports", "services.grafana.ports"]);
    assert!(all(".ports").flat_map(|(_, ports)| ports).all(|port| port.starts_with("\"127.0.0.1:")));
    let secret = &yaml("integrations/prometheus.yaml")["scrape_configs.authorization.credentials_file"][0];
    assert!(compose["services.causet.command"].windows(2).any(|pair| pair == ["--secret-file", secret]));
    assert!(compose["services.grafana.environment.GF_SECURITY_ADMIN_PASSWORD"][0].starts_with("${CAUSET_TOKEN:?"));
    assert!(!compose.keys().any(|path| path.contains("ANONYMOUS")));
}

#[test]
fn prometheus_and_grafana_watch_the_cluster_of_raft() {
    let compose = yaml("integrations/compose.raft.yaml");
    let mounted = |service: &str| {
        let volume = compose[&format!("services.{service}.volumes")][0].trim_matches('"');
        yaml(&format!("integrations/{}", volume.split_once(':').unwrap().0))
    };
    let has_flag =
        |service: &str, flag: &str| compose[&format!("services.{service}.command")].contains(&flag.to_owned());
    assert_eq!(mounted("grafana")["datasources.url"], ["http://prometheus:9090"]);

    let prometheus = mounted("prometheus");
    let secret = &prometheus["scrape_configs.authorization.credentials_file"][0];
    assert_eq!(compose["services.prometheus.secrets"], ["token"]);
    let targets = &prometheus["scrape_configs.static_configs.targets"];
    assert_eq!(targets.len(), 4);
    for (service, port) in targets.iter().map(|target| target.split_once(':').unwrap()) {
        let listens =
            if port == "4319" { format!("--allow-host={service}") } else { format!("--metrics=0.0.0.0:{port}") };
        assert!(has_flag(service, &listens) && has_flag(service, &format!("--secret-file={secret}")), "{service}");
    }

    let other = yaml("integrations/compose.yaml");
    for setting in ["services.prometheus.image", "services.grafana.image", "services.grafana.ports"] {
        assert_eq!(compose[setting], other[setting]);
    }
    assert!(compose["services.grafana.environment.GF_SECURITY_ADMIN_PASSWORD"][0].starts_with("${CAUSET_TOKEN:?"));
}

#[cfg(target_os = "linux")]
#[test]
fn systemd_accepts_the_unit() {
    let unit = std::fs::read_to_string("integrations/causet-collect.service").unwrap();
    let desk = Desk::new();
    let copy = desk.write("collect.service", unit.replace("/usr/local/bin/causet", binary().to_str().unwrap()));
    // Not every computer has systemd.
    if let Ok(output) = Command::new("systemd-analyze").arg("verify").arg(&copy).output() {
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success() && said.is_empty(), "{said}");
    } else {
        assert!(!crate::is_required("systemd"), "CAUSET_SERVERS has systemd, but it is not installed");
        crate::public_data::skipped("systemd-analyze is not installed");
    }
}
