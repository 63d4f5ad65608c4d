//! The built-in question bank's files.

use std::sync::LazyLock;

use super::BankFile;

pub(super) fn file(name: &'static str) -> BankFile<'static> {
    let text = kvorum_data_files::text(name);
    BankFile { name, text }
}

pub(super) fn misconceptions() -> BankFile<'static> {
    file("quizzes/misconceptions.toml")
}

pub(super) fn polls() -> BankFile<'static> {
    file("quizzes/polls.toml")
}

/// Returns the files of questions, in the order of their names.
pub(super) fn questions() -> &'static [BankFile<'static>] {
    static FILES: LazyLock<Vec<BankFile<'static>>> = LazyLock::new(|| {
        let names = kvorum_data_files::all().iter().map(|it| it.0);
        let names = names.filter(|it| it.starts_with("quizzes/bank/") && it.ends_with(".toml"));
        names.map(file).collect()
    });
    &FILES
}
