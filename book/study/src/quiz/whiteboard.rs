//! The calls that save the learner's designs.

use kvorum_labs::Declined;
use kvorum_quiz::designs::{self, DesignError, SaveMode, SavedDesign};
use serde::{Deserialize, Serialize};

use super::StudyContext;
use crate::malformed;

#[derive(Deserialize)]
pub(super) struct SaveRequest {
    name: String,
    text: String,
    version: Option<String>,
    #[serde(default)]
    is_new: bool,
}

#[derive(Deserialize)]
pub(super) struct RenameRequest {
    name: String,
    to: String,
}

#[derive(Deserialize)]
pub(super) struct DeleteRequest {
    name: String,
}

#[derive(Serialize)]
pub(super) struct SavedDesigns {
    /// The most recent one is first.
    designs: Vec<SavedDesign>,
}

#[derive(Serialize)]
pub(super) struct ChangedDesign {
    design: SavedDesign,
    designs: Vec<SavedDesign>,
}

pub(super) fn design_error(error: DesignError) -> Declined {
    let status = match error {
        DesignError::Store(_) => Declined::BROKEN,
        DesignError::Unknown(_) => Declined::UNKNOWN,
        DesignError::TooLarge(_) | DesignError::TooMany => Declined::TOO_LARGE,
        DesignError::BadName | DesignError::Taken(_) => Declined::IMPOSSIBLE,
    };
    Declined::new(status, error)
}

pub(super) fn list_designs(context: &StudyContext<'_>) -> Result<SavedDesigns, Declined> {
    let designs = designs::list(context.store).map_err(design_error)?;
    Ok(SavedDesigns { designs })
}

fn describe_change(
    context: &StudyContext<'_>,
    changed: Result<SavedDesign, DesignError>,
) -> Result<ChangedDesign, Declined> {
    let design = changed.map_err(design_error)?;
    let designs = list_designs(context)?.designs;
    Ok(ChangedDesign { design, designs })
}

pub(super) fn save_design(
    context: &StudyContext<'_>,
    request: &SaveRequest,
) -> Result<ChangedDesign, Declined> {
    let mode = match (request.is_new, &request.version) {
        (true, None) => SaveMode::New,
        (false, Some(version)) => SaveMode::Edit(version),
        (false, None) => SaveMode::Replace,
        (true, Some(_)) => {
            let message = "send either `version` or `is_new`, because a new design has no version";
            return Err(malformed(message));
        }
    };
    let (name, text) = (&request.name, &request.text);
    let saved = designs::save(context.store, name, text, mode, context.now_ms);
    describe_change(context, saved)
}

pub(super) fn rename_design(
    context: &StudyContext<'_>,
    request: &RenameRequest,
) -> Result<ChangedDesign, Declined> {
    let renamed = designs::rename(context.store, &request.name, &request.to, context.now_ms);
    describe_change(context, renamed)
}

pub(super) fn delete_design(
    context: &StudyContext<'_>,
    request: &DeleteRequest,
) -> Result<SavedDesigns, Declined> {
    designs::delete(context.store, &request.name, context.now_ms).map_err(design_error)?;
    list_designs(context)
}
