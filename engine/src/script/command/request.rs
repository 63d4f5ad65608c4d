//! What clients ask.

use bytes::Bytes;

use super::super::values::{count, duration, name};
use super::condition::{If, conditions_of};
use super::words::{LineWords, Parsed, one_of, variable};
use crate::NodeId;
use crate::blocking::PutOptions;
use crate::crdt::Change;
use crate::node::{Condition, Level};

/// How many keys a scan reads where the line does not say.
const SCAN_KEYS_USUAL: usize = 100;

/// A variable's name, without the dollar sign, and where it stands.
pub(in crate::script) type Variable = (String, usize);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::script) enum Action {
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

/// What a client asks, and on which terms.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::script) struct RequestLine {
    pub(in crate::script) action: Action,
    /// The level of a read stands where that of a write does.
    pub(in crate::script) options: PutOptions,
    /// `context=$c`.
    pub(in crate::script) context: Option<Variable>,
    /// `if=`, on a register; none where the line has none.
    pub(in crate::script) conditions: Option<Vec<If>>,
    /// `as $c`.
    pub(in crate::script) bind: Option<String>,
}

impl RequestLine {
    /// Whether it may be started and waited for later.
    pub(super) fn can_start(&self) -> bool {
        matches!(
            self.action,
            Action::Put(..) | Action::Get(_) | Action::Delete(_) | Action::Update(..)
        )
    }

    /// The variables that it builds on.
    pub(in crate::script) fn variables(&self) -> impl Iterator<Item = &Variable> {
        let versions = self.conditions.iter().flatten();
        let versions = versions.filter_map(|condition| match condition {
            If::VersionOf(variable) => Some(variable),
            If::Holds(_) => None,
        });
        self.context.iter().chain(versions)
    }
}

pub(super) fn request(words: &mut LineWords<'_>) -> Parsed<RequestLine> {
    let mut old = None;
    let action = match words.verb.name {
        "scan" => scan(words)?,
        "mget" => Action::GetMany(plain(words, 1)?),
        "mput" => {
            let all = plain(words, 2)?;
            let pairs = all.chunks(2).map(|pair| (pair[0].clone(), pair[1].clone()));
            Action::PutMany(pairs.collect())
        }
        _ => {
            let key = words.bytes("a key")?;
            if words.verb.name == "cas" {
                let value = words.bytes("the expected value")?;
                old = Some(vec![If::Holds(Condition::Value(value.into()))]);
            }
            single(key, words)?
        }
    };
    let options = options(words)?;
    let bind = words.bind()?;
    let column = words.assignment("context").map_or(0, |c| c.value.column);
    let conditions = words.assignment("if");
    let conditions = conditions.map(|setting| conditions_of(words, setting));
    Ok(RequestLine {
        action,
        options,
        context: words
            .setting("context", variable)?
            .map(|name| (name, column)),
        conditions: conditions.transpose()?.or(old),
        bind,
    })
}

/// On which terms a request is carried out, from `via` on.
pub(super) fn options(words: &mut LineWords<'_>) -> Parsed<PutOptions> {
    let read = words.setting("read", level)?;
    Ok(PutOptions {
        via: words.via()?,
        write: words.setting("write", level)?.or(read),
        context: None,
        timeout: words.setting("timeout", duration)?,
        table: words.text("table"),
        ttl: words.setting("ttl", duration)?,
        token: words.setting("token", count)?,
        to: words.setting("to", nodes)?.unwrap_or_default(),
        session: words.text("session"),
        client: words.setting("client", count)?.unwrap_or_default(),
    })
}

fn single(key: Vec<u8>, words: &mut LineWords<'_>) -> Parsed<Action> {
    let verb = words.verb.name;
    let mut bytes = |what: &str| -> Parsed<Bytes> { Ok(words.bytes(what)?.into()) };
    let change = match verb {
        "put" => return Ok(Action::Put(key, words.bytes("a value")?)),
        "cas" => return Ok(Action::Put(key, words.bytes("the new value")?)),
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
        "incr" if !words.goes_on() => Change::Add(1),
        "incr" => Change::Add(words.read("a whole number", count::<i64>)?),
        other => unreachable!("'{other}' stands in the table of verbs"),
    };
    Ok(Action::Update(key, change))
}

/// The words up to `via` or `as`, as many as make whole groups.
fn plain(words: &mut LineWords<'_>, group: usize) -> Parsed<Vec<Vec<u8>>> {
    let mut all = Vec::new();
    while words.goes_on() {
        all.push(words.bytes("a key")?);
    }
    if all.is_empty() || !all.len().is_multiple_of(group) {
        return Err(words.missing(if group == 1 { "a key" } else { "a value" }));
    }
    Ok(all)
}

/// `scan`, `scan FROM..TO`, `scan prefix=P`; `from=`, `limit=`, `pages=`.
fn scan(words: &mut LineWords<'_>) -> Parsed<Action> {
    let (mut from, mut to) = (Vec::new(), None);
    if words.goes_on() {
        let word = words.word("a range")?;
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
    if let Some(prefix) = words.assignment("prefix") {
        from = prefix.value.bytes.clone();
        to = after_prefix(&from);
    }
    if let Some(first) = words.assignment("from") {
        from = first.value.bytes.clone();
    }
    let limit = words.setting("limit", count)?.unwrap_or(SCAN_KEYS_USUAL);
    let at_least_one = |text: &str| match count(text)? {
        0 => Err("a scan reads at least 1 page".to_owned()),
        pages => Ok(pages),
    };
    let pages = words.setting("pages", at_least_one)?.unwrap_or(usize::MAX);
    Ok(Action::Scan {
        from,
        to,
        limit,
        pages,
    })
}

/// The first key behind all that begin with `prefix`; none when there is none.
fn after_prefix(prefix: &[u8]) -> Option<Vec<u8>> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return Some(end);
        }
    }
    None
}

pub(super) fn level(text: &str) -> Result<Level, String> {
    if let Ok(number) = count(text) {
        return Ok(Level::Count(number));
    }
    one_of(text, Level::NAMED).map_err(|_| {
        let names: Vec<&str> = Level::NAMED.iter().map(|(name, _)| *name).collect();
        format!(
            "'{text}' is not a consistency level: use a number, {}",
            names.join(", ")
        )
    })
}

fn nodes(text: &str) -> Result<Vec<NodeId>, String> {
    text.split(',').map(name).collect()
}
