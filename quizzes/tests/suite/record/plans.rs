//! Tests how imports merge the fields of the interview plan.

use kvorum::base::rng::Rng;
use kvorum_quiz::StudyStore;
use kvorum_quiz::plan::MINUTES_USUAL;
use kvorum_quiz::store::{InterviewPlan, MemoryStudyStore, ParsedExport, export_lines};

use super::fresh;

const NO_DATE: i64 = 0;
const DATE: i64 = 1_800_000_000_000;

fn fields(store: &dyn StudyStore) -> (i64, u32) {
    let plan = store.plan().unwrap();
    plan.map_or((NO_DATE, MINUTES_USUAL), |it| (it.interview_ms, it.minutes))
}

fn save(store: &dyn StudyStore, at_ms: i64, (interview_ms, minutes): (i64, u32)) {
    let plan = InterviewPlan {
        at_ms,
        interview_ms,
        minutes,
    };
    store.keep_plan(&plan).unwrap();
}

fn export(store: &dyn StudyStore) -> String {
    Vec::from_iter(export_lines(store).unwrap()).join("\n")
}

fn send(from: &dyn StudyStore, to: &dyn StudyStore) {
    to.merge(&ParsedExport::parse(&export(from))).unwrap();
}

#[test]
fn only_a_device_that_had_the_date_can_clear_it() {
    let ((_folder, laptop), phone) = (fresh(), MemoryStudyStore::default());
    save(&laptop, 10, (DATE, MINUTES_USUAL));
    save(&phone, 20, (NO_DATE, MINUTES_USUAL));
    save(&phone, 30, (NO_DATE, 45));
    send(&laptop, &phone);
    send(&phone, &laptop);
    assert_eq!([fields(&laptop), fields(&phone)], [(DATE, 45); 2]);

    save(&phone, 40, (NO_DATE, 45));
    save(&laptop, 50, (DATE, 60));
    send(&phone, &laptop);
    send(&laptop, &phone);
    assert_eq!([fields(&laptop), fields(&phone)], [(NO_DATE, 60); 2]);
}

#[test]
fn a_change_after_a_plan_from_a_fast_clock_reaches_the_other_device() {
    let ((_folder, laptop), phone) = (fresh(), MemoryStudyStore::default());
    save(&laptop, 1_000, (DATE, 20));
    send(&laptop, &phone);
    save(&phone, 10, (NO_DATE, 20));
    save(&phone, 20, (DATE, 20));
    save(&phone, 30, (NO_DATE, 20));
    save(&phone, 40, (DATE, 20));
    send(&phone, &laptop);
    assert_eq!([fields(&laptop), fields(&phone)], [(DATE, 20); 2]);
}

#[test]
fn plans_without_notes_mean_what_the_last_one_says() {
    let text = r#"{"plan":{"at_ms":1,"interview_ms":1800000000000,"minutes":40}}
        {"plan":{"at_ms":2,"interview_ms":0,"minutes":30}}"#;
    let (_folder, record) = fresh();
    record.merge(&ParsedExport::parse(text)).unwrap();
    assert_eq!(fields(&record), (NO_DATE, 30));
    assert_eq!(export(&record).lines().count(), 2);
}

/// The model keeps each field with the time of its latest change.
#[test]
fn every_field_has_its_latest_change_after_any_imports() {
    for seed in 0..200 {
        let mut rng = Rng::from_seed(seed);
        let stores: [MemoryStudyStore; 3] = Default::default();
        let mut models = [((0, NO_DATE), (0, MINUTES_USUAL)); 3];
        for at_ms in 1..40 {
            let mut pick = || rng.between(0, 2) as usize;
            let (device, choice) = (pick(), pick());
            let (mut date, mut minutes) = models[device];
            match pick() {
                0 => {
                    send(&stores[choice], &stores[device]);
                    date = date.max(models[choice].0);
                    minutes = minutes.max(models[choice].1);
                }
                field => {
                    let wanted_date = [NO_DATE, DATE, DATE + 1][choice];
                    let wanted_minutes = [MINUTES_USUAL, 45, 60][choice];
                    if field == 1 && wanted_date != date.1 {
                        date = (at_ms, wanted_date);
                    } else if field == 2 && wanted_minutes != minutes.1 {
                        minutes = (at_ms, wanted_minutes);
                    }
                    save(&stores[device], at_ms, (date.1, minutes.1));
                }
            }
            models[device] = (date, minutes);
            assert_eq!(fields(&stores[device]), (date.1, minutes.1), "SEED={seed}");
        }
    }
}
