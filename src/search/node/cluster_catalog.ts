/**
 * The catalog of a cluster: one value in the cluster store, which every node follows and
 * any node changes by compare-and-swap (decision 0080).
 */

import { StoreError } from "../../cluster/metadata_store/store.ts";
import {
  memberOf,
  newerFormatOf,
  writableFormats,
} from "../../cluster/topology/formats.ts";
import { searchKey } from "../../cluster/topology/store_keys.ts";
import type { Call } from "../../framework/call.ts";
import {
  type Catalog,
  catalogCommands,
  type Command,
  EMPTY_CATALOG,
  isEmpty,
} from "../catalog/catalog.ts";
import { checkSize } from "../catalog/changes.ts";
import { isClientError } from "../catalog/errors.ts";
import { CLUSTER_CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { SearchError } from "../model/errors.ts";
import { CatalogHistory } from "./catalog_history.ts";
import type { Indexes } from "./indexes.ts";
import { withinCheckedPrefixes } from "./prefix_uses.ts";
import type {
  ClusterNode,
  SharedCatalog,
} from "../../cluster/node/cluster_node.ts";
import { deleteKeysInShards } from "./delete_keys.ts";
import type { Server } from "../../server/server.ts";

const FORMAT = 1;
/** Asks a node to read the store now. */
const QUESTION = "search-catalog";
/** A change waits so long for the other nodes, which otherwise learn of it from the store. */
const NODES_MS_MAX = 1000;
/** A client waits so long for the store. */
const STORE_MS_MAX = 30_000;

/** A change of the catalog. */
export interface CatalogChange {
  /** Returns the new catalog, or throws `SearchError`. In a cluster it may run several times. */
  edit(catalog: Catalog): Catalog;
  /** Documents that are indexed keep the synonyms that they have. */
  readonly skipsScan?: boolean;
  /** The name of an index whose keys are deleted first. */
  readonly deletesKeysOf?: string | undefined;
  /** Replies; `OK` if absent. */
  onDone?(call: Call, before: Catalog, after: Catalog): void;
}

/** Resolves as `work` does, or to undefined after a time. */
function within<Result>(
  durationMs: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), durationMs);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

function isCommands(value: unknown): value is Command[] {
  return Array.isArray(value) &&
    value.every((one) =>
      Array.isArray(one) && one.length > 0 &&
      one.every((word) => typeof word === "string")
    );
}

/** Keeps this node's catalog in step with the store. */
export class ClusterCatalog implements SharedCatalog {
  readonly history: CatalogHistory = new CatalogHistory();
  readonly #server: Server;
  readonly #node: ClusterNode;
  readonly #indexes: Indexes;
  /** The store's value that was read last. */
  #text: string | undefined = undefined;
  /** The catalog in that value; a string says why it has none. */
  #stored: Catalog | string = EMPTY_CATALOG;
  #isPublishing = false;

  constructor(node: ClusterNode, indexes: Indexes) {
    this.#server = node.server;
    this.#node = node;
    this.#indexes = indexes;
    node.links.answer(QUESTION, async () => {
      await node.keeper.mirror.refresh();
      await this.#whenAdopted();
      return "";
    });
  }

  /** Whether the store has a catalog, which takes precedence over those in files. */
  get isKnown(): boolean {
    return this.#text !== undefined && typeof this.#stored !== "string";
  }

  get #key(): string {
    return searchKey(this.#node.keeper.membership.cluster);
  }

  /** Takes the store's catalog. If the store has none, as after a loss, it is given this node's. */
  follow(): void {
    const { mirror } = this.#node.keeper;
    const text = mirror.get(this.#key)?.value;
    if (text === undefined) {
      this.#text = undefined;
      if (mirror.isRead && !isEmpty(this.#indexes.latest)) this.#publish();
    } else if (text !== this.#text) {
      this.#text = text;
      const stored = this.#stored = this.#parse(text);
      if (typeof stored === "string") this.#server.log.cluster.warning(stored);
      else {
        this.#server.whenSettled(() => {
          if (stored !== this.#stored) return;
          this.#indexes.adopt(stored);
          this.history.add(this.#server.clock.nowMs(), catalogCommands(stored));
        });
      }
    }
  }

  #parse(text: string): Catalog | string {
    const commands = memberOf(text, "commands");
    return newerFormatOf("search", text) ??
      (isCommands(commands)
        ? this.#indexes.parse(commands)
        : `The search catalog in the cluster store is corrupt. Delete its key ${this.#key}`);
  }

  #whenAdopted(): Promise<void> {
    return new Promise((resolve) => this.#server.whenSettled(resolve));
  }

  #publish(): void {
    if (this.#isPublishing || !this.#isGateOpen) return;
    this.#isPublishing = true;
    this.#tryUpdate((catalog) => catalog)
      .finally(() => this.#isPublishing = false);
  }

  /** Empties the catalog. A failure is logged. */
  async clear(): Promise<void> {
    if (isEmpty(this.#indexes.latest)) return;
    await this.#tryUpdate(() => EMPTY_CATALOG);
  }

  async #tryUpdate(edit: (catalog: Catalog) => Catalog): Promise<void> {
    try {
      await this.#update(edit);
    } catch (error) {
      if (!isClientError(error)) throw error;
      this.#server.log.cluster.warning(
        `Cannot write the search catalog: ${error.message}`,
      );
    }
  }

  /** Makes a client's change, and replies when the nodes have it. */
  change(call: Call, change: CatalogChange): void {
    const { client } = call;
    const edit = withinCheckedPrefixes(
      call,
      this.#indexes.catalog,
      change.edit,
    );
    this.#node.queries.finishLater(call, async () => {
      if (change.deletesKeysOf !== undefined) {
        await deleteKeysInShards(this.#node, client, change.deletesKeysOf);
      }
      return await this.#update(edit);
    }, (later, [before, after]) => {
      if (change.onDone === undefined) later.reply.ok();
      else change.onDone(later, before, after);
    });
  }

  /** The format gate of decision 0075. */
  get #isGateOpen(): boolean {
    const nodes = [...this.#node.view.nodes.values()];
    return writableFormats(nodes.map(({ facts }) => facts.formats)).search >=
      FORMAT;
  }

  /** Resolves to the catalog before and after. Rejects with `SearchError`. */
  async #update(
    edit: (catalog: Catalog) => Catalog,
  ): Promise<[Catalog, Catalog]> {
    const result = await within(STORE_MS_MAX, this.#swap(edit));
    if (result === undefined) {
      throw new SearchError(
        "ERR The cluster store did not confirm the change; it may have been applied or may still be applied",
      );
    }
    const { links, view: { nodes, me } } = this.#node;
    const asked = [...nodes.keys()]
      .filter((node) => node !== me && links.isLinked(node))
      .map((node) => links.ask(node, QUESTION, ""));
    await within(NODES_MS_MAX, Promise.allSettled(asked));
    await this.#whenAdopted();
    return result;
  }

  async #swap(
    edit: (catalog: Catalog) => Catalog,
  ): Promise<[Catalog, Catalog]> {
    const { mirror } = this.#node.keeper;
    try {
      await mirror.refresh();
      for (;;) {
        const key = this.#key;
        const before = this.#current();
        const after = edit(before);
        checkSize(before, after, CLUSTER_CATALOG_BYTES_MAX);
        const commands = catalogCommands(after);
        const value = JSON.stringify({ format: FORMAT, commands });
        const revision = mirror.revisionOf(key);
        if (await mirror.swap([{ key, revision, value }])) {
          return [before, after];
        }
      }
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      throw new SearchError(
        `ERR The cluster store is unreachable: ${error.message}`,
      );
    }
  }

  /** The catalog that a change is based on. */
  #current(): Catalog {
    if (!this.#isGateOpen) {
      throw new SearchError(
        "ERR Search is available once all nodes of the cluster support it. CLUSTER MEMBERS shows their releases",
      );
    }
    this.follow();
    if (this.#text === undefined) return this.#indexes.latest;
    if (typeof this.#stored !== "string") return this.#stored;
    throw new SearchError(`ERR ${this.#stored}`);
  }
}
