// Gives the exercises page its replays.
export { play } from "./player.js";
export { storePage } from "./store-page.js";
