//! Parses the `lease acquire`, `lease renew` and `lease release` commands.

use core::time::Duration;

use super::request::parse_options;
use super::words::{ArgumentCursor, Parsed};
use crate::blocking::PutOptions;

/// An operation on a lease. `Acquire` and `Renew` carry the requested TTL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LeaseStep {
    Acquire(Duration),
    Renew(Duration),
    Release,
}

/// A parsed `lease` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LeaseLine {
    pub(crate) step: LeaseStep,
    pub(crate) name: String,
    pub(crate) holder: String,
    pub(crate) options: PutOptions,
}

pub(super) fn parse_lease(words: &mut ArgumentCursor<'_>) -> Parsed<LeaseLine> {
    let step = words.next_subcommand("acquire, renew or release")?;
    let name = words.next_word("the lease name")?.text();
    let holder = words.next_word("the lease holder")?.text();
    let mut options = parse_options(words)?;
    let step = match (step, options.ttl.take()) {
        ("release", None) => LeaseStep::Release,
        ("release", Some(_)) => {
            let column = words.find_assignment("ttl").map_or(1, |ttl| ttl.column);
            return Err(words
                .place
                .error(column, "release does not take a TTL: remove ttl="));
        }
        (_, None) => return Err(words.missing_argument_error("the lease duration (ttl=)")),
        ("acquire", Some(ttl)) => LeaseStep::Acquire(ttl),
        (_, Some(ttl)) => LeaseStep::Renew(ttl),
    };
    Ok(LeaseLine {
        step,
        name,
        holder,
        options,
    })
}
