//! Another spelling of the host, style of id or layout of a Redis pipeline changes no verdict.

use crate::kit::{CLIENT, Desk, Draws, MS, Random, SERVER, Sketch, attributes};
use serde_json::{Value, json};

const HOST_KEYS: [&str; 6] = ["host.name", "hostname", "host.id", "k8s.node.name", "host.ip", "ip"];
const COMPARISONS: [&str; 2] = ["diff base.jsonl", "analyze --reference base.jsonl"];
const DIGITS: &str = "0123456789";
const HEX: &str = "0123456789abcdef";
const BASE62: &str = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

/// A pattern, and the alphabet of each `#` in it: a number, a UUID, an ObjectId, a ULID, a CUID, a KSUID, a Stripe id and a
/// booking code.
const ID_STYLES: [(&str, &str); 8] = [
    ("#######", DIGITS),
    ("########-####-4###-a###-############", HEX),
    ("########################", HEX),
    ("01J#######################", "0123456789ABCDEFGHJKMNPQRSTVWXYZ"),
    ("c########################", "0123456789abcdefghijklmnopqrstuvwxyz"),
    ("2##########################", BASE62),
    ("cus_##############", BASE62),
    ("######", "23456789ABCDEFGHJKLMNPQRSTUVWXYZ"),
];

/// A line of OTLP/JSON with one field of its resource group replaced.
fn line_with(span: &Sketch, pointer: &str, value: Value) -> String {
    let mut line: Value = serde_json::from_str(&span.line()).unwrap();
    *line["resourceSpans"][0].pointer_mut(pointer).unwrap() = value;
    format!("{line}\n")
}

pub(crate) fn on_host(spans: &[Sketch], key: &str, host: &str) -> String {
    let resource = |span: &Sketch| attributes(&[("service.name", json!(span.service)), (key, json!(host))]);
    spans.iter().map(|span| line_with(span, "/resource/attributes", resource(span))).collect()
}

/// A request that sends two texts to Redis, 20 ms apart.
fn request(id: u64, service: &'static str, start: u64, texts: [&str; 2]) -> Vec<Sketch> {
    let root = Sketch::new(id, "POST /buy", start, start + 50 * MS).of(service, SERVER);
    let mut spans = vec![root.clone()];
    for (number, text) in (1..).zip(texts) {
        let sent = start + number * 20 * MS;
        let call = Sketch::new(id + number, "query", sent, sent + 2 * MS).below(&root).of(service, CLIENT);
        spans.push(call.with("db.system", "redis").with("server.address", "db").with("db.statement", text));
    }
    spans
}

#[test]
fn a_race_is_certain_only_on_one_machine_however_it_is_named() {
    let desk = Desk::new();
    let mut random = Random::new(1);
    for key in HOST_KEYS {
        for service in ["shop", "admin"] {
            for (host, code) in [("10.0.0.1", 1), ("10.0.0.2", 3)] {
                let texts = ["GET stock:1", "SET stock:1 4"];
                let first = request(10, "shop", 137, texts);
                let second = request(20, service, random.between(4 * MS, 12 * MS), texts);

                let other_key = random.choose(&HOST_KEYS);
                desk.write("spans.jsonl", on_host(&first, key, "10.0.0.1") + &on_host(&second, other_key, host));
                desk.run("races spans.jsonl").assert_exit(&[code], (key, other_key, service, host));
            }
        }
    }
}

#[test]
fn skew_between_replicas_is_found_however_their_hosts_are_named() {
    let desk = Desk::new();
    let mut random = Random::new(2);
    for key in HOST_KEYS {
        let skew = random.between(200 * MS, 900 * MS);
        let call = Sketch::new(1, "GET", skew, skew + 5 * MS).of("shop", CLIENT);
        let handler = Sketch::new(2, "GET /", MS, 2 * MS).below(&call).of("shop", SERVER);

        desk.write("spans.jsonl", on_host(&[call], key, "10.0.0.1") + &on_host(&[handler], key, "10.0.0.2"));
        desk.run("analyze spans.jsonl --fail-on medium").exits(1).says("the clock of 10.0.0.2");
    }
}

/// A request for each name that takes about this long, and as many for a route that is always fast.
fn traffic(names: &[String], duration: u64) -> String {
    let mut lines = String::new();
    for (number, name) in (1..).zip(names) {
        let start = number * 1000 * MS;
        let jitter = number % 7 * 1001;
        let span = Sketch::new(2 * number, "", start, start + duration + jitter).of("shop", SERVER);
        lines += &line_with(&span, "/scopeSpans/0/spans/0/name", json!(name));
        lines += &Sketch::new(2 * number + 1, "GET /", start, start + 5 * MS + jitter).of("shop", SERVER).line();
    }
    lines
}

fn random_id(random: &mut Random, pattern: &str, alphabet: &str) -> String {
    pattern
        .bytes()
        .map(|byte| char::from(if byte == b'#' { random.choose(alphabet.as_bytes()) } else { byte }))
        .collect()
}

#[test]
fn a_slower_route_fails_with_any_style_of_id() {
    let desk = Desk::new();
    let mut random = Random::new(3);
    for (pattern, alphabet) in ID_STYLES {
        for (file, duration) in [("base.jsonl", 5 * MS), ("same.jsonl", 5 * MS), ("slow.jsonl", 300 * MS)] {
            let names = (0..60).map(|_| format!("GET /orders/{}/items", random_id(&mut random, pattern, alphabet)));
            desk.write(file, traffic(&names.collect::<Vec<_>>(), duration));
        }

        for command in COMPARISONS {
            desk.run(&format!("{command} same.jsonl --fail-on medium")).assert_exit(&[0], (command, pattern));
            desk.run(&format!("{command} slow.jsonl --fail-on medium")).exits(1).says("GET /orders/{id}/items");
        }
    }
}

#[test]
fn a_few_long_ids_suffice() {
    let desk = Desk::new();
    let mut random = Random::new(4);
    for (pattern, alphabet) in &ID_STYLES[1..5] {
        for (file, duration) in [("base.jsonl", 5 * MS), ("slow.jsonl", 300 * MS)] {
            let name = format!("GET /orders/{}", random_id(&mut random, pattern, alphabet));
            desk.write(file, traffic(&vec![name; 30], duration));
        }
        desk.run("diff base.jsonl slow.jsonl --fail-on medium").exits(1).says("GET /orders/{id}");
    }
}

/// Names for 21 requests to one route, which take turns with so many ids.
fn names_with_few_ids(random: &mut Random, pattern: &str, alphabet: &str, count: usize) -> Vec<String> {
    let names = Vec::from_iter((0..count).map(|_| format!("GET /orders/{}", random_id(random, pattern, alphabet))));
    names.into_iter().cycle().take(21).collect()
}

#[test]
#[ignore = "slow"]
fn a_slower_route_with_few_ids_of_any_style_does_not_pass() {
    let desk = Desk::new();
    let mut random = Random::new(5);
    let base36 = BASE62[..36].to_lowercase();
    let nano_id = format!("{BASE62}-_");
    let short = [base36.as_str(), BASE62, nano_id.as_str()]
        .map(|alphabet| [("########", alphabet), ("############", alphabet)]);

    for (pattern, alphabet) in short.into_iter().flatten().chain(ID_STYLES) {
        for count in [1, 3, 7] {
            let [old, new] = [(); 2].map(|()| names_with_few_ids(&mut random, pattern, alphabet, count));
            desk.write("base.jsonl", traffic(&old, 5 * MS));

            for names in [&old, &new] {
                desk.write("slow.jsonl", traffic(names, 300 * MS));
                desk.run("diff base.jsonl slow.jsonl --fail-on medium").assert_exit(&[1, 3], (&old, names));

                // `analyze` does not fail on a new call, so it may skip ids that read like words.
                let ran = desk.run("analyze --reference base.jsonl slow.jsonl --fail-on medium");
                let verdict = ran.stdout.lines().last().unwrap();
                let names_skipped_route = verdict.contains("only in the head (shop `GET /orders/");
                ran.assert_exit(if names_skipped_route { &[0, 1, 3] } else { &[1, 3] }, (&old, names));
            }
        }
    }
}

#[test]
fn segments_are_ids_if_they_look_generated_and_do_not_recur() {
    let desk = Desk::new();
    let write = |file: &str, segments: &str, calls: usize, duration: u64| {
        let names = segments.split(' ').flat_map(|segment| vec![format!("GET /orders/{segment}"); calls]);
        desk.write(file, traffic(&names.collect::<Vec<_>>(), duration));
    };

    let recurring = "k3xq9mzt p7wd2hav zr4nbq8e ab3cdxfg u5tt1koy";
    for (old, new, calls, exit_if_slower) in [
        ("k3xq9mzt", "ab3cdxfg", 30, 1),
        ("k3xq9mzt p7wd2hav zr4nbq8e", "ab3cdxfg u5tt1koy QxTrWbZk", 5, 1),
        ("1041 2210 3977 4502 5318", "6120 7733 8054 9461 1888", 5, 1),
        ("1234 5821 9034", "3409 6650 7712", 20, 1),
        ("1 2", "3 4", 20, 1),
        ("Qm7Lw2Rt x9KpB4nV z5YtH8cD", "p2WnX7dK R4vYb9Ls z5YtH8cD", 20, 1),
        ("K7QX2M KQMZBA", "B3CD9F WUHAPE", 20, 1),
        (recurring, recurring, 3, 3),
        ("vu32ym kn80uz", "0swzz5 kq7wyz", 5, 1),
        ("kqmzbade", "xwplzqna", 30, 1),
        ("1041", "1187", 30, 1),
        ("user-98", "user-104", 30, 1),
        ("k3xq9mzt", "p7wd2havq", 30, 1),
        ("1041", "1041 1187", 30, 1),
        ("k3xq9mzt p7wd2hav", "k3xq9mzt", 30, 1),
        ("11 12 13 14 15", "11 12 13 14 15", 3, 3),
        ("checkout overview GetUserV2", "download invoices GetCartV2", 5, 0),
    ] {
        write("base.jsonl", old, calls, 5 * MS);
        for (duration, exit) in [(5 * MS, 0), (300 * MS, exit_if_slower)] {
            write("head.jsonl", new, calls, duration);
            for command in COMPARISONS {
                let ran = desk.run(&format!("{command} head.jsonl --fail-on medium"));
                ran.assert_exit(&[exit], (command, old, new, duration));
            }
        }
    }
}

#[test]
fn an_unchanged_route_with_few_ids_of_any_style_passes() {
    let desk = Desk::new();
    let mut random = Random::new(6);
    let short = [("##", DIGITS), ("####", DIGITS), ("########", HEX), ("########", BASE62)];

    for (pattern, alphabet) in short.into_iter().chain(ID_STYLES) {
        let [old, new] = [(); 2].map(|()| names_with_few_ids(&mut random, pattern, alphabet, 3));
        desk.write("base.jsonl", traffic(&[&old[..]; 3].concat(), 5 * MS));
        desk.write("head.jsonl", traffic(&[&new[..]; 3].concat(), 5 * MS));
        for command in COMPARISONS {
            desk.run(&format!("{command} head.jsonl --fail-on medium")).assert_exit(&[0], (command, &old, &new));
        }
    }
}

#[test]
#[ignore = "slow"]
fn each_style_of_id_gets_the_verdict_of_uuids() {
    let desk = Desk::new();
    let mut random = Random::new(8);
    // A short id with few digits may be a word, so the booking code is left out.
    let short = [("1####", DIGITS), ("ORD-####", DIGITS), ("a#######", HEX)];

    // The ids of each side, by their number: replaced, partly replaced, added and dropped.
    for [old, new] in [[0..1, 1..2], [0..2, 1..4], [0..1, 0..2], [0..3, 0..1]] {
        for (pattern, alphabet) in short.into_iter().chain(ID_STYLES.into_iter().take(7)) {
            let ids = [(); 4].map(|()| random_id(&mut random, pattern, alphabet));
            let names =
                |ids: &[String]| Vec::from_iter(ids.iter().cycle().take(60).map(|id| format!("GET /orders/{id}")));
            desk.write("base.jsonl", traffic(&names(&ids[old.clone()]), 5 * MS));

            for (duration, exit) in [(5 * MS, 0), (300 * MS, 1)] {
                desk.write("head.jsonl", traffic(&names(&ids[new.clone()]), duration));
                desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[exit], (&ids, &old, &new));
            }
        }
    }
}

#[test]
fn many_names_are_one_route_even_if_they_are_words() {
    let desk = Desk::new();
    let words = ["red", "green", "blue", "amber", "silver", "golden", "teal", "violet"];
    let slugs = |nouns: [&str; 5]| {
        Vec::from_iter(nouns.iter().flat_map(|noun| words.map(|it| format!("GET /posts/{it}-{noun}"))))
    };
    let old = slugs(["cat", "otter", "horse", "lion", "eagle"]);
    desk.write("base.jsonl", traffic(&old, 5 * MS));

    for names in [slugs(["tree", "river", "stone", "cloud", "forest"]), old] {
        for (duration, exit) in [(5 * MS, 0), (300 * MS, 1)] {
            desk.write("head.jsonl", traffic(&names, duration));
            for command in COMPARISONS {
                desk.run(&format!("{command} head.jsonl --fail-on medium")).assert_exit(&[exit], (command, &names[0]));
            }
        }
    }
}

#[test]
fn a_slower_route_with_several_names_of_any_form_does_not_pass() {
    let desk = Desk::new();
    let users = "ann bob carol dave erin frank grace heidi ivan judy mike nora olga peter rita sam".split(' ');
    let names = Vec::from_iter(users.flat_map(|user| vec![format!("GET /users/{user}@example.com"); 2]));
    let (old, new) = names.split_at(names.len() / 2);
    desk.write("base.jsonl", traffic(old, 5 * MS));

    for names in [old, new] {
        for (duration, exit) in [(5 * MS, 0), (300 * MS, 3)] {
            desk.write("head.jsonl", traffic(names, duration));
            for command in COMPARISONS {
                desk.run(&format!("{command} head.jsonl --fail-on medium")).assert_exit(&[exit], (command, &names[0]));
            }
        }
    }
}

#[test]
fn a_regenerated_id_exposes_no_value_of_a_statement() {
    let desk = Desk::new();

    // Only a comparison takes such short segments for ids, so redaction does not know their template.
    for key in ["note", "db.statement"] {
        for (file, ids, duration) in
            [("base.jsonl", ["k3x9", "m4z1"], 5 * MS), ("head.jsonl", ["p7w2", "q8v3"], 300 * MS)]
        {
            let statements = ids.map(|id| &*format!("AUTH janedoe/{id}").leak());
            let calls = (1..60).zip(statements.into_iter().cycle()).map(|(id, statement)| {
                let call =
                    Sketch::new(id, statement, id * 1000 * MS, id * 1000 * MS + duration + id).of("shop", CLIENT);
                call.with("db.system", "redis").with(key, statement).line()
            });
            desk.write(file, calls.collect::<String>());
        }

        for command in COMPARISONS {
            let report = desk.run(&format!("{command} head.jsonl -v")).says("AUTH").stdout;
            match key {
                "note" => assert!(report.contains("janedoe/{id}"), "{report}"),
                _ => assert!(!report.contains("janedoe"), "{report}"),
            }
        }
    }
}

#[test]
fn a_new_or_renamed_route_is_no_id() {
    let desk = Desk::new();
    let calls = |paths: &str| Vec::from_iter(paths.split(' ').flat_map(|path| vec![format!("GET /api/{path}"); 90]));

    for (old, new) in [
        ("v1/jobs", "v2/jobs"),
        ("v1beta1/jobs", "v1beta2/jobs"),
        ("orders/1041", "basket/1187"),
        ("shards/1", "shards/1 shards/2"),
        ("sha256", "sha256 sha512"),
        ("checkout", "checkout k3xq9mzt"),
        ("checkout k3xq9mzt", "download p7wd2hav"),
        ("v1/orders/{id} v2/orders/{id}", "v2/orders/{id}"),
        ("v1/orders/1041", "v2/orders/1187"),
        ("v1 v2", "v3"),
        ("{id} GetHTTP2Stats", "{id}"),
        ("v1beta1", "v1"),
        ("v1alpha1 v1beta1", "v1beta1"),
        ("2fa mfa", "mfa"),
        ("s3sync oauth2", "oauth2"),
        ("k3xq9mzt sha256sums", "p7wd2hav"),
        ("2023-10-01 2024-01-01", "2024-01-01"),
    ] {
        desk.write("base.jsonl", traffic(&calls(old), 5 * MS));
        desk.write("head.jsonl", traffic(&calls(new), 5 * MS));
        desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[1], (old, new));
    }

    // A word that replaces another may also be the name of a user.
    for (old, new) in [("checkout", "download"), ("xlsx", "pptx"), ("wyszukiwanie", "przyszlych")] {
        desk.write("base.jsonl", traffic(&calls(old), 5 * MS));
        desk.write("head.jsonl", traffic(&calls(new), 5 * MS));
        desk.run("diff base.jsonl head.jsonl --fail-on medium").assert_exit(&[3], (old, new));
    }
}

#[test]
fn regenerated_ids_hide_no_change_of_another_name() {
    let desk = Desk::new();
    let calls = |segments: &str| {
        Vec::from_iter(segments.split(' ').flat_map(|segment| vec![format!("GET /orders/{segment}"); 30]))
    };
    desk.write("base.jsonl", traffic(&calls("17 18 19 7"), 5 * MS));

    // Among all calls of the route, the slow ones would not move the median.
    let requests = |slow_from: usize, segments: &str| {
        let [fast, slow] = [5 * MS, 300 * MS].map(|duration| traffic(&calls(segments), duration));
        let lines = fast.lines().take(2 * slow_from).chain(slow.lines().skip(2 * slow_from));
        lines.flat_map(|line| [line, "\n"]).collect::<String>()
    };
    desk.write("head.jsonl", requests(90, "27 28 29 7"));
    for command in COMPARISONS {
        desk.run(&format!("{command} head.jsonl --fail-on medium")).exits(1).says("GET /orders/7");
    }

    desk.write("base.jsonl", traffic(&calls("1041 1042 1043 7"), 5 * MS));
    desk.write("head.jsonl", requests(120, "1041 1042 1043 1187 7"));
    desk.run("analyze --reference base.jsonl head.jsonl --fail-on medium").exits(1).says("GET /orders/7");

    desk.write("base.jsonl", traffic(&calls("k3xq9mzt p7wd2hav"), 5 * MS));
    desk.write("head.jsonl", traffic(&calls("ab3cdxfg u5tt1koy checkout"), 5 * MS));
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1).says("`GET /orders/checkout` (new)");
    desk.run("diff head.jsonl base.jsonl --fail-on medium").exits(1).says("`GET /orders/checkout` (vanished)");

    let ulids = "01J8ZQ4K7M2X9T5V3B6N1R0WEC 01J8ZR6P3D8H2F7G4S9A5Y1KTM";
    desk.write("base.jsonl", traffic(&calls(ulids), 5 * MS));
    desk.write("head.jsonl", traffic(&calls(&format!("{ulids} s3sync")), 5 * MS));
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1).says("`GET /orders/s3sync` (new)");

    desk.write("base.jsonl", traffic(&calls("200"), 5 * MS));
    desk.write("head.jsonl", traffic(&calls("500"), 5 * MS));
    desk.run("diff base.jsonl head.jsonl --fail-on medium").exits(1);

    desk.write("base.jsonl", traffic(&calls("17 18 19 {id}"), 5 * MS));
    desk.write("head.jsonl", requests(90, "27 28 29 {id}"));
    desk.run("analyze --reference base.jsonl head.jsonl --fail-on medium").exits(1);
}

#[test]
fn new_numbers_do_not_split_a_route_with_many_random_ids() {
    let desk = Desk::new();
    let mut random = Random::new(7);
    let users = Vec::from_iter((0..12).map(|_| random_id(&mut random, "01J#######################", HEX)));
    let names = |orders: [u32; 2]| {
        Vec::from_iter(users.iter().flat_map(|user| orders.map(|order| format!("GET /users/{user}x/orders/{order}"))))
    };

    desk.write("base.jsonl", traffic(&names([1, 2]), 5 * MS));
    desk.write("head.jsonl", traffic(&names([3, 4]), 300 * MS));
    for command in COMPARISONS {
        desk.run(&format!("{command} head.jsonl --fail-on medium")).exits(1).says("GET /users/{id}/orders/{id}");
    }
}

#[test]
fn words_and_constants_are_not_taken_for_ids() {
    let nouns = ["User", "Order", "Cart", "Item", "Price", "Stock", "Invoice", "Coupon", "Review"];
    let mut kept = nouns.map(|noun| format!("shop.Api/Get{noun}ByIdAndNameV2")).to_vec();
    kept.push("GET /orders/export2024".to_owned());
    let numbered = (100..110).flat_map(|id| [format!("GET /orders/{id}"), format!("GET /K7QX2M/{id}")]);

    let desk = Desk::new();
    desk.write("spans.jsonl", traffic(&numbered.chain(kept.clone()).collect::<Vec<_>>(), 5 * MS));
    let report = desk.run("analyze spans.jsonl --report json --limit 0").says("/orders/{id}").says("/K7QX2M/{id}");
    for name in kept {
        assert!(report.stdout.contains(&name), "{name}");
    }
}

#[test]
fn a_command_means_the_same_anywhere_in_a_pipeline() {
    let desk = Desk::new();
    for (commands, code) in [
        (["GET stock:1", "SET stock:1 4"], 1),
        (["ZREVRANGE board:1 0 9", "ZRANK board:1 ann"], 0),
        (["ZREVRANGE board:1 0 9", "ZREM board:1 ann"], 3),
        (["JSON.GET cart:1", "JSON.SET cart:1 $ 4"], 3),
    ] {
        for (layout, size) in [("_", 1), ("TTL seen; _", 2), ("TTL seen\n_", 2), ("_; TTL seen", 2)] {
            let [first, second] = commands.map(|command| layout.replace('_', command));
            let requests = [10, 18].into_iter().flat_map(|id| request(id, "shop", id * MS + 137, [&first, &second]));
            desk.record(&requests.map(|span| span.with("db.operation.batch.size", size)).collect::<Vec<_>>());
            desk.run("races spans.jsonl").assert_exit(&[code], (commands, layout));
        }
    }
}
