/** Compares a healthy deployment with the model, while nothing is written. */

import assert from "node:assert/strict";
import { DEFINITIONS, INDEXES, valueIn } from "./definitions.ts";
import type { Value } from "./model/register.ts";
import { assertNoAlarm } from "../_support/consistency.ts";
import type { Node } from "./node.ts";
import type { Site } from "./site.ts";
import { userIn } from "./users.ts";

type Reader = Pick<Node, "name" | "call" | "pipeline">;

const isDocument = (key: string) => key.startsWith("doc:");

async function readKeys(node: Reader): Promise<Map<string, Value>> {
  const keys: string[] = await node.call("KEYS", "*");
  assert.equal(new Set(keys).size, keys.length, "a key is in two shards");
  const strings = keys.filter((key) => !isDocument(key));
  const documents = keys.filter(isDocument);
  const values = (await node.pipeline([
    ...strings.length > 0 ? [["MGET", ...strings]] : [],
    ...documents.map((key) => ["HGET", key, "field"]),
  ])).flat();
  assert.ifError(values.find((one) => one instanceof Error));
  return new Map(
    [...strings, ...documents].map((key, at) => [key, values[at]]),
  );
}

/** Returns the documents that exist. */
export async function checkKeys(
  { model }: Pick<Site, "model">,
  node: Reader,
): Promise<string[]> {
  const found = await readKeys(node);
  for (const key of new Set([...model.keys.keys(), ...found.keys()])) {
    model.keys.of(key).observe(found.get(key) ?? null, node.name);
    if (!model.isAtomic || !key.startsWith("left:")) continue;
    const [left, right] = [key, key.replace("left", "right")]
      .map((one) => found.get(one));
    assert(
      left === right,
      `a write is split: ${key} is ${left}, its pair ${right}`,
    );
  }
  return [...found.keys()].filter(isDocument).sort();
}

async function checkReplicas({ world, shards }: Site): Promise<void> {
  for (const shard of shards.filter(({ length }) => length > 1)) {
    const names = shard.map(({ name }) => name).join(" and ");
    await world.until(`${names} have the same keys`, async () => {
      const digests = shard.map((node) => node.call("DEBUG", "DIGEST"));
      return new Set(await Promise.all(digests)).size === 1;
    }, 2_000);
  }
}

async function checkCatalog({ model }: Site, node: Node): Promise<void> {
  const users = await node.call("ACL", "LIST");
  for (const user of model.users) {
    user.observe(node.name, userIn(users, user.name));
  }
  for (const option of model.options) {
    option.observe(node.name, node.optionText(option.name));
  }
  const replies = await node
    .pipeline(Object.values(DEFINITIONS).map(({ show }) => show));
  Object.keys(DEFINITIONS).forEach((name, at) =>
    model.definitions.of(name).observe(valueIn(replies[at]), node.name)
  );
}

/** An index is built in the background, so it gets some time. */
async function checkIndexes(site: Site, documents: string[]): Promise<void> {
  const node = site.anyNode();
  for (const name of INDEXES) {
    if (site.model.definitions.of(name).value === null) continue;
    await site.world.until(`${name} has exactly the documents`, async () => {
      const [, ...found] = await node
        .call("FT.SEARCH", name, "*", "NOCONTENT", "LIMIT", 0, 10_000);
      return found.sort().join() === documents.join();
    }, 5_000);
  }
}

export async function check(site: Site): Promise<void> {
  const documents = await checkKeys(site, site.anyNode());
  await checkReplicas(site);
  assertNoAlarm(site.world.servers);
  for (const node of site.nodes) {
    await checkCatalog(site, node);
    const info = await node.call("INFO", "persistence");
    const isRewriting = !info.includes("aikv_disk_state:current");
    node.disk.noteRunning(node.options, isRewriting);
  }
  const names = site.nodes.map(({ name }) => name);
  for (const setting of site.model.settings) setting.checkAgreement(names);
  await checkIndexes(site, documents);
}
