import assert from "node:assert/strict";
import {
  loopCore,
  missingMembers,
} from "../../../src/platform/deno/_runtime_core.ts";
import { reactorNeeds } from "../../../src/platform/deno/sockets.ts";

Deno.test("the pinned Deno has all that the reactor needs, and the log would name what another lacks", () => {
  assert.deepEqual(missingMembers(), []);
  const changed = { ...loopCore, hasPromise: undefined, createTimer: 1 };
  assert.match(
    reactorNeeds(missingMembers(changed)),
    /Deno \d+\.\d+\S+ lacks: hasPromise, createTimer$/,
  );
});
