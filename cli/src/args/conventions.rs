//! Tests that walk the whole command tree, so that a new command has to follow the same conventions as the others.

use clap::error::ErrorKind;
use clap::{Arg, ArgMatches, Command, FromArgMatches as _};

use super::examples::EXAMPLES;
use super::groups::AUTHOR_COMMANDS;
use super::{CliCommand, CommandLine, command};

/// The commands without `--json`, because they print no report. Decide this for every new command.
#[rustfmt::skip]
const NOT_REPORTS: &[&str] = &[
    // These hold a conversation, or coach the learner. The exit code says whether a check passed.
    "", "learn", "quiz", "speak", "tour", "cluster", "exercise check", "exercise watch", "exercise run",
    "exercise replay", "exercise torture", "exercise clock", "exercise follow-up", "hunt check", "hunt trace", "challenge start", "challenge answer",
    "challenge draw", "challenge hint", "challenge puzzle", "challenge reset", "challenge solution", "challenge watch",
    // These print a document, or the user's own data.
    "read", "cheatsheet", "exercise hint", "exercise solution", "hunt hint", "hunt solution", "progress export",
    "store dump", "store get", "completions", "man", "project show", "project hint", "project play",
    // These make a change and confirm it.
    "exercise start", "exercise reset", "hunt start", "progress import", "progress reset", "progress rebuild",
    "node add", "node remove", "node replace", "node wait", "backup", "restore", "store put", "store load",
    "book build", "project start",
];

/// Returns every command that a learner or an author runs, with its path.
fn visible_commands() -> Vec<(String, Command)> {
    let mut root = command();
    root.build();
    let mut all = vec![(String::new(), root)];
    let mut next = 0;
    while let Some((path, parent)) = all.get(next).cloned() {
        for child in parent.get_subcommands() {
            let path = format!("{path} {}", child.get_name()).trim().to_owned();
            let is_shown = !child.is_hide_set() && child.get_name() != "help";
            if is_shown || AUTHOR_COMMANDS.contains(&path.as_str()) {
                all.push((path, child.clone()));
            }
        }
        next += 1;
    }
    all
}

fn find_option<'c>(command: &'c Command, name: &str) -> Option<&'c Arg> {
    let mut all = command.get_arguments();
    all.find(|arg| arg.get_long() == Some(name))
}

/// Parses a command line as a shell would, up to any redirection.
fn parse_command_line(line: &str) -> Result<ArgMatches, clap::Error> {
    let line = line.split(" > ").next().unwrap();
    let parts = line.split('"').enumerate();
    let words = parts.flat_map(|(at, part)| match at % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    command().try_get_matches_from(words)
}

/// Returns the parsed arguments in a form that can be compared.
fn parse_to_debug_text(line: &str) -> String {
    let matches = parse_command_line(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    format!("{:?}", CommandLine::from_arg_matches(&matches).unwrap())
}

/// Returns the output of `-h` and of `--help`, at most 80 columns wide and whatever the terminal's size.
fn help_pages(command: &Command) -> [String; 2] {
    let mut command = command.clone().term_width(80);
    [command.render_help(), command.render_long_help()].map(|page| page.to_string())
}

#[test]
fn every_help_page_ends_with_an_example_and_fits_80_columns() {
    for (path, command) in visible_commands() {
        for page in help_pages(&command) {
            let last = page.lines().last().unwrap();
            let start = format!("    kvorum {path}");
            assert!(last.starts_with(&start), "add to EXAMPLES:\n{page}");
            assert!(
                page.lines().all(|line| line.chars().count() <= 80),
                "{page}"
            );
        }
    }
}

#[test]
fn every_example_parses_and_is_shown_on_one_line() {
    let commands = visible_commands();
    for (path, _, line) in EXAMPLES {
        if let Err(error) = parse_command_line(line) {
            assert_eq!(error.kind(), ErrorKind::DisplayHelp, "{line}: {error}");
        }
        assert!(!line.contains('\''), "cmd.exe has no single quotes: {line}");
        let (_, command) = commands
            .iter()
            .find(|(known, _)| known == path)
            .expect(path);
        assert!(
            help_pages(command).iter().all(|page| page.contains(line)),
            "{line}"
        );
    }
}

#[test]
fn every_report_has_json() {
    let commands = visible_commands();
    let runnable = commands
        .iter()
        .filter(|(_, one)| !one.is_subcommand_required_set());
    let without = runnable.filter(|(_, one)| find_option(one, "json").is_none());
    let mut without = Vec::from_iter(without.map(|(path, _)| path.as_str()));
    let mut expected = NOT_REPORTS.to_vec();
    without.sort_unstable();
    expected.sort_unstable();
    assert_eq!(without, expected);
}

#[test]
fn each_concept_has_one_option_name() {
    for (path, command) in visible_commands() {
        for arg in command.get_arguments().filter(|arg| !arg.is_hide_set()) {
            let aliases = arg.get_visible_aliases().unwrap_or_default();
            assert!(aliases.is_empty(), "{path} shows {aliases:?}");
            let help = arg.get_help().map(ToString::to_string).unwrap_or_default();
            let summary = help.split(['.', ',']).next().unwrap();
            let values = arg.get_possible_values();
            let is_mode = |one: &clap::builder::PossibleValue| {
                !one.is_hide_set() && ["raft", "leaderless"].contains(&one.get_name())
            };
            if values.iter().any(is_mode) || summary.contains("replication mode") {
                assert_eq!(arg.get_long(), Some("mode"), "{path}");
                assert_eq!(
                    values.iter().filter(|one| is_mode(one)).count(),
                    2,
                    "{path}"
                );
            }
            if summary.contains("replication factor") {
                assert_eq!(arg.get_long(), Some("replication"), "{path}");
            }
        }
    }
}

#[test]
fn every_choice_takes_any_letter_case_and_every_count_takes_a_suffix() {
    use core::any::TypeId;
    let counts = [
        TypeId::of::<u32>(),
        TypeId::of::<u64>(),
        TypeId::of::<usize>(),
    ];
    let mut checked = 0;
    for (path, command) in visible_commands() {
        for arg in command.get_arguments() {
            let parser = arg.get_value_parser();
            let typed = match (arg.get_possible_values().first(), arg.get_id().as_str()) {
                (Some(choice), _) => choice.get_name().to_uppercase(),
                (_, "minutes" | "model_timeout") => "2 min".to_owned(),
                _ if counts.iter().any(|id| parser.type_id() == *id) => "0.003k".to_owned(),
                _ => continue,
            };
            let alone = Command::new("kvorum").arg(Arg::new("value").value_parser(parser.clone()));
            assert!(
                alone.try_get_matches_from(["kvorum", &typed]).is_ok(),
                "{path} {arg} rejects {typed}"
            );
            checked += 1;
        }
    }
    assert!(checked > 40, "{checked}");
}

#[test]
fn every_lesson_argument_takes_a_number_a_name_or_a_topic() {
    let mut found = 0;
    // `read` keeps its argument as text, because it also takes `source`.
    for (path, command) in visible_commands().iter().filter(|(path, _)| path != "read") {
        for arg in command
            .get_arguments()
            .filter(|arg| arg.get_id() == "lesson")
        {
            let flag = if arg.is_positional() { "" } else { "--lesson" };
            let with = |lesson| {
                let line = format!("kvorum {path} {flag} {lesson}");
                let matches = parse_command_line(&line).unwrap();
                match CommandLine::from_arg_matches(&matches).unwrap().command {
                    // The quiz also keeps the topic, because it starts with that.
                    Some(CliCommand::Quiz(quiz)) => quiz.lesson.unwrap().0.to_string(),
                    command => format!("{command:?}"),
                }
            };
            assert_eq!(with("replication"), with("3"));
            assert_eq!(with("raft"), with("3"));
            assert_ne!(with("lsm"), with("3"));
            found += 1;
        }
    }
    assert!(found >= 4);
}

#[test]
fn exercises_and_projects_accept_both_names_of_the_language_option() {
    for start in ["exercise start 2.1", "project start"] {
        assert_eq!(
            parse_to_debug_text(&format!("kvorum {start} --language java")),
            parse_to_debug_text(&format!("kvorum {start} --lang java"))
        );
    }
}

#[test]
fn the_catalog_is_printed_only_without_inputs() {
    parse_command_line("kvorum estimate --print-catalog --db a").unwrap();
    parse_command_line("kvorum estimate --users 5 --zones 3 --hardware ssd").unwrap();
    for input in ["--users 5", "--zones 3", "--hardware ssd"] {
        let error = parse_command_line(&format!("kvorum estimate --print-catalog {input}"));
        assert_eq!(error.unwrap_err().kind(), ErrorKind::ArgumentConflict);
    }
}
