//! Gives the clients' history to the engine's linearizability checker, which the lessons' labs use too.

use kvorum::NodeId;
use kvorum::check::{Asked, History, Operation, Outcome, linearizable};
use kvorum::node::{Answer, Level};
use kvorum_base::time::Mono;

use crate::interpreter::{KeyWrite, WriteEffect};
use crate::run::SeenRequest;

/// Returns whether some order of the requests explains every read, or `None` if the checker can't tell. A write without
/// an acknowledgment may take effect at any later time.
pub(crate) fn is_linearizable(
    writes: &[(KeyWrite, SeenRequest)],
    reads: &[SeenRequest],
) -> Option<bool> {
    if writes
        .iter()
        .all(|it| it.0.effect != WriteEffect::Increment)
    {
        return check_register(writes, reads, &SeenRequest::value);
    }
    // The checker knows registers, so each increment counts as one that is set once.
    writes.iter().try_fold(true, |all, write| {
        Some(
            all && check_register(&[*write], reads, &|it| {
                write.0.count_in(it.value()) * write.0.number
            })?,
        )
    })
}

fn check_register(
    writes: &[(KeyWrite, SeenRequest)],
    reads: &[SeenRequest],
    value_of: &dyn Fn(&SeenRequest) -> u64,
) -> Option<bool> {
    let requests = Vec::from_iter(writes.iter().map(|it| &it.1).chain(reads));
    // A reply sorts before a request that starts in the same millisecond.
    let mut edges = Vec::new();
    for (index, request) in requests.iter().enumerate() {
        edges.push((request.start, true, index));
        edges.extend(
            request
                .succeeded_at()
                .map(|end| (end.max(request.start + 1), false, index)),
        );
    }
    edges.sort_unstable();
    let (mut history, mut numbers) = (History::default(), vec![0; requests.len()]);
    for (time, is_call, index) in edges {
        let write = requests[index].call.write;
        if !is_call {
            let value = Some(value_of(requests[index])).filter(|it| write.is_none() && *it != 0);
            let values = Vec::from_iter(value.map(|it| it.to_string().into()));
            history.close(
                numbers[index],
                Mono(time),
                &Ok(Answer {
                    values,
                    ..Answer::default()
                }),
            );
            continue;
        }
        let operation = Operation {
            client: index as u32,
            session: None,
            via: NodeId(1),
            key: "key".into(),
            asked: write.map_or(Asked::Get, |it| match it.effect {
                WriteEffect::Delete => Asked::Delete { context: None },
                _ => Asked::Put {
                    value: it.number.to_string().into(),
                    context: Default::default(),
                },
            }),
            token: None,
            level: Level::Quorum,
            quorum: 1,
            expires: false,
            promise: Default::default(),
            called: Mono(time),
            ended: None,
            outcome: Outcome::Open,
        };
        numbers[index] = history.open(operation).ok()?;
    }
    linearizable(&history).map_or_else(|it| (!it.is_unknown()).then_some(false), |()| Some(true))
}
