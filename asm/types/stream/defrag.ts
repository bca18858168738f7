/**
 * Defragmentation of streams (types/table.ts). Part 0 of the cursor is the nodes, and part
 * n the nth group. In a group, the position counts its trees: the pending entries, the
 * deliveries, and one for each consumer.
 *
 * Producers stay in place, and so do consumers with pending entries, which point to them.
 */
import { DefragCursor, moveBlock, relocateAt, shouldMove, workIsOver } from "../../base/relocation";
import { idCount, idDefrag, idHolder } from "../../structures/id_tree";
import { nextTurn } from "./deliveries";
import { listAt, listCount } from "./groups";
import {
  GROUP_CONSUMERS,
  GROUP_DELIVERIES,
  OWNER_PENDING,
  NODE_LISTPACK,
  PENDING_TIME,
  STREAM_GROUPS,
  STREAM_NODES,
} from "./layout";
import { pendingConsumer } from "./pending";

const TREE_PENDING: u32 = 0;
const TREE_DELIVERIES: u32 = 1;
const TREE_FIRST_CONSUMER: u32 = 2;

/** The address of a pointer in a list of groups or consumers. */
function listHolder(list: u32, index: u32): u32 {
  return list + 4 + (index << 2);
}

function relocateNode(holder: u32, _owner: u32, _cursor: DefragCursor): bool {
  relocateAt(relocateAt(holder) + NODE_LISTPACK);
  return false;
}

function relocatePending(holder: u32, group: u32, _cursor: DefragCursor): bool {
  const old = load<u32>(holder);
  if (!shouldMove(old)) return false;
  // A search reads the entry, so the other trees are searched before it moves.
  const consumer = pendingConsumer(old);
  const inConsumer = consumer == 0 ? 0 : idHolder(consumer + OWNER_PENDING, old);
  const inDeliveries = nextTurn(group) == 0 ? 0 : idHolder(group + GROUP_DELIVERIES, old + PENDING_TIME);
  const pending = moveBlock(old);
  store<u32>(holder, pending);
  if (inConsumer != 0) store<u32>(inConsumer, pending);
  if (inDeliveries != 0) store<u32>(inDeliveries, pending + PENDING_TIME);
  return false;
}

function skipPending(_holder: u32, _owner: u32, _cursor: DefragCursor): bool {
  return false;
}

/** Continues with the tree at the cursor's position; true while more of it remains. */
function defragTree(group: u32, consumers: u32, cursor: DefragCursor): bool {
  if (cursor.position == TREE_PENDING) return idDefrag(group + OWNER_PENDING, cursor, relocatePending, group);
  if (cursor.position == TREE_DELIVERIES) return idDefrag(group + GROUP_DELIVERIES, cursor, skipPending, 0);
  const index = cursor.position - TREE_FIRST_CONSUMER;
  if (idCount(listAt(consumers, index) + OWNER_PENDING) == 0) relocateAt(listHolder(consumers, index));
  return idDefrag(listAt(consumers, index) + OWNER_PENDING, cursor, skipPending, 0);
}

function defragGroup(group: u32, cursor: DefragCursor): bool {
  const consumers = relocateAt(group + GROUP_CONSUMERS);
  while (cursor.position < TREE_FIRST_CONSUMER + listCount(consumers)) {
    if (defragTree(group, consumers, cursor)) return true;
    cursor.position++;
    if (workIsOver()) return true;
  }
  cursor.position = 0;
  return false;
}

export function streamDefrag(_encoding: u32, stream: u32, cursor: DefragCursor): bool {
  if (cursor.part == 0) {
    if (idDefrag(stream + STREAM_NODES, cursor, relocateNode, 0)) return true;
    cursor.part++;
  }
  const groups = relocateAt(stream + STREAM_GROUPS);
  for (; cursor.part <= listCount(groups); cursor.part++) {
    if (defragGroup(relocateAt(listHolder(groups, cursor.part - 1)), cursor)) return true;
  }
  return false;
}
