//! Lays out the commands in `kvorum --help`. Clap itself can only list them all, under one heading.

use std::fmt::Write as _;

use super::STYLES;

/// The commands that a learner needs, which the help describes.
pub(super) const MAIN_COMMANDS: [&str; 8] = [
    "learn",
    "plan",
    "read",
    "quiz",
    "challenge",
    "exercise",
    "interview",
    "progress",
];

/// The other commands, which the help only names. A test checks that none is missing.
#[rustfmt::skip]
pub(super) const OTHER_COMMANDS: [(&str, &[&str]); 5] = [
    ("Practice", &["speak", "cheatsheet", "hunt", "project"]),
    ("Simulator", &["tour", "run", "cluster", "ring", "plan-topology", "torture"]),
    ("Designs", &["design", "estimate"]),
    ("Real store", &["serve", "top", "fault", "node", "backup", "restore", "store"]),
    ("Setup", &["book", "completions", "man"]),
];

/// The commands for the course's authors. They work, but no other command's help lists them.
pub(super) const AUTHOR_COMMANDS: [&str; 3] = ["quiz lint", "quiz simulate", "exercise lint"];

/// The width of the names and labels on the left, in columns.
const LABEL_COLUMNS: usize = 10;

/// Replaces the list of subcommands in `command`'s help with the main ones, followed by the names of the others.
pub(super) fn with_grouped_help(command: clap::Command) -> clap::Command {
    let (header, literal) = (STYLES.get_header(), STYLES.get_literal());
    let mut list = format!("\n{header}Study:{header:#}\n");
    for name in MAIN_COMMANDS {
        let about = command.find_subcommand(name).and_then(|it| it.get_about());
        let about = about.cloned().unwrap_or_default();
        let _ = writeln!(list, "  {literal}{name:LABEL_COLUMNS$}{literal:#}  {about}");
    }
    let _ = writeln!(list, "\n{header}More commands:{header:#}");
    for (label, names) in OTHER_COMMANDS {
        let names = Vec::from_iter(names.iter().map(|it| format!("{literal}{it}{literal:#}")));
        let _ = writeln!(list, "  {label:LABEL_COLUMNS$}  {}", names.join(", "));
    }
    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n{list}\n\
         {header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}
