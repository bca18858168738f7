import { strict as assert } from "node:assert";
import type { Services } from "../../../../src/framework/services.ts";
import { unreadiness } from "../../../../src/admin/prometheus/health.ts";

/** A server that is well but for some parts of it. */
function serverWith(parts: Readonly<Record<string, unknown>>): Services {
  return {
    lifecycle: {},
    persistence: { isLoading: false, writeRefusal: () => undefined },
    aof: { writeRefusal: () => undefined },
    replication: { master: undefined },
    cluster: undefined,
    ...parts,
  } as unknown as Services;
}

/** The view of node `a` in a cluster that is up. */
function viewWith(inSync: readonly string[]) {
  return { isOk: true, me: "a", myShard: { inSync } };
}

Deno.test("a server is ready unless clients should be sent elsewhere", () => {
  const cases: readonly [Record<string, unknown>, string | undefined][] = [
    [{}, undefined],
    [{ replication: { master: { state: "connected" } } }, undefined],
    [
      { cluster: { view: viewWith(["a"]), health: { isRegistered: true } } },
      undefined,
    ],
    [
      { cluster: { view: viewWith(["a"]), health: { isRegistered: false } } },
      "this node is not registered in the cluster store",
    ],
    [
      { cluster: { view: viewWith(["b"]), health: {} } },
      "this node is not in sync",
    ],
    [
      { aof: { writeRefusal: () => "MISCONF" } },
      "writes are refused after a disk error",
    ],
    [
      { cluster: { view: { isOk: true }, health: { isShardDown: true } } },
      "this node's shard is down",
    ],
    [{ persistence: { isLoading: true } }, "loading data"],
    [
      { replication: { master: { state: "connecting" } } },
      "the link to the master is down",
    ],
    [{ cluster: { view: { isOk: false }, health: {} } }, "the cluster is down"],
    [{ lifecycle: { shutdownInMs: 5 } }, "shutting down"],
  ];
  for (const [parts, reason] of cases) {
    assert.equal(unreadiness(serverWith(parts)), reason);
  }
});
