//! Reads the request paths of a drawing back to the candidate, so that a misread drawing is never judged.

use kvorum_design::CheckSubject;
use kvorum_estimator::Catalog;

use crate::design::Design;
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;

const CONFIRMED: &str = "Then that's what I'll test.";
const CONFIRMED_WITHOUT_PART: &str = "Then the checks that depend on that part stay untested. You can still change the design before I run it.";
const REDRAW: &str = "Then show me on the board. An arrow goes from the caller to the box that it calls. To limit an arrow to some operations, label it with their names.";
const REWORD: &str = "Then change the design. For a part that I left out, use other words or the nearest part that I can run. If you keep it, the checks that it could affect are not tested.";
const LAST_WRITE_WINS: &str = "Of two writes to one key, the later timestamp wins.\n";
const YES_OR_NO: &str =
    "Before we go on, did I read the paths correctly? Say yes, or say no to change the drawing.";
/// What a terminal records for an answer that Kvorum couldn't hear.
const SAID_ALOUD: &str = "(said aloud)";
/// The words that answer the question, whatever follows them.
const YES: &str = "yes yeah yep yup";
/// The words that answer it only in a clause with no others, apart from the [`FILLERS`].
const AGREEING: &str = "yes y yeah yep yup right correct exactly sure ok okay good fine perfect";
const OBJECTING: &str = "no n nope nah not isnt wrong incorrect";
const FILLERS: &str = "that thats it its this is looks sounds seems all quite really";
/// The clauses that agree, although they sound negative.
const NO_OBJECTION: [&str; 6] = [
    "no change",
    "no correction",
    "no objection",
    "no problem",
    "nothing to change",
    "nothing wrong",
];
/// The words that may take back an opening "yes".
const QUALIFYING: &str = "but except no not wait";

/// What the interviewer makes of a drawing.
pub(crate) struct PathReading {
    /// The ends of the arrows that each operation follows. Other changes to a design need no new confirmation.
    routes: Vec<Vec<(String, String)>>,
    /// What doesn't run as it is written. A change to that needs a new reading too.
    unrun_notes: Vec<String>,
    /// Whether a store runs without a listed part that would make it another store.
    lacks_part: bool,
    lines: String,
}

impl PathReading {
    fn new(session: &Session, design: &Design) -> Option<Self> {
        let graph = design.to_graph(Catalog::built_in()).ok()?;
        let served = graph.operations.iter().filter(|it| !it.clients.is_empty());
        let (mut routes, mut paths) = (Vec::new(), Vec::<(Vec<&str>, String)>::new());
        for (operation, reading) in served.zip(graph.reading().operations) {
            let arrows = reading.steps.iter().flat_map(|it| &it.1);
            routes.push(
                arrows
                    .map(|&it| (graph.source(it).id.clone(), graph.target(it).id.clone()))
                    .collect(),
            );
            let steps = Vec::from_iter(reading.steps.into_iter().map(|it| it.0)).join(" ");
            match paths.iter_mut().find(|it| it.1 == steps) {
                Some((names, _)) => names.push(&operation.name),
                None => paths.push((vec![&operation.name], steps)),
            }
        }
        // The paths of a protocol that doesn't run would state Kvorum's default numbers of replicas.
        let mut unrun = graph.boxes.iter().flat_map(|it| &it.unrun);
        if unrun.any(|it| it.changes_the_store() && it.affects.contains(&CheckSubject::Replication))
        {
            paths.clear();
        }
        let lines = paths
            .iter()
            .map(|(names, steps)| format!("For {}: {steps}\n", names.join(" and ")));
        let unrun_notes = graph.unrun_notes();
        let notes = unrun_notes.iter().map(|it| format!("{it}\n"));
        // A store gets last write wins without listing it, and a run can then blame that.
        let store = design.store();
        let uses_timestamps = !store.architecture().has_leaders()
            && store.options.replication > 1
            && store.setting("conflict").starts_with("lww");
        let is_stated = session.builds_store() && !paths.is_empty();
        let conflicts = (uses_timestamps && is_stated).then(|| LAST_WRITE_WINS.to_owned());
        Some(Self {
            routes,
            lines: notes.chain(lines).chain(conflicts).collect(),
            unrun_notes,
            lacks_part: graph.runs_another_store(),
        })
    }

    pub(crate) fn question(&self) -> String {
        format!(
            "Let me check that I've read your drawing correctly.\n{}Is that right?",
            self.lines
        )
    }

    /// A drawing with a single arrow can be read in only one way, so the interviewer waits only if a part is left out.
    pub(crate) fn needs_reply(&self) -> bool {
        let mut arrows = self.routes.iter().flatten();
        let first = arrows.next();
        self.lacks_part || arrows.any(|it| Some(it) != first)
    }
}

fn is_one_of(word: &str, list: &str) -> bool {
    list.split(' ').any(|it| it == word)
}

/// Reads a clause that says nothing but yes or no.
fn read_bare_answer(words: &[&str]) -> Option<bool> {
    if NO_OBJECTION.contains(&words.join(" ").trim_end_matches('s')) {
        return Some(true);
    }
    let has = |list| words.iter().any(|it| is_one_of(it, list));
    let is_known = |word: &&str| {
        [AGREEING, OBJECTING, FILLERS]
            .iter()
            .any(|it| is_one_of(word, it))
    };
    let is_bare = words.iter().all(is_known) && words != ["not", "sure"];
    (is_bare && (has(AGREEING) || has(OBJECTING))).then(|| !has(OBJECTING))
}

/// Returns whether a reply accepts the reading, or `None` unless it opens by saying so. A word inside an explanation, as
/// in "it waits for two" or "no node is special", answers nothing.
fn read_agreement(text: &str) -> Option<bool> {
    if text.trim().is_empty() {
        return Some(true);
    }
    let text = text
        .to_lowercase()
        .replace(SAID_ALOUD, "")
        .replace(['\'', '’'], "");
    let clauses = text.split(|it: char| it != ' ' && !it.is_alphanumeric());
    let mut clauses = Vec::from_iter(clauses.map(|it| Vec::from_iter(it.split_whitespace())));
    clauses.retain(|it| !it.is_empty());
    if read_bare_answer(clauses.first()?) == Some(false) {
        return Some(false);
    }
    let opens_with_yes = is_one_of(clauses[0][0], YES);
    clauses.retain(|it| read_bare_answer(it) != Some(true));
    match clauses.concat()[..] {
        [] => Some(true),
        _ if !opens_with_yes => None,
        ["but" | "except", ..] => Some(false),
        ref rest => rest
            .iter()
            .all(|it| !is_one_of(it, QUALIFYING))
            .then_some(true),
    }
}

impl Session {
    fn last_line_with_role(&self, role: LineRole) -> Option<usize> {
        let roles = self.transcript.line_roles().enumerate();
        roles.filter(|it| it.1 == Some(role)).last().map(|it| it.0)
    }

    /// Returns the reading of the latest design, unless the candidate has heard one with the same paths.
    pub(crate) fn unconfirmed_paths(&self) -> Option<PathReading> {
        let read_at = self.last_line_with_role(LineRole::ReadsPaths).unwrap_or(0);
        let mut since = self.transcript.events().skip(read_at);
        if !since.any(|it| matches!(it, Event::Designed { .. })) || self.has_given_design() {
            return None;
        }
        let heard = self
            .design_before(read_at)
            .and_then(|it| PathReading::new(self, &it));
        let reading = PathReading::new(self, &self.design()?).filter(|new| {
            heard.is_none_or(|it| (&it.routes, &it.unrun_notes) != (&new.routes, &new.unrun_notes))
        })?;
        // A program that records each step's question itself gives the line no role.
        let question = reading.question();
        let is_asked = since.any(|it| matches!(it, Event::Asked { say } if *say == question));
        (!is_asked).then_some(reading)
    }

    /// Says how the drawing was read, if that wasn't put as a question.
    pub(crate) fn state_paths(&mut self, now_ms: i64) {
        if let Some(reading) = self.unconfirmed_paths() {
            let say = format!(
                "Here's how I read your drawing.\n{}",
                reading.lines.trim_end()
            );
            self.tell_with_role(now_ms, LineRole::ReadsPaths, say);
        }
    }

    /// Returns whether the interviewer has read the paths back with this question.
    pub(crate) fn is_path_question(&self, question: &str) -> bool {
        let mut lines = self.transcript.events().zip(self.transcript.line_roles());
        lines.any(|it| matches!(it, (Event::Asked { say }, Some(LineRole::ReadsPaths)) if say == question))
    }

    pub(crate) fn is_confirming_paths(&self) -> bool {
        self.unanswered_question()
            .is_some_and(|it| self.is_path_question(it))
    }

    /// Returns whether the candidate has rejected the reading, and has yet to submit the drawing again.
    pub(crate) fn is_redrawing(&self) -> bool {
        self.last_line_with_role(LineRole::AsksToRedraw)
            .is_some_and(|index| {
                let mut since = self.transcript.events().skip(index);
                !since.any(|it| matches!(it, Event::Designed { .. } | Event::Passed))
            })
    }

    /// Handles the reply to the reading. Returns false for any other message.
    pub(crate) fn respond_to_paths(&mut self, now_ms: i64, text: &str) -> bool {
        if !self.is_confirming_paths() {
            return false;
        }
        let agrees = read_agreement(text);
        if (agrees.is_none() || text.ends_with('?')) && self.prepare_response(text).waits {
            return false;
        }
        let text = text.to_owned();
        if agrees.is_none() {
            self.record_event(now_ms, Event::Inquired { text });
            self.tell(now_ms, YES_OR_NO);
            return true;
        }
        self.record_event(now_ms, Event::Said { text });
        let reading = self.design().and_then(|it| PathReading::new(self, &it));
        let lacks_part = reading.is_some_and(|it| it.lacks_part);
        match agrees {
            Some(false) => {
                let say = match lacks_part {
                    true => REWORD,
                    false => REDRAW,
                };
                self.tell_with_role(now_ms, LineRole::AsksToRedraw, say.to_owned());
            }
            _ if lacks_part => self.tell(now_ms, CONFIRMED_WITHOUT_PART),
            _ => self.tell(now_ms, CONFIRMED),
        }
        true
    }
}
