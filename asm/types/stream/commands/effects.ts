/**
 * Effects of reading and claiming in a group, as Redis propagates them. The
 * commands that call these suppress their own effect.
 */
import { writeI64 } from "../../../base/number";
import {
  effectArgument,
  effectBegin,
  effectEnd,
  effectsRecording,
} from "../../../keyspace/effects_log";
import { argLength, argPtr } from "../../../resp/frame";
import { departureAt, departuresCount } from "../departures";
import {
  CONSUMER_ACTIVE,
  GROUP_LAST,
  GROUP_READ,
  PENDING_DELIVERIES,
  PENDING_TIME,
} from "../layout";
import { nameLength, namePtr } from "../groups";
import { idWrite } from "./ids";
import { pendingConsumer } from "../pending";

const TEXT: u32 = <u32>memory.data(48, 16);

/** A literal, ASCII only: static data of the module, nothing is allocated. */
function word(text: string): void {
  const length = <u32>text.length;
  const source = <u32>changetype<usize>(text);
  for (let i: u32 = 0; i < length; i++) {
    store<u8>(TEXT + i, load<u8>(source + (i << 1)));
  }
  effectArgument(TEXT, length);
}

function integer(value: i64): void {
  effectArgument(TEXT, writeI64(TEXT, value));
}

function argument(index: u32): void {
  effectArgument(argPtr(index), argLength(index));
}

function id(at: u32): void {
  effectArgument(TEXT, idWrite(TEXT, load<u64>(at), load<u64>(at, 8)));
}

let groupDb: u32 = 0;
let keyIndex: u32 = 0;
let groupIndex: u32 = 0;

/** Says which group the following effects are about: its database, and the arguments with its key and name. */
export function effectsAbout(db: u32, keyArgument: u32, groupArgument: u32): void {
  groupDb = db;
  keyIndex = keyArgument;
  groupIndex = groupArgument;
}

function keyAndGroup(): void {
  argument(keyIndex);
  argument(groupIndex);
}

/** An entry that has no consumer is not pending any more: XACK. */
export function effectAck(pending: u32): void {
  if (!effectsRecording()) return;
  effectBegin(groupDb, 4);
  word("XACK");
  keyAndGroup();
  id(pending);
  effectEnd();
}

/**
 * The entry is pending as it is now: XCLAIM, by a consumer without a name if it has
 * none. `idArgument` is the argument that holds its ID as the client wrote it, 0 if
 * none does.
 */
export function effectClaim(group: u32, pending: u32, idArgument: u32): void {
  if (!effectsRecording()) return;
  const consumer = pendingConsumer(pending);
  effectBegin(groupDb, 14);
  word("XCLAIM");
  keyAndGroup();
  if (consumer == 0) effectArgument(0, 0);
  else effectArgument(namePtr(consumer), nameLength(consumer));
  word("0");
  if (idArgument != 0) argument(idArgument);
  else id(pending);
  word("TIME");
  integer(load<i64>(pending, PENDING_TIME));
  word("RETRYCOUNT");
  integer(load<i64>(pending, PENDING_DELIVERIES));
  word("FORCE");
  word("JUSTID");
  word("LASTID");
  id(group + GROUP_LAST);
  effectEnd();
}

/**
 * When the consumer was given something last, where other effects do not tell: XCLAIM
 * of 0-0, which is no entry's ID. To Redis it changes nothing.
 */
export function effectActive(consumer: u32): void {
  if (!effectsRecording()) return;
  effectBegin(groupDb, 9);
  word("XCLAIM");
  keyAndGroup();
  effectArgument(namePtr(consumer), nameLength(consumer));
  word("0");
  word("0-0");
  word("TIME");
  integer(load<i64>(consumer, CONSUMER_ACTIVE));
  word("JUSTID");
  effectEnd();
}

/** The group has read as far as it has now: XGROUP SETID. */
export function effectGroupId(group: u32): void {
  if (!effectsRecording()) return;
  effectBegin(groupDb, 7);
  word("XGROUP");
  word("SETID");
  keyAndGroup();
  id(group + GROUP_LAST);
  word("ENTRIESREAD");
  integer(load<i64>(group, GROUP_READ));
  effectEnd();
}

/** A consumer is new that nothing is pending for: XGROUP CREATECONSUMER. */
export function effectConsumer(consumer: u32): void {
  if (!effectsRecording()) return;
  effectBegin(groupDb, 5);
  word("XGROUP");
  word("CREATECONSUMER");
  keyAndGroup();
  effectArgument(namePtr(consumer), nameLength(consumer));
  effectEnd();
}

/** XDEL and XACK of all that has been noted since `departuresBegin`. */
export function effectDepartures(db: u32, keyArgument: u32): void {
  if (!effectsRecording()) return;
  const count = departuresCount();
  for (let i: u32 = 0; i < count; i++) {
    const note = departureAt(i);
    const group = load<u32>(note);
    effectBegin(db, group == 0 ? 3 : 4);
    word(group == 0 ? "XDEL" : "XACK");
    argument(keyArgument);
    if (group != 0) effectArgument(namePtr(group), nameLength(group));
    id(note + 4);
    effectEnd();
  }
}
