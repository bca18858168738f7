import { strict as assert } from "node:assert";
import {
  CommandKinds,
  expiryMsOf,
  isAbsolute,
  keyUses,
} from "../../../../../../src/tools/follow/cluster/source/command_kinds.ts";
import {
  databaseOf,
  nameOf,
} from "../../../../../../src/tools/follow/cluster/shard/key_id.ts";
import { fromBytes } from "../../../../../../src/base/byte_string.ts";
import { commandOf } from "../_commands.ts";

const kinds = new CommandKinds(
  new Map([
    ["later.set", { firstKey: 1, lastKey: 1, keyStep: 1 }],
    ["later.mset", { firstKey: 0, lastKey: 0, keyStep: 0 }],
  ]),
);

/** `a b` for keys that are read, `a! 3:b!` for those that are written, with databases. */
function usesOf(text: string, db = 0): string | undefined {
  const command = commandOf(text);
  return keyUses(command, kinds.of(command), db)?.map(({ id, isWritten }) => {
    const number = databaseOf(id);
    const prefix = number === 0 ? "" : `${number}:`;
    return `${prefix}${fromBytes(nameOf(id))}${isWritten ? "!" : ""}`;
  }).join(" ");
}

Deno.test("keys that a command reads are told from those that it writes", () => {
  const cases = {
    "SET k v": "k!",
    "del a b c": "a! b! c!",
    "MSET a 1 b 2": "a! b!",
    "MSETEX 2 a 1 b 2 NX": "a! b!",
    "SUNIONSTORE to a b": "to! a b",
    "RENAME a b": "a! b!",
    "LMOVE a b LEFT RIGHT": "a! b!",
    "XGROUP CREATE x g $": "x!",
    "ZUNIONSTORE to 2 a b WEIGHTS 1 2": "to! a b",
    "SORT a BY nosort STORE b": "a b!",
    "RESTORE-ASKING k 0 payload ABSTTL": "k!",
    "PFCOUNT k": "k!",
    "COPY a b": "a b!",
  };
  for (const [text, uses] of Object.entries(cases)) {
    assert.equal(usesOf(text), uses, text);
  }
});

Deno.test("keys of other databases are other keys", () => {
  assert.equal(usesOf("SET k v", 3), "3:k!");
  assert.equal(usesOf("MOVE k 2", 3), "3:k! 2:k!");
  assert.equal(usesOf("COPY a b DB 5", 3), "3:a 5:b!");
});

Deno.test("of newer commands the master says where their keys are", () => {
  assert.equal(kinds.of(commandOf("LATER.SET k v")).role, "foreign");
  assert.equal(usesOf("LATER.SET k v"), "k!");
  assert.equal(usesOf("LATER.MSET 1 k v"), undefined);
  assert.equal(usesOf("NEVERHEARDOF k"), undefined);
});

Deno.test("a command tells when its key expires", () => {
  const expiryOf = (text: string) => {
    const command = commandOf(text);
    return expiryMsOf(command, kinds.of(command));
  };
  assert.equal(expiryOf("SET k v PXAT 1700000000000"), 1700000000000);
  assert.equal(expiryOf("SET PXAT 1 KEEPTTL"), undefined);
  assert.equal(expiryOf("MSETEX 2 a pxat 1 b XX PXAT 17"), 17);
  assert.equal(expiryOf("MSETEX 1 k v KEEPTTL"), undefined);
  assert.equal(expiryOf("PEXPIREAT k 17"), 17);
  assert.equal(expiryOf("RESTORE k 0 payload REPLACE"), undefined);
  assert.equal(expiryOf("HPEXPIREAT k 18 FIELDS 1 f"), 18);
  assert.equal(expiryOf("HSETEX k FNX PXAT 19 FIELDS 1 f v"), 19);
  assert.equal(expiryOf("SADDEX k MEMBERS 2 PXAT 19"), undefined);
  assert.equal(expiryOf("SPEXPIREAT k 20 MEMBERS 1 m"), 20);
  assert.equal(expiryOf("PERSIST k"), undefined);
});

Deno.test("some commands leave a key the same whatever it was", () => {
  const check = (text: string) => {
    const command = commandOf(text);
    return isAbsolute(command, kinds.of(command));
  };
  const absolute = ["SET k v", "DEL a b", "unlink k"];
  const others = ["SET k v KEEPTTL", "APPEND k v", "SADD k v", "INCR k"];
  for (const text of absolute) assert.equal(check(text), true, text);
  for (const text of others) assert.equal(check(text), false, text);
});
