//! The examples that end each command's help.

use std::fmt::Write as _;

use super::STYLES;

/// Each command's path, then what the example does and its command line. Double quotes work in every shell.
#[rustfmt::skip]
pub(super) const EXAMPLES: &[(&str, &str, &str)] = &[
    ("", "Open the course in your browser", "kvorum learn"),
    ("", "Read about one topic", "kvorum read bloom"),
    ("", "See the options and examples of one command", "kvorum quiz --help"),
    ("learn", "Serve the course on any free port", "kvorum learn --port 0"),
    ("read", "Read lesson 3, by name", "kvorum read replication"),
    ("read", "Read only the sections about one topic", "kvorum read \"read repair\""),
    ("plan", "Plan 45 minutes per day until your interview", "kvorum plan --interview \"in 3 weeks\" --minutes 45"),
    ("challenge", "Start the next challenge", "kvorum challenge start"),
    ("challenge list", "See which challenges you have passed", "kvorum challenge list"),
    ("challenge start", "Solve a challenge again", "kvorum challenge start full-disk --review"),
    ("challenge check", "Check your design for the first challenge", "kvorum challenge check power-failure"),
    ("challenge answer", "Say what you would add to the store", "kvorum challenge answer a commit log"),
    ("challenge watch", "Run your design on every save", "kvorum challenge watch"),
    ("challenge solution", "See a solution before you have passed", "kvorum challenge solution --show-me"),
    ("challenge reset", "Start the first challenge over", "kvorum challenge reset power-failure"),
    ("challenge draw", "Draw the store of the first three lessons", "kvorum challenge draw --lesson 3"),
    ("challenge puzzle", "Cause a stale read by hand", "kvorum challenge puzzle stale"),
    ("challenge hint", "Get a hint for the challenge that you started last", "kvorum challenge hint"),
    ("quiz", "Answer five questions about one lesson", "kvorum quiz --lesson replication --count 5"),
    ("quiz", "Review the questions that are due", "kvorum quiz --review"),
    ("quiz lint", "Check the questions in a checkout", "kvorum quiz lint --bank quizzes"),
    ("quiz simulate", "Compare the schedules over three weeks", "kvorum quiz simulate --days 21 --minutes 30"),
    ("speak", "Answer three questions in two minutes each", "kvorum speak --lesson gossip --count 3 --seconds 2min"),
    ("speak", "Save a lesson's questions with their key points", "kvorum speak --lesson 3 --count 99 > questions.txt"),
    ("exercise", "Start the hash ring exercise", "kvorum exercise start ring"),
    ("exercise", "Test it every time you save", "kvorum exercise watch"),
    ("exercise list", "List the exercises of lesson 2", "kvorum exercise list 2"),
    ("exercise start", "Start exercise 2.1 in Java", "kvorum exercise start 2.1 --lang java"),
    ("exercise check", "Test your hash ring with other random cases", "kvorum exercise check ring --seed 5"),
    ("exercise watch", "Test your hash ring as you write it", "kvorum exercise watch ring"),
    ("exercise hint", "Get a hint for exercise 2.1", "kvorum exercise hint 2.1"),
    ("exercise solution", "Compare your hash ring with the Python solution", "kvorum exercise solution ring --lang python"),
    ("exercise clock", "Start the clock", "kvorum exercise clock 9.6"),
    ("exercise follow-up", "Answer the follow-ups of the transactions round", "kvorum exercise follow-up 4.7"),
    ("exercise reset", "Start exercise 2.1 again", "kvorum exercise reset 2.1"),
    ("exercise replay", "Watch a store repair a replica with your Merkle tree", "kvorum exercise replay merkle"),
    ("exercise replay", "Run all the parts that you have passed together", "kvorum exercise replay store"),
    ("exercise run", "Step through your last failed check in the browser", "kvorum exercise run 3.4 --play"),
    ("exercise torture", "Test your node with 1,000 seeds", "kvorum exercise torture 3.4 --seeds 1000"),
    ("exercise lint", "Check one exercise in a checkout", "kvorum exercise lint ring --lessons lessons"),
    ("project", "Start a store in Go", "kvorum project start --language go"),
    ("project start", "Start a store in Java", "kvorum project start --language java"),
    ("project list", "See which stage is next", "kvorum project list"),
    ("project show", "Read the task of stage 3", "kvorum project show 3"),
    ("project hint", "Get a hint for stage 3", "kvorum project hint 3"),
    ("project check", "Check a program in another language", "kvorum project check 2 --command \"ruby node.rb\""),
    ("project play", "Save your last failure as a page", "kvorum project play --html run.html"),
    ("project serve", "Run stage 5 on five nodes", "kvorum project serve 5 --nodes 5"),
    ("project replay", "Step through n2 in a debugger", "kvorum project replay n2 --attach --command \"python3 -m pdb node.py\""),
    ("hunt", "Start the first hunt", "kvorum hunt start 1"),
    ("hunt start", "Start hunt 3", "kvorum hunt start 3"),
    ("hunt check", "Check your script for hunt 3", "kvorum hunt check 3"),
    ("hunt trace", "Save the diagram of the incident", "kvorum hunt trace 3 --svg incident.svg"),
    ("hunt hint", "Get a hint for hunt 3", "kvorum hunt hint 3"),
    ("hunt solution", "See the solution without finding the bug", "kvorum hunt solution 3 --show-me"),
    ("interview", "Design a shopping cart store in 45 minutes", "kvorum interview --scenario cart --minutes 45"),
    ("interview", "Practice the first phase for 10 minutes", "kvorum interview --phase requirements"),
    ("progress", "Back up your progress", "kvorum progress export progress.jsonl"),
    ("progress export", "Back up your progress", "kvorum progress export progress.jsonl"),
    ("progress import", "Merge the progress from another device", "kvorum progress import progress.jsonl"),
    ("progress reset", "Start lesson 3 again", "kvorum progress reset --lesson replication"),
    ("progress check", "Check a copy of the database", "kvorum progress check --db copy.sqlite"),
    ("progress rebuild", "Rebuild your own database", "kvorum progress rebuild"),
    ("cheatsheet", "Print the cheat sheet of lesson 5", "kvorum cheatsheet lsm"),
    ("tour", "Save the tour as a script that you can edit", "kvorum tour --script > tour.kv"),
    ("run", "Run a script with Raft, and replay it in your browser", "kvorum run cart.kv --mode raft --play"),
    ("cluster", "Start a cluster whose quorums don't overlap", "kvorum cluster --replication 3 --read 1 --write 1"),
    ("ring", "Find a key's replicas in three zones", "kvorum ring --nodes 6 --zones 3 --key user42"),
    ("ring", "Compare the strategies for 50 nodes", "kvorum ring --compare --nodes 50"),
    ("plan-topology", "Add a sixth node", "kvorum plan-topology --join n6"),
    ("plan-topology", "Add a node with a weight of 4 to zone z2", "kvorum plan-topology --zones 3 --join n6:z2:4 --bytes 2TB"),
    ("plan-topology", "See how much data hash mod N moves", "kvorum plan-topology --placement modulo --leave n2"),
    ("estimate", "Size a store for 200 million users", "kvorum estimate --users 200m --item 2KB --writes 20%"),
    ("estimate", "Store five replicas of 10 billion items on NVMe disks", "kvorum estimate --items 10b --item 1KB --replication 5 --hardware nvme"),
    ("design", "Run a design, and save its charts", "kvorum design cart.toml --svg charts.svg"),
    ("torture", "Test Raft with 100 seeds", "kvorum torture --mode raft --seeds 100"),
    ("torture", "Test a cluster that behaves like etcd", "kvorum torture --like etcd --seeds 10"),
    ("torture", "Test the live server's Raft mode", "kvorum torture --server --seeds 10"),
    ("torture", "Find a script that exposes a missing fsync", "kvorum torture --mutant skip-fsync"),
    ("serve", "Start five Raft nodes that accept faults", "kvorum serve --nodes 5 --faults"),
    ("serve", "Start a leaderless cluster in which the last write wins", "kvorum serve --mode leaderless --table lww write=1 --data lww-data"),
    ("top", "Print the statistics once", "kvorum top --once"),
    ("fault", "Kill the leader of a key", "kvorum fault kill \"leader(cart)\""),
    ("fault", "Disconnect a node from the others", "kvorum fault isolate n3"),
    ("node", "Grow the cluster by one node", "kvorum node add"),
    ("node add", "Add a node named n4", "kvorum node add n4"),
    ("node remove", "Remove n2", "kvorum node remove n2"),
    ("node replace", "Replace n2 after its disk has failed", "kvorum node replace n2"),
    ("node wait", "Wait for up to an hour", "kvorum node wait --timeout 1h"),
    ("backup", "Back up the cluster in the default folder", "kvorum backup monday.backup"),
    ("restore", "Restore a backup into a new folder", "kvorum restore monday.backup --data restored"),
    ("store", "Create a store with one key", "kvorum store put carts alice milk"),
    ("store stats", "Inspect the store in the folder carts", "kvorum store stats carts"),
    ("store verify", "Verify the store in the folder carts", "kvorum store verify carts"),
    ("store dump", "Print the first 10 keys that start with user:", "kvorum store dump carts --prefix user: --limit 10"),
    ("store put", "Set the key alice to milk", "kvorum store put carts alice milk"),
    ("store get", "Print the value of the key alice", "kvorum store get carts alice"),
    ("store load", "Load a CSV file that starts with column names", "kvorum store load carts carts.csv --header"),
    ("store compact", "Compact the store in the folder carts", "kvorum store compact carts"),
    ("store repair", "Repair the store in the folder carts", "kvorum store repair carts"),
    ("book", "Write the website to the folder site", "kvorum book build --out site"),
    ("book build", "Write the website to the folder site", "kvorum book build --out site"),
    ("completions", "For bash", "kvorum completions bash > ~/.local/share/bash-completion/completions/kvorum"),
    ("completions", "For zsh, with ~/.zfunc in your fpath", "kvorum completions zsh > ~/.zfunc/_kvorum"),
    ("completions", "For fish", "kvorum completions fish > ~/.config/fish/completions/kvorum.fish"),
    ("man", "Write all manual pages to a folder", "kvorum man --out pages"),
];

/// Appends the examples of the command at `path` to its short and its long help.
pub(super) fn append_examples(path: &str, mut command: clap::Command) -> clap::Command {
    let (header, literal) = (STYLES.get_header(), STYLES.get_literal());
    let own = Vec::from_iter(EXAMPLES.iter().filter(|(known, ..)| *known == path));
    let mut section = match own.len() {
        0 => return command,
        1 => format!("{header}Example:{header:#}"),
        _ => format!("{header}Examples:{header:#}"),
    };
    for (_, purpose, line) in own {
        let _ = write!(section, "\n  {purpose}:\n    {literal}{line}{literal:#}");
    }
    if let Some(text) = command.get_after_long_help() {
        let text = format!("{}\n\n{section}", text.ansi());
        command = command.after_long_help(text);
    }
    if let Some(text) = command.get_after_help() {
        section = format!("{}\n\n{section}", text.ansi());
    }
    command.after_help(section)
}
