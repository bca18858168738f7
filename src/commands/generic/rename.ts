/** Giving a key another name. */

import { breaksLink, typeOfEntry } from "../../types/derived.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";

/** `RENAME` */
export const rename: CommandSpec = {
  name: "rename",
  summary: "Gives a key a new name, replacing any key of that name.",
  since: "1.0.0",
  group: "generic",
  complexity: "O(1)",
  arity: 3,
  flags: ["write"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RW", "access", "delete"), keyAt(2, "OW", "update")],
  arguments: [key("key"), key("newkey", { keySpecIndex: 1 })],
  traits: { copiesBlessing: true },
  handler: renameHandler,
};

/** `RENAMENX` */
export const renamenx: CommandSpec = {
  ...rename,
  name: "renamenx",
  summary: "Gives a key a new name, unless that name is taken.",
  flags: ["write", "fast"],
  history: [["3.2.0", "The two names may be equal."]],
  keys: [keyAt(1, "RW", "access", "delete"), keyAt(2, "OW", "insert")],
  handler: renamenxHandler,
};

/** Gives the key its new name; undefined after an error, false if `nx` forbids it. */
function renameGeneric(call: Call, nx: boolean): boolean | undefined {
  const { x, db } = call;
  const source = call.lookupWrite(1);
  if (source === 0) return call.refuse(errors.NO_SUCH_KEY);
  const newPtr = call.argPtr(2);
  const newLength = call.argLength(2);
  const isSame = call.argLength(1) === newLength &&
    x.bytesEqual(call.argPtr(1), newPtr, newLength) !== 0;
  if (isSame) return !nx;
  const replaced = call.lookupWrite(2);
  if (replaced !== 0 && nx) return false;
  const changesSlot = call.services.cluster !== undefined &&
    x.keySlot(newPtr, newLength) !==
      x.keySlot(call.argPtr(1), call.argLength(1));
  if (changesSlot && breaksLink(call, source)) {
    return call.refuse(
      "CROSSSLOT The key has a compaction rule, so its new name must hash to the same slot",
    );
  }
  const old = call.keyspace.typeOf(replaced);
  const moveInCore = (): number =>
    x.moveEntry(db, source, db, newPtr, newLength);
  const { rename } = typeOfEntry(x, source);
  call.keyspace.need(rename?.(call, source, moveInCore) ?? moveInCore());
  call.notify("new", "new", 2);
  call.notify("generic", "rename_from", 1);
  call.notify("generic", "rename_to", 2);
  call.keyspace.notifyReplaced(old, db, newPtr, newLength);
  return true;
}

function renameHandler(call: Call): void {
  if (renameGeneric(call, false) !== undefined) call.reply.ok();
}

function renamenxHandler(call: Call): void {
  const isDone = renameGeneric(call, true);
  if (isDone !== undefined) call.reply.flag(isDone);
}
