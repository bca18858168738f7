import { strict as assert } from "node:assert";
import type { Services } from "../../../../src/commands/services.ts";
import { unreadiness } from "../../../../src/monitoring/prometheus/health.ts";

/** A server that is well but for some parts of it. */
function serverWith(parts: Readonly<Record<string, unknown>>): Services {
  return {
    lifecycle: {},
    persistence: { isLoading: false },
    replication: { master: undefined },
    cluster: undefined,
    ...parts,
  } as unknown as Services;
}

Deno.test("a server is ready unless clients should be sent elsewhere", () => {
  const cases: readonly [Record<string, unknown>, string | undefined][] = [
    [{}, undefined],
    [{ replication: { master: { state: "connected" } } }, undefined],
    [{ cluster: { view: { isOk: true }, health: {} } }, undefined],
    [
      { cluster: { view: { isOk: true }, health: { isShardDown: true } } },
      "this node's shard is down",
    ],
    [{ persistence: { isLoading: true } }, "loading data"],
    [
      { replication: { master: { state: "connecting" } } },
      "the link to the master is down",
    ],
    [{ cluster: { view: { isOk: false } } }, "the cluster is down"],
    [{ lifecycle: { shutdownInMs: 5 } }, "shutting down"],
  ];
  for (const [parts, reason] of cases) {
    assert.equal(unreadiness(serverWith(parts)), reason);
  }
});
