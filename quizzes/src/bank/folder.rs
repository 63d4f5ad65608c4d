//! Loads a question bank from a folder on disk.

use std::io;
use std::path::Path;

use kvorum::live::read_text;
use kvorum::live::text::TextError;

use super::{Bank, BankError, BankFile};
use crate::cards::Card;

/// The maximum size of one bank file, in bytes.
const FILE_BYTES_MAX: usize = 1 << 24;

pub(super) fn read_bank(folder: &Path) -> Result<Bank, BankError> {
    let misconceptions = read_name_and_contents(&folder.join("misconceptions.toml"))?;
    let polls = read_name_and_contents(&folder.join("polls.toml"))?;
    let questions = folder.join("bank");
    let entries = std::fs::read_dir(&questions).map_err(|error| read_error(&questions, &error))?;
    let mut paths = Vec::new();
    for entry in entries {
        let path = entry
            .map_err(|error| read_error(&questions, &error))?
            .path();
        paths.extend(Some(path).filter(|path| path.extension().is_some_and(|end| end == "toml")));
    }
    if paths.is_empty() {
        return Err(BankError::File {
            file: questions.display().to_string(),
            message: "no .toml file in it".to_owned(),
        });
    }
    paths.sort_unstable();
    let texts: Result<Vec<_>, _> = paths
        .iter()
        .map(|path| read_name_and_contents(path))
        .collect();
    let texts = texts?;
    let files: Vec<BankFile<'_>> = texts.iter().map(as_bank_file).collect();
    Bank::read(
        &files,
        &as_bank_file(&misconceptions),
        &as_bank_file(&polls),
    )
}

/// Loads the cards from `prompts.toml` in `folder`. Returns an empty list if the file doesn't exist.
pub(super) fn read_prompts(folder: &Path) -> Result<Vec<Card>, BankError> {
    let path = folder.join("prompts.toml");
    match matches!(path.try_exists(), Ok(false)) {
        true => Ok(Vec::new()),
        false => Card::load(&as_bank_file(&read_name_and_contents(&path)?)),
    }
}

fn as_bank_file((name, text): &(String, String)) -> BankFile<'_> {
    BankFile { name, text }
}

/// Reads a file, and returns its display path and its contents.
fn read_name_and_contents(path: &Path) -> Result<(String, String), BankError> {
    match read_text(path, FILE_BYTES_MAX) {
        Ok(text) => Ok((path.display().to_string(), text)),
        Err(TextError::Source(error)) => Err(read_error(path, &error)),
        Err(error) => Err(BankError::File {
            file: path.display().to_string(),
            message: error.to_string(),
        }),
    }
}

fn read_error(path: &Path, error: &io::Error) -> BankError {
    let message = match error.kind() {
        io::ErrorKind::NotFound => {
            "it is missing; a question bank needs misconceptions.toml, polls.toml and bank/*.toml"
                .to_owned()
        }
        _ => format!("cannot be read: {error}"),
    };
    BankError::File {
        file: path.display().to_string(),
        message,
    }
}
