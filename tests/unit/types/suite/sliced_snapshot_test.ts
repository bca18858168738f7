/** With the memory engine, a snapshot writes a large value in pieces. It counts bytes, not time. */

import assert from "node:assert/strict";
import { Storage } from "../../../../src/persistence/node/storage.ts";
import { shortenSlices } from "../../../_support/simulation/slices.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { largeValue } from "./_large.ts";
import { ENGINES, pipeline, simulateEachType } from "./_simulated.ts";

const VALUE_BYTES = 4 * 2 ** 20;
const STEP_BYTES_MAX = 512 * 1024;
/** The host has the trees of documents, and a t-digest has at most 10 MB. */
const WRITTEN_WHOLE = ["json", "t_digest"];

/** The bytes that each call has added to the snapshot. */
function watchSteps(server) {
  const { core: { x } } = server.server;
  const { snapshots } = server.server.get(Storage).snapshots.writer;
  const steps = [];
  for (const name of ["snapshotStep", "snapshotStepLarge", "snapshotPrefer"]) {
    const call = x[name];
    Object.defineProperty(x, name, {
      value: (...args) => {
        const before = snapshots.current.pendingBytes;
        const result = call(...args);
        steps.push(snapshots.current.pendingBytes - before);
        return result;
      },
    });
  }
  return steps;
}

simulateEachType(
  "a snapshot writes a large value in pieces, for which only its own commands wait",
  async (world, fixture) => {
    const config = `${ENGINES.memory}enable-debug-command yes\n`;
    const server = await world.start("server", config);
    for (const key of ["first", "second", "untouched"]) {
      for (const command of largeValue(fixture, key, VALUE_BYTES)) {
        await server.call(...command);
      }
    }
    const writeSmall = (value) =>
      pipeline(server, [
        ...[["SET", "small", value], ["JSON.SET", "document", "$", value]],
        ...[["SELECT", "3"], ["SET", "small", value], ["CLIENT", "LIST"]],
      ]);
    await writeSmall("1");
    const digest = await server.call("DEBUG", "DIGEST");
    const [direct, queuing] = [await server.connect(), await server.connect()];
    await queuing.call("MULTI");
    await queuing.call(...fixture.touches("second").write.split(" "));

    const steps = watchSteps(server);
    shortenSlices(server);
    direct.post("BGSAVE");
    direct.post(...fixture.touches("first").write.split(" "));
    await direct.reply();
    queuing.post("EXEC");
    const clients = (await writeSmall("2")).at(-1);
    assert(!(await direct.reply() instanceof Error));
    assert.equal((await queuing.reply()).length, 1);
    await world.until(
      "BGSAVE has ended",
      () => !server.server.get(Storage).snapshots.isSavingInBackground,
    );
    if (!WRITTEN_WHOLE.includes(fixture.folder)) {
      assert.match(clients, /wait=snapshot/);
      assert(Math.max(...steps) <= STEP_BYTES_MAX, `${Math.max(...steps)}`);
    }
    assert.notEqual(await server.call("DEBUG", "DIGEST"), digest);
    await restart(server);
    assert.equal(await server.call("DEBUG", "DIGEST"), digest);
  },
);
