/**
 * Digests that mean the same on Redis 7.0 and on later servers. DEBUG DIGEST
 * has scores as they are printed, which is not the same; XINFO differs in
 * consumers (_old_redis.ts).
 */

import { bytesToLatin1, type RespClient, toPlain } from "../_support/mod.ts";
import { commonScore } from "./_intended.ts";
import { commonEncoding, commonStreamInfo } from "./_old_redis.ts";
import { describe } from "./_normalise.ts";
import { readState } from "./_state.ts";

async function textOf(
  client: RespClient,
  ...command: string[]
): Promise<string> {
  return String(toPlain((await client.send(...command)).value));
}

/** What a key holds, the groups of streams included. */
export async function valueDigest(
  client: RespClient,
  key: string,
): Promise<string> {
  const type = await textOf(client, "TYPE", key);
  if (type === "zset") {
    const { value } = await client.send("ZRANGE", key, 0, -1, "WITHSCORES");
    const items = "items" in value ? value.items ?? [] : [];
    return items.map((item) =>
      item.kind === "bulk" && item.bytes !== null
        ? commonScore(bytesToLatin1(item.bytes))
        : describe(item)
    ).join("\n");
  }
  const digest = await textOf(client, "DEBUG", "DIGEST-VALUE", key);
  if (type !== "stream") return digest;
  const command = ["XINFO", "GROUPS", key];
  const { value } = await client.send(...command);
  return digest + describe(commonStreamInfo(value));
}

/** All data of a server, without the times that are left to keys. */
export async function dataDigest(client: RespClient): Promise<string> {
  const state = await readState(client);
  await client.call("SELECT", 0);
  return [...state].map(([key, { type, encoding, content, ttlMs }]) =>
    [
      key,
      type,
      commonEncoding(type, encoding),
      content,
      ttlMs < 0 ? "stays" : "expires",
    ].join(" ")
  ).sort().join("\n");
}
