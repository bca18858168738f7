/**
 * Has a new cluster take the place of an old one. No write that was acknowledged is
 * lost, whatever fails on the way, and never do both take writes:
 *
 * 1. The old masters hold back writes: `CLIENT PAUSE … WRITE`.
 * 2. The new cluster gets to the end of their streams, and has the same keys, functions
 *    and search definitions. If the pause has caught a cross-shard transaction, the old
 *    masters first refuse new writes and finish it.
 * 3. The old nodes refuse writes from now on (fence.ts).
 * 4. They close their clients, so that they look for the new cluster, and hold back
 *    nothing any more.
 *
 * Up to 3 all can be as before. Should this program die, the pause ends by itself.
 */

import { isOnDisk } from "../../common/disk.ts";
import {
  ignoreServerError,
  type Info,
  type Server,
  ServerError,
} from "../../common/server.ts";
import { count } from "../../common/words.ts";
import {
  checkInterrupt,
  closeClients,
  type Cutover,
  SwitchError,
} from "../switch.ts";
import type { Cluster, NodeGroup } from "../../common/cluster/cluster.ts";
import type { ClusterCopy } from "./cluster_copy.ts";
import type { ClusterNode } from "../../common/cluster/cluster_map.ts";
import { sumOf } from "./facts.ts";
import { fence, rewriteConfiguration, unfence } from "./fence.ts";

/** A cutover of clusters, with the copy that keeps them alike. */
export interface ClusterCutover extends Cutover<Cluster> {
  readonly copy: ClusterCopy;
  /** Copies all but the keys, while writes are paused. Rejects if anything is left out. */
  finish(): Promise<void>;
}

const POLL_MS = 5;
/** Left of the pause when the old nodes must have been told to refuse writes. */
const MARGIN_MS = 1000;

/**
 * Performs the cutover. Rejects with `SwitchError` or `ServerError`.
 *
 * @returns for how long writes were held back, in milliseconds
 */
export async function switchClusters(
  cutover: ClusterCutover,
  holdMs: number,
): Promise<number> {
  const { from, to, copy, clock } = cutover;
  using masters = from.groupOf(from.map.masters);
  using targets = to.groupOf(to.map.masters);
  // All connections are there before anybody has to wait.
  const settings = await masters.each((server) => server.settings());
  await targets.each((server) => server.call("PING"));
  const startMs = clock.monotonicMs();
  const pause = ["CLIENT", "PAUSE", String(holdMs + MARGIN_MS), "WRITE"];
  const pauseAndCatchUp = async () => {
    // Nothing changes behind that, not even by keys that expire.
    const ends = await masters.each(async (server) => {
      await server.call(...pause);
      return await server.info();
    });
    await catchUp(cutover, ends, startMs + holdMs);
    return ends;
  };
  const fenceAll = () =>
    masters.each((server, node) => fence(server, settings.get(node)!));
  try {
    let ends = await pauseAndCatchUp();
    if ([...ends.values()].some(hasTransactions)) {
      await fenceAll();
      await masters.each((server) => drain(cutover, server, startMs + holdMs));
      ends = await pauseAndCatchUp();
    }
    await cutover.finish();
    if (clock.monotonicMs() > startMs + holdMs) {
      throw new SwitchError(
        "The --hold time ran out while functions and definitions were copied.",
      );
    }
    const copies = await targets.each((server) => server.info());
    compare(cutover, ends, copies);
    checkDisks(copies);
    await fenceAll();
  } catch (error) {
    copy.isFinal = false;
    await restore(masters);
    throw error;
  }
  copy.close();
  // Clients that waited to write are refused. If this fails, the pause ends by itself.
  await masters.each((server) =>
    server.callIdempotent("CLIENT", "UNPAUSE").then(() => closeClients(server))
      .catch(ignoreServerError)
  );
  const heldMs = clock.monotonicMs() - startMs;
  await settle(from, masters.nodes);
  return heldMs;
}

/** Such a transaction may have been applied in only some shards, or may be acknowledged after the pause. */
function hasTransactions(info: Info): boolean {
  return info.number("cluster_transactions_active") > 0;
}

/** Lets a fenced master finish the transactions that began before the fence. */
async function drain(
  { clock, sleep }: ClusterCutover,
  server: Server,
  deadlineMs: number,
): Promise<void> {
  await server.call("CLIENT", "UNPAUSE");
  while (hasTransactions(await server.info("cluster"))) {
    if (clock.monotonicMs() > deadlineMs) {
      throw new SwitchError(
        `${server.name} still had a cross-shard transaction when the --hold time ran out.`,
      );
    }
    await sleep(POLL_MS);
  }
}

/** Resolves when the new cluster has all that the paused masters have. */
async function catchUp(
  cutover: ClusterCutover,
  ends: ReadonlyMap<ClusterNode, Info>,
  deadlineMs: number,
): Promise<void> {
  const { from, to, copy, clock, sleep } = cutover;
  copy.isFinal = true;
  // Slots may have moved, and masters changed, just before.
  await from.refresh();
  copy.shards.update();
  for (;;) {
    checkInterrupt(cutover);
    const ids = from.map.masters.map(({ id }) => id);
    const isSame = ids.length === ends.size &&
      [...ends.keys()].every(({ id }) => ids.includes(id));
    if (!isSame || from.map.movingSlots > 0) {
      throw new SwitchError(
        "A failover or slot migration is in progress in the old cluster. Try again when it has finished.",
      );
    }
    const missing = [...ends].filter(([master, info]) => {
      const follower = copy.shards.followerOf(master);
      return follower?.hasAll(info.number("master_repl_offset")) !== true;
    });
    if (missing.length === 0) return;
    if (clock.monotonicMs() > deadlineMs) {
      throw new SwitchError(
        `The new ${to.noun} had not caught up with ${
          count(missing.length, "master")
        } when the --hold time ran out.`,
      );
    }
    await sleep(POLL_MS);
  }
}

/**
 * Both clusters must have as many keys that do not expire. Of the others, each may still
 * hold some whose time is over.
 */
function compare(
  { from, to }: ClusterCutover,
  old: ReadonlyMap<ClusterNode, Info>,
  fresh: ReadonlyMap<ClusterNode, Info>,
): void {
  const [expected, present] = [old, fresh].map((infos) =>
    lastingKeys(sumOf([...infos.values()]))
  );
  if (expected === present) return;
  throw new SwitchError(
    `The old ${from.noun} has ${
      count(expected, "key")
    } without a TTL, but the new one has ${
      present.toLocaleString("en-US")
    }. Check whether another client is writing to the new ${to.noun}.`,
  );
}

function checkDisks(infos: ReadonlyMap<ClusterNode, Info>): void {
  for (const [{ host, port }, info] of infos) {
    if (isOnDisk({ info })) continue;
    throw new SwitchError(
      `${host}:${port} has not written its data to disk yet. Try again when it has.`,
    );
  }
}

function lastingKeys(info: Info): number {
  return info.keys - info.sum(/^db\d+:keys=\d+,expires=(\d+)/gm);
}

/** The old masters take writes. */
async function restore(masters: NodeGroup): Promise<void> {
  try {
    await masters.each(async (server) => {
      await unfence(server);
      await server.call("CLIENT", "UNPAUSE");
    });
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    throw new SwitchError(
      `${error.message}. Make sure that every master of the old cluster accepts writes: ` +
        "run CLIENT UNPAUSE, and reset min-replicas-to-write if it is set to a billion.",
    );
  }
}

/** Replicas, which may become masters, refuse writes as well, and all do after a restart. */
async function settle(
  from: Cluster,
  masters: readonly ClusterNode[],
): Promise<void> {
  const ids = masters.map(({ id }) => id);
  const replicas = from.nodes.filter(({ id }) => !ids.includes(id));
  await from.ask(
    replicas,
    async (server) => await fence(server, await server.settings()),
  );
  await from.ask(from.nodes, rewriteConfiguration);
}
