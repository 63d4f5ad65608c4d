//! Converts the verdicts of versions 1 to 9. Each function returns `None` if its record is damaged.

use kvorum_design_check::{ClaimVerdict, CounterexampleStep};
use serde_json::{Value, from_str, json};

const STEPS_COMMENT: &str = "\n# steps: ";

/// A claim said only whether it held, and had a script if it failed. Its steps were JSON in a comment after that script,
/// and in the first journals that had steps, they took the script's place.
pub(super) fn convert_claim(claim: &mut Value) -> Option<()> {
    let stored = claim["script"].as_str()?.to_owned();
    let status = match (claim["held"].as_bool()?, stored.is_empty()) {
        (true, _) => ClaimVerdict::Holds,
        (false, false) => ClaimVerdict::Fails,
        (false, true) => ClaimVerdict::Unknown,
    };
    claim["status"] = json!(status);
    let (script, steps) = stored.rsplit_once(STEPS_COMMENT).unwrap_or(("", &stored));
    if let Ok(steps) = from_str::<Vec<CounterexampleStep>>(steps) {
        (claim["script"], claim["steps"]) = (json!(script), json!(steps));
    }
    Some(())
}

/// A reviewed check had other words for its verdict.
pub(super) fn convert_check(check: &mut Value) -> Option<()> {
    let status = match check["status"].as_str()? {
        "held" => ClaimVerdict::Holds,
        "fell" => ClaimVerdict::Fails,
        "untested" => ClaimVerdict::Unknown,
        _ => return None,
    };
    check["status"] = json!(status);
    Some(())
}
