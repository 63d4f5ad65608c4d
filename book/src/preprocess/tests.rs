use std::path::Path;

use kvorum_labs::AskedLine;

use super::*;

fn expand(text: &str) -> Result<String, String> {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../lessons");
    Expansion::new(lessons)
        .expand_directives("page.md", text)
        .map_err(|wrong| wrong.to_string())
}

#[test]
fn a_page_without_directives_is_unchanged() {
    let page = "# Title\n\nText `{{#lab x}}` here.\n\n```text\n{{#lab not/run.kv}}\n```\n{{#include a.md}}\n";
    assert_eq!(expand(page).unwrap(), page);
}

#[test]
fn an_invalid_directive_reports_its_line() {
    for (page, complaint) in [
        ("\n{{#labb x.kv}}\n", "page.md:2: unknown directive '#labb'"),
        (
            "{{#lab ../Cargo.toml}}",
            "page.md:1: '../Cargo.toml' is outside the lessons folder",
        ),
        (
            "{{#lab /etc/passwd}}",
            "page.md:1: '/etc/passwd' is outside the lessons folder",
        ),
        (
            "{{#lab 02-x/none.kv}}",
            "page.md:1: cannot read lessons/02-x/none.kv",
        ),
        ("{{#lab}}", "page.md:1: expected one path inside lessons/"),
        (
            "{{#lab a.kv colour=red}}",
            "page.md:1: unknown setting 'colour'",
        ),
        (
            "text\n\n```kv\nno end\n",
            "page.md:3: this code fence is not closed",
        ),
    ] {
        let wrong = expand(page).unwrap_err();
        assert!(wrong.starts_with(complaint), "{wrong}");
    }
}

#[test]
fn adjacent_tabs_form_one_group() {
    let page = "```python tab\nprint(1)\n```\n\n```java tab\nint a;\n```\n\ntext\n\n```rust tab\nlet a;\n```\n";
    let html = expand(page).unwrap();
    assert_eq!(html.matches("class=\"tabs\"").count(), 2);
    assert_eq!(html.matches("class=\"tab\"").count(), 3);
    let python = html.find("```python\nprint(1)\n```").unwrap();
    assert!(html.find("```java\nint a;\n```").unwrap() > python);
    assert!(html.find("text").unwrap() < html.find("Rust").unwrap());
}

#[test]
fn a_poll_requires_two_answers_each_with_feedback() {
    let html = expand("```poll\nWhich `one`?\n- A => Yes.\n- B => No.\n```\n").unwrap();
    assert!(html.contains("Which <code>one</code>?"));
    assert_eq!(html.matches("<details").count(), 2);
    let wrong = expand("```poll\nWhich?\n- A => Yes.\n```\n").unwrap_err();
    assert_eq!(wrong, "page.md:1: a poll must have two answers, not 1");
    let wrong = expand("```poll\nWhich?\n- A\n- B => No.\n```\n").unwrap_err();
    assert!(wrong.starts_with("page.md:3:"), "{wrong}");
}

#[test]
fn a_lab_is_run_and_shows_what_happened_below_the_prediction() {
    let html =
        expand("```kv lab=x\ncluster nodes=3 seed=1\nput cart milk -> ok\nget cart -> milk\n```\n")
            .unwrap();
    let after = html.split_once("Show the result").unwrap().1;
    let shown = after.split_once("<pre").unwrap().1;
    assert!(
        !shown.contains("-&gt;"),
        "the script gives its result away: {shown}"
    );
    assert!(after.contains("<samp>milk</samp>"));
    assert_eq!(
        expand("```kv lab=x\nget a\n```\n"),
        expand("```kv lab=x\nget a\n```\n")
    );
}

#[test]
fn the_explanation_of_a_lab_is_inside_its_fold() {
    let lab = "```kv lab=x question=\"Is it stored?\"\nput cart milk -> ok\n```\n\n";
    let html = expand(&format!(
        "{lab}{{{{#result}}}}\n\nIt *is*.\n\n{{{{#end}}}}\n\nNext.\n"
    ))
    .unwrap();
    let places = [
        "Is it stored?",
        "<details",
        "It *is*.",
        "</details>",
        "<pre",
        "Next.",
    ];
    assert!(
        places.map(|text| html.find(text).unwrap()).is_sorted(),
        "{html}"
    );
    for (rest, complaint) in [
        (
            "{{#result}}\n",
            "page.md:5: this {{#result}} has no {{#end}}",
        ),
        (
            "Text.\n{{#result}}\n{{#end}}\n",
            "page.md:6: a {{#result}} must",
        ),
        (
            "{{#result}}\n{{#oops}}\n{{#end}}\n",
            "page.md:6: unknown directive",
        ),
    ] {
        let error = expand(&format!("{lab}{rest}")).unwrap_err();
        assert!(error.starts_with(complaint), "{error}");
    }
}

#[test]
fn a_failed_lab_expectation_reports_its_line_and_both_values() {
    let page =
        "# Page\n\n```kv lab=x\ncluster nodes=3 seed=1\nput cart milk\nget cart -> eggs\n```\n";
    let wrong = expand(page).unwrap_err();
    assert_eq!(
        wrong,
        "page.md:6: 'get cart' printed 'milk', but the page expects 'eggs'"
    );
    let wrong = expand("```kv lab=x\ncluster nodes=3 seed=1\nputt cart milk\n```\n").unwrap_err();
    assert!(
        wrong.starts_with("page.md:3: ") && wrong.contains("putt"),
        "{wrong}"
    );
}

#[test]
fn a_ring_is_drawn_by_the_engine() {
    let html = expand("{{#ring nodes=5 tokens=1 seed=7 title=\"One token each\"}}\n").unwrap();
    assert!(html.contains("<svg") && html.contains("One token each"));
    let wrong = expand("\n{{#ring nodes=nine}}\n").unwrap_err();
    assert!(wrong.starts_with("page.md:2: "), "{wrong}");
}

#[test]
fn the_preprocessor_supports_only_html_and_rejects_invalid_input() {
    let supports = |renderer: &str| {
        let args = ["supports".to_owned(), renderer.to_owned()];
        run_as_preprocessor(std::io::empty(), Vec::new(), &args).unwrap()
    };
    assert_eq!((supports("html"), supports("epub")), (0, 1));
    let wrong = run_as_preprocessor(&b"not a book"[..], Vec::new(), &[]).unwrap_err();
    assert!(matches!(wrong, BookError::Protocol(_)));
    let stray = run_as_preprocessor(std::io::empty(), Vec::new(), &["build".to_owned()]);
    assert!(matches!(stray, Err(BookError::Protocol(_))));
}

#[test]
fn the_preprocessor_reads_mdbook_json_and_returns_the_expanded_book() {
    let chapter = Chapter::new(
        "Page",
        "```poll\nQ?\n- A => a\n- B => b\n```\n".into(),
        "page.md",
        Vec::new(),
    );
    let book = Book::new_with_items(vec![chapter.into()]);
    let context = PreprocessorContext::new(".".into(), Default::default(), "html".into());
    let input = serde_json::to_vec(&(&context, &book)).unwrap();
    let mut output = Vec::new();
    assert_eq!(
        run_as_preprocessor(&input[..], &mut output, &[]).unwrap(),
        0
    );
    let book: Book = serde_json::from_slice(&output).unwrap();
    let page = book.chapters().next().unwrap();
    assert!(page.content.contains("class=\"poll\""));
}

#[test]
fn the_title_of_a_fenced_lab_keeps_its_commas() {
    let html = expand("```kv,lab=a.kv title=\"One, then two\"\nput a b\n```\n").unwrap();
    assert!(html.contains("</span> One, then two</p>"), "{html}");
}

#[test]
fn every_prediction_lab_has_one_correct_option_and_distinct_wrong_options() {
    use kvorum_quiz::prediction_matches;

    let course = crate::builder::render(&crate::BookSource::Embedded, None, &Default::default());
    let asked = course.unwrap().tally.asked;
    let guesses =
        kvorum_labs::guesses::LabGuesses::read(include_str!("../../predictions.toml")).unwrap();
    let bank = kvorum_quiz::Bank::embedded().unwrap();
    // The worked interview asks about a lab of another lesson again.
    let labs = std::collections::BTreeSet::from_iter(asked.iter().map(|it| &it.lab));
    assert_eq!(labs.len(), guesses.len());
    for AskedLine {
        lab,
        printed,
        wrong,
        ..
    } in &asked
    {
        assert!(
            prediction_matches(printed, &guesses[lab].right) && !wrong.is_empty(),
            "{lab}"
        );
        for (place, guess) in wrong.iter().enumerate() {
            let found = wrong
                .iter()
                .position(|it| prediction_matches(&it.answer, &guess.answer));
            let is_known = guess
                .misconception
                .iter()
                .all(|id| bank.misconception(id).is_some());
            assert!(
                !prediction_matches(printed, &guess.answer) && found == Some(place) && is_known,
                "{lab}: {guess:?}"
            );
        }
    }
}

#[test]
fn the_length_and_position_of_a_prediction_do_not_reveal_the_answer() {
    let labs =
        kvorum_labs::guesses::LabGuesses::read(include_str!("../../predictions.toml")).unwrap();
    let questions = Vec::from_iter(labs.values().map(|lab| {
        let offered = lab.sorted_choices().into_iter();
        Vec::from_iter(offered.map(|text| (text.to_owned(), text == lab.right)))
    }));
    let figures = kvorum_quiz::lint::measure_guessing_advantage("predictions", &questions);
    assert!(figures.iter().all(|figure| figure.holds), "{figures:#?}");
}
