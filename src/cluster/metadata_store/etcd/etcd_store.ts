/** A store in etcd, which decides among nodes on many machines. */

import type { HttpClient } from "../../../base/interfaces.ts";
import { EtcdClient, type EtcdMessage, type EtcdSettings } from "./client.ts";
import { EtcdError, OVER_QUOTA } from "./error.ts";
import { etcdHistory } from "./history.ts";
import { encode, EtcdKeys, numberOf } from "./keys.ts";
import { EtcdWatch } from "./watch.ts";
import { KeptLeases } from "../kept_lease.ts";
import {
  assertTransaction,
  type Change,
  type Condition,
  type Lease,
  type Outcome,
  type Reading,
  type Store,
  StoreError,
  type StoreHistory,
  type Transaction,
  type Watch,
  type Watcher,
} from "../store.ts";

const QUOTA_ADVICE =
  "etcd is over its quota: run etcdctl compact REVISION, etcdctl defrag --cluster and etcdctl alarm disarm";

/** The cluster store on etcd's transactions, watches and leases. */
export class EtcdStore implements Store {
  readonly history: StoreHistory;
  readonly #client: EtcdClient;
  readonly #keys: EtcdKeys;
  readonly #watches = new Set<Watch>();
  readonly #leases = new KeptLeases({
    renew: async (id) => {
      const answer = await this.#ask("/v3/lease/keepalive", { ID: id });
      return numberOf((answer.result as EtcdMessage).TTL) > 0;
    },
    release: async (id) => {
      await this.#ask("/v3/lease/revoke", { ID: id });
    },
  });

  /** @param prefix of the store's keys in etcd; not empty */
  constructor(http: HttpClient, settings: EtcdSettings, prefix: string) {
    this.#client = new EtcdClient(http, settings);
    this.#keys = new EtcdKeys(`${prefix}/`);
    this.history = etcdHistory(this.#ask.bind(this), this.#keys);
  }

  async read(prefix: string): Promise<Reading> {
    const answer = await this.#ask("/v3/kv/range", this.#keys.under(prefix));
    const entries = ((answer.kvs ?? []) as unknown[])
      .map((message) => this.#keys.entryOf(message));
    return {
      revision: revisionOf(answer),
      entries: new Map(entries.map((entry) => [entry.key, entry])),
    };
  }

  async commit(transaction: Transaction): Promise<Outcome> {
    assertTransaction(transaction);
    const message = {
      compare: transaction.conditions.map((each) => this.#compare(each)),
      success: transaction.changes.map((each) => this.#operation(each)),
    };
    try {
      // Where nobody answers, it is better not sent than sent with an unknown outcome.
      await this.#ask("/v3/kv/range", { key: this.#keys.encode("") });
      const answer = await this.#client.askOnce("/v3/kv/txn", message);
      return answer.succeeded === true
        ? { kind: "done", revision: revisionOf(answer) }
        : { kind: "refused", reason: "a transaction condition failed" };
    } catch (error) {
      const isUnknown = error instanceof EtcdError &&
        error.kind === "unanswered";
      const { message: reason } = toStoreError(error);
      return { kind: isUnknown ? "unknown" : "refused", reason };
    }
  }

  /** etcd checks quota and permissions before the conditions, which here never hold. */
  async probeWrite(): Promise<string | undefined> {
    const key = "probe";
    try {
      await this.#client.ask("/v3/kv/txn", {
        compare: [0, 1].map((revision) => this.#compare({ key, revision })),
        success: [this.#operation({ key, value: "" })],
      });
      return undefined;
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (OVER_QUOTA.test(error.message)) return QUOTA_ADVICE;
      if (error.kind === "refused") return error.message;
      throw toStoreError(error);
    }
  }

  #compare(condition: Condition): EtcdMessage {
    const key = this.#keys.encode(condition.key);
    // Without `result`, that is EQUAL. A key that is absent has revision 0.
    return "value" in condition
      ? { key, target: "VALUE", value: encode(condition.value) }
      : { key, target: "MOD", mod_revision: String(condition.revision) };
  }

  #operation({ key, value, lease }: Change): EtcdMessage {
    const name = this.#keys.encode(key);
    if (value === null) return { request_delete_range: { key: name } };
    return {
      request_put: {
        key: name,
        value: encode(value),
        ...lease !== undefined && { lease: lease.id },
      },
    };
  }

  watch(prefix: string, after: number, watcher: Watcher): Watch {
    const watch = new EtcdWatch(
      this.#client,
      this.#keys,
      { prefix, after },
      watcher,
      () => this.#watches.delete(watch),
    );
    this.#watches.add(watch);
    return watch;
  }

  async openLease(ttlMs: number, onEnded: () => void): Promise<Lease> {
    const ttl = Math.ceil(ttlMs / 1000);
    const answer = await this.#ask("/v3/lease/grant", { TTL: String(ttl) });
    // etcd gives a longer one if its own elections take longer.
    const givenMs = numberOf(answer.TTL) * 1000;
    return this.#leases.keep(String(answer.ID), givenMs, onEnded);
  }

  /**
   * Continues with other members of the same etcd. Leases and watches stay.
   * @param http present if the certificates have changed
   */
  reconnect(settings: EtcdSettings, http?: HttpClient): void {
    this.#client.useSettings(settings);
    if (http !== undefined) this.#client.useHttp(http);
  }

  close(): Promise<void> {
    for (const watch of [...this.#watches]) watch.close();
    this.#leases.abandon();
    this.#client.close();
    return Promise.resolve();
  }

  /** A request that may be repeated: reading, and everything about leases. */
  async #ask(path: string, message: EtcdMessage): Promise<EtcdMessage> {
    try {
      return await this.#client.ask(path, message);
    } catch (error) {
      throw toStoreError(error);
    }
  }
}

/** Throws errors of the program again. */
function toStoreError(error: unknown): StoreError {
  if (error instanceof StoreError) return error;
  if (!(error instanceof EtcdError)) throw error;
  return new StoreError(`cannot use etcd: ${error.message}`);
}

function revisionOf(answer: EtcdMessage): number {
  return numberOf((answer.header as EtcdMessage).revision);
}
