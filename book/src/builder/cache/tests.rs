use std::path::Path;
use std::sync::mpsc::channel;

use super::*;

fn cache(folder: &Path, key: u64) -> CourseCache {
    CourseCache {
        folder: folder.to_owned(),
        key,
        lock_wait: LOCK_WAIT_MAX,
    }
}

fn course(text: &str) -> Result<RenderedBook, BookError> {
    let files = [("empty", ""), ("fonts/a", "\n\0"), ("index.html", text)];
    Ok(RenderedBook {
        files: files.map(|(path, text)| (path.into(), text.into())).into(),
        tally: Tally {
            labs: 7,
            ..Tally::default()
        },
    })
}

/// Returns the home page, which is `text` if the course had to be built, and whether there was a warning.
fn open(cache: &CourseCache, text: &str) -> (String, bool) {
    let (sender, warnings) = channel();
    let progress = Progress::new(move |step| {
        sender
            .send(matches!(step, BuildStep::NotCached(..)))
            .unwrap()
    });
    let opened = cache.get_or_build(&progress, || course(text)).unwrap();
    let page = String::from_utf8(opened.files["index.html"].clone()).unwrap();
    assert_eq!(opened.files, course(&page).unwrap().files);
    assert_eq!(opened.tally.labs, 7);
    (page, warnings.try_iter().any(|is_warning| is_warning))
}

#[test]
fn the_course_is_built_again_only_when_its_content_changes() {
    let folder = tempfile::tempdir().unwrap();
    for (key, text, expected) in [(1, "a", "a"), (1, "b", "a"), (2, "c", "c"), (1, "d", "a")] {
        assert_eq!(
            open(&cache(folder.path(), key), text),
            (expected.into(), false)
        );
    }
}

#[test]
fn an_entry_that_is_truncated_or_damaged_at_any_byte_is_replaced() {
    let folder = tempfile::tempdir().unwrap();
    let cache = cache(folder.path(), 1);
    open(&cache, "old");
    let whole = fs::read(cache.entry()).unwrap();
    for at in 0..whole.len() {
        let mut flipped = whole.clone();
        flipped[at] ^= 1;
        for damaged in [&whole[..at], &flipped] {
            fs::write(cache.entry(), damaged).unwrap();
            fs::write(folder.path().join(PARTIAL_FILE), damaged).unwrap();
            open(&cache, "new");
            assert_eq!(open(&cache, "unused").0, "new");
        }
    }
}

#[test]
fn a_second_start_waits_for_the_first_and_takes_over_if_it_fails() {
    for (outcome, expected) in [
        (course("first"), "first"),
        (Err(BookError::Render("stopped".into())), "second"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        let cache = cache(folder.path(), 1);
        let (sender, waiting) = channel();
        std::thread::scope(|scope| {
            drop(cache.get_or_build(&Progress::default(), || {
                scope.spawn(|| {
                    let progress = Progress::new(move |_| sender.send(()).unwrap());
                    let second = cache.get_or_build(&progress, || course("second"));
                    assert_eq!(second.unwrap().files["index.html"], expected.as_bytes());
                });
                waiting.recv().unwrap();
                outcome
            }));
        });
    }
}

#[test]
fn a_suspended_builder_or_an_unusable_folder_gives_the_course_and_a_warning() {
    let folder = tempfile::tempdir().unwrap();
    let locked = CourseCache {
        lock_wait: Duration::ZERO,
        ..cache(folder.path(), 1)
    };
    let _held = locked.lock(&Progress::default()).unwrap();
    assert_eq!(open(&locked, "a"), ("a".into(), true));
    assert_eq!(
        open(&cache(&folder.path().join(LOCK_FILE), 1), "b"),
        ("b".into(), true)
    );
}

#[test]
fn old_entries_are_evicted_and_other_files_are_kept() {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("notes.txt"), "mine").unwrap();
    let caches = [1, 2, 3, 4, 5].map(|key| cache(folder.path(), key));
    for cache in &caches {
        open(cache, "a");
    }
    assert_eq!(
        caches.map(|cache| cache.entry().exists()),
        [false, false, true, true, true]
    );
    assert!(folder.path().join("notes.txt").exists());
}
