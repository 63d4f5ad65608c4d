// The whiteboard component, which the whiteboard page, the interview and the challenges all mount. See types.d.ts.
export { mountBoard } from "./board.js";
