import { strict as assert } from "node:assert";
import { ReplyError } from "../../../../console/session.ts";
import { CommandTap } from "../../../../console/taps/command_tap.ts";
import { FakeTapSession } from "./_fake_tap.ts";

const LIMITS = { seconds: 60, commands: 3 };
const line = (text: string, client = "10.0.0.2:1", database = 0) =>
  `1700000000.5 [${database} ${client}] "${text}"`;

Deno.test("it ends after so many commands, without those of the page itself", async () => {
  const session = new FakeTapSession();
  const tap = new CommandTap(session);
  tap.filter = { text: "get", client: "", database: "" };
  tap.start(LIMITS);
  await Promise.resolve();
  const [{ give }] = session.asked;
  give(line("info", "10.0.0.1:1"));
  give(line("get"));
  give(line("set", "10.0.0.3:1", 2));
  assert(tap.isRunning);
  give(line("get"));
  assert(!tap.isRunning);
  assert(!session.asked[0].isOpen);
  assert.equal(tap.outcome, "Stopped after 3 commands.");
  assert.deepEqual(tap.tap.kept.map(({ item }) => item.text), ["get", "get"]);
  // The choices are there, whatever the filter.
  assert.deepEqual([...tap.clients], ["10.0.0.2:1", "10.0.0.3:1"]);
  assert.deepEqual([...tap.databases], ["0", "2"]);
});

Deno.test("it ends after its time, and says why else it has ended", async () => {
  const session = new FakeTapSession();
  const tap = new CommandTap(session);
  tap.start({ ...LIMITS, seconds: 0.01 });
  await new Promise((resolve) => tap.onChange = () => resolve(undefined));
  assert.equal(tap.outcome, "Stopped after 0.01 s.");
  tap.start(LIMITS);
  session.asked[1].give(new ReplyError("NOPERM no"));
  assert.deepEqual([tap.isRefused, tap.outcome], [true, "NOPERM no"]);
  tap.start(LIMITS);
  session.asked[2].give(null);
  assert.deepEqual(
    [tap.isRefused, tap.outcome],
    [false, "The connection was lost."],
  );
  assert(session.asked.every(({ isOpen }) => !isOpen));
});
