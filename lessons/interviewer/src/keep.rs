//! Converts an interview score to the form that the progress database stores.

use kvorum_quiz::interview::Mark;

use super::phase::Level;
use super::session::Session;
use super::verdict::Proposal;

/// Builds the database entry for one dimension's score, with the first supporting quote.
#[must_use]
pub fn mark(session: &Session, proposal: &Proposal, mark: u8) -> Mark {
    let quotes = proposal.grounds.iter().map(|ground| &ground.quote);
    let mut quotes = quotes.chain(proposal.slips.iter().map(|(_, quote)| quote));
    Mark {
        begun_ms: session.begun_ms(),
        scenario: session.scenario.id.clone(),
        dimension: proposal.dimension.to_owned(),
        mark,
        // Map the interview level to the quiz's difficulty scale of 1 to 5.
        difficulty: match session.level {
            Level::Junior => 2,
            Level::Senior => 3,
            Level::Staff => 4,
        },
        quote: quotes.next().cloned().unwrap_or_default(),
    }
}
