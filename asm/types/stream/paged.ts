/**
 * Paged streams. The `rest` of the head is an ordinary stream that points back to it. That
 * has the IDs and counters, the groups and consumers, the producers, and at most one node,
 * the last. The other nodes are in pages (sealed.ts), and so are the pending entries of a
 * group that has many (pending_pages.ts).
 *
 *   rest in the store   u8 RDB type: RDB_STREAM_3 or RDB_STREAM_5, and REST_HAS_PAGED_GROUPS
 *                       the 64 bytes of the stream from its length on (layout.ts)
 *                       count and nodes, then groups and producers, as in that RDB type
 *                       with the flag: the groups that were left out (rdb_paged_groups.ts)
 */
import { attempt } from "../../base/attempt";
import { valuePtr } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { BulkLoad } from "../../paged/bulk_load";
import { hostPageFailed, PAGE_NO_MEMORY } from "../../paged/host";
import { HEAD_REST, pagedRest } from "../../paged/layout";
import { pagedCopy, pagedFreeSome, pagedNew } from "../../paged/value";
import { idCount, idFirst, idLast, idNext } from "../../structures/id_tree";
import { lpBytes } from "../../structures/listpack";
import { GROUP_HEAD, pagesOf, PENDING_BYTES, STREAM_PAGES } from "./layout";
import { copyAllButEntries, copyPending, streamCopy, streamFreeSome } from "./mod";
import { nodeListpack } from "./node";
import { nodeAddCopy, nodesCount } from "./nodes";
import { sealedAdd, sealedInit } from "./sealed";
import { streamNew } from "./stream";
import { ENCODING_STREAM, TYPE_STREAM } from "./tag";
import { groupsOf, listAt, listCount } from "./groups";
import { pagesInit } from "./pending_pages";
import { inOrderAt, inOrderNext, pendingCount } from "./pending";

export const REST_HAS_PAGED_GROUPS: u32 = 0x80;
const GROUPS_WEIGHED: u32 = 16;

/** Bytes of the nodes and pending entries of a stream that is not paged, estimated from a few nodes and groups. */
export function streamWeight(entry: u32): f64 {
  const stream = valuePtr(entry);
  const groups = groupsOf(stream);
  const weighed = min<u32>(listCount(groups), GROUPS_WEIGHED);
  let bytes: f64 = 0;
  for (let i: u32 = 0; i < weighed; i++) bytes += <f64>pendingCount(listAt(groups, i)) * PENDING_BYTES;
  if (weighed != 0) bytes *= <f64>listCount(groups) / <f64>weighed;
  if (idCount(stream) == 0) return bytes;
  return bytes + <f64>(idCount(stream) - 1) * <f64>lpBytes(nodeListpack(idFirst(stream))) +
    <f64>lpBytes(nodeListpack(idLast(stream)));
}

export function streamSetHead(stream: u32, paged: u32): void {
  store<u32>(stream, paged, STREAM_PAGES);
  const groups = groupsOf(stream);
  for (let i: u32 = 0; i < listCount(groups); i++) store<u32>(listAt(groups, i), paged, GROUP_HEAD);
}

/** Makes a stream the rest of a head. It throws for a stream of 0, which is out of memory. */
function adopt(paged: u32, stream: u32): u32 {
  if (stream == 0) hostPageFailed(PAGE_NO_MEMORY);
  store<u32>(paged, stream, HEAD_REST);
  streamSetHead(stream, paged);
  return paged;
}

function headNew(): u32 {
  const paged = pagedNew(TYPE_STREAM);
  sealedInit(paged);
  pagesInit(paged);
  return paged;
}

/** An empty paged stream. */
export function pagedStreamNew(): u32 {
  return adopt(headNew(), streamNew());
}

function giveHead(stream: u32, _unused: u32): void {
  adopt(headNew(), stream);
}

/** Gives a stream that nobody sees yet a head, which owns it; false when out of memory. `nodesSeal` must follow. */
export function pagedStreamAround(stream: u32): bool {
  return attempt(giveHead, stream, 0);
}

/**
 * Copies a whole stream into an empty paged one.
 *
 * A long RDB record is not bulk-loaded piece after piece, because its trailer describes all
 * of its nodes. rdb/load_pieces.ts reads it straight into the rest of an empty paged stream:
 * `readNodes` for each run of nodes, and then `readTrailerStart` (rdb_decode.ts).
 */
export function pagedStreamBulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  const from = valuePtr(entry);
  const to = pagedRest(paged);
  if (pagesOf(from) != 0) unreachable();
  if (progress.part == 0) {
    if (progress.place == 0 && nodesCount(to) != 0) unreachable();
    const last = idLast(from);
    for (let node = progress.place == 0 ? idFirst(from) : <u32>progress.place; node != last; node = idNext(from, node)) {
      if (progress.pausesAt(paged, node)) return true;
      if (!sealedAdd(to, node)) return false;
    }
    if (last != 0 && nodeAddCopy(to, last) == 0 || !copyAllButEntries(from, to)) hostPageFailed(PAGE_NO_MEMORY);
    progress.nextPart();
  }
  for (; progress.part <= listCount(groupsOf(from)); progress.nextPart()) {
    const group = listAt(groupsOf(from), progress.part - 1);
    for (let one = inOrderAt(group, <u32>progress.place); one != 0; one = inOrderNext(group, one)) {
      if (progress.pausesAt(paged, one)) return true;
      if (!copyPending(one, listAt(groupsOf(to), progress.part - 1))) hostPageFailed(PAGE_NO_MEMORY);
    }
  }
  return true;
}

export function pagedStreamCopy(paged: u32): u32 {
  const wasOpen = undoSuspend();
  const copy = pagedCopy(paged);
  undoResume(wasOpen);
  return adopt(copy, streamCopy(ENCODING_STREAM, pagedRest(paged)));
}

export function pagedStreamFreeSome(paged: u32, limit: u32): bool {
  const stream = pagedRest(paged);
  if (stream != 0 && streamFreeSome(ENCODING_STREAM, stream, limit)) return true;
  store<u32>(paged, 0, HEAD_REST);
  return pagedFreeSome(paged, limit);
}
