//! Self-assessment: shows the candidate's answers next to the model answer, and asks which key points they covered.

use anstyle::Style;
use kvorum_course::interview::model::ModelTask;
use kvorum_course::interview::review::{self, PhaseReview};
use kvorum_quiz::Ending;
use kvorum_quiz::cards::parse_point_numbers;

use super::dialog::{CandidateInput, InterviewDialog, terminal_error};
use super::model::consult_model;
use crate::console::terminal::{ASIDE, TITLE};
use crate::exit::Stop;

impl InterviewDialog<'_> {
    /// Lets the candidate assess one rubric dimension or skip it.
    pub(super) fn assess_dimension(&mut self, dimension: &str) -> Result<Option<Ending>, Stop> {
        let task = ModelTask::scoring(&self.session, dimension);
        consult_model(self, task)?;
        // After a full interview, the report comes first and offers the self-assessment. A script still gets its prompts.
        let session = &self.session;
        let is_deferred =
            self.terminal.is_typed_into() && !session.is_drill() && !session.has_ended();
        let Some(review) = review::review_dimension(session, dimension).filter(|_| !is_deferred)
        else {
            self.apply_action(|session, now_ms| session.assess(now_ms, dimension, None))?;
            return Ok(None);
        };
        self.show_answer_comparison(&review)?;
        if let Some(score) = &review.score
            && let (Some(mark), Some(quote)) = (score.score, &score.quote)
        {
            self.print_styled(TITLE, &format!("{mark} of 4, {}", score.source_label))?;
            self.print_with_hanging_indent("  ", Style::new(), &score.summary)?;
            self.print_with_hanging_indent("  ", ASIDE, &format!("You said: \"{quote}\""))?;
            self.write("\n")?;
        }
        // Discard type-ahead, so that it isn't read as the numbers of the covered key points.
        self.terminal.forget_typed().map_err(terminal_error)?;
        let how = "Type the numbers of the points that you covered, such as 1 3, or 0 for none. Press Enter to skip.";
        let can_tick = review::has_evidence_for_checklist(&self.session, dimension);
        let how = if can_tick {
            how
        } else {
            "Press Enter to continue."
        };
        let last = self.session.length.phases().pop();
        let is_last = last == Some(review.phase)
            || last == self.session.transcript.phase() && !self.session.has_ended();
        self.print_styled(ASIDE, &format!("{} {how}", review.note))?;
        let covered = loop {
            match self.read_input("Points covered")? {
                CandidateInput::Stopped(ending) => return Ok(Some(ending)),
                CandidateInput::Quit => return self.end_interview(),
                // Piped input that ends in the last phase still gets its report.
                CandidateInput::Exhausted if is_last => break None,
                CandidateInput::Exhausted => return Ok(Some(Ending::Stopped)),
                CandidateInput::Next => break None,
                CandidateInput::Text(_) if !can_tick => break Some(Vec::new()),
                CandidateInput::Text(line) if line.is_empty() => break None,
                CandidateInput::Text(line) => match parse_point_numbers(&line, review.points.len())
                {
                    Some(ticked) => {
                        break Some(
                            ticked
                                .into_iter()
                                .map(|at| review.points[at].id.to_owned())
                                .collect(),
                        );
                    }
                    None => self.print_wrapped(&format!(
                        "Type numbers from 1 to {}, or 0 for none, or press Enter to skip.",
                        review.points.len()
                    ))?,
                },
            }
        };
        self.apply_action(|session, now_ms| session.assess(now_ms, dimension, covered))?;
        let score =
            review::review_dimension(&self.session, dimension).and_then(|review| review.score);
        let result = match score
            .as_ref()
            .and_then(|one| Some((one.score?, &one.source_label)))
        {
            Some((score, source)) => format!("{}: {score} of 4, {source}.", review.name),
            None => format!("{}: not scored.", review.name),
        };
        self.print_wrapped(&result).map(|()| None)
    }

    fn show_answer_comparison(&mut self, review: &PhaseReview) -> Result<(), Stop> {
        self.write("\n")?;
        self.print_styled(
            TITLE,
            &format!("Self-assessment: {} (the timer is stopped)", review.name),
        )?;
        // The wrap-up has two dimensions, which share their answers.
        if self.compared.replace(review.phase) != Some(review.phase) {
            self.write("\n")?;
            self.print_styled(TITLE, "Your answers")?;
            if review.answers.is_empty() {
                self.print_with_hanging_indent("  ", ASIDE, "Nothing in this phase.")?;
            }
            for answer in &review.answers {
                self.print_with_hanging_indent(
                    "  ",
                    ASIDE,
                    &format!("Interviewer: {}", answer.ask),
                )?;
                self.print_with_hanging_indent("  ", ASIDE, "You said:")?;
                for line in answer.text.lines() {
                    self.print_with_hanging_indent("    ", Style::new(), line)?;
                }
            }
            self.write("\n")?;
            self.print_styled(TITLE, "A model answer")?;
            for (at, paragraph) in review.model_answer.trim().split("\n\n").enumerate() {
                self.write(if at == 0 { "" } else { "\n" })?;
                self.print_with_hanging_indent("  ", Style::new(), &paragraph.replace('\n', " "))?;
            }
        }
        self.write("\n")?;
        self.print_styled(TITLE, "Key points")?;
        let can_tick = review::has_evidence_for_checklist(&self.session, review.dimension);
        for (number, point) in (1..).zip(&review.points) {
            let lead = match can_tick {
                true => format!("  {number}  "),
                false => "  - ".to_owned(),
            };
            self.print_with_hanging_indent(&lead, Style::new(), point.text)?;
        }
        self.write("\n")
    }
}
