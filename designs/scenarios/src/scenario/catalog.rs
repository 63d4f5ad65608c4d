//! The scenarios on offer: the built-in ones, and any that the user has added.

use std::collections::BTreeMap;
use std::sync::{LazyLock, Mutex, PoisonError, RwLock};

use super::Scenario;
use super::edition::EDITION_SEPARATOR;

/// The folder of each built-in scenario, and of the files that they share.
pub const SCENARIOS_FOLDER: &str = "lessons/10-mock-interview/interview/";

/// The path and contents of every file of the built-in scenarios, and of those that they share.
static FILES: LazyLock<Vec<(&str, &str)>> =
    LazyLock::new(|| kvorum_data_files::texts_in(SCENARIOS_FOLDER).collect());
/// The whole catalog, once the user has added to it.
static EXTENDED: RwLock<Option<&'static [Scenario]>> = RwLock::new(None);

pub(super) fn built_in_file(path: &str) -> Option<&'static str> {
    FILES.iter().find(|it| it.0 == path).map(|it| it.1)
}

/// Returns the files of a built-in scenario, with their paths inside its folder.
pub fn built_in_scenario_files(id: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let files = FILES.iter();
    files.filter_map(move |(path, text)| Some((path.strip_prefix(id)?.strip_prefix('/')?, *text)))
}

/// Adds the built-in scenarios whose ids are still free, and puts all of them in order.
fn with_built_in(mut scenarios: Vec<Scenario>) -> Vec<Scenario> {
    for id in FILES
        .iter()
        .filter_map(|it| it.0.strip_suffix("/scenario.toml"))
    {
        if scenarios.iter().all(|it| it.id != id) {
            let read = Scenario::read(id, &built_in_file);
            scenarios.push(read.unwrap_or_else(|problem| panic!("{problem}")));
        }
    }
    scenarios.sort_by_key(|it| it.order.unwrap_or(u32::MAX));
    scenarios
}

/// Returns all scenarios, in the order in which they are offered. The first is the default.
///
/// # Panics
/// Panics if an embedded scenario is invalid, which the tests rule out.
#[must_use]
pub fn all() -> &'static [Scenario] {
    static BUILT_IN: LazyLock<Vec<Scenario>> = LazyLock::new(|| with_built_in(Vec::new()));
    let extended = *EXTENDED.read().unwrap_or_else(PoisonError::into_inner);
    extended.unwrap_or_else(|| &BUILT_IN)
}

/// Finds a scenario by id, or one of its editions by a name such as `kv.2` or `kv.always-writable`.
#[must_use]
pub fn find(id: &str) -> Option<&'static Scenario> {
    match id.split_once(EDITION_SEPARATOR) {
        Some((id, edition)) => find(id)?.find_edition(edition),
        None => all().iter().find(|scenario| scenario.id == id),
    }
}

/// Offers the user's scenarios, in place of any that were added before. `files` has the text for each path, such as
/// `wiki/scenario.toml`. A scenario replaces the built-in one with the same id. Its memory is never freed.
///
/// # Errors
/// Returns a message that starts with the path of the first invalid file, or the first error from `validate`. The
/// catalog is then unchanged.
pub fn set_user_scenarios(
    files: BTreeMap<String, String>,
    validate: &dyn Fn(&'static Scenario) -> Result<(), String>,
) -> Result<(), String> {
    let files = BTreeMap::from_iter(files.into_iter().map(|(path, text)| (path, &*text.leak())));
    let text = |path: &str| {
        let shared = || built_in_file(path).filter(|_| path.starts_with("faults/"));
        files.get(path).copied().or_else(shared)
    };
    let ids = Vec::from_iter(
        files
            .keys()
            .filter_map(|it| it.strip_suffix("/scenario.toml")),
    );
    let read = |id: &&str| match Scenario::read(id, &text)? {
        it if it.id == *id => Ok(it),
        _ => Err(format!(
            "{id}/scenario.toml: the id is the folder's name; remove the line that sets it"
        )),
    };
    let own: Result<Vec<_>, _> = ids.iter().map(read).collect();
    let catalog = Some(own?)
        .filter(|it| !it.is_empty())
        .map(|it| &*with_built_in(it).leak());
    for scenario in catalog.into_iter().flatten() {
        if ids.contains(&scenario.id.as_str()) {
            validate(scenario)?;
        }
    }
    *EXTENDED.write().unwrap_or_else(PoisonError::into_inner) = catalog;
    Ok(())
}

/// A value that is derived from a scenario's files when it is first needed, and then kept.
pub struct PerScenario<T: 'static>(Mutex<BTreeMap<Vec<usize>, &'static T>>);

impl<T> PerScenario<T> {
    #[expect(clippy::new_without_default, reason = "only a static holds one")]
    pub const fn new() -> Self {
        Self(Mutex::new(BTreeMap::new()))
    }

    pub fn get_or_init(&self, scenario: &Scenario, derive: impl FnOnce() -> T) -> &'static T {
        // Two scenarios can share an id. Their texts are never freed, so the addresses tell them apart.
        let key = scenario
            .files
            .values()
            .map(|it| it.as_ptr().addr())
            .collect();
        let mut values = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        values
            .entry(key)
            .or_insert_with(|| Box::leak(Box::new(derive())))
    }
}
