import assert from "node:assert/strict";
import { mirrorOf, onBothEngines, send } from "./_setup.ts";

const WRITES = 200;

onBothEngines(
  "other clients are served within a pipeline whose keys are slow to observe",
  async (_world, node) => {
    const { clock, afterWaitingEvents } = node.server;
    const { values } = mirrorOf(node);
    const monotonicMs = clock.monotonicMs.bind(clock);
    // Each key takes a millisecond.
    clock.monotonicMs = () => monotonicMs() + values.size;
    const seen = [0];
    const look = () => {
      seen.push(values.size);
      if (values.size < WRITES) afterWaitingEvents(look);
    };
    const set = values.set.bind(values);
    values.set = (key, value) => {
      if (values.size === 0) afterWaitingEvents(look);
      return set(key, value);
    };
    const writes = Array.from({ length: WRITES }, (_, i) => `HSET h:${i} f v`);
    assert.deepEqual(await send(node, ...writes), Array(WRITES).fill(1));
    const steps = seen.slice(1).map((count, i) => count - seen[i]);
    assert.ok(Math.max(...steps) <= 8, `keys between two events: ${steps}`);
  },
);
