//! Tab completion for the scenario language. It completes verbs, the arguments listed in the engine's verb table, and
//! the current cluster's node names and node expressions such as `leader(KEY)`.

use kvorum::node::ReplicationMode;
use kvorum::script::{VERBS, Verb};
use rustyline::completion::Completer;
use rustyline::highlight::Highlighter;
use rustyline::hint::Hinter;
use rustyline::validate::Validator;
use rustyline::{Context, Helper};

/// The commands that the REPL handles itself.
pub const OWN_WORDS: [&str; 2] = ["help", "exit"];

/// A rustyline completer that uses the engine's verb table.
#[derive(Debug, Default)]
pub struct ScenarioCompleter {
    /// The names of the cluster's nodes, and the labels that name nodes.
    pub nodes: Vec<String>,
    /// Whether the cluster is in a leader-based mode.
    pub has_leaders: bool,
}

impl Completer for ScenarioCompleter {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        pos: usize,
        _context: &Context<'_>,
    ) -> rustyline::Result<(usize, Vec<String>)> {
        Ok(self.completion_candidates(&line[..pos]))
    }
}

impl Hinter for ScenarioCompleter {
    type Hint = String;
}
impl Highlighter for ScenarioCompleter {}
impl Validator for ScenarioCompleter {}
impl Helper for ScenarioCompleter {}

impl ScenarioCompleter {
    /// Returns the byte offset where the last word of `typed` starts, and the possible completions of that word.
    #[must_use]
    pub fn completion_candidates(&self, typed: &str) -> (usize, Vec<String>) {
        let start = typed.rfind(char::is_whitespace).map_or(0, |at| {
            at + typed[at..].chars().next().map_or(0, char::len_utf8)
        });
        let word = &typed[start..];
        let before: Vec<&str> = typed[..start].split_whitespace().collect();
        let mut found = match strip_label(&before) {
            [] => verb_completions(),
            ["help"] => verb_completions(),
            [verb, before @ ..] => VERBS
                .iter()
                .find(|known| known.name == *verb)
                .map_or_else(Vec::new, |verb| self.argument_completions(verb, before)),
        };
        // Where a node may come next, the user may be typing an expression. Offer those only after the first letter,
        // to keep the list of nodes short.
        let is_node =
            |candidate: &String| self.nodes.iter().any(|node| node == candidate.trim_end());
        if !word.is_empty() && found.iter().any(is_node) {
            found.extend(
                self.node_expressions(strip_label(&before))
                    .map(str::to_owned),
            );
        }
        if strip_label(&before).first() == Some(&"cluster") && word.starts_with("mode=") {
            found = with_trailing_spaces(
                ReplicationMode::NAMED
                    .iter()
                    .map(|(name, _)| format!("mode={name}")),
            );
        }
        found.retain(|candidate| candidate.starts_with(word));
        (start, found)
    }

    /// Returns the beginnings of the node expressions that work in the cluster's mode and in `command`.
    fn node_expressions(&self, command: &[&str]) -> impl Iterator<Item = &'static str> {
        let has_groups = matches!(command.first(), Some(&("partition" | "bridge")));
        let has_list =
            has_groups || matches!(command.first(), Some(&("kill" | "restart" | "wipe")));
        let expressions = [
            ("leader(", self.has_leaders),
            ("follower(", self.has_leaders),
            ("followers(", self.has_leaders && has_list),
            ("owner(", true),
            ("other(", true),
            ("rest ", has_groups),
        ];
        expressions
            .into_iter()
            .filter_map(|(expression, works)| works.then_some(expression))
    }

    /// Returns the words that may come next in a command, given its verb and the arguments `before` the cursor.
    fn argument_completions(&self, verb: &Verb, before: &[&str]) -> Vec<String> {
        let used = |word: &str| before.contains(&word);
        let last = before.last().copied().unwrap_or_default();
        if last == "via" || (verb.name == "plan" && last == "leave") {
            return self.node_names_except(&[]);
        }
        if verb.links.contains(&last) {
            return Vec::new();
        }
        if verb.name == "expect" && before.len() > 1 && before[0] == "owners" {
            return self.node_names_except(&before[2..]);
        }
        match (verb.name, before) {
            ("expect", ["leader", _] | ["not", "leader", _]) => return self.node_names_except(&[]),
            ("transfer", [_]) => return with_trailing_spaces(["to"]),
            _ => {}
        }
        if let Some(words) = service_completions(verb, before) {
            let is_given = |word: &str| {
                word.ends_with('=')
                    && current_transaction_item(before)
                        .iter()
                        .any(|it| it.starts_with(word))
            };
            return words
                .iter()
                .filter(|word| !is_given(word))
                .map(|word| match word.ends_with('=') {
                    true => (*word).to_owned(),
                    false => format!("{word} "),
                })
                .collect();
        }
        if before.is_empty() && !verb.words.is_empty() {
            return with_trailing_spaces(verb.words);
        }
        let plain = before.iter().filter(|word| !word.contains('=')).count();
        match next_argument_kind(verb, plain) {
            Some(ArgumentKind::Node) => return self.node_names_except(before),
            Some(ArgumentKind::Choices(choices)) if plain == before.len() => return choices,
            _ => {}
        }
        if plain < verb.required_argument_count() {
            return Vec::new();
        }
        let links = verb.links.iter().filter(|link| !used(link));
        let options = verb.options.iter().map(|option| format!("{option}="));
        let options = options.filter(|option| !before.iter().any(|word| word.starts_with(option)));
        with_trailing_spaces(links)
            .into_iter()
            .chain(options)
            .collect()
    }

    /// Returns the cluster's node names, except those in `named`.
    fn node_names_except(&self, named: &[&str]) -> Vec<String> {
        let left = self
            .nodes
            .iter()
            .filter(|node| !named.contains(&node.as_str()));
        with_trailing_spaces(left)
    }
}

/// Returns the keywords and options that may come next in a command of the data services. They depend on the
/// subcommand, which the verb table doesn't record. Returns `None` for other verbs.
fn service_completions(verb: &Verb, before: &[&str]) -> Option<&'static [&'static str]> {
    const WITH_SUBCOMMANDS: [&str; 6] = [
        "transact",
        "coordinator",
        "consumer",
        "index",
        "blob",
        "migration",
    ];
    Some(match (verb.name, current_transaction_item(before)) {
        (name, _) if !WITH_SUBCOMMANDS.contains(&name) => return None,
        ("coordinator", []) => &["kill", "restart", "recovery=", "takeover="],
        (_, []) => verb.words,
        ("coordinator", ["kill", ..]) => &["after="],
        ("coordinator", [first, ..]) if first.contains('=') => &["recovery=", "takeover="],
        ("transact", ["incr", _, ..]) => &["if=", "min=", "token=", "timeout="],
        ("transact", ["put", _, _, ..] | ["delete" | "check", _, ..]) => {
            &["if=", "token=", "timeout="]
        }
        ("transact", ["cas", _, _, _, ..]) => &["token=", "timeout="],
        ("transact", ["get", _, ..]) | ("migration", ["cutover", ..]) => &["timeout="],
        ("consumer" | "index", ["create", ..]) => return None,
        ("blob", ["put", _, ..]) => &["size=", "crash="],
        ("migration", ["start", ..]) => &["nodes=", "partitions=", "method=", "rate="],
        _ => &[],
    })
}

/// Returns the words after the last comma, which separates the items of a transaction.
fn current_transaction_item<'a, 'b>(words: &'a [&'b str]) -> &'a [&'b str] {
    words
        .rsplit(|word| word.ends_with(','))
        .next()
        .unwrap_or(words)
}

/// The kind of positional argument that a verb's usage string expects next.
#[derive(Debug, PartialEq, Eq)]
enum ArgumentKind {
    Node,
    /// One of several keywords. A setting's name ends in `=`.
    Choices(Vec<String>),
}

/// Reads the verb's usage string to find the argument that follows `plain` positional arguments. Returns `None` for
/// verbs that list their keywords in `Verb::words`.
fn next_argument_kind(verb: &Verb, plain: usize) -> Option<ArgumentKind> {
    if !verb.words.is_empty() {
        return None;
    }
    let shown = verb.usage.split(' ').skip(1);
    let shown: Vec<&str> = shown
        .take_while(|word| !["[via", "[as"].contains(word))
        .collect();
    let is_node = |word: &str| {
        let digits = word.trim_matches(['[', ']']).strip_prefix('n');
        digits.is_some_and(|digits| digits.starts_with(|first: char| first.is_ascii_digit()))
    };
    let repeats = |word: &str| word == "|" || word.starts_with("...");
    let mut words = shown.iter().filter(|word| !word.contains('='));
    if !shown.is_empty() && words.all(|word| is_node(word) || repeats(word)) {
        let named = shown.iter().filter(|word| is_node(word)).count();
        return (plain < named || shown.iter().any(|word| repeats(word)))
            .then_some(ArgumentKind::Node);
    }
    let word = shown.get(plain)?;
    if is_node(word) {
        return Some(ArgumentKind::Node);
    }
    if shown.get(plain + 1) != Some(&"|") {
        return None;
    }
    let choices = shown[plain..]
        .chunks(2)
        .take_while(|pair| pair.get(1).is_none_or(|bar| *bar == "|"));
    let choices: Vec<String> = choices
        .filter(|pair| pair[0].starts_with(|first: char| first.is_ascii_lowercase()))
        .map(|pair| match pair[0].split_once('=') {
            Some((name, _)) => format!("{name}="),
            None => format!("{} ", pair[0]),
        })
        .collect();
    (!choices.is_empty()).then_some(ArgumentKind::Choices(choices))
}

/// Skips any leading `label:` or `start name:`, and returns the words from the verb onward.
fn strip_label<'a, 'b>(mut words: &'a [&'b str]) -> &'a [&'b str] {
    loop {
        words = match words {
            ["start", name, rest @ ..] if name.ends_with(':') => rest,
            [label, rest @ ..] if label.ends_with(':') => rest,
            _ => return words,
        };
    }
}

fn verb_completions() -> Vec<String> {
    with_trailing_spaces(VERBS.iter().map(|verb| verb.name).chain(OWN_WORDS))
}

/// Appends a space to each completion, so that the user can type the next word right away.
fn with_trailing_spaces<T: std::fmt::Display>(words: impl IntoIterator<Item = T>) -> Vec<String> {
    words.into_iter().map(|word| format!("{word} ")).collect()
}

#[cfg(test)]
mod tests {
    use super::{ScenarioCompleter, VERBS};

    fn candidates(typed: &str) -> Vec<String> {
        let nodes = ["n1", "n2", "n3"].map(str::to_owned).to_vec();
        ScenarioCompleter {
            nodes,
            has_leaders: true,
        }
        .completion_candidates(typed)
        .1
    }

    #[test]
    fn the_first_word_completes_to_a_verb() {
        assert_eq!(candidates("pu"), ["put ", "purge "]);
        assert_eq!(candidates("help hea"), ["heal "]);
        assert!(candidates("ex").contains(&"exit ".to_owned()));
    }

    #[test]
    fn keywords_are_suggested_before_settings() {
        assert_eq!(candidates("show k"), ["key "]);
        assert_eq!(candidates("show balance "), ["keys=", "table="]);
        assert_eq!(
            candidates("expect no-"),
            ["no-lost-writes ", "no-resurrection "]
        );
        assert_eq!(candidates("plan "), ["join ", "leave "]);
        assert_eq!(candidates("plan join n6 z"), ["zone="]);
        for name in ["show", "expect"] {
            let verb = VERBS.iter().find(|verb| verb.name == name).unwrap();
            let words: Vec<String> = verb.words.iter().map(|word| format!("{word} ")).collect();
            assert_eq!(candidates(&format!("{name} ")), words);
        }
    }

    #[test]
    fn settings_and_clauses_are_suggested_after_required_arguments() {
        let (start, found) = ScenarioCompleter::default().completion_candidates("get cart rea");
        assert_eq!(start, 9);
        assert_eq!(found, ["read="]);
        assert!(candidates("put cart ").is_empty());
        assert_eq!(
            candidates("put cart milk "),
            [
                "via ", "as ", "write=", "context=", "timeout=", "table=", "ttl=", "token=", "to=",
                "session=", "client=", "if=", "wait="
            ]
        );
        let after = candidates("put cart milk via n1 write=2 ");
        assert!(!after.contains(&"via ".to_owned()) && !after.contains(&"write=".to_owned()));
        assert!(after.contains(&"as ".to_owned()) && after.contains(&"ttl=".to_owned()));
        assert!(candidates("get cart as ").is_empty());
        assert!(candidates("nonsense rea").is_empty());
        assert_eq!(candidates("cluster readr"), ["readrepair="]);
    }

    #[test]
    fn node_completion_suggests_cluster_nodes_not_yet_on_the_line() {
        assert_eq!(candidates("kill "), ["n1 ", "n2 ", "n3 "]);
        assert_eq!(candidates("restart n1 n"), ["n2 ", "n3 "]);
        assert_eq!(candidates("partition n1 | n3 "), ["n2 "]);
        assert_eq!(candidates("bridge n3 n1 | "), ["n2 "]);
        assert_eq!(candidates("oneway n2 "), ["n1 ", "n3 "]);
        assert_eq!(candidates("repair "), ["n1 ", "n2 ", "n3 "]);
        assert_eq!(candidates("pause n"), ["n1 ", "n2 ", "n3 "]);
        assert_eq!(candidates("get cart via "), ["n1 ", "n2 ", "n3 "]);
        assert_eq!(candidates("plan leave n"), ["n1 ", "n2 ", "n3 "]);
        assert_eq!(candidates("expect owners cart n2 "), ["n1 ", "n3 "]);
    }

    #[test]
    fn fault_options_are_suggested_after_the_node_name() {
        assert_eq!(candidates("link n1 n3 l"), ["loss="]);
        assert_eq!(candidates("network du"), ["duplicate="]);
        assert_eq!(candidates("clock n2 "), ["fine ", "drift="]);
        assert_eq!(
            candidates("disk n2 "),
            [
                "full ",
                "room ",
                "lie ",
                "failsync ",
                "flip ",
                "backup ",
                "restore ",
                "fine ",
                "slow="
            ]
        );
        assert!(candidates("isolate n2 ").is_empty() && candidates("hold n1 n2 ").is_empty());
        assert!(
            candidates("pause n2 ").is_empty()
                && candidates("scan ").contains(&"prefix=".to_owned())
        );
    }

    #[test]
    fn verbs_complete_after_a_label_or_start_prefix() {
        assert_eq!(candidates("start w1: pu"), ["put ", "purge "]);
        assert_eq!(
            candidates("after: show m"),
            ["members ", "metadata ", "migration "]
        );
        assert!(candidates("start ").is_empty());
    }

    #[test]
    fn node_expressions_are_offered_where_they_work() {
        assert_eq!(candidates("kill f"), ["follower(", "followers("]);
        assert_eq!(candidates("get cart via f"), ["follower("]);
        assert_eq!(candidates("partition n1 | r"), ["rest "]);
        assert_eq!(candidates("transfer cart "), ["to "]);
        assert_eq!(candidates("transfer cart to o"), ["owner(", "other("]);
        assert_eq!(candidates("expect leader cart l"), ["leader("]);
        assert_eq!(candidates("cluster mode=r"), ["mode=raft "]);
        assert!(candidates("put l").is_empty() && candidates("kill r").is_empty());
        let leaderless = ScenarioCompleter {
            nodes: vec!["n1".to_owned(), "old".to_owned()],
            has_leaders: false,
        };
        assert!(leaderless.completion_candidates("kill l").1.is_empty());
        assert_eq!(
            leaderless.completion_candidates("kill o").1,
            ["old ", "owner(", "other("]
        );
    }

    #[test]
    fn a_service_offers_only_the_options_of_its_subcommand() {
        for (typed, expected) in [
            ("coordinator ", "kill restart recovery=takeover="),
            ("coordinator kill ", "after="),
            ("coordinator restart ", ""),
            ("coordinator recovery=on ", "takeover="),
            ("transact incr a 1, c", "cas check "),
            ("transact incr a -1 min=0, incr b 1 m", "min="),
            ("transact put a ", ""),
            ("transact get a ", "timeout="),
            ("index create city s", "scope="),
            ("consumer kill audit ", ""),
            ("blob put video ", "size=crash="),
            ("blobs ", "chunk=manifest=grace="),
            ("stream ", "retention="),
            ("migration cutover ", "timeout="),
            ("target ", "kill restart "),
            ("expect seri", "serializable "),
        ] {
            assert_eq!(candidates(typed).concat(), expected, "{typed}");
        }
    }

    #[test]
    fn multibyte_whitespace_does_not_split_a_character() {
        let typed = "get\u{3000}ca";
        assert_eq!(
            ScenarioCompleter::default().completion_candidates(typed).0,
            6
        );
    }
}
