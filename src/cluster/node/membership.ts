/**
 * The cluster that this node is a member of: its document as the store has it. A node
 * is always a member of one, at first of one that it has founded itself.
 */

import { randomId } from "../../base/random_id.ts";
import { type Entry, StoreError } from "../metadata_store/store.ts";
import {
  type ClusterDocument,
  type DocumentEntry,
  documentText,
  type Epochs,
  foundCluster,
  parseDocument,
  shardOf,
} from "../topology/document.ts";
import { newerFormatOf } from "../topology/formats.ts";
import { successor, withNewerSlots } from "../topology/generations.ts";
import { clusterKey } from "../topology/store_keys.ts";
import type { Identity, Ids } from "./identity.ts";
import type { StoreMirror, Swap } from "../metadata_store/store_mirror.ts";
import type { Server } from "../../server/server.ts";

type MembershipHost = Pick<Server, "log" | "random">;

const RETRY_MS = 1000;

/** Follows the document of this node's cluster, and restores it when the store has lost it. */
export class Membership {
  readonly #server: MembershipHost;
  readonly #identity: Identity;
  readonly #mirror: StoreMirror;
  readonly #onMoved: () => void;
  #document: ClusterDocument;
  /** Id of the cluster whose document it is. */
  #cluster: string;
  /** Revision that the store has of it; 0: it does not have it. */
  #revision = 0;
  /** Entry of the store that was read last, be it damaged. */
  #seen: Entry | undefined = undefined;
  #moving: Promise<void> | undefined = undefined;
  #retry: ReturnType<typeof setTimeout> | undefined = undefined;

  /**
   * @param remembered the document that this node knew last, if it is of its cluster
   * @param onMoved is called when the node has entered another cluster, before the client that asked knows
   */
  constructor(
    server: MembershipHost,
    identity: Identity,
    mirror: StoreMirror,
    remembered: ClusterDocument | undefined,
    onMoved: () => void,
  ) {
    this.#server = server;
    this.#identity = identity;
    this.#mirror = mirror;
    this.#onMoved = onMoved;
    const { ids } = identity;
    this.#document = remembered ?? this.#alone(ids);
    this.#cluster = ids.cluster;
  }

  /** The newest that has this node; as long as none is known, one without slots. */
  get document(): ClusterDocument {
    return this.#document;
  }

  /** Id of the cluster whose document it is. */
  get cluster(): string {
    return this.#cluster;
  }

  /** The document as something to be changed; undefined: the store does not have it. */
  get stored(): DocumentEntry | undefined {
    const key = clusterKey(this.#identity.ids.cluster);
    return this.#revision === 0
      ? undefined
      : { key, revision: this.#revision, document: this.#document };
  }

  /** Present while the node goes into another cluster: resolves when it is there. */
  get moving(): Promise<void> | undefined {
    return this.#moving;
  }

  /** To be called when the store has been read, and when it has changed. */
  update(): void {
    if (this.#moving !== undefined) return;
    const { log } = this.#server;
    const { ids } = this.#identity;
    const entry = this.#mirror.get(clusterKey(ids.cluster));
    if (entry === undefined) {
      if (this.#document.changes > 0 && this.#mirror.isRead) {
        log.cluster.warning(
          "The cluster configuration is missing from the cluster store; restoring it",
        );
      }
      this.#found(ids, this.#document);
      return;
    }
    const { key, value, revision } = entry;
    const seen = this.#seen;
    const isSeen = key === seen?.key && revision === seen.revision &&
      value === seen.value;
    if (isSeen) return;
    this.#seen = entry;
    const stored = parseDocument(value, this.#document);
    if (stored.kind === "damaged") {
      // A change that is based on the previous revision would be refused forever.
      this.#revision = 0;
      if (newerFormatOf("document", value) !== undefined) return;
      log.cluster.warning(
        `The configuration of cluster ${ids.cluster} in the cluster store is corrupt; keeping the previous one: ${stored.problem}`,
      );
    } else if (stored.kind === "merged") {
      this.#become({ ...ids, cluster: stored.into });
      this.update();
    } else this.#take(stored.document, revision);
  }

  #take(stored: ClusterDocument, revision: number): void {
    const { log } = this.#server;
    const { ids } = this.#identity;
    const isSameCluster = this.#cluster === ids.cluster;
    const newest = isSameCluster ? newestOf(this.#document, stored) : stored;
    if (newest !== stored) {
      log.cluster.warning(
        "The cluster configuration in the cluster store is older than this node's; replacing it",
      );
      // The rest of the merged document may be newer than this node's place in it.
      if (shardOf(newest, ids.node) === undefined) {
        this.#write(ids, newest, revision);
      } else this.#found(ids, newest, revision);
    } else if (shardOf(stored, ids.node) === undefined) {
      log.cluster.warning(
        "This node was removed from the cluster and now forms a cluster of its own",
      );
      const cluster = randomId(this.#server.random);
      this.#found({ ...ids, cluster }, this.#alone(ids));
    } else {
      this.#document = stored;
      this.#cluster = ids.cluster;
      this.#revision = revision;
    }
  }

  /**
   * Goes on with a document that the store does not have yet, and writes it there.
   * @param revision of what the store has in its place
   */
  #found(ids: Ids, document: ClusterDocument, revision = 0): void {
    this.#document = document;
    this.#cluster = ids.cluster;
    this.#write(ids, document, revision);
  }

  #write(ids: Ids, document: ClusterDocument, revision: number): void {
    this.#revision = 0;
    this.#seen = undefined;
    this.#move(ids, { document, revision }, []).catch((error) => {
      if (!(error instanceof StoreError)) throw error;
      this.#retry = setTimeout(() => this.update(), RETRY_MS);
    });
  }

  /**
   * Goes into a new cluster, alone and without slots, in one transaction with what
   * else that takes. False: somebody was faster. Rejects with `StoreError`.
   */
  leave(
    ids: Omit<Ids, "cluster">,
    also: readonly Swap[],
    epochs?: Epochs,
  ): Promise<boolean> {
    const cluster = randomId(this.#server.random);
    const document = this.#alone(ids, epochs);
    return this.#move({ ...ids, cluster }, { document, revision: 0 }, also);
  }

  async #move(
    ids: Ids,
    { document, revision }: Omit<DocumentEntry, "key">,
    also: readonly Swap[],
  ): Promise<boolean> {
    const key = clusterKey(ids.cluster);
    let isDone = false;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#moving = promise;
    try {
      const value = documentText(document);
      isDone = await this.#mirror.swap([
        { key, revision, value },
        ...also,
      ]);
    } finally {
      this.#moving = undefined;
      resolve();
    }
    if (isDone) this.#become(ids);
    this.update();
    this.#onMoved();
    return isDone;
  }

  #become(ids: Ids): void {
    const { log } = this.#server;
    const problem = this.#identity.become(ids);
    if (problem === undefined) return;
    log.cluster.warning(
      `Cannot write the cluster configuration file: ${problem}`,
    );
  }

  #alone({ node }: Pick<Ids, "node">, epochs?: Epochs): ClusterDocument {
    return foundCluster(randomId(this.#server.random), node, epochs);
  }

  close(): void {
    clearTimeout(this.#retry);
  }
}

/**
 * The document with more changes, and of each slot the higher generation (S9). That is the
 * stored one unless the store has lost something.
 */
function newestOf(
  own: ClusterDocument,
  stored: ClusterDocument,
): ClusterDocument {
  const [base, other] = own.changes > stored.changes
    ? [own, stored]
    : [stored, own];
  if (own.generations === undefined || stored.generations === undefined) {
    return base;
  }
  const merged = withNewerSlots(base, other);
  return merged === base ? base : successor(merged);
}
