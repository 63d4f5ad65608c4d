//! A file's title, notes and layout are kept, and have no effect on the drawing.

use kvorum_design::internal::{DesignDocument, DesignDrawing};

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
fn a_malformed_note_or_title_is_rejected() {
    for (entry, advice) in [
        ("title = 3", "title: put the text in quotes"),
        ("notes = 'one'", "notes: write each"),
        ("notes = [{ text = 'a', at = 1 }]", "notes: write each"),
        ("[[notes]]\ntext = 'a'\nrate = 5", "notes: write each"),
    ] {
        let error = DesignDrawing::parse(&format!("{DRAWING}{entry}")).unwrap_err();
        assert!(error.message.starts_with(advice), "{entry}: {error}");
    }
}
