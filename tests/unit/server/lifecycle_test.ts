import { strict as assert } from "node:assert";
import {
  type LifecycleParts,
  ServerLifecycle,
} from "../../../src/server/lifecycle.ts";

Deno.test("copies of one Ctrl-C leave the shutdown orderly, and a second Ctrl-C exits at once", async () => {
  const exits: number[] = [];
  const lifecycle = new ServerLifecycle({
    log: { warning: () => {} },
    random: { fill: () => {} },
    exit: (code: number) => exits.push(code),
  } as unknown as LifecycleParts);
  lifecycle.isServing = true;
  lifecycle.saver = {
    giveUp: () => {},
    saveAtEnd: () => true,
    saveAtEndLater: () => Promise.resolve(true),
  };
  const awaitEnd = async () => {
    while (!lifecycle.isAskedToEnd) {
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  };
  for (let copy = 0; copy < 3; copy++) lifecycle.takeSignal("SIGINT");
  await awaitEnd();
  assert.deepEqual(exits, []);
  lifecycle.takeSignal("SIGINT");
  assert.deepEqual(exits, [1]);
  await awaitEnd();
});
