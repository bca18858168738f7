/** Who waits for a fuller batch and for how long. */

import { strict as assert } from "node:assert";
import {
  ClientTiming,
  Gathering,
} from "../../../../src/cluster/transactions/gathering.ts";

const SERVICE_MS = 0.3;

/**
 * Runs clients in a closed loop for two seconds, and returns the batches' sizes and each client's waits.
 * @param thinkMs the time from a client's reply to its next command
 */
function run(count, thinkMs) {
  const events = [];
  let nowMs = 0;
  const after = (callback, delayMs) => {
    const event = { callback, atMs: nowMs + delayMs };
    events.splice(
      events.findLastIndex(({ atMs }) => atMs <= event.atMs) + 1,
      0,
      event,
    );
    return () => void (event.callback = () => {});
  };
  const gathering = new Gathering(
    { clock: { monotonicMs: () => nowMs }, setTimer: after },
    "one round trip",
  );
  const clients = Array.from(
    { length: count },
    (_, at) => ({ at, timing: new ClientTiming(), arrivedMs: 0, waits: [] }),
  );
  const [due, sizes] = [[], []];
  const send = gathering.onDue = () => {
    if (gathering.holds(3) || due.length === 0) return;
    sizes.push(due.length);
    for (const client of due.splice(0)) {
      client.waits.push(nowMs - client.arrivedMs);
      after(() => {
        client.timing.answer();
        after(() => arrive(client), thinkMs(client.at, client.waits.length));
      }, SERVICE_MS);
    }
  };
  const arrive = (client) => {
    client.arrivedMs = nowMs;
    due.push(client);
    gathering.arrive(client.timing);
    send();
  };
  for (const client of clients) after(() => arrive(client), client.at / count);
  while (events.length > 0 && nowMs < 2000) {
    const { callback, atMs } = events.shift();
    nowMs = atMs;
    callback();
  }
  return { sizes, waits: clients.map(({ waits }) => waits) };
}

const sum = (values) => values.reduce((all, one) => all + one, 0);

Deno.test("clients in a tight loop share batches", () => {
  const { sizes } = run(16, (at) => 0.02 * at);
  assert.ok(sum(sizes) / sizes.length > 12, `${sum(sizes) / sizes.length}`);
});

Deno.test("few clients, and clients that pause, never wait", () => {
  assert.equal(sum(run(4, () => 0.01).waits.flat()), 0);
  assert.equal(sum(run(200, () => 10).waits.flat()), 0);
  const { waits } = run(17, (at) => at === 16 ? 10 : 0.02 * at);
  assert.ok(sum(waits[0]) > 0 && waits[16].length > 100);
  assert.equal(sum(waits[16]), 0);
});

Deno.test("clients that stay away cost the others little time", () => {
  const thinkMs = (at, count) => (count + 7 * at) % 40 === 0 ? 30 : 0.01;
  const [waits] = run(12, thinkMs).waits;
  assert.ok(Math.max(...waits) <= 6);
  assert.ok(sum(waits) < 200, `${sum(waits)} ms of 2000`);
});
