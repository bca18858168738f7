/** The description of a load. Without dialogs it is plain data, and can be sent to another thread. */

import type { Dialogs } from "./dialog.ts";
import type { Command } from "./resp.ts";

/** A whole number that is drawn once per operation, and written with leading zeros. */
export interface Variable {
  /** How many values it takes. They are equally likely unless said otherwise. */
  readonly count: number;
  /** The lowest value; 0 by default. */
  readonly first?: number;
  /** The width; by default that of the highest value. */
  readonly digits?: number;
  /** The exponent of a Zipfian distribution, whose ranks are scattered over the values. */
  readonly zipf?: number;
  /** Takes the values in order instead, each for this many operations. */
  readonly repeats?: number;
  /** The `count` values, if they are not consecutive. */
  readonly among?: readonly number[];
}

/** Variables by name. */
export type Variables = Readonly<Record<string, Variable>>;

/** Commands that a client sends together, and that count as one operation. */
export interface Operation {
  /**
   * Commands separated by `; `, with spaces between their arguments. `<name>` stands for a
   * variable, `<text:N>` for N fixed letters, and `<noise:N>` for N letters that change.
   */
  readonly send: string;
  /** Whether it is one command without variables, sent as a line of text. */
  readonly isInline?: boolean;
  /** The number of replies, if not every command has one. */
  readonly replies?: number;
  /** Its weight in the mix; 1 by default. */
  readonly share?: number;
  /** The first line of the last reply, such as `+OK` or `*20`, or only its type. */
  readonly expect?: string;
  /** Whether a null is expected. Otherwise it fails the run, as any error does. */
  readonly mayMiss?: boolean;
  /** Follows a null in the next round trip, with the same variables. It is not counted. */
  readonly onMiss?: Operation;
}

/** Clients that wait for what the operations produce. All of it must arrive. */
export interface Consumers {
  /**
   * One command for each connection: `SUBSCRIBE`, a blocking pop, or `XREADGROUP` of one
   * stream, whose entries are acknowledged together with the next read.
   */
  readonly commands: readonly string[];
  /** How many of them receive the message of one operation. */
  readonly fanOut: number;
  /** The least length of a message. */
  readonly messageBytes: number;
  /** Producers pause rather than let more operations be undelivered. */
  readonly backlogMax: number;
}

/** A mix of operations. */
export interface Traffic {
  readonly variables?: Variables;
  readonly operations: readonly Operation[];
  /** Replaces the operations. Each client then has a connection to every target. */
  readonly dialogs?: Dialogs;
  readonly consumers?: Consumers;
}

/** A server that gets an equal share of the connections. */
export interface Target {
  readonly port: number;
  /** Replacements of the traffic's variables, such as the hash tags of a cluster's node. */
  readonly variables?: Variables;
}

/** The clients that send the traffic. */
export interface Clients {
  readonly connections: number;
  /** The operations that a connection sends before it reads their replies. */
  readonly pipeline: number;
  /** Commands that every connection begins with, such as `AUTH`. */
  readonly handshake?: readonly Command[];
  /** Whether `-MOVED` is followed. It needs single commands without pipelining. */
  readonly followsRedirects?: boolean;
  /** Lasting TCP connections by default. A connection per request repeats no handshake. */
  readonly transport?: "tls" | "connection per request";
}

/** The end and the pace of a run. */
export interface Limits {
  readonly seconds?: number;
  readonly operations?: number;
  /** A fixed rate. Latency then counts from when an operation was due (an open loop). */
  readonly perSecond?: number;
  /** Makes that rate a limit instead: a late operation is due when it is sent. */
  readonly isClosedLoop?: boolean;
}
