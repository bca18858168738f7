/** Kernels of the fast lane for sets. */
import { memoryNearLimit } from "../../base/memory";
import { countLookup, deleteEntry } from "../../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../../resp/frame";
import { replyBulk, replyInteger, replyNull } from "../../resp/reply";
import { setHasReply, setMembersReply } from "./commands/sets";
import { viewLength, viewPtr } from "./member";
import { recordRemoval, setRandom } from "./random";
import {
  setAddArguments,
  setCard,
  setHas,
  setRemove,
  setRemoveArguments,
} from "./set";
import {
  areShort,
  ELEMENTS_MAX,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekLive,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { TYPE_SET } from "./tag";
import { entryIsPaged } from "../../keyspace/entry";
import { fieldExpiresWhen } from "../../keyspace/field_expires";

export function laneSadd(): bool {
  if (frameArgc < 3 || frameArgc > ELEMENTS_MAX || !hasMemory() || !areShort()) return false;
  const entry = peekLive(TYPE_SET);
  if (entry == KEY_OTHER) return false;
  // The page of a later member may be unreadable, so the handler's undo log is needed.
  if (frameArgc != 3 && entry != KEY_ABSENT && entryIsPaged(entry)) return false;
  touchFound(entry);
  const added = setAddArguments(laneDb, entry, argPtr(1), argLength(1), 2);
  if (added < 0) return false;
  if (added != 0) propagate();
  replyInteger(added);
  return true;
}

export function laneSrem(): bool {
  if (frameArgc < 3 || memoryNearLimit()) return false;
  const entry = peekLive(TYPE_SET);
  if (entry == KEY_OTHER) return false;
  // The page of a later member may be unreadable, so the handler's undo log is needed.
  if (frameArgc != 3 && entry != KEY_ABSENT && entryIsPaged(entry)) return false;
  touchFound(entry);
  // Memory cannot run out here.
  const removed = entry == KEY_ABSENT
    ? 0
    : setRemoveArguments(laneDb, entry, 2);
  if (removed != 0) {
    propagate();
    if (setCard(entry) == 0) deleteEntry(laneDb, entry);
  }
  replyInteger(removed);
  return true;
}

export function laneScard(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_SET);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>setCard(entry));
  return true;
}

export function laneSismember(): bool {
  if (frameArgc != 3) return false;
  const entry = findToRead(TYPE_SET);
  if (entry == KEY_OTHER) return false;
  const has = entry != KEY_ABSENT && setHas(entry, argPtr(2), argLength(2));
  replyInteger(has ? 1 : 0);
  return true;
}

export function laneSmismember(): bool {
  if (frameArgc < 3 || frameArgc > ELEMENTS_MAX) return false;
  const entry = peekOf(TYPE_SET);
  if (entry == KEY_ABSENT || entry == KEY_OTHER || entryIsPaged(entry)) return false;
  touchFound(entry);
  countLookup(true);
  setHasReply(entry, 2);
  return true;
}

export function laneSmembers(): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = peekOf(TYPE_SET);
  if (entry == KEY_ABSENT || entry == KEY_OTHER || entryIsPaged(entry)) return false;
  if (setCard(entry) > ELEMENTS_MAX) return false;
  touchFound(entry);
  countLookup(true);
  setMembersReply(entry, false);
  return true;
}

/** SRANDMEMBER of one member. */
export function laneSrandmember(): bool {
  if (frameArgc != 2) return false;
  const entry = peekLive(TYPE_SET);
  if (entry == KEY_ABSENT || entry == KEY_OTHER || entryIsPaged(entry)) return false;
  touchFound(entry);
  countLookup(true);
  setRandom(entry);
  replyBulk(viewPtr, viewLength);
  return true;
}

/** SPOP of one member. */
export function laneSpop(): bool {
  if (frameArgc != 2 || memoryNearLimit()) return false;
  const entry = peekLive(TYPE_SET);
  if (entry == KEY_OTHER) return false;
  if (entry == KEY_ABSENT) {
    replyNull();
    return true;
  }
  // The pages of the expiries would be read after the effect has been recorded.
  if (entryIsPaged(entry) && fieldExpiresWhen(entry) != 0) return false;
  touchFound(entry);
  setRandom(entry);
  replyBulk(viewPtr, viewLength);
  recordRemoval(laneDb, entry);
  setRemove(laneDb, entry, viewPtr, viewLength);
  if (setCard(entry) == 0) deleteEntry(laneDb, entry);
  return true;
}
