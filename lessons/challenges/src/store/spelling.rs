//! Corrects a slip of one letter in the name of a part.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use kvorum_design::internal::part_table;

/// A shorter word is often one letter from another real word, as "faster" is from "master".
const MISTYPED_LETTERS_MIN: usize = 8;
/// Swapping two letters rarely gives a real word, so it is corrected in shorter ones too.
const SWAPPED_LETTERS_MIN: usize = 6;

/// The words in the names of the parts, in the singular and the plural.
static NAME_WORDS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let parts = part_table().parts.iter();
    let names = parts.flat_map(|it| it.names.iter().chain([&it.name]));
    let singulars = names
        .flat_map(|it| it.split([' ', '-']))
        .map(|it| it.strip_suffix('s').unwrap_or(it));
    singulars
        .flat_map(|it| [it.to_owned(), format!("{it}s")])
        .collect()
});

/// Returns the word in a part's name that a lowercase word is a misspelling of, or else that word.
pub(super) fn correct_spelling(word: &str) -> &str {
    if word.len() < SWAPPED_LETTERS_MIN || NAME_WORDS.contains(word) {
        return word;
    }
    let meant = NAME_WORDS.iter().find(|it| is_slip(word, it));
    meant.map_or(word, String::as_str)
}

fn is_slip(typed: &str, meant: &str) -> bool {
    let pairs = typed.bytes().zip(meant.bytes());
    let shared = pairs.take_while(|(one, other)| one == other).count();
    let is_long = typed.len() >= MISTYPED_LETTERS_MIN;
    match (&typed.as_bytes()[shared..], &meant.as_bytes()[shared..]) {
        _ if shared == 0 => false,
        ([a, b, rest @ ..], [c, d, others @ ..]) if (a, b, rest) == (d, c, others) => true,
        // Another last letter makes an inflection, as in "replicated".
        ([] | [_], [] | [_]) => false,
        (own @ [_, rest @ ..], other @ [_, others @ ..]) => {
            is_long && (rest == others || rest == other || own == others)
        }
        _ => false,
    }
}
