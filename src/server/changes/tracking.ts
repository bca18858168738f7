/**
 * Client-side caching (CLIENT TRACKING): remembers which keys clients have
 * read, and tells them once a key has changed; or, in broadcasting mode, tells
 * of every changed key that begins with a prefix.
 *
 * Which keys a command reads follows from the command table; which keys changed
 * is what the core logged. As in Redis, keys count regardless of their
 * database, the table holds ids of clients that may be gone, and a client is
 * not told of its own command's changes before that has replied.
 */

import {
  RETAINED_NAME_BYTES,
  TRACKING_EVICTED_MAX,
  TRACKING_STALE_IDS_MAX,
} from "../../base/limits.ts";
import type { Client, TrackingState } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import type {
  TrackingControl,
  TrackingOptions,
} from "../../framework/services.ts";
import type { Core } from "../../core/mod.ts";
import type { Outcomes } from "./outcomes.ts";
import { trackedKeyBytes, TrackingTable } from "./tracking_table.ts";
import type { ChangeLog, KeyListener } from "../../keyspace/mod.ts";

const READONLY = FLAG_BITS.readonly;
const MOVABLE_KEYS = FLAG_BITS.movablekeys;

/** Keys that are looked at in a row when some have gone to another node. */
const LEFT_AT_ONCE = 1000;

const CHANNEL = "__redis__:invalidate";

/** Clients that hear of keys with a prefix. */
interface Audience {
  readonly clients: Set<Client>;
  /** Keys changed since they were last told, and who changed them last. */
  keys: Map<string, Client | undefined>;
  /** The same for keys that changed on other nodes. */
  remoteKeys: Map<string, Client | undefined>;
}

/** Connects the tracking clients of a forwarding port to the changes of all shards. */
export interface TrackingRelay {
  /** Whether a client is told of changes on other nodes. */
  covers(client: Client): boolean;
  /** Whether a replica's client hears of replicated writes from the master instead. */
  hearsMaster(client: Client): boolean;
  /** The client of this node for which a proxy client writes, or else that one itself. */
  authorOf(client: Client): Client | undefined;
  /** Has the owners of keys track them; returns what to call behind the reply. */
  track(client: Client, keys: readonly string[]): () => void;
  /** A client has turned tracking on, or is about to turn it off. */
  onTracking(client: Client, isOn: boolean): void;
  onKeyChanged(key: string, author: Client | undefined): void;
  onFlushed(): void;
}

/** Parts of the server that tracking uses. */
export interface TrackingParts {
  readonly core: Core;
  readonly keys: ChangeLog;
  readonly outcomes: Outcomes;
  readonly clientOf: (id: number) => Client | undefined;
  /** `tracking-table-max-keys` */
  readonly keysMax: () => number;
  /** Counts memory that is kept for clients; the table may take half of its limit. */
  readonly retained: { add(bytes: number): void; readonly bytesMax: number };
}

/** Memory of a prefix. */
function bytesOf(name: string): number {
  return name.length + RETAINED_NAME_BYTES;
}

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`;
}

/** Keys as an array, which both protocol versions write alike. */
function keyArray(keys: readonly string[]): string {
  return `*${keys.length}\r\n${keys.map(bulk).join("")}`;
}

export class Tracking implements TrackingControl, KeyListener {
  readonly isSelective = true;
  /** The client whose command is being looked at or run. */
  current: Client | undefined = undefined;
  /** Its command is being run: it has no reply yet. */
  isExecuting = false;
  /** Present in a node of a cluster. */
  relay: TrackingRelay | undefined = undefined;
  /** Other nodes track keys of this one, and need to know who changes them. */
  isObserved = false;

  readonly #parts: TrackingParts;
  /** Clients that are told. */
  readonly #clients = new Set<Client>();
  /** Clients that are, or were, told: their ids may be in the table. */
  readonly #known = new Set<Client>();
  /** Whether any client is known; asked several times for each command. */
  #isActive = false;
  readonly #table: TrackingTable;
  readonly #audiences = new Map<string, Audience>();
  /** Keys that the current client is told of after its reply; null: all keys. */
  #pending: (string | null)[] = [];
  #isBroadcastDue = false;
  /** The server itself is removing keys. */
  #isDropping = false;
  /** Messages about such keys, to be sent when the turn is over. */
  #later: { client: Client; keys: string }[] = [];
  /** Times in a row that the table was found too large. */
  #overfull = 0;
  readonly #isGone = (id: number): boolean =>
    this.#parts.clientOf(id) === undefined;

  constructor(parts: TrackingParts) {
    this.#parts = parts;
    this.#table = new TrackingTable(
      parts.core.hashSeed,
      parts.keys.interest.newGroup(),
      (bytes) => parts.retained.add(bytes),
    );
  }

  /** Whether changes of keys may concern anybody. */
  get isActive(): boolean {
    return this.#isActive;
  }

  /** The client whose change is being reported; undefined for the server's own. */
  get author(): Client | undefined {
    return this.#isDropping ? undefined : this.current;
  }

  get clientCount(): number {
    return this.#clients.size;
  }

  get keyCount(): number {
    return this.#table.keyCount;
  }

  get itemCount(): number {
    return this.#table.itemCount;
  }

  get prefixCount(): number {
    return this.#audiences.size;
  }

  // ---------------------------------------------------------------- clients

  enable(client: Client, options: TrackingOptions): void {
    const { prefixes, ...modes } = options;
    const old = client.tracking;
    const all = new Set(old?.prefixes);
    if (options.isBroadcast) {
      for (const prefix of prefixes.length === 0 ? [""] : prefixes) {
        if (!all.has(prefix)) this.#countPrefix(client, bytesOf(prefix));
        all.add(prefix);
        this.#audienceOf(prefix).clients.add(client);
      }
    }
    client.tracking = {
      ...modes,
      isBroken: false,
      isCachingGiven: old?.isCachingGiven ?? false,
      prefixes: all,
    };
    this.#clients.add(client);
    this.relay?.onTracking(client, true);
    if (this.#known.has(client)) return;
    this.#known.add(client);
    this.#isActive = true;
    this.#parts.keys.add(this);
  }

  disable(client: Client): void {
    const { tracking } = client;
    if (tracking === undefined) return;
    this.relay?.onTracking(client, false);
    for (const prefix of tracking.prefixes) {
      const audience = this.#audiences.get(prefix);
      this.#countPrefix(client, -bytesOf(prefix));
      audience?.clients.delete(client);
      if (audience?.clients.size !== 0) continue;
      this.#audiences.delete(prefix);
      this.#parts.keys.interest.countPrefix(prefix, -1);
    }
    client.tracking = undefined;
    this.#clients.delete(client);
  }

  /** Forgets a client that goes. */
  remove(client: Client): void {
    this.disable(client);
    if (!this.#known.delete(client) || this.#known.size > 0) return;
    this.#isActive = false;
    this.#clear();
    this.#parts.keys.remove(this);
  }

  #audienceOf(prefix: string): Audience {
    let audience = this.#audiences.get(prefix);
    if (audience === undefined) {
      audience = { clients: new Set(), keys: new Map(), remoteKeys: new Map() };
      this.#audiences.set(prefix, audience);
      this.#parts.keys.interest.countPrefix(prefix, 1);
    }
    return audience;
  }

  #clear(): void {
    this.#table.clear();
    for (const client of this.#known) client.trackedBytes = 0;
  }

  #countPrefix(client: Client, bytes: number): void {
    client.retainedBytes += bytes;
    this.#parts.retained.add(bytes);
  }

  // --------------------------------------------------------------- commands

  /** A command begins to run. */
  begin(client: Client): void {
    this.current = client;
    this.isExecuting = true;
  }

  /** Neither asked for nor not declined. */
  #isNotWanted({ isOptIn, isOptOut, isCachingGiven }: TrackingState): boolean {
    return (isOptIn && !isCachingGiven) || (isOptOut && isCachingGiven);
  }

  /** A command that is part of another one has run; its arguments are still there. */
  afterNested(client: Client, entry: CommandEntry): void {
    this.#parts.keys.drain();
    this.remember(client, entry);
  }

  /** A command has run and replied; its arguments are still there. */
  afterCommand(client: Client, entry: CommandEntry): void {
    this.afterNested(client, entry);
    this.afterChanges(client);
  }

  /** Tells a client of its own changes, behind its reply. */
  afterChanges(client: Client): void {
    this.#parts.keys.drain();
    this.isExecuting = false;
    if (this.#pending.length === 0) return;
    const pending = this.#pending;
    this.#pending = [];
    if (client.tracking === undefined) return;
    for (const key of pending) {
      this.#send(client, key === null ? null : keyArray([key]));
    }
  }

  /** CLIENT CACHING counts for one command or transaction, those of CLIENT aside. */
  endCaching(client: Client, entry: CommandEntry | undefined): void {
    const { tracking } = client;
    if (tracking === undefined || client.inMulti) return;
    if (client.wait?.state === "postponed") return;
    if (!entry?.traits.keepsCaching) tracking.isCachingGiven = false;
  }

  /**
   * Notes the keys that a reading command has given to the client, whose script
   * may have called it. The command's arguments are still there.
   */
  remember(client: Client, entry: CommandEntry): void {
    const { tracking } = client;
    if (tracking === undefined || tracking.isBroadcast) return;
    // Scripts are noted for what they call.
    const isReader = (entry.flagBits & READONLY) !== 0 &&
      entry.spec.group !== "scripting";
    if (!isReader || this.#isNotWanted(tracking)) return;
    const { firstKey, lastKey, keyStep, spec } = entry;
    const { x } = this.#parts.core;
    const isPlain = spec.getKeys === undefined && firstKey > 0 &&
      (entry.flagBits & MOVABLE_KEYS) === 0;
    if (isPlain) {
      const last = lastKey < 0 ? x.frameCount() + lastKey : lastKey;
      for (let i = firstKey; i <= last; i += keyStep) this.#note(client, i);
    } else {
      for (
        const { index } of getKeys(
          spec,
          new FrameArguments(this.#parts.core, 0),
        )
      ) {
        this.#note(client, index);
      }
    }
  }

  /**
   * For keys that a client reads from another node, whose changes are not seen here.
   * Returns a function that invalidates those that the client may cache.
   */
  invalidator(client: Client, keys: readonly string[]): () => void {
    return this.#invalidatorOf(client, this.#cachedOf(client, keys));
  }

  #invalidatorOf(client: Client, cached: readonly string[]): () => void {
    return () => {
      if (client.tracking === undefined) return;
      // One message per key, as in Redis: redis-py fails on a list of MGET's keys.
      for (const key of cached) this.#send(client, keyArray([key]));
    };
  }

  /**
   * Like `invalidator`, but the keys that are read are tracked at their owners. The client's
   * copies of the keys that it writes are invalidated behind the reply, as on one server.
   */
  tracker(
    client: Client,
    read: readonly string[],
    written: readonly string[],
  ): () => void {
    if (!this.relay?.covers(client)) return this.invalidator(client, read);
    const afterReads = this.relay.track(client, this.#cachedOf(client, read));
    return () => {
      afterReads();
      if (client.tracking?.isNoLoop !== false) return;
      for (const key of written) {
        if (this.#table.hasReader(key, client.id)) this.invalidate(key);
      }
    };
  }

  /**
   * Like `tracker`, for keys that a script reads without having declared them. Its
   * `CLIENT CACHING` has ended by then, so they are tracked in any case.
   */
  undeclaredTracker(client: Client, keys: readonly string[]): () => void {
    const covered = coveredOf(client, keys);
    return this.relay?.covers(client)
      ? this.relay.track(client, covered)
      : this.#invalidatorOf(client, covered);
  }

  /** Those of the keys that the client's present command lets it cache. */
  #cachedOf(client: Client, keys: readonly string[]): readonly string[] {
    return this.#isNotWanted(client.tracking!) ? [] : coveredOf(client, keys);
  }

  /** A client has been sent the reply of a forwarded command that read a key. */
  afterRemoteRead(client: Client, key: string, isStale: boolean): void {
    if (client.tracking === undefined) return;
    if (isStale) this.#send(client, keyArray([key]));
    else if (!client.tracking.isBroadcast) this.#noteKey(client, key);
  }

  #note(client: Client, index: number): void {
    const { core } = this.#parts;
    this.#noteKey(
      client,
      core.text(core.x.argPtr(index), core.x.argLength(index)),
    );
  }

  #noteKey(client: Client, key: string): void {
    // One command or script has read more than `limitTable` could give up in time.
    if (this.#table.bytes > this.#parts.retained.bytesMax) {
      this.#tellOfEverything();
    }
    const readerCount = this.#table.addReader(key, client.id);
    if (readerCount === 0) return;
    client.trackedBytes += trackedKeyBytes(key);
    // A key that never changes is not to gather ids of clients for ever.
    if (readerCount > this.#known.size * 2 + TRACKING_STALE_IDS_MAX) {
      this.#table.dropReaders(key, this.#isGone);
    }
  }

  // ---------------------------------------------------------------- changes

  /**
   * Before and after the server removes a key on its own account: what was
   * changed before is the current client's doing, the removal is nobody's.
   */
  dropping(isDone: boolean): void {
    if (!this.isActive && !this.isObserved) return;
    this.#isDropping = isDone;
    this.#parts.keys.drain();
    this.#isDropping = false;
  }

  keyChanged(_db: number, key: string): void {
    const author = this.author &&
      (this.relay?.authorOf(this.author) ?? this.author);
    this.relay?.onKeyChanged(key, author);
    if (this.#audiences.size > 0) this.#collect("keys", key, author);
    this.invalidate(key, author);
  }

  /** Another node reports a change. A NOLOOP author keeps its copy, and so stays in the table. */
  changedElsewhere(key: string, author: Client | undefined): void {
    this.#collect("remoteKeys", key, author);
    const isKept = author?.tracking?.isNoLoop &&
      this.#table.hasReader(key, author.id);
    this.invalidate(key, author);
    if (isKept) this.#noteKey(author, key);
  }

  /** Adds a change to the next broadcast. */
  #collect(
    where: "keys" | "remoteKeys",
    key: string,
    author: Client | undefined,
  ): void {
    for (const [prefix, audience] of this.#audiences) {
      if (!key.startsWith(prefix)) continue;
      audience[where].set(key, author);
      this.#scheduleBroadcast();
    }
  }

  everythingChanged(): void {
    this.flushed();
  }

  keysLeft(hasLeft: (key: string) => boolean): Promise<void> {
    return this.invalidateWhere(hasLeft);
  }

  /** Tells one client that any key may have changed. */
  invalidateAll(client: Client): void {
    if (client.tracking !== undefined) this.#send(client, null);
  }

  /** There may be a million: others have their turns meanwhile. */
  async invalidateWhere(hasLeft: (key: string) => boolean): Promise<void> {
    let count = 0;
    for (const key of this.#table.scan()) {
      if (hasLeft(key)) this.invalidate(key);
      if (++count % LEFT_AT_ONCE !== 0) continue;
      await new Promise((resolve) => setTimeout(resolve, 0));
    }
  }

  /** Tells of everything at once. */
  flushed(): void {
    this.#parts.outcomes.run(() => {
      this.relay?.onFlushed();
      this.#tellOfEverything();
    });
  }

  #tellOfEverything(): void {
    if (!this.isActive) return;
    for (const client of this.#clients) {
      if (client === this.current) this.#pending.push(null);
      else this.#send(client, null);
    }
    this.#clear();
  }

  /** Tells the clients that have read the key, and forgets that they have. */
  invalidate(key: string, author?: Client): void {
    const ids = this.#table.take(key);
    if (ids === undefined) return;
    for (const id of ids) {
      const client = this.#parts.clientOf(id);
      if (client !== undefined) client.trackedBytes -= trackedKeyBytes(key);
      const tracking = client?.tracking;
      if (client === undefined || tracking === undefined) continue;
      if (tracking.isBroadcast) continue;
      const isCurrent = client === this.current;
      if ((isCurrent || client === author) && tracking.isNoLoop) continue;
      if (isCurrent && this.isExecuting) this.#pending.push(key);
      else if (this.#isDropping && !isCurrent) this.#sendLater(client, key);
      else this.#send(client, keyArray([key]));
    }
  }

  /**
   * Gives up keys while there are more than `tracking-table-max-keys`, or they take
   * too much memory: as their changes will not be noticed, clients are told at once.
   * The more often it is too many, the more are given up.
   */
  limitTable(): void {
    if (!this.#isOverfull) {
      this.#overfull = 0;
      return;
    }
    let effort = TRACKING_EVICTED_MAX * ++this.#overfull;
    do {
      if (effort-- === 0) return;
      this.invalidate(this.#table.oldestKey!);
    } while (this.#isOverfull);
    this.#overfull = 0;
  }

  get #isOverfull(): boolean {
    const keysMax = this.#parts.keysMax();
    return keysMax !== 0 && this.#table.keyCount > keysMax ||
      this.#table.bytes > this.#parts.retained.bytesMax / 2;
  }

  // ----------------------------------------------------------- broadcasting

  #scheduleBroadcast(): void {
    if (this.#isBroadcastDue) return;
    this.#isBroadcastDue = true;
    // For changes that are in nobody's turn.
    queueMicrotask(() => this.broadcast());
  }

  /** At the end of a turn: tells of the keys that changed in it, by prefix. */
  broadcast(): void {
    if (!this.#isBroadcastDue) return;
    this.#isBroadcastDue = false;
    for (const prefix of [...this.#audiences.keys()].sort()) {
      const audience = this.#audiences.get(prefix)!;
      this.#broadcastTo(audience, "keys");
      this.#broadcastTo(audience, "remoteKeys");
    }
  }

  #broadcastTo(audience: Audience, where: "keys" | "remoteKeys"): void {
    if (audience[where].size === 0) return;
    const changes = [...audience[where]].sort(([a], [b]) => a < b ? -1 : 1);
    audience[where] = new Map();
    const all = keyArray(changes.map(([key]) => key));
    for (const client of audience.clients) {
      const isTold = where === "keys"
        ? !this.relay?.hearsMaster(client)
        : this.relay!.covers(client);
      if (!isTold) continue;
      const isNoLoop = client.tracking?.isNoLoop;
      const isVisible = client.user.visibleKeys();
      if (!isNoLoop && isVisible === undefined) {
        this.#send(client, all);
        continue;
      }
      const others = changes.filter(([key, author]) =>
        !(isNoLoop && author === client) && (isVisible?.(key) ?? true)
      );
      if (others.length === changes.length) this.#send(client, all);
      else if (others.length > 0) {
        this.#send(client, keyArray(others.map(([key]) => key)));
      }
    }
  }

  // --------------------------------------------------------------- messages

  /**
   * Tells a client of a key when the turn is over. Messages take memory, and
   * while keys are evicted to have less of it, each would evict another key.
   */
  #sendLater(client: Client, key: string): void {
    this.#later.push({ client, keys: keyArray([key]) });
    if (this.#later.length > 1) return;
    queueMicrotask(() => {
      const later = this.#later;
      this.#later = [];
      for (const { client, keys } of later) {
        if (client.tracking !== undefined) this.#send(client, keys);
      }
    });
  }

  /** Tells a client of keys, given as an array, or of everything. */
  #send(client: Client, keys: string | null): void {
    const { redirect } = client.tracking!;
    let target: Client | undefined = client;
    if (redirect !== 0) {
      target = this.#parts.clientOf(redirect);
      if (target === undefined) return this.#sendBroken(client, redirect);
    }
    if (target.protocol > 2) {
      this.#push(target, `>2\r\n${bulk("invalidate")}${keys ?? "_\r\n"}`);
    } else if (redirect !== 0 && target.isSubscriber) {
      this.#push(
        target,
        `*3\r\n${bulk("message")}${bulk(CHANNEL)}${keys ?? "$-1\r\n"}`,
      );
    }
  }

  /** The client that was to be told instead is gone. */
  #sendBroken(client: Client, redirect: number): void {
    client.tracking!.isBroken = true;
    if (client.protocol === 2) return;
    this.#push(
      client,
      `>2\r\n${bulk("tracking-redir-broken")}:${redirect}\r\n`,
    );
  }

  #push(client: Client, text: string): void {
    const { core } = this.#parts;
    const ptr = core.putText(text);
    if (ptr === 0) {
      // Better without a client than with one that trusts what is not so.
      client.port.closeAfterReply();
      return;
    }
    const selected = core.x.outputSelected();
    client.port.push(ptr, text.length);
    core.x.outputSelect(selected);
  }
}

/** Those of the keys that have one of a tracking client's prefixes, if it has any. */
function coveredOf({ tracking }: Client, keys: readonly string[]): string[] {
  const prefixes = tracking!.isBroadcast ? [...tracking!.prefixes] : [""];
  return keys.filter((key) => prefixes.some((one) => key.startsWith(one)));
}
