/** The encoding of transaction records. */

import { strict as assert } from "node:assert";
import {
  concatenated,
  fromBytes,
  toBytes,
} from "../../../../src/base/byte_string.ts";
import {
  decodeEntry,
  decodeLedger,
  entryBytes,
  LedgerCorruption,
  type LedgerEntry,
} from "../../../../src/persistence/ledger/record.ts";
import { commandsOf } from "../../../../src/base/resp/commands.ts";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { decided, prepared, resp } from "./_records.ts";

const KEPT: readonly LedgerEntry[] = [
  { kind: "prepared", record: prepared("a", "\r\n\0\xff") },
  { kind: "prepared", record: { ...prepared("b"), slots: "all" } },
  { kind: "prepared", record: { ...prepared("c"), slots: [] } },
  { kind: "decided", record: decided("d") },
];
const ENDS: readonly LedgerEntry[] = [
  { kind: "committed", id: "a" },
  { kind: "aborted", id: "b" },
  { kind: "forgotten", ids: ["d", "e"] },
];

const bytesOf = (entries: readonly LedgerEntry[]): Uint8Array =>
  concatenated(entries.flatMap(entryBytes));

Deno.test("every kind of record is decoded as it was encoded", () => {
  const entries = [...KEPT, ...ENDS];
  assert.deepEqual(commandsOf(bytesOf(entries))!.map(decodeEntry), entries);
  assert.deepEqual(decodeLedger(bytesOf(KEPT)), KEPT);
});

Deno.test("the bytes of a record are frozen", () => {
  const head =
    "$8\r\nREPLCONF\r\n$4\r\ncapa\r\n$8\r\naikv:txn\r\n$4\r\ncapa\r\n";
  const redo = resp("SELECT 0", "SET a v");
  assert.equal(
    fromBytes(bytesOf([{ kind: "prepared", record: prepared("a") }, KEPT[3]])),
    `*7\r\n${head}$22\r\nprepared a 7 16383 7,8\r\n$4\r\ncapa\r\n$50\r\n${redo}\r\n` +
      `*5\r\n${head}$18\r\ndecided d 0 7,9000\r\n`,
  );
});

Deno.test("invalid records are refused", () => {
  const redo = resp("SELECT 0");
  for (
    const words of [
      [],
      ["committed"],
      ["committed a b"],
      ["committed \xe4"],
      [`aborted ${"x".repeat(129)}`],
      ["forgotten"],
      ["forgotten a  b"],
      ["unknown a"],
      ["decided a 16384 1"],
      ["decided a 01 1"],
      ["decided a 1 1,,2"],
      ["decided a 1 all"],
      ["decided a 1 2", redo],
      ["prepared a 1 2 3"],
      ["prepared a 1 2 3", ""],
      ["prepared a 1 2 3", "eof"],
      ["prepared a 1 2 3", resp("SET a b")],
      ["prepared a 1 2 3", redo.slice(0, -1)],
      ["prepared a 1 2 3", `${redo}*0\r\n`],
    ]
  ) {
    const command = ["aikv:txn", ...words].flatMap((word) => ["capa", word]);
    assert.throws(
      () => decodeEntry(["REPLCONF", ...command].map(toBytes)),
      LedgerCorruption,
      JSON.stringify(words),
    );
  }
  assert.throws(() => decodeLedger(bytesOf(ENDS)), LedgerCorruption);
});

Deno.test("a mutated ledger is refused, or encodes to the same bytes", () => {
  const random = new SeededRandom(testSeed());
  const original = [...bytesOf(KEPT)];
  const likely = [...toBytes("0123456789*$\r\n ,-")];
  let refusals = 0;
  for (let round = 0; round < 20_000; round++) {
    const bytes = [...original];
    for (let edits = random.integer(1, 3); edits > 0; edits--) {
      const byte = random.chance(0.7)
        ? random.pick(likely)
        : random.integer(0, 255);
      const added = random.chance(0.8) ? [byte] : [];
      const removed = random.pick([0, 1, 1, 1, 1, 40, 1000]);
      bytes.splice(random.integer(0, bytes.length), removed, ...added);
    }
    const mutated = Uint8Array.from(bytes);
    try {
      assert.deepEqual(bytesOf(decodeLedger(mutated)), mutated);
    } catch (error) {
      if (!(error instanceof LedgerCorruption)) throw error;
      refusals++;
    }
  }
  assert(refusals > 0 && refusals < 20_000);
});
