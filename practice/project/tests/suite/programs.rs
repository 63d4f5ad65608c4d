//! Copies of the Python reference, for tests to edit.

use std::fs;
use std::process::Command;
use std::sync::OnceLock;

use kvorum_project::check::StageChecker;
use kvorum_project::process::Program;
use kvorum_project::workspace::Workspace;
use tempfile::TempDir;

pub(crate) struct Reference {
    folder: TempDir,
    pub(crate) workspace: Workspace,
}

impl Reference {
    pub(crate) fn new() -> Self {
        let folder = TempDir::new().unwrap();
        let workspace = Workspace::create(folder.path(), "python").unwrap();
        let files = fs::read_dir(concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/languages/python/reference"
        ))
        .unwrap();
        for file in files
            .map(Result::unwrap)
            .filter(|file| file.path().is_file())
        {
            fs::copy(file.path(), folder.path().join(file.file_name())).unwrap();
        }
        Self { folder, workspace }
    }

    pub(crate) fn edit(self, file: &str, old: &str, new: &str) -> Self {
        let path = self.folder.path().join(file);
        let text = fs::read_to_string(&path).unwrap().replace("\r\n", "\n");
        assert_eq!(
            text.matches(old).count(),
            1,
            "{file} must contain this once: {old}"
        );
        fs::write(path, text.replace(old, new)).unwrap();
        self
    }

    /// The tests start hundreds of processes, so they bypass any launcher script, skip `site`, and cache bytecode.
    pub(crate) fn program(&self) -> Program {
        static INTERPRETER: OnceLock<String> = OnceLock::new();
        let mut program = self.workspace.build().unwrap();
        let interpreter = INTERPRETER.get_or_init(|| {
            let output = Command::new(&program.arguments[0])
                .args(["-c", "import sys; print(sys.executable)"])
                .output()
                .unwrap();
            String::from_utf8(output.stdout).unwrap().trim().to_owned()
        });
        program.arguments[0].clone_from(interpreter);
        program.arguments.insert(1, "-ES".to_owned());
        program
    }

    pub(crate) fn checker(&self) -> StageChecker {
        StageChecker::new(self.program())
    }
}
