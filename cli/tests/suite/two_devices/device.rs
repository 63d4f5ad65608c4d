//! The two kinds of device: a computer with the command or `kvorum learn`, and a browser with the static site.

use std::path::PathBuf;
use std::sync::LazyLock;

use kvorum_lessons::internal::work::LearnerWork;
use kvorum_quiz::internal::work::{WorkItems, take_work};
use kvorum_quiz::store::ParsedExport;
use kvorum_quiz::{Bank, MemoryStudyStore, Record, StudyStore};
use kvorum_study::quiz::StudyCoach;
use serde_json::{Value, json};

use crate::command::Place;

pub trait Device {
    fn store(&self) -> &dyn StudyStore;
    fn items(&self) -> WorkItems;
    fn edit(&mut self, key: &str, value: Value);
    fn export(&mut self) -> String;
    fn import(&mut self, text: &str);
    /// Returns the backup.
    fn reset(&mut self, lesson: Option<u8>, now_ms: i64) -> String;
}

pub struct Computer {
    record: Record,
    database: PathBuf,
    place: Place,
}

impl Computer {
    pub fn new() -> Self {
        let place = Place::new();
        Self {
            record: Record::open(&place.record()).unwrap(),
            database: place.record(),
            place,
        }
    }

    fn work(&self) -> LearnerWork<'_> {
        LearnerWork {
            record: &self.record,
            database: &self.database,
            folder: self.place.folder(),
        }
    }
}

impl Device for Computer {
    fn store(&self) -> &dyn StudyStore {
        &self.record
    }

    fn items(&self) -> WorkItems {
        self.work().read("").unwrap()
    }

    fn edit(&mut self, key: &str, value: Value) {
        let old = self.work().read(key).unwrap().remove(key);
        let conflict = self.work().swap(key, &old.unwrap_or_default(), &value);
        assert_eq!(conflict.unwrap(), None);
    }

    fn export(&mut self) -> String {
        let export = self.work().export().unwrap();
        self.work().record_export(&export);
        export.file.text
    }

    fn import(&mut self, text: &str) {
        let mut answers = ParsedExport::parse(text);
        let work = take_work(&mut answers);
        assert_eq!(answers.bad_lines(), []);
        self.work().import(&answers, &work).unwrap();
    }

    fn reset(&mut self, lesson: Option<u8>, now_ms: i64) -> String {
        let backup = self.work().reset(lesson, now_ms).unwrap().backup;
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
    LazyLock::new(|| StudyCoach::new(Bank::embedded().unwrap(), Vec::new(), Vec::new()));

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

    fn items(&self) -> WorkItems {
        self.items.clone()
    }

    fn edit(&mut self, key: &str, value: Value) {
        self.items.insert(key.to_owned(), value);
    }

    fn export(&mut self) -> String {
        self.download(json!({}))
    }

    fn import(&mut self, text: &str) {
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
