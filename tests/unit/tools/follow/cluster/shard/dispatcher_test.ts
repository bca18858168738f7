import { strict as assert } from "node:assert";
import { toBytes } from "../../../../../../src/base/byte_string.ts";
import { keySlot } from "../../../../../../src/base/key_slot.ts";
import { CommandKinds } from "../../../../../../src/tools/follow/cluster/source/command_kinds.ts";
import { Dispatcher } from "../../../../../../src/tools/follow/cluster/shard/dispatcher.ts";
import { Doubts } from "../../../../../../src/tools/follow/cluster/shard/doubts.ts";
import { commandOf } from "../_commands.ts";

const NOW_MS = 1_700_000_000_000;

/** A dispatcher whose target notes what it is sent, a line for what comes together. */
function start() {
  const sent: string[] = [];
  const heard: string[] = [];
  const doubts = new Doubts();
  doubts.own(new Set(Array.from({ length: 16384 }, (_, slot) => slot)));
  doubts.restart(false);
  const world = { isReachable: true, offset: 100 };
  const dispatcher = new Dispatcher({
    kinds: new CommandKinds(new Map()),
    doubts,
    writes: {
      send: (_slot, db, commands) => {
        if (!world.isReachable) return false;
        const texts = commands.map((command) =>
          Array.from({ length: command.length }, (_, i) => command.text(i))
            .join(" ")
        );
        sent.push(`${db === 0 ? "" : `${db}: `}${texts.join("; ")}`);
        return true;
      },
    },
    clock: { monotonicMs: () => 0, nowMs: () => NOW_MS },
    onEverything: () => heard.push("everything"),
    onFunctions: () => heard.push("functions"),
    onDefinition: (words) => heard.push(words.join(" ")),
    onMigration: () => heard.push("migration"),
    onQuestion: () => heard.push("question"),
  });
  const take = (...texts: readonly string[]) => {
    for (const text of texts) dispatcher.take(commandOf(text), ++world.offset);
  };
  /** Names of the keys that are due to be copied at a time. */
  const due = (nowMs = 0) => {
    const names: string[] = [];
    for (
      let key = doubts.take(nowMs);
      key !== undefined;
      key = doubts.take(nowMs)
    ) names.push(key.id);
    return names;
  };
  return { dispatcher, doubts, sent, heard, world, take, due };
}

const slotOf = (name: string) => keySlot(toBytes(name));

Deno.test("commands go on as they are, in the database that was selected", () => {
  const { take, sent, heard } = start();
  take("SELECT 0", "SET a 1", "PING", "SELECT 3", "INCR a", "PUBLISH c m");
  take("REPLCONF GETACK *", "FUNCTION FLUSH", "FLUSHALL");
  assert.deepEqual(sent, ["SET a 1", "3: INCR a"]);
  assert.deepEqual(heard, ["question", "functions", "everything"]);
  take("_FT._CREATEIFNX i SCHEMA t TEXT");
  assert.equal(heard.at(-1), "_FT._CREATEIFNX i SCHEMA t TEXT");
});

Deno.test("a transaction is sent when it has ended, by slots", () => {
  const { dispatcher, take, sent } = start();
  take("MULTI", "INCR {a}1", "INCR {a}2", "INCR b");
  assert.deepEqual(sent, []);
  assert.equal(dispatcher.isHolding, true);
  take("EXEC");
  assert.deepEqual(sent, ["INCR {a}1; INCR {a}2", "INCR b"]);
  assert.equal(dispatcher.isHolding, false);
});

Deno.test("a transaction that a copy contains is left out, though it began before", () => {
  const { doubts, take, sent, due, world } = start();
  take("MULTI", "INCR {a}1", "INCR {a}2");
  doubts.addKey(slotOf("a"), "{a}1");
  assert.deepEqual(due(), ["{a}1"]);
  // What is read of a key contains all of a transaction, or nothing.
  doubts.settle({ slot: slotOf("a"), id: "{a}1" }, world.offset + 1);
  take("EXEC", "INCR {a}1");
  assert.deepEqual(sent, ["INCR {a}2", "INCR {a}1"]);
});

Deno.test("a transaction that is cut off leaves nothing behind", () => {
  const { dispatcher, take, sent } = start();
  take("SELECT 1", "MULTI", "SELECT 2", "INCR a");
  dispatcher.reconnect(true);
  take("INCR b");
  assert.deepEqual(sent, ["1: INCR b"]);
});

Deno.test("a key that is about to expire is copied when its time has come", () => {
  const { take, sent, due } = start();
  take(`SET late v PXAT ${NOW_MS - 5000}`, `PEXPIREAT soon ${NOW_MS + 500}`);
  take(`SET far v PXAT ${NOW_MS + 60_000}`, "INCR soon");
  assert.deepEqual(sent, [`SET far v PXAT ${NOW_MS + 60_000}`]);
  assert.deepEqual(due(50), []);
  assert.deepEqual(due(100), ["late"]);
  assert.deepEqual(due(600), ["soon"]);
});

Deno.test("keys are copied whose command no single node can run", () => {
  const { take, sent, due } = start();
  take("MSET a 1 b 2", "RENAME a c");
  assert.deepEqual(sent, []);
  assert.deepEqual(due().sort(), ["a", "b", "c"]);
});

Deno.test("keys are copied whose node cannot be reached", () => {
  const { take, due, world } = start();
  world.isReachable = false;
  take("INCR a", "MULTI", "INCR b", "EXEC");
  assert.deepEqual(due(), ["a", "b"]);
});

Deno.test("a string is copied that AiKv says is a document", () => {
  const { take, sent, due } = start();
  take('SET k {"a":1}', "REPLCONF capa json:k");
  assert.deepEqual(sent, ['SET k {"a":1}']);
  assert.deepEqual(due(), ["k"]);
});

Deno.test("commands for slots of other shards are nobody's business", () => {
  const { doubts, take, sent } = start();
  doubts.own(new Set([slotOf("a")]));
  take("SET a 1", "SET b 1", "DEL b");
  assert.deepEqual(sent, ["SET a 1"]);
});

Deno.test("slots that are trimmed, flushed or imported are copied again, and no others", () => {
  const { take, sent, heard, doubts } = start();
  take(
    "CLUSTER SYNCSLOTS CONF ASM-TASK id:a:b:migrate:completed:1-2",
    "CLUSTER SYNCSLOTS ESTABLISH SOURCE a NAME b SLOTSRANGE 3 4",
    "CLUSTER SETSLOT 5 NODE a",
    "TRIMSLOTS RANGES 2 10 11 13 13",
    "cluster flushslot 20",
    "CLUSTER SYNCSLOTS CONF ASM-TASK id:a:b:import:completed:30-31",
  );
  assert.deepEqual([...doubts.slots()], [10, 11, 13, 20, 30, 31]);
  assert.deepEqual(sent, []);
  assert.deepEqual(heard, Array(6).fill("migration"));
});

Deno.test("an unknown subcommand does not hide the keys of known ones", () => {
  const { take, sent, heard } = start();
  take("XGROUP FOO s g", "XGROUP CREATE s g 0");
  assert.deepEqual([heard, sent], [["everything"], ["XGROUP CREATE s g 0"]]);
});

Deno.test("each sample of a TS.MADD goes to its own slot, unless its key is in doubt", () => {
  const { take, sent, doubts, due } = start();
  doubts.addKey(slotOf("{a}x"), "{a}x");
  take("TS.MADD a 1 2 b 3 4 {a}x 5 6");
  take("MULTI", "TS.MADD a 7 8 a 9 0 b 7 1", "EXEC");
  assert.deepEqual(sent, [
    ...["TS.MADD a 1 2", "TS.MADD b 3 4"],
    ...["TS.MADD a 7 8; TS.MADD a 9 0", "TS.MADD b 7 1"],
  ]);
  assert.deepEqual(due(), ["{a}x"]);
});

Deno.test("a series is copied after a command that would read the target's clock", () => {
  const { take, sent, due } = start();
  take("TS.INCRBY a 1", "TS.DECRBY b 1 TIMESTAMP *");
  take("TS.INCRBY c 1 LABELS timestamp 5", "TS.INCRBY d 1 TIMESTAMP 5");
  assert.deepEqual(sent, ["TS.INCRBY d 1 TIMESTAMP 5"]);
  assert.deepEqual(due(), ["a", "b", "c"]);
});
