//! A file's version, title, notes and layout are kept, and have no effect on the drawing.

use kvorum_design::{DesignDocument, DesignDrawing, import_drawing};

const DRAWING: &str = "arrows = ['users -> db']\nboxes = { users = {}, db = {} }\n";

#[test]
fn a_title_notes_and_positions_survive_saving() {
    let text = format!(
        "title = 'A \"store\"'\n{DRAWING}notes = ['plain', {{ text = \"two\\nlines\", at = [-5, 99999] }}]\n[layout]\ndb = [10, 20]"
    );
    let document = DesignDocument::parse(&text).unwrap();
    assert_eq!(document.title.as_deref(), Some("A \"store\""));
    assert_eq!(document.layout["db"], [10, 20]);
    let notes = Vec::from_iter(document.notes.iter().map(|it| (it.text.as_str(), it.at)));
    assert_eq!(notes, [("plain", None), ("two\nlines", Some([-5, 10_000]))]);
    assert_eq!(DesignDrawing::parse(&text), DesignDrawing::parse(DRAWING));
    assert_eq!(DesignDocument::parse(&document.to_toml()), Ok(document));
}

#[test]
fn a_malformed_version_note_or_title_is_rejected() {
    for (entry, advice) in [
        ("version = 0", "version: 0 is not a version"),
        ("version = 1.5", "version: 1.5 is not a version"),
        ("version = 'v1'", "version: \"v1\" is not a version"),
        ("title = 3", "title: put the text in quotes"),
        ("notes = 'one'", "notes: write each"),
        ("notes = [{ text = 'a', at = 1 }]", "notes: write each"),
        ("[[notes]]\ntext = 'a'\nrate = 5", "notes: write each"),
    ] {
        let error = DesignDrawing::parse(&format!("{DRAWING}{entry}")).unwrap_err();
        assert!(error.message.starts_with(advice), "{entry}: {error}");
    }
}

#[test]
fn a_stated_version_is_kept_and_none_is_added() {
    for entry in ["", "version = 1\n"] {
        let document = DesignDocument::parse(&format!("{entry}{DRAWING}")).unwrap();
        assert!(document.to_toml().starts_with(&format!("{entry}arrows")));
        assert_eq!(
            import_drawing(&document.to_mermaid()).unwrap().document,
            document
        );
    }
}

#[test]
fn a_box_can_be_called_version() {
    let drawing = DesignDrawing::parse("[boxes]\nversion = 'service'").unwrap();
    assert_eq!(
        (drawing.version, drawing.box_index("version")),
        (None, Some(0))
    );
}

#[test]
fn a_newer_version_is_rejected_whatever_else_the_file_has() {
    for text in [
        &format!("{DRAWING}version = 3"),
        "\u{feff}version = 3\r\n[parts]\r\n",
        "arrows = 5\n'version' = 0x3",
        "version = '3'",
        "version = 3\nusers => [db",
    ] {
        assert!(DesignDrawing::is_graph_file(text), "{text}");
        let flowchart = format!("flowchart LR; a --> b\n{text}").replace('\n', "\n%% kvorum: ");
        for error in [
            DesignDrawing::parse(text).unwrap_err(),
            import_drawing(&flowchart).unwrap_err(),
        ] {
            assert!(
                error.message.starts_with("this design has version 3"),
                "{text}: {error}"
            );
        }
    }
}
