/**
 * Producers of a stream as commands: XCFGSET says how long and how many additions are
 * known, XIDMPRECORD tells one. Redis has no command for the figures: it ignores that
 * XCFGSET, and counts the additions that it is told.
 */
import { nowMs } from "../../keyspace/clock";
import { nameLength, namePtr } from "./groups";
import { idFirst, idNext } from "../../structures/id_tree";
import {
  ADDITION_PRODUCER,
  iidLength,
  iidPtr,
  isForgotten,
  keptMost,
  keptSeconds,
  PRODUCERS_ADDED,
  PRODUCERS_ADDITIONS,
  PRODUCERS_DUPLICATES,
  producersOf,
} from "./producers";
import { bulk, bulkId, bulkInteger, bulkKey, bulkWord, command } from "../../rewrite/out";
import { PIECE } from "../../rewrite/progress";

/**
 * Writes additions from `place` on, 0 for the first: the one that is next, 0 when all
 * are written.
 */
export function writeProducers(entry: u32, stream: u32, place: u32): u32 {
  const producers = producersOf(stream);
  const tree = producers + PRODUCERS_ADDITIONS;
  if (place == 0) {
    writeSettings(entry, "IDMP-DURATION", keptSeconds(stream), "IDMP-MAXSIZE", keptMost(stream));
    place = idFirst(tree);
  }
  for (let i: u32 = 0; i < PIECE && place != 0; i++, place = idNext(tree, place)) {
    if (isForgotten(producers, place, nowMs)) continue;
    const producer = load<u32>(place, ADDITION_PRODUCER);
    command(5);
    bulkWord("XIDMPRECORD");
    bulkKey(entry);
    bulk(namePtr(producer), nameLength(producer));
    bulk(iidPtr(place), iidLength(place));
    bulkId(load<u64>(place), load<u64>(place, 8));
  }
  if (place != 0) return place;
  const added = load<u64>(producers, PRODUCERS_ADDED);
  const duplicates = load<u64>(producers, PRODUCERS_DUPLICATES);
  writeSettings(entry, "IDMP-ADDED", added, "IDMP-DUPLICATES", duplicates);
  return 0;
}

function writeSettings(
  entry: u32,
  first: string,
  firstValue: u64,
  second: string,
  secondValue: u64,
): void {
  command(6);
  bulkWord("XCFGSET");
  bulkKey(entry);
  bulkWord(first);
  bulkInteger(firstValue);
  bulkWord(second);
  bulkInteger(secondValue);
}
