//! Handles `POST /api/interview/...`, which runs the mock interview in the browser. The state is shared with `kvorum
//! interview`, so the learner can switch between the two.
//!
//! | Call | Request | Response |
//! |---|---|---|
//! | `look` | empty | the scenarios, and the interview if one is in progress |
//! | `begin` | `scenario`, `level`, and `minutes` or a `phase` | the interview |
//! | `say` | the answer's `text`; empty text skips the question | the interview |
//! | `next` | empty | the interview, in its next phase |
//! | `pause`, `resume` | empty | the interview |
//! | `check` | a design's `text` | the design's `problems` or its `drawing` |
//! | `design` | the `text`; omit it to keep the previous design | the interview |
//! | `run` | empty | the interview, with the result for each claim |
//! | `mark` | `dimension`, `mark` | the interview |
//! | `limit` | whether the candidate `named` a limitation | the finished interview |
//!
//! The interview in a response consists of the transcript so far, the remaining time and the next `step`.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{MethodRouter, post};
use kvorum_lessons::interview::design::{Design, template};
use kvorum_lessons::interview::journal::{FOLDER, Journal};
use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::probe::replies;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::session::{Session, Step};
use kvorum_lessons::interview::transcript::Event;
use kvorum_lessons::interview::verdict::{Proposal, advice, own_limit, page, propose, verdict};
use kvorum_lessons::interview::{drawing, keep, run, scenario};
use kvorum_quiz::{Clock as _, SystemClock};
use serde_json::{Value, json};

use super::answer::Answers;
use super::live::{Refusal, off_thread, refuse, reply, text};

/// The maximum size of an answer or a design, in bytes.
const TEXT_BYTES_MAX: usize = 1 << 16;

/// The state of the interview API: the directory of saved interviews and the progress database.
#[derive(Debug)]
pub(crate) struct Interviews {
    root: PathBuf,
    answers: Arc<Answers>,
    /// Serializes requests that read or append to an interview's journal.
    turn: Mutex<()>,
}

/// The interview that is in progress.
struct OpenInterview {
    journal: Journal,
    session: Session,
}

impl OpenInterview {
    fn note(&mut self, event: Event) -> Result<(), Refusal> {
        let entry = self.session.note(now_ms(), event);
        self.journal.keep(entry).map_err(unkept)
    }

    /// Advances the interview until it needs input from the candidate.
    fn go_on(&mut self) -> Result<(), Refusal> {
        while let Step::Begin(phase) = self.session.step(now_ms()) {
            self.note(Event::Phase { phase })?;
        }
        if self.asked().is_none()
            && let Step::Ask(say) = self.session.step(now_ms())
        {
            self.note(Event::Asked { say })?;
        }
        Ok(())
    }

    /// Returns the unanswered question, if any. A question stays open when the candidate asks a clarifying question and
    /// gets a useful reply.
    fn asked(&self) -> Option<&String> {
        for event in self.session.transcript.events().rev() {
            match event {
                Event::Asked { say } => return Some(say),
                Event::Said { text } if replies(self.session.scenario, text).waits => {}
                Event::Told { .. } | Event::Paused | Event::Resumed => {}
                _ => return None,
            }
        }
        None
    }

    fn is_paused(&self) -> bool {
        self.session.transcript.events().next_back() == Some(&Event::Paused)
    }
}

fn now_ms() -> i64 {
    SystemClock.now_ms()
}

fn unkept(error: impl std::fmt::Display) -> Refusal {
    let why = format!("could not save the interview: {error}");
    refuse(StatusCode::SERVICE_UNAVAILABLE, why)
}

/// Returns a 400 error that shows an example of the expected request body.
fn wanted(sent: &str) -> Refusal {
    refuse(
        StatusCode::BAD_REQUEST,
        format!("expected a request body like {sent}"),
    )
}

impl Interviews {
    /// Creates the API state. Interviews are stored next to the progress database at `record`.
    pub(crate) fn new(record: &std::path::Path, answers: Arc<Answers>) -> Self {
        Self {
            root: record.with_file_name(FOLDER),
            answers,
            turn: Mutex::new(()),
        }
    }

    fn turn(&self) -> MutexGuard<'_, ()> {
        self.turn.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Applies `handler` to the interview in progress and returns the updated state as JSON.
    fn within(
        &self,
        handler: impl FnOnce(&mut OpenInterview) -> Result<(), Refusal>,
    ) -> Result<Value, Refusal> {
        let _turn = self.turn();
        let (journal, session) = Journal::open(&self.root)
            .ok_or_else(|| refuse(StatusCode::NOT_FOUND, "no interview is in progress"))?;
        let mut room = OpenInterview { journal, session };
        handler(&mut room)?;
        room.go_on()?;
        self.told(&mut room)
    }

    fn look(&self, _: &Value) -> Result<Value, Refusal> {
        let scenarios = scenario::all().iter();
        let scenarios = scenarios.map(|one| json!({ "id": one.id, "title": one.title }));
        let phases = Phase::ALL.iter();
        let phases = phases.map(|one| json!({ "id": one.name(), "title": one.title() }));
        let _turn = self.turn();
        let interview = match Journal::open(&self.root) {
            Some((journal, session)) => {
                let mut room = OpenInterview { journal, session };
                room.go_on()?;
                self.told(&mut room)?
            }
            None => Value::Null,
        };
        Ok(json!({
            "scenarios": scenarios.collect::<Vec<_>>(),
            "phases": phases.collect::<Vec<_>>(),
            "levels": Level::ALL.map(Level::name),
            "interview": interview,
        }))
    }

    fn begin(&self, sent: &Value) -> Result<Value, Refusal> {
        let example = "{\"scenario\": \"cart\", \"level\": \"senior\", \"minutes\": 45}";
        let scenario = text(sent, "scenario").and_then(scenario::find);
        let named = |name: &str| Level::ALL.into_iter().find(|level| level.name() == name);
        let level = text(sent, "level").and_then(named);
        let phase = text(sent, "phase");
        let phase = phase.and_then(|name| Phase::ALL.into_iter().find(|one| one.name() == name));
        let length = match (phase, sent.get("minutes").and_then(Value::as_u64)) {
            (Some(phase), _) => Some(Length::Drill(phase)),
            (None, Some(45)) => Some(Length::Minutes45),
            (None, Some(60)) => Some(Length::Minutes60),
            _ => None,
        };
        let (Some(scenario), Some(level), Some(length)) = (scenario, level, length) else {
            return Err(wanted(example));
        };
        let _turn = self.turn();
        let begun = Journal::begin(&self.root, scenario, level, length, now_ms());
        let (journal, session) = begun.map_err(unkept)?;
        let mut room = OpenInterview { journal, session };
        room.go_on()?;
        self.told(&mut room)
    }

    fn say(&self, sent: &Value) -> Result<Value, Refusal> {
        let said = long(sent)?.trim().to_owned();
        self.within(|room| {
            if room.asked().is_none() {
                return Err(refuse(
                    StatusCode::CONFLICT,
                    "there is no question to answer right now",
                ));
            }
            let told = replies(room.session.scenario, &said).say;
            room.note(Event::Said { text: said })?;
            told.into_iter()
                .try_for_each(|say| room.note(Event::Told { say }))
        })
    }

    fn next(&self, _: &Value) -> Result<Value, Refusal> {
        self.within(|room| room.note(Event::Passed))
    }

    fn pause(&self, _: &Value) -> Result<Value, Refusal> {
        self.within(|room| match room.is_paused() {
            true => Ok(()),
            false => room.note(Event::Paused),
        })
    }

    fn resume(&self, _: &Value) -> Result<Value, Refusal> {
        self.within(|room| match room.is_paused() {
            true => room.note(Event::Resumed),
            false => Ok(()),
        })
    }

    fn check(&self, sent: &Value) -> Result<Value, Refusal> {
        Ok(match Design::read(long(sent)?) {
            Ok(design) => json!({ "problems": [], "drawing": drawing::svg(&design) }),
            Err(problems) => {
                let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
                json!({ "problems": problems })
            }
        })
    }

    fn design(&self, sent: &Value) -> Result<Value, Refusal> {
        let design = match sent.get("text") {
            None => None,
            Some(_) => Some(long(sent)?.to_owned()),
        };
        if let Some(Err(problems)) = design.as_deref().map(Design::read) {
            let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
            return Err(refuse(
                StatusCode::UNPROCESSABLE_ENTITY,
                problems.join("\n"),
            ));
        }
        self.within(|room| {
            let last = room.session.transcript.design().map(str::to_owned);
            room.note(match design {
                Some(text) if last.as_ref() != Some(&text) => Event::Designed { text },
                _ => Event::Kept,
            })
        })
    }

    fn run(&self, _: &Value) -> Result<Value, Refusal> {
        self.within(|room| {
            if room.session.step(now_ms()) != Step::Run {
                return Err(refuse(
                    StatusCode::CONFLICT,
                    "there is no design to test right now",
                ));
            }
            let ran = run::run(&room.session, &mut |_| {});
            room.note(ran.map_or(Event::Kept, |ran| ran.event))
        })
    }

    fn mark(&self, sent: &Value) -> Result<Value, Refusal> {
        let (Some(dimension), Some(mark)) = (
            text(sent, "dimension"),
            sent.get("mark").and_then(Value::as_u64),
        ) else {
            return Err(wanted("{\"dimension\": \"failures\", \"mark\": 3}"));
        };
        self.within(|room| {
            let proposals = propose(&room.session);
            let proposal = proposals.iter().find(|one| one.dimension == dimension);
            let proposal = proposal.ok_or_else(|| {
                refuse(
                    StatusCode::NOT_FOUND,
                    format!("unknown dimension '{dimension}'"),
                )
            })?;
            let (least, most) = proposal.range;
            let mark = u8::try_from(mark).ok();
            let Some(mark) = mark.filter(|mark| (least..=most).contains(mark)) else {
                let range = format!("the score must be from {least} to {most}");
                return Err(refuse(StatusCode::UNPROCESSABLE_ENTITY, range));
            };
            let kept = keep::mark(&room.session, proposal, mark);
            self.answers
                .in_record(|record| kvorum_quiz::interview::keep(record, &kept, now_ms()))
                .map_err(unkept)?;
            room.note(Event::Marked {
                dimension: dimension.to_owned(),
                mark,
            })
        })
    }

    fn limit(&self, sent: &Value) -> Result<Value, Refusal> {
        let Some(named) = sent.get("named").and_then(Value::as_bool) else {
            return Err(wanted("{\"named\": true}"));
        };
        self.within(|room| room.note(Event::OwnLimit { named }))
    }

    /// Returns the interview's state as JSON. Ends the interview if all dimensions have been scored.
    fn told(&self, room: &mut OpenInterview) -> Result<Value, Refusal> {
        let now = now_ms();
        let step = room.session.step(now);
        let open = room.asked().cloned();
        let next = match &step {
            _ if open.is_some() => json!({ "kind": "ask", "say": open }),
            Step::Begin(_) | Step::Run => json!({ "kind": "run" }),
            Step::Ask(say) => json!({ "kind": "ask", "say": say }),
            Step::Design => {
                let last = room.session.transcript.design().map(str::to_owned);
                let text = last.unwrap_or_else(|| template(room.session.scenario));
                json!({ "kind": "design", "text": text })
            }
            Step::Mend => json!({ "kind": "mend", "text": room.session.transcript.design() }),
            Step::Mark(dimension) => {
                let proposals = propose(&room.session);
                let proposal = proposals.iter().find(|one| one.dimension == *dimension);
                json!({ "kind": "mark", "proposal": proposal.map(marked) })
            }
            Step::OwnLimit => json!({ "kind": "limit", "quote": own_limit(&room.session) }),
            Step::Over => self.over(room)?,
        };
        let session = &room.session;
        let phase = session.transcript.phase();
        let said = session.transcript.events().filter_map(line);
        Ok(json!({
            "title": session.scenario.title,
            "prompt": session.scenario.prompt,
            "settled": session.scenario.deciding,
            "level": session.level.name(),
            "length": session.length.told(),
            "phase": phase.map(|phase| json!({ "title": phase.title(), "board": phase.board() })),
            "left_ms": session.left_ms(now),
            "paused": room.is_paused(),
            "said": said.collect::<Vec<_>>(),
            "step": next,
        }))
    }

    /// Ends the interview, writes `verdict.md` and returns the verdict as JSON.
    fn over(&self, room: &mut OpenInterview) -> Result<Value, Refusal> {
        let session = &room.session;
        let (proposals, marks) = (propose(session), session.marks());
        let given = verdict(session, &marks, session.own_limit() == Some(true));
        let advice = advice(&proposals, &marks);
        let title = &session.scenario.title;
        let text = page(session, title, &proposals, &advice, given);
        let file = room.journal.write("verdict.md", &text).map_err(unkept)?;
        let names = marks.iter().map(|(id, mark)| {
            let name = rubric().dimension(id).map_or(*id, |one| one.name.as_str());
            json!({ "name": name, "mark": mark })
        });
        let sayings = advice
            .sayings
            .iter()
            .map(|one| json!({ "said": one.said, "what": one.what, "instead": one.instead }));
        let practise = advice
            .practise
            .iter()
            .map(|one| json!({ "lesson": one.lesson, "read": one.read, "exercise": one.exercise }));
        let told = json!({
            "kind": "over",
            "verdict": given,
            "marks": names.collect::<Vec<_>>(),
            "sayings": sayings.collect::<Vec<_>>(),
            "practise": practise.collect::<Vec<_>>(),
            "replay": { "id": advice.replay.name(), "title": advice.replay.title() },
            "scenario": session.scenario.id,
            "level": session.level.name(),
            "file": file.display().to_string(),
        });
        room.note(Event::Ended)?;
        Ok(told)
    }
}

/// Returns the request's `text` field, or an error if it is missing or too long.
fn long(sent: &Value) -> Result<&str, Refusal> {
    let text = text(sent, "text").ok_or_else(|| wanted("{\"text\": \"...\"}"))?;
    match text.len() > TEXT_BYTES_MAX {
        true => Err(refuse(
            StatusCode::PAYLOAD_TOO_LARGE,
            format!("the text is too long; the limit is {TEXT_BYTES_MAX} bytes"),
        )),
        false => Ok(text),
    }
}

/// Converts an event to a transcript line for the page. Returns `None` for events that aren't shown.
fn line(event: &Event) -> Option<Value> {
    Some(match event {
        Event::Phase { phase } => json!({ "who": "phase", "text": phase.title() }),
        Event::Asked { say } | Event::Told { say } => json!({ "who": "interviewer", "text": say }),
        Event::Said { text } if text.is_empty() => json!({ "who": "you", "text": "(skipped)" }),
        Event::Said { text } => json!({ "who": "you", "text": text }),
        Event::Tried { claims, changes } => {
            json!({ "who": "run", "claims": claims, "changes": changes })
        }
        _ => return None,
    })
}

/// Converts a proposed score to JSON, with the rubric's levels and the evidence for the score.
fn marked(proposal: &Proposal) -> Value {
    let dimension = rubric().dimension(proposal.dimension);
    let grounds = proposal.grounds.iter();
    let slips = proposal.slips.iter();
    let missing = proposal.missing.iter().map(|one| &one.what);
    json!({
        "dimension": proposal.dimension,
        "name": dimension.map(|one| &one.name),
        "levels": dimension.map(|one| &one.levels),
        "mark": proposal.mark,
        "range": [proposal.range.0, proposal.range.1],
        "grounds": grounds.map(|one| json!({ "what": one.what, "quote": one.quote })).collect::<Vec<_>>(),
        "slips": slips.map(|(slip, quote)| json!({ "what": slip.what, "quote": quote })).collect::<Vec<_>>(),
        "missing": missing.collect::<Vec<_>>(),
    })
}

/// A request handler that takes the JSON request body.
type Handler = fn(&Interviews, &Value) -> Result<Value, Refusal>;

fn post_route<S: Clone + Send + Sync + 'static>(
    interviews: &Arc<Interviews>,
    handler: Handler,
) -> MethodRouter<S> {
    let answer = move |State(interviews): State<Arc<Interviews>>,
                       headers: HeaderMap,
                       bytes: Bytes| async move {
        let told = off_thread(interviews, headers, bytes, handler).await?;
        Ok::<Response, Refusal>(reply(StatusCode::OK, &told))
    };
    post(answer).with_state(Arc::clone(interviews))
}

/// Returns the routes of the interview API.
pub(crate) fn routes<S: Clone + Send + Sync + 'static>(interviews: &Arc<Interviews>) -> Router<S> {
    let handlers: [(&str, Handler); 11] = [
        ("look", Interviews::look),
        ("begin", Interviews::begin),
        ("say", Interviews::say),
        ("next", Interviews::next),
        ("pause", Interviews::pause),
        ("resume", Interviews::resume),
        ("check", Interviews::check),
        ("design", Interviews::design),
        ("run", Interviews::run),
        ("mark", Interviews::mark),
        ("limit", Interviews::limit),
    ];
    handlers
        .into_iter()
        .fold(Router::new(), |router, (name, does)| {
            router.route(
                &format!("/api/interview/{name}"),
                post_route(interviews, does),
            )
        })
}
