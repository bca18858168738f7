import assert from "node:assert/strict";
import { StoreError } from "../../../../src/cluster/metadata_store/store.ts";
import { denoPlatform } from "../../../../src/platform/deno/mod.ts";
import { firstPlan } from "../../../../src/tools/machine/plan.ts";
import { PlanStore } from "../../../../src/tools/machine/plan_store.ts";
import { FakeClock } from "./_support.ts";

/** An etcd that carries out the first write, and is silent from then on for some time. */
function plansOn(silenceMs) {
  const clock = new FakeClock();
  let [stored, revision, silentUntilMs] = [undefined, 1, -1];
  const post = ({ url, body }) => {
    if (url.endsWith("/txn") && clock.timeMs >= silentUntilMs) {
      const { request_put } = JSON.parse(body).success[0];
      if (stored === undefined) silentUntilMs = clock.timeMs + silenceMs;
      stored = { ...request_put, mod_revision: `${++revision}` };
    }
    if (clock.timeMs < silentUntilMs) throw new Error("no response");
    const answer = {
      header: { revision },
      succeeded: true,
      kvs: stored && [stored],
    };
    return { status: 200, body: Response.json(answer).body };
  };
  const access = {
    clock,
    sleep: clock.sleep,
    random: denoPlatform.random,
    files: { readFile: () => new Uint8Array() },
    openHttpClient: () => ({ post, close() {} }),
  };
  return new PlanStore(access, {
    facts: { own: "a:1", plan: firstPlan(["a:1"], 0, {}) },
    nodes: [{ settings: { clusterStore: "etcd://a:2379/test" } }],
    tlsPaths: {},
  });
}

const addReplica = (plan) => ({ ...plan, replicas: plan.replicas + 1 });

Deno.test("a request whose answer is lost outlasts an election, and is made once", async () => {
  await using plans = plansOn(5000);
  assert.equal((await plans.request(addReplica)).replicas, 1);
  assert.equal((await plans.request(addReplica)).replicas, 2);
});

Deno.test("a request fails if etcd stays away", async () => {
  await using plans = plansOn(Infinity);
  await assert.rejects(plans.request(addReplica), StoreError);
});
