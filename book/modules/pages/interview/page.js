// What the screens of the interview share.
import { send } from "../../core/model-transport.js";
import { drafts } from "../../core/work/main.js";

export const root = /** @type {HTMLElement} */ (document.querySelector('[data-app="interview"]'));

/** `model.js`, `model-settings.js` and `assistant.js` add these. @type {InterviewHooks} */
export const hooks = {};

export const model = /** @type {InterviewModel} */ ({ key: "", failures: 0, accepted: {}, send });

/** @param {string} id @param {() => void} [onSet] */
export const draftsOf = (id, onSet) => drafts(`interview/draft/${id}/`, onSet);
