import assert from "node:assert/strict";
import { BACKUP } from "../../src/backup/subsystem.ts";
import { CLUSTER } from "../../src/cluster/subsystem.ts";
import { SUBSYSTEMS } from "../../src/composition/mod.ts";
import { option } from "../../src/config/mod.ts";
import { WaitQueue } from "../../src/framework/wait.ts";
import { SEARCH } from "../../src/search/subsystem.ts";
import { watchAdmission } from "../_support/admission.ts";
import { SeededRandom } from "../_support/random.ts";
import { TestServer } from "./commands/server_harness.ts";
import { fixture } from "./types/string/fixture.ts";
import { Draw } from "./types/suite/_fixture.ts";

const start = (subsystems) =>
  TestServer.start({}, undefined, undefined, subsystems);

/** The replies to the string type's random commands, and to those that subsystems listen to. */
async function stringReplies(subsystems) {
  const random = new SeededRandom(48);
  const draw = new Draw(random, () => `key${random.integer(0, 9)}`);
  const makers = [...fixture.writes, (r) => fixture.reads(r.key())];
  const commands = Array.from(
    { length: 1000 },
    () => random.pick(makers)(draw),
  );
  commands.push(["DBSIZE"], ["FLUSHDB"], ["DBSIZE"], ["MEMORY", "PURGE"]);
  const server = await start(subsystems);
  const replies = await server.connect().sendRaw(
    commands.map((words) =>
      `*${words.length}\r\n` +
      words.map((word) => `$${word.length}\r\n${word}\r\n`).join("")
    ).join(""),
  );
  return { server, replies };
}

for (
  const [name, absent, command] of [
    ["search", [SEARCH], "FT._LIST"],
    ["the cluster", [CLUSTER], "CLUSTER INFO"],
    ["all optional subsystems", [CLUSTER, SEARCH, BACKUP], "ARCHIVE HELP"],
  ]
) {
  Deno.test(`a server without ${name} answers string commands as the whole one does`, async () => {
    const whole = await stringReplies(SUBSYSTEMS);
    const reduced = await stringReplies(
      SUBSYSTEMS.filter((one) => !absent.includes(one)),
    );
    assert(whole.replies.endsWith("+OK\r\n:0\r\n+OK\r\n"));
    assert.equal(reduced.replies, whole.replies);
    const unknown = /^-ERR unknown command/;
    assert.doesNotMatch(await whole.server.connect().send(command), unknown);
    assert.match(await reduced.server.connect().send(command), unknown);
  });
}

const OPTIONS = [option.bool("gate-closed", false, "Writes wait.")];

/** A subsystem that holds up writes while its option is set. */
const GATE = {
  commands: [],
  options: [{ title: "Gate", options: OPTIONS }],
  info: [{
    title: "Gate",
    isDefault: true,
    write: (out, services) =>
      out.field("gate_waiting", services.get(WaitQueue).size),
  }],
  attach(server) {
    const config = server.config.of(OPTIONS);
    const waiting = server.provide(new WaitQueue("lock"));
    server.admission.add({
      name: "gate",
      phase: "locks",
      concerns: ({ spec }) => spec.flags.includes("write"),
      isInForce: () => config.values.gateClosed,
      closesLane: "clients",
      load: () => waiting,
    });
    config.onChange("gate-closed", () => {
      server.updateAdmission();
      waiting.resumeAll();
      return null;
    });
  },
};

Deno.test("a subsystem brings an option, an INFO section and an admission rule", async () => {
  const server = await start([...SUBSYSTEMS, GATE]);
  const [operator, writer] = [server.connect(), server.connect()];
  assert.equal(await operator.send("CONFIG SET gate-closed yes"), "+OK\r\n");
  assert.equal(await writer.send("GET a", "SET a 1", "GET a"), "$-1\r\n");
  assert.match(
    await operator.send("INFO gate"),
    /# Gate\r\ngate_waiting:1\r\n/,
  );
  assert.equal(await operator.send("CONFIG SET gate-closed no"), "+OK\r\n");
  assert.equal(await writer.receive(), "+OK\r\n$1\r\n1\r\n");
});

Deno.test("a rule that comes into force without updateAdmission is detected", async () => {
  const test = await TestServer.start({}, undefined, "aikv", [
    ...SUBSYSTEMS,
    GATE,
  ]);
  const stale = new Set<string>();
  watchAdmission(test.server, (rule) => stale.add(rule));
  test.server.config.assign("gate-closed", ["yes"]);
  await test.connect().send("SET a 1");
  assert.deepEqual([...stale], ["gate"]);
});
