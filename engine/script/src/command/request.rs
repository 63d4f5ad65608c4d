//! Parses the commands that send client requests.

use bytes::Bytes;

use super::condition::{ScriptCondition, parse_conditions};
use super::words::{ArgumentCursor, Parsed, parse_choice, parse_variable};
use crate::blocking::PutOptions;
use crate::crdt::Change;
use crate::node::{Condition, Level};
use crate::values::{count, duration};

/// The default page size of a scan, in keys.
const SCAN_KEYS_USUAL: usize = 100;

/// A variable's name without the dollar sign, and its column in the script line.
pub(crate) type Variable = (String, usize);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Action {
    Put(Vec<u8>, Vec<u8>),
    Get(Vec<u8>),
    Delete(Vec<u8>),
    Update(Vec<u8>, Change),
    Scan {
        from: Vec<u8>,
        to: Option<Vec<u8>>,
        limit: usize,
        /// The most pages to read.
        pages: usize,
    },
    GetMany(Vec<Vec<u8>>),
    PutMany(Vec<(Vec<u8>, Vec<u8>)>),
}

/// A parsed client request with its options.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RequestLine {
    pub(crate) action: Action,
    /// The request options. For a read, the `write` field holds the read consistency level.
    pub(crate) options: PutOptions,
    /// The variable named by `context=$c`, which supplies the causal context.
    pub(crate) context: Option<Variable>,
    /// The compare-and-set conditions from `if=`, or `None` if the line has none.
    pub(crate) conditions: Option<Vec<ScriptCondition>>,
    /// The variable named by `as $c`, which receives the response's context or version.
    pub(crate) bind: Option<String>,
    /// Whether a get goes through the cache.
    pub(crate) is_cached: bool,
}

impl RequestLine {
    /// Returns whether the request can be sent asynchronously with `start`.
    pub(super) fn can_run_async(&self) -> bool {
        matches!(
            self.action,
            Action::Put(..) | Action::Get(_) | Action::Delete(_) | Action::Update(..)
        )
    }

    /// Returns the variables that the request reads.
    pub(crate) fn variables_read(&self) -> impl Iterator<Item = &Variable> {
        let versions = self.conditions.iter().flatten();
        let versions = versions.filter_map(|condition| match condition {
            ScriptCondition::VersionOf(variable) => Some(variable),
            ScriptCondition::Holds(_) => None,
        });
        self.context.iter().chain(versions)
    }
}

pub(super) fn parse_request(words: &mut ArgumentCursor<'_>) -> Parsed<RequestLine> {
    let mut old = None;
    let action = match words.verb.name {
        "scan" => parse_scan(words)?,
        "mget" => Action::GetMany(parse_argument_groups(words, 1)?),
        "mput" => {
            let all = parse_argument_groups(words, 2)?;
            let pairs = all.chunks(2).map(|pair| (pair[0].clone(), pair[1].clone()));
            Action::PutMany(pairs.collect())
        }
        _ => {
            let key = words.next_bytes("a key")?;
            if words.verb.name == "cas" {
                let value = words.next_bytes("the expected value")?;
                old = Some(vec![ScriptCondition::Holds(Condition::Value(value.into()))]);
            }
            parse_single_key_action(key, words)?
        }
    };
    let options = parse_options(words)?;
    if words.next_is("as") && !words.verb.links.contains(&"as") {
        let column = words.next_word("as")?.column;
        let message = "'as' saves the context of a single key; remove it, or use get or put";
        return Err(words.place.error(column, message));
    }
    let bind = words.parse_variable_binding()?;
    let column = words
        .find_assignment("context")
        .map_or(0, |c| c.value.column);
    let conditions = words.find_assignment("if");
    let conditions = conditions.map(|setting| parse_conditions(words, setting));
    if let (Some(wait), Some(_)) = (
        words.find_assignment("wait"),
        words.find_assignment("write"),
    ) {
        let message = "use either wait= or write=, not both: wait=1 means the same as write=2";
        return Err(words.place.error(wait.column, message));
    }
    Ok(RequestLine {
        is_cached: super::cache::parse_cached_setting(words)?,
        action,
        options,
        context: words
            .parse_setting("context", parse_variable)?
            .map(|name| (name, column)),
        conditions: conditions.transpose()?.or(old),
        bind,
    })
}

/// Parses the request options: the optional `via` clause and the `name=value` settings.
pub(super) fn parse_options(words: &mut ArgumentCursor<'_>) -> Parsed<PutOptions> {
    let read = words.parse_setting("read", parse_level)?;
    Ok(PutOptions {
        via: words.parse_via()?,
        write: words.parse_setting("write", parse_level)?.or(read),
        wait: words.parse_setting("wait", count)?,
        context: None,
        timeout: words.parse_setting("timeout", duration)?,
        table: words.setting_text("table"),
        ttl: words.parse_setting("ttl", duration)?,
        token: words.parse_setting("token", count)?,
        to: words
            .parse_setting("to", |text| words.nodes.parse_list(text, ','))?
            .unwrap_or_default(),
        session: words.setting_text("session"),
        client: words.parse_setting("client", count)?.unwrap_or_default(),
    })
}

fn parse_single_key_action(key: Vec<u8>, words: &mut ArgumentCursor<'_>) -> Parsed<Action> {
    let verb = words.verb.name;
    let mut bytes = |what: &str| -> Parsed<Bytes> { Ok(words.next_bytes(what)?.into()) };
    let change = match verb {
        "put" => return Ok(Action::Put(key, words.next_bytes("a value")?)),
        "cas" => return Ok(Action::Put(key, words.next_bytes("the new value")?)),
        "get" => return Ok(Action::Get(key)),
        "delete" => return Ok(Action::Delete(key)),
        "add" => Change::Insert(bytes("an element")?),
        "remove" => Change::Remove(bytes("an element")?),
        "set" => {
            let first = bytes("a field, or a register's value")?;
            match first.iter().position(|byte| *byte == b':') {
                Some(at) => Change::Set {
                    field: first.slice(..at),
                    value: first.slice(at + 1..),
                },
                None => Change::Assign(first),
            }
        }
        "unset" => Change::Unset {
            field: bytes("a field")?,
        },
        "incr" if !words.has_more_arguments() => Change::Add(1),
        "incr" => Change::Add(words.parse_next("a whole number", count::<i64>)?),
        other => unreachable!("'{other}' is in the table of verbs, but has no parser"),
    };
    Ok(Action::Update(key, change))
}

/// Parses the arguments up to `via` or `as`. Their number must be a nonzero multiple of `group`.
fn parse_argument_groups(words: &mut ArgumentCursor<'_>, group: usize) -> Parsed<Vec<Vec<u8>>> {
    let mut all = Vec::new();
    while words.has_more_arguments() {
        all.push(words.next_bytes("a key")?);
    }
    if all.is_empty() || !all.len().is_multiple_of(group) {
        return Err(words.missing_argument_error(if group == 1 { "a key" } else { "a value" }));
    }
    Ok(all)
}

/// `scan`, `scan FROM..TO`, `scan prefix=P`; `from=`, `limit=`, `pages=`. A key must satisfy all the bounds.
fn parse_scan(words: &mut ArgumentCursor<'_>) -> Parsed<Action> {
    let (mut from, mut to) = (Vec::new(), None);
    if words.has_more_arguments() {
        let word = words.next_word("a range")?;
        let Some(at) = word.bytes.windows(2).position(|pair| pair == b"..") else {
            let message = format!(
                "'{}' is not a range: use FROM..TO, FROM.. or ..TO",
                word.text()
            );
            return Err(words.place.error(word.column, message));
        };
        from = word.bytes[..at].to_vec();
        let end = &word.bytes[at + 2..];
        to = (!end.is_empty()).then(|| end.to_vec());
    }
    if let Some(prefix) = words.find_assignment("prefix") {
        from = from.max(prefix.value.bytes.clone());
        to = to
            .into_iter()
            .chain(prefix_upper_bound(&prefix.value.bytes))
            .min();
    }
    if let Some(first) = words.find_assignment("from") {
        from = from.max(first.value.bytes.clone());
    }
    let limit = words
        .parse_setting("limit", count)?
        .unwrap_or(SCAN_KEYS_USUAL);
    let at_least_one = |text: &str| match count(text)? {
        0 => Err("a scan reads at least 1 page".to_owned()),
        pages => Ok(pages),
    };
    let pages = words
        .parse_setting("pages", at_least_one)?
        .unwrap_or(usize::MAX);
    Ok(Action::Scan {
        from,
        to,
        limit,
        pages,
    })
}

/// Returns the smallest key greater than every key that starts with `prefix`, or `None` if there is no such key.
fn prefix_upper_bound(prefix: &[u8]) -> Option<Vec<u8>> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return Some(end);
        }
    }
    None
}

pub(super) fn parse_level(text: &str) -> Result<Level, String> {
    if let Ok(number) = count(text) {
        return Ok(Level::Count(number));
    }
    parse_choice(text, Level::NAMED).map_err(|_| {
        let names: Vec<&str> = Level::NAMED.iter().map(|(name, _)| *name).collect();
        format!(
            "'{text}' is not a consistency level: use a number, {}",
            names.join(", ")
        )
    })
}
