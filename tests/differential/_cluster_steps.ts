/** Commands for a pair of clusters while a slot moves. */

import { type SeededRandom } from "../_support/mod.ts";
import {
  type ClusterPair,
  type ClusterStep,
  CONNECTION_COUNT,
  NODE_COUNT,
} from "./_cluster_pair.ts";

/** Steps on the same connection that a failure shows. */
const STEPS_SHOWN = 20;

/** `{m}…` is on its way from its owner to the next node. */
const TAG = "{m}";
const SLOT = 15627;
const OWNER = 2;
const TARGET = 0;

const words = (line: string) =>
  line.split(" ").map((word) => word.replaceAll("_", " "));

export function stepOf(
  node: number,
  line: string,
  connection = 0,
): ClusterStep {
  return { node, connection, command: words(line) };
}

export function formatStep({ node, connection, command }: ClusterStep): string {
  return `[node ${node}, connection ${connection}] ${command.join(" ")}`;
}

/** Opens the slot that moves. */
export const OPENING = [
  stepOf(TARGET, `CLUSTER SETSLOT ${SLOT} IMPORTING $id${OWNER}`),
  stepOf(OWNER, `CLUSTER SETSLOT ${SLOT} MIGRATING $id${TARGET}`),
];

/** Runs the steps, and throws at the first difference. */
export async function compare(
  pair: ClusterPair,
  steps: readonly ClusterStep[],
): Promise<void> {
  for (const [index, step] of steps.entries()) {
    const problem = await pair.run(step);
    if (problem === undefined) continue;
    const before = steps.slice(0, index + 1).filter((each) =>
      each.node === step.node && each.connection === step.connection
    ).slice(-STEPS_SHOWN);
    throw new Error(`${problem}\n${before.map(formatStep).join("\n")}`);
  }
}

/** Keys on their way, keys in one slot that stays, and others. */
const KEYS = [
  ...["1", "2", "3"].map((name) => `${TAG}${name}`),
  ...["1", "2"].map((name) => `{a}${name}`),
  ...["b", "c", "foo", "bar"],
];

export function generate(random: SeededRandom, count: number): ClusterStep[] {
  const key = () => random.pick(random.chance(0.5) ? KEYS.slice(0, 3) : KEYS);
  const keys = () => {
    const tag = random.pick([TAG, "{a}"]);
    return random.chance(0.8)
      ? `${tag}${random.integer(1, 3)} ${tag}${random.integer(1, 3)}`
      : `${key()} ${key()}`;
  };
  const commands: readonly (readonly [number, () => string])[] = [
    [6, () => `GET ${key()}`],
    [4, () => `SET ${key()} ${random.integer(0, 9)}`],
    [2, () => `DEL ${key()}`],
    [2, () => `MGET ${keys()}`],
    [1, () => `EXISTS ${keys()}`],
    [1, () => `MSET ${keys().replace(" ", " 1 ")} 2`],
    [1, () => `MSET ${keys()} 2`],
    [1, () => `RENAME ${keys()}`],
    [1, () => `PFMERGE hll:${key()}`],
    [1, () => `EVAL return_redis.call('get',KEYS[1]) 1 ${key()}`],
    [1, () => `EVAL return_redis.call('mget',KEYS[1],ARGV[1]) 1 ${keys()}`],
    [1, () => `EVAL return_redis.call('incr','${key()}') 0`],
    [1, () => `EVAL return_redis.call('incr',ARGV[1]) 0 ${key()}`],
    [
      1,
      () =>
        `EVAL #!lua\nredis.call('get',ARGV[1]);return_redis.call('get',ARGV[2]) 0 ${keys()}`,
    ],
    // Patterns are allowed if they stay in the slot.
    [
      1,
      () => `SORT ${key()} BY ${key()}* GET ${key()}*`,
    ],
    [3, () => "ASKING"],
    [1, () => "READONLY"],
    [1, () => "READWRITE"],
    [2, () => "MULTI"],
    [3, () => "EXEC"],
    [1, () => "DISCARD"],
    [1, () => `WATCH ${keys()}`],
    [1, () => "PING"],
    [1, () => `CLUSTER COUNTKEYSINSLOT ${SLOT}`],
    [1, () => `CLUSTER GETKEYSINSLOT ${SLOT} 0`],
  ];
  const last = CONNECTION_COUNT - 1;
  return Array.from({ length: count }, () => {
    const node = random.integer(0, NODE_COUNT - 1);
    // There are no transactions on the last connection: MIGRATE waits in none, and
    // behind a message in one, Redis looks for no keys.
    if (random.chance(0.02)) {
      const line = `MIGRATE 127.0.0.1 $port${TARGET} ${key()} 0 1000 REPLACE`;
      return stepOf(OWNER, line, last);
    }
    return random.chance(0.02)
      ? stepOf(node, `SPUBLISH ${key()} message`, last)
      : stepOf(
        node,
        random.pickWeighted(commands)(),
        random.integer(0, last - 1),
      );
  });
}
