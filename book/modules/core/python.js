// Says whether this deployment can run the learner's Python code.
import { isFromDisk, live } from "./deployment.js";
import { file } from "./files.js";

/** Returns why Python can't run here, if it can't. */
export async function pythonObstacle() {
  if (live) return undefined;
  const pyodide = /** @type {{ version: string, isIncluded: boolean }} */ (await file("python"));
  if (!pyodide.isIncluded)
    return `This site was built without Pyodide, so it can't run Python. To add it, run \`npm install pyodide@${pyodide.version}\` and then \`kvorum book build\` in the same folder. You can also run \`kvorum learn\`, which uses your own Python.`;
  if (isFromDisk)
    return "Browsers can't load Python into a page that was opened from a folder. Run `python3 -m http.server` in the site's folder and open the address that it prints, or run `kvorum learn`.";
  return undefined;
}
