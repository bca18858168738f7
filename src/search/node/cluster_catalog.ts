/**
 * The search definitions of a cluster: a document of the cluster's catalog, with its own key
 * and format (decisions 0080 and 0091).
 */

import { StoreError } from "../../cluster/metadata_store/store.ts";
import { memberOf, newerFormatOf } from "../../cluster/topology/formats.ts";
import { searchKey } from "../../cluster/topology/store_keys.ts";
import type { Call } from "../../framework/call.ts";
import {
  type Catalog,
  catalogCommands,
  type Command,
  EMPTY_CATALOG,
  isEmpty,
} from "../catalog/catalog.ts";
import { checkSize, dropIndex } from "../catalog/changes.ts";
import { isClientError } from "../catalog/errors.ts";
import { CLUSTER_CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { SearchError } from "../model/errors.ts";
import { CatalogHistory } from "./catalog_history.ts";
import type { Indexes } from "./indexes.ts";
import { withinCheckedPrefixes } from "./prefix_uses.ts";
import type { ClusterNode } from "../../cluster/node/cluster_node.ts";
import { deleteKeysInShards } from "./delete_keys.ts";
import type { Server } from "../../server/server.ts";
import { within } from "../../base/sleep.ts";
import type { CatalogDocument } from "../../cluster/catalog/node/catalog.ts";
import { formatsOf } from "../../cluster/catalog/node/catalog_store.ts";

const FORMAT = 1;
/** Asks a node to read the store now. */
const QUESTION = "search-catalog";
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

function isCommands(value: unknown): value is Command[] {
  return Array.isArray(value) &&
    value.every((one) =>
      Array.isArray(one) && one.length > 0 &&
      one.every((word) => typeof word === "string")
    );
}

/** Keeps this node's catalog in step with the store. */
export class ClusterCatalog implements CatalogDocument {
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
    return formatsOf(this.#node.view).search >= FORMAT;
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
    await this.#node.catalog.store.confirm(QUESTION, "");
    await this.#whenAdopted();
    return result;
  }

  async #swap(
    edit: (catalog: Catalog) => Catalog,
  ): Promise<[Catalog, Catalog]> {
    const { catalog, keeper } = this.#node;
    let result!: [Catalog, Catalog];
    try {
      await keeper.mirror.refresh();
      await catalog.store.update(() => {
        const before = this.#current();
        const after = edit(before);
        checkSize(before, after, CLUSTER_CATALOG_BYTES_MAX);
        result = [before, after];
        const commands = catalogCommands(after);
        const value = JSON.stringify({ format: FORMAT, commands });
        return [{ key: this.#key, value }];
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
    if (!this.#isGateOpen) {
      throw new SearchError(
        "ERR Search is available once all nodes of the cluster support it. CLUSTER MEMBERS shows their releases",
        null,
      );
    }
    this.follow();
    if (this.#text === undefined) return this.#indexes.latest;
    if (typeof this.#stored !== "string") return this.#stored;
    throw new SearchError(`ERR ${this.#stored}`, null);
  }
}
