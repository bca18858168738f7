/** A cluster as the node sees it that the page is connected to. */

import {
  type Cluster,
  type ClusterNode,
  clusterTroubles,
  type Shard,
  type SlotRange,
  SLOTS,
} from "../../cluster/shards.ts";
import { formatCount } from "../../keys/format.ts";

/** More ranges than that are only counted. */
const RANGES_MAX = 3;

export function Shards(
  { cluster, storeState }: { cluster: Cluster; storeState: string | undefined },
) {
  const { shards, me } = cluster;
  const troubles = clusterTroubles(cluster, storeState);
  return (
    <section class="wide">
      <h2>Cluster</h2>
      {troubles.length === 0 && (
        <p class="good">All slots are served, and every shard has a replica.</p>
      )}
      {troubles.map((trouble) => <p key={trouble} class="warn">{trouble}</p>)}
      <table class="shards">
        <thead>
          <tr>
            <th>Slots</th>
            <th>Nodes</th>
          </tr>
        </thead>
        <tbody>
          {shards.map((shard) => (
            <tr key={shard.nodes[0]?.id}>
              <td>
                <SlotBar ranges={shard.ranges} />
                {slotsText(shard)}
              </td>
              <td>
                {shard.nodes.map((node) => (
                  <Node key={node.id} node={node} isMe={node.id === me} />
                ))}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function slotsText({ ranges, slotCount }: Shard): string {
  if (slotCount === 0) return "none";
  const texts = ranges.map(([first, last]) =>
    first === last ? `${first}` : `${first}–${last}`
  );
  return ranges.length > RANGES_MAX
    ? `${formatCount(slotCount)} in ${ranges.length} ranges`
    : `${texts.join(", ")} (${formatCount(slotCount)})`;
}

/** All slots from left to right; those of the shard are filled. */
function SlotBar({ ranges }: { ranges: readonly SlotRange[] }) {
  return (
    <svg
      class="slots"
      viewBox={`0 0 ${SLOTS} 1`}
      preserveAspectRatio="none"
      aria-hidden="true"
    >
      {ranges.map(([first, last]) => (
        <rect key={first} x={first} width={last - first + 1} height={1} />
      ))}
    </svg>
  );
}

/** States of a node, and how bad each is. */
const HEALTH: Readonly<Record<ClusterNode["health"], [string, string]>> = {
  online: ["good", "online"],
  loading: ["soft", "syncing"],
  silent: ["bad", "not responding"],
  fail: ["bad", "down"],
};

function Node({ node, isMe }: { node: ClusterNode; isMe: boolean }) {
  const [kind, health] = HEALTH[node.health] ?? ["soft", node.health];
  return (
    <div>
      <span class="mono">{node.address}</span>{" "}
      {node.isMaster ? "master" : "replica"}, <span class={kind}>{health}</span>
      {" "}
      {isMe && <b>(this node)</b>}
    </div>
  );
}

/** States of CLUSTER GETSLOTMIGRATIONS in words. */
const MOVE_STATES: Readonly<Record<string, string>> = {
  "connecting": "connecting",
  "snapshotting": "sending keys",
  "receiving-snapshot": "receiving keys",
  "replicating": "replicating changes",
  "failover-paused": "cutover",
  "failover-granted": "cutover",
  "success": "done",
};

export function Moves({ cluster }: { cluster: Cluster }) {
  const { moves, shards } = cluster;
  const addresses = new Map(
    shards.flatMap(({ nodes }) => nodes).map((
      { id, address },
    ) => [id, address]),
  );
  const nameOf = (id: string) => addresses.get(id) ?? id.slice(0, 8);
  return (
    <section class="wide">
      <h2>Slot migrations</h2>
      {moves.length === 0
        ? (
          <p class="soft">
            No migrations to or from this shard. Each shard reports only its
            own.
          </p>
        )
        : (
          <div class="scroll">
            <table>
              <thead>
                <tr>
                  <th>Slots</th>
                  <th>From</th>
                  <th>To</th>
                  <th>State</th>
                </tr>
              </thead>
              <tbody>
                {moves.map(({ id, slots, source, target, state, problem }) => (
                  <tr key={id}>
                    <td>{slots}</td>
                    <td class="mono">{nameOf(source)}</td>
                    <td class="mono">{nameOf(target)}</td>
                    <td>
                      {MOVE_STATES[state] ?? state}
                      {problem && <div class="warn">{problem}</div>}
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        )}
    </section>
  );
}
