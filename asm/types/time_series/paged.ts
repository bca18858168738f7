/**
 * Paged series. The `rest` of the head is an ordinary series that points back to it, with
 * the settings, the links and the tail. The sealed chunks are in pages (sealed.ts). The
 * head's own bytes are not used.
 */
import { need } from "../../paged/host";
import { valuePtr } from "../../keyspace/entry";
import { undoResume, undoSuspend } from "../../keyspace/undo";
import { BulkLoad } from "../../paged/bulk_load";
import { HEAD_REST, pagedRest, pagedTree, TREE_KEY_64 } from "../../paged/layout";
import { pagedCopy, pagedFreeSome, pagedNew, treeInit } from "../../paged/value";
import { idFirst, idNext } from "../../structures/id_tree";
import { Chunk } from "./chunk";
import { Series } from "./layout";
import { sealInPages } from "./sealed";
import { copyUnsealed, seriesCopy, seriesFreeSome, seriesNew } from "./series";
import { TYPE_TIME_SERIES } from "./tag";

/** A leaf holds one chunk of the default size. */
const LEAF_SHIFT: u32 = 12;
const INNER_SHIFT: u32 = 11;

/** Makes a series the rest of a head. It throws for null, which is out of memory. */
function adopt(paged: u32, series: Series | null): u32 {
  need(series != null);
  store<u32>(paged, changetype<u32>(series), HEAD_REST);
  changetype<Series>(series).pages = paged;
  return paged;
}

function headNew(): u32 {
  const paged = pagedNew(TYPE_TIME_SERIES);
  treeInit(pagedTree(paged, 0), TREE_KEY_64, LEAF_SHIFT, INNER_SHIFT);
  return paged;
}

export function pagedSeriesNew(): u32 {
  return adopt(headNew(), seriesNew());
}

/** Copies a whole series into an empty paged one. */
export function pagedSeriesBulkLoad(paged: u32, entry: u32, progress: BulkLoad): bool {
  const from = valuePtr(entry);
  const to = changetype<Series>(pagedRest(paged));
  let block = <u32>progress.place;
  if (block == 0) {
    if (to.tail) unreachable();
    need(copyUnsealed(changetype<Series>(from), to));
    block = idFirst(from);
  }
  for (; block != 0 && !progress.pausesAt(paged, block); block = idNext(from, block)) {
    sealInPages(to, changetype<Chunk>(block));
  }
  return true;
}

export function pagedSeriesCopy(paged: u32): u32 {
  const wasOpen = undoSuspend();
  const copy = pagedCopy(paged);
  undoResume(wasOpen);
  return adopt(copy, seriesCopy(changetype<Series>(pagedRest(paged))));
}

export function pagedSeriesFreeSome(paged: u32, limit: u32): bool {
  if (pagedRest(paged) != 0 && seriesFreeSome(changetype<Series>(pagedRest(paged)), limit)) return true;
  store<u32>(paged, 0, HEAD_REST);
  return pagedFreeSome(paged, limit);
}
