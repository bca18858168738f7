/** `BLESS` flags, which a key lacks if it has reached the target by `DUMP` and `RESTORE`. */

import { type ByteString, toBytes } from "../../../base/byte_string.ts";
import { keySlot } from "../../../base/key_slot.ts";
import type { RespReply } from "../../../base/resp/client.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import {
  byteStringOf,
  byteStringsOf,
  ifRefused,
  type Server,
} from "../../common/server.ts";
import { briefFactsOf } from "./facts.ts";

const SCAN_COUNT = "1000";

async function blessedKeysOf(
  server: Server,
  db: number,
): Promise<ByteString[]> {
  const names: ByteString[] = [];
  let cursor = "0";
  await server.call("SELECT", String(db));
  do {
    const [next, page] = await server.call(
      "BLESS",
      "SCAN",
      cursor,
      "NO-EVICT",
      "COUNT",
      SCAN_COUNT,
    ) as readonly RespReply[];
    names.push(...byteStringsOf(page));
    cursor = byteStringOf(next);
  } while (cursor !== "0");
  return names;
}

/** Gives an AiKv the flags of a source that takes no writes, if it has fewer. Rejects with `ServerError`. */
export async function copyBlessings(from: Cluster, to: Cluster): Promise<void> {
  const [{ info: old }, { info: fresh }] = await Promise.all(
    [from, to].map(briefFactsOf),
  );
  if (
    !fresh.isAikv || fresh.number("blessed_keys") >= old.number("blessed_keys")
  ) return;
  for (const db of old.databases) {
    const lists = await from.tellMasters((server) => blessedKeysOf(server, db));
    const names = lists.flat();
    await to.tellMasters(async (server, { id }) => {
      await server.call("SELECT", String(db));
      for (const name of names) {
        if (to.map.owners[keySlot(toBytes(name))]?.id !== id) continue;
        await server.call("BLESS", "SET", name, "NO-EVICT")
          .catch(ifRefused(null, /no such key$/));
      }
    });
  }
}
