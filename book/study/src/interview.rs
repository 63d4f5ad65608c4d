//! The mock interview in the static site, where the page stores the journals. [`calls`] documents the calls.
//!
//! A request also carries `now_ms` and the stored `journals`, each with its `id` and `entries`. If there is something to
//! save, the reply has a `store` field: the journal's `id`, the length `at` which to `append` the new entries, and the
//! `attempts` for the browser's answer log.

use std::time::Duration;

use kvorum_interviewer::calls::{self, JournalChange};
use kvorum_interviewer::stored::{StoredJournal, lines_to_append};
use kvorum_labs::Declined;
use kvorum_quiz::store::{AttemptFilter, RecordError};
use kvorum_quiz::{Attempt, MemoryStudyStore, StudyStore as _};
use serde_json::{Value, json};

use crate::malformed;

/// Handles the call `interview/NAME`.
pub(crate) fn handle_page_call(name: &str, request: &Value) -> Result<Value, Declined> {
    handle_call(name, request, &crate::clock::uptime)
}

/// Handles a call. The interview clock is the request's time plus the `uptime` that has elapsed during the call. The
/// journal can then exclude a simulation's duration from the candidate's time.
fn handle_call(
    name: &str,
    request: &Value,
    uptime: &dyn Fn() -> Duration,
) -> Result<Value, Declined> {
    let started = uptime();
    let (now_ms, stored) = match (request["now_ms"].as_i64(), request["journals"].as_array()) {
        (Some(now_ms), Some(stored)) => (now_ms, stored.as_slice()),
        _ if !calls::needs_journals(name) => (0, &[][..]),
        _ => {
            return Err(malformed(
                "the request needs the time as \"now_ms\" and a list of \"journals\"",
            ));
        }
    };
    let journals = stored.iter().map(|journal| {
        let id = journal["id"].as_str()?.to_owned();
        Some(StoredJournal::read(id, journal_entries(journal)))
    });
    let journals = journals
        .collect::<Option<_>>()
        .ok_or_else(|| malformed("every journal needs an \"id\""))?;
    let clock = || now_ms.saturating_add(uptime().saturating_sub(started).as_millis() as i64);
    let reply = calls::call(name, request, journals, &clock);
    let mut reply = reply.map_err(|refusal| Declined::new(refusal.status, refusal.message))?;
    if let Some(change) = reply.change {
        let journal = stored.iter().find(|journal| journal["id"] == change.id);
        let lines = journal.map_or(&[][..], journal_entries);
        reply.body["store"] = json!({
            "id": change.id,
            "at": lines.len(),
            "append": lines_to_append(lines, &change.entries),
            "attempts": attempts_from_change(&change).map_err(|error| Declined::new(Declined::BROKEN, error))?,
        });
    }
    Ok(reply.body)
}

fn journal_entries(journal: &Value) -> &[Value] {
    journal["entries"].as_array().map_or(&[], Vec::as_slice)
}

fn attempts_from_change(change: &JournalChange) -> Result<Vec<Attempt>, RecordError> {
    let store = MemoryStudyStore::default();
    change.progress.save(&store)?;
    let saved = store.attempts(&AttemptFilter::default())?;
    Ok(saved.into_iter().map(|saved| saved.attempt).collect())
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use kvorum_interviewer::transcript::{Event, Transcript};

    use super::*;

    #[test]
    fn the_time_that_simulations_take_is_off_the_clock() {
        const DESIGN: &str = "scenario = \"cart\"\nclaims = [\"no add is refused\"]\nnodes = 9\nzones = 3\n\
            replication = 3\nconflict = \"orset\"\nsloppy = true\n[levels]\nadd = 2\npage = 1\n";
        // A second passes between any two readings of the clock.
        let seconds = Cell::new(0);
        let uptime = || Duration::from_secs(seconds.replace(seconds.get() + 1));
        let mut entries = Vec::new();
        for (name, mut request) in [
            ("begin", json!({ "scenario": "cart", "phase": "failures" })),
            ("design", json!({ "text": DESIGN })),
            ("run", json!({})),
        ] {
            request["now_ms"] = json!(seconds.get() * 1000);
            request["journals"] = match name {
                "begin" => json!([]),
                _ => json!([{ "id": "cart-1", "entries": entries }]),
            };
            let reply = handle_call(name, &request, &uptime).unwrap();
            entries.extend(reply["store"]["append"].as_array().unwrap().clone());
        }
        let transcript = Transcript {
            entries: StoredJournal::read(String::new(), &entries).entries,
        };
        let timed: Vec<_> = transcript.timed_entries().collect();
        let simulations: Vec<_> = timed
            .iter()
            .zip(&timed[1..])
            .filter(|((start, _), (end, _))| {
                matches!(start.event, Event::Posed { .. })
                    || matches!(end.event, Event::Measured { .. })
            })
            .collect();
        assert_eq!(simulations.len(), 2);
        for ((start, spent_before_ms), (end, spent_after_ms)) in simulations {
            assert!(end.at_ms > start.at_ms, "{end:?}");
            assert_eq!(spent_before_ms, spent_after_ms, "{end:?}");
        }
    }

    #[test]
    fn the_page_stores_an_interview_and_reopens_its_report() {
        // The first entry simulates an entry that was corrupted in storage.
        let mut entries = vec![json!("torn")];
        let mut call = |name: &str, mut request: Value| {
            request["now_ms"] = json!(1000);
            request["journals"] = if name == "begin" {
                json!([])
            } else {
                json!([{ "id": "kv-1", "entries": entries }])
            };
            let reply = handle_page_call(name, &request).unwrap();
            if let Some(append) = reply["store"]["append"].as_array() {
                assert_eq!(
                    reply["store"]["at"],
                    if name == "begin" { 0 } else { entries.len() }
                );
                entries.extend(append.iter().cloned());
            }
            reply
        };
        assert_eq!(
            call("begin", json!({ "phase": "api" }))["store"]["id"],
            "kv-1"
        );
        call(
            "say",
            json!({ "text": "There are three calls: get, put and delete." }),
        );
        call("next", json!({}));
        let ended = call("assess", json!({ "dimension": "api", "covered": [] }));
        assert_eq!(ended["store"]["attempts"][0]["item"], "interview/kv/api");
        let opened = call("open", json!({ "id": "kv-1" }));
        assert_eq!(opened["step"], ended["step"]);
        assert_eq!(opened["step"]["report"]["scores"][0]["source"], "self");
        assert_eq!(opened["store"], Value::Null);
        assert_eq!(
            handle_page_call("look", &json!({})).unwrap_err().status,
            Declined::MALFORMED
        );
    }
}
