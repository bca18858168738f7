/**
 * Scripts and functions over all types, each ended at a random point by an error
 * or a kill: nothing may remain of any. `AIKV_ROLLBACK_SCRIPTS` says how many.
 */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { scriptTest } from "../unit/commands/lua_tiers.ts";
import type { TestServer } from "../unit/commands/server_harness.ts";
import { DirectClient } from "./_direct_client.ts";
import { randomCommand } from "./_script_commands.ts";

const SCRIPTS = scaled(500, "AIKV_ROLLBACK_SCRIPTS");

/** Runs the commands in its arguments, each after its number of words, and ends as told. */
const SCRIPT = `
local run = ARGV[1] == 'first' and redis.call or redis.pcall
local i = 2
while ARGV[i] do
  local n = tonumber(ARGV[i])
  run(unpack(ARGV, i + 1, i + n))
  i = i + n + 1
end
if ARGV[1] == 'call' then redis.call('nosuch') end
if ARGV[1] == 'table' then error({err = 'ON purpose'}) end
if ARGV[1] == 'nil' then return ARGV[1].x.y end
while ARGV[1] == 'kill' do end
if ARGV[1] ~= 'none' then error('on purpose') end
return 'done'`;

const LIBRARY = `#!lua name=rollback
redis.register_function('run', function(KEYS, ARGV) ${SCRIPT} end)`;

/**
 * How a script ends: `first` with its first command that fails. `none` is to
 * show that the others have something to undo.
 */
const ENDINGS = ["error", "call", "first", "table", "nil", "kill", "none"];

/** One in so many scripts is compared by more than the digest. */
const DETAILS_EVERY = 20;

/** The bulk strings of an array in a reply, sorted. */
function sortedTexts(reply: string): string[] {
  return reply.split("\r\n").slice(1, -1).filter((_, i) => i % 2 === 1).sort();
}

/** A key's value but for the order in tables, which has no meaning. */
function valueOf(client: DirectClient, key: string): string {
  const type = client.run("TYPE", key);
  if (type === "+set\r\n") {
    const members = sortedTexts(client.run("SMEMBERS", key));
    const all = ["MEMBERS", String(members.length), ...members];
    return client.run("SPEXPIRETIME", key, ...all);
  }
  if (type !== "+hash\r\n") return client.run("DUMP", key);
  const fields = sortedTexts(client.run("HKEYS", key));
  const count = String(fields.length);
  return client.run("HPEXPIRETIME", key, "FIELDS", count, ...fields);
}

/** What the digest leaves out: expiries to the millisecond, groups of streams, blessings. */
function details(client: DirectClient): string[] {
  const lines: string[] = [];
  for (const db of ["0", "1"]) {
    client.run("SELECT", db);
    const blessed = client.run("BLESS", "SCAN", "0", "NO-EVICT");
    const names = sortedTexts(blessed.slice(blessed.indexOf("*", 1)));
    lines.push(`${db} blessed: ${names}`);
    for (const key of sortedTexts(client.run("KEYS", "*"))) {
      const expiry = client.run("PEXPIRETIME", key);
      lines.push(`${db} ${key} ${expiry} ${valueOf(client, key)}`);
    }
  }
  client.run("SELECT", "0");
  return lines;
}

/** A server on which scripts that take long are killed, and whose clock can be set. */
async function start(inTier: typeof TestServer.start): Promise<TestServer> {
  const test = await inTier({ "enable-debug-command": "yes" });
  let nowMs = test.nowMs;
  Object.defineProperty(test, "nowMs", {
    get() {
      // A script that runs looks at the clock when it has taken many steps.
      test.server?.scripting.kill(true);
      test.server?.scripting.kill(false);
      return nowMs;
    },
    set: (value: number) => nowMs = value,
  });
  return test;
}

scriptTest(
  "a script that fails leaves no trace, whatever it has done",
  async (inTier) => {
    const random = new SeededRandom(testSeed());
    const test = await start(inTier);
    const { server } = test;
    const client = new DirectClient(test);
    const { x } = server.core;
    const listener = new DirectClient(test);
    server.config.assign("notify-keyspace-events", ["AKE"]);
    listener.run("PSUBSCRIBE", "*");
    assert.match(client.run("FUNCTION", "LOAD", LIBRARY), /rollback/);
    const digest = () => client.run("DEBUG", "DIGEST");
    let kept = 0;
    /** What the data are, if that is known. */
    let before: string | undefined;
    for (let i = 0; i < 300; i++) client.run(...randomCommand(random));
    for (let i = 0; i < SCRIPTS; i++) {
      if (before === undefined || random.chance(0.2)) {
        // Now and then some keys are past their time when the script meets them.
        if (random.chance(0.2)) test.nowMs += random.integer(0, 100_000);
        server.turns.tick();
        client.run(...randomCommand(random));
        client.run("SELECT", "0");
        before = undefined;
      }
      const inDetail = i % DETAILS_EVERY === 0 ? details(client) : undefined;
      if (inDetail !== undefined) before = undefined;
      test.takeBatches();
      listener.takeMessages();
      before ??= digest();
      const dirty = x.dirtyCount();
      const commands = Array.from(
        { length: random.integer(1, 12) },
        () => randomCommand(random),
      );
      const ending = random.pick(ENDINGS);
      const reply = client.run(
        ...(random.chance(0.3) ? ["FCALL", "run"] : ["EVAL", SCRIPT]),
        ...["0", ending],
        ...commands.flatMap((words) => [String(words.length), ...words]),
      );
      const what = () =>
        `seed ${random.seed}, script ${i}, ${ending}:\n${
          commands.map((words) => words.join(" ")).join("\n")
        }`;
      if (ending === "none") {
        const [batch, ...others] = test.takeBatches();
        assert.equal(others.length, 0, what());
        const after = digest();
        if (after !== before && batch.isTransaction) kept++;
        before = after;
        continue;
      }
      assert.ok(reply.startsWith("-"), what());
      assert.equal(digest(), before, what());
      assert.equal(x.dirtyCount(), dirty, what());
      assert.deepEqual(test.takeBatches(), [], what());
      assert.equal(listener.takeMessages(), "", what());
      if (inDetail !== undefined) {
        assert.deepEqual(details(client), inDetail, what());
        assert.equal(x.databasesCheck(), 0, what());
        assert.equal(x.valuesCheck(), 0, what());
      }
    }
    assert.ok(kept > SCRIPTS / 20, `only ${kept} scripts changed anything`);
  },
);
