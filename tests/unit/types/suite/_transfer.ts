/** Sends the keys of one node to another, as the backup and follow tools do. */

import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { writingCommands } from "../../../../src/tools/follow/mod.ts";
import { startCodec } from "../../../_support/rdb_codec.ts";
import { save } from "./_snapshots.ts";

const codec = await startCodec();
export const NOTHING_WHOLE = {
  wholeBytesMax: 0,
  payloadBytesMax: 0,
  takesChunks: true,
  takesRelay: true,
};

export async function transfer(source, target, random, intake = NOTHING_WHOLE) {
  const reader = await codec.openSnapshot(intake);
  const bytes = toBytes(save(source, "rdb", () => {}));
  target.run("FLUSHALL");
  for (let at = 0; at < bytes.length;) {
    reader.add(
      bytes.subarray(at, at += random.integer(1, random.pick([9, 999]))),
    );
    for (let key; (key = reader.next()) !== undefined;) {
      assert.equal(key.payload === undefined, intake === NOTHING_WHOLE);
      for (const command of writingCommands(key, true)) {
        target.run(
          ...command.map((part) =>
            typeof part === "string" ? part : fromBytes(part)
          ),
        );
      }
    }
  }
  assert(reader.isOver);
}
