/** The link to a master, which is played by the test. */
import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import type { Stream } from "../../../src/base/interfaces.ts";
import {
  type Copy,
  MasterLink,
  ReconnectBackoff,
} from "../../../src/replication/protocol/mod.ts";
import { MemoryNetwork } from "../commands/memory_network.ts";

const ID = "a".repeat(40);
const PORT = 7000;

/** A replica that has 10 bytes of a history, and what its master is asked. */
function startReplica(backoff?: ReconnectBackoff) {
  const network = new MemoryNetwork();
  const masters: Stream[] = [];
  network.servers.set(PORT, (stream) => masters.push(stream));
  const copy: Copy = {
    position: { id: ID, offset: 10 },
    syncedOffset: undefined,
    replace: () => assert.fail("no snapshot is sent"),
    begin: () => {},
    take: () => undefined,
    end: () => {},
  };
  const answers: boolean[] = [];
  const link = new MasterLink(
    {
      clock: { nowMs: () => 0, monotonicMs: () => 0 },
      log: {
        notice: () => {},
        warning: () => {},
      },
      copy,
      connect: ({ host, port }) => network.connect({ kind: "tcp", host, port }),
      introduction: () => ({
        user: null,
        password: null,
        port: 6379,
        address: null,
        version: "7.4.0",
        hasChannel: false,
      }),
      timeoutMs: () => 60_000,
      heldBytesMax: () => 0,
      onChange: () => {},
    },
    { host: "h", port: PORT },
    {
      takeover: { onAnswer: (isAccepted) => void answers.push(isAccepted) },
      backoff,
    },
  );
  return { link, masters, answers };
}

/** Answers everything up to PSYNC, which it returns, with what that is answered. */
async function serve(master: Stream, answer: string): Promise<string> {
  const buffer = new Uint8Array(4096);
  let asked = "";
  for (let answered = 0;;) {
    asked += fromBytes(buffer.subarray(0, await master.read(buffer)));
    const commands = asked.split(/\*\d+\r\n/).slice(1).map((command) =>
      command.split("\r\n").filter((_, index) => index % 2 === 1).join(" ")
    );
    for (; answered < commands.length; answered++) {
      const command = commands[answered];
      const isLast = command.startsWith("PSYNC");
      await master.write(toBytes(isLast ? answer : "+OK\r\n"));
      if (isLast) return command;
    }
  }
}

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 0));
}

async function nextMaster(masters: Stream[]): Promise<Stream> {
  await until(() => masters.length > 0);
  return masters.shift()!;
}

Deno.test("a master that has taken over is not asked to do so again when the link breaks", async () => {
  const { link, masters, answers } = startReplica();
  link.open();
  const first = await nextMaster(masters);
  const takeover = await serve(first, "+CONTINUE\r\n");
  assert.equal(takeover, `PSYNC ${ID} 11 FAILOVER`);
  await until(() => link.state === "connected");
  first.close();
  const second = await nextMaster(masters);
  assert.equal(await serve(second, "+CONTINUE\r\n"), `PSYNC ${ID} 11`);
  assert.deepEqual(answers, [true]);
  link.close();
});

Deno.test("a target that is lost before it has answered is asked to take over again", async () => {
  const { link, masters, answers } = startReplica();
  link.open();
  (await nextMaster(masters)).close();
  await until(() => link.state === "connect");
  link.cron();
  const takeover = await serve(await nextMaster(masters), "+CONTINUE\r\n");
  assert.equal(takeover, `PSYNC ${ID} 11 FAILOVER`);
  await until(() => link.state === "connected");
  assert.deepEqual(answers, [true]);
  link.close();
});

Deno.test("a link that the replica drops again and again is made after ever longer pauses", async () => {
  const backoff = new ReconnectBackoff();
  const { link, masters } = startReplica(backoff);
  link.open();
  for (const pauseMs of [0, 100, 200]) {
    await serve(await nextMaster(masters), "+CONTINUE\r\n");
    await until(() => link.state === "connected");
    link.reconnect();
    link.cron();
    assert.equal(backoff.dueMs, pauseMs);
    assert.equal(link.state, pauseMs === 0 ? "connecting" : "connect");
  }
  link.close();
  const next = startReplica(backoff).link;
  next.open();
  assert.equal(
    next.state,
    "connect",
    "a new link to the same master waits, too",
  );
  next.close();
});
