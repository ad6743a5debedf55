//! The tables of a MySQL database, and their rows as text.
//!
//! The *image* of a row has each value in hexadecimal, or `-` for NULL, with commas between them. So it does not depend on the
//! character set or the time zone of the session that has written it.
//!
//! The server makes NULL of a text that is longer than `max_allowed_packet`. So an image has only the digest of a *large* value, and
//! the value itself goes into a table of ours.

use crate::database::{Heartbeats, Session, Verb, damaged_log};
use crate::error::Result;
use crate::rows::{Catalog, Column, ColumnId, Row, Table, TableId, ValueKind};

/// Begins the text of a large value, before its digest.
const DIGEST_MARK: &str = "causet-sha256:";
/// A byte of latin1 may be three of UTF-8, and so six digits. The rest is room for the short columns.
const IMAGE_BYTES_PER_BYTE: i64 = 8;

/// Where the large values of a running log go.
pub(super) struct LargeValues {
    /// With the name of our database.
    pub table: String,
    pub max_image_bytes: i64,
}

/// How the value of a column becomes text without loss.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Encoding {
    /// Integers, decimals and doubles.
    Number,
    /// The text of a FLOAT has only six digits.
    Float,
    Bits,
    /// As seconds since 1970, because its text depends on the time zone.
    Timestamp,
    /// In hexadecimal.
    Bytes,
    Text,
    /// The types from here on may be large.
    Blob,
    LongText,
    /// That of MySQL, which takes no bytes.
    Json,
}

impl Encoding {
    fn of(data_type: &str) -> Self {
        let data_type = data_type.to_ascii_lowercase();
        let has_bytes = ["blob", "point", "linestring", "polygon", "geometry", "collection", "vector"];
        match data_type.as_str() {
            "tinyint" | "smallint" | "mediumint" | "int" | "bigint" | "decimal" | "double" | "year" => Self::Number,
            "float" => Self::Float,
            "bit" => Self::Bits,
            "timestamp" => Self::Timestamp,
            "binary" | "varbinary" => Self::Bytes,
            "json" => Self::Json,
            name if has_bytes.iter().any(|ending| name.ends_with(ending)) => Self::Blob,
            name if name.ends_with("text") => Self::LongText,
            _ => Self::Text,
        }
    }

    /// An expression for the text of a column.
    fn text_of(self, column: &str) -> String {
        match self {
            Self::Number | Self::Text | Self::LongText | Self::Json => column.to_owned(),
            Self::Float => format!("{column} + 0e0"),
            Self::Bits => format!("CAST({column} AS UNSIGNED)"),
            Self::Timestamp => format!("UNIX_TIMESTAMP({column})"),
            Self::Bytes | Self::Blob => format!("HEX({column})"),
        }
    }

    fn may_be_large(self) -> bool {
        matches!(self, Self::Blob | Self::LongText | Self::Json)
    }

    /// An expression for the value that has this text. The session's time zone is UTC.
    fn value_of(self, text: &str) -> String {
        let is_number = !text.is_empty() && text.bytes().all(|byte| b"0123456789.eE+-".contains(&byte));
        match self {
            Self::Number | Self::Float | Self::Bits if is_number => text.to_owned(),
            Self::Timestamp if text.parse() == Ok(0.0) => "0".to_owned(),
            Self::Timestamp if is_number => format!("FROM_UNIXTIME({text})"),
            Self::Bytes | Self::Blob => format!("UNHEX({})", literal(text)),
            _ => literal(text),
        }
    }
}

/// A text in SQL, whatever the SQL mode says about backslashes and quotes.
pub(super) fn literal(text: &str) -> String {
    format!("_utf8mb4 x'{}'", hex::encode(text))
}

pub(super) fn identifier(name: &str) -> String {
    format!("`{}`", name.replace('`', "``"))
}

pub(super) fn image(row: &Row) -> String {
    let fields = row.values.iter().map(|value| value.as_ref().map_or_else(|| "-".to_owned(), hex::encode_upper));
    fields.collect::<Vec<_>>().join(",")
}

/// A foreign key by which a change of `parent` changes rows of `child`.
pub(super) struct Cascade {
    pub parent: ColumnId,
    pub child: TableId,
}

#[derive(Default)]
pub(super) struct Schema {
    /// Without generated columns, which follow from the others.
    pub catalog: Catalog,
    /// By table and column.
    encodings: Vec<Vec<Encoding>>,
    pub cascades: Vec<Cascade>,
    /// Without it, images are those of 0.1.4, which the restore of its logs needs.
    pub large_values: Option<LargeValues>,
}

impl Schema {
    pub(super) fn read(session: &mut Session) -> Result<Self> {
        let mut schema = Self::default();
        let tables = session.values(
            "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = DATABASE() AND TABLE_TYPE = 'BASE TABLE'",
        )?;
        let mut columns: Vec<[String; 5]> = session.records(
            "SELECT TABLE_NAME, COLUMN_NAME, DATA_TYPE, COLUMN_KEY, EXTRA FROM information_schema.COLUMNS
            WHERE TABLE_SCHEMA = DATABASE() AND COALESCE(GENERATION_EXPRESSION, '') = ''
            ORDER BY CAST(TABLE_NAME AS BINARY), ORDINAL_POSITION",
        )?;
        columns.retain(|[table, ..]| tables.contains(table));

        for columns in columns.chunk_by(|one, next| one[0] == next[0]) {
            let encodings: Vec<Encoding> =
                columns.iter().map(|[_, _, data_type, ..]| Encoding::of(data_type)).collect();
            let column = |([_, name, _, key, extra], encoding): (&[String; 5], &Encoding)| Column {
                name: name.clone(),
                kind: match encoding {
                    Encoding::Number | Encoding::Float | Encoding::Bits => ValueKind::Number,
                    _ => ValueKind::Other,
                },
                is_key: key == "PRI",
                is_serial: extra.contains("auto_increment"),
                references: None,
            };
            let name = columns[0][0].clone();
            schema.catalog.tables.push(Table { name, columns: columns.iter().zip(&encodings).map(column).collect() });
            schema.encodings.push(encodings);
        }

        schema.read_foreign_keys(session)?;
        Ok(schema)
    }

    fn read_foreign_keys(&mut self, session: &mut Session) -> Result<()> {
        let keys = session.records(
            "SELECT used.TABLE_NAME, COLUMN_NAME, used.REFERENCED_TABLE_NAME, REFERENCED_COLUMN_NAME,
                UPDATE_RULE IN ('CASCADE', 'SET NULL') OR DELETE_RULE IN ('CASCADE', 'SET NULL')
            FROM information_schema.KEY_COLUMN_USAGE AS used
            JOIN information_schema.REFERENTIAL_CONSTRAINTS AS rules
                ON rules.CONSTRAINT_NAME = used.CONSTRAINT_NAME AND rules.TABLE_NAME = used.TABLE_NAME
            WHERE used.TABLE_SCHEMA = DATABASE() AND rules.CONSTRAINT_SCHEMA = DATABASE()
                AND REFERENCED_TABLE_SCHEMA = DATABASE()",
        )?;

        for [table, column, parent_table, parent_column, cascades] in keys {
            let Some((child, parent)) = self.column(&table, &column).zip(self.column(&parent_table, &parent_column))
            else {
                continue;
            };
            self.catalog.tables[child.table].columns[child.position].references = Some(parent);
            if cascades == "1" {
                self.cascades.push(Cascade { parent, child: child.table });
            }
        }
        Ok(())
    }

    pub(super) fn table(&self, name: &str) -> Option<TableId> {
        self.catalog.tables.iter().position(|table| table.name == name)
    }

    fn column(&self, table: &str, name: &str) -> Option<ColumnId> {
        let table = self.table(table)?;
        let columns = &self.catalog.tables[table].columns;
        Some(ColumnId { table, position: columns.iter().position(|column| column.name.eq_ignore_ascii_case(name))? })
    }

    pub(super) fn name(&self, table: TableId) -> &str {
        &self.catalog.tables[table].name
    }

    fn columns(&self, table: TableId) -> impl Iterator<Item = (&Column, Encoding)> {
        self.catalog.tables[table].columns.iter().zip(self.encodings[table].iter().copied())
    }

    pub(super) fn column_list(&self, table: TableId) -> String {
        self.columns(table).map(|(column, _)| identifier(&column.name)).collect::<Vec<_>>().join(", ")
    }

    /// A condition for a value of a table. The columns share the room of an image.
    fn is_large(&self, table: TableId, value: &str, large: &LargeValues) -> String {
        let sharing = self.encodings[table].iter().filter(|encoding| encoding.may_be_large()).count().max(1) as i64;
        format!("LENGTH({value}) > {}", large.max_image_bytes / IMAGE_BYTES_PER_BYTE / sharing)
    }

    /// An expression for one field of an image.
    fn field(&self, table: TableId, prefix: &str, column: &Column, encoding: Encoding) -> String {
        let value = format!("{prefix}{}", identifier(&column.name));
        let text = encoding.text_of(&value);
        let text = match &self.large_values {
            Some(large) if encoding.may_be_large() => format!(
                "IF({}, CONCAT('{DIGEST_MARK}', SHA2({value}, 256)), CONVERT({text} USING utf8mb4) COLLATE utf8mb4_bin)",
                self.is_large(table, &value, large)
            ),
            // A zero date gives 0 in a query, but NULL in a trigger.
            Some(_) if encoding == Encoding::Timestamp => {
                format!("IF({value} <=> NULL, NULL, IF({text} > 0, CONCAT({text}), '0'))")
            }
            _ => text,
        };
        format!("IFNULL(HEX(CONVERT({text} USING utf8mb4)), '-')")
    }

    /// A condition for a row: whether its image has NULL for a value.
    pub(super) fn has_lossy_image(&self, table: TableId) -> String {
        let is_lost = self.columns(table).map(|(column, encoding)| {
            format!("{} IS NOT NULL AND {} = '-'", identifier(&column.name), self.field(table, "", column, encoding))
        });
        is_lost.collect::<Vec<_>>().join(" OR ")
    }

    /// The statements that keep large values: in a trigger for `verb`, those that it writes; and else all of the table.
    pub(super) fn keep_large_values(&self, table: TableId, verb: Option<Verb>) -> Vec<String> {
        let Some(large) = self.large_values.as_ref().filter(|_| verb != Some(Verb::Delete)) else { return Vec::new() };
        let insert = format!("INSERT INTO {} (digest, value)", large.table);

        let mut statements = Vec::new();
        for (column, _) in self.columns(table).filter(|(_, encoding)| encoding.may_be_large()) {
            let name = identifier(&column.name);
            let value = if verb.is_some() { format!("NEW.{name}") } else { name.clone() };
            let mut is_kept = self.is_large(table, &value, large);
            if verb == Some(Verb::Update) {
                is_kept += &format!(" AND NOT (SHA2(OLD.{name}, 256) <=> SHA2({value}, 256))");
            }

            statements.push(match verb {
                Some(_) => format!("IF {is_kept} THEN {insert} VALUES (SHA2({value}, 256), {value}); END IF;"),
                None => format!(
                    "{insert} SELECT SHA2({value}, 256), {value} FROM {} WHERE {is_kept}",
                    identifier(self.name(table))
                ),
            });
        }
        statements
    }

    /// An expression for the value that has this text in an image.
    fn value_of(&self, encoding: Encoding, text: &str) -> String {
        let digest = text.strip_prefix(DIGEST_MARK).filter(|_| encoding.may_be_large());
        let Some((digest, large)) = digest.zip(self.large_values.as_ref()) else { return encoding.value_of(text) };

        let value = if encoding == Encoding::Json { "CONVERT(value USING utf8mb4)" } else { "value" };
        format!("(SELECT {value} FROM {} WHERE digest = {} LIMIT 1)", large.table, literal(digest))
    }

    /// An aggregate over the rows of a table. It takes the digest of each value as it is stored, and no image.
    pub(super) fn checksum_of(&self, table: TableId) -> String {
        let digests = self.columns(table).map(|(column, encoding)| {
            let widening = if encoding == Encoding::Float { " * 1e0" } else { "" };
            format!("IFNULL(SHA2({}{widening}, 224), '')", identifier(&column.name))
        });
        let of_row = format!("SHA2(CONCAT_WS(',', {}), 224)", digests.collect::<Vec<_>>().join(", "));
        format!("CONCAT_WS(' ', COUNT(*), SUM(CAST(CONV(LEFT({of_row}, 16), 16, 10) AS DECIMAL(20))))")
    }

    /// An expression for the image of a row, whose columns have this prefix: `NEW.`, `OLD.` or none.
    pub(super) fn image_of(&self, table: TableId, prefix: &str) -> String {
        let field = |(column, encoding): (&Column, Encoding)| self.field(table, prefix, column, encoding);
        format!(
            "CONVERT(CONCAT_WS(',', {}) USING ascii)",
            self.columns(table).map(field).collect::<Vec<_>>().join(", ")
        )
    }

    /// A condition for the trigger of an update: whether a foreign key may cascade.
    pub(super) fn changes_referenced_column(&self, table: TableId) -> String {
        let referenced = self.cascades.iter().filter(|cascade| cascade.parent.table == table);
        let names = referenced.map(|cascade| identifier(&self.catalog.column(cascade.parent).name));
        names.fold("FALSE".to_owned(), |condition, name| {
            format!("{condition} OR NOT (BINARY OLD.{name} <=> BINARY NEW.{name})")
        })
    }

    /// A condition for a trigger: whether it fires for one of these heartbeats. An upsert begins as an insert.
    pub(super) fn is_heartbeat(&self, verb: Verb, heartbeats: &Heartbeats) -> String {
        let mut alternatives = vec!["FALSE".to_owned()];

        for (key, positions) in heartbeats.iter().filter(|_| verb != Verb::Delete) {
            let mut key_fields = Vec::new();
            let mut unchanged = String::new();
            for (position, (column, encoding)) in self.columns(key.table).enumerate() {
                let new = self.field(key.table, "NEW.", column, encoding);
                if verb == Verb::Update && !positions.contains(&position) {
                    unchanged += &format!(" AND {new} = {}", self.field(key.table, "OLD.", column, encoding));
                }
                key_fields.extend(column.is_key.then_some(new));
            }
            alternatives.push(format!("CONCAT_WS(',', {}) = '{}'{unchanged}", key_fields.join(", "), image(key)));
        }
        alternatives.join(" OR ")
    }

    pub(super) fn row(&self, table: TableId, image: &str) -> Result<Row> {
        let value = |field| match field {
            "-" => Some(None),
            digits => String::from_utf8(hex::decode(digits).ok()?).ok().map(Some),
        };
        let values: Option<Vec<_>> = image.split(',').map(value).collect();
        let values = values.filter(|values| values.len() == self.encodings[table].len());
        Ok(Row { table, values: values.ok_or_else(damaged_log)? })
    }

    pub(super) fn insert(&self, row: &Row) -> String {
        let values = self.columns(row.table).zip(&row.values).map(|((_, encoding), value)| match value {
            Some(text) => self.value_of(encoding, text),
            None => "NULL".to_owned(),
        });
        let values: Vec<String> = values.collect();
        format!(
            "INSERT INTO {} ({}) VALUES ({})",
            identifier(self.name(row.table)),
            self.column_list(row.table),
            values.join(", ")
        )
    }

    /// Deletes one row with exactly these values. The key only lets the server use its index.
    pub(super) fn delete(&self, row: &Row) -> String {
        let mut sql = format!("DELETE FROM {} WHERE ", identifier(self.name(row.table)));
        for ((column, encoding), value) in self.columns(row.table).zip(&row.values) {
            if let Some(text) = value.as_ref().filter(|_| column.is_key) {
                sql += &format!("{} = {} AND ", identifier(&column.name), self.value_of(encoding, text));
            }
        }
        format!("{sql}{} = '{}' LIMIT 1", self.image_of(row.table, ""), image(row))
    }
}
