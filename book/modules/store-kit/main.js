// Gives the classic scripts in apps/ an open store without the whiteboard. See types.d.ts.
import { kvorum } from "../kvorum.js";
import { createTrace, mountStore, stillStore } from "../picture/open-store/kit.js";
import { callBoard } from "../whiteboard/calls.js";

kvorum.storeKit = { mountStore, stillStore, createTrace, callBoard };
