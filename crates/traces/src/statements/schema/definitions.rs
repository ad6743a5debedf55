//! Applies `CREATE`, `ALTER`, `RENAME` and `DROP` to the keys. Each function returns `None` for what it can't read.

use super::cursor::Cursor;
use super::{DatabaseSchema, Key, KeyColumn, Name};

const KEY_WORDS: [&str; 3] = ["CONSTRAINT", "INDEX", "KEY"];
/// What MySQL calls each primary key.
const PRIMARY: &str = "primary";

impl DatabaseSchema {
    pub(super) fn define(&mut self, mut words: Cursor<'_>) -> Option<()> {
        let verb = words.name().unwrap_or_default();
        while words.take(&["OR", "REPLACE", "UNLOGGED", "IGNORE"]) {}
        let object = words.name().unwrap_or_default();

        match (&*verb, &*object) {
            ("create", "table") => self.create_table(words),
            ("create", "unique") => self.create_index(words),
            ("alter", "table") => {
                let table = self.resolved(words.qualified_name()?);
                words.items().map(|action| self.alter_table(&table, action)).fold(Some(()), Option::and)
            }
            ("alter", "index") if words.has(&["RENAME"]) => {
                let index = words.qualified_name()?;
                self.keys.values_mut().try_for_each(|keys| rename_key(keys, &index.own, words))
            }
            ("rename", "table") => words.items().try_for_each(|mut pair| {
                let table = self.resolved(pair.qualified_name()?);
                self.rename_table(&table, pair)
            }),
            ("drop", "table") => words.items().try_for_each(|mut item| {
                let table = self.resolved(item.qualified_name()?);
                self.keys.remove(&table);
                Some(())
            }),
            ("drop", "index") => words.items().try_for_each(|item| self.drop_index(item)),

            // A block decides at run time what it does, so a key that it may drop protects nothing.
            ("do", _) => {
                let body: String = words.0.iter().map(|lexeme| lexeme.text.to_uppercase()).collect();
                if body.contains("DROP") {
                    let body = body.to_lowercase();
                    let names: Vec<&str> =
                        body.split(|letter: char| !letter.is_alphanumeric() && letter != '_').collect();
                    self.keys
                        .values_mut()
                        .for_each(|keys| keys.retain(|key| key.names.iter().all(|name| !names.contains(&&**name))));
                }
                ["UNIQUE", "PRIMARY", "DROP"].iter().all(|word| !body.contains(word)).then_some(())
            }
            _ => (!words.has(&["UNIQUE", "PRIMARY"])).then_some(()),
        }
    }

    fn create_table(&mut self, mut words: Cursor<'_>) -> Option<()> {
        let keeps_existing = words.is_at(&["IF"]);
        let table = words.qualified_name()?;
        if keeps_existing && self.keys.contains_key(&table) {
            return Some(());
        }

        let keys = self.keys.entry(table.clone()).or_default();
        if !words.is_at(&["("]) {
            return Some(());
        }
        words.group()?.items().map(|item| add_key(keys, &table, item)).fold(Some(()), Option::and)
    }

    fn create_index(&mut self, mut words: Cursor<'_>) -> Option<()> {
        words.take(&["INDEX"]);
        words.skip_options();
        let name = if words.is_at(&["ON"]) { None } else { Some(words.qualified_name()?.own) };
        words.skip_to("ON")?;
        words.take(&["ON"]);
        let table = self.resolved(words.qualified_name()?);

        let columns = key_columns(&mut words)?;
        let restricted_by = words.skip_to("WHERE").into_iter().flat_map(|()| words.columns()).collect();
        let names = name.map_or_else(|| default_names(&table, &columns), |name| vec![name]);
        self.keys.entry(table).or_default().push(Key { names, columns, restricted_by });
        Some(())
    }

    /// In MySQL the name is only unique in its table, which then follows.
    fn drop_index(&mut self, mut words: Cursor<'_>) -> Option<()> {
        let index = words.qualified_name()?;
        let named_table = if words.take(&["ON"]) { Some(self.resolved(words.qualified_name()?)) } else { None };

        for (table, keys) in &mut self.keys {
            if named_table.as_ref().is_none_or(|named| named == table) {
                keys.retain(|key| !key.names.contains(&index.own));
            }
        }
        Some(())
    }

    fn rename_table(&mut self, table: &Name, mut words: Cursor<'_>) -> Option<()> {
        words.take(&["TO", "AS"]);
        let Name { own, schema } = words.qualified_name()?;
        let keys = self.keys.remove(table).unwrap_or_default();
        self.keys.insert(Name { own, schema: schema.or_else(|| table.schema.clone()) }, keys);
        Some(())
    }

    fn alter_table(&mut self, table: &Name, mut words: Cursor<'_>) -> Option<()> {
        let keys = self.keys.entry(table.clone()).or_default();
        let action = words.name()?;
        let is_column = words.take(&["COLUMN"]);

        match &*action {
            "add" | "modify" => add_key(keys, table, words)?,
            "change" => {
                let old = words.name()?;
                rename_column(keys, &old, words)?;
                add_key(keys, table, words)?;
            }
            "drop" if !is_column && (words.take(&KEY_WORDS) || words.is_at(&[PRIMARY])) => {
                let name = words.name()?;
                keys.retain(|key| !key.names.contains(&name));
            }
            "drop" => {
                let name = words.name()?;
                keys.retain(|key| key.columns.iter().all(|column| column.name != name));
            }
            "rename" if !is_column && words.take(&KEY_WORDS) => rename_key(keys, &words.name()?, words)?,
            "rename" if words.is_at(&["TO"]) || !words.has(&["TO"]) => self.rename_table(table, words)?,
            "rename" => rename_column(keys, &words.name()?, words)?,
            _ => {}
        }
        Some(())
    }
}

/// Adds the key in the definition of a column or a constraint, if it has one.
fn add_key(keys: &mut Vec<Key>, table: &Name, mut words: Cursor<'_>) -> Option<()> {
    let is_primary = words.has(&["PRIMARY"]);
    if !is_primary && !words.has(&["UNIQUE"]) {
        return Some(());
    }

    let labels =
        words.0.windows(3).filter(|label| label[0].is("CONSTRAINT") && label[2].is_any(&["UNIQUE", "PRIMARY"]));
    let mut names: Vec<String> = labels.filter_map(|label| label[1].name()).collect();

    let columns = if words.is_at(&["CONSTRAINT", "UNIQUE", "PRIMARY"]) {
        words.skip_to(if is_primary { "PRIMARY" } else { "UNIQUE" })?;
        while words.take(&["UNIQUE", "PRIMARY", "USING", "KEY", "INDEX"]) {}
        let index = words.name();

        // `USING INDEX` turns an index into the constraint.
        if !words.has(&["("]) {
            let index = index?;
            keys.iter_mut().find(|key| key.names.contains(&index))?.names.extend(names);
            return Some(());
        }
        names.extend(index);
        key_columns(&mut words)?
    } else {
        vec![KeyColumn { name: words.name()?, ignores_case: words.has(&["citext", "NOCASE"]) }]
    };

    if is_primary {
        names.extend([PRIMARY.to_owned(), format!("{}_pkey", table.own)]);
    } else if names.is_empty() {
        names = default_names(table, &columns);
    }
    keys.push(Key { names, columns, ..Key::default() });
    Some(())
}

/// The names that PostgreSQL gives a constraint and an index, and that of MySQL.
fn default_names(table: &Name, columns: &[KeyColumn]) -> Vec<String> {
    let columns: Vec<String> = columns.iter().map(|column| column.name.clone()).collect();
    let of_postgres = ["key", "idx"].map(|suffix| format!("{}_{}_{suffix}", table.own, columns.join("_")));
    of_postgres.into_iter().chain(columns.into_iter().take(1)).collect()
}

/// The columns in the next parentheses. Rows that agree in some columns also agree in their prefixes and functions.
fn key_columns(words: &mut Cursor<'_>) -> Option<Vec<KeyColumn>> {
    words.skip_to("(")?;

    let mut columns = Vec::new();
    for mut item in words.group()?.items() {
        let ignores_case = item.has(&["lower", "upper", "NOCASE"]);
        let mut names = item.columns();
        // The prefix `email(191)` looks like a call.
        if names.is_empty() {
            names.push(item.name()?);
        }
        columns.extend(names.into_iter().map(|name| KeyColumn { name, ignores_case }));
    }
    Some(columns)
}

fn rename_key(keys: &mut [Key], old: &String, mut words: Cursor<'_>) -> Option<()> {
    while words.take(&["RENAME", "TO"]) {}
    let new = words.name()?;
    keys.iter_mut().filter(|key| key.names.contains(old)).for_each(|key| key.names = vec![new.clone()]);
    Some(())
}

fn rename_column(keys: &mut [Key], old: &str, mut words: Cursor<'_>) -> Option<()> {
    words.take(&["TO"]);
    let new = words.name()?;
    let columns = keys.iter_mut().flat_map(|key| &mut key.columns);
    columns.filter(|column| column.name == old).for_each(|column| column.name.clone_from(&new));
    Some(())
}
