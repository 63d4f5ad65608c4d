// @ts-expect-error: tsc takes `calls.d.ts`, which has the global types, for this file's declarations.
import { CALLS as generated } from "../../generated/calls.js";

/** How each call is carried. @type {Record<keyof Calls, CallTransport>} */
export const CALLS = generated;
