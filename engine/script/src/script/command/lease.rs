//! Parses the `lease acquire`, `lease renew` and `lease release` commands.

use core::time::Duration;

use super::request::options;
use super::words::{LineWords, Parsed};
use crate::blocking::PutOptions;

/// An operation on a lease. `Acquire` and `Renew` carry the requested TTL.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::script) enum LeaseStep {
    Acquire(Duration),
    Renew(Duration),
    Release,
}

/// A parsed `lease` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::script) struct LeaseLine {
    pub(in crate::script) step: LeaseStep,
    pub(in crate::script) name: String,
    pub(in crate::script) holder: String,
    pub(in crate::script) options: PutOptions,
}

pub(super) fn lease(words: &mut LineWords<'_>) -> Parsed<LeaseLine> {
    let step = words.fixed("acquire, renew or release")?;
    let name = words.word("the lease name")?.text();
    let holder = words.word("the lease holder")?.text();
    let mut options = options(words)?;
    let step = match (step, options.ttl.take()) {
        ("release", None) => LeaseStep::Release,
        ("release", Some(_)) => {
            let column = words.assignment("ttl").map_or(1, |ttl| ttl.column);
            return Err(words
                .place
                .error(column, "release does not take a TTL: remove ttl="));
        }
        (_, None) => return Err(words.missing("the lease duration (ttl=)")),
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
