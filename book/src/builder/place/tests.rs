use std::path::PathBuf;

use super::*;

fn site(files: &[(&str, &str)]) -> Files {
    let files = files.iter();
    files
        .map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()))
        .collect()
}

fn first() -> Files {
    site(&[
        ("index.html", "one"),
        ("css/a.css", "a"),
        ("old/page.html", "old"),
    ])
}

fn second() -> Files {
    site(&[("index.html", "two"), ("css/a.css", "a"), ("new.html", "n")])
}

fn build(files: &Files, out_dir: &Path) -> Result<(), BookError> {
    let before = previously_written_files(out_dir)?;
    let steps = plan_file_changes(files, before, out_dir)?;
    steps.iter().try_for_each(|step| step.apply(out_dir))
}

/// Reads all files under `folder` recursively, except the manifest.
#[expect(clippy::disallowed_methods, reason = "the tests look at real files")]
fn files(folder: &Path) -> Files {
    let mut found = Files::new();
    let mut open = vec![PathBuf::new()];
    while let Some(inside) = open.pop() {
        for entry in fs::read_dir(folder.join(&inside)).unwrap() {
            let entry = entry.unwrap();
            let path = inside.join(entry.file_name());
            match entry.path().is_dir() {
                true => open.push(path),
                false => {
                    let bytes = fs::read(entry.path()).unwrap();
                    found.insert(path.to_str().unwrap().to_owned(), bytes);
                }
            }
        }
    }
    found.remove(LIST);
    found
}

#[expect(clippy::disallowed_methods, reason = "the tests place real files")]
fn write(folder: &Path, path: &str, text: &str) {
    fs::create_dir_all(folder.join(path).parent().unwrap()).unwrap();
    fs::write(folder.join(path), text).unwrap();
}

#[test]
fn a_build_interrupted_at_any_step_can_be_rerun_and_keeps_user_files() {
    let own = [
        (".git/HEAD", "ref"),
        ("CNAME", "example.org"),
        ("old/mine", "m"),
    ];
    let count = {
        let folder = tempfile::tempdir().unwrap();
        build(&first(), folder.path()).unwrap();
        let before = previously_written_files(folder.path()).unwrap();
        plan_file_changes(&second(), before, folder.path())
            .unwrap()
            .len()
    };
    assert_eq!(count, 5);
    for end in 0..=count {
        let folder = tempfile::tempdir().unwrap();
        let out_dir = folder.path();
        build(&first(), out_dir).unwrap();
        for (path, text) in own {
            write(out_dir, path, text);
        }
        let next = second();
        let begun =
            plan_file_changes(&next, previously_written_files(out_dir).unwrap(), out_dir).unwrap();
        for step in &begun[..end] {
            step.apply(out_dir).unwrap();
        }
        // Simulate a kill in the middle of a step, which leaves a temporary file.
        write(out_dir, PART, "half a pa");
        for wanted in [&next, &first()] {
            build(wanted, out_dir).unwrap();
            let mut all = wanted.clone();
            all.extend(site(&own));
            assert_eq!(files(out_dir), all, "after {end} steps");
        }
    }
}

#[test]
fn a_build_does_not_overwrite_files_that_the_user_created_or_edited() {
    let folder = tempfile::tempdir().unwrap();
    let out_dir = folder.path();
    build(&first(), out_dir).unwrap();
    for (path, text) in [
        ("new.html", "my own page"),
        ("index.html", "one, corrected by hand"),
    ] {
        write(out_dir, path, text);
        let there = files(out_dir);
        let refused = build(&second(), out_dir).unwrap_err().to_string();
        assert!(refused.contains(path), "{refused}");
        assert_eq!(files(out_dir), there);
    }
    // A file that was dropped from the site is kept if the user has edited it.
    write(out_dir, "index.html", "two");
    write(out_dir, "new.html", "n");
    write(out_dir, "old/page.html", "old, and mine");
    build(&second(), out_dir).unwrap();
    build(&second(), out_dir).unwrap();
    assert_eq!(files(out_dir)["old/page.html"], b"old, and mine");
}

/// Release 0.1.0 wrote no manifest, so its sites are recognized by the hashes of their pages.
#[test]
fn a_site_without_a_manifest_is_recognized_by_a_matching_page() {
    let released = parse_manifest(FIRST_RELEASE).unwrap();
    assert_eq!(released.len(), 68);
    assert!(released.contains_key("index.html"));

    let folder = tempfile::tempdir().unwrap();
    let out_dir = folder.path();
    build(&first(), out_dir).unwrap();
    let site = previously_written_files(out_dir).unwrap();
    fs::remove_file(out_dir.join(LIST)).unwrap();
    write(out_dir, "thesis.html", "years");
    assert!(contains_site_page(&site, out_dir).unwrap());
    let next = second();
    for step in plan_file_changes(&next, site.clone(), out_dir).unwrap() {
        step.apply(out_dir).unwrap();
    }
    let mut all = next.clone();
    all.insert("thesis.html".to_owned(), b"years".to_vec());
    assert_eq!(files(out_dir), all);

    // A matching style sheet isn't enough, because it could belong to any mdBook site.
    write(out_dir, "index.html", "another site of mdBook");
    assert!(!contains_site_page(&site, out_dir).unwrap());
}

/// A user's own book, built without a manifest, is recognized by its title.
#[test]
fn an_earlier_build_of_the_same_book_is_recognized_by_its_title() {
    let made = |title: &str, text: &str| {
        format!("<!-- Book generated using mdBook --><title>{title}</title>{text}")
    };
    let (one, two) = (made("Start - Carts", "one"), made("Start - Carts", "two"));
    let other = made("Start - Thesis", "mine");
    for (there, is_replaced) in [(&one, true), (&other, false)] {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), "index.html", there);
        write(folder.path(), "mine.html", "by hand");
        let built = build(&site(&[("index.html", &two)]), folder.path());
        assert_eq!(built.is_ok(), is_replaced);
        let now = if is_replaced { &two } else { there };
        let all = site(&[("index.html", now), ("mine.html", "by hand")]);
        assert_eq!(files(folder.path()), all);
        // A handwritten page is never overwritten, even in a recognized site.
        let next = site(&[("index.html", &one), ("mine.html", "built")]);
        build(&next, folder.path()).unwrap_err();
        assert_eq!(files(folder.path()), all);
    }
}

#[cfg(unix)]
#[test]
fn a_build_does_not_write_through_a_symlink() {
    let folder = tempfile::tempdir().unwrap();
    let (out_dir, elsewhere) = (folder.path().join("out"), folder.path().join("elsewhere"));
    write(&elsewhere, "a.css", "my own");
    build(&site(&[("index.html", "one")]), &out_dir).unwrap();
    std::os::unix::fs::symlink(&elsewhere, out_dir.join("css")).unwrap();
    let refused = build(&first(), &out_dir).unwrap_err().to_string();
    assert!(refused.contains("css/a.css"), "{refused}");
    assert_eq!(files(&elsewhere), site(&[("a.css", "my own")]));
}

#[test]
fn marker_files_from_other_tools_do_not_identify_a_previous_build() {
    for (path, text) in [
        (".nojekyll", ""),
        (LIST, "anything"),
        ("index.html", "a site"),
    ] {
        let folder = tempfile::tempdir().unwrap();
        write(folder.path(), path, text);
        let refused = build(&first(), folder.path()).unwrap_err().to_string();
        assert!(refused.contains("choose an empty folder"), "{refused}");
    }
}

#[cfg(unix)]
#[test]
fn an_unwritable_output_folder_is_named_in_the_error() {
    let folder = tempfile::tempdir().unwrap();
    // Put a file in place of the parent directory, so that the build fails even when run as root.
    write(folder.path(), "file", "x");
    let refused = build(&first(), &folder.path().join("file/out")).unwrap_err();
    assert!(refused.to_string().contains("file/out"), "{refused}");
}
