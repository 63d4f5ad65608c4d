//! Tests what Kvorum does with the files of other releases. `fixtures/make-learner.sh` made the learners' archives.

pub(crate) mod interviews;
mod newer;
mod released;
mod released_practice;
mod released_work;

use std::path::Path;
use std::process::Command;

use crate::command::{Place, Ran};

const LEARNER: &str = "tests/fixtures/learner-3c2402d7.tar.xz";
/// The first archive with graph files, saved designs and challenges.
const GRAPH_LEARNER: &str = "tests/fixtures/learner-39ab512e.tar.xz";
/// The first archive with graph version 2, journal version 7, stores that are built from parts, and drills.
const PARTS_LEARNER: &str = "tests/fixtures/learner-0db0bad0.tar.xz";
/// The first archive with journal version 8, the `work` table, work in the export, and progress on the path.
const PATH_LEARNER: &str = "tests/fixtures/learner-8c3e581a.tar.xz";
/// The first archive with journal version 9, spoken answers, saved reviews, modules, and numbered versions of drafts.
const SPOKEN_LEARNER: &str = "tests/fixtures/learner-18a8fc54.tar.xz";

fn unpack(archive: &str) -> Place {
    let place = Place::new();
    let unpacked = Command::new("tar")
        .arg("-xf")
        .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join(archive))
        .current_dir(place.folder())
        .status();
    assert!(unpacked.unwrap().success());
    place
}

fn run(place: &Place, line: &str) -> Ran {
    place.run(&Vec::from_iter(line.split(' ')))
}
