/** Comparisons of replicas with their master, for tests of clusters. */

import assert from "node:assert/strict";
import type { SimulatedServer, World } from "./simulation/mod.ts";

/** Fails if any of the servers has ever logged a difference. */
export function assertNoAlarm(servers: readonly { log: readonly string[] }[]) {
  const lines = servers.flatMap(({ log }) => log);
  assert.deepEqual(
    lines.filter((line) => line.includes("differs from its master in slot")),
    [],
  );
}

/** Runs CLUSTER COMPARE to its end. */
export async function compare(world: World, master: SimulatedServer) {
  assert.equal(await master.call("CLUSTER", "COMPARE"), "OK");
  const { checker } = master.server!.cluster;
  await world.until(
    "the comparison ends",
    () => checker.requestState !== "running",
  );
  assert.equal(checker.requestState, "done");
  assert.deepEqual([...checker.comparison.skippedSlots], []);
}

/** Runs a write on a master that its replicas are not told of, as if by a fault. */
export async function diverge(
  master: SimulatedServer,
  ...command: (string | number)[]
) {
  const script = "redis.set_repl(redis.REPL_AOF) redis.call(unpack(ARGV))";
  assert.equal(
    await master.call("EVAL", script, 1, command[1], ...command),
    null,
  );
  master.server!.effects.hasLocalWrites = false;
}
