/** A watch on keys in etcd, which is opened anew wherever it broke off. */

import { Backoff } from "../../../base/backoff.ts";
import type { EtcdClient, EtcdMessage } from "./client.ts";
import { AnswerTooLongError, EtcdError } from "./error.ts";
import { type EtcdKeys, numberOf } from "./keys.ts";
import type { Change, Watch, Watcher } from "../store.ts";

/** Pause before it is opened anew; twice as long each time that this fails. */
const RETRY_MS_MIN = 50;
const RETRY_MS_MAX = 4000;

/** A watch that resumes from its last revision after a disconnection. */
export class EtcdWatch implements Watch {
  readonly #client: EtcdClient;
  readonly #keys: EtcdKeys;
  readonly #prefix: string;
  readonly #watcher: Watcher;
  readonly #onClosed: () => void;
  readonly #end = new AbortController();
  /** All changes up to this revision have been told. */
  #after: number;
  readonly #retries = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX, RETRY_MS_MIN);
  /** The stream has ended, and etcd has not answered since. */
  #isInterrupted = false;

  constructor(
    client: EtcdClient,
    keys: EtcdKeys,
    request: { readonly prefix: string; readonly after: number },
    watcher: Watcher,
    onClosed: () => void,
  ) {
    this.#client = client;
    this.#keys = keys;
    this.#prefix = request.prefix;
    this.#after = request.after;
    this.#watcher = watcher;
    this.#onClosed = onClosed;
    this.#run();
  }

  get #isClosed(): boolean {
    return this.#end.signal.aborted;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#end.abort();
    this.#onClosed();
  }

  /** Some changes cannot be had: the watcher has to read anew. */
  #giveUp(): void {
    if (this.#isClosed) return;
    this.close();
    this.#watcher.onForgotten();
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#follow();
      } catch (error) {
        // etcd sends up to 1,000 missed revisions as one message.
        if (error instanceof AnswerTooLongError) this.#giveUp();
        if (!(error instanceof EtcdError)) throw error;
      }
      if (this.#isClosed) return;
      if (!this.#isInterrupted) this.#watcher.onInterrupted?.();
      this.#isInterrupted = true;
      await pause(this.#retries.fail(), this.#end.signal);
    }
  }

  async #follow(): Promise<void> {
    const request = {
      ...this.#keys.under(this.#prefix),
      // Not the revision behind it: where that is the last one that was forgotten, etcd
      // would go on, but may have lost a removal that was made there.
      start_revision: String(this.#after),
    };
    const messages = this.#client.stream(
      "/v3/watch",
      { create_request: request },
      this.#end.signal,
    );
    for await (const message of messages) {
      if (this.#isClosed) return;
      if (message.canceled === true) {
        if (message.compact_revision !== undefined) this.#giveUp();
        return;
      }
      if (message.created === true && await this.#hasGoneBack(message)) {
        return this.#giveUp();
      }
      if (this.#isInterrupted) this.#watcher.onInterrupted?.();
      this.#isInterrupted = false;
      this.#retries.reset();
      this.#tell(message);
    }
  }

  /** A wiped or restored etcd would wait silently for a revision that it has not reached. */
  async #hasGoneBack(created: EtcdMessage): Promise<boolean> {
    const isBehind = ({ header }: EtcdMessage) =>
      numberOf((header as EtcdMessage).revision) < this.#after;
    // One member may lag; a linearizable read does not.
    const request = { key: this.#keys.encode("") };
    return isBehind(created) &&
      isBehind(await this.#client.ask("/v3/kv/range", request));
  }

  /** A message has all changes of a revision, and perhaps those of several. */
  #tell(message: EtcdMessage): void {
    const byRevision = new Map<number, Change[]>();
    for (const event of (message.events ?? []) as EtcdMessage[]) {
      const { key, value, revision } = this.#keys.entryOf(event.kv);
      if (revision <= this.#after) continue;
      const changes = byRevision.getOrInsert(revision, []);
      changes.push({ key, value: event.type === "DELETE" ? null : value });
    }
    for (const [revision, changes] of byRevision) {
      if (this.#isClosed) return;
      this.#after = revision;
      this.#watcher.onCommit({ revision, changes });
    }
  }
}

function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    };
    const timer = setTimeout(end, durationMs);
    signal.addEventListener("abort", end);
  });
}
