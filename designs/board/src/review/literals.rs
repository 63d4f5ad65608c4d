//! Finds what a label literally states about a store's replicas, as in "Raft", "RF=3" or "R = W = QUORUM".

use kvorum_design::{BoxPreset, StoreArchitecture, find_preset};

pub(super) const ARCHITECTURE: &str = "architecture";
pub(super) const REPLICATION: &str = "replication";
pub(super) const WRITE: &str = "write";
pub(super) const READ: &str = "read";

/// Splits a label into lowercase words and single signs. A fraction such as 1.5 is one word.
fn split_tokens(label: &str) -> Vec<String> {
    let (letters, mut tokens) = (Vec::from_iter(label.chars()), Vec::<String>::new());
    let mut is_in_word = false;
    for (index, &letter) in letters.iter().enumerate() {
        let is_point = letter == '.' && letters.get(index + 1).is_some_and(char::is_ascii_digit);
        let is_letter = letter.is_alphanumeric() || matches!(letter, '_' | '%') || is_point;
        match tokens.last_mut().filter(|_| is_letter && is_in_word) {
            Some(word) => word.push(letter.to_ascii_lowercase()),
            None if letter.is_whitespace() => {}
            None => tokens.push(letter.to_ascii_lowercase().into()),
        }
        is_in_word = is_letter;
    }
    tokens
}

fn setting_of(token: &str) -> Option<&'static str> {
    match token {
        "n" | "rf" => Some(REPLICATION),
        "w" => Some(WRITE),
        "r" => Some(READ),
        _ => None,
    }
}

fn architecture_of(word: &str) -> Option<&'static str> {
    let leaderless = StoreArchitecture::Leaderless.word();
    match word {
        "raft" | "paxos" => Some(StoreArchitecture::Raft.word()),
        "leaderless" => Some(leaderless),
        _ => {
            // Any product outside the engine's table is only a label.
            let is_named = |it: &&BoxPreset| it.like.is_some_and(|it| it.name() == word);
            let preset = find_preset(word).filter(is_named)?;
            let architecture = preset.settings.get(ARCHITECTURE);
            Some(architecture.map_or(leaderless, |it| it))
        }
    }
}

/// Returns the value that the name at the start of `tokens` gets. In "R = W = 1", that follows further names.
fn assigned_value(tokens: &[String]) -> Option<&str> {
    match tokens {
        [_, sign, next, ..] if sign == "=" && setting_of(next).is_some() => {
            assigned_value(&tokens[2..])
        }
        [_, sign, value, ..] if sign == "=" || sign == ":" => {
            let is_level = matches!(value.as_str(), "one" | "quorum" | "all");
            (is_level || value.bytes().all(|it| it.is_ascii_digit())).then_some(value.as_str())
        }
        _ => None,
    }
}

/// Returns each value that a label gives to a setting.
pub(super) fn stated_values(label: &str, setting: &str) -> Vec<String> {
    let tokens = split_tokens(label);
    let value_at = |index: usize| {
        if setting == ARCHITECTURE {
            return architecture_of(&tokens[index]);
        }
        // "R + W = 4" and "R/W: 10" state a sum and a ratio.
        let is_operand = matches!(&tokens[..index], [.., name, sign]
            if setting_of(name).is_some() && matches!(sign.as_str(), "+" | "/" | ":"));
        let is_name = setting_of(&tokens[index]) == Some(setting) && !is_operand;
        assigned_value(&tokens[index..]).filter(|_| is_name)
    };
    let values = (0..tokens.len()).filter_map(value_at);
    values.map(str::to_owned).collect()
}
