//! The reader of statements: dialects, placeholders, parameters, and damaged text.

use super::{Span, search, store};
use causet_systems::node::Random;
use causet_traces::statements::{DatabaseSchema, Statements, replace_literals, shape, summary};

const PYTHON: &str = "db.statement.parameters";

/// A system, a statement, and an attribute with its parameters. In each, `k` is `o'k`.
const STYLES: &[[&str; 4]] = &[
    ["postgresql", "UPDATE t SET a = 1.5 WHERE k = 'o''k' -- it's", "none", ""],
    ["postgresql", r#"UPDATE "t" SET "a"="a"+$2 WHERE "t"."k"=$1"#, "db.postgresql.values", r#"["o'k","1"]"#],
    [
        "postgresql",
        "SELECT * FROM t WHERE j ? 'x' AND k = ANY(ARRAY[$1]) FOR NO KEY UPDATE OF t, u",
        "db.query.parameter.0",
        "o'k",
    ],
    [
        "postgresql",
        "SELECT a %% 2 FROM t WHERE d<%s AND UPPER(k::text) = UPPER(%s)",
        PYTHON,
        r#"(datetime.datetime(2026, 1, 2, tzinfo=<UTC>), "o'k")"#,
    ],
    [
        "postgresql",
        "DELETE FROM s.t WHERE t.k = %(pk_1)s::VARCHAR(9)",
        PYTHON,
        r#"{'x': Decimal('2.5'), 'pk_1': "o'k"}"#,
    ],
    [
        "postgresql",
        "INSERT INTO t (a, k) VALUES (%s, %s) RETURNING id",
        PYTHON,
        r#"[(1, "o'k"), (None, <K.A: "o'k">)]"#,
    ],
    ["postgresql", "WITH x AS (UPDATE t SET a = now() WHERE k = E'o\\'k' RETURNING *) SELECT * FROM x", "none", ""],
    [
        "postgresql",
        "DO $x$ BEGIN INSERT INTO t (k) VALUES ('o''k'); EXCEPTION WHEN others THEN NULL; END $x$",
        "none",
        "",
    ],
    ["mysql", "select * from `t` where a>=? and `k` = ? limit ? lock in share mode", PYTHON, r#"(1, "o'k", 1)"#],
    ["mysql", r#"INSERT IGNORE INTO t SET k = "o'k""#, "none", ""],
    ["mysql", r"INSERT INTO t (k) VALUES ('o\'k') ON DUPLICATE KEY UPDATE k = VALUES(k)", "none", ""],
    ["sqlite", "INSERT OR REPLACE INTO [t] (k, a) VALUES (?2, ?1)", PYTHON, r#"(b'\x00', "o'k")"#],
    ["sqlite", "UPDATE t SET a = -1 WHERE k=:name", "db.query.parameter.name", "o'k"],
    ["sqlite", "SELECT 'ü' FROM t\r\nWHERE @name = k", "db.query.parameter.@name", "o'k"],
];

#[test]
fn each_style_gives_the_same_value() {
    for &[system, text, key, parameters] in STYLES {
        let store = store(&[Span::statement(0, 0, system, text).with(key, parameters)]);
        assert_eq!(Statements::new(&store).column_value(store.span(0), "t.k").as_deref(), Some("o'k"), "{text}");
    }
}

#[test]
fn a_shape_has_names_and_no_values() {
    for [system, text, expected] in [
        [
            "",
            "SELECT a1\n  FROM t2 WHERE id = 17 AND name = 'Ann 3' AND x = $1",
            "SELECT a1 FROM t2 WHERE id = ? AND name = ? AND x = $1",
        ],
        ["", r#"WHERE "n"="u7" AND a = "t"."b""#, r#"WHERE "n"=? AND a = "t"."b""#],
        ["", "/* id 7 */ INSERT INTO t VALUES ($1, $2), ($3, $4)", "INSERT INTO t VALUES (?)"],
        ["", "WHERE a IN (%s,%s) AND f(%s) /* id 8 */", "WHERE a IN (?) AND f(%s)"],
        ["mongodb", r#"find {"name": {"$in": ["ann", "b\"ob"]}}"#, r#"find {"name": {"$in": [?, ?]}}"#],
    ] {
        assert_eq!(shape(text, system), expected);
    }
}

#[test]
fn no_prefix_of_a_statement_shows_a_literal() {
    let text =
        "DO $f$ BEGIN UPDATE t SET a = 'zz''zz', b = $$zz$$, c = E'z\\'z' /* zz */ WHERE d = 777.7e7; END $f$ -- zz";
    for text in [text, &text[13..]] {
        for prefix in (0..=text.len()).map(|end| &text[..end]) {
            let shown = shape(prefix, "postgresql") + &replace_literals(prefix, "postgresql", &mut |_| "x".to_owned());
            assert!(!shown.contains(['z', '7']), "{prefix}: {shown}");
        }
    }
}

#[test]
fn each_damaged_statement_is_counted() {
    let mut random = Random::new(1);
    let splice = |column: usize, random: &mut Random| {
        let [head, tail] = [(); 2].map(|()| random.pick(STYLES).unwrap()[column]);
        let head = head.chars().take(1 + random.below(80) as usize);
        head.chain(tail.chars().skip(random.below(80) as usize)).collect::<String>()
    };

    let mut texts: Vec<String> = (0..crate::sized(600, 3_000)).map(|_| splice(1, &mut random)).collect();
    for depth in [1_900, 30_000] {
        texts.extend(
            [" OR a = 1", " + 1", " AND (", " UNION SELECT 1", "::int"]
                .map(|link| format!("SELECT 1 FROM t WHERE a = 1{}", link.repeat(depth))),
        );
    }
    let spans = (0..).zip(&texts).map(|(at, text)| {
        let system =
            ["postgresql", "mysql", "sqlite", "redis", "mongodb"][if text.len() > 200 { 0 } else { at as usize % 5 }];
        Span::statement(at / 4, at % 4 * 2, system, text).with(PYTHON, &splice(3, &mut random))
    });
    assert_eq!(
        search(&[&spans.collect::<Vec<_>>()], Some(&DatabaseSchema::default())).1.statements,
        texts.len() as u64
    );
}

#[test]
fn a_summary_has_the_verb_and_the_outermost_table() {
    for (text, expected) in [
        (r#"/* from me */ select extract(year from born) from "app"."Users" where a = 'cut"#, "SELECT app.Users"),
        ("SELECT count(*) FROM (SELECT 1 FROM orders) AS o", "SELECT orders"),
        ("INSERT INTO items(a) SELECT a FROM carts", "INSERT items"),
        ("COPY t FROM 'secret'", "COPY"),
    ] {
        assert_eq!(summary(text, "postgresql").as_deref(), Some(expected));
    }
}

#[test]
fn nesting_that_takes_exponential_time_is_not_parsed() {
    let unparsed = |expression: &str| {
        let text = format!("DELETE FROM t WHERE {expression}");
        search(&[&[Span::statement(0, 1, "postgresql", &text)]], None).1.unparsed_writes
    };
    for level in ["f(", "INTERVAL ", "ARRAY[", "NOT (", "CAST("] {
        let expression = level.repeat(40) + ",";
        assert_eq!(unparsed(&expression), 1, "{level}");
    }
    assert_eq!(unparsed(&format!("{}f(g(h(b))){}", "a AND (".repeat(15), ")".repeat(15))), 0);
}

#[test]
fn a_dialects_own_syntax_requires_the_same_conditions_as_the_standard() {
    let required = |system: &str, text: &str| {
        let store = store(&[Span::statement(0, 0, system, text)]);
        let mut reader = Statements::new(&store);
        let template = reader.read(store.span(0)).unwrap().template;
        format!("{:?}", reader.required_conditions(store.span(0), &template).unwrap())
    };
    let upsert = "INSERT INTO t (k) VALUES (1) ON CONFLICT (k)";

    for [system, own, standard, other] in [
        ["sqlite", "DELETE FROM t WHERE k IS NOT 1", "DELETE FROM t WHERE k <> 1", "DELETE FROM t WHERE k = 1"],
        [
            "postgresql",
            "SELECT 1 FROM t JOIN u USING (k) AS j",
            "SELECT 1 FROM t JOIN u USING (k)",
            "SELECT 1 FROM t JOIN u USING (a)",
        ],
        [
            "sqlite",
            &format!("{upsert} WHERE b = 1 DO UPDATE SET a = 2"),
            &format!("{upsert} DO UPDATE SET a = 2"),
            &format!("{upsert} DO NOTHING"),
        ],
    ] {
        assert_eq!(required(system, own), required(system, standard), "{own}");
        assert_ne!(required(system, own), required(system, other), "{own}");
    }
}

#[test]
fn each_row_of_a_long_insert_keeps_its_values() {
    let rows: Vec<String> = (0..5_001).map(|row| format!("({row}, 'ä, ''{row}', now())")).collect();
    let text = format!(
        "INSERT INTO t (k, a, at) VALUES {} ON CONFLICT (k) WHERE b = 1 DO UPDATE SET a = excluded.a, b = 7",
        rows.join(", ")
    );
    let store = store(&[Span::statement(0, 0, "postgresql", &text)]);
    let statement = Statements::new(&store).read(store.span(0)).unwrap();

    assert_eq!(statement.template.table_uses().count(), rows.len());
    for (row, used) in statement.template.table_uses().enumerate() {
        let values = ["a", "b"].map(|column| used.assigned(column).unwrap().text(&statement.executions[0]).unwrap());
        assert_eq!(values, [&format!("ä, '{row}"), "7"]);
    }
}
