//! Generates advice after an interview: what to say differently, what to study and which phase to repeat.

use super::Proposal;
use crate::phase::Phase;
use crate::talk::{Practise, shared};

/// The maximum number of suggested phrasings, which is kept small so that they are easy to remember.
const SAYINGS_MAX: usize = 3;
/// The maximum number of dimensions to recommend for practice.
const PRACTISE_MAX: usize = 2;

/// The most useful next steps for a candidate after an interview.
#[derive(Clone, Debug)]
pub struct Advice {
    /// Suggestions for what to say differently.
    pub sayings: Vec<Saying>,
    /// The recommended study material, weakest dimension first.
    pub practise: Vec<&'static Practise>,
    /// The phase that the candidate should repeat.
    pub replay: Phase,
}

/// A suggested phrasing that corrects a mistake or covers a missed point.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Saying {
    /// The candidate's original words, or `None` if the point was never mentioned.
    pub said: Option<String>,
    /// A description of the mistake or the missed point.
    pub what: String,
    /// The suggested wording.
    pub instead: String,
}

/// Builds advice that focuses on the lowest-scoring dimensions. The candidate's own scores in `marks` override the
/// proposed ones.
#[must_use]
pub fn advice(proposals: &[Proposal], marks: &[(&str, u8)]) -> Advice {
    let mark = |one: &&Proposal| {
        let set = marks.iter().find(|(id, _)| *id == one.dimension);
        set.map_or(one.mark, |(_, mark)| *mark)
    };
    let mut weakest: Vec<&Proposal> = proposals.iter().collect();
    weakest.sort_by_key(mark);
    let slips = weakest.iter().filter_map(|one| {
        let (slip, quote) = one.slips.first()?;
        Some(Saying {
            said: Some(quote.clone()),
            what: slip.what.clone(),
            instead: slip.instead.clone(),
        })
    });
    let gaps = weakest.iter().filter_map(|one| {
        let gap = one.missing.iter().find(|gap| !gap.say.is_empty())?;
        Some(Saying {
            said: None,
            what: gap.what.clone(),
            instead: gap.say.clone(),
        })
    });
    let practise = weakest.iter().filter_map(|one| {
        let mut places = shared().practise.iter();
        places.find(|place| place.dimension == one.dimension)
    });
    let first = weakest.first().map_or("", |one| one.dimension);
    Advice {
        sayings: slips.chain(gaps).take(SAYINGS_MAX).collect(),
        practise: practise.take(PRACTISE_MAX).collect(),
        replay: Phase::of(first),
    }
}
