//! Translates familiar commands and notation from other stores and from textbooks into the scenario language.

use kvorum::NodeId;
use kvorum::script::VERBS;

/// Command aliases from other stores, each with its equivalent in the scenario language. An alias never overrides a
/// real verb.
const ELSEWHERE: [(&str, &str); 14] = [
    ("del", "delete"),
    ("rm", "delete"),
    ("write", "put"),
    ("insert", "put"),
    ("read", "get"),
    ("status", "show members"),
    ("nodes", "show members"),
    ("members", "show members"),
    ("ring", "show ring"),
    ("stats", "show stats"),
    ("stop", "kill"),
    ("crash", "kill"),
    ("partitions", "show partitions"),
    ("log", "show log"),
];

/// The textbook quorum parameters W, R and N, each with the equivalent setting.
const LETTERS: [(&str, &str); 3] = [("W=", "write="), ("R=", "read="), ("N=", "replication=")];

/// Resolves a command alias. Any other word is returned unchanged.
pub fn resolve_alias(word: &str) -> &str {
    let is_own = VERBS.iter().any(|verb| verb.name == word);
    let known = ELSEWHERE
        .iter()
        .find(|(elsewhere, _)| !is_own && *elsewhere == word);
    known.map_or(word, |(_, own)| own)
}

/// Returns the help topic for a command or alias. For example, the alias `status` means `show members`, so its topic is
/// `show`.
pub fn help_topic(word: &str) -> &str {
    resolve_alias(word).split(' ').next().unwrap_or(word)
}

/// Returns whether `arguments` start with a node name. That makes `split` an alias of `partition`, and not the verb that
/// splits a key's partition.
fn starts_with_node_name(arguments: &str) -> bool {
    let first = arguments.trim_start().split([' ', '\t', '|']).next();
    first.is_some_and(|word| word.parse::<NodeId>().is_ok())
}

/// Translates the aliases in `line` into the scenario language. Returns `None` if the line has no aliases.
pub fn expand_aliases(line: &str) -> Option<String> {
    let mut out = String::with_capacity(line.len() + 16);
    let (mut is_quoted, mut is_verb_next, mut at) = (false, true, 0);
    for token in line.split_inclusive(char::is_whitespace) {
        let word = token.trim_end();
        let letter = LETTERS.iter().find(|(letter, _)| word.starts_with(letter));
        match letter {
            _ if word.starts_with('#') && !is_quoted => {
                // Copy a trailing comment unchanged.
                out.push_str(&line[at..]);
                break;
            }
            Some((letter, setting)) if !is_quoted => {
                out.push_str(setting);
                out.push_str(&token[letter.len()..]);
            }
            _ if is_verb_next && !word.is_empty() && !word.ends_with(':') => {
                is_verb_next = word == "start";
                out.push_str(match word {
                    "split" if starts_with_node_name(&line[at + token.len()..]) => "partition",
                    _ => resolve_alias(word),
                });
                out.push_str(&token[word.len()..]);
            }
            _ => out.push_str(token),
        }
        let quotes = word.matches('"').count() - word.matches("\\\"").count();
        is_quoted ^= quotes % 2 == 1;
        at += token.len();
    }
    (out != line).then_some(out)
}

#[cfg(test)]
mod tests {
    use super::{ELSEWHERE, VERBS, expand_aliases, resolve_alias};

    #[test]
    fn aliases_are_translated_to_script_syntax() {
        for (typed, said) in [
            ("del cart", "delete cart"),
            ("split n1|n2 n3", "partition n1|n2 n3"),
            ("  status", "  show members"),
            ("put cart milk W=1 via n2", "put cart milk write=1 via n2"),
            ("start w1: del cart R=2", "start w1: delete cart read=2"),
            ("after: read cart", "after: get cart"),
            ("cluster nodes=3 N=3", "cluster nodes=3 replication=3"),
        ] {
            assert_eq!(expand_aliases(typed).as_deref(), Some(said));
        }
    }

    #[test]
    fn keys_values_and_comments_are_not_translated() {
        for line in [
            "",
            "put del status",
            "put note \"with W=1 and R=1\"",
            "get cart # W=1 is enough",
            "show ring",
            "split cart",
        ] {
            assert_eq!(expand_aliases(line), None, "{line}");
        }
    }

    #[test]
    fn no_alias_shadows_a_script_verb() {
        for (elsewhere, own) in ELSEWHERE {
            assert!(VERBS.iter().all(|verb| verb.name != elsewhere));
            let first = own.split(' ').next();
            assert!(VERBS.iter().any(|verb| Some(verb.name) == first), "{own}");
        }
        assert_eq!(
            (resolve_alias("get"), resolve_alias("del")),
            ("get", "delete")
        );
    }
}
