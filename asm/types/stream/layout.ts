/**
 * The parts of a stream. IDs are two u64: milliseconds, then the sequence.
 *
 *   stream, 84 bytes             node, 24 bytes: a listpack of entries
 *   +0  tree of nodes            +0  ID of the master entry
 *   +8  u64 length               +16 u32 listpack
 *   +16 ID last generated        +20 u32 0, or the tree of a view (sealed.ts)
 *   +32 ID of the first entry
 *   +48 ID greatest deleted      pending entry, 40 bytes
 *   +64 u64 entries ever added   +0  ID
 *   +72 u32 list of groups       +16 i64 last delivery, ms of Unix time
 *   +76 u32 producers            +24 u32 consumer, u32 turn
 *   +80 u32 head, if paged       +32 u64 deliveries
 *
 *   group, 80 bytes and its name      consumer, 80 bytes and its name
 *   +0  u32 length of the name        +0  u32 length of the name
 *   +4  u32 list of consumers         +4  u32 spare
 *   +8  tree of pending entries       +8  tree of pending entries
 *   +16 ID last delivered             +16 i64 last attempt
 *   +32 i64 entries read, -1 unknown  +24 i64 last success, -1 never
 *   +40 tree of deliveries            +32 24 bytes spare
 *   +48 u32 turn of the next one
 *   +52 u32 pending without a consumer
 *   +56 u64 number in pages, or 0     +56 u64 number in pages, or 0
 *   +64 tree of consumers by number   +64 u64 0, so that the number is an ID
 *   +72 u32 pending entries in pages  +72 u32 pending entries in pages
 *   +76 u32 head, if the stream is paged
 *
 *   list (of groups or consumers): u32 count, then pointers, sorted by name
 *
 * A pending entry belongs to the group's tree; the consumer's tree points at
 * the same one. It has no consumer (0) once XNACK has given it back. What the tree
 * of deliveries and turns are is said in deliveries.ts. The listpack is Redis's: the master entry (count, deleted,
 * number of fields, fields, 0), then entries (flags, two deltas to the master's
 * ID, number of fields and fields unless they are the master's, values, number
 * of elements of the entry).
 */
import { entryIsPaged, valuePtr } from "../../keyspace/entry";
import { pagedRest } from "../../paged/layout";

export const STREAM_BYTES: u32 = 84;
export const STREAM_NODES: u32 = 0;
export const STREAM_LENGTH: u32 = 8;
export const STREAM_LAST: u32 = 16;
export const STREAM_FIRST: u32 = 32;
export const STREAM_DELETED: u32 = 48;
export const STREAM_ADDED: u32 = 64;
export const STREAM_GROUPS: u32 = 72;
/** Drawn in producers.ts; 0: there are none. */
export const STREAM_PRODUCERS: u32 = 76;
export const STREAM_PAGES: u32 = 80;
/** Bytes of the IDs and counters, from the length on. */
export const STREAM_FIGURES_BYTES: u32 = STREAM_GROUPS - STREAM_LENGTH;

export const NODE_BYTES: u32 = 24;
export const NODE_LISTPACK: u32 = 16;
export const NODE_TREE: u32 = 20;

export const PENDING_BYTES: u32 = 40;
export const PENDING_TIME: u32 = 16;
export const PENDING_CONSUMER: u32 = 24;
export const PENDING_TURN: u32 = 28;
export const PENDING_DELIVERIES: u32 = 32;

/** Groups and consumers: their names come behind the rest. */
export const NAME_OFFSET: u32 = 80;
export const OWNER_PENDING: u32 = 8;
export const OWNER_NUMBER: u32 = 56;
export const OWNER_PAGED: u32 = 72;

export const GROUP_CONSUMERS: u32 = 4;
export const GROUP_LAST: u32 = 16;
export const GROUP_READ: u32 = 32;
export const GROUP_DELIVERIES: u32 = 40;
export const GROUP_TURN: u32 = 48;
export const GROUP_UNOWNED: u32 = 52;
export const GROUP_NUMBERED: u32 = 64;
export const GROUP_HEAD: u32 = 76;

export const CONSUMER_SEEN: u32 = 16;
export const CONSUMER_ACTIVE: u32 = 24;

/** Flags of an entry in a listpack. */
export const ENTRY_DELETED: u32 = 1;
export const ENTRY_SAME_FIELDS: u32 = 2;

/** `entries read` of a group whose place in the stream is not known. */
export const READ_UNKNOWN: i64 = -1;

/** The stream of an entry, paged or not. */
export function streamOf(entry: u32): u32 {
  return entryIsPaged(entry) ? pagedRest(valuePtr(entry)) : valuePtr(entry);
}

/** The head of a paged stream (paged.ts); 0 if it is not paged. */
// @ts-ignore: decorator
@inline
export function pagesOf(stream: u32): u32 {
  return load<u32>(stream, STREAM_PAGES);
}

/** The ID at an address is above the other: 1, equal: 0, below: -1. */
export function idCompare(a: u32, ms: u64, seq: u64): i32 {
  const time = load<u64>(a);
  if (time != ms) return time > ms ? 1 : -1;
  const order = load<u64>(a, 8);
  return order == seq ? 0 : order > seq ? 1 : -1;
}

// @ts-ignore: decorator
@inline
export function idIsZero(id: u32): bool {
  return (load<u64>(id) | load<u64>(id, 8)) == 0;
}
