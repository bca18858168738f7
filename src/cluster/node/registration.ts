/**
 * Entries of the store by which others know a node: its address, and that it runs.
 * Clients are shown them; no decision about data rests on them.
 *
 * They also decide which of two processes with one node ID continues. A process that
 * finds another one registered follows the first rule that applies:
 *
 * 1. If the entry fences it, it exits.
 * 2. If its own lease has not expired, it takes the entry back and fences the other.
 * 3. If the other answers at the registered address, it exits.
 * 4. It registers. If the other is running after all, that one applies rule 2.
 *
 * So a process exits only on proof of another, which a restored store cannot give.
 */

import { sleep } from "../../base/sleep.ts";
import {
  type Entry,
  type Lease,
  type Outcome,
  type Store,
  StoreError,
} from "../metadata_store/store.ts";
import { FORMATS_TEXT } from "../topology/formats.ts";
import {
  factsText,
  type NodeFacts,
  parseFacts,
} from "../topology/node_facts.ts";
import { aliveKey, nodeKey } from "../topology/store_keys.ts";
import type { StoreMirror } from "../metadata_store/store_mirror.ts";
import type { DuplicateCheck } from "./duplicate_check.ts";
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
  readonly #duplicates: () => DuplicateCheck;
  #lease: Lease | undefined = undefined;
  /** The revision at which the lease got its key; undefined while it has none. */
  #aliveRevision: number | undefined = undefined;
  #hasRegistered = false;
  /** The process that `findDuplicate` has just looked for in vain. */
  #absentRun = "";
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
    duplicates: () => DuplicateCheck,
  ) {
    this.#duplicates = duplicates;
    this.#store = store;
    this.#mirror = mirror;
    this.#identity = identity;
    this.#facts = facts;
  }

  /**
   * Looks for a process that already runs as this node, and changes nothing.
   * @param remembered stands in for the store's entry if that is not read by `deadline`
   */
  async findDuplicate(
    remembered: NodeFacts | undefined,
    deadline: Promise<void>,
  ): Promise<NodeFacts | undefined> {
    const read = async (key: string): Promise<Entry | undefined> => {
      try {
        const reading = await Promise.race([this.#store.read(key), deadline]);
        return reading?.entries.get(key);
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        return undefined;
      }
    };
    const keys = [nodeKey(this.#node), aliveKey(this.#node)];
    const [entry, alive] = await Promise.all(keys.map(read));
    const facts = entry === undefined ? remembered : parseFacts(entry.value);
    if (facts === undefined) return undefined;
    const run = await this.#duplicates().runAt(facts, alive !== undefined);
    if (run !== undefined) return facts;
    if (entry !== undefined) this.#absentRun = facts.run;
    return undefined;
  }

  /** Publishes what has changed; where the store is out of reach, as soon as it is not. */
  async update(): Promise<void> {
    if (this.#isWriting) return;
    this.#isWriting = true;
    while (!this.#isClosed && !this.#isDone()) {
      try {
        await this.#publish();
        if (this.#lostAddresses.size > 0) await this.#publishAddresses();
        await this.#live();
      } catch (error) {
        if (!(error instanceof StoreError)) throw error;
        await sleep(RETRY_MS);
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
    const known = parseFacts(now?.value ?? "");
    const facts = this.#facts(known);
    const isCurrent = now?.value === factsText(facts);
    return { key, revision: now?.revision ?? 0, known, facts, isCurrent };
  }

  /** Another process may have moved the key to its own lease, and taken it along. */
  get #isAlive(): boolean {
    return this.#mirror.revisionOf(aliveKey(this.#node)) ===
      this.#aliveRevision;
  }

  #isDone(): boolean {
    return this.#entry().isCurrent && this.#isAlive &&
      this.#lostAddresses.size === 0;
  }

  async #publish(): Promise<void> {
    const { key, revision, known, facts, isCurrent } = this.#entry();
    if (isCurrent) return;
    if (!["", facts.run, this.#absentRun].includes(known.run)) {
      return await this.#contest();
    }
    this.#absentRun = "";
    await this.#mirror.swap([{ key, revision, value: factsText(facts) }]);
  }

  /** Applies the four rules to the entry of another process. */
  async #contest(): Promise<void> {
    const { key, revision, known: other, facts } = this.#entry();
    if (other.fencedRun === facts.run) return this.#yieldTo(other);
    const fence = factsText({ ...facts, fencedRun: other.run });
    if (this.#aliveRevision !== undefined) {
      const outcome = await this.#commitAlive(this.#lease!, revision, fence);
      if (outcome.kind === "done") return;
      if (outcome.kind === "unknown") throw new StoreError(outcome.reason);
    }
    const hasLease = this.#mirror.get(aliveKey(this.#node)) !== undefined;
    const run = await this.#duplicates().runAt(other, hasLease);
    await this.#mirror.refresh();
    if (this.#isClosed || this.#mirror.revisionOf(key) !== revision) return;
    if (run === other.run) return this.#yieldTo(other);
    // Nobody can reach a copy that announces the address of this process.
    const isUnreachable = run === facts.run && this.#hasRegistered;
    const value = isUnreachable ? fence : factsText(facts);
    await this.#mirror.swap([{ key, revision, value }]);
  }

  #yieldTo(other: NodeFacts): void {
    this.#isClosed = true;
    this.#duplicates().yieldTo(other);
  }

  async #live(): Promise<void> {
    const { revision, isCurrent } = this.#entry();
    if (this.#isClosed || this.#isAlive || !isCurrent) return;
    const lease = this.#lease ??= await this.#store.openLease(LEASE_MS, () => {
      this.#lease = undefined;
      this.#aliveRevision = undefined;
      // The store may have lost more than the lease.
      this.#mirror.tryRefresh().then(() => this.update());
    });
    const outcome = await this.#commitAlive(lease, revision);
    if (outcome.kind === "done") return;
    await this.#mirror.refresh();
    if (this.#entry().revision === revision) {
      throw new StoreError(outcome.reason);
    }
  }

  /**
   * Attaches the node's key to a lease, unless that has expired.
   * @param revision the one that the node's facts must have
   * @param facts replaces them in the same transaction
   */
  async #commitAlive(
    lease: Lease,
    revision: number,
    facts?: string,
  ): Promise<Outcome> {
    const key = nodeKey(this.#node);
    const outcome = await this.#mirror.commit({
      conditions: [{ key, revision }],
      changes: [
        { key: aliveKey(this.#node), value: FORMATS_TEXT, lease },
        ...facts === undefined ? [] : [{ key, value: facts }],
      ],
    });
    if (outcome.kind === "done" && lease === this.#lease) {
      this.#aliveRevision = outcome.revision;
      this.#hasRegistered = true;
    }
    return outcome;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lease?.release();
  }
}
