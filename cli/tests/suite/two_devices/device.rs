//! The two kinds of device: a computer with the command or `kvorum learn`, and a browser with the static site.

use std::fs;
use std::path::PathBuf;
use std::sync::LazyLock;

use kvorum_course::work::LearnerWork;
use kvorum_quiz::store::ParsedExport;
use kvorum_quiz::work::{WorkItems, take_work};
use kvorum_quiz::{Bank, MemoryStudyStore, Record, StudyStore};
use kvorum_study::quiz::StudyCoach;
use serde_json::{Value, json};

use crate::command::Place;

/// The folder in which a computer's learner works, and one in which they import by mistake.
pub const FOLDERS: [&str; 2] = ["study", "downloads"];

pub trait Device {
    fn store(&self) -> &dyn StudyStore;
    /// Returns the items as they are seen from one of the [`FOLDERS`], which a browser ignores.
    fn items(&self, folder: usize) -> WorkItems;
    /// Returns the texts of the copies next to the code in one of the [`FOLDERS`].
    fn copied_files(&self, _folder: usize) -> Vec<String> {
        Vec::new()
    }
    fn edit(&mut self, key: &str, value: Value);
    fn export(&mut self) -> String;
    fn import(&mut self, folder: usize, text: &str);
    /// Returns the backup.
    fn reset(&mut self, lesson: Option<u8>, now_ms: i64) -> String;
}

pub struct Computer {
    record: Record,
    database: PathBuf,
    folders: [PathBuf; 2],
    place: Place,
}

impl Computer {
    pub fn new() -> Self {
        let place = Place::new();
        Self {
            record: Record::open(&place.record()).unwrap(),
            database: place.record(),
            folders: FOLDERS.map(|it| place.path(it)),
            place,
        }
    }

    fn work(&self, folder: usize) -> LearnerWork<'_> {
        LearnerWork {
            record: &self.record,
            database: &self.database,
            folder: &self.folders[folder],
        }
    }

    fn code_folder(&self, folder: usize) -> PathBuf {
        self.folders[folder].join("kvorum-exercises/2.1-ring")
    }
}

#[expect(clippy::disallowed_methods, reason = "a computer has real files")]
impl Device for Computer {
    fn store(&self) -> &dyn StudyStore {
        &self.record
    }

    fn items(&self, folder: usize) -> WorkItems {
        self.work(folder).read("").unwrap()
    }

    fn copied_files(&self, folder: usize) -> Vec<String> {
        let entries = fs::read_dir(self.code_folder(folder)).into_iter().flatten();
        let paths = entries.map(|it| it.unwrap().path());
        let copies = paths.filter(|it| it.to_str().unwrap().contains(".py."));
        copies.map(|it| fs::read_to_string(it).unwrap()).collect()
    }

    /// An editor overwrites a code file without telling Kvorum, and without a backup.
    fn edit(&mut self, key: &str, value: Value) {
        if let Some(code) = value.as_str() {
            let name = key.rsplit('/').next().unwrap();
            let path = self.code_folder(0).join(name).with_extension("py");
            fs::create_dir_all(self.code_folder(0)).unwrap();
            return fs::write(path, code).unwrap();
        }
        let old = self.work(0).read(key).unwrap().remove(key);
        let conflict = self.work(0).swap(key, &old.unwrap_or_default(), &value);
        assert_eq!(conflict.unwrap(), None);
    }

    fn export(&mut self) -> String {
        let export = self.work(0).export().unwrap();
        self.work(0).record_export(&export);
        export.file.text
    }

    fn import(&mut self, folder: usize, text: &str) {
        let mut answers = ParsedExport::parse(text);
        let work = take_work(&mut answers);
        assert_eq!(answers.bad_lines(), []);
        self.work(folder).import(&answers, &work).unwrap();
    }

    fn reset(&mut self, lesson: Option<u8>, now_ms: i64) -> String {
        let backup = self.work(0).reset(lesson, now_ms).unwrap().backup;
        self.place.read(backup.to_str().unwrap())
    }
}

#[derive(Default)]
pub struct Browser {
    log: Vec<String>,
    store: MemoryStudyStore,
    items: WorkItems,
}

static COACH: LazyLock<StudyCoach> =
    LazyLock::new(|| StudyCoach::new(Bank::embedded().unwrap(), Vec::new()));

impl Browser {
    /// Makes a call as `book/modules/core/work/transfer.js` does, and then reloads the page.
    fn call(&mut self, call: &str, mut sent: Value) -> Value {
        sent["work"] = json!(self.items);
        let reply = COACH.call(call, &sent, &self.store, 0).unwrap();
        self.items
            .extend(reply["changes"].as_object().unwrap().clone());
        self.items.retain(|_, value| !value.is_null());
        self.log.extend(self.store.take_added());
        self.store = MemoryStudyStore::from_log(&self.log.join("\n"));
        reply
    }

    fn download(&mut self, sent: Value) -> String {
        self.call("export", sent)["text"]
            .as_str()
            .unwrap()
            .to_owned()
    }
}

impl Device for Browser {
    fn store(&self) -> &dyn StudyStore {
        &self.store
    }

    fn items(&self, _folder: usize) -> WorkItems {
        self.items.clone()
    }

    fn edit(&mut self, key: &str, value: Value) {
        self.items.insert(key.to_owned(), value);
    }

    fn export(&mut self) -> String {
        self.download(json!({}))
    }

    fn import(&mut self, _folder: usize, text: &str) {
        let report = self.call("import", json!({ "text": text }));
        assert_eq!(report["is_imported"], true);
    }

    fn reset(&mut self, lesson: Option<u8>, now_ms: i64) -> String {
        let reset = json!({ "lesson": lesson, "at_ms": now_ms });
        let backup = self.download(json!({ "before_reset": reset }));
        self.call("reset", reset);
        backup
    }
}
