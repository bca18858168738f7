/**
 * Entries of the store by which others know a node: its address, and that it runs.
 * Clients are shown them; no decision about data rests on them.
 */

import { type Lease, type Store, StoreError } from "../metadata_store/store.ts";
import { FORMATS, formatsText } from "../topology/formats.ts";
import {
  factsText,
  type NodeFacts,
  parseFacts,
} from "../topology/node_facts.ts";
import { aliveKey, nodeKey } from "../topology/store_keys.ts";
import type { StoreMirror } from "../metadata_store/store_mirror.ts";
import type { Identity } from "./identity.ts";

/** Time after which a node that is gone counts as such, where leases take time. */
const LEASE_MS = 5000;
const RETRY_MS = 500;

/** Publishes this node's facts in the store, and keeps its lease. */
export class Registration {
  readonly #store: Store;
  readonly #mirror: StoreMirror;
  readonly #identity: Identity;
  readonly #facts: (known: NodeFacts) => NodeFacts;
  #lease: Lease | undefined = undefined;
  /** Node that the lease speaks for. */
  #aliveNode: string | undefined = undefined;
  /** Addresses that the entries of other nodes lack, by node. */
  readonly #lostAddresses = new Map<string, string>();
  #isWriting = false;
  #isClosed = false;

  /** @param facts returns the facts to publish, given those that are published */
  constructor(
    store: Store,
    mirror: StoreMirror,
    identity: Identity,
    facts: (known: NodeFacts) => NodeFacts,
  ) {
    this.#store = store;
    this.#mirror = mirror;
    this.#identity = identity;
    this.#facts = facts;
  }

  /** Publishes what has changed; where the store is out of reach, as soon as it is not. */
  async update(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    while (!this.#isClosed && !this.#isDone()) {
      try {
        await this.#publish();
        await this.#live();
        if (this.#lostAddresses.size > 0) await this.#publishAddresses();
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
      }
    }
    this.#isWriting = false;
  }

  /** Has the next `update` publish another node's address, unless it has one by then. */
  restoreAddress(node: string, ip: string): void {
    this.#lostAddresses.set(node, ip);
  }

  async #publishAddresses(): Promise<void> {
    for (const [node, ip] of this.#lostAddresses) {
      const key = nodeKey(node);
      const now = this.#mirror.get(key);
      const facts = parseFacts(now?.value ?? "");
      if (now === undefined || facts.ip !== "") {
        this.#lostAddresses.delete(node);
        continue;
      }
      const value = factsText({ ...facts, ip });
      await this.#mirror.swap([{ key, revision: now.revision, value }]);
    }
  }

  get #node(): string {
    return this.#identity.ids.node;
  }

  /** The entry that is there, and what it should be. */
  #entry() {
    const key = nodeKey(this.#node);
    const now = this.#mirror.get(key);
    const value = factsText(this.#facts(parseFacts(now?.value ?? "")));
    return { key, now, value };
  }

  #isDone(): boolean {
    const { now, value } = this.#entry();
    return now?.value === value && this.#aliveNode === this.#node &&
      this.#lostAddresses.size === 0;
  }

  async #publish(): Promise<void> {
    const { key, now, value } = this.#entry();
    if (now?.value === value) return;
    const revision = now?.revision ?? 0;
    await this.#mirror.swap([{ key, revision, value }]);
  }

  async #live(): Promise<void> {
    const node = this.#node;
    if (this.#aliveNode === node) return;
    const lease = this.#lease ??= await this.#store.openLease(LEASE_MS, () => {
      this.#lease = undefined;
      this.#aliveNode = undefined;
      this.#returnAfterLoss();
    });
    const outcome = await this.#store.commit({
      conditions: [],
      changes: [{ key: aliveKey(node), value: formatsText(FORMATS), lease }],
    });
    if (outcome.kind !== "done") throw new StoreError(outcome.reason);
    this.#aliveNode = node;
  }

  /** The store may have lost more than the lease. */
  async #returnAfterLoss(): Promise<void> {
    try {
      await this.#mirror.refresh();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
    }
    await this.update();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lease?.release();
  }
}
