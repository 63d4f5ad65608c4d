//! Converts a released command into today's, with the default for each option that it lacks.

use super::args::{Command, ExerciseCommand, ProgressAction, RecordAction, StoreAction};
use crate::args::{
    CliCommand, DatabaseOperation, EstimateOptions, ExerciseOperation, PlanOptions,
    ProgressOperation, ProgressOptions, QuizOptions, RestoreOptions, ServeOptions, StoreOperation,
    StoreReportArgs, TortureOptions,
};

impl From<&Command> for CliCommand {
    fn from(command: &Command) -> Self {
        match command {
            Command::Learn(args) => Self::Learn {
                args: args.clone(),
                own: Default::default(),
            },
            Command::Read(args) => Self::Read(args.clone()),
            Command::Plan(args) => Self::Plan(PlanOptions {
                schedule: args.clone(),
                level: None,
                project: None,
                short: None,
                done: false,
                calendar: None,
            }),
            Command::Quiz(args) => Self::Quiz(QuizOptions {
                session: args.clone(),
                topic: None,
            }),
            Command::Speak(args) => Self::Speak(args.clone()),
            Command::Exercise(args) => Self::Exercise(exercise_operation(args.command.clone())),
            Command::Hunt(args) => Self::Hunt {
                args: args.clone(),
                json: false,
            },
            Command::Interview(args) => Self::Interview(args.clone()),
            Command::Progress(args) => Self::Progress(ProgressOptions {
                json: args.json,
                action: args.action.clone().map(|action| match action {
                    ProgressAction::Export { file } => ProgressOperation::Export { file },
                    ProgressAction::Import { file } => ProgressOperation::Import { file },
                    ProgressAction::Reset { lesson } => ProgressOperation::Reset {
                        lesson: Some(lesson),
                        all: false,
                    },
                }),
            }),
            Command::Cheatsheet(args) => Self::Cheatsheet(args.clone()),
            Command::Tour(args) => Self::Tour(args.clone()),
            Command::Run(args) => Self::Run(args.clone()),
            Command::Cluster(args) => Self::Cluster(args.clone()),
            Command::Ring(args) => Self::Ring(args.clone()),
            Command::PlanTopology(args) => Self::PlanTopology(args.clone()),
            Command::Estimate(args) => Self::Estimate(Box::new(EstimateOptions {
                inputs: (**args).clone(),
                hardware: None,
                catalog: None,
                print_catalog: false,
                json: false,
            })),
            Command::Torture(args) => Self::Torture(TortureOptions {
                runs: args.clone(),
                server: false,
                replay: None,
                services: false,
                json: false,
            }),
            Command::Serve(args) => Self::Serve(ServeOptions {
                cluster: args.clone(),
                mode: None,
                replication: None,
            }),
            Command::Top(args) => Self::Top {
                args: args.clone(),
                json: false,
            },
            Command::Fault(args) => Self::Fault {
                args: args.clone(),
                json: false,
            },
            Command::Node(args) => Self::Node(args.clone()),
            Command::Backup(args) => Self::Backup(args.clone()),
            Command::Restore(args) => Self::Restore(RestoreOptions {
                backup: args.clone(),
                shards: None,
            }),
            Command::Store(args) => Self::Store(store_operation(args.action.clone())),
            Command::Record(args) => Self::Record(match args.action {
                RecordAction::Check => DatabaseOperation::Check { json: false },
                RecordAction::Rebuild => DatabaseOperation::Rebuild,
            }),
            Command::Book(args) => Self::Book(args.clone()),
            Command::Completions(args) => Self::Completions(args.clone()),
            Command::Man(args) => Self::Man(args.clone()),
            Command::MdbookPreprocess(args) => Self::MdbookPreprocess(args.clone()),
            Command::ServeNode(args) => Self::ServeNode(args.clone()),
        }
    }
}

fn exercise_operation(command: ExerciseCommand) -> ExerciseOperation {
    match command {
        ExerciseCommand::List { filter } => ExerciseOperation::List {
            filter,
            json: false,
        },
        ExerciseCommand::Start { exercise, lang } => ExerciseOperation::Start { exercise, lang },
        ExerciseCommand::Check { which, seed } => ExerciseOperation::Check { which, seed },
        ExerciseCommand::Watch(args) => ExerciseOperation::Watch(args),
        ExerciseCommand::Hint { exercise } => ExerciseOperation::Hint { exercise },
        ExerciseCommand::Solution { which, show_me } => {
            ExerciseOperation::Solution { which, show_me }
        }
        ExerciseCommand::Clock { exercise, stop } => ExerciseOperation::Clock { exercise, stop },
        ExerciseCommand::Reset(args) => ExerciseOperation::Reset(args),
        ExerciseCommand::Run(args) => ExerciseOperation::Run(args),
        ExerciseCommand::Attach(args) => ExerciseOperation::Attach(args),
        ExerciseCommand::Torture { which, seeds } => ExerciseOperation::Torture { which, seeds },
        ExerciseCommand::Judge => ExerciseOperation::Judge,
        ExerciseCommand::Lint {
            exercise,
            lang,
            lessons,
        } => ExerciseOperation::Lint {
            exercise,
            lang,
            lessons,
            json: false,
        },
    }
}

fn store_operation(action: StoreAction) -> StoreOperation {
    let report = |folder| StoreReportArgs {
        folder,
        json: false,
    };
    match action {
        StoreAction::Stats(args) => StoreOperation::Stats(report(args)),
        StoreAction::Verify(args) => StoreOperation::Verify(report(args)),
        StoreAction::Dump {
            folder,
            prefix,
            limit,
        } => StoreOperation::Dump {
            folder,
            prefix,
            limit,
        },
        StoreAction::Put { folder, key, value } => StoreOperation::Put { folder, key, value },
        StoreAction::Get { folder, key } => StoreOperation::Get { folder, key },
        StoreAction::Load {
            folder,
            file,
            options,
        } => StoreOperation::Load {
            folder,
            file,
            options,
        },
        StoreAction::Compact(args) => StoreOperation::Compact(report(args)),
        StoreAction::Repair(args) => StoreOperation::Repair(report(args)),
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use crate::args::{Args, CliCommand, CommandLine};

    #[test]
    fn a_released_command_converts_to_what_the_same_words_mean_today() {
        for line in [
            "estimate --users 5",
            "exercise list ring",
            "exercise torture 3.4",
            "fault kill n1",
            "hunt",
            "plan --minutes 20",
            "progress --json",
            "progress export",
            "progress reset --lesson 2",
            "record check",
            "restore file",
            "serve --nodes 5",
            "store dump data",
            "store put data key value",
            "store verify data",
            "top --once",
            "torture --seed 3",
        ] {
            let words = || ["kvorum"].into_iter().chain(line.split(' '));
            let released = Args::try_parse_from(words()).unwrap().command;
            let converted = released.as_ref().map(CliCommand::from);
            let parsed = CommandLine::try_parse_from(words()).unwrap().command;
            assert_eq!(format!("{converted:?}"), format!("{parsed:?}"));
        }
    }
}
