//! Proposes a score for each rubric dimension, with supporting quotes from the interview.
//!
//! The rules only match phrases and can't follow an argument. Each score is therefore a proposal that the candidate can
//! change, within the range that the simulation results allow.

mod advice;
mod markdown;
mod page;

pub use advice::{Advice, Saying, advice};
pub use page::page;

use kvorum_estimator::{estimate, shown};

use super::design::Design;
use super::phase::{Length, Phase};
use super::rubric::{MARKS, rubric};
use super::session::Session;
use super::talk::{Evidence, Slip, shared};
use super::transcript::{Answer, Claimed, Event, Sentence, sentences};

/// The pseudo-dimension in `talk.toml` whose phrases show that the candidate volunteered a limitation.
const OWN_LIMIT: &str = "own-limit";
/// The factor by which a design's node count may differ from the capacity estimate.
const FACTOR: f64 = 2.0;
/// The minimum number of claims that a passing design needs in order to guarantee a score of 2.
const CLAIMS_MIN: usize = 3;

/// A proposed score for one rubric dimension, with its evidence.
#[derive(Clone, Debug)]
pub struct Proposal {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The proposed score, from 1 to 4.
    pub mark: u8,
    /// The evidence for the score, strongest first. If the candidate said anything, this list or `slips` is non-empty.
    pub grounds: Vec<Ground>,
    /// The points that the candidate would have to make for a higher score.
    pub missing: Vec<&'static Evidence>,
    /// The mistakes that were detected, each with the candidate's words.
    pub slips: Vec<(&'static Slip, String)>,
    /// The lowest and highest score that the candidate may choose, given the simulation results and the capacity
    /// estimate. It is the full range if neither applies.
    pub range: (u8, u8),
}

/// A piece of evidence for a score.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ground {
    /// A description of what the quote demonstrates.
    pub what: String,
    /// A quote from the candidate's answers or design.
    pub quote: String,
}

/// The candidate's answers, split into sentences for phrase matching.
struct Heard<'t> {
    answers: Vec<(Answer<'t>, Vec<Sentence<'t>>)>,
}

impl<'t> Heard<'t> {
    fn of(session: &'t Session) -> Self {
        let answers = session.transcript.answers().into_iter();
        Self {
            answers: answers.map(|one| (one, sentences(one.text))).collect(),
        }
    }

    fn all(&self) -> impl Iterator<Item = &Sentence<'t>> {
        self.answers.iter().flat_map(|(_, said)| said)
    }

    /// Finds a sentence that matches `evidence`. It searches the dimension's own phase first, then later phases, then
    /// earlier ones.
    fn finds(&self, evidence: &Evidence) -> Option<&str> {
        let phase = Phase::of(&evidence.dimension);
        let distance =
            |(answer, _): &&(Answer<'t>, Vec<Sentence<'t>>)| (answer.phase < phase, answer.phase);
        let mut answers: Vec<_> = self.answers.iter().collect();
        answers.sort_by_key(distance);
        answers.into_iter().find_map(|(_, said)| {
            let says = |phrase: &String| said.iter().any(|one| one.says(phrase));
            let has = |one: &&Sentence<'_>| evidence.any.iter().any(|phrase| one.says(phrase));
            let fits = evidence.with.is_empty() || evidence.with.iter().any(says);
            said.iter().find(has).filter(|_| fits).map(|one| one.text)
        })
    }

    fn slips(&self, slip: &Slip) -> Option<&str> {
        if self
            .all()
            .any(|one| slip.unless.iter().any(|phrase| one.says(phrase)))
        {
            return None;
        }
        if slip.unused_number {
            return self.unused_number();
        }
        let claims = |one: &&Sentence<'_>| slip.any.iter().any(|phrase| one.claims(phrase));
        self.all().find(claims).map(|one| one.text)
    }

    /// Returns the first sentence with a number from the estimation phase, if no later answer uses any of that phase's
    /// numbers.
    fn unused_number(&self) -> Option<&str> {
        let (estimate, later): (Vec<_>, Vec<_>) = self
            .answers
            .iter()
            .filter(|(answer, _)| answer.phase >= Phase::Estimation)
            .partition(|(answer, _)| answer.phase == Phase::Estimation);
        let said = |part: &[&(Answer<'t>, Vec<Sentence<'t>>)]| -> Vec<String> {
            let sentences = part.iter().flat_map(|(_, said)| said);
            sentences
                .flat_map(|one| one.numbers().map(str::to_owned))
                .collect()
        };
        let (numbers, used) = (said(&estimate), said(&later));
        let is_unused = !later.is_empty() && !numbers.iter().any(|one| used.contains(one));
        let mut sentences = estimate.iter().flat_map(|(_, said)| said);
        let first = sentences.find(|one| one.numbers().next().is_some());
        first.filter(|_| is_unused).map(|one| one.text)
    }

    /// Returns a fallback quote: the first sentence from the dimension's own phase, or else from the last answer.
    fn nearest(&self, dimension: &str) -> Option<&str> {
        let phase = Phase::of(dimension);
        let there = self
            .answers
            .iter()
            .find(|(answer, _)| answer.phase == phase);
        let (_, said) = there.or(self.answers.last())?;
        said.first().map(|one| one.text)
    }
}

/// Proposes a score for each dimension, in rubric order.
#[must_use]
pub fn propose(session: &Session) -> Vec<Proposal> {
    let heard = Heard::of(session);
    let dimensions = session.dimensions();
    dimensions
        .map(|dimension| one(session, &heard, &dimension.id))
        .collect()
}

fn one(session: &Session, heard: &Heard<'_>, dimension: &'static str) -> Proposal {
    let about = session.talk.evidence.iter().chain(&shared().evidence);
    let about: Vec<&Evidence> = about.filter(|one| one.dimension == dimension).collect();
    let found: Vec<(&Evidence, &str)> = about
        .iter()
        .filter_map(|one| Some((*one, heard.finds(one)?)))
        .collect();
    // A level is reached if the candidate made more than half of its points.
    let holds = |level: u8| {
        let of = about.iter().filter(|one| one.level == level).count();
        let has = found.iter().filter(|(one, _)| one.level == level).count();
        has * 2 > of
    };
    let mut mark = match (holds(3), holds(4)) {
        (true, true) => 4,
        (true, false) => 3,
        (false, _) if found.is_empty() => 1,
        (false, _) => 2,
    };
    // Don't cite low-level evidence when the candidate has reached a higher score.
    let telling = found.iter().filter(|(one, _)| one.level >= mark.min(3));
    let mut grounds: Vec<(u8, Ground)> = telling
        .map(|(one, quote)| (one.level, ground(&one.what, quote)))
        .collect();
    let run = match dimension {
        "estimation" => nodes(session),
        "failures" => claims(session.transcript.trials().last().copied()),
        "trade-offs" => price(session),
        _ => None,
    };
    let mut range = (*MARKS.start(), *MARKS.end());
    if let Some((least, most, grounds_of_run)) = run {
        range = (least, most);
        mark = mark.clamp(least, most);
        grounds.extend(grounds_of_run.into_iter().map(|one| (4, one)));
    }
    let slips = session.talk.slips.iter().chain(&shared().slips);
    let slips: Vec<(&'static Slip, String)> = slips
        .filter(|slip| slip.dimension == dimension)
        .filter_map(|slip| Some((slip, heard.slips(slip)?.to_owned())))
        .collect();
    for (slip, _) in &slips {
        mark = mark.min(slip.leaves.max(range.0));
    }
    grounds.sort_by_key(|(level, _)| std::cmp::Reverse(*level));
    let mut grounds: Vec<Ground> = grounds.into_iter().map(|(_, ground)| ground).collect();
    if grounds.is_empty() && slips.is_empty() {
        let nearest = heard.nearest(dimension);
        grounds.extend(nearest.map(|quote| ground("nothing here earns a score above 1", quote)));
    }
    let has = |one: &&Evidence| found.iter().any(|(other, _)| std::ptr::eq(*other, *one));
    let missing = about
        .iter()
        .copied()
        .filter(|one| one.level > mark && !has(one));
    Proposal {
        dimension,
        mark,
        grounds,
        missing: missing.collect(),
        slips,
        range,
    }
}

fn ground(what: &str, quote: &str) -> Ground {
    Ground {
        what: what.to_owned(),
        quote: quote.to_owned(),
    }
}

/// The minimum and maximum score that a measurement allows, and the evidence for that range.
type Settled = (u8, u8, Vec<Ground>);

/// Caps the estimation score at 2 unless the design's node count is within a factor of two of the capacity estimate. A
/// good count doesn't raise the score, because the template already contains one.
fn nodes(session: &Session) -> Option<Settled> {
    let text = session.transcript.design()?;
    let design = Design::read(text).ok()?;
    let nodes = f64::from(design.number("nodes"));
    let wanted = estimate(&design.inputs()).ok()?.nodes;
    let line = text
        .lines()
        .map(str::trim)
        .find(|line| line.starts_with("nodes"))?;
    let is_near = nodes <= FACTOR * wanted && wanted <= FACTOR * nodes;
    let what = format!("the capacity estimate calls for {}", shown(wanted, "nodes"));
    let most = if is_near { 4 } else { 2 };
    let line = line.split('#').next().unwrap_or(line).trim();
    Some((1, most, vec![ground(&what, line)]))
}

/// Bounds the failures score by the last run. A design with enough claims, all passing, scores at least 2. A design
/// with a failing claim scores at most 2.
fn claims(last: Option<&[Claimed]>) -> Option<Settled> {
    let claims = last.filter(|claims| !claims.is_empty())?;
    let fell: Vec<&Claimed> = claims.iter().filter(|claim| !claim.held).collect();
    if fell.is_empty() {
        let what = format!(
            "your claims passed in the simulator ({0} of {0})",
            claims.len()
        );
        let least = if claims.len() >= CLAIMS_MIN { 2 } else { 1 };
        return Some((least, 4, vec![ground(&what, &claims[0].claim)]));
    }
    let most = if fell.len() == claims.len() { 1 } else { 2 };
    let fell = fell.into_iter().take(2);
    let grounds = fell.map(|claim| ground("this claim still failed in the last run", &claim.claim));
    Some((1, most, grounds.collect()))
}

/// Sets a minimum trade-offs score of 2 if the candidate revised the design and the rerun showed a difference.
fn price(session: &Session) -> Option<Settled> {
    let changes = session
        .transcript
        .events()
        .rev()
        .find_map(|event| match event {
            Event::Tried { changes, .. } => Some(changes),
            _ => None,
        })?;
    let change = changes.first()?;
    let what = format!(
        "your revision changed '{}' from '{}' to '{}'",
        change.what, change.before, change.after
    );
    let answers = session.transcript.answers();
    let defence = answers
        .iter()
        .rev()
        .find(|one| one.phase == Phase::Failures)?;
    let quote = sentences(defence.text).first().map(|one| one.text)?;
    Some((2, 4, vec![ground(&what, quote)]))
}

/// Returns the sentence in which the candidate named a limitation without being asked, if any.
#[must_use]
pub fn own_limit(session: &Session) -> Option<String> {
    let evidence = session.talk.evidence.iter().chain(&shared().evidence);
    let evidence: Vec<_> = evidence.filter(|one| one.dimension == OWN_LIMIT).collect();
    let heard = Heard::of(session);
    let unasked = heard.answers.iter().filter(|(answer, _)| {
        let asks = sentences(answer.ask);
        !asks
            .iter()
            .any(|one| one.says("limit") || one.says("worries"))
    });
    let mut said = unasked.flat_map(|(_, said)| said);
    let names = |one: &&Sentence<'_>| {
        let mut phrases = evidence.iter().flat_map(|one| &one.any);
        phrases.any(|phrase| one.says(phrase))
    };
    said.find(names).map(|one| one.text.to_owned())
}

/// Returns the hiring verdict for the given scores, or `None` for a drill, which covers too little to judge.
#[must_use]
pub fn verdict(session: &Session, marks: &[(&str, u8)], own_limit: bool) -> Option<&'static str> {
    let is_whole = !matches!(session.length, Length::Drill(_));
    is_whole.then(|| rubric().verdict(marks, own_limit))
}
