/** Changes of keys, for clients that watch them, cache them or wait for them. */

import type { BlockOptions, Client } from "../client.ts";

export type { BlockOptions };

/** WATCH and the log of touched keys. */
export interface WatchControl {
  watch(client: Client, db: number, keyPtr: number, keyLength: number): void;
  unwatchAll(client: Client): void;
  /** Before FLUSHDB, FLUSHALL or SWAPDB: everything in the database changes. */
  touchDatabase(db: number, replacedBy?: number): void;
  /** Whether a watched key expired since it was watched. */
  anyExpired(client: Client): boolean;
}

/** Options of CLIENT TRACKING. */
export interface TrackingOptions {
  /** Id of the client to be told instead; 0: none. */
  readonly redirect: number;
  readonly isBroadcast: boolean;
  readonly isOptIn: boolean;
  readonly isOptOut: boolean;
  readonly isNoLoop: boolean;
  /** Added to those the client has. */
  readonly prefixes: readonly string[];
}

/** Client-side caching. */
export interface TrackingControl {
  enable(client: Client, options: TrackingOptions): void;
  disable(client: Client): void;
  /** All keys of at least one database go at once. */
  flushed(): void;
  /** Clients that are told. */
  readonly clientCount: number;
  /** Keys that clients may have in their caches. */
  readonly keyCount: number;
  /** The same, counted once a client. */
  readonly itemCount: number;
  /** Prefixes of the broadcasting mode. */
  readonly prefixCount: number;
}

/** Commands that wait for keys. */
export interface Blocking<Call> {
  /**
   * The client waits. Whenever one of the keys has changed, its command is run
   * again as if it had just come, checks included; if it calls this again, it
   * goes on waiting as before. Only where `call.canBlock`.
   */
  block(call: Call, options: BlockOptions): void;
  /** Clients that wait for a key are to look again, although it counts as unchanged. */
  signal(db: number, key: string): void;
  /** Keys that clients wait for, and those whose end they wait for, too. */
  readonly keyCount: number;
  readonly keyCountOnDelete: number;
  /** Clients that do not wait for ever. */
  readonly timedCount: number;
}
