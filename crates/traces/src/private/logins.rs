//! Finds the passwords that only their place gives away: on command lines, in statements, and in addresses that are no URLs.
//!
//! ```text
//! curl -u deploy:hunter2 https://ci            mysql -uroot -phunter2
//! ['psql', '--password', 'hunter2']            CREATE USER app IDENTIFIED BY 'hunter2'
//! jdbc:oracle:thin:app/hunter2@db              app:hunter2@db:5432
//! ```
//!
//! A short option means something else to each program, so it counts only after the name of one that takes a password with it.

use super::credentials::{Credential, announced_by};
use super::labels::{enclosed, is_placeholder, is_random};
use super::scan::Secret;
use std::ops::Range;

/// A program, and its options whose value is a password or a login.
struct Program {
    /// The beginnings of its names.
    names: &'static [&'static str],
    options: &'static [&'static str],
}

/// `mysql -p shop` asks for the password, and opens a database.
const MYSQL: Program = Program { names: &["mysql", "mariadb"], options: &["-p"] };

const PROGRAMS: &[Program] = &[
    MYSQL,
    Program { names: &["curl"], options: &["-u", "-U", "--user", "--proxy-user"] },
    Program { names: &["redis-cli", "valkey-cli", "redis-benchmark"], options: &["-a"] },
    Program { names: &["sshpass", "mongo", "cqlsh", "cypher-shell", "rabbitmqadmin"], options: &["-p"] },
    // The subcommand of Docker, Helm, Azure and others.
    Program { names: &["login"], options: &["-p"] },
    Program { names: &["sqlcmd", "bcp", "mosquitto_", "ipmitool", "zip", "unzip"], options: &["-P"] },
    Program { names: &["lftp"], options: &["-u"] },
    Program { names: &["ldap"], options: &["-w"] },
    Program { names: &["etcdctl"], options: &["--user"] },
    Program { names: &["smbclient", "rpcclient"], options: &["-U"] },
];

/// The programs that take `user/password@database`.
const OF_ORACLE: &[&str] = &["sqlplus", "expdp", "impdp", "sqlldr"];

/// After so many words, the text is no longer the command line of the last program.
const MAX_ARGUMENTS: usize = 40;
/// Of `IDENTIFIED WITH plugin BY`.
const MAX_WORDS_BEFORE_BY: usize = 3;
/// Shorter ones are mostly the tags of images and the versions of packages.
const MIN_BARE_PASSWORD_BYTES: usize = 6;

/// A word between spaces.
#[derive(Clone)]
struct Argument {
    /// Where it begins, with the quotes and brackets of a printed list.
    start: usize,
    /// Without them.
    bare: Range<usize>,
}

/// The passwords in a text. O(bytes).
pub(super) fn passwords_in(text: &str) -> Vec<Secret> {
    let mut found = Vec::new();
    if !text.contains(['-', '@', '/']) && !["IDENTIFIED", "dentified", "AUTH"].iter().any(|word| text.contains(word)) {
        return found;
    }

    let arguments = arguments_of(text);
    let mut program: Option<(usize, &Program)> = None;
    let mut covered = 0;
    for (at, argument) in arguments.iter().enumerate() {
        if argument.start < covered {
            continue;
        }

        let (word, rest) = (&text[argument.bare.clone()], &arguments[at + 1..]);
        program =
            program_named(word).map(|named| (at, named)).or(program.filter(|(since, _)| at - since <= MAX_ARGUMENTS));
        let of_program = program.and_then(|(since, program)| {
            Some(Secret::after(arguments[since].start, option_value(text, program, argument, rest.first())?))
        });
        let secret = of_program.or_else(|| {
            let value = listed_value(text, argument, rest.first())
                .or_else(|| identified_by(text, word, rest))
                .or_else(|| redis_login(text, word, rest))
                .or_else(|| oracle_login(text, argument, rest))
                .or_else(|| bare_login(text, &argument.bare))?;
            Some(Secret::after(argument.start, value))
        });

        if let Some(secret) = secret {
            covered = secret.value.end;
            if !is_placeholder(&text[secret.value.clone()]) {
                found.push(secret);
            }
        }
    }
    found
}

/// JSON has no spaces between the items of a list.
fn arguments_of(text: &str) -> Vec<Argument> {
    let mut arguments = Vec::new();
    let mut start = 0;
    for word in text.split_inclusive(char::is_whitespace).flat_map(|word| word.split_inclusive("\",")) {
        let opened = word.trim_start_matches(['\\', '"', '\'', '`', '[', '(']);
        let bare = opened.trim_end().trim_end_matches(['\\', '"', '\'', '`', ']', ')', ',', ';', '…']);
        if !bare.is_empty() {
            let bare_start = start + word.len() - opened.len();
            arguments.push(Argument { start, bare: bare_start..bare_start + bare.len() });
        }
        start += word.len();
    }
    arguments
}

fn program_named(word: &str) -> Option<&'static Program> {
    let name = word.rsplit(['/', '=', '"', '\'', '[']).next().unwrap_or_default();
    if word.contains("://") || name.contains([':', '.']) {
        return None;
    }
    PROGRAMS.iter().find(|program| program.names.iter().any(|known| name.starts_with(known)))
}

/// In quotes, a value may have spaces.
fn value_of(text: &str, argument: &Argument) -> Range<usize> {
    quoted_at(text, argument.start).unwrap_or(argument.bare.clone())
}

fn quoted_at(text: &str, start: usize) -> Option<Range<usize>> {
    if text[start..].starts_with(['"', '\'', '\\']) { enclosed(text, start) } else { None }
}

fn option_value(text: &str, program: &Program, argument: &Argument, next: Option<&Argument>) -> Option<Range<usize>> {
    let word = &text[argument.bare.clone()];
    let option = program.options.iter().find(|option| word.starts_with(**option))?;

    let attached = &word[option.len()..];
    if attached.is_empty() {
        let next = next.filter(|next| !text[next.bare.clone()].starts_with('-'))?;
        return (program.names != MYSQL.names).then(|| value_of(text, next));
    }

    let has_sign = attached.starts_with('=');
    if option.starts_with("--") && !has_sign {
        return None;
    }
    let start = argument.bare.start + option.len() + usize::from(has_sign);
    Some(quoted_at(text, start).unwrap_or(start..argument.bare.end))
}

/// In a printed list, a comma follows the option, so that it is no label.
fn listed_value(text: &str, argument: &Argument, next: Option<&Argument>) -> Option<Range<usize>> {
    let (option, next) = (&text[argument.bare.clone()], next?);
    let option = option.rsplit(['"', '\'', '[']).next().unwrap_or_default();
    let is_listed = text[argument.bare.end..next.start].contains(',');
    if !is_listed || !option.starts_with('-') || text[next.bare.clone()].starts_with('-') {
        return None;
    }

    let is_credential = announced_by(option)? != Credential::Ambiguous || option.ends_with("pass");
    is_credential.then(|| value_of(text, next))
}

fn identified_by(text: &str, word: &str, rest: &[Argument]) -> Option<Range<usize>> {
    if !word.eq_ignore_ascii_case("identified") {
        return None;
    }

    let is_among = |argument: &Argument, words: &[&str]| {
        words.iter().any(|word| text[argument.bare.clone()].eq_ignore_ascii_case(word))
    };
    let by = rest.iter().take(MAX_WORDS_BEFORE_BY).position(|argument| is_among(argument, &["by"]))?;
    let password = rest[by + 1..].iter().take(2).find(|argument| !is_among(argument, &["password", "values"]))?;

    // Oracle needs no quotes, and prose has no capitals.
    quoted_at(text, password.start).or_else(|| (word == "IDENTIFIED").then(|| password.bare.clone()))
}

/// `AUTH default hunter22`. With one argument, the command is a label.
fn redis_login(text: &str, word: &str, rest: &[Argument]) -> Option<Range<usize>> {
    let password = rest.get(1)?.bare.clone();
    (word == "AUTH" && is_random(&text[password.clone()])).then_some(password)
}

/// `app/hunter2@db`, after the name of the driver or of a program.
fn oracle_login(text: &str, argument: &Argument, rest: &[Argument]) -> Option<Range<usize>> {
    let word = &text[argument.bare.clone()];
    let login = if let Some((_, after)) = word.split_once("jdbc:oracle:") {
        let (_driver, login) = after.split_once(':')?;
        argument.bare.end - login.len()..argument.bare.end
    } else if OF_ORACLE.iter().any(|program| word.ends_with(program)) {
        rest.iter().take(3).find(|next| !text[next.bare.clone()].starts_with('-'))?.bare.clone()
    } else {
        return None;
    };

    let length = text[login.clone()].rfind('@').unwrap_or(login.len());
    let login = login.start..login.start + length;
    text[login.clone()].contains('/').then_some(login)
}

/// `app:hunter2@db:5432`, but neither `mailto:ann@example.com` nor `nginx:1.27.0@sha256:…`.
fn bare_login(text: &str, range: &Range<usize>) -> Option<Range<usize>> {
    let (login, address) = text[range.clone()].rsplit_once('@')?;
    let (user, password) = login.split_once(':')?;
    let (host, port) = address.split_once(':')?;

    let has_port = port.starts_with(|letter: char| letter.is_ascii_digit()) && !host.starts_with("sha");
    // A URL and Oracle's address have rules of their own.
    let has_scheme = password.starts_with("//") || password.starts_with("oracle:");
    let is_login = has_port && !has_scheme && password.len() >= MIN_BARE_PASSWORD_BYTES;
    let name = user.rsplit(['=', '"', '\'']).next().unwrap_or_default();
    is_login.then(|| range.start + user.len() - name.len()..range.start + login.len())
}
