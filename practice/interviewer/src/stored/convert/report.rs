//! Writes the report of an interview that finished under rules up to version 7.

use super::EarlierInterview;
use super::scores::{is_checklist, score_card};
use crate::board_question::asked_questions;
use crate::model::latest_model_score;
use crate::phase::Phase;
use crate::report::fixes::{
    ChosenFix, FIXES_MAX, InterviewMistake, MistakeRank, UNASKED_SUBJECT, find_mistakes,
    group_by_cause, summarize_group,
};
use crate::report::outline::ReportItem;
use crate::report::stored::{StoredReport, StoredScore};
use crate::score::ScoreCard;
use crate::transcript::Event;

pub(super) fn build_report(interview: &EarlierInterview) -> StoredReport {
    let card = score_card(interview);
    let headline = match (card.verdict, card.average) {
        (Some(verdict), Some(average)) => {
            format!("Verdict: {verdict}, {average:.1} of 4 on average")
        }
        (Some(verdict), None) => format!("Verdict: {verdict}"),
        _ if interview.transcript.has(&Event::EndedEarly) => {
            "Ended early, with no verdict".to_owned()
        }
        _ if interview.is_drill() => "Drill complete".to_owned(),
        _ => "Interview complete, with no verdict".to_owned(),
    };
    let comments = list_model_comments(interview, &card);
    let scores = card.scores.into_iter().map(|it| StoredScore {
        is_checklist: is_checklist(interview, &it),
        dimension: it.dimension.to_owned(),
        score: it.score,
        source: it.source,
        source_label: it.source_label,
        summary: it.summary,
        evidence: it.evidence,
        quote: it.quote,
    });
    StoredReport {
        headline,
        verdict: card.verdict.map(str::to_owned),
        verdict_note: card.verdict_note,
        average: card.average,
        scores: scores.collect(),
        comments,
        fixes: choose_fixes(interview),
    }
}

/// Lists a language model's opinions of the checked dimensions, and then its advice.
fn list_model_comments(interview: &EarlierInterview, card: &ScoreCard) -> Vec<ReportItem> {
    let unquoted = card.scores.iter().filter(|it| it.quote.is_none());
    let opinions = unquoted.filter_map(|it| {
        let opinion = latest_model_score(interview, it.dimension)?;
        Some(ReportItem {
            text: format!(
                "{} ({} of 4, but the checked score counts): {}",
                it.name, opinion.score, opinion.reason
            ),
            details: vec![format!("You said: \"{}\"", opinion.quote)],
        })
    });
    let advice = interview.transcript.find_last(|event| match event {
        Event::Advised { text, .. } => Some(text.as_str()),
        _ => None,
    });
    let advice = advice.unwrap_or_default().lines();
    let advice = advice.map(|it| ReportItem::new(format!("To practice: {it}")));
    opinions.chain(advice).collect()
}

/// Chooses the most urgent mistakes, each with another challenge.
fn choose_fixes(interview: &EarlierInterview) -> Vec<ChosenFix> {
    if interview.version < 4 {
        return Vec::new();
    }
    let (mut fixes, mut challenges) = (Vec::new(), Vec::new());
    for group in group_by_cause(list_mistakes(interview)) {
        if let Some(fix) = summarize_group(&group, "mistake")
            && let Some(challenge) = fix.describe(interview).map(|it| it.challenge)
            && fixes.len() < FIXES_MAX
            && !challenges.contains(&challenge)
        {
            fixes.push(fix);
            challenges.push(challenge);
        }
    }
    fixes
}

/// These versions didn't rank a failure by the help that followed, and counted an offered topic as unasked.
fn list_mistakes(interview: &EarlierInterview) -> Vec<InterviewMistake> {
    let mut mistakes = find_mistakes(interview);
    mistakes.retain(|it| it.subject != UNASKED_SUBJECT);
    for mistake in &mut mistakes {
        if mistake.rank == MistakeRank::HelpedRequirement {
            mistake.rank = MistakeRank::FixedRequirement;
        }
    }
    let opening = Event::Phase {
        phase: Phase::Requirements,
    };
    let entry = interview.transcript.events().position(|it| *it == opening);
    let unasked = interview.unasked_essentials();
    if entry.is_some() && !unasked.is_empty() {
        // The questions about the design come first, and then everything else in the order of the interview.
        let asked = asked_questions(&interview.transcript);
        let mistake = InterviewMistake {
            rank: MistakeRank::Omission,
            subject: "requirements".to_owned(),
            cause: None,
            evidence: format!("You didn't ask about {}.", unasked.join(" or ")),
            entry,
        };
        mistakes.insert(asked.iter().filter(|it| !it.is_right()).count(), mistake);
    }
    mistakes
}
