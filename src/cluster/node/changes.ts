/** Changes of the cluster that clients ask this node for, made by compare-and-swap. */

import { randomId } from "../../base/random_id.ts";
import { inTime, UNCONFIRMED_CHANGE } from "../metadata_store/confirmation.ts";
import { StoreError } from "../metadata_store/store.ts";
import {
  change,
  type ClusterRequest,
  type DocumentRequest,
  withClaims,
} from "../topology/changes.ts";
import type { NodeState } from "../topology/node_state.ts";
import {
  type ClusterDocument,
  type DocumentEntry,
  type Epochs,
  mergedText,
  parseDocument,
  shardOf,
} from "../topology/document.ts";
import { isOutdated, newerFormatOf } from "../topology/formats.ts";
import { outdatedText } from "./outdated_nodes.ts";
import { changedText, migrationTarget } from "../topology/generations.ts";
import { joined, withoutNode } from "../topology/members.ts";
import {
  factsText,
  parseFacts,
  UNKNOWN_FACTS,
} from "../topology/node_facts.ts";
import {
  aliveKey,
  CLUSTER_PREFIX,
  clusterKey,
  nodeKey,
} from "../topology/store_keys.ts";
import type { Swap } from "../metadata_store/store_mirror.ts";
import type { LocalNode } from "./local_node.ts";
import type { NodeMoves } from "../slot_migration/node/node_moves.ts";
import type { ClusterView } from "../topology/view.ts";
import type { MetNode } from "./meeting.ts";

/** An answer to a client: a simple string, or an error text. */
export type Answer = { readonly reply: string } | { readonly error: string };

const OK: Answer = { reply: "OK" };
const NOT_STORED: Answer = {
  error:
    "ERR The cluster configuration is currently missing from the cluster store, or corrupt",
};

const HAS_KEYS: Answer = {
  error: "ERR CLUSTER RESET can't be called with master nodes containing keys",
};

const STILL_NEEDED: Answer = {
  error:
    "ERR This node has left the cluster, but other nodes still need its data: try again after one of them has taken over",
};

const UNWRITABLE: Answer = {
  error: "ERR The cluster store is not accepting writes. Check server logs.",
};

const NOT_LEADING: Answer = {
  error: "TRYAGAIN This node is not currently the master of its shard",
};

const LOCKED: Answer = {
  error: "TRYAGAIN A slot is locked by a cross-shard transaction",
};

const UNCONFIRMED: Answer = { error: UNCONFIRMED_CHANGE };

/** Evaluates requests against the stored document, and writes the result to the store. */
export class ClusterChanges {
  readonly #node: LocalNode;
  readonly #moves: NodeMoves;

  constructor(node: LocalNode, moves: NodeMoves) {
    this.#node = node;
    this.#moves = moves;
  }

  /** Does what a client asks for, one after another, up to a reset in one transaction. */
  async apply(requests: readonly ClusterRequest[]): Promise<readonly Answer[]> {
    const answers: Answer[] = [];
    try {
      let changes: DocumentRequest[] = [];
      for (const request of requests) {
        if (request.kind === "reset") {
          answers.push(...await this.#apply(changes));
          answers.push(await this.#reset(request.isHard));
          changes = [];
        } else changes.push(request);
      }
      answers.push(...await this.#apply(changes));
      // A client expects an empty master, but the old shard has to release the copy first.
      if (changes.some(({ kind }) => kind === "replicate nobody")) {
        await this.#node.shard.settled();
      }
      return answers;
    } catch (error) {
      const answer = outOfReach(error);
      return requests.map((_, index) => answers[index] ?? answer);
    }
  }

  async applyOne(request: ClusterRequest): Promise<Answer> {
    const [answer] = await this.apply([request]);
    return answer;
  }

  /** The facts about this node that a change depends on, besides the document. */
  #nodeState(): NodeState {
    const { tracker, keys, server: { keyspace, random }, view } = this.#node;
    const databases = Array.from({ length: keyspace.databases }, (_, db) => db)
      .filter((db) => keyspace.size(db) > 0);
    return {
      // After a reset the view may be still to come.
      node: tracker.identity.ids.node,
      isMaster: (node) => view.shardsByNode.get(node)?.master.id === node,
      keysIn: (slot) =>
        databases.reduce((sum, db) => sum + keys.count(db, slot), 0),
      otherDatabaseOf: (slot) =>
        databases.find((db) => db !== 0 && keys.count(db, slot) > 0),
      isMoving: (slot) => this.#moves.isMoving(slot),
      hasLeftOvers: (slot) =>
        this.#moves.hasLeftOvers(slot) && keys.countStored(slot) > 0,
      hasKeys: () => databases.length > 0,
      hasLeft: (node) => tracker.hasLeft(node),
      newId: () => randomId(random),
    };
  }

  #apply(requests: readonly DocumentRequest[]): Promise<readonly Answer[]> {
    return inTime(this.#change(requests), requests.map(() => UNCONFIRMED));
  }

  get #isUnwritable(): boolean {
    return this.#node.health.storeState === "unwritable";
  }

  /** The answer to every change while the cluster's state has a newer format. */
  get #formatRefusal(): Answer | undefined {
    const { formatProblem } = this.#node.health;
    return formatProblem ? { error: `ERR ${formatProblem}` } : undefined;
  }

  /** Rejects with `StoreError` if the store is still away: the journal would wait for it. */
  async #checkStore(): Promise<void> {
    const { health } = this.#node;
    const { mirror } = this.#node.tracker;
    if (health.storeState === "unreachable") await mirror.refresh();
  }

  async #change(
    requests: readonly DocumentRequest[],
  ): Promise<readonly Answer[]> {
    const { journal } = this.#node;
    const { membership, mirror } = this.#node.tracker;
    // Answers of the requests whose slots have left through the journal.
    let journaled: readonly Answer[] = [];
    for (let isFresh = false;;) {
      await membership.moving;
      this.#node.tracker.catchUp();
      const refusal = this.#formatRefusal;
      if (refusal !== undefined) return requests.map(() => refusal);
      if (!journal.isSettled) {
        if (this.#isUnwritable) return requests.map(() => UNWRITABLE);
        await this.#checkStore();
        await journal.settled();
        continue;
      }
      const { stored } = membership;
      const { document, answers: found } = this.#evaluate(
        stored?.document,
        requests,
      );
      const answers = found.map((answer, index) =>
        requests[index].kind === "delete slots" && journaled[index] || answer
      );
      if (!isFresh && answers.some((answer) => "error" in answer)) {
        // It may be possible by now.
        await mirror.refresh();
      } else if (document === stored?.document || document === undefined) {
        return answers;
      } else if (this.#isUnwritable) return requests.map(() => UNWRITABLE);
      else {
        const outcome = await this.#swap(stored!, document);
        if (outcome === "done") return answers;
        if (outcome === "not leading") return requests.map(() => NOT_LEADING);
        if (outcome === "locked") return requests.map(() => LOCKED);
        if (outcome === "journaled") journaled = answers;
      }
      isFresh = true;
    }
  }

  #evaluate(
    document: ClusterDocument | undefined,
    requests: readonly DocumentRequest[],
  ): { document: ClusterDocument | undefined; answers: readonly Answer[] } {
    const nodeState = this.#nodeState();
    const answers = withClaims(requests).map((request): Answer => {
      if (document === undefined) return NOT_STORED;
      const result = change(document, request, nodeState);
      if (typeof result === "string") return { error: result };
      document = result.document;
      return { reply: result.reply };
    });
    return { document, answers };
  }

  /**
   * Replaces the document, unless somebody was faster. Slots that the shard gives away go
   * through its journal instead (S10), and the rest of the change remains to be made.
   */
  async #swap(
    { key, revision, document: before }: DocumentEntry,
    after: ClusterDocument,
  ): Promise<"done" | "refused" | "journaled" | "not leading" | "locked"> {
    const { identity: { ids }, mirror } = this.#node.tracker;
    const { journal, routing, shard, transactions } = this.#node;
    const mine = shardOf(before, ids.node);
    const lost: number[] = [];
    if (after.owners !== before.owners) {
      before.owners.forEach((owner, slot) => {
        if (owner === mine?.id && after.owners[slot] !== owner) lost.push(slot);
      });
    }
    // Keys that cannot leave must not come into a slot just before it is opened.
    const opened = [...shardOf(after, ids.node)?.migrating.keys() ?? []]
      .filter((slot) =>
        after.owners[slot] === mine?.id &&
        migrationTarget(before, slot) === undefined
      );
    // Only a leader knows that the journal has not given the slot away.
    if (opened.length > 0 && !shard.isLeading) {
      await shard.settled();
      return shard.isLeading ? "refused" : "not leading";
    }
    const leaving = [...lost, ...opened];
    if (!transactions.drain(leaving)) {
      // A transaction may add keys meanwhile, so the change is evaluated again.
      return await transactions.whenDrained(leaving) ? "refused" : "locked";
    }
    const release = routing.hold(leaving);
    try {
      if (lost.length > 0 && journal.isLeading) {
        await this.#checkStore();
        await journal.giveAway(before, after, lost);
        return "journaled";
      }
      const value = changedText(before, after);
      if (!await mirror.swap([{ key, revision, value }])) return "refused";
      await journal.settled();
      return "done";
    } finally {
      release();
    }
  }

  // --------------------------------------------------------------- clusters

  /**
   * CLUSTER MEET: joins the cluster of another node. Both publish the address by which
   * they have met, unless they have one.
   */
  meet(me: MetNode, other: MetNode): Promise<Answer> {
    return inTime(this.#meet(me, other), UNCONFIRMED);
  }

  async #meet(me: MetNode, other: MetNode): Promise<Answer> {
    const { membership, mirror } = this.#node.tracker;
    try {
      for (;;) {
        await mirror.refresh();
        await membership.moving;
        if (this.#formatRefusal !== undefined) return this.#formatRefusal;
        const mine = membership.stored;
        const theirs = this.#clusterOf(other.node);
        if (mine === undefined) return NOT_STORED;
        if (theirs === undefined) return this.#notFound(other);
        const facts = parseFacts(mirror.get(nodeKey(other.node))?.value ?? "");
        if (isOutdated(facts)) {
          return {
            error: `ERR ${
              outdatedText(other.node, { ...facts, ip: other.ip })
            }. Upgrade its cluster first`,
          };
        }
        const joint = mine.key === theirs.key ? [] : join(mine, theirs);
        if (typeof joint === "string") return { error: joint };
        const addresses = [me, other].flatMap((one) => this.#addressOf(one));
        const swaps = [...joint, ...addresses];
        if (swaps.length > 0 && this.#isUnwritable) return UNWRITABLE;
        if (swaps.length === 0 || await mirror.swap(swaps)) return OK;
      }
    } catch (error) {
      return outOfReach(error);
    }
  }

  #clusterOf(node: string): DocumentEntry | undefined {
    const { mirror } = this.#node.tracker;
    for (const [cluster, value] of mirror.under(CLUSTER_PREFIX)) {
      const stored = parseDocument(value);
      if (stored.kind !== "document") continue;
      const { document } = stored;
      if (shardOf(document, node) === undefined) continue;
      const key = clusterKey(cluster);
      return { key, revision: mirror.revisionOf(key), document };
    }
    return undefined;
  }

  /** Why no document that this release reads has a node. */
  #notFound(other: MetNode): Answer {
    for (const [, value] of this.#node.tracker.mirror.under(CLUSTER_PREFIX)) {
      const problem = newerFormatOf("document", value);
      if (problem !== undefined && value.includes(other.node)) {
        return { error: `ERR ${problem}` };
      }
    }
    return {
      error:
        `ERR Node ${other.node} uses a different cluster-store: all nodes of a cluster must use the same one`,
    };
  }

  /** Publishes the address of a node that has none. One that has yet to register adds its other facts. */
  #addressOf({ node, ip }: MetNode): readonly Swap[] {
    const { mirror, view } = this.#node.tracker;
    const key = nodeKey(node);
    const entry = mirror.get(key);
    const facts = entry === undefined
      ? view.nodes.get(node)?.facts ?? UNKNOWN_FACTS
      : parseFacts(entry.value);
    if (facts.ip !== "") return [];
    const value = factsText({ ...facts, ip });
    return [{ key, revision: mirror.revisionOf(key), value }];
  }

  /** Leaves the cluster; hard: as another node. */
  async #reset(isHard: boolean): Promise<Answer> {
    if (this.#formatRefusal !== undefined) return this.#formatRefusal;
    // A replica that was forgotten a moment ago still has its master's keys.
    await this.#node.shard.settled();
    const { identity: { ids: { node } }, membership } = this.#node.tracker;
    const { random } = this.#node.server;
    if (!isHard) return await this.#leaveAs(node);
    const { stored } = membership;
    const shard = stored && shardOf(stored.document, node);
    if (shard !== undefined && shard.nodes.length > 1) {
      const left = await this.#leaveAs(node);
      if ("error" in left) return left;
    }
    // The others know it by its name, and could not go on without its copy.
    return await this.#node.shard.settled()
      ? await this.#leaveAs(randomId(random))
      : STILL_NEEDED;
  }

  async #leaveAs(node: string): Promise<Answer> {
    const { identity: { ids }, membership, mirror } = this.#node.tracker;
    const isSame = node === ids.node;
    for (;;) {
      await mirror.refresh();
      await membership.moving;
      const { stored } = membership;
      if (stored === undefined) return NOT_STORED;
      const { isMaster, hasKeys } = this.#nodeState();
      if (isMaster(ids.node) && hasKeys()) return HAS_KEYS;
      if (this.#isUnwritable) return UNWRITABLE;
      const { key, revision, document } = stored;
      const rest = withoutNode(document, ids.node);
      const value = rest.shards.size === 0 ? null : changedText(document, rest);
      const former = isSame ? [] : [nodeKey(ids.node), aliveKey(ids.node)];
      const swaps = [
        { key, revision, value },
        ...former.map((key) => ({
          key,
          revision: mirror.revisionOf(key),
          value: null,
        })),
      ];
      const epochs = isSame ? epochsOf(this.#node.view) : undefined;
      if (!await membership.leave({ node }, swaps, epochs)) continue;
      await this.#node.shard.settled();
      return OK;
    }
  }
}

/** The epochs that this node shows. */
function epochsOf({ epoch, isMaster, myShard }: ClusterView): Epochs {
  return { cluster: epoch, shard: isMaster ? myShard.epoch : 0 };
}

/** The larger cluster goes on, and takes the other one in. */
function join(
  one: DocumentEntry,
  other: DocumentEntry,
): readonly Swap[] | string {
  const isLarger = one.document.shards.size > other.document.shards.size;
  const [host, guest] = isLarger ? [one, other] : [other, one];
  const document = joined(host.document, guest.document);
  if (typeof document === "string") return document;
  const into = host.key.slice(CLUSTER_PREFIX.length);
  return [
    { ...host, value: changedText(document) },
    { ...guest, value: mergedText(into) },
  ];
}

/** The answer where the store cannot be asked; throws what else went wrong. */
function outOfReach(error: unknown): Answer {
  if (!(error instanceof StoreError)) throw error;
  return { error: `ERR The cluster store is unreachable: ${error.message}` };
}
