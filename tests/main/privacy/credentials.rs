//! Credentials are redacted by their names and labels, and what only resembles one stays visible.

use crate::kit::secrets::leak;
use crate::kit::{Desk, attribute};
use crate::privacy::private_values::{all_reports, fingerprints};
use causet_report::statistics::mixed;
use causet_traces::private::{Privacy, omitting, without_secrets};
use serde_json::json;

/// In each, `§` is the credential.
const LABELLED: &[&str] = &[
    "refused: host=db user=app password=§ sslmode=require",
    "Server=db;Uid=app;Pwd=§",
    "PGPASSWORD=§ psql failed",
    "AWS_SECRET_ACCESS_KEY = §",
    "mysql --password § --host db",
    "login failed (password: §)",
    "{User:app Password:§}",
    "invalid API key: §.",
    "invalid token '§' for ann",
    r#"401 for {"user": "ann", "apiKey": "§", "retry": true}"#,
    r#"body "{\"client_secret\":\"§\"}""#,
    "{'auth': b'§'}",
    r#"{:password=>"§"}"#,
    r#"Login { token: Some("§") }"#,
    r#"{"credentials": {§}, "id": 7}"#,
    "map[Authorization:[§] Accept:[*/*]]",
    "Authorization: Basic §",
    "X-Auth-Token: §",
    "rejected Bearer §, try again",
    "Cookie: §",
    "Headers([('authorization', '§')])",
    "Incorrect API key provided: §",
    "sent client_secret%3D§",
    "<password>§</password>",
    "cut off at secret=\"§",
    "-----BEGIN RSA PRIVATE KEY-----§-----END RSA PRIVATE KEY-----",
];

#[test]
fn a_labelled_value_is_replaced_once() {
    for text in LABELLED {
        for value in ["hunter2", "eyJhbGciOi.J9x_y-z.Qk+/==", "pä$$;w&rd!"] {
            let privacy = Privacy::default();
            let shown = privacy.text(&text.replace('§', value));
            assert_eq!(shown, text.replace('§', "‹1›"), "{value}");
            assert_eq!(privacy.text(&shown), shown);
        }
    }

    for (text, shown) in [
        (r#"password="a \" b" ok"#, r#"password="‹1›" ok"#),
        ("password: swordfish was rejected", "password: ‹1› was rejected"),
        ("password=[a]b1 ok", "password=‹1› ok"),
        ("sent Bearer abcdef twice", "sent Bearer ‹1› twice"),
        ("Bearer token: abc123", "Bearer token: ‹1›"),
        ("the password is hunter22", "the password is ‹1›"),
        ("AUTH hunter22 failed", "AUTH ‹1› failed"),
        ("otp: 1234", "otp: ‹1›"),
        ("password = @dm1n!", "password = ‹1›"),
        ("password = @admin", "password = ‹1›"),
        ("password = correct.horse", "password = ‹1›"),
        ("secret = @dm1n!", "secret = ‹1›"),
        ("token = :9f3a", "token = ‹1›"),
        ("open app:p@ss@tcp(db:3306)/shop failed", "open ‹1›@tcp(db:3306)/shop failed"),
        ("Cookie: a=1; b=2 was sent", "Cookie: ‹1› was sent"),
        ("sent Basic YW5uOnB3MQ== twice", "sent Basic ‹1› twice"),
        ("token 3f9a8b7c6d5e4f3a2b1c has expired", "token ‹1› has expired"),
    ] {
        assert_eq!(Privacy::default().text(text), shown);
    }
    let url = Privacy::default().attribute("jdbc.url", "jdbc:sqlserver://db;password=hunter2", None);
    assert_eq!(url, "jdbc:sqlserver://db;password=‹1›");
}

/// In each, `§` is random, `¤` is 32 hexadecimal digits, and the credential is between `«` and `»`. All are model-labelled.
const SHAPED: &[&str] = &[
    "401 for «ghp_§»",
    "renewing «hvs.§» failed.",
    "line\\n«sk-proj-§_§»",
    "«AKIAZZZZFAKE2222FAKE»/20260301/s3",
    "rejected «key-¤» and",
    "/reset/«eyJhbGciOiJub25lIn0.e30.§»/confirm",
    "«FakeFakeFake00.atlasv1.§»",
    "https://api.telegram.org/bot«7012345678:AA§§§»/sendMessage",
    "https://hooks.slack.com/services/«T0/B0/§» gave 404",
    "https://chat.example/hooks/«¤»",
    "cut at postgres://«app:§»…, and more",
    "dial «app:§»@db:5432",
    "jdbc:oracle:thin:«app/§»@db:1521/shop",
    "'curl -s -u «deploy:§» https://ci' returned 22",
    "mysqldump -uroot -p«§» shop",
    "redis-cli -h db -a «§» ping",
    "['psql', '--password', '«§ §»']",
    r#"["docker","login","-p","«§»"]"#,
    "HELLO 3 AUTH default «§»",
    "CREATE USER app IDENTIFIED WITH sha2 BY '«§»' failed",
    "{User:app Pass:«§» Host:db}",
    r#"{"name":"DB_PASSWORD","value":"«§»"}"#,
    "login ann password «cWHGmjxoZP»",
    "-----BEGIN PGP PRIVATE KEY BLOCK-----«§»-----END",
    "signed with «§/§+§==».",
    "GET /api/reset/«§§»/form",
];

#[test]
fn a_credential_is_recognized_by_its_shape() {
    for form in SHAPED {
        let marked = form.replace('§', "Zq7Kx9Lm2Vb4Tn").replace('¤', &"0a".repeat(16));
        let (before, rest) = marked.split_once('«').unwrap();
        let (secret, after) = rest.split_once('»').unwrap();

        let privacy = Privacy::default();
        let shown = privacy.text(&[before, secret, after].concat());
        assert_eq!(shown, format!("{before}‹1›{after}"));
        assert_eq!(privacy.text(&shown), shown);
    }
}

#[test]
fn ids_and_names_that_look_random_stay() {
    for form in [
        "request id: §, If-Match: \"§\", W/\"2a-§\", x-amz-cf-id=§==",
        "sha512-§ of /users/§, pi_§ and chatcmpl-§",
        "OAuth2AuthorizedClientManagerImplV2 in S3V4AuthErrorRetryStrategyIT.getUserByIdAndOrgId",
        "_ZNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEE9_M_appendEPKcm",
        "a1b2c3d4e5f6g7h8i9j0k1l2m3n4o5p6.gr7.eu-west-1.eks.amazonaws.com and xapp-frontend-7d9f8b6c5-x2x4z",
        "0x52908400098527886E0F7030069857D2E4169EE7 01HZX3K9QW8R5T2V7B4N6M1PDC",
        "npm_config_cache sk_test_helpers sk-learn-model-server meta-llama/Llama-3.1-405B-Instruct-FP8",
        "mysql -h db -P 3306 -p shop",
        "jdbc:oracle:thin:@db:1521/shop",
        "docker run -u 1000:1000 -p 8080:80 nginx:1.27.0@sha256:0a1b",
        "git@github.com:22 mailto:ann@example.com http://web:8080 http://web:{port} file://C:\\Users",
        "the row is identified by its key; token JSONDecodeError; pass: 3, fail: 0",
    ] {
        let text = form.replace('§', "Zq7Kx9Lm2Vb4TnZq7Kx9Lm2Vb4Tn");
        assert_eq!(Privacy::default().text(&text), text);
    }

    let id = "Zq7Kx9Lm2Vb4TnZq7Kx9Lm2Vb4Tn";
    assert_eq!(Privacy::default().attribute("messaging.message.id", id, None), id);
}

#[test]
fn a_snapshot_masks_secrets_and_keeps_ids() {
    for name in
        ["GET http://api:{id}", "GET token:{id}", "POST /hooks/{id}", "GET /users/{id}/token", "login password=***"]
    {
        assert_eq!(without_secrets(name), name);
    }
    for (name, masked) in [("login password={id}", "login password=***"), ("GET /ghp_{id}", "GET /***")] {
        assert_eq!(without_secrets(name), masked);
    }
}

#[test]
fn nearly_all_random_words_are_recognized() {
    const BASE64: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    for (length, letters) in [(24, 62), (32, 62), (40, 64)] {
        let is_leaked = |seed: &u64| {
            let word = (0..length).map(|at| char::from(BASE64[mixed(seed * 100 + at) as usize % letters]));
            let shown = Privacy::default().text(&word.collect::<String>());
            2 * shown.len() as u64 > length
        };
        let leaked = (0..2000).filter(is_leaked).count();
        assert!(leaked <= 60, "{leaked} of 2000 with {length} characters");
    }
}

#[test]
fn prose_and_code_about_credentials_stay() {
    for text in [
        "password authentication failed for user \"app\"",
        "can't get token: connection refused",
        "get secret: not found",
        "the password is required, and the token was issued at 2026-01-02T10:00:00Z",
        r#"INSERT INTO s ("token", "owner") failed with Bearer realm="shop""#,
        "invalid token: expired",
        "Unexpected token '<' in JSON",
        "missing Bearer token; basic authentication is off",
        "auth: 3 of 7 calls to auth:8080 and vault-secrets:8200 failed",
        "POST /password: 500",
        "PasswordError: too short at token.py:73 in auth::token::check",
        "max_tokens=4096 token_count: 17 password= user=ann token_type=bearer expires_in=60",
        "SELECT a FROM s WHERE token = ? AND password = $1 AND session_id = s.id AND secret = %(secret)s",
        "token = fetch_token(user)",
        "WHERE token = @p1 AND secret = :secret_1",
        "GET /reset/<token> and SET session:42 and token:{id}",
    ] {
        assert_eq!(Privacy::default().text(text), text);
    }
}

#[test]
fn any_text_is_redacted_without_a_panic() {
    let pieces = [
        "password",
        "token",
        "Bearer",
        "cookie",
        "api",
        "key",
        "=",
        ":",
        " ",
        "; ",
        "\"",
        "'",
        "\\",
        "[",
        "}",
        "{",
        "<",
        ">",
        "</",
        "ä",
        "‹",
        "›",
        "--",
        "x1",
        "\n",
        "BEGIN PRIVATE KEY-----",
        "…",
        "://",
        "@",
        "/",
        "%2",
        "curl -u",
        "mysql -p",
        "IDENTIFIED BY",
        "jdbc:oracle:thin:",
        "pass:",
        "\",\"value\":",
        "ghp_Zq7Kx9Lm2Vb4Tn",
        "Zq7Kx9Lm2Vb4Tn",
    ];
    for seed in 0..20_000 {
        let text: String = (0..10).map(|at| pieces[mixed(seed * 10 + at) as usize % pieces.len()]).collect();
        let shown = Privacy::default().text(&format!("password=zqz1 {text}"));
        assert_eq!(leak(&shown), None);

        let masked = without_secrets(&format!("password=zqz1 {text}"));
        assert_eq!(leak(&masked), None);
        let cut = text.floor_char_boundary(text.len() / 2);
        assert!(omitting(&text, cut..cut, "").len() <= text.len());
    }
}

#[test]
fn names_of_credentials_are_private_and_their_descriptions_are_not() {
    // The defaults of Sentry, Elastic APM, Logfire and Rails, without their personal data; then names as programs write them.
    let private = "password passwd pwd mysql_pwd secret api_key apikey auth credentials privatekey private_key token session \
        csrftoken sessionid x_csrftoken set_cookie cookie authorization x_api_key aiohttp_session connect.sid csrf_token csrf \
        _csrf PHPSESSID _session user_session _xsrf XSRF-TOKEN jwt credit_card ssn salt otp cvv cvc \
        user.password DBPassword password2 password_hash oauth.refreshToken access_tokens aws.secret_access_key X-APIKey \
        credentials.github smtp.pass github_pat session.id sentry.dsn webhook.signature \
        process.environment_variable.HOME process.env env.DATABASE wsgi.environ \
        stripe.key OPENAI_KEY rpc.response.trailer.grant container.command_line job.argv";
    let public = "input_tokens max_tokens tokens.used token_count token.type time_to_first_token fencing_token has_password \
        secret.name password.length auth.method auth.user session.duration author tokenizer cache.key idempotency_key \
        messaging.rabbitmq.routing_key public_key bypass code.function env deployment.environment \
        deployment.environment.name environment.id";

    let privacy = Privacy::default();
    assert_eq!(private.split(' ').find(|name| !privacy.hides(name)), None);
    assert_eq!(public.split(' ').find(|name| !privacy.is_public(name)), None);
}

/// Requests of which the later ones fail with this error, in their status, their exception and their log.
fn failing(error: &str, first_failed: u64) -> String {
    let span = |number: u64| {
        let start = 1_700_000_000_000_000_000 + number * 1_000_000_000;
        let mut span = json!({
            "traceId": format!("{:032x}", number + 1),
            "spanId": format!("{:016x}", number + 1),
            "name": "POST /login",
            "kind": 2,
            "startTimeUnixNano": start.to_string(),
            "endTimeUnixNano": (start + 20_000_000).to_string(),
            "attributes": [attribute("user.password", "zqz"), attribute("input_tokens", "seventeen")],
        });
        if number >= first_failed {
            let exception = [attribute("exception.type", "Refused"), attribute("exception.message", error)];
            span["status"] = json!({"code": 2, "message": error});
            span["events"] = json!([{"name": "exception", "attributes": exception}, {"name": error}]);
        }
        span
    };
    let spans: Vec<_> = (0..80).map(span).collect();
    let resource = json!({"attributes": [attribute("service.name", "shop")]});
    json!({"resourceSpans": [{"resource": resource, "scopeSpans": [{"spans": spans}]}]}).to_string()
}

#[test]
fn no_report_has_a_credential_from_an_error_even_if_it_is_shortened() {
    // A root cause quotes both ends of the error, and the label is in the middle.
    let error = format!("refused {}password={} by the server", "again and ".repeat(8), "zqz1".repeat(15));
    let desk = Desk::new();
    desk.write("causet.toml", "[[expect]]\nthat = \"none(failed)\"\n");
    desk.write("base.json", failing(&error, 80));
    desk.write("head.json", failing(&error, 40));

    for verb in [
        "analyze head.json",
        "analyze head.json --trace-id 00000000000000000000000000000050",
        "diff base.json head.json",
        "gate head.json",
    ] {
        let (code, hidden) = all_reports(&desk, verb);
        assert_eq!(leak(&hidden), None, "{verb}");
        assert!(hidden.contains("refused again") && hidden.contains("seventeen"), "{verb}");

        let (shown_code, shown) = all_reports(&desk, &format!("{verb} --show-values"));
        assert!(shown.contains("password=zqz1"), "{verb}");
        assert_eq!((code, fingerprints(&hidden)), (shown_code, fingerprints(&shown)), "{verb}");
    }
}

#[test]
fn the_groups_of_a_query_have_no_credentials() {
    let exception =
        json!({"name": "exception", "attributes": [attribute("exception.message", "refused: password=zqz2")]});
    let span = json!({
        "traceId": "1".repeat(32), "spanId": "1".repeat(16), "name": "login", "startTimeUnixNano": "1", "endTimeUnixNano": "2",
        "attributes": [
            attribute("jwt", "zqz1"), attribute("url.full", "https://ann:zqz3@shop/?page=7"), attribute("http.request.body", "pears"),
        ],
        "events": [exception],
    });
    let desk = Desk::with(&[("t.jsonl", &json!({"resourceSpans": [{"scopeSpans": [{"spans": [span]}]}]}).to_string())]);

    let query = "query t.jsonl --by jwt,exception.message,url.full,http.request.body";
    for format in ["text", "json", "csv"] {
        let shown = desk.run(&format!("{query} --report {format}")).exits(0).prints("page=7").prints("pears").stdout;
        assert!(!shown.contains("zqz"), "{shown}");
    }
    desk.run(&format!("{query} --show-values")).prints("zqz1").prints("zqz2").prints("zqz3");
}
