//! `kvorum store put` and `load`: write data to a store, creating it if necessary.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use kvorum::live::text::{TextError, TextLines};
use kvorum::live::{self, LiveStore};
use kvorum::storage::{Durability, Options, WriteBatch, inspect};

use super::dump::typed;
use super::input::{LINE_BYTES_MAX, LineLimit, PairParser};
use super::{readable, refused, refused_by_holder};
use crate::args::LoadOptions;
use crate::exit::{Exit, Stop};
use crate::files::STANDARD;
use crate::interrupt::Interrupt;
use crate::numbers::counted;
use crate::terminal::Terminal;

/// The maximum number of key-value pairs in one write batch.
const BATCH_PAIRS: usize = 1_000;
/// The maximum size of a write batch, in bytes. A larger pair gets a batch of its own.
const BATCH_BYTES: usize = 1 << 20;

pub(super) fn put(
    path: &Path,
    key: &str,
    value: &str,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let escape = accidental_escape(key).or_else(|| accidental_escape(value));
    let (key, value) = (typed("the key", key)?, typed("the value", value)?);
    if let Some(escape) = escape {
        terminal.note(&format!(
            "warning: {escape} was decoded as an escape; to store a backslash, write \\\\"
        ));
    }
    let store = made(path)?;
    store.put(&key, &value).map_err(|why| refused(path, &why))?;
    store.close().map_err(|why| refused(path, &why))?;
    Ok(Exit::Done)
}

/// Finds an escape that also occurs in Windows paths or in JSON, where the backslash is part of the data.
fn accidental_escape(text: &str) -> Option<&'static str> {
    let text = text.replace(r"\\", "");
    [r"\t", r"\n", r"\r", "\\\""]
        .into_iter()
        .find(|escape| text.contains(escape))
}

pub(super) fn load(
    path: &Path,
    file: &Path,
    options: LoadOptions,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let shown = file.display().to_string();
    let input: Box<dyn Read> = match shown.as_str() {
        STANDARD => Box::new(std::io::stdin().lock()),
        _ => {
            let refuse = |why| Stop::Usage(format!("{shown}: cannot be read: {why}"));
            #[expect(
                clippy::disallowed_methods,
                reason = "the input file may be large, so it is streamed line by line"
            )]
            let opened = File::open(file).map_err(refuse)?;
            Box::new(opened)
        }
    };
    let store = made(path)?;
    let mut parser = PairParser::new(file, options);
    let loaded = fill(&store, path, &shown, input, &mut parser, terminal);
    for (line, warning) in parser.warnings() {
        terminal.note(&format!("warning: {shown}:{line}: {warning}"));
    }
    // Close the store before reporting a parse error, so that the pairs before the bad line are durable.
    store.close().map_err(|why| refused(path, &why))?;
    let pairs = loaded?;
    terminal.remark(format!("{} loaded", counted(pairs, "pair")));
    Ok(Exit::Done)
}

/// Opens the store at `path`, or creates one if the folder is missing or empty.
fn made(path: &Path) -> Result<LiveStore, Stop> {
    let holds_something = path
        .read_dir()
        .is_ok_and(|mut entries| entries.next().is_some());
    if holds_something || path.is_file() {
        inspect(&readable(path)?).map_err(|why| refused(path, &why))?;
    }
    live::open(path, Options::default()).map_err(|why| refused_by_holder(path, why))
}

fn fill(
    store: &LiveStore,
    path: &Path,
    shown: &str,
    input: Box<dyn Read>,
    parser: &mut PairParser,
    terminal: &Terminal,
) -> Result<u64, Stop> {
    let interrupt = Interrupt::listen();
    let progress = terminal.doing(format!("loading {shown}"));
    let mut lines = TextLines::new(LineLimit::new(input));
    let (mut number, mut pairs, mut bytes) = (0_u64, 0_u64, 0);
    let mut batch = WriteBatch::new();
    let write = |batch: &mut WriteBatch| {
        let written = store.write(batch, Durability::Os);
        *batch = WriteBatch::new();
        written.map_err(|why| refused(path, &why))
    };
    let parsed = loop {
        if interrupt.came() {
            write(&mut batch)?;
            return Err(Stop::Interrupted);
        }
        number += 1;
        let pair = match lines.next_line(LINE_BYTES_MAX) {
            Ok(Some(line)) => parser.push(&line),
            Ok(None) => break parser.finish().map_err(|why| (parser.line_number(), why)),
            Err(why @ TextError::TooLong { .. }) => {
                break Err((number, format!("the line is {why}")));
            }
            Err(why) => break Err((number, why.to_string())),
        };
        let (key, value) = match pair {
            Ok(Some(pair)) => pair,
            Ok(None) => continue,
            Err(why) => break Err((parser.line_number(), why)),
        };
        // A large pair gets its own batch, because it may fit the store's limit only by itself.
        let pair_bytes = key.len() + value.len();
        if bytes > 0
            && (bytes + pair_bytes > BATCH_BYTES || pairs.is_multiple_of(BATCH_PAIRS as u64))
        {
            write(&mut batch)?;
            bytes = 0;
            progress.set_message(format!("loading {shown}: {}", counted(pairs, "pair")));
        }
        bytes += pair_bytes;
        batch.put(key, value);
        pairs += 1;
    };
    write(&mut batch)?;
    progress.finish_and_clear();
    parsed.map_err(|(number, why)| {
        let kept = match pairs {
            0 => "nothing was loaded",
            _ => "the lines before it were loaded",
        };
        Stop::Usage(format!("{shown}:{number}: {why}; {kept}"))
    })?;
    Ok(pairs)
}
