/** With forwarding, SCRIPT KILL went to the masters only, and NOTBUSY hid every other error. */

import { strict as assert } from "node:assert";
import { simulate } from "../_support/simulation/mod.ts";
import { addReplicas, startCluster } from "../unit/cluster/node/_nodes.ts";

const SETTINGS = "cluster-forward yes\nbusy-reply-threshold 1";
// Simulated time passes only when the clock is read, as it is for a command.
const LOOP = "while true do redis.call('TIME') end";
const LIBRARY =
  `#!lua name=l\nredis.register_function{function_name='spin', callback=function() ${LOOP} end, flags={'no-writes'}}`;

Deno.test("a busy replica ends its own script or function", () =>
  simulate(async (world) => {
    const [master] = await startCluster(world, 2, SETTINGS);
    await master.call("FUNCTION", "LOAD", LIBRARY);
    const [replica] = await addReplicas(world, master, 1, SETTINGS);
    const client = await replica.connect();
    await client.call("READONLY");
    for (
      const [kind, ...command] of [
        ["SCRIPT", "EVAL_RO", LOOP],
        ["FUNCTION", "FCALL_RO", "spin"],
      ]
    ) {
      client.post(...command, 1, "bar");
      await world.run(5);
      assert.match(
        String(await replica.call("FUNCTION", "STATS").catch(String)),
        /spin|BUSY/,
      );
      assert.equal(await replica.call(kind, "KILL"), "OK");
      assert.match(String(await client.reply()), /killed by user/);
      await assert.rejects(replica.call(kind, "KILL"), /NOTBUSY/);
    }
  }));

Deno.test("an idle shard does not hide the refusal of a busy one", () =>
  simulate(async (world) => {
    const masters = await startCluster(world, 2, SETTINGS);
    for (const [index, key] of ["bar", "foo"].entries()) {
      const client = await masters[index].connect();
      client.post("EVAL_RO", LOOP, 1, key);
      await world.run(5);
      await assert.rejects(
        masters[0].call("FUNCTION", "KILL"),
        /only call SCRIPT KILL/,
      );
      assert.equal(await masters[0].call("SCRIPT", "KILL"), "OK");
      assert.match(String(await client.reply()), /killed by user/);
    }
  }));
