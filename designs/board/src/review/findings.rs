//! Turns a failed goal into a finding.
//!
//! A failure rests on a design choice if its counterexample passes once that choice is undone. The finding then starts
//! with "If", unless the author has confirmed the choice.

use kvorum_design::{
    BehaviorKind, BoxIndex, DesignDocument, GraphBox, SystemGuarantee, capitalize, format_bytes,
    format_count, to_settings,
};
use kvorum_design_check::ClaimVerdict::{Fails, Holds};
use kvorum_design_check::{
    CheckEffort, CheckResult, DesignChoice, DesignHarm, EditableDesign, FoundCause,
    LOAD_FAULT_PREFIX, SYSTEM_FAULT_PREFIX, find_cause, find_cause_of_run, find_fix, join_with_and,
};
use kvorum_load_model::run_or_reuse;

use super::goals::{FailingDesign, ReviewGoal};
use super::records::ReviewFinding;
use super::rules::{HarmRule, rank_harm, rules};
use super::shapes::PathShape;
use super::subject::{ReviewSubject, box_name, problem_of, states_workload};

/// The most causes that one fix undoes.
const UNDONE_CAUSES_MAX: usize = 3;
/// A workload that any design can carry, in place of the values that nobody stated.
const LIGHT_WORKLOAD: [(&str, &str); 3] = [("rate", "1"), ("keys", "1M"), ("skew", "0")];

#[derive(Clone)]
enum CauseKind<'a> {
    /// A choice, and the design without it.
    Choice(&'static DesignChoice, Box<ReviewSubject<'a>>),
    Shape(PathShape),
}

/// What allows a failure, in words whose placeholders are filled in.
#[derive(Clone)]
struct FailureCause<'a> {
    kind: CauseKind<'a>,
    index: BoxIndex,
    is_stated: bool,
    condition: String,
    effect: Option<&'static String>,
    advice: String,
    question: String,
}

struct TestedFix<'a> {
    advice: Vec<String>,
    design: ReviewSubject<'a>,
    /// Whether the goal then holds. Otherwise, only this failure goes away.
    holds: bool,
}

pub(super) struct GoalOutcome<'a> {
    pub(super) goal: ReviewGoal,
    pub(super) result: CheckResult,
    pub(super) subject: ReviewSubject<'a>,
    cause: Option<FailureCause<'a>>,
}

fn bottleneck(goal: &ReviewGoal, subject: &ReviewSubject<'_>) -> Option<BoxIndex> {
    let run = run_or_reuse(&goal.loaded_graph(subject), subject.catalog).ok()?;
    subject.graph.find_box(&run.bottleneck.id)
}

impl<'a> GoalOutcome<'a> {
    pub(super) fn new(
        subject: &ReviewSubject<'a>,
        goal: ReviewGoal,
        progress: &mut dyn FnMut(),
    ) -> Self {
        let mut outcome = Self {
            result: goal.check(subject, CheckEffort::default(), progress),
            goal,
            subject: subject.clone(),
            cause: None,
        };
        if outcome.result.status == Fails {
            outcome.cause = (outcome.find_shape()).or_else(|| outcome.find_choice(progress));
        }
        outcome
    }

    fn find_shape(&self) -> Option<FailureCause<'a>> {
        let subject = &self.subject;
        let mut suspects = rules().shape.iter().filter(|it| {
            it.harms.contains(&self.goal.harm())
                && it
                    .problem
                    .as_ref()
                    .is_none_or(|it| it == problem_of(&subject.drawing))
        });
        suspects.find_map(|rule| {
            let index = subject
                .used_boxes()
                .into_iter()
                .find(|&it| rule.shape.fits(&subject.graph, it))?;
            let [condition, advice, question] = [&rule.condition, &rule.advice, &rule.question]
                .map(|it| subject.fill(it, Some(index)));
            let (kind, effect) = (CauseKind::Shape(rule.shape), rule.effect.as_ref());
            Some(FailureCause {
                kind,
                index,
                is_stated: false,
                condition,
                effect,
                advice,
                question,
            })
        })
    }

    fn find_choice(&self, progress: &mut dyn FnMut()) -> Option<FailureCause<'a>> {
        let Self {
            subject,
            goal,
            result,
            ..
        } = self;
        let busiest = goal.claim().is_none().then(|| bottleneck(goal, subject));
        let mut shown = subject.used_boxes();
        shown.retain(|&index| {
            let mut ids = result.steps.iter().flat_map(|it| &it.boxes);
            busiest.map_or_else(
                || ids.any(|it| subject.graph.find_box(it) == Some(index)),
                |it| it == Some(index),
            )
        });
        let is_suspect = |choice: &DesignChoice, index| {
            subject.suspects(choice, goal.harm()) && shown.contains(&index)
        };
        let FoundCause {
            choice,
            index,
            undone,
            ..
        } = match busiest {
            Some(busiest) => find_cause(subject, &is_suspect, &mut |it| {
                goal.check(it, CheckEffort::WithoutRandomRuns, progress)
                    .status
                    != Fails
                    || bottleneck(goal, it) != busiest
            }),
            None => find_cause_of_run(subject, result, &is_suspect, &mut |it, effort| {
                Some(goal.check(it, effort, progress))
            }),
        }?;
        let [condition, advice, question] = [&choice.condition, &choice.advice, &choice.question]
            .map(|it| subject.fill(it, Some(index)));
        Some(FailureCause {
            kind: CauseKind::Choice(choice, Box::new(undone.into_worded()?)),
            index,
            is_stated: subject.states(index, &choice.setting) && !choice.is_never_stated,
            condition,
            effect: choice.effect.as_ref(),
            advice,
            question,
        })
    }

    fn choice(&self) -> Option<&'static DesignChoice> {
        match self.cause.as_ref()?.kind {
            CauseKind::Choice(choice, _) => Some(choice),
            CauseKind::Shape(_) => None,
        }
    }

    pub(super) fn has_same_cause(&self, other: &Self) -> bool {
        match (&self.cause, &other.cause) {
            (Some(own), Some(its)) => own.condition == its.condition,
            _ => self.goal.harm() == other.goal.harm(),
        }
    }

    /// Returns a key that sorts the worst first. A run that needs many faults, or a load that nobody stated, comes last.
    pub(super) fn severity(&self) -> impl Ord + use<> {
        let faults = self
            .result
            .steps
            .iter()
            .filter(|it| it.kind == "fault")
            .count();
        let has_assumed_load = self.is_load_run()
            && !["rate", "keys"]
                .iter()
                .any(|it| states_workload(&self.subject.drawing, it));
        (
            faults > 2 || has_assumed_load,
            rank_harm(self.goal.harm()),
            self.cause.is_none(),
            faults,
        )
    }

    /// Returns whether the goal still fails with some other values in the workload.
    fn fails_with(&self, workload: &[(&str, &str)]) -> bool {
        let mut changed = self.subject.clone();
        changed.graph.drawing.workload.extend(to_settings(workload));
        self.goal
            .check(&changed, CheckEffort::WithoutRandomRuns, &mut || {})
            .status
            == Fails
    }

    fn is_due_to_skew(&self) -> bool {
        matches!(self.goal, ReviewGoal::Peak)
            && self.result.status == Fails
            && !self.fails_with(&[("skew", "0")])
    }

    pub(super) fn harm(&self) -> &'static HarmRule {
        let harm = if self.is_due_to_skew() {
            DesignHarm::Hot
        } else {
            self.goal.harm()
        };
        &rules().harm[rank_harm(harm)]
    }

    pub(super) fn is_load_run(&self) -> bool {
        let run = self.result.example.as_ref();
        run.is_some_and(|it| it.fault.starts_with(LOAD_FAULT_PREFIX))
    }

    fn busiest_box(&self) -> Option<&GraphBox> {
        let index = self
            .is_load_run()
            .then(|| bottleneck(&self.goal, &self.subject))??;
        Some(&self.subject.graph.boxes[index])
    }

    /// Returns the assumptions that a failure rests on.
    pub(super) fn assumption(&self) -> Option<String> {
        let (cause, load) = (self.cause.as_ref(), &self.subject.graph.workload);
        let mut clauses = Vec::from_iter(
            cause
                .filter(|it| !it.is_stated)
                .map(|it| it.condition.clone()),
        );
        let rate = format!("{} requests per second", format_count(load.rate));
        match &self.goal {
            ReviewGoal::HotKey(key) => {
                clauses.extend(
                    cause
                        .is_none()
                        .then(|| "nothing splits or absorbs a hot key".to_owned()),
                );
                clauses.push(format!(
                    "{} gets {} of {rate} on the assumed machines",
                    key.name, key.fraction
                ));
            }
            _ if self.is_due_to_skew() => clauses.push(format!(
                "the most popular key gets its part of {rate} with a Zipf skew of {}",
                load.skew
            )),
            _ if self.is_load_run() => clauses.push(format!(
                "the load is {rate} with {} of data on the assumed machines",
                format_bytes(load.keys * load.value_bytes)
            )),
            _ => clauses.extend(
                cause
                    .is_none()
                    .then(|| "the boxes have their assumed settings".to_owned()),
            ),
        }
        (self.result.status == Fails && !clauses.is_empty()).then(|| join_with_and(&clauses))
    }

    /// Returns whether a sketch fails because of how its clients behave, which is the same for every drawing.
    pub(super) fn is_standard_question(&self) -> bool {
        let cause = self.cause.as_ref().filter(|it| !it.is_stated);
        cause.is_some_and(|it| self.subject.graph.boxes[it.index].kind() == BehaviorKind::Client)
    }

    /// Returns whether a sketch's failure may be due only to the review's own guesses. It is then a question, not a finding.
    pub(super) fn is_doubtful(&self) -> bool {
        let subject = &self.subject;
        if self.result.status != Fails
            || !subject.is_sketch()
            || matches!(self.goal, ReviewGoal::Claimed(_))
        {
            return false;
        }
        if self.goal.claim().is_none() {
            // One partition's limit depends on how its consumer batches, which no drawing shows.
            let mut light = LIGHT_WORKLOAD.to_vec();
            light.retain(|(name, _)| !states_workload(&subject.drawing, name));
            return self
                .busiest_box()
                .is_some_and(|it| it.kind() == BehaviorKind::Queue)
                || !self.fails_with(&light);
        }
        let Some(cause) = &self.cause else {
            return true;
        };
        // A box that only says "Database" has to run somehow, but nothing suggests that it has no leader.
        let is_default_store = |choice: &DesignChoice| {
            choice.setting == "architecture"
                && !cause.is_stated
                && !subject.problem().is_store
                && subject.graph.boxes[cause.index].preset.name == "store"
        };
        self.is_standard_question()
            || self
                .choice()
                .is_some_and(|it| it.is_never_stated || is_default_store(it))
    }

    fn advice(&self) -> String {
        match (&self.cause, &self.goal) {
            (Some(cause), _) => cause.advice.clone(),
            (_, ReviewGoal::HotKey(key)) if key.advice.is_some() => {
                key.advice.clone().unwrap_or_default()
            }
            _ => self.subject.fill(&self.harm().advice, None),
        }
    }

    fn question(&self) -> String {
        let own = self.cause.as_ref().map(|it| it.question.clone());
        capitalize(&own.unwrap_or_else(|| self.subject.fill(&self.harm().question, None)))
    }

    /// Words a failure as a question, for when the evidence isn't enough for a finding.
    pub(super) fn to_question(&self) -> Option<String> {
        match (self.goal.claim(), &self.cause) {
            (Some(_), Some(_)) => Some(format!("{} {}", self.question(), self.advice())),
            (Some(_), None) => None,
            (None, _) => Some(format!(
                "{} If {}, {}. {}",
                self.question(),
                self.assumption()?,
                self.describe_effect(),
                self.advice()
            )),
        }
    }

    fn describe_effect(&self) -> String {
        let own = self.cause.as_ref().and_then(|it| it.effect);
        let fault = self
            .result
            .example
            .as_ref()
            .and_then(|it| it.fault.strip_prefix(SYSTEM_FAULT_PREFIX));
        let trigger = fault
            .and_then(|it| rules().triggers.get(it))
            .map_or("a failure", |it| it);
        let mut effect = self.subject.fill(
            &own.unwrap_or(&self.harm().effect)
                .replace("{trigger}", trigger),
            None,
        );
        let busiest = self.busiest_box();
        if self.goal.claim().is_none() && busiest.is_some_and(|it| it.as_cache().is_some()) {
            effect += ", and its excess requests become cache misses instead of errors";
        }
        effect
            .replace("{claim}", &self.goal.name(&self.subject))
            .replace(
                "{bottleneck}",
                &busiest.map_or("a node".to_owned(), box_name),
            )
    }

    fn describe(&self) -> String {
        let fact = self
            .cause
            .as_ref()
            .filter(|it| it.is_stated)
            .map(|it| &it.condition);
        let text = match (fact, self.assumption(), self.describe_effect()) {
            (Some(fact), Some(assumed), effect) => {
                format!("{}. If {assumed}, {effect}.", capitalize(fact))
            }
            (Some(fact), None, effect) => format!("Because {fact}, {effect}."),
            (None, Some(assumed), effect) => format!("If {assumed}, {effect}."),
            (None, None, effect) => format!("{}.", capitalize(&effect)),
        };
        let remark = self.subject.problem().remarks.get(&self.harm().id);
        match remark.filter(|_| self.cause.as_ref().is_none_or(|it| it.effect.is_none())) {
            Some(remark) => format!("{text} {remark}"),
            None => text,
        }
    }

    fn find_fix(&self, progress: &mut dyn FnMut()) -> Option<TestedFix<'a>> {
        let (mut advice, mut cause) = (Vec::new(), self.cause.clone());
        for _ in 0..UNDONE_CAUSES_MAX {
            let Some(FailureCause {
                kind: CauseKind::Choice(_, undone),
                advice: own,
                ..
            }) = cause
            else {
                break;
            };
            advice.extend((!advice.contains(&own)).then_some(own));
            let next = Self::new(&undone, self.goal.clone(), progress);
            if next.result.status == Holds {
                return Some(TestedFix {
                    advice,
                    design: *undone,
                    holds: true,
                });
            }
            cause = next.cause;
        }
        let fix = |design, holds| TestedFix {
            advice: vec![self.advice()],
            design,
            holds,
        };
        let repairs = match self.cause.as_ref().map(|it| (&it.kind, it.index)) {
            Some((CauseKind::Choice(_, undone), _)) => return Some(fix(*undone.clone(), false)),
            Some((&CauseKind::Shape(shape), index)) => self.subject.repair_shape(shape, index),
            None if self.goal.claim().is_none() => self
                .subject
                .repair_hot_spot(bottleneck(&self.goal, &self.subject)?),
            None => Vec::new(),
        };
        let mut partial = None;
        for repaired in repairs
            .into_iter()
            .filter_map(|it| self.subject.edited(&it))
        {
            let mut passes = |effort| self.goal.check(&repaired, effort, progress).status == Holds;
            if passes(CheckEffort::default()) {
                return Some(fix(repaired, true));
            }
            if partial.is_none() && self.result.replay().is_some_and(passes) {
                partial = Some(fix(repaired, false));
            }
        }
        partial.or_else(|| {
            let failing = FailingDesign {
                subject: self.subject.clone(),
                goal: self.goal.clone(),
                may_reroute: self.cause.is_some(),
            };
            let found = find_fix(&failing, &[0], &CheckEffort::default(), &mut |_| progress())?;
            let advice = Vec::from_iter(self.cause.as_ref().map(|it| it.advice.clone()));
            Some(TestedFix {
                advice,
                design: found.design.subject,
                holds: true,
            })
        })
    }

    /// Says what to change, and which of the `held` goals that would break.
    fn describe_fix(
        &self,
        fix: &TestedFix<'_>,
        held: &[&ReviewGoal],
        progress: &mut dyn FnMut(),
    ) -> String {
        let (subject, fixed, mut sentences) = (&self.subject, &fix.design, fix.advice.clone());
        let edits = fixed.edits();
        sentences.push(match fix.holds {
            true => format!("The check passes if you {edits}."),
            false => {
                format!("This failure goes away if you {edits}, but the check then finds another.")
            }
        });
        // A sketch's capacity rests on assumed machines, so it is no evidence of a price.
        let mut others = held
            .iter()
            .filter(|it| !subject.is_sketch() || !matches!(it, ReviewGoal::Peak));
        let broken = others.find(|it| {
            it.check(fixed, CheckEffort::WithoutRandomRuns, progress)
                .status
                == Fails
        });
        sentences.extend(
            broken.map(|it| format!("The price is that \"{}\" then fails.", it.name(fixed))),
        );
        sentences.join(" ")
    }

    /// Returns `None` if there is no tested fix.
    pub(super) fn to_finding(
        &self,
        document: &DesignDocument,
        held: &[&ReviewGoal],
        progress: &mut dyn FnMut(),
    ) -> Option<ReviewFinding> {
        let (subject, fix) = (&self.subject, self.find_fix(progress)?);
        let (run, is_load_run) = (self.result.example.as_ref(), self.is_load_run());
        let to_file = |drawing| {
            DesignDocument {
                drawing,
                ..document.clone()
            }
            .to_toml()
        };
        let (mut loaded, merged) = (
            subject.drawing.clone(),
            self.goal.loaded_graph(subject).drawing,
        );
        (loaded.workload, loaded.events) = (merged.workload, merged.events);
        let is_story = matches!(self.goal.claim(), Some(it) if matches!(it.guarantee, SystemGuarantee::Store(_)));
        let why = run.filter(|_| self.result.steps.is_empty() || self.cause.is_some() || is_story);
        let setting = match self.goal.claim().map(|it| it.guarantee) {
            _ if is_load_run => format!("A load run sends {} requests per second. ", format_count(subject.graph.workload.rate)),
            Some(SystemGuarantee::Store(_)) => {
                "This runs on a test cluster, whose nodes aren't the drawn ones. The run ends as follows. ".to_owned()
            }
            _ => String::new(),
        };
        Some(ReviewFinding {
            text: self.describe(),
            assumption: self.assumption(),
            claim: self.goal.name(subject),
            why: setting + &why.map_or_else(|| self.result.summary(), |it| it.why.clone()),
            steps: self.result.steps.clone(),
            script: run
                .map(|it| it.script.clone())
                .filter(|it| !is_load_run && !it.is_empty()),
            load_design: is_load_run.then(|| to_file(loaded)),
            fix: self.describe_fix(&fix, held, progress),
            fixed_design: Some(to_file(fix.design.drawing)),
            question: self.question(),
        })
    }
}
