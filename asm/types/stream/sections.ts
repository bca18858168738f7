/**
 * Writing the groups of a stream in pieces. A group has a section for each consumer, and two
 * more. A section ends a piece by returning the place of a pending entry, and goes on from there.
 */
import { groupsOf, listAt, listCount } from "./groups";
import { GROUP_CONSUMERS } from "./layout";

export const SECTIONS_BESIDE_CONSUMERS: u32 = 2;

/** The sections and entries that the piece may still take. */
let room: u64 = 0;

/** Makes room for a pending entry; false if the piece is full. */
export function sectionTakes(): bool {
  if (room == 0) return false;
  room--;
  return true;
}

/**
 * Writes about `most` sections and entries from a part and a place on (rewrite/progress.ts), and
 * returns the next ones, or 0 at the end. The parts of sections begin at `firstPart`, above 0.
 */
export function sectionsWrite(
  stream: u32,
  firstPart: u32,
  from: u64,
  most: u64,
  write: (group: u32, section: u32, place: u32) => u32,
): u64 {
  const groups = groupsOf(stream);
  let part = <u32>(from >> 32);
  let place = <u32>from;
  room = most;
  for (let i: u32 = 0; i < listCount(groups); i++) {
    const group = listAt(groups, i);
    const end = firstPart + listCount(load<u32>(group, GROUP_CONSUMERS)) + SECTIONS_BESIDE_CONSUMERS;
    for (; part < end; part++) {
      if (!sectionTakes() || (place = write(group, part - firstPart, place)) != 0) return <u64>part << 32 | place;
    }
    firstPart = end;
  }
  return 0;
}
