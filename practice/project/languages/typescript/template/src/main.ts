// Your key-value store. `kvorum project show` describes the next stage, and `kvorum project check` tests it.

import { Code, type Env, type Init, type Node, type RaftState, type Request, run } from "./kvorum.js";

/** Stage 3: make this a union of the messages between your nodes. */
type Message = { type: string };

/** Every start and restart creates a new object, so keep state out of global variables. */
class StoreNode implements Node<Message> {
  constructor(
    readonly env: Env<Message>,
    readonly init: Init,
  ) {
    // Stage 2: recover from init.files.
  }

  onRequest(request: Request): void {
    // Stage 1: handle get, put, delete and cas.
    this.env.reply(request, { type: "error", code: Code.NotSupported });
  }

  onMessage(_src: string, _message: Message): void {
    // Stage 3: handle a message that another node passed to env.send.
  }

  onTimer(_name: string): void {
    // Stage 3: start an election, or send heartbeats.
  }

  state(): RaftState | undefined {
    // Stage 3: return the node's Raft state.
    return undefined;
  }
}

await run(StoreNode);
