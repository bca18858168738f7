/** A connection that closes between its handshake and its first use is reported as lost. */

import { strict as assert } from "node:assert";
import { Link } from "../../src/cluster/bus/link.ts";
import { Outgoing } from "../../src/cluster/bus/outgoing.ts";
import { Wire } from "../../src/cluster/bus/wire.ts";
import { sleep } from "../_support/mod.ts";

Deno.test("a link whose last handshake message cannot be written is replaced", async () => {
  let nowMs = 0;
  let isBroken = true;
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs };
  const stream = {
    read: () => new Promise(() => {}),
    write: ({ length }) =>
      isBroken
        ? Promise.reject(new Error("Broken pipe"))
        : Promise.resolve(length),
    close() {},
  };
  const outgoing = new Outgoing({
    clock,
    async connect() {
      const wire = new Wire(stream);
      wire.send("proof");
      await sleep(0);
      const events = { onLost: (reason) => outgoing.lose(reason) };
      return new Link(wire, clock, events, { isOutgoing: true });
    },
    onLink() {},
    onFailure() {},
  });
  await assert.rejects(outgoing.reach(), /during the handshake/);
  isBroken = false;
  nowMs += 1000;
  assert.equal((await outgoing.reach()).isClosed, false);
});
