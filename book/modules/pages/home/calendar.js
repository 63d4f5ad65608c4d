// Downloads the plan as a calendar file.

import { call } from "../../core/call.js";
import { canShareLinks } from "../../core/capabilities.js";
import { saveFile } from "../../core/elements.js";

export async function downloadCalendar() {
  const home = canShareLinks ? new URL("index.html", location.href).href : null;
  /** @type {{ text: string }} */
  const { text } = await call("study/export", { calendar: true, home });
  saveFile("kvorum-plan.ics", "text/calendar", text);
}
