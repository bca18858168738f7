/**
 * The search definitions of a cluster: one item of the cluster's catalog
 * (decisions 0080 and 0035).
 */

import { StoreError } from "../../cluster/metadata_store/store.ts";
import { newerFormatOf } from "../../cluster/topology/formats.ts";
import { searchKey } from "../../cluster/topology/store_keys.ts";
import type { Call } from "../../framework/call.ts";
import {
  type Catalog,
  catalogCommands,
  EMPTY_CATALOG,
  isEmpty,
} from "../catalog/catalog.ts";
import { checkSize, dropIndex } from "../catalog/changes.ts";
import { CLUSTER_CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { SearchError } from "../model/errors.ts";
import { CatalogHistory } from "./catalog_history.ts";
import type { Indexes } from "./indexes.ts";
import { withinCheckedPrefixes } from "./prefix_uses.ts";
import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import { deleteKeysInShards } from "./delete_keys.ts";
import type { Server } from "../../server/server.ts";
import { within } from "../../base/sleep.ts";
import type { CatalogDocument } from "../../cluster/catalog/node/parts.ts";
import { type Item, SEARCH_ID } from "../../cluster/catalog/entries.ts";
import { ClientError } from "../../base/client_error.ts";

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

function itemOf(catalog: Catalog): Item {
  const value = JSON.stringify(catalogCommands(catalog));
  return { part: "search", name: "", value };
}

/** Keeps this node's catalog in step with the cluster's. */
export class ClusterCatalog implements CatalogDocument {
  readonly history: CatalogHistory = new CatalogHistory();
  readonly #server: Server;
  readonly #node: ClusterNode;
  readonly #indexes: Indexes;
  /** The value of the entry that is in force. */
  #adopted: string | undefined = undefined;

  constructor(node: ClusterNode, indexes: Indexes) {
    this.#server = node.server;
    this.#node = node;
    this.#indexes = indexes;
  }

  get #value(): string | undefined {
    return this.#node.catalog.copy.get(SEARCH_ID)?.value ?? undefined;
  }

  /** Whether the cluster has definitions, which take precedence over those in the data. */
  get isKnown(): boolean {
    return this.#value !== undefined;
  }

  adopt(): void {
    const value = this.#value;
    if (value === undefined || value === this.#adopted) return;
    this.#adopted = value;
    const catalog = this.#indexes.parse(JSON.parse(value));
    this.#indexes.adopt(catalog);
    this.history.add(this.#server.clock.nowMs(), catalogCommands(catalog));
  }

  offer(): void {
    if (this.isKnown) return;
    this.#adopted = undefined;
    const { latest } = this.#indexes;
    if (isEmpty(latest)) return;
    this.#node.catalog.merge({ ...itemOf(latest), version: 0 });
  }

  /** Empties the catalog. A failure is logged. */
  async clear(): Promise<void> {
    if (isEmpty(this.#indexes.latest)) return;
    await this.#tryUpdate(() => EMPTY_CATALOG);
  }

  /** Drops an index that no client has asked to drop. */
  drop(name: string): Promise<void> {
    return this.#tryUpdate((catalog) =>
      catalog.indexes.has(name) ? dropIndex(catalog, [name]) : catalog
    );
  }

  async #tryUpdate(edit: (catalog: Catalog) => Catalog): Promise<void> {
    try {
      await this.#update(edit);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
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

  /** Resolves to the catalog before and after. Rejects with `SearchError`. */
  async #update(
    edit: (catalog: Catalog) => Catalog,
  ): Promise<[Catalog, Catalog]> {
    const result = await within(this.#swap(edit), STORE_MS_MAX, undefined);
    if (result === undefined) {
      throw new SearchError(
        "ERR The cluster store did not confirm the change; it may have been applied or may still be applied",
        null,
      );
    }
    return result;
  }

  async #swap(
    edit: (catalog: Catalog) => Catalog,
  ): Promise<[Catalog, Catalog]> {
    let result!: [Catalog, Catalog];
    try {
      await this.#node.catalog.transact(() => {
        const before = this.#current();
        const after = edit(before);
        checkSize(before, after, CLUSTER_CATALOG_BYTES_MAX);
        result = [before, after];
        return itemOf(after);
      });
      return result;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      throw new SearchError(
        `ERR The cluster store is unreachable: ${error.message}`,
        null,
      );
    }
  }

  /** The catalog that a change is based on. */
  #current(): Catalog {
    const { catalog: { store }, tracker } = this.#node;
    if (store.get(SEARCH_ID) === undefined) {
      const key = searchKey(tracker.membership.cluster);
      const problem = newerFormatOf("search", store.textOf(SEARCH_ID)!) ??
        `The search catalog in the cluster store is corrupt. Delete its key ${key}`;
      throw new SearchError(`ERR ${problem}`, null);
    }
    const value = this.#value;
    return value === undefined || value === this.#adopted
      ? this.#indexes.latest
      : this.#indexes.parse(JSON.parse(value));
  }
}
