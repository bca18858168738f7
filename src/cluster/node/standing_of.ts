/** The facts about this node that a change of the cluster depends on. */

import type { Random } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import type { Keyspace } from "../../keyspace/mod.ts";
import type { Standing } from "../topology/standing.ts";
import type { ClusterView } from "../topology/view.ts";
import type { NodeSlotKeys } from "./slot_keys.ts";

/** The sources of a standing. */
export interface StandingParts
  extends Pick<Standing, "node" | "isMoving" | "hasLeftOvers" | "hasLeft"> {
  readonly view: ClusterView;
  readonly keys: NodeSlotKeys;
  readonly keyspace: Keyspace;
  readonly random: Random;
}

/** See the top of the file. */
export function standingOf(parts: StandingParts): Standing {
  const { view, keys, keyspace, node, isMoving, hasLeft } = parts;
  const databases = Array.from({ length: keyspace.databases }, (_, db) => db)
    .filter((db) => keyspace.size(db) > 0);
  return {
    node,
    isMaster: (node) => view.shardsByNode.get(node)?.master.id === node,
    keysIn: (slot) =>
      databases.reduce((sum, db) => sum + keys.count(db, slot), 0),
    otherDatabaseOf: (slot) =>
      databases.find((db) => db !== 0 && keys.count(db, slot) > 0),
    isMoving,
    hasLeftOvers: (slot) =>
      parts.hasLeftOvers(slot) && keyspace.slots!.count(slot) > 0,
    hasKeys: () => databases.length > 0,
    hasLeft,
    newId: () => randomId(parts.random),
  };
}
