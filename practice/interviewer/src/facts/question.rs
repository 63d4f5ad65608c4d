//! Decides what each question or assumption in a message is about, given the words around it.

use super::grammar::{self, AskingClause};
use super::sheet::{FactSheet, SheetTopic, TopicRole};

/// The longest item of a list such as "latency and availability targets", in words.
const LIST_ITEM_WORDS_MAX: usize = 8;

impl FactSheet {
    /// Returns the topics that one question gets a reply about. `statement` is the sentence before it, which may be
    /// empty, or `None` if the question has to stand alone.
    pub(super) fn topics_for_clause(
        &self,
        clause: &AskingClause<'_>,
        statement: Option<&[String]>,
    ) -> Vec<&SheetTopic> {
        let alone = self.rank_topics(clause.whole);
        let is_about_fact = alone.best().is_some_and(SheetTopic::is_fact);
        let remark = self.find_remark_topic(clause.whole).filter(|remark| {
            let is_bare = self.is_remark_with_filler(clause.whole);
            match remark.role {
                TopicRole::MoveOn => {
                    !self.mentions_fact(clause.asking) && (is_bare || !is_about_fact)
                }
                TopicRole::CheckIn => !self.mentions_fact(clause.asking),
                _ if is_bare => !is_about_fact || alone.certain().is_none(),
                TopicRole::Courtesy => false,
                _ => !is_about_fact,
            }
        });
        // In "Must a read be fresh, or can we trade that for availability?", the first half names the topic.
        let first_half = || {
            let ranking = self.rank_topics(grammar::first_of_two_questions(clause.whole)?);
            ranking
                .clear()
                .filter(|it| alone.closest_facts().contains(it))
        };
        let topic = remark.or(alone.clear()).or_else(first_half);
        let checks_in = topic.is_some_and(|it| it.role == TopicRole::CheckIn);
        if remark.is_some() && !checks_in {
            return Vec::from_iter(remark);
        }
        if let listed @ [_, _, ..] = &self.listed_facts(clause.asking)[..] {
            return listed.to_vec();
        }
        let Some(statement) = statement else {
            return Vec::from_iter(topic);
        };
        // In "I'll assume a million users. Is that right?", the statement names the topic.
        let words = [statement, clause.whole].concat();
        if checks_in || self.is_only_filler(clause.asking) && !is_about_fact {
            let preamble = words
                .strip_suffix(clause.asking)
                .filter(|it| !it.is_empty());
            let facts = self.stated_facts(preamble.unwrap_or(&words));
            // An assumption that may contradict a fact is unclear, and must not get a nod.
            if !facts.is_empty() || grammar::is_assumption(&words) && !self.is_only_filler(&words) {
                return facts;
            }
        }
        if statement.is_empty() || alone.certain().is_some() {
            return Vec::from_iter(topic);
        }
        let in_context = self.rank_topics(&words).clear().filter(|it| it.is_fact());
        Vec::from_iter(in_context.or(topic))
    }

    /// Returns whether a question only spells out the `earlier` one, as in "How big is a cart? Ten items, or hundreds?".
    pub(super) fn elaborates_on(&self, words: &[String], earlier: &SheetTopic) -> bool {
        let ranking = self.rank_topics(words);
        !self.has_only_topics_and_filler(words)
            && (ranking.certain().is_none() && ranking.closest_facts().contains(&earlier)
                || !self.mentions_fact(words) && grammar::suggests_answer(words))
    }

    /// Returns the facts that confirm or correct a statement.
    pub(super) fn stated_facts(&self, words: &[String]) -> Vec<&SheetTopic> {
        match self.listed_facts(words) {
            listed if listed.len() > 1 => listed,
            _ => Vec::from_iter(self.rank_topics(words).clear().filter(|it| it.is_fact())),
        }
    }

    /// Returns the facts of a list such as "latency and availability targets". Each item has to name its fact.
    fn listed_facts(&self, words: &[String]) -> Vec<&SheetTopic> {
        let items = self.split_list(words);
        if items.len() < 2
            || !words.iter().any(|it| it == "and") && !self.has_only_topics_and_filler(words)
        {
            return Vec::new();
        }
        // A condition, as in "during a partition, can we lose writes?", isn't an item.
        if items.iter().any(|it| grammar::starts_with_condition(it)) {
            return Vec::new();
        }
        let named = items
            .into_iter()
            .filter(|it| it.len() <= LIST_ITEM_WORDS_MAX && self.has_only_topics_and_filler(it));
        let mut facts = Vec::from_iter(named.filter_map(|it| {
            // An item is too short a question for the classifier, so the one fact that it names can decide.
            (self.rank_topics(it).clear()).or_else(|| self.only_named_fact(it))
        }));
        facts.retain(|it| it.is_fact());
        facts.dedup();
        facts
    }
}
