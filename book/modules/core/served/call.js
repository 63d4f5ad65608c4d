// Carries a call to `kvorum learn`.
import { queue } from "../turns.js";
import { zone } from "../zone.js";
import { post } from "./post.js";

const PROGRESS_EVERY_MS = 400;
const INTERNAL = /^(search|work\/.*|study\/(path|puzzle|searches)|exercise\/(parts|replay.*))$/;
/** The server refuses a lab while too many others are running. */
const labsInTurn = queue();

/** @type {Transport} */
export async function callServer(name, request, signal, { onProgress }) {
  const [group, action] = name.split("/");
  const route = `/api/${INTERNAL.test(name) ? "internal/" : ""}${name}`;
  if (group === "board") return post("/api/interview/board", { ...request, action }, signal);
  if (group === "study") return post(route, { ...request, ...zone() }, signal);
  if (["run", "ring", "tree", "curve", "compare"].includes(name)) return labsInTurn(() => post(route, request, signal));
  if (name !== "exercise/check" || !onProgress) return post(route, request, signal);
  const poll = async () => {
    const { hold, test } = await callServer("exercise/doing", {}, undefined, {});
    if (test) onProgress(`${hold} passed, now checking: ${test}`);
  };
  const polling = setInterval(() => poll().catch(() => {}), PROGRESS_EVERY_MS);
  return post(route, request, signal).finally(() => clearInterval(polling));
}
