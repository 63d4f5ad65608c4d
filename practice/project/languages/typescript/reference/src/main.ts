// Solves stages 1 and 2. A WAL record is one line, with a CRC-32 in hexadecimal and the key's new state as JSON.

import { Code, crc32, type Env, type Init, type Node, type Reply, type Request, run } from "./kvorum.js";

const WAL = "wal";
const CHECKSUM_DIGITS = 8;

/** A null value is a tombstone, which keeps the key's version. */
type Item = { key: string; value: string | null; version: number };

function checksum(payload: Buffer | string): string {
  return crc32(payload).toString(16).padStart(CHECKSUM_DIGITS, "0");
}

class StoreNode implements Node {
  readonly #items = new Map<string, Item>();

  constructor(
    readonly env: Env,
    init: Init,
  ) {
    const wal = init.files.get(WAL) ?? Buffer.alloc(0);
    let start = 0;
    for (let end = wal.indexOf("\n"); end > start + CHECKSUM_DIGITS; end = wal.indexOf("\n", start)) {
      const payload = wal.subarray(start + CHECKSUM_DIGITS, end);
      if (checksum(payload) !== wal.toString("latin1", start, start + CHECKSUM_DIGITS)) break;
      const item: Item = JSON.parse(payload.toString());
      this.#items.set(item.key, item);
      start = end + 1;
    }
    env.truncate(WAL, start);
  }

  onRequest(request: Request): void {
    this.env.reply(request, this.#execute(request));
  }

  #execute(request: Request): Reply {
    if (request.type === "move_shard") return { type: "error", code: Code.NotSupported };
    const item = this.#items.get(request.key) ?? { key: request.key, value: null, version: 0 };
    const missing: Reply = { type: "error", code: Code.KeyDoesNotExist };
    switch (request.type) {
      case "get":
        return item.value === null ? missing : { type: "get_ok", value: item.value, version: item.version };
      case "put":
        return { type: "put_ok", version: this.#write(item, request.value) };
      case "delete":
        return item.value === null ? missing : { type: "delete_ok", version: this.#write(item, null) };
      case "cas":
        if (item.value !== request.from) return { type: "error", code: Code.PreconditionFailed };
        return { type: "cas_ok", version: this.#write(item, request.to) };
    }
  }

  /** Stores a value durably, and returns its version. */
  #write(previous: Item, value: string | null): number {
    const item = { key: previous.key, value, version: previous.version + 1 };
    const payload = JSON.stringify(item);
    this.env.append(WAL, `${checksum(payload)}${payload}\n`);
    this.env.fsync(WAL);
    this.#items.set(item.key, item);
    return item.version;
  }
}

await run(StoreNode);
