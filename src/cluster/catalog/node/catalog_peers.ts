/** The exchange of the catalog's entries between nodes. */

import { STORE_OPERATIONS_MAX } from "../../../base/limits.ts";
import { sleep, within } from "../../../base/sleep.ts";
import type { Links } from "../../bus/links.ts";
import type { Entry } from "../../metadata_store/store.ts";
import type { ViewTracker } from "../../node/view_tracker.ts";
import {
  batches,
  type CatalogEntry,
  digestOf,
  entryText,
  idOf,
  idOfKey,
  keyOf,
  parseEntry,
  parseStored,
  storedText,
} from "../entries.ts";

/** Carries entries as the store has them, and is answered when the node has applied them. */
const CHANGED = "catalog-changed";
/** The same for search definitions.  */
const SEARCH_CHANGED = "search-catalog";
/** Asks for the entries from a position on, unless they have the digest that follows it. */
const PULL = "catalog-pull";
/** A change waits so long for the entries of a node that has just connected. */
const PULL_MS_MAX = 2000;
/** Longer than it takes the store to notice that a node has gone. */
const NODES_MS_MAX = 10_000;
const ASK_AGAIN_MS = 100;
/** A node that seems to have gone, but still has a link, gets so long. */
const ABSENT_MS_MAX = 1000;

/** The other nodes, by whether they have a change. */
export interface Confirmation {
  /** All have answered, and have it on disk. */
  readonly isUnanimous: boolean;
  /** A node that runs and has not answered. */
  readonly silent: string | undefined;
}

/** What the exchange needs of this node's catalog. */
export interface LocalCatalog {
  cluster(): string;
  /** Returns undefined until the node has caught up. */
  entries(): [id: string, entry: CatalogEntry][] | undefined;
  merge(entry: CatalogEntry): void;
  /** All entries of a node that has caught up have been merged. */
  onPulled(): void;
  /** Resolves when entries are in force, to whether they are also on disk. */
  whenKept(entries: readonly CatalogEntry[]): Promise<boolean>;
}

/** Sends changes to the other nodes, and pulls the entries of each node that connects. */
export class CatalogPeers {
  readonly #tracker: ViewTracker;
  readonly #links: Links;
  readonly #local: LocalCatalog;
  /** The nodes whose entries have all been merged since they connected. */
  readonly #pulled = new Set<string>();
  readonly #pulling = new Map<string, Promise<boolean>>();

  constructor(tracker: ViewTracker, links: Links, local: LocalCatalog) {
    this.#tracker = tracker;
    this.#links = links;
    this.#local = local;
    links.answer(CHANGED, (text) => this.#receive(text));
    links.answer(SEARCH_CHANGED, (text) => this.#receive(text));
    links.answer(PULL, (text) => this.#page(text));
  }

  get #others(): string[] {
    const { nodes, me } = this.#tracker.view;
    return [...nodes.keys()].filter((node) => node !== me);
  }

  get hasPulledAll(): boolean {
    return this.#others.every((node) => this.#pulled.has(node));
  }

  /** A node has connected, and may have entries that this one has missed. */
  noteLinked(node: string): void {
    this.#pulled.delete(node);
    this.pull();
  }

  /** Asks the connected nodes whose entries this one has not got yet. */
  pull(): void {
    for (const node of this.#others) {
      const isDue = !this.#pulled.has(node) && !this.#pulling.has(node) &&
        this.#links.isLinked(node);
      if (!isDue) continue;
      this.#pulling.set(
        node,
        this.#pull(node).finally(() => this.#pulling.delete(node)),
      );
    }
  }

  /** Resolves when this node has the entries of the connected nodes (C3), or those are slow. */
  async whenPulled(): Promise<void> {
    this.pull();
    await within(Promise.all(this.#pulling.values()), PULL_MS_MAX, undefined);
  }

  /** Asks all nodes again, and resolves to whether this one has the entries of each. */
  async pullAll(): Promise<boolean> {
    const others = this.#others;
    if (!others.every((node) => this.#links.isLinked(node))) return false;
    const pulls = Promise.all(others.map((node) => this.#pull(node)));
    return (await within(pulls, PULL_MS_MAX, [false])).every(Boolean);
  }

  async #pull(node: string): Promise<boolean> {
    const digest = this.#digest;
    for (let from = 0;;) {
      const text = await this.#links.ask(node, PULL, `${from} ${digest}`).catch(
        () => "",
      );
      const [cluster, ...texts]: string[] = JSON.parse(text || "[]");
      if (cluster !== this.#local.cluster()) return false;
      if (texts.length === 0) break;
      for (const entry of texts.flatMap((one) => parseEntry(one) ?? [])) {
        this.#local.merge(entry);
      }
      from += texts.length;
    }
    this.#pulled.add(node);
    this.#local.onPulled();
    return true;
  }

  get #digest(): string {
    const entries = this.#local.entries() ?? [];
    return digestOf(
      entries.map(([id, { version }]) => id + version).sort().join(),
    );
  }

  #page(text: string): string {
    const [from, digest] = text.split(" ");
    const entries = this.#local.entries()?.map(([, entry]) => entry);
    if (entries === undefined) return "";
    const [page = []] = from === "0" && digest === this.#digest ? [] : batches(
      entries.slice(Number(from), Number(from) + STORE_OPERATIONS_MAX),
    );
    return JSON.stringify([this.#local.cluster(), ...page.map(entryText)]);
  }

  /** Sends entries to the other nodes (C4). */
  announce(entries: readonly CatalogEntry[]): Promise<Confirmation> {
    const stored = entries.map((entry): Entry => {
      const key = keyOf(this.#local.cluster(), idOf(entry));
      const [value, known] = [storedText(entry), this.#tracker.mirror.get(key)];
      return known?.value === value ? known : { key, value, revision: 0 };
    });
    const question = entries[0].part === "search" ? SEARCH_CHANGED : CHANGED;
    return this.confirm(question, JSON.stringify(stored));
  }

  async #receive(text: string): Promise<string> {
    this.#tracker.catchUp();
    const stored: Entry[] = JSON.parse(text);
    const entries = stored.flatMap(({ key, value }) => {
      const id = idOfKey(this.#local.cluster(), key);
      if (id === undefined) throw new Error("another cluster");
      return parseStored(id, value) ?? [];
    });
    for (const entry of entries) this.#local.merge(entry);
    return await this.#local.whenKept(entries) ? "" : "unsaved";
  }

  /** Asks each other node until it answers, or has gone. An empty answer means "on disk". */
  async confirm(question: string, text: string): Promise<Confirmation> {
    this.#tracker.catchUp();
    const others = this.#others;
    const answers = await Promise.all(
      others.map((node) => this.#ask(node, question, text)),
    );
    return {
      isUnanimous: answers.every((answer) => answer === ""),
      silent: others.find((node, at) =>
        answers[at] === undefined && this.#runs(node)
      ),
    };
  }

  #runs(node: string): boolean {
    return this.#tracker.view.nodes.get(node)?.health === "online";
  }

  async #ask(
    node: string,
    question: string,
    text: string,
  ): Promise<string | undefined> {
    let answer: Promise<string | undefined> | undefined = undefined;
    for (let ms = 0; ms < NODES_MS_MAX; ms += ASK_AGAIN_MS) {
      const isAwaited = this.#runs(node) ||
        ms < ABSENT_MS_MAX && this.#links.isLinked(node);
      if (!isAwaited) break;
      answer ??= this.#links.ask(node, question, text).catch(() => undefined);
      const found: string | undefined | null = await within(
        answer,
        ASK_AGAIN_MS,
        null,
      );
      if (typeof found === "string") return found;
      if (found === null) continue;
      answer = undefined;
      await sleep(ASK_AGAIN_MS);
    }
    return undefined;
  }
}
