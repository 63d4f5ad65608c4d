//! Non-blocking client requests, which let several requests be in flight at once.

use bytes::Bytes;
use kvorum::base::limits::VALUE_BYTES_MAX;
use kvorum::blocking::{Cluster, GetOptions, PutOptions, Ticket};
use kvorum::crdt::Change;
use kvorum::node::Edit;

use crate::cluster::read_put_options;
use crate::failure::Failure;
use crate::registers::read_conditions;
use crate::request::Request;
use crate::response::Response;

/// The kinds of non-blocking request, in the same order as in `dev.kvorum.internal.Verb`.
#[derive(Clone, Copy, Debug)]
enum SentVerb {
    Get,
    Put,
    Delete,
    Cas,
    CasDelete,
    Increment,
    Add,
    Remove,
    Set,
    Assign,
    Unset,
}

const VERBS: [SentVerb; 11] = [
    SentVerb::Get,
    SentVerb::Put,
    SentVerb::Delete,
    SentVerb::Cas,
    SentVerb::CasDelete,
    SentVerb::Increment,
    SentVerb::Add,
    SentVerb::Remove,
    SentVerb::Set,
    SentVerb::Assign,
    SentVerb::Unset,
];

/// The tickets of a cluster's non-blocking requests. Java identifies a request by its index in this list.
pub(crate) type SentRequests = Vec<Ticket>;

/// Starts a request without waiting for it, and returns its index. For a read, Java sends the consistency level in the
/// field that normally holds the write level.
pub(crate) fn start_request(
    cluster: &mut Cluster,
    sent: &mut SentRequests,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let verb = request.read_enum(&VERBS)?;
    let key = request.read_key()?;
    let words = request.read_list(|request| {
        let word = request.read_bytes("value", VALUE_BYTES_MAX)?;
        Ok(Bytes::copy_from_slice(word))
    })?;
    let by = request.read_handle()?.cast_signed();
    let (conditions, options) = (read_conditions(request)?, read_put_options(request)?);
    let word = |place: usize| words.get(place).cloned().unwrap_or_default();
    let change = |change: Change| (change, &options);
    let (change, options) = match verb {
        SentVerb::Get => {
            let ticket = cluster.start_get(key, &to_get_options(&options)?)?;
            return Ok(register_ticket(sent, ticket));
        }
        SentVerb::Put => {
            let ticket = cluster.start_put(key, &word(0), &options)?;
            return Ok(register_ticket(sent, ticket));
        }
        SentVerb::Delete => {
            let ticket = cluster.start_delete(key, &options)?;
            return Ok(register_ticket(sent, ticket));
        }
        SentVerb::Cas | SentVerb::CasDelete => {
            let edit = match verb {
                SentVerb::Cas => Edit::Put(word(0)),
                _ => Edit::Delete,
            };
            let ticket = cluster.start_cas(key, &conditions, edit, &options)?;
            return Ok(register_ticket(sent, ticket));
        }
        SentVerb::Increment => {
            let ticket = cluster.start_increment(key, by, &conditions, &options)?;
            return Ok(register_ticket(sent, ticket));
        }
        SentVerb::Add => change(Change::Insert(word(0))),
        SentVerb::Remove => change(Change::Remove(word(0))),
        SentVerb::Set => change(Change::Set {
            field: word(0),
            value: word(1),
        }),
        SentVerb::Assign => change(Change::Assign(word(0))),
        SentVerb::Unset => change(Change::Unset { field: word(0) }),
    };
    let ticket = cluster.start_update(key, &change, options)?;
    Ok(register_ticket(sent, ticket))
}

/// Keeps a ticket, and returns the index by which Java waits for it.
pub(crate) fn register_ticket(sent: &mut SentRequests, ticket: Ticket) -> Response {
    sent.push(ticket);
    Response::new().put_number(sent.len() as u64 - 1)
}

/// Converts the options of `Begin.get`, which takes write options, and rejects those that only a write can use.
fn to_get_options(options: &PutOptions) -> Result<GetOptions, Failure> {
    if options.context.is_some() || options.ttl.is_some() || options.token.is_some() {
        return Err(Failure::invalid(
            "the context, ttl and token options apply only to writes; remove them from this get",
        ));
    }
    if options.wait.is_some() {
        return Err(Failure::invalid(
            "the wait option applies only to writes; remove it from this get",
        ));
    }
    Ok(options.to_read_options())
}

/// Reads a request's index and returns its ticket. The ticket stays, so that an interrupted wait can be repeated.
pub(crate) fn read_ticket(sent: &[Ticket], request: &mut Request<'_>) -> Result<Ticket, Failure> {
    let place = usize::try_from(request.read_handle()?).unwrap_or(usize::MAX);
    let ticket = sent.get(place).copied();
    ticket.ok_or_else(|| Failure::internal("there is no such request"))
}
