use super::*;

fn load(directive: &str, file: &str) -> Result<WhiteboardDiagram, String> {
    WhiteboardDiagram::load(&Arguments::parse(directive).unwrap(), |_| Ok(file.into()))
}

/// A file with one diagram, `d`, that has two steps.
fn file(draw: &str) -> String {
    format!(
        "[d]\ncaption = 'A caption.'\nsteps = ['First.', 'Second.']\ntext = 'a --> b'\n\
         [[d.panel]]\ndescription = 'A <b> \"c\"'\ndraw = '''\n{draw}\n'''\n"
    )
}

fn html(draw: &str) -> Result<String, String> {
    load("x/d", &file(draw))?.to_html()
}

const TWO_BOXES: &str = "box client a 50,20 60x30 \"A\"\nbox replica b 250,20 60x30 \"B\"\n";

#[test]
fn an_arrow_stops_at_the_edges_of_the_shapes_that_it_connects() {
    let straight = html(&format!("{TWO_BOXES}arrow request a b")).unwrap();
    assert!(straight.contains("d=\"M82,20L218,20\""), "{straight}");
    let shifted = html(&format!("{TWO_BOXES}arrow reply b a shift=5")).unwrap();
    assert!(shifted.contains("d=\"M218,25L82,25\""), "{shifted}");
    let round = html("circle a n 100,100 20\narrow plain 100,10 n").unwrap();
    assert!(round.contains("d=\"M100,10L100,78\""), "{round}");
}

#[test]
fn angles_run_clockwise_from_the_top_and_the_panel_is_as_tall_as_its_shapes() {
    let html =
        html("ring plain r 100,100 50\ncircle a n r@90+10 5\ncircle a m r@180-10 5").unwrap();
    assert!(html.contains("cx=\"160\" cy=\"100\""), "{html}");
    assert!(html.contains("cx=\"100\" cy=\"140\""), "{html}");
    assert!(html.contains("viewBox=\"0 0 340 154\""), "{html}");
}

#[test]
fn labels_stay_text_and_the_figure_has_no_blank_line() {
    let html = html("text plain 10,10 \"R + W > N, N = 3 <script>\"\n\n# a comment").unwrap();
    assert!(
        html.contains("R + W &gt; N, N = 3 &lt;script&gt;"),
        "{html}"
    );
    assert!(html.contains("aria-label=\"A &lt;b&gt; &quot;c&quot;\""));
    assert!(!html.contains("\n\n"));
}

#[test]
fn a_mistake_in_a_drawing_is_reported_with_its_line() {
    for (line, complaint) in [
        ("blob plain 1,1", "'blob' is not one of box"),
        ("box pink a 1,1 5x5", "'pink' is not one of plain"),
        ("box plain a 1,1", "the size is missing"),
        ("box plain a 1,NaN 5x5", "'NaN' is not a number"),
        ("box plain a 1,1 5x5 color=red", "doesn't take 'color'"),
        ("arrow request a 1,1", "a shape named 'a'"),
        ("arrow request 1,1", "at least two points"),
        ("text plain 1,1 \"open", "a quote is not closed"),
        ("cross bad 1,1 step=3", "no step 3"),
    ] {
        let error = html(line).unwrap_err();
        assert!(
            error.contains(complaint) && error.ends_with(line),
            "{error}"
        );
    }
}

#[test]
fn a_directive_that_names_no_diagram_lists_the_ones_that_exist() {
    let error = load("x/e", &file("")).unwrap_err();
    assert_eq!(
        error,
        "lessons/x/diagrams.toml has no diagram 'e'; it has d"
    );
    let error = load("d lesson=1", &file("")).unwrap_err();
    assert_eq!(error, "'d' has no addition for lesson 1");
}

#[test]
fn the_text_form_has_the_drawing_the_caption_and_the_steps_and_fits_a_terminal() {
    assert_eq!(
        load("d", &file("")).unwrap().markdown(),
        "```text\na --> b\n```\n\nDiagram: A caption.\n\n1. First.\n1. Second.\n"
    );
    let wide = file("").replace("a --> b", &"-".repeat(TEXT_COLUMNS_MAX + 1));
    assert!(load("d", &wide).unwrap_err().contains("wider than 76"));
}

#[test]
fn a_growing_diagram_shows_each_lesson_its_own_stage() {
    let file = "[d]\ncaption = 'C.'\nadditions = ['One.', 'Two.', 'Three.']\n\
                text = '''\nalways\nearly lesson=1-1\nlater lesson=2\n'''\n[[d.panel]]\ndescription = 'D.'\n\
                draw = '''\ntext plain 1,1 \"early\" lesson=1-1\ntext bad 1,1 \"later\" lesson=2\n'''\n";
    for (directive, shown, hidden, is_highlighted, additions) in [
        ("d lesson=1", "early", "later", true, 1),
        ("d lesson=2", "later", "early", true, 2),
        ("d lesson=3", "later", "early", false, 3),
        ("d", "later", "early", false, 3),
    ] {
        let diagram = load(directive, file).unwrap();
        let html = diagram.to_html().unwrap();
        for form in [&html, &diagram.markdown()] {
            assert!(form.contains(shown) && !form.contains(hidden), "{form}");
        }
        assert_eq!(html.contains("is-new"), is_highlighted, "{directive}");
        assert_eq!(html.matches("<li ").count(), additions, "{directive}");
    }
}

#[test]
fn a_stage_draws_what_has_been_added_and_not_yet_erased() {
    const FILE: &str = r#"[board]
caption = "All."
stages = [["a", "First."], ["b", "Second."], ["c", "Third."]]
text = "erased stage=a..b\nsecond stage=b\nthird stage=c"
[[board.panel]]
description = "A board."
draw = """text plain 9,9 "erased" stage=a..b
text plain 9,29 "second" stage=b
"""
"#;
    for (arguments, text, caption, new_shapes) in [
        ("board stage=a", "erased", "First.", 1),
        ("board stage=b", "erased\nsecond", "Second.", 1),
        ("board stage=a..b", "erased\nsecond", "First. Second.", 2),
        ("board", "second\nthird", "All.", 0),
    ] {
        let board = load(arguments, FILE).unwrap();
        assert_eq!(
            board.markdown(),
            format!("```text\n{text}\n```\n\nDiagram: {caption}\n\n")
        );
        assert_eq!(
            board.to_html().unwrap().matches("is-new").count(),
            new_shapes
        );
    }
    assert!(
        load("board stage=d", FILE)
            .unwrap_err()
            .contains("no stage 'd'")
    );
    assert!(
        load("board stage=b..a", FILE)
            .unwrap_err()
            .contains("wrong order")
    );
    assert!(load("board", &FILE.replace("stage=c", "stage=e")).is_err());
}

#[test]
fn the_board_of_the_cards_labels_each_mark_once_and_a_chapter_shows_no_marks() {
    use kvorum_quiz::cards::{Branch, board};

    for branch in Branch::ALL {
        let html = card_board_html(branch).unwrap();
        let marks = &board(branch).marks;
        assert_eq!(html.matches(" data-label=").count(), marks.len());
        for mark in marks {
            let first = format!("data-mark=\"{}\" data-label=\"{}\"", mark.name, mark.label);
            assert!(html.contains(&first), "{first}");
        }
        assert!(html.contains(" data-needed-by=\"") && !html.contains("is-new"));
        assert!(html.contains(" data-until=\"") && html.contains("Key-value store"));
    }
    let marked = html("box plain a 50,20 60x30 \"A\" mark=a for=b,c").unwrap();
    assert_eq!(marked, html("box plain a 50,20 60x30 \"A\"").unwrap());
}
