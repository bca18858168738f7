/** Uploads a payload that is too long for an argument to a list, for RESTORE-CHUNKS. */

import { toBytes } from "../../base/byte_string.ts";
import { keySlot } from "../../base/key_slot.ts";
import { PAYLOAD_CHUNK_BYTES } from "../../base/limits.ts";
import { evenPieces, type Pieces } from "../../base/pieces.ts";
import {
  type RespClient,
  RespError,
  type RespReply,
} from "../../base/resp/client.ts";
import type { RespArgument } from "../../base/resp/encoder.ts";

/** A list whose sender has gone expires this long after its last chunk. */
const ABANDONED_MS = 600_000;
const KEY_PREFIX_BYTES = 256;

/** Whether the server knows RESTORE-CHUNKS. No reply may be outstanding. */
export async function takesChunks(client: RespClient): Promise<boolean> {
  const reply = await client.call("RESTORE-CHUNKS");
  return reply instanceof RespError &&
    reply.text.includes("wrong number of arguments");
}

/** A name in the slot of a key. It begins like the key, so that ACL patterns match both. */
function listNameOf(key: string): string {
  const slot = keySlot(toBytes(key));
  for (let number = 0;; number++) {
    const name = `${key.slice(0, KEY_PREFIX_BYTES)}:restore-chunks:${number}`;
    if (keySlot(toBytes(name)) === slot) return name;
  }
}

/** Does what RESTORE does, and resolves to its reply. No reply may be outstanding. */
export async function restoreInChunks(
  client: RespClient,
  key: string,
  { ttlMs, payload }: { readonly ttlMs: bigint; readonly payload: Pieces },
  options: readonly string[],
  isAsking: boolean,
): Promise<RespReply> {
  const call = async (...args: readonly RespArgument[]): Promise<RespReply> => {
    if (isAsking) await client.call("ASKING");
    return await client.call(...args);
  };
  const list = listNameOf(key);
  function* commands(): Generator<RespArgument[]> {
    yield ["UNLINK", list];
    for (const chunk of evenPieces(payload, PAYLOAD_CHUNK_BYTES)) {
      yield ["RPUSH", list, chunk];
      yield ["PEXPIRE", list, ABANDONED_MS];
    }
    yield ["RESTORE-CHUNKS", key, ttlMs, list, ...options];
  }
  for (const command of commands()) {
    const reply = await call(...command);
    if (!(reply instanceof RespError)) continue;
    await call("UNLINK", list);
    return reply;
  }
  return "OK";
}
