/** Who waits for a fuller batch and for how long, and when the scheduler's batch mode is on. */

import { strict as assert } from "node:assert";
import { BatchMode } from "../../../../src/cluster/transactions/batch_mode.ts";
import { Contention } from "../../../../src/cluster/transactions/contention.ts";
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
    { monotonicMs: () => nowMs, setTimer: after, onWait() {} },
    "one round trip",
  );
  const clients = Array.from(
    { length: count },
    (_, at) => ({ at, timing: new ClientTiming(), arrivedMs: 0, waits: [] }),
  );
  const [due, sizes] = [[], []];
  const send = gathering.onDue = () => {
    if (gathering.holds() || due.length === 0) return;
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

/** The periods in which the mode is on, for a rate that depends on it. */
function periodsOn(readsPerPeriod) {
  let [isOn, reads, count] = [false, 0, 0];
  const mode = new BatchMode((value) => isOn = value);
  for (let period = 0; period < 1000; period++) {
    if (isOn) count++;
    mode.cron(100 * period, reads += readsPerPeriod(isOn, period));
  }
  return count;
}

Deno.test("the batch mode is on while a node is busy, unless it does harm", () => {
  assert.equal(periodsOn(() => 100), 0);
  assert.ok(periodsOn(() => 2000) > 990);
  assert.ok(periodsOn((_, period) => period < 100 ? 2000 : 0) <= 100);
  assert.ok(periodsOn((isOn) => isOn ? 600 : 2000) < 15);
});

Deno.test("a pause of the process does not count against the batch mode", () => {
  const changes = [];
  const mode = new BatchMode((isOn) => changes.push(isOn));
  let [nowMs, reads] = [0, 0];
  for (let period = 0; period < 100; period++) {
    mode.cron(
      nowMs += period % 2 === 1 && period > 2 ? 400 : 100,
      reads += 2000,
    );
  }
  assert.deepEqual(changes, [true]);
});

Deno.test("batches lock in order while they conflict, and notice when they no longer do", () => {
  const contention = new Contention();
  const inOrder = (hasConflicts) =>
    Array.from({ length: 320 }).filter(() => {
      if (contention.expectsConflict()) return true;
      contention.note(hasConflicts);
    }).length;
  assert.equal(inOrder(false), 0);
  assert.ok(inOrder(true) > 300);
  assert.ok(inOrder(false) < 100);
  assert.equal(inOrder(false), 0);
});
