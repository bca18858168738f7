/**
 * Redis's suite for clusters. It starts twenty servers for whatever it tests, most of
 * which stand by: here a unit has as many as it speaks to.
 */

import type { PortRange } from "./_ports.ts";

/** Servers of units that need more or less than {@linkcode SERVERS}. */
const SERVERS_OF_UNIT: Readonly<Record<string, number>> = {
  "cluster/05-slave-selection": 18,
  "cluster/07-replica-migration": 15,
  "cluster/12-replica-migration-2": 20,
  "cluster/12.1-replica-migration-3": 20,
  "cluster/15-cluster-slots": 20,
  "cluster/16-transactions-on-replica": 2,
  "cluster/17-diskless-load-swapdb": 2,
  "cluster/18-info": 2,
  "cluster/19-cluster-nodes-slots": 4,
  "cluster/20-half-migrated-slot": 2,
  "cluster/22-replica-in-sync": 2,
  "cluster/25-pubsubshard-slot-migration": 6,
  "cluster/26-pubsubshard": 6,
  "cluster/28-cluster-shards": 20,
  "cluster/29-slot-migration-response": 2,
};
/** Five masters, and a replica of each. */
const SERVERS = 10;
/** With so many, a busy machine lets each stand still for seconds. */
const MANY_SERVERS = 20;

/** Units that have all slots of the first master moved away by `redis-cli`. */
const MOVES_ALL_SLOTS: ReadonlySet<string> = new Set([
  "cluster/12-replica-migration-2",
  "cluster/12.1-replica-migration-3",
]);
/**
 * `redis-cli` moves one slot after another, each in three changes that all nodes learn
 * of. With twenty nodes on one machine that takes a while, so the first master has a
 * hundred slots, not a fifth of all.
 */
const FEW_SLOTS = `
proc cluster_allocate_with_continuous_slots {n} {
    R 0 cluster addslotsrange 0 99
    for {set j 1} {$j < $n} {incr j} {
        set first [expr {100 + 16284 * ($j - 1) / ($n - 1)}]
        set last [expr {99 + 16284 * $j / ($n - 1)}]
        R $j cluster addslotsrange $first $last
    }
}
`;

/** Units that expect the cluster to go on without a node that sleeps. AiKv waits for a busy one. */
const DROPS_BUSY_NODE: ReadonlySet<string> = new Set([
  // A replica must miss writes, so that the other one is the better successor.
  "cluster/05-slave-selection",
  // A replica has 5 s to take over, which the wait for a silent master uses up.
  "cluster/10-manual-failover",
]);
const NO_WAIT_FOR_BUSY =
  "foreach_redis_id id {catch {R $id config set cluster-busy-timeout 0}}";

/** Units in which the last node of a shard of three has to take over and serve. */
const GOES_ON_ALONE: ReadonlySet<string> = new Set([
  "cluster/07-replica-migration",
]);
const ONE_COPY =
  "foreach_redis_id id {catch {R $id config set cluster-min-in-sync 1}}";

/** Addition to `tests/instances.tcl` for this suite. */
export function clusterScript(
  unit: string,
  { basePort, portCount }: PortRange,
): string {
  const servers = SERVERS_OF_UNIT[unit] ?? SERVERS;
  const failoverMs = servers < MANY_SERVERS ? 3000 : 10_000;
  return `
set ::redis_base_port ${basePort}
set ::redis_port_count ${portCount}
rename spawn_instance spawn_instances
proc spawn_instance {type base_port count args} {
    spawn_instances $type $base_port ${servers} {*}$args
    # So many servers may all stand still for longer than AiKv waits by default until it
    # elects another leader. Redis has no such option.
    foreach_redis_id id {catch {R $id config set cluster-failover-timeout ${failoverMs}}}
    ${DROPS_BUSY_NODE.has(unit) ? NO_WAIT_FOR_BUSY : ""}
    ${GOES_ON_ALONE.has(unit) ? ONE_COPY : ""}
}
${MOVES_ALL_SLOTS.has(unit) ? FEW_SLOTS : ""}`;
}
