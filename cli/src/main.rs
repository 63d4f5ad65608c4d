//! The `kvorum` binary, a thin wrapper around [`kvorum_cli::run`].

use kvorum_allocator as _;

fn main() -> std::process::ExitCode {
    std::process::ExitCode::from(kvorum_cli::run(std::env::args_os()))
}
