//! Checks the whole course for a consistent lesson structure and for broken links.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_course::{chapters, cheatsheet, lessons};

use crate::built::BOOK;

/// Pages that cover the whole book, which are exempt from the per-page checks.
const WHOLE: [&str; 2] = ["print.html", "toc.html"];

/// The headings that every lesson has, in order.
const SKELETON: [&str; 13] = [
    "## Essentials",
    "## In the interview",
    "### What to draw",
    "### A 60-second answer",
    "### Follow-up questions",
    "### Common mistakes",
    "### Numbers to know",
    "## Deep dives",
    "## Code",
    "## Exercises",
    "## Closing poll",
    "## Cheat sheet",
    "## Sources",
];

/// The length of a lesson's summary and essentials together, in words.
const ESSENTIALS_WORDS_MAX: usize = 1_500;
/// The lessons that have more, and their length in words. Lesson 3 also covers replica placement, and lesson 10 is a whole
/// interview with two branches.
const LONGER_LESSONS: [(u8, usize); 2] = [(3, 1_650), (10, 2_400)];
/// The minimum number of diagrams that a lesson must show outside collapsed sections.
const DIAGRAMS_MIN: usize = 5;
/// The length of one step of the essentials, in words of prose.
const STEP_WORDS_MAX: usize = 120;
/// The number of steps in a lesson that may show a table instead of a picture.
const TABLE_STEPS_MAX: usize = 2;
/// The heading of a step of the staff-level chapter that has a spoken answer instead of a picture.
const SPOKEN_STEP: &str = "# What to say about ";
/// The directives that show a picture, a lab or a poll.
const VISUALS: [&str; 8] = [
    "{{#diagram ",
    "{{#dial ",
    "{{#ring ",
    "{{#toy ",
    "{{#curve ",
    "{{#lab ",
    "{{#challenges ",
    "{{#poll ",
];

/// The standard terms that each lesson's model answer has to use.
const SPOKEN_TERMS: [&[&str]; 10] = [
    &["write-ahead log", "fsync"],
    &["consistent hashing", "virtual nodes"],
    &["quorum", "replica"],
    &["cap", "linearizab"],
    &["lsm tree", "sstable", "compaction", "bloom filter"],
    &["gossip", "swim"],
    &["version vector", "crdt"],
    &["hinted handoff", "read repair", "merkle tree"],
    &["ttl", "lru"],
    &[
        "raft",
        "partition map",
        "consistent hashing",
        "quorum",
        "gossip",
        "hinted handoff",
    ],
];

/// The part of `text` between two headings.
fn between<'t>(text: &'t str, from: &str, to: &str) -> &'t str {
    let rest = text.split_once(&format!("{from}\n")).unwrap().1;
    rest.split_once(&format!("\n{to}\n")).unwrap().0
}

/// Counts the words of prose, ignoring directives and punctuation marks.
fn word_count(text: &str) -> usize {
    let lines = text.lines().filter(|line| !line.starts_with("{{#"));
    let words = lines.flat_map(str::split_whitespace);
    words
        .filter(|word| word.contains(char::is_alphanumeric))
        .count()
}

#[test]
fn every_lesson_follows_the_standard_structure() {
    let mut labs_in_all = 0;
    for lesson in lessons() {
        let text = lesson.text().unwrap();
        let name = lesson.folder();
        let number = lesson.number;
        assert!(text.starts_with(&format!("# {}\n", lesson.title)), "{name}");
        let mut at = 0;
        for heading in SKELETON {
            let line = format!("\n{heading}\n");
            let found = text[at..].find(&line);
            at +=
                found.unwrap_or_else(|| panic!("{name}: no '{heading}' after the ones before it"));
        }
        let essentials = between(text, "## Essentials", "## In the interview");
        let ideas = essentials.matches("\n### ").count();
        assert!(ideas >= 4, "{name}: {ideas} sections of ideas");
        for directive in [
            format!("{{{{#poll {number} opening}}}}"),
            format!("{{{{#poll {number} closing}}}}"),
            "{{#misconceptions ".to_owned(),
            "{{#source ".to_owned(),
            "{{#measured ".to_owned(),
        ] {
            assert!(text.contains(&directive), "{name}: no {directive}");
        }
        let labs: Vec<&str> = text
            .lines()
            .filter(|line| line.starts_with("{{#lab "))
            .collect();
        let asking = labs.iter().filter(|lab| lab.contains(" ask=")).count();
        assert!(asking >= 3, "{name}: {asking} labs ask for a prediction");
        labs_in_all += labs.len();
        let words = word_count(between(text, lesson.title, "## In the interview"));
        let longer = LONGER_LESSONS.iter().find(|it| it.0 == number);
        let words_max = longer.map_or(ESSENTIALS_WORDS_MAX, |it| it.1);
        assert!(words <= words_max, "{name}: {words} words");
        let deep_dives = between(text, "## Deep dives", "## Code");
        for section in deep_dives.split("\n### ").skip(1) {
            let (heading, rest) = section.split_once("\n\n").unwrap();
            assert!(rest.starts_with("{{#level "), "{name}: {heading}");
        }
        for language in ["python tab", "java tab", "rust tab"] {
            assert!(
                text.contains(&format!("```{language}")),
                "{name}: no {language}"
            );
        }
        let sheet = cheatsheet(number).unwrap();
        assert!(sheet.contains("## Key takeaways"), "{name}");
        assert!(sheet.contains("{{#diagram "), "{name}");
    }
    println!("{labs_in_all} labs in the ten lessons");
    assert!(labs_in_all >= 35, "{labs_in_all}");
}

#[test]
fn every_lesson_opens_with_a_diagram_and_shows_the_architecture_so_far() {
    for lesson in lessons() {
        let (text, name) = (lesson.text().unwrap(), lesson.folder());
        let summary = between(text, lesson.title, "## Essentials");
        assert!(summary.contains("{{#diagram "), "{name}");
        let architecture = match lesson.number {
            10 => "{{#diagram architecture}}".to_owned(),
            number => format!("{{{{#diagram architecture lesson={number}}}}}"),
        };
        assert!(text.contains(&architecture), "{name}");
        let diagrams = without_results(text).matches("{{#diagram ").count();
        assert!(diagrams >= DIAGRAMS_MIN, "{name}: {diagrams} diagrams");
    }
}

/// Removes the text that a lab shows only after the reader has answered.
fn without_results(text: &str) -> String {
    let parts = text.split("{{#end}}");
    parts
        .filter_map(|part| part.split("{{#result}}").next())
        .collect()
}

#[test]
fn every_step_is_short_and_has_one_picture_or_lab() {
    let mut problems = Vec::new();
    for lesson in chapters() {
        let text = between(lesson.text().unwrap(), lesson.title, "## In the interview");
        let text = without_results(text);
        let mut table_steps = 0;
        for step in text.split("\n##") {
            let (heading, body) = step.split_once('\n').unwrap_or((step, ""));
            let lines = || body.lines();
            let prose: Vec<&str> = lines().filter(|line| !line.starts_with('|')).collect();
            let words = word_count(&prose.join("\n"));
            let is_visual = |line: &&str| VISUALS.iter().any(|start| line.starts_with(start));
            let mut visuals = lines().filter(is_visual).count();
            if visuals == 0 && lines().any(|line| line.starts_with('|')) {
                (visuals, table_steps) = (1, table_steps + 1);
            }
            visuals += usize::from(heading.contains(SPOKEN_STEP));
            // A heading without text is shown together with the next one.
            if !body.trim().is_empty() && (words > STEP_WORDS_MAX || visuals != 1) {
                let name = lesson.folder();
                problems.push(format!(
                    "{name}, '{heading}': {words} words, {visuals} pictures or labs"
                ));
            }
        }
        assert!(table_steps <= TABLE_STEPS_MAX, "{}", lesson.folder());
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

#[test]
fn every_staff_follow_up_has_a_diagram_a_lab_an_answer_and_a_trade_off() {
    let text = chapters().last().unwrap().text().unwrap();
    let essentials = between(text, "## Essentials", "## In the interview");
    let topics: Vec<&str> = essentials.split("\n### ").skip(1).collect();
    assert_eq!(topics.len(), 6);
    for topic in topics {
        for part in ["{{#diagram ", SPOKEN_STEP, "\n> ", "**The trade-off:**"] {
            assert!(topic.contains(part), "no {part} in {topic}");
        }
        assert!(
            topic.contains(" ask=") || topic.contains("{{#challenges "),
            "{topic}"
        );
    }
}

/// Follows redirects from `address` as a browser does, and returns where they end, or `None` if one leads nowhere.
fn follow_redirects(address: &str) -> Option<String> {
    const REDIRECTS_MAX: usize = 3;
    let mut address = address.to_owned();
    for _ in 0..=REDIRECTS_MAX {
        let (file, anchor) = address.split_once('#').unwrap_or((&address, ""));
        if let Some(redirect) = BOOK.redirects.get(file) {
            address = values(redirect, "; url=").next()?.to_owned();
            continue;
        }
        let page = BOOK.pages.get(file)?;
        let id = format!(" id=\"{anchor}\"");
        address = match values(page, &format!("{id} data-moved=\"")).next() {
            Some(next) if next.starts_with('#') => format!("{file}{next}"),
            Some(next) => next.to_owned(),
            None => return (anchor.is_empty() || page.contains(&id)).then_some(address),
        };
    }
    None
}

#[test]
fn every_released_address_still_leads_to_a_section() {
    let released = include_str!("released-addresses.txt").lines();
    let lost: Vec<&str> = released
        .filter(|address| follow_redirects(address).is_none())
        .collect();
    assert!(lost.is_empty(), "add to lessons/moved.toml: {lost:#?}");
    let merged = Some("03-dive-raft-log-replication.html#raft-snapshots".to_owned());
    for old in [
        "03-replication.html#raft-snapshots",
        "03-dive-raft-snapshots.html",
    ] {
        assert_eq!(follow_redirects(old), merged, "{old}");
    }
    let other_lesson = follow_redirects("02-consistent-hashing.html#secondary-indexes");
    assert!(other_lesson.unwrap().starts_with("11-dive-"));
    assert_eq!(follow_redirects("02-consistent-hashing.html#nowhere"), None);
}

#[test]
fn every_moved_anchor_leads_to_a_section() {
    for (name, page) in &BOOK.pages {
        if WHOLE.contains(&name.as_str()) {
            continue;
        }
        for address in values(page, " data-moved=\"") {
            let file = if address.starts_with('#') {
                name.as_str()
            } else {
                ""
            };
            let end = follow_redirects(&format!("{file}{address}"));
            assert!(end.is_some(), "{name}: {address}");
        }
    }
}

#[test]
fn every_lab_asks_its_question_in_words() {
    for lesson in chapters() {
        for line in lesson.text().unwrap().lines() {
            assert!(
                !line.starts_with("{{#lab ") || line.contains(" question="),
                "{line}"
            );
        }
    }
}

#[test]
fn every_page_can_be_reached_from_the_home_page() {
    let (mut reached, mut pending) = (BTreeSet::new(), vec!["index.html"]);
    while let Some(name) = pending.pop() {
        if !reached.insert(name) || WHOLE.contains(&name) {
            continue;
        }
        let links = values(BOOK.page(name), " href=\"");
        let files = links.filter_map(|link| link.split(['#', '?']).next());
        pending.extend(files.filter(|file| BOOK.pages.contains_key(*file)));
    }
    let names = BOOK.pages.keys().map(String::as_str);
    let unlinked: Vec<&str> = names.filter(|name| !reached.contains(name)).collect();
    assert_eq!(unlinked, ["404.html", "toc.html"]);
}

#[test]
fn every_model_answer_names_its_techniques() {
    for (lesson, terms) in lessons().iter().zip(SPOKEN_TERMS) {
        let text = lesson.text().unwrap();
        let answer = between(text, "### A 60-second answer", "### Follow-up questions");
        let answer = answer.replace("\n> ", " ").to_lowercase();
        for term in terms {
            assert!(answer.contains(term), "{}: no '{term}'", lesson.folder());
        }
    }
}

#[test]
fn no_internal_link_is_broken() {
    let pages = &BOOK.pages;
    let ids: BTreeMap<&String, BTreeSet<&str>> = pages
        .iter()
        .map(|(name, page)| (name, values(page, " id=\"").collect()))
        .collect();
    let mut broken = Vec::new();
    let mut checked = 0;
    for (name, page) in pages {
        if WHOLE.contains(&name.as_str()) || name == "404.html" {
            continue;
        }
        for link in values(page, " href=\"") {
            if link.contains("://") || link.starts_with("mailto:") {
                continue;
            }
            checked += 1;
            let (file, part) = link.split_once('#').unwrap_or((link, ""));
            let (file, _query) = file.split_once('?').unwrap_or((file, ""));
            let target = match file {
                "" | "." => name.clone(),
                file => file.trim_start_matches("./").to_owned(),
            };
            let has_part = match ids.get(&target) {
                Some(_) if target == "whiteboard.html" && part.starts_with("design=") => true,
                Some(ids) => part.is_empty() || ids.contains(part),
                None => BOOK.paths.contains(&target) && part.is_empty(),
            };
            if !has_part {
                broken.push(format!("{name}: {link}"));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
    assert!(checked > 100, "{checked}");
}

/// Returns the text between each occurrence of `before` and the next double quote.
fn values<'p>(page: &'p str, before: &str) -> impl Iterator<Item = &'p str> {
    page.split(before)
        .skip(1)
        .filter_map(|rest| rest.split('"').next())
}

#[test]
fn pages_label_their_pictures_and_load_no_external_resources() {
    for (name, page) in &BOOK.pages {
        if WHOLE.contains(&name.as_str()) {
            continue;
        }
        for attribute in [" src=\"", "<link href=\"", "url("] {
            let outside = values(page, attribute).find(|value| value.contains("://"));
            assert_eq!(outside, None, "{name}");
        }
        // Every diagram must have a text alternative for screen readers.
        let pictures = page.matches("<svg").count();
        let named = page.matches("role=\"img\" aria-label=\"").count();
        let drawn = [
            "class=\"kv-pic\"",
            "class=\"diagram-svg\"",
            "class=\"compare-lanes\"",
            "class=\"scene\"",
        ];
        let drawn: usize = drawn.iter().map(|class| page.matches(class).count()).sum();
        let decorative = pictures - drawn;
        assert_eq!(pictures, named + decorative, "{name}");
    }
}
