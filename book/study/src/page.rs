//! The WebAssembly entry points. A request names its call as `GROUP/NAME`, such as `study/next`.
#![expect(unsafe_code, reason = "JavaScript needs unmangled export names")]

use kvorum_design_check::set_random_runs;
use kvorum_labs::{Declined, buffer, read};
use kvorum_quiz::{HAS_SIMULATOR, with_script_outputs};
use serde_json::{Value, json};

use crate::unknown;

#[unsafe(no_mangle)]
extern "C" fn stage_room(bytes: usize) -> *mut u8 {
    buffer::resize(bytes)
}

#[unsafe(no_mangle)]
extern "C" fn stage_call() -> usize {
    buffer::respond(handle_request)
}

fn handle_request(request: &Value) -> Result<Value, Declined> {
    // The browser tests send this, because WebAssembly can't read `KVORUM_RANDOM_RUNS`.
    if let Some(count) = request["random_runs"].as_u64() {
        set_random_runs(u32::try_from(count).unwrap_or(u32::MAX));
    }
    let call = request["call"].as_str().unwrap_or_default();
    match call.split_once('/') {
        #[cfg(target_arch = "wasm32")]
        Some(("data", "install")) => install_data(&request["sent"]),
        Some(("exercise", name)) if HAS_SIMULATOR => {
            crate::exercise::handle_page_call(name, request)
        }
        Some(("interview", name)) if HAS_SIMULATOR => {
            crate::interview::handle_page_call(name, request)
        }
        Some(("board", name)) if HAS_SIMULATOR => crate::board::handle_board_call(name, request),
        Some(("challenge", name)) if HAS_SIMULATOR => crate::handle_search_call(name, request),
        Some(("study", name)) => {
            let outputs = read::<Option<_>>(&request["script_outputs"])?.unwrap_or_default();
            with_script_outputs(outputs, || crate::quiz::handle_page_call(name, request))
                .unwrap_or_else(|query| Ok(json!({ "script_query": query })))
        }
        _ => Err(unknown(format!("unknown call {call}"))),
    }
}

#[cfg(target_arch = "wasm32")]
fn install_data(sent: &Value) -> Result<Value, Declined> {
    let files = crate::data::decode_data_files(sent).map_err(Declined::impossible)?;
    if kvorum_data_files::install(files) {
        Ok(json!({}))
    } else {
        Err(Declined::impossible("the module already has its data"))
    }
}
