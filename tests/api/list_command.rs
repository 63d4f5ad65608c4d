//! Prints what the command's parser accepts, including everything that `--help` hides. `command_api.py` compiles it.
//!
//! An alias gets the same lines as the main name, so a rename that keeps the old name as an alias only adds lines.

use clap::{Arg, ArgAction, Command};

fn main() {
    let mut command = kvorum_cli::args::command();
    command.build();
    print_command("kvorum", &command);
}

fn print_command(path: &str, command: &Command) {
    println!("command {path}");
    let mut required = Vec::new();
    for argument in command.get_arguments() {
        let names = spellings(argument);
        for name in &names {
            print_argument(&format!("{path} {name}"), argument);
        }
        if argument.is_required_set() {
            required.push(names.join("|"));
        }
    }
    if command.is_subcommand_required_set() {
        required.push("SUBCOMMAND".to_owned());
    }
    println!("required {path}: ({})", required.join(" "));
    for subcommand in command.get_subcommands() {
        for name in subcommand.get_all_aliases().chain([subcommand.get_name()]) {
            match name {
                // Clap repeats the whole tree below `help`.
                "help" => println!("command {path} help"),
                _ => print_command(&format!("{path} {name}"), subcommand),
            }
        }
    }
}

/// Returns every name of an option, or the position of a positional argument.
fn spellings(argument: &Arg) -> Vec<String> {
    let mut longs = argument.get_all_aliases().unwrap_or_default();
    longs.extend(argument.get_long());
    let mut shorts = argument.get_all_short_aliases().unwrap_or_default();
    shorts.extend(argument.get_short());
    let longs = longs.iter().map(|name| format!("--{name}"));
    let shorts = shorts.iter().map(|name| format!("-{name}"));
    let position = argument.get_index().map(|index| format!("#{index}"));
    longs.chain(shorts).chain(position).collect()
}

fn print_argument(name: &str, argument: &Arg) {
    let count = argument.get_num_args().unwrap_or_default();
    if count.min_values() == 0 && !argument.is_positional() {
        println!("argument {name}: takes no value");
    }
    if count.takes_values() {
        println!("argument {name}: takes a value");
    }
    if count.max_values() > 1 {
        println!("argument {name}: takes several values");
    }
    if matches!(argument.get_action(), ArgAction::Append | ArgAction::Count) {
        println!("argument {name}: repeats");
    }
    if let Some(delimiter) = argument.get_value_delimiter() {
        println!("delimiter {name}: {delimiter}");
    }
    if let Some(variable) = argument.get_env() {
        println!("environment {name}: {}", variable.display());
    }
    for value in argument.get_possible_values() {
        for spelling in value.get_name_and_aliases() {
            println!("value {name}: {spelling}");
        }
    }
}
