// The adapter for the three cluster drawings in `theme/player`, which are classic scripts. They take their helpers from
// the global and add themselves to it. Delete this file and `cluster-drawings-setup.js` with them.
import "./cluster-drawings-setup.js";
import "../../theme/player/logs.js";
import "../../theme/player/stores.js";
import "../../theme/player/stage.js";

export const { stage, logs, stores } = window.kvorum;
