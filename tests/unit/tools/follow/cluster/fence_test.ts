import { strict as assert } from "node:assert";
import {
  fence,
  unfence,
} from "../../../../../src/tools/follow/cluster/fence.ts";
import { Server } from "../../../../../src/tools/common/server.ts";
import { endpointOf, fakePair } from "../_fake_servers.ts";

Deno.test("a server that is fenced off gets its setting back", async () => {
  const { from } = fakePair();
  from.settings.set("min-replicas-to-write", "2");
  from.settings.set("min-replicas-max-lag", "0");
  const server = new Server(
    endpointOf(1),
    () => Promise.resolve(from.connect()),
  );
  assert.equal(await unfence(server), false);
  await fence(server, await server.settings());
  await fence(server, await server.settings());
  assert.equal(from.settings.get("min-replicas-to-write"), "1000000002");
  // Otherwise the server would not look at it.
  assert.equal(from.settings.get("min-replicas-max-lag"), "10");
  assert.equal(await unfence(server), true);
  assert.equal(from.settings.get("min-replicas-to-write"), "2");
});
