//! Tests that piped output is plain text of at most 80 columns, and that the color environment variables are honored.

use crate::command::{Place, Ran};

const COMMANDS: [&[&str]; 19] = [
    &[],
    &["--help"],
    &["run", "--help"],
    &["store", "--help"],
    &["store", "dump", "--help"],
    &["tour"],
    &["ring"],
    &["ring", "--compare"],
    &["plan-topology", "--replace", "n2", "n7", "--ranges"],
    &["plan-topology", "--placement", "jump", "--leave", "n2"],
    &["plan-topology", "--help"],
    &["run", "cart.kv"],
    &["progress"],
    &["speak", "--count", "99"],
    &["speak", "--help"],
    &["interview", "--partner", "--scenario", "cart"],
    &["interview", "--help"],
    &["cheatsheet", "2"],
    &["torture", "--seeds", "2"],
];

fn place() -> Place {
    let place = Place::new();
    place.write("cart.kv", "put cart milk\nget cart -> eggs\nshow ring\n");
    place
}

#[test]
fn piped_output_has_no_escape_codes() {
    let place = place();
    for args in COMMANDS {
        let ran = place.run(args);
        assert!(ran.code == 0 || ran.code == 1, "{args:?}: {ran:#?}");
        assert!(!ran.out.contains('\x1b'), "{args:?}: {ran:#?}");
        assert!(!ran.err.contains('\x1b'), "{args:?}: {ran:#?}");
    }
}

#[test]
fn piped_output_fits_80_columns() {
    let place = place();
    for args in COMMANDS {
        let ran = place.run(args);
        // Skip lines that contain the temporary folder's path, because a path can't be wrapped.
        let own = place.folder().display().to_string();
        for line in ran.out.lines().filter(|line| !line.contains(&own)) {
            assert!(line.chars().count() <= 80, "{args:?}: {line}");
        }
    }
}

fn forced(no_color: Option<&str>) -> Ran {
    let place = place();
    let mut command = place.command(&["ring"]);
    command.env("CLICOLOR_FORCE", "1");
    if let Some(value) = no_color {
        command.env("NO_COLOR", value).env_remove("CLICOLOR_FORCE");
    }
    Ran::of(command.output().unwrap()).ends_with(0)
}

#[test]
fn the_no_color_variable_overrides_forced_color() {
    assert!(forced(None).out.contains("\x1b["));
    assert!(!forced(Some("1")).out.contains('\x1b'));
}
