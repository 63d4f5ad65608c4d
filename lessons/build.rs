//! Lists the files that `lib.rs` embeds.
#![expect(
    clippy::disallowed_methods,
    reason = "a build script writes for the compiler"
)]

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs, io};

/// The files outside `lessons/`, and the folders whose files are all embedded.
const ELSEWHERE: &[&str] = &[
    "designs/board/review.toml",
    "designs/check/choices.toml",
    "designs/design/drawing-words.toml",
    "designs/design/presets.toml",
    "designs/design/products.toml",
    "designs/design/side-data.toml",
    "designs/estimator/catalog.toml",
    "practice/exercise-runner/stories.toml",
    "practice/interviewer/labelled",
    "practice/interviewer/providers.toml",
    "practice/interviewer/src/facts/weights.bin",
    "quizzes/bank",
    "quizzes/cards.toml",
    "quizzes/challenges.toml",
    "quizzes/concepts.toml",
    "quizzes/misconceptions.toml",
    "quizzes/path.toml",
    "quizzes/polls.toml",
    "quizzes/prompts.toml",
    "quizzes/simulation.json",
    "quizzes/spelling.toml",
];

/// The source files that the book quotes. Each part of a store adds the file that it links to.
const QUOTED: &[&str] = &[
    "engine/keyspace/src/shard/leader.rs",
    "engine/node/src/causal/cell.rs",
    "engine/node/src/causal/hlc.rs",
    "engine/node/src/membership/incarnation.rs",
    "engine/node/src/membership/phi/accrual.rs",
    "engine/node/src/protocols/leaderless/read/mod.rs",
    "engine/node/src/protocols/leaderless/write/mod.rs",
    "engine/node/src/replica/merkle/tree.rs",
    "engine/node/src/types/level.rs",
    "engine/node/src/ring/hash_ring.rs",
    "engine/node/src/ring/members.rs",
    "engine/replication/src/primary/failover.rs",
    "engine/replication/src/raft/election.rs",
    "engine/replication/src/raft/follower.rs",
    "engine/replication/src/raft/leader.rs",
    "engine/replication/src/raft/membership.rs",
    "engine/replication/src/raft/reads.rs",
    "engine/services/src/data/transaction.rs",
    "engine/sim/src/drive.rs",
    "engine/sim/src/world.rs",
    "engine/storage/src/expiry/cache/active.rs",
    "engine/storage/src/compact/expired.rs",
    "engine/storage/src/compact/leveled/mod.rs",
    "engine/storage/src/compact/older.rs",
    "engine/storage/src/options.rs",
    "engine/storage/src/store/read.rs",
    "engine/storage/src/store/sync.rs",
    "engine/storage/src/store/write.rs",
    "designs/design/src/flow.rs",
    "designs/search/src/search.rs",
    "designs/load-model/src/pool.rs",
];

/// The names that are embedded from an exercise's folder. Its other files are the checks, which the runner compiles.
const EXERCISE_FILES: [&str; 4] = ["exercise.toml", "task.md", "solution.", "starter."];

/// The names that only the build, the tests or an author reads.
const SKIPPED: [&str; 6] = [
    "Cargo.toml",
    "README.md",
    "__pycache__",
    "build.rs",
    "lib.rs",
    "model.toml",
];

fn main() -> io::Result<()> {
    let root = env::current_dir()?.join("..");
    let mut files = BTreeSet::new();
    for path in ["lessons"].iter().chain(ELSEWHERE).chain(QUOTED) {
        println!("cargo::rerun-if-changed=../{path}");
        collect(&root, (*path).to_owned(), &mut files)?;
    }
    let mut linked = Vec::new();
    for part in files.iter().filter(|it| it.starts_with("lessons/parts/")) {
        let text = fs::read_to_string(root.join(part))?;
        let sources = text.lines().filter_map(|it| it.strip_prefix("source = "));
        linked.extend(sources.map(|it| it.trim_matches('"').to_owned()));
    }
    files.extend(linked);
    let entries = files
        .iter()
        .map(|path| format!("({path:?}, include_bytes!({:?})),\n", root.join(path)));
    let out = env::var_os("OUT_DIR").unwrap_or_default();
    let list = format!("&[{}]", String::from_iter(entries));
    fs::write(Path::new(&out).join("files.rs"), list)
}

fn collect(root: &Path, path: String, files: &mut BTreeSet<String>) -> io::Result<()> {
    if !root.join(&path).is_dir() {
        let name = path.rsplit('/').next().unwrap_or_default();
        if !path.contains("/exercises/") || EXERCISE_FILES.iter().any(|it| name.starts_with(it)) {
            files.insert(path);
        }
        return Ok(());
    }
    for entry in fs::read_dir(root.join(&path))? {
        let name = entry?.file_name().display().to_string();
        // Editors and file managers leave hidden files and backups behind.
        let is_leftover = name.starts_with(['.', '#']) || name.ends_with('~');
        if !is_leftover && !SKIPPED.contains(&name.as_str()) {
            collect(root, format!("{path}/{name}"), files)?;
        }
    }
    Ok(())
}
