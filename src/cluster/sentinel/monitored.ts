/** A shard in Sentinel's terms, and the events that lead from one state of it to the next. */

import { clientPortOf } from "../../base/address.ts";
import type { ClusterView, NodeView } from "../topology/view.ts";

interface Address {
  readonly host: string;
  readonly port: number;
}

/** A server or a sentinel. */
export interface Instance extends Address {
  /** The ID of its node. */
  readonly id: string;
  readonly runId: string;
  readonly isDown: boolean;
  /** The time since this node last heard from it. */
  readonly silentMs: number;
  /** The time since its health last changed. */
  readonly steadyMs: number;
}

export interface MonitoredReplica extends Instance {
  readonly isInSync: boolean;
  /** 0 if it never leads. */
  readonly priority: number;
  readonly isAnnounced: boolean;
  readonly offset: number;
}

/** Everything that the Sentinel port reports. */
export interface Monitored {
  readonly name: string;
  readonly epoch: number;
  readonly master: Instance;
  readonly replicas: readonly MonitoredReplica[];
  /** The other nodes that have a Sentinel port. */
  readonly sentinels: readonly Instance[];
}

/** Which of a node's addresses a client is given. */
interface Naming {
  readonly namesHosts: boolean;
  readonly namesTlsPorts: boolean;
  /** The address at which the client has reached this node, for nodes that have published none. */
  readonly localHost: string;
}

/** The options and facts with which a node reads its view. */
export interface ViewOptions extends Naming {
  readonly name: string;
  readonly isMasterDown: boolean;
  /** Unix time. */
  readonly nowMs: number;
  /** When a node was last heard; 0 if there is no link to it. */
  heardMs(node: string): number;
  offsetOf(node: string): number;
}

export function namedAddressOf({ facts }: NodeView, from: Naming): Address {
  return {
    host: from.namesHosts && facts.hostname || facts.ip || from.localHost,
    port: clientPortOf({
      port: facts.forwardingPort || facts.port,
      tlsPort: facts.forwardingTlsPort || facts.tlsPort,
    }, from.namesTlsPorts),
  };
}

export function monitoredOf(view: ClusterView, from: ViewOptions): Monitored {
  const since = (timeMs: number): number =>
    timeMs === 0 ? 0 : Math.max(0, Math.floor(from.nowMs - timeMs));
  const instanceOf = (node: NodeView): Instance => ({
    ...namedAddressOf(node, from),
    id: node.id,
    runId: node.facts.run,
    isDown: node.health !== "online",
    silentMs: node.id === view.me
      ? 0
      : since(from.heardMs(node.id) || node.sinceMs),
    steadyMs: since(node.sinceMs),
  });
  // All nodes name the same shard, and its master forwards to the others.
  const shard = view.ownerOf(0) ?? view.myShard;
  return {
    name: from.name,
    epoch: shard.epoch,
    master: { ...instanceOf(shard.master), isDown: from.isMasterDown },
    replicas: shard.replicas.map((node) => ({
      ...instanceOf(node),
      isInSync: shard.inSync.includes(node.id),
      priority: node.facts.staysReplica ? 0 : node.facts.priority,
      isAnnounced: node.facts.isAnnounced,
      offset: from.offsetOf(node.id),
    })),
    sentinels: [...view.nodes.values()]
      .filter(({ id, facts }) => id !== view.me && facts.sentinelPort !== 0)
      .map((node) => ({ ...instanceOf(node), port: node.facts.sentinelPort })),
  };
}

/** The name by which Sentinel knows a replica. */
export function addressOf({ host, port }: Instance): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}

/** The channels and messages that tell subscribers of a change. */
export function* eventsBetween(
  before: Monitored,
  after: Monitored,
): Iterable<readonly [channel: string, message: string]> {
  const place = ({ host, port }: Instance): string => `${host} ${port}`;
  const sdown = ({ isDown }: Instance): string => isDown ? "+sdown" : "-sdown";
  const { name, master } = after;
  if (place(master) !== place(before.master)) {
    yield [
      "+switch-master",
      `${name} ${place(before.master)} ${place(master)}`,
    ];
  }
  if (master.isDown !== before.master.isDown) {
    yield [sdown(master), `master ${name} ${place(master)}`];
  }
  const groups = [
    ["slave", before.replicas, after.replicas],
    ["sentinel", before.sentinels, after.sentinels],
  ] as const;
  for (const [kind, earlier, present] of groups) {
    for (const one of present) {
      const known = earlier.find((other) => place(other) === place(one));
      const label = kind === "slave" ? addressOf(one) : one.id;
      const message = `${kind} ${label} ${place(one)} @ ${name} ${
        place(master)
      }`;
      if (known === undefined) yield [`+${kind}`, message];
      if (one.isDown !== (known?.isDown ?? false)) yield [sdown(one), message];
    }
  }
}
