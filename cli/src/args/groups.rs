//! Groups the commands in `kvorum --help`. Clap itself can only list subcommands under one heading.

use std::fmt::Write as _;

use super::STYLES;

/// Each heading, with the first of its commands. A group runs to the start of the next one, in the order of
/// [`CliCommand`](super::CliCommand), so a new command can't be left out of the help.
const GROUPS: [(&str, &str); 5] = [
    ("Study", "learn"),
    ("Experiment", "tour"),
    ("Run a live cluster", "serve"),
    ("Manage data", "backup"),
    ("Other", "book"),
];

/// Replaces the list of subcommands in `command`'s help with a grouped one.
pub(super) fn with_grouped_help(command: clap::Command) -> clap::Command {
    let (header, literal) = (STYLES.get_header(), STYLES.get_literal());
    let visible = || command.get_subcommands().filter(|one| !one.is_hide_set());
    let width = visible().map(|one| one.get_name().len()).max().unwrap_or(0);
    let mut list = String::new();
    for subcommand in visible() {
        let name = subcommand.get_name();
        if let Some((heading, _)) = GROUPS.iter().find(|(_, first)| *first == name) {
            let _ = writeln!(list, "\n{header}{heading}:{header:#}");
        }
        let about = subcommand.get_about().cloned().unwrap_or_default();
        let _ = writeln!(list, "  {literal}{name:width$}{literal:#}  {about}");
    }
    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n{list}\n\
         {header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}
