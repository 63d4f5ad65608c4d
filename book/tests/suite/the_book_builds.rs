//! Tests that the real book builds from both the checkout and the embedded sources, and that a broken book fails to
//! build.

#![expect(
    clippy::disallowed_methods,
    clippy::unwrap_used,
    reason = "the tests look at real files, and a failure is a panic"
)]

use std::fs;
use std::path::{Path, PathBuf};

use kvorum_book::{BookError, BookSource, build};

use crate::built::BOOK;

fn page(out_dir: &Path, name: &str) -> String {
    fs::read_to_string(out_dir.join(name)).unwrap()
}

#[test]
fn every_lab_passes_and_pages_include_the_rendered_diagrams() {
    let report = &BOOK.report;
    assert!(
        report.labs >= 35 && report.expectations >= 100,
        "{report:?}"
    );
    assert!(report.pages >= 20, "{report:?}");
    let lesson = BOOK.page("02-consistent-hashing.html");
    assert!(!lesson.contains("{{#"), "a directive was left over");
    assert!(lesson.matches("<svg").count() >= 4);
    assert!(
        !lesson.contains("id=\"kvorum-live\""),
        "a static page has no server to ask"
    );
    assert!(BOOK.page("guide.html").contains("data-name=\"first.kv\""));
}

#[test]
fn the_language_reference_covers_every_verb_keyword_and_setting() {
    let page = include_str!("../../text/language.md").replace("\\|", "|");
    for verb in kvorum::script::VERBS {
        let row = page.contains(&format!("| `{}", verb.name));
        assert!(row, "no line for {}", verb.name);
        for word in verb.words {
            let line = format!("{} {word}", verb.name);
            assert!(page.contains(&line), "no line for {line}");
        }
        for setting in verb.options {
            let shown = ['`', ' ', '['].map(|before| format!("{before}{setting}="));
            assert!(
                shown.iter().any(|shown| page.contains(shown)),
                "no line for the setting {setting} of {}",
                verb.name
            );
        }
    }
    for (level, _) in kvorum::node::Level::NAMED {
        assert!(page.contains(&format!("`{level}`")), "no word of {level}");
    }
    for (conflict, _) in kvorum::blocking::Conflict::NAMED {
        assert!(
            page.contains(&format!("`{conflict}`")),
            "no word of {conflict}"
        );
    }
}

#[test]
fn the_table_of_contents_names_and_links_all_ten_lessons() {
    let contents = BOOK.page("reference.html");
    for lesson in kvorum_course::lessons() {
        let title = lesson.title.replace('&', "&amp;");
        assert!(contents.contains(&title), "{title}");
        let link = format!("href=\"{}.html\"", lesson.folder());
        assert!(contents.contains(&link), "{title}");
    }
}

#[test]
fn the_pages_that_the_path_replaced_redirect_home() {
    for name in ["learn.html", "practice.html"] {
        assert!(BOOK.redirects[name].contains("URL=index.html\""), "{name}");
    }
}

/// `cli/tests/suite/stock_mdbook.rs` compares every page of the embedded book with a fresh build of the checkout.
#[test]
fn the_book_can_be_rebuilt_in_place() {
    let folder = tempfile::tempdir().unwrap();
    build(&BookSource::Embedded, folder.path()).unwrap();
    for name in [
        "introduction.html",
        "02-consistent-hashing.html",
        "02-cheatsheet.html",
        "language.html",
    ] {
        assert_eq!(BOOK.page(name), page(folder.path(), name), "{name}");
    }
    // Building into the same directory again replaces the earlier build.
    build(&BookSource::Embedded, folder.path()).unwrap();
}

fn book_with(page: &str, lab: &str) -> (tempfile::TempDir, BookSource, PathBuf) {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    fs::create_dir_all(root.join("book/text")).unwrap();
    fs::create_dir_all(root.join("lessons/01-x")).unwrap();
    fs::write(
        root.join("book/book.toml"),
        "[book]\ntitle = \"B\"\nsrc = \"text\"\n",
    )
    .unwrap();
    fs::write(root.join("book/text/SUMMARY.md"), "- [Page](page.md)\n").unwrap();
    fs::write(root.join("book/text/page.md"), page).unwrap();
    fs::write(root.join("lessons/01-x/lab.kv"), lab).unwrap();
    let (source, out) = (BookSource::Folder(root.join("book")), root.join("out"));
    (folder, source, out)
}

#[test]
fn a_failing_lab_fails_the_build_and_writes_nothing() {
    let lab = "cluster nodes=3 seed=1\nput cart milk -> ok\nget cart -> eggs\n";
    let (_folder, source, out) = book_with("# Page\n\n{{#lab 01-x/lab.kv}}\n", lab);
    let wrong = build(&source, &out).unwrap_err();
    assert!(
        matches!(&wrong, BookError::Page { line: 3, .. }),
        "{wrong:?}"
    );
    assert_eq!(
        wrong.to_string(),
        "lessons/01-x/lab.kv:3: 'get cart' printed 'milk', but the page expects 'eggs'"
    );
    assert!(!out.exists());
}

#[test]
fn a_site_tells_its_host_to_keep_queries_unless_the_user_has_their_own_settings() {
    let (_folder, source, out) = book_with("# Page\n", "");
    for _ in 0..2 {
        build(&source, &out).unwrap();
        assert!(page(&out, "serve.json").contains("\"cleanUrls\": false"));
    }
    // An earlier release built the site, and the user added the file.
    let list = page(&out, ".kvorum-book");
    let others = list
        .split_inclusive('\n')
        .filter(|it| !it.contains("serve.json"));
    fs::write(out.join(".kvorum-book"), String::from_iter(others)).unwrap();
    fs::write(out.join("serve.json"), "{}").unwrap();
    build(&source, &out).unwrap();
    assert_eq!(page(&out, "serve.json"), "{}");
}

#[test]
fn a_folder_with_unrelated_files_is_never_emptied() {
    let folder = tempfile::tempdir().unwrap();
    let precious = folder.path().join("thesis.txt");
    fs::write(&precious, "years").unwrap();
    let refused = build(&BookSource::Embedded, folder.path()).unwrap_err();
    assert!(refused.to_string().contains("empty folder"), "{refused}");
    assert_eq!(fs::read_to_string(&precious).unwrap(), "years");
}

#[test]
fn a_folder_without_a_book_is_rejected() {
    let folder = tempfile::tempdir().unwrap();
    let refused = build(
        &BookSource::Folder(folder.path().into()),
        &folder.path().join("out"),
    );
    assert!(refused.unwrap_err().to_string().contains("book.toml"));
}

#[test]
fn every_question_and_misconception_anchor_exists() {
    let bank = kvorum_quiz::Bank::embedded().unwrap();
    let questions = bank.questions().iter().map(|question| &question.anchor);
    let misconceptions = bank
        .misconceptions()
        .map(|misconception| &misconception.anchor);
    let mut looked_at = 0;
    for anchor in questions.chain(misconceptions) {
        let (lesson, heading) = anchor.split_once('#').unwrap_or((anchor, ""));
        looked_at += 1;
        let text = BOOK.page(&format!("{lesson}.html"));
        let there = heading.is_empty() || text.contains(&format!("id=\"{heading}\""));
        assert!(there, "{anchor}");
    }
    assert!(looked_at > 0);
}
