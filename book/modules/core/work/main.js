// Keeps the learner's work for every page. See types.d.ts.
import { kvorum } from "../../kvorum.js";
import { drafts, onSave, problem, settled } from "./drafts.js";
import { drawings } from "./drawings.js";
import { resetSection } from "../../pages/settings/reset-section.js";
import { read, swap } from "./store.js";
import { exportLines, transfer } from "./transfer.js";
import { versionsSection } from "../../pages/settings/versions-section.js";

kvorum.work = { drafts, settled, problem, onSave, read, swap, transfer, exportLines, versionsSection, resetSection };
kvorum.drawings = drawings;
