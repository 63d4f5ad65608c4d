// Keeps the learner's work for every page. See types.d.ts.
import { kvorum } from "../kvorum.js";
import { drafts, onSave, problem, settled } from "./drafts.js";
import { drawings } from "./drawings.js";
import { resetSection } from "./reset-section.js";
import { read, swap } from "./store.js";
import { exportLines, transfer } from "./transfer.js";
import { versionsSection } from "./versions-section.js";

kvorum.work = { drafts, settled, problem, onSave, read, swap, transfer, exportLines, versionsSection, resetSection };
kvorum.drawings = drawings;
