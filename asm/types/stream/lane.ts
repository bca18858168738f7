/** Kernels of the fast lane for streams. */
import { memoryNearLimit } from "../../base/memory";
import { parsedI64, parseI64 } from "../../base/number";
import { entryIsPaged } from "../../keyspace/entry";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsRecording,
} from "../../keyspace/effects_log";
import { countLookup } from "../../keyspace/keyspace";
import { entryChanged, touched } from "../../keyspace/touched";
import { argLength, argPtr, frameArgc, frameBase } from "../../resp/frame";
import { replyInteger } from "../../resp/reply";
import { idLast } from "../../structures/id_tree";
import { streamOf } from "./layout";
import { nodeCount, nodeIsFull, nodeListpack, pairsBytes, trimLimit } from "./node";
import { nodeFirst } from "./nodes";
import { REFERENCES_KEEP } from "./references";
import { lengthOf } from "./stream";
import { streamTrim, trimmed } from "./trim";
import {
  areShort,
  effectNumber,
  ELEMENTS_MAX,
  findToRead,
  hasMemory,
  KEY_ABSENT,
  KEY_OTHER,
  laneDb,
  peekOf,
  propagate,
  touchFound,
} from "../../commands/lane_common";
import { argWord, isSign, WORD_MAXLEN } from "../../commands/lane_words";
import { addKeepingKernel, addReadingKernel } from "../../commands/kernels";
import { streamAck, streamGroupFind } from "./commands/groups";
import { streamIdReply, streamIdText } from "./commands/ids";
import { ID_AUTOMATIC, streamAdd, streamIdsValid } from "./commands/write";
import { TYPE_STREAM } from "./tag";

const ID_TEXT: u32 = <u32>memory.data(48);
const EQUALS: u32 = <u32>memory.data<u8>([0x3d]);

/** Whether the trimming that `readMaxlen` read is approximate, and the argument behind it. */
let isApproximate: bool = false;
let afterMaxlen: u32 = 0;

/** Length that the arguments from 2 on give as `MAXLEN [~] length`; 0 if they do not, or it is that. */
function readMaxlen(): i64 {
  if (frameArgc < 4 || argWord(2) != WORD_MAXLEN) return 0;
  isApproximate = frameArgc > 4 && isSign(3, 0x7e);
  afterMaxlen = isApproximate ? 5 : 4;
  return parseI64(argPtr(afterMaxlen - 1), argLength(afterMaxlen - 1)) ? max<i64>(parsedI64(), 0) : 0;
}

/** Whether a trimming is the handler's: an exact one has no limit of its own, and changes pages. */
function isTrimLong(entry: u32, lengthMax: i64): bool {
  if (isApproximate || entry == KEY_ABSENT) return false;
  return entryIsPaged(entry) || <i64>lengthOf(streamOf(entry)) - lengthMax > <i64>ELEMENTS_MAX;
}

/** Removes old entries as long as so many stay. Memory cannot run out here. */
function trim(stream: u32, lengthMax: i64): void {
  streamTrim(
    stream,
    true,
    <u64>lengthMax,
    0,
    0,
    isApproximate,
    isApproximate ? trimLimit() : 0,
    REFERENCES_KEEP,
  );
}

/** Whether XADD changes no page of a paged stream. Otherwise the handler runs, under an undo log. */
function changesNoPage(stream: u32, first: u32, fields: u32, lengthMax: i64): bool {
  const last = idLast(stream);
  const bytes = <u32>pairsBytes(frameBase + (first << 3), fields);
  if (last == 0 || nodeIsFull(nodeListpack(last), bytes)) return false;
  const excess = <i64>lengthOf(stream) + 1 - lengthMax;
  return lengthMax == 0 || excess <= 0 || excess < nodeCount(nodeListpack(nodeFirst(stream)));
}

/** XADD with an ID of the server's choice, without options or with `MAXLEN`. */
function laneXadd(): bool {
  if (frameArgc < 5) return false;
  const lengthMax = readMaxlen();
  const idIndex: u32 = lengthMax != 0 ? afterMaxlen : 2;
  if (idIndex >= frameArgc || !isSign(idIndex, 0x2a)) return false;
  const fields = (frameArgc - idIndex - 1) >> 1;
  if (fields == 0 || (frameArgc - idIndex & 1) == 0) return false;
  if (!hasMemory() || !areShort()) return false;
  const old = peekOf(TYPE_STREAM);
  if (old == KEY_OTHER || lengthMax != 0 && isTrimLong(old, lengthMax)) return false;
  const isPaged = old != KEY_ABSENT && entryIsPaged(old);
  if (isPaged && !changesNoPage(streamOf(old), idIndex + 1, fields, lengthMax)) return false;
  const key = argPtr(1);
  const added = streamAdd(
    laneDb,
    key,
    argLength(1),
    old,
    idIndex + 1,
    fields,
    ID_AUTOMATIC,
  );
  if (added != 1) return false;
  touchFound(old);
  // A new stream has no node to spare.
  if (lengthMax != 0 && old != KEY_ABSENT && !isPaged) trim(streamOf(old), lengthMax);
  if (effectsRecording()) {
    recordXadd(idIndex, old == KEY_ABSENT ? 1 : lengthOf(streamOf(old)));
  }
  streamIdReply();
  return true;
}

/**
 * The effect of XADD names the ID that was chosen, and the length instead of one that
 * is approximate.
 */
function recordXadd(idIndex: u32, length: u64): void {
  effectBegin(laneDb, frameArgc);
  for (let i: u32 = 0; i < frameArgc; i++) {
    if (i == idIndex) effectArgument(ID_TEXT, streamIdText(ID_TEXT));
    else if (idIndex == 5 && i == 3) effectArgument(EQUALS, 1);
    else if (idIndex == 5 && i == 4) effectNumber(length);
    else effectArgument(argPtr(i), argLength(i));
  }
  effectEnd();
}

/** XTRIM with `MAXLEN`. */
function laneXtrim(): bool {
  if (memoryNearLimit()) return false;
  const lengthMax = readMaxlen();
  if (lengthMax == 0 || frameArgc != afterMaxlen) return false;
  const entry = peekOf(TYPE_STREAM);
  if (entry == KEY_OTHER || isTrimLong(entry, lengthMax)) return false;
  if (entry == KEY_ABSENT) {
    replyInteger(0);
    return true;
  }
  if (entryIsPaged(entry)) return false;
  touchFound(entry);
  const stream = streamOf(entry);
  trim(stream, lengthMax);
  if (trimmed != 0) {
    touched(laneDb, entry, <u32>trimmed);
    if (!isApproximate) propagate();
    else if (effectsRecording()) recordXtrim(lengthOf(stream));
  }
  replyInteger(<i64>trimmed);
  return true;
}

/** The effect of XTRIM names the length that is left. */
function recordXtrim(length: u64): void {
  effectBegin(laneDb, frameArgc);
  for (let i: u32 = 0; i < 3; i++) effectArgument(argPtr(i), argLength(i));
  effectArgument(EQUALS, 1);
  effectNumber(length);
  effectEnd();
}

function laneXlen(): bool {
  if (frameArgc != 2) return false;
  const entry = findToRead(TYPE_STREAM);
  if (entry == KEY_OTHER) return false;
  replyInteger(entry == KEY_ABSENT ? 0 : <i64>lengthOf(streamOf(entry)));
  return true;
}

/** XACK of a group that exists. */
function laneXack(): bool {
  if (frameArgc < 4 || frameArgc > ELEMENTS_MAX || memoryNearLimit()) return false;
  const entry = peekOf(TYPE_STREAM);
  if (entry <= KEY_OTHER || entryIsPaged(entry)) return false;
  const group = streamGroupFind(streamOf(entry), 2);
  if (group == 0 || streamIdsValid(3, frameArgc - 1) != frameArgc - 3) return false;
  touchFound(entry);
  countLookup(true);
  entryChanged(laneDb, entry);
  // Memory cannot run out here.
  const acknowledged = <i64>streamAck(group, frameArgc);
  if (acknowledged != 0) propagate();
  replyInteger(acknowledged);
  return true;
}

export function addStreamKernels(): void {
  addKeepingKernel("xadd", laneXadd);
  addKeepingKernel("xtrim", laneXtrim);
  addKeepingKernel("xack", laneXack);
  addReadingKernel("xlen", laneXlen);
}
