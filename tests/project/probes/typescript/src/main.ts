// This node calls every function of the library, for test_libraries.py.

import assert from "node:assert";
import {
  Code,
  crc32,
  type Entry,
  type Env,
  type Init,
  type Node,
  type RaftState,
  type Request,
  run,
} from "./kvorum.js";

type Message = { type: "forward"; request: Request } | { type: "set_log"; snapshot: number; entries: Entry[] };

class Probe implements Node<Message> {
  readonly entries: Entry[] = [];
  snapshot = 0;

  constructor(
    readonly env: Env<Message>,
    init: Init,
  ) {
    env.append("copy", init.files.get("wal") ?? "");
    env.setTimer("random", env.randomInt(0, 1_000_000));
  }

  onRequest(request: Request): void {
    this.env.send("n2", { type: "forward", request });
  }

  onMessage(src: string, message: Message): void {
    if (message.type === "set_log") {
      this.snapshot = message.snapshot;
      this.entries.splice(0, Infinity, ...message.entries);
    } else {
      this.env.reply(message.request, { type: "error", code: Code.TemporarilyUnavailable, leader: src });
    }
  }

  onTimer(name: string): void {
    this.env.cancelTimer(name);
    this.env.fsync("copy");
    this.env.truncate("copy", 0);
    this.env.rename("copy", "wal");
    this.env.remove("wal");
    this.env.log(`${this.env.nowMs}`);
  }

  state(): RaftState {
    const { snapshot, entries } = this;
    return { role: "follower", term: 2, voted_for: "n2", commit_index: snapshot, snapshot_index: snapshot, entries };
  }
}

// This is the example in stage 7.
assert.equal(crc32("a"), 3904355907);
await run(Probe);
