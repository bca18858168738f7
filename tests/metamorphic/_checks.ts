/** Comparisons of data and messages, and the bounds on memory. */

import { inspect, isDeepStrictEqual } from "node:util";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import { fixtureOf } from "../unit/types/suite/_fixtures.ts";
import { nodeOf } from "../unit/types/suite/_simulated.ts";
import { type Clients, INVALIDATIONS, takeMessages } from "./_clients.ts";
import { type Configuration, TIGHT_BYTES } from "./_configuration.ts";
import type { Deployment } from "./_deployment.ts";
import { eventsOfSpanningKey } from "./_differences.ts";
import type { Run } from "../unit/types/suite/_fixture.ts";
import { Replication } from "../../src/replication/node/replication.ts";

export const DATABASES = ["0", "1"];
const CONTEXT_CHARACTERS = 160;

/** Throws the first difference. The text before the colon tells the shrinker what failed. */
export function expectSame(what: string, found: unknown, expected: unknown) {
  if (isDeepStrictEqual(found, expected)) return;
  const texts = [found, expected].map((value) =>
    inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null })
      .replace(/\s+/g, " ")
  );
  let at = 0;
  while (at < texts[0].length && texts[0][at] === texts[1][at]) at++;
  const [subject, reference] = texts.map((text) =>
    text.slice(Math.max(0, at - CONTEXT_CHARACTERS), at + CONTEXT_CHARACTERS)
  );
  throw new Error(
    `${what}\n  subject:   ${subject}\n  reference: ${reference}`,
  );
}

function expectSameEntries(what: string, found: object, expected: object) {
  for (const name of Object.keys({ ...found, ...expected })) {
    expectSame(`${what}: ${name}`, found[name], expected[name]);
  }
}

/** The keys that these nodes hold themselves. */
export async function dataOf(
  nodes: readonly SimulatedServer[],
  keys?: readonly string[],
) {
  const data: Record<string, unknown[]> = {};
  for (const node of nodes) {
    const [client, direct] = [await node.connect(), nodeOf(node)];
    if (node.server!.cluster !== undefined) {
      // A connection that opens with this command gets the node's own answers.
      await client.call("CLUSTER", "NODES");
      direct.run("READONLY");
    }
    for (const db of DATABASES) {
      await client.call("SELECT", db);
      direct.run("SELECT", db);
      for (const key of await client.call("KEYS", "*")) {
        if (keys?.includes(key) === false) continue;
        const state = direct.keyState(key);
        if (state === null) continue;
        const { notDumped = "" } = fixtureOf(state.type);
        (data[`${db} ${key}`] ??= []).push(
          state.value.replace(notDumped, ""),
          state.expiry,
          direct.run("BLESS", "GET", key),
          // Their digests include expired elements that have not been removed yet.
          ["hash", "set"].includes(state.type) || state.digest,
        );
      }
    }
    client.close();
  }
  return data;
}

function someKey(
  { nodes: [node] }: Deployment,
  holds: (run: Run, key: string) => boolean,
): boolean {
  const { run } = nodeOf(node);
  node.server!.turns.tick();
  return DATABASES.some((db) => {
    run("SELECT", db);
    return run("KEYS", "*").some((key) => holds(run, key));
  });
}

/** Whether a hash or set has elements that have expired, but have not been removed. */
export const hasExpiredElements = (side: Deployment) =>
  someKey(side, (run, key) => {
    const type = run("TYPE", key);
    if (type !== "hash" && type !== "set") return false;
    const [count, list] = type === "hash"
      ? ["HLEN", "HKEYS"]
      : ["SCARD", "SMEMBERS"];
    return Number(run(count, key)) !== run(list, key).length;
  });

/** Compares some keys, or by default all keys, functions and search definitions. */
export async function checkData(
  subject: Deployment,
  reference: Deployment,
  keys?: readonly string[],
) {
  const expected = await dataOf(reference.nodes, keys);
  for (const role of ["masters", "replicas"]) {
    if (subject[role].length === 0) continue;
    expectSameEntries(
      `data of ${role}`,
      await dataOf(subject[role], keys),
      expected,
    );
  }
  if (keys !== undefined) return;
  for (const command of [["FUNCTION", "DUMP"], ["FT._DUMP"]]) {
    const reply = await reference.nodes[0].call(...command);
    for (const node of subject.nodes) {
      expectSame(
        `${command[0]}: ${node.name}`,
        await node.call(...command),
        reply,
      );
    }
  }
}

/**
 * @param spanning the keys of the commands that have spanned slots of a cluster
 * @param before the reference's data when the messages began, and `after` its data now
 */
export async function checkMessages(
  [subject, reference]: Clients[],
  spanning: ReadonlySet<string>,
  before: object,
  after: object,
) {
  const { [INVALIDATIONS]: sent = [], ...found } = await takeMessages(subject);
  const { [INVALIDATIONS]: due = [], ...expected } = await takeMessages(
    reference,
  );
  for (const channels of [found, expected]) {
    for (const [name, events] of Object.entries(channels)) {
      if (spanning.has(name.split("__:")[1])) {
        channels[name] = eventsOfSpanningKey(events);
      }
    }
  }
  expectSameEntries("messages", found, expected);
  // A server may invalidate more than it must, and null stands for all keys.
  if (sent.includes(null)) return;
  const missing = new Set(due.flat()).difference(new Set(sent.flat()));
  // So may the reference: as in Redis, a module's write invalidates even if it changes nothing.
  const hasChanged = (key) =>
    key === null ||
    DATABASES.some((db) =>
      !isDeepStrictEqual(before[`${db} ${key}`], after[`${db} ${key}`])
    );
  const stale = [...missing].filter(hasChanged);
  if (stale.length > 0) {
    throw new Error(`missing invalidations: ${stale.join(" ")}`);
  }
}

export async function checkTransactions(
  { world, isCluster, masters }: Deployment,
) {
  for (const node of isCluster ? masters : []) {
    await world.until(
      "no cross-shard transaction is left",
      async () =>
        /transactions_active:0.*transactions_records:0/s.test(
          await node.call("INFO", "cluster"),
        ),
    );
  }
}

/** The memory engine bounds its first tier, and the LSM engine all that it accounts for. */
export async function checkMemory(
  { nodes }: Deployment,
  { memory, engine }: Configuration,
) {
  for (const node of memory === "tight" ? nodes : []) {
    const info = await node.call("INFO", "memory");
    const field = (name: string) => Number(info.match(`${name}:(\\d+)`)![1]);
    const bytes = field(engine === "lsm" ? "used_memory" : "first_tier_bytes") -
      field("mem_not_counted_for_evict");
    // A snapshot is loaded in steps of a fixed size, and room is made between them.
    const { core } = node.server!;
    const { master } = node.server!.get(Replication);
    const isSyncing = master !== undefined && master.state !== "connected";
    const stepBytes = isSyncing ? core.x.memoryBufferMax() : 0;
    if (bytes <= TIGHT_BYTES + stepBytes) continue;
    throw new Error(
      `memory exceeds its bound: ${node.name} uses ${bytes} bytes\n${
        info.match(/^(mem_|used_memory_dataset:).*[1-9].*/gm).join(" ")
      }`,
    );
  }
}
