/**
 * KEYS without blocking other clients. The command waits for the next checkpoint and
 * lists that version of the store, so its reply is the key space at one moment between
 * request and reply.
 */

import { BULK, writeHeader, writeLineEnd } from "../../base/resp/encoder.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { OutOfMemory, StoreUnreadable } from "../../keyspace/mod.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import type { KeyStore } from "../mod.ts";

const CHUNK_BYTES = 64 * 1024;
/** A bulk string adds at most this to a name. */
const FRAMING_BYTES_MAX = 16;

/** Names, encoded as the bulk strings of a reply. */
class EncodedNames {
  readonly #chunks: Uint8Array[] = [];
  #chunk = new Uint8Array(0);
  #used = 0;
  #count = 0;

  add(name: Uint8Array): void {
    const bytes = name.length + FRAMING_BYTES_MAX;
    if (this.#used + bytes > this.#chunk.length) {
      this.#endChunk();
      this.#chunk = new Uint8Array(Math.max(bytes, CHUNK_BYTES));
    }
    const at = writeHeader(this.#chunk, this.#used, BULK, name.length);
    this.#chunk.set(name, at);
    this.#used = writeLineEnd(this.#chunk, at + name.length);
    this.#count++;
  }

  #endChunk(): void {
    if (this.#used > 0) this.#chunks.push(this.#chunk.subarray(0, this.#used));
    this.#used = 0;
  }

  /** Throws `OutOfMemory` before it has replied anything. */
  reply({ core, keyspace, reply, x }: Call): void {
    this.#endChunk();
    const bytesMax = this.#chunks.reduce(
      (bytes, { length }) => Math.max(bytes, length),
      1,
    );
    const ptr = keyspace.need(core.scratch(bytesMax)) >>> 0;
    reply.array(this.#count);
    for (const chunk of this.#chunks) {
      core.u8.set(chunk, ptr);
      x.outputAppend(ptr, chunk.length);
    }
  }
}

/** Ends the listing of a client that has disconnected. */
class ClientGone extends Error {}

/** Takes over the command in `call`. The caller starts the checkpoint that it waits for. */
export function listKeys(
  keys: KeyStore,
  call: Call,
  replyNow: (call: Call) => void,
): void {
  const { client, db, services } = call;
  // As in Redis, only the lone star matches the empty name.
  const pattern = call.argIs(1, "*")
    ? undefined
    : call.core.bytes(call.argPtr(1), call.argLength(1));
  const command = UnfinishedCommand.begin(call);
  if (command === undefined) return;
  const yieldTurn = (): Promise<void> =>
    new Promise((resolve) => services.afterWaitingEvents(resolve));
  const pause = async (): Promise<void> => {
    await yieldTurn();
    if (client.isClosed) throw new ClientGone();
  };
  const end = async (finish: (call: Call) => void): Promise<void> => {
    await yieldTurn();
    services.whenSettled(() => command.end(finish));
  };
  const names = new EncodedNames();
  let nowMs = 0;
  keys.awaitNext({
    begun: () => nowMs = services.turns.nowMs,
    stored: ({ databases }) => {
      const space = databases.find(({ database }) => database === db)?.space;
      const listed = space === undefined
        ? Promise.resolve()
        : keys.stored.eachStored(
          space,
          { pattern, nowMs },
          (name) => names.add(name),
          pause,
        );
      listed.then(
        () => end((call) => names.reply(call)),
        (error) => end(({ reply }) => reply.error(errorText(error))),
      );
    },
    failed: () =>
      // Without memory, the arguments are not restored.
      end((call) =>
        call.argc > 1 ? replyNow(call) : call.reply.error(errors.OUT_OF_MEMORY)
      ),
  });
}

function errorText(error: unknown): string {
  if (error instanceof StoreUnreadable) return error.message;
  if (error instanceof ClientGone) return "ERR client is closed";
  // A typed array that cannot be allocated throws a RangeError.
  if (error instanceof OutOfMemory || error instanceof RangeError) {
    return errors.OUT_OF_MEMORY;
  }
  throw error;
}
