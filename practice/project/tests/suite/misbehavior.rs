//! A program that misbehaves as a process gets a message that names the cause.

use core::time::Duration;

use kvorum_project::check::StageChecker;
use kvorum_project::protocol::Effect;
use kvorum_project::stages::STAGES;

use crate::programs::Reference;

/// Returns the reference, with a statement that runs at the start of each request.
fn with_statement(statement: &str) -> Reference {
    let line = "        is_move = ";
    Reference::new().edit(
        "node.py",
        line,
        &format!("        import os, sys, time\n        {statement}\n{line}"),
    )
}

#[test]
fn each_misbehavior_is_named() {
    for (statement, expected) in [
        ("os.write(1, b'hello')", "text and an effect on one line"),
        ("os.write(1, b'last words\\n'); sys.exit(0)", "last words"),
        ("os.write(1, b'{\"body\": 1}\\n')", "invalid effect"),
        ("os.write(1, b'\\xff\\n')", "invalid UTF-8"),
        ("sys.exit(0)", "exited"),
        ("1 / 0", "ZeroDivisionError"),
        (
            "while True: os.write(1, b'x' * 65536)",
            "flooded its standard output",
        ),
        (
            "while True: os.write(2, b'x' * 65536)",
            "flooded its standard error",
        ),
        (
            "for _ in range(10001): self.env.log('x')",
            "flooded its standard output",
        ),
        ("while True: print('x' * 1000)", "flooded"),
        ("self.env.append('a/b', b'x')", "a file name has"),
        ("self.env.rename('missing', 'b')", "doesn't exist"),
        ("self.env.set_timer('t', 0)", "at least 1"),
        (
            "self.env.send('kvorum', {'type': 'sleep'})",
            "unknown variant `sleep`",
        ),
        (
            "self.env.send('n2', {'type': 'ping'})",
            "isn't a node or a client",
        ),
        ("self.env.send(client, {'type': 'put_ok'})", "`in_reply_to`"),
        (
            "self.env.append('noise', os.urandom(16))",
            "behaved differently",
        ),
        (
            "request['value'] = os.urandom(16).hex()",
            "behaved differently",
        ),
    ] {
        let failure = with_statement(statement)
            .checker()
            .check_stage(&STAGES[0], 1)
            .unwrap()
            .expect(statement);
        assert!(
            failure.message.contains(expected),
            "{statement}: {}",
            failure.message
        );
    }
}

#[test]
fn a_hang_is_named() {
    let reference = with_statement("time.sleep(600)");
    let mut program = reference.program();
    program.step_timeout = Duration::from_millis(500);
    let failure = StageChecker::new(program)
        .check_stage(&STAGES[0], 1)
        .unwrap()
        .unwrap();
    assert!(failure.message.contains("n1 hung"), "{}", failure.message);
}

#[test]
fn printed_lines_may_differ_between_runs() {
    assert!(
        with_statement("print(time.time())")
            .checker()
            .check_stage(&STAGES[0], 1)
            .unwrap()
            .is_none()
    );
}

#[test]
fn a_line_on_standard_output_is_logged_with_its_step() {
    let program = with_statement(
        "os.write(1, b'{\"a\": 1}\\n'); return self.env.reply(client, request, error(10))",
    );
    let failure = program
        .checker()
        .without_shrinking()
        .check_stage(&STAGES[0], 1)
        .unwrap()
        .unwrap();
    assert_eq!(failure.rule, "Store semantics");
    let text = "{\"a\": 1}".to_owned();
    assert_eq!(
        failure.trace.steps().next_back().unwrap().effects[0],
        Effect::Log { text }
    );
}

#[test]
fn a_global_variable_is_no_substitute_for_the_disk() {
    let program = Reference::new()
        .edit("wal.py", "import zlib", "import zlib\nKEPT = []")
        .edit(
            "wal.py",
            "env.append(\"wal\", encode(record))",
            "KEPT.append(record)",
        )
        .edit(
            "wal.py",
            "return records",
            "if not env.files: KEPT.clear()\n    return KEPT",
        );
    assert_eq!(
        program
            .checker()
            .check_stage(&STAGES[1], 1)
            .unwrap()
            .unwrap()
            .rule,
        "Determinism"
    );
}
