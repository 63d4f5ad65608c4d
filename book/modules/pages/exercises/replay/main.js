// Gives the exercises page its replays. See types.d.ts.
import { kvorum } from "../../../kvorum.js";
import { play } from "./player.js";
import { storePage } from "./store-page.js";

kvorum.exerciseReplay = { play, storePage };
