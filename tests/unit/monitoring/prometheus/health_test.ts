import { strict as assert } from "node:assert";
import { unreadiness } from "../../../../src/admin/prometheus/health.ts";
import { SUBSYSTEMS } from "../../../../src/composition/mod.ts";
import type { Server } from "../../../../src/server/server.ts";

/** A server that is well but for some parts of it. The subsystems go by the names of their states. */
function serverWith(parts: Readonly<Record<string, unknown>>): Server {
  return {
    subsystems: SUBSYSTEMS,
    lifecycle: {},
    state: { isLoading: false },
    get: ({ name }: { name: string }) => parts[name] ?? {},
    ...parts,
  } as unknown as Server;
}

/** The parts of a server that is a node of a cluster. */
function nodeWith(parts: object): Record<string, unknown> {
  const node = { health: {}, ...parts };
  return { cluster: node, Cluster: { node } };
}

/** The view of node `a` in a cluster that is up. */
function viewWith(inSync: readonly string[]) {
  return { isOk: true, me: "a", myShard: { inSync } };
}

Deno.test("a server is ready unless clients should be sent elsewhere", () => {
  const cases: readonly [Record<string, unknown>, string | undefined][] = [
    [{}, undefined],
    [{ Replication: { master: { state: "connected" } } }, undefined],
    [
      nodeWith({ view: viewWith(["a"]), tracker: { isRegistered: true } }),
      undefined,
    ],
    [
      nodeWith({ view: viewWith(["a"]), tracker: { isRegistered: false } }),
      "this node is not registered in the cluster store",
    ],
    [
      nodeWith({ view: viewWith(["b"]) }),
      "this node is not in sync",
    ],
    [
      { Storage: { diskText: "MISCONF" } },
      "writes are refused after a disk error",
    ],
    [
      nodeWith({ view: { isOk: true }, health: { isShardDown: true } }),
      "this node's shard is down",
    ],
    [{ state: { isLoading: true } }, "loading data"],
    [
      { Replication: { master: { state: "connecting" } } },
      "the link to the master is down",
    ],
    [nodeWith({ view: { isOk: false } }), "the cluster is down"],
    [{ lifecycle: { shutdownInMs: 5 } }, "shutting down"],
  ];
  for (const [parts, reason] of cases) {
    assert.equal(unreadiness(serverWith(parts)), reason);
  }
});
