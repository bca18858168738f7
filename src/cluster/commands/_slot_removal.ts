/** Removes the keys of slots as a log or a master says, also on a server outside a cluster. */

import { keySlot } from "../../base/key_slot.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Call } from "../../framework/call.ts";

const SCAN_COUNT = 1024;
/** Results of `deleteKey`. While a stream is replayed, no key counts as expired. */
const DELETED = 1;
const OUT_OF_MEMORY = -2;

/** Removes them from all databases. They are propagated as deletions, without keyspace events. */
export function removeSlotKeys(call: Call, slots: ReadonlySet<number>): void {
  const { keyspace } = call;
  call.suppressEffect();
  if (keyspace.slots !== undefined) {
    keyspace.slots.remove([...slots]).step(() => false, true);
    return;
  }
  for (let db = 0; db < keyspace.databases; db++) {
    if (keyspace.size(db) === 0) continue;
    for (const name of namesOf(call, db, slots)) remove(call, db, name);
  }
}

/** Outside a cluster keys are not indexed by slot, so all of them are visited. */
function namesOf(
  { core, services: { engine }, x }: Call,
  db: number,
  slots: ReadonlySet<number>,
): Uint8Array[] {
  const names: Uint8Array[] = [];
  let cursor = 0;
  do {
    cursor = x.scanRun(db, cursor, SCAN_COUNT, 0);
    if (x.emittedWasLost() !== 0) throw new OutOfMemory();
    for (let index = 0; index < x.emittedTotal(); index++) {
      const entry = x.emittedAt(index);
      const ptr = x.entryKey(entry);
      const length = x.entryKeyLength(entry);
      if (slots.has(x.keySlot(ptr, length))) {
        names.push(core.bytes(ptr, length));
      }
    }
  } while (cursor !== 0);
  engine.stored.eachCold(db, undefined, (name) => {
    if (slots.has(keySlot(name))) names.push(name.slice());
  });
  return names;
}

function remove(
  { core, keyspace, x }: Call,
  db: number,
  name: Uint8Array,
): void {
  const ptr = keyspace.need(core.putBytes(name));
  const result = x.deleteKey(db, ptr, name.length);
  if (result === OUT_OF_MEMORY) throw new OutOfMemory();
  if (result === DELETED) keyspace.effects.emitForAll(db, ["UNLINK", name]);
}
