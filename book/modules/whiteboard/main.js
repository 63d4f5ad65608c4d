// The whiteboard component, which the whiteboard page, the interview and the challenges all mount. See types.d.ts.
import { kvorum } from "../kvorum.js";
import { mountBoard } from "./board.js";

kvorum.whiteboard = mountBoard;
