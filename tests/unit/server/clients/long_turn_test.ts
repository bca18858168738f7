import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import { shortenSlices } from "../../../_support/simulation/slices.ts";
import { ENGINES } from "../../types/suite/_simulated.ts";

const COUNT = 400;

/** The values that a second client sees during a pipeline of increments, each of which seems slow. */
function watch(engine, increment, around = []) {
  return simulate(async (world) => {
    const server = await world.start("server", ENGINES[engine]);
    const [client, other] = [await server.connect(), await server.connect()];
    shortenSlices(server);
    const commands = Array(COUNT).fill([increment, "n", "1"]);
    if (around.length > 0) {
      commands.unshift([around[0]]), commands.push([around[1]]);
    }
    for (const command of commands) client.post(...command);
    const seen = new Set();
    while (!seen.has(COUNT)) seen.add(Number(await other.call("GET", "n")));
    const replies = [];
    for (const _ of commands) replies.push(await client.reply());
    assert.deepEqual(
      (around.length > 0 ? replies.at(-1) : replies).map(Number),
      Array.from({ length: COUNT }, (_, i) => i + 1),
    );
    seen.delete(0);
    return seen.size;
  });
}

for (const increment of ["INCRBY", "INCRBYFLOAT"]) {
  Deno.test(`with the LSM engine, others are served during a slow pipeline of ${increment}`, async () => {
    assert(await watch("lsm", increment) > 2);
  });

  Deno.test(`a slow transaction of ${increment} is not interrupted`, async () => {
    assert.equal(await watch("lsm", increment, ["MULTI", "EXEC"]), 1);
  });
}
