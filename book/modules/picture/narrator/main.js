// Every page loads one copy of the narrator, which the player, the labs and the open store share.
import { kvorum } from "../../kvorum.js";
import { narrator } from "./narrator.js";
import { words } from "./words.js";

Object.assign(kvorum, { narrator, words });
