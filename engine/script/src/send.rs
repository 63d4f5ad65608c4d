//! Sends the single-key requests of a script.

use crate::blocking::{Cluster, Conflict, PutOptions, Ticket};
use crate::command::{Action, RequestLine, ScriptCondition};
use crate::crdt::Change;
use crate::node::{Condition, Edit};
use crate::syntax::format_script_word;
use crate::variables::Variables;
use crate::{Error, Result};

/// A request that is in flight, with the information needed to print its result.
#[derive(Debug)]
pub(crate) struct SentRequest {
    pub(crate) ticket: Ticket,
    pub(crate) shows: OutputKind,
    /// The variable named by `as $c`, which receives the response's context or version.
    pub(crate) bind: Option<String>,
    /// The conflict resolution policy of the key's table.
    pub(crate) conflict: Conflict,
}

/// The kind of output that a successful request prints.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OutputKind {
    /// Print `ok`.
    Ok,
    /// Print the values that the request read.
    Values,
    /// Print the sum that the increment produced.
    Sum,
}

/// Returns the conflict policy of the request's table. In the leader-based modes, every key is a register.
pub(crate) fn conflict_policy(cluster: &Cluster, request: &RequestLine) -> Result<Conflict> {
    let conflict = cluster.conflict(request.options.table.as_deref())?;
    Ok(match cluster.mode().has_leaders() {
        true => Conflict::Cas,
        false => conflict,
    })
}

/// Sends a single-key request without waiting for the response.
pub(crate) fn send_request(
    cluster: &mut Cluster,
    variables: &Variables,
    request: RequestLine,
) -> Result<SentRequest> {
    let conflict = conflict_policy(cluster, &request)?;
    // A write to a register normally goes through `change`, which rejects a put or delete that has
    // no condition. In the leader-based modes every key is a register, but the leader already
    // orders all writes. There, a put or delete without `context=` or `if=` is sent as an ordinary
    // write.
    let is_plain = cluster.mode().has_leaders()
        && request.context.is_none()
        && matches!(request.action, Action::Put(..) | Action::Delete(_));
    let by_agreement = conflict == Conflict::Cas && !is_plain || request.conditions.is_some();
    let edit = match &request.action {
        Action::Put(_, value) => Some(Edit::Put(value.clone().into())),
        Action::Delete(_) => Some(Edit::Delete),
        Action::Update(_, Change::Add(by)) => Some(Edit::Add(*by)),
        _ => None,
    };
    let options = || {
        let context = request.context.as_ref();
        let context = context
            .map(|name| variables.causal_context(name))
            .transpose()?;
        Ok::<_, Error>(PutOptions {
            context,
            ..request.options.clone()
        })
    };
    let (ticket, shows) = match (&request.action, edit) {
        (Action::Put(key, _) | Action::Delete(key) | Action::Update(key, _), Some(edit))
            if by_agreement =>
        {
            send_compare_and_set(cluster, variables, key, edit, &request)?
        }
        (Action::Get(key), _) => {
            let options = request.options.to_read_options();
            let ticket = match request.is_cached {
                true => cluster.cache().start_get(key, &options)?,
                false => cluster.start_get(key, &options)?,
            };
            (ticket, OutputKind::Values)
        }
        (Action::Put(key, value), _) => {
            (cluster.start_put(key, value, &options()?)?, OutputKind::Ok)
        }
        (Action::Delete(key), _) => (cluster.start_delete(key, &options()?)?, OutputKind::Ok),
        (Action::Update(key, change), _) => (
            cluster.start_update(key, change, &options()?)?,
            OutputKind::Ok,
        ),
        (Action::Scan { .. } | Action::GetMany(_) | Action::PutMany(_), _) => {
            return Err(Error::invalid(
                "'start' works only with a single-key request",
            ));
        }
    };
    Ok(SentRequest {
        ticket,
        shows,
        bind: request.bind,
        conflict,
    })
}

/// Sends a compare-and-set request. Its conditions come from `if=`, and from `context=`, which requires the version
/// stored in that variable.
fn send_compare_and_set(
    cluster: &mut Cluster,
    variables: &Variables,
    key: &[u8],
    edit: Edit,
    request: &RequestLine,
) -> Result<(Ticket, OutputKind)> {
    let shows = match edit {
        Edit::Add(_) => OutputKind::Sum,
        Edit::Put(_) | Edit::Delete => OutputKind::Ok,
    };
    if shows == OutputKind::Ok && request.conditions.is_none() && request.context.is_none() {
        return Err(Error::invalid(format!(
            "this table holds registers, so a write to {} needs a condition: add if=absent, if=exists, if=version:3 \
             or if=value:milk, or use if=any to write unconditionally",
            format_script_word(key)
        )));
    }
    let mut conditions = Vec::new();
    for condition in request.conditions.iter().flatten() {
        conditions.push(match condition {
            ScriptCondition::Holds(condition) => condition.clone(),
            ScriptCondition::VersionOf(name) => {
                Condition::Version(variables.register_version(name)?)
            }
        });
    }
    let mut options = request.options.clone();
    if let Some(name) = &request.context {
        options.context = Some(variables.register_version_and_context(name)?.1.clone());
    }
    let ticket = cluster.start_cas(key, &conditions, edit, &options)?;
    Ok((ticket, shows))
}
