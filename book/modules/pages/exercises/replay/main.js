// Gives the exercises page its replays. See types.d.ts.
export { play } from "./player.js";
export { storePage } from "./store-page.js";
