// The node protocol, which `kvorum project show protocol` describes. Fields have the same names as on that page.

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import type { Readable } from "node:stream";
import { isDeepStrictEqual } from "node:util";

const PROTOCOL = 1;
const KVORUM = "kvorum";

/** The event that starts or restarts a node. */
export interface Init {
  protocol: number;
  node_id: string;
  /** The nodes of this node's Raft group, including itself. */
  node_ids: string[];
  seed: number;
  files: Map<string, Buffer>;
  log_entries_max: number;
  group: string;
  groups: Record<string, string[]>;
  /** The original owner of each shard. */
  shards: string[];
}

/** A client's request, which you can put in a log entry or a message. `client` is the `src` of the event. */
export type Request = { client: string; msg_id: number; seq: number } & (
  | { type: "get"; key: string }
  | { type: "put"; key: string; value: string }
  | { type: "delete"; key: string }
  | { type: "cas"; key: string; from: string | null; to: string }
  | { type: "move_shard"; shard: number; from: string; to: string; epoch: number }
);

export enum Code {
  Timeout = 0,
  NotSupported = 10,
  TemporarilyUnavailable = 11,
  Crash = 13,
  KeyDoesNotExist = 20,
  PreconditionFailed = 22,
}

export type Reply =
  | { type: "get_ok"; value: string; version: number }
  | { type: "put_ok" | "delete_ok" | "cas_ok"; version: number }
  | { type: "move_shard_ok" }
  | { type: "error"; code: Code; leader?: string | null; text?: string };

export type Role = "follower" | "candidate" | "leader";

/** An entry of the Raft log. Don't modify its command after you report it. */
export interface Entry<Command = unknown> {
  readonly term: number;
  readonly command: Command;
}

export interface RaftState {
  role: Role;
  term: number;
  voted_for: string | null;
  commit_index?: number;
  snapshot_index?: number;
  /** The whole log after the snapshot. */
  entries?: readonly Entry[];
}

type Body = { type: string };

/** The event handlers of a node. Each call is one step, so a handler can't be async. */
export interface Node<Message extends Body = Body> {
  /** Handles a client's request. Answer it with `env.reply`, now or in a later step. */
  onRequest(request: Request): void;
  onMessage?(src: string, message: Message): void;
  onTimer?(name: string): void;
  /** Returns the Raft state, from stage 3. The library calls this after every step. */
  state?(): RaftState | undefined;
}

/** A node's access to time, randomness, the network and the disk. Kvorum executes the effects in order. */
export class Env<Message extends Body = Body> {
  readonly #init: Init;
  #draws = 0;
  #output = "";
  #reported?: RaftState;

  /** @param nowMs The node's monotonic clock. */
  constructor(
    init: Init,
    public nowMs: number,
  ) {
    if (init.protocol !== PROTOCOL) {
      throw new Error(`Protocol ${init.protocol} isn't supported. Copy the library from a new starter.`);
    }
    this.#init = init;
  }

  /** Returns a seeded integer that is at least `min` and below `max`. `Math.random` would break replay. */
  randomInt(min: number, max: number): number {
    const hash = createHash("sha256")
      .update(`${this.#init.seed} ${this.#draws++}`)
      .digest();
    return min + (hash.readUIntBE(0, 6) % (max - min));
  }

  /** Answers a request that this node received. */
  reply(request: Request, reply: Reply): void {
    this.#emit(request.client, { ...reply, in_reply_to: request.msg_id });
  }

  /** Sends a message to a node. JSON has no Map or Set, so convert those to arrays. */
  send(dest: string, message: Message): void {
    this.#emit(dest, message);
  }

  /** Sets a timer that fires once. It replaces a pending timer with the same name. */
  setTimer(name: string, afterMs: number): void {
    this.#emit(KVORUM, { type: "set_timer", name, after_ms: afterMs });
  }

  cancelTimer(name: string): void {
    this.#emit(KVORUM, { type: "cancel_timer", name });
  }

  /** Appends bytes or UTF-8 text to a file. A crash can damage the data until you call `fsync`. */
  append(file: string, data: Uint8Array | string): void {
    this.#emit(KVORUM, { type: "append", file, data: Buffer.from(data).toString("base64") });
  }

  /** Makes a file's contents durable before any later effect happens. */
  fsync(file: string): void {
    this.#emit(KVORUM, { type: "fsync", file });
  }

  truncate(file: string, sizeBytes: number): void {
    this.#emit(KVORUM, { type: "truncate", file, size: sizeBytes });
  }

  /** Renames a file atomically, and replaces any file called `to`. */
  rename(file: string, to: string): void {
    this.#emit(KVORUM, { type: "rename", file, to });
  }

  remove(file: string): void {
    this.#emit(KVORUM, { type: "remove", file });
  }

  /** Records a line of debugging output. `console.log` works too. */
  log(text: string): void {
    this.#emit(KVORUM, { type: "log", text });
  }

  /** Writes the step's effects. Only `run` calls this. */
  finishStep(state: RaftState | undefined): void {
    if (state && !isDeepStrictEqual(state, this.#reported)) this.#report(state);
    this.#emit(KVORUM, { type: "done" });
    process.stdout.write(this.#output);
    this.#output = "";
  }

  /** Reports the state without the entries that Kvorum already has. */
  #report(state: RaftState): void {
    const { entries = [], snapshot_index = 0 } = state;
    const known = this.#reported?.snapshot_index === state.snapshot_index ? this.#reported?.entries : undefined;
    let unchanged = 0;
    while (unchanged < entries.length && isDeepStrictEqual(entries[unchanged], known?.[unchanged])) unchanged++;
    const log_from = snapshot_index + unchanged + 1;
    this.#emit(KVORUM, { ...state, type: "state", log_from, entries: entries.slice(unchanged) });
    this.#reported = state.entries ? { ...state, entries: [...entries] } : { ...state };
  }

  #emit(dest: string, body: object): void {
    this.#output += `${JSON.stringify({ src: this.#init.node_id, dest, body })}\n`;
  }
}

/** Returns the CRC-32 of bytes or UTF-8 text, like `zlib.crc32`, which older versions of Node.js don't have. */
export function crc32(data: Uint8Array | string): number {
  let crc = ~0;
  for (const byte of Buffer.from(data)) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}

/** Handles the events on standard input, or in the file that the program's only argument names. */
export async function run<Message extends Body>(
  NodeClass: new (env: Env<Message>, init: Init) => Node<Message>,
): Promise<void> {
  const [file, ...extra] = process.argv.slice(2);
  if (extra.length > 0) throw new Error("Pass one file of events, or no arguments.");
  let env: Env<Message> | undefined;
  let node: Node<Message> | undefined;
  for await (const line of readLines(file === undefined ? process.stdin : createReadStream(file))) {
    if (!line.trim()) continue;
    const { src, now_ms, body } = JSON.parse(line);
    if (src === KVORUM && body.type === "init") {
      const init: Init = { ...body, files: new Map() };
      for (const [name, data] of Object.entries<string>(body.files)) init.files.set(name, Buffer.from(data, "base64"));
      env = new Env(init, now_ms);
      node = new NodeClass(env, init);
    } else {
      if (!env || !node) throw new Error("The first event must be init.");
      env.nowMs = now_ms;
      if (src === KVORUM) node.onTimer?.(body.name);
      else if (src.startsWith("c")) node.onRequest({ ...body, client: src });
      else node.onMessage?.(src, body);
    }
    env.finishStep(node.state?.());
  }
}

/** Splits only at line feeds. Some versions of `readline` also split at U+2028, which a JSON string can contain. */
async function* readLines(input: Readable): AsyncGenerator<string> {
  let partial = "";
  for await (const chunk of input.setEncoding("utf8")) {
    const lines: string[] = chunk.split("\n");
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? "";
    yield* lines;
  }
  yield partial;
}
