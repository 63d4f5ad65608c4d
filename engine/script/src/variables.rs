//! Script variables such as `$c`, which hold a causal context or a register's version.

use std::collections::BTreeMap;

use crate::base::limits::SCRIPT_NAMES_MAX;
use crate::blocking::{Context, Read};
use crate::command::Variable;
use crate::{Error, Result};

/// The value of a script variable: the version of a key that a client has seen.
#[derive(Clone, Debug)]
enum KnownVersion {
    /// The causal context of an ordinary key, which identifies the writes that the client has seen.
    Context(Context),
    /// The version number of a compare-and-set register, and the context that stands for it.
    Version(u64, Context),
}

/// The variables defined so far in a script, by name.
#[derive(Debug, Default)]
pub(crate) struct Variables(BTreeMap<String, KnownVersion>);

impl Variables {
    pub(crate) fn contains(&self, name: &str) -> bool {
        self.0.contains_key(name)
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    /// Stores the version (for a register) or the causal context from the response `response` in variable `name`. `response` is
    /// `None` if the request failed.
    pub(crate) fn bind(
        &mut self,
        name: String,
        of_register: bool,
        response: Option<&Read>,
    ) -> Result<()> {
        check_capacity(self.0.len(), "variables")?;
        let seen = |read: &Read| match of_register {
            true => KnownVersion::Version(read.version, read.context.clone()),
            false => KnownVersion::Context(read.context.clone()),
        };
        match response {
            Some(read) => drop(self.0.insert(name, seen(read))),
            // A failed request keeps the variable's previous value, or makes it empty if it had none.
            None => drop(self.0.entry(name).or_insert(seen(&Read::default()))),
        }
        Ok(())
    }

    /// Returns the causal context stored in a variable, for use in `context=`.
    pub(crate) fn causal_context(&self, (name, _): &Variable) -> Result<Context> {
        match self.0.get(name) {
            Some(KnownVersion::Version(..)) => Err(Error::invalid(format!(
                "${name} is a register's version, but this table has no registers: bind it with a get of this key"
            ))),
            Some(KnownVersion::Context(context)) => Ok(context.clone()),
            None => Ok(Context::default()),
        }
    }

    /// Returns the register version stored in a variable, for use in `version:$c`.
    pub(crate) fn register_version(&self, variable: &Variable) -> Result<u64> {
        Ok(self.register_version_and_context(variable)?.0)
    }

    /// Returns the version and the context that a variable holds for a register.
    pub(crate) fn register_version_and_context(
        &self,
        (name, _): &Variable,
    ) -> Result<(u64, &Context)> {
        match self.0.get(name) {
            Some(KnownVersion::Version(version, context)) => Ok((*version, context)),
            _ => Err(Error::invalid(format!(
                "${name} was bound in a different kind of table, so it is not a version: bind it with a get of the \
                 register"
            ))),
        }
    }
}

pub(crate) fn check_capacity(count: usize, what: &str) -> Result<()> {
    if count < SCRIPT_NAMES_MAX {
        return Ok(());
    }
    Err(Error::Overloaded {
        detail: format!("the limit of {SCRIPT_NAMES_MAX} {what} is reached"),
    })
}
