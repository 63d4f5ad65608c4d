//! The `at` command, which schedules a fault or a request to occur while later lines run. Example: `at 4ms kill n2`.

use super::super::send::send;
use super::super::syntax::{ScriptLine, SourcePlace};
use super::super::values::duration;
use super::super::variables::Variables;
use super::words::{LineWords, Parsed};
use super::{ClusterAct, Instruction, command, done};
use crate::base::time::Mono;
use crate::{Code, Error};

/// The verbs that `at` can't schedule, because they control simulated time or only print output.
const UNPLANNED: [&str; 3] = ["at", "settle", "plan"];

pub(super) fn at(words: &mut LineWords<'_>) -> Parsed<ClusterAct> {
    let at = Mono(0).after(words.read("a time", duration)?);
    let line = ScriptLine {
        verb: words.word("the command to schedule")?.clone(),
        arguments: core::iter::from_fn(|| words.next()).cloned().collect(),
        start: None,
        ..words.line.clone()
    };
    drop(planned(words.place, &line)?);
    let number = words.place.line;
    Ok(done(move |cluster| {
        cluster.plan_at(at, move |cluster| {
            // Parse the line again here. The cluster may move to another thread, and the line is `Send` but the parsed
            // action is not.
            let place = SourcePlace {
                file: "",
                line: number,
            };
            let act = planned(place, &line).map_err(|wrong| Error::invalid(wrong.message))?;
            act(cluster).map(drop)
        })
    }))
}

fn planned(place: SourcePlace<'_>, line: &ScriptLine) -> Parsed<ClusterAct> {
    let refusal = || {
        let message = "only a fault, or a single-key request without variables, can be scheduled; for example: at 4ms kill n2";
        place.error(line.verb.column, message)
    };
    if UNPLANNED.contains(&line.verb.text().as_str()) {
        return Err(refusal());
    }
    match command(place, line)? {
        Instruction::Act(act) => Ok(act),
        Instruction::Request(request)
            if request.can_start()
                && request.bind.is_none()
                && request.variables().next().is_none() =>
        {
            Ok(done(move |cluster| {
                match send(cluster, &Variables::default(), *request) {
                    Ok(sent) => cluster.give_up(sent.ticket),
                    // The target node is down. That is a valid outcome, not an error in the script.
                    Err(error) if error.code() == Code::Unavailable => {
                        cluster.note(&error.to_string())
                    }
                    Err(error) => return Err(error),
                }
                Ok(())
            }))
        }
        _ => Err(refusal()),
    }
}
