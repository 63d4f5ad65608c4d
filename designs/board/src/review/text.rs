//! Lays out a review as text.

use kvorum_design::count_with_noun;
use kvorum_design_check::caption_with_wait;

use super::records::{DesignReview, ReviewCheck};
use kvorum_design_check::ClaimVerdict;

/// One paragraph of a report.
#[derive(Clone, Debug)]
pub enum ReportLine {
    /// The title of a section.
    Title(&'static str),
    /// A lead with its indentation, the text after it, and the verdict that gives the lead its color.
    Item(String, String, Option<ClaimVerdict>),
}

pub(super) fn describe_outcome(findings: usize, checks: &[ReviewCheck]) -> String {
    let has = |verdict| checks.iter().any(|it| it.verdict == verdict);
    match findings {
        1.. => format!(
            "Kvorum found {} in which this design can fail.",
            count_with_noun(findings, "way")
        ),
        _ if has(ClaimVerdict::Fails) => {
            "A check fails, and Kvorum found no fix for it.".to_owned()
        }
        _ if has(ClaimVerdict::Unknown) => {
            "Kvorum found no failure, but it can't rule one out.".to_owned()
        }
        _ => "Every check holds with the listed values.".to_owned(),
    }
}

/// Lists the decided checks under their verdicts and assumptions, and counts the open ones.
fn list_checks(checks: &[ReviewCheck]) -> Vec<ReportLine> {
    let mut waiting = Vec::from_iter(
        checks
            .iter()
            .filter(|it| it.verdict != ClaimVerdict::Unknown),
    );
    let (open, mut lines) = (checks.len() - waiting.len(), Vec::new());
    while let Some(&first) = waiting.first() {
        let lead = if first.verdict == ClaimVerdict::Holds {
            "  holds  "
        } else {
            "  fails  "
        };
        let heading = first
            .assumption
            .as_ref()
            .map_or("With the listed values:".to_owned(), |it| {
                format!("If {it}:")
            });
        lines.push(ReportLine::Item(
            lead.to_owned(),
            heading,
            Some(first.verdict),
        ));
        let group = waiting.extract_if(.., |it| {
            it.verdict == first.verdict && it.assumption == first.assumption
        });
        lines.extend(
            group.map(|it| {
                ReportLine::Item(format!("{:9}- ", ""), format!("\"{}\"", it.claim), None)
            }),
        );
    }
    let text = format!(
        "{} that the drawing and the answers don't decide.",
        count_with_noun(open, "check")
    );
    lines.extend(
        (open > 0)
            .then(|| ReportLine::Item("  open   ".to_owned(), text, Some(ClaimVerdict::Unknown))),
    );
    lines
}

impl DesignReview {
    pub(super) fn with_description(mut self) -> Self {
        let lines = self.lines(true).into_iter().map(|line| match line {
            ReportLine::Title(title) => format!("\n{title}"),
            ReportLine::Item(lead, text, _) => lead + &text,
        });
        self.description = Vec::from_iter(lines).join("\n");
        self
    }

    /// Returns the report's paragraphs, with the findings, verdicts and warnings first. The standard questions, the
    /// stated values and the replays are its details.
    #[must_use]
    pub fn lines(&self, has_details: bool) -> Vec<ReportLine> {
        let item =
            |lead: &str, text: &str| ReportLine::Item(lead.to_owned(), text.to_owned(), None);
        let (mut findings, mut replays) = (Vec::new(), Vec::new());
        for (number, finding) in (1..).zip(&self.findings) {
            findings.push(ReportLine::Item(
                format!("  {number}. "),
                finding.text.clone(),
                Some(ClaimVerdict::Fails),
            ));
            findings.extend([
                item("     ", &format!("Fix: {}", finding.fix)),
                item(
                    "     ",
                    &format!("An interviewer would ask: {}", finding.question),
                ),
            ]);
            replays.push(item(&format!("  {number}. "), &finding.why));
            replays.extend(
                (0..finding.steps.len())
                    .map(|it| item("     - ", &caption_with_wait(&finding.steps, it))),
            );
        }
        // A guess limits a finding, so it is no detail.
        let values = self.values.iter().filter(|it| has_details || !it.is_stated);
        let values = values.map(|it| {
            item(
                if it.is_stated {
                    "  stated   "
                } else {
                    "  assumed  "
                },
                &format!("{}: {}", it.subject, it.text),
            )
        });
        let list = |texts: &[String]| Vec::from_iter(texts.iter().map(|it| item("  - ", it)));
        let detail = |items: Vec<ReportLine>| if has_details { items } else { Vec::new() };
        let sections = [
            ("Findings, worst first", findings),
            ("About this design", list(&self.warnings)),
            (
                "Standard questions for this problem, whatever the design",
                detail(list(&self.standard_questions)),
            ),
            ("Checks", list_checks(&self.checks)),
            (
                if self.is_confirmed {
                    "Limit and bill (a queueing model, not a measurement)"
                } else {
                    "Still to confirm"
                },
                vec![item("  ", &self.capacity.join(" "))],
            ),
            ("What the results rest on", values.collect()),
            ("Replays of the findings", detail(replays)),
        ];
        let sections = sections.into_iter().filter(|it| !it.1.is_empty());
        let lines =
            sections.flat_map(|(title, items)| [ReportLine::Title(title)].into_iter().chain(items));
        [item("", &self.headline)]
            .into_iter()
            .chain(lines)
            .collect()
    }
}
