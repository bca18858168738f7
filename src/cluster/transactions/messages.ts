/**
 * The requests that a participant of a cross-shard transaction is sent, and its replies
 * (docs/internals/cluster-protocol.md, T1 to T13). Arguments and replies of commands are
 * byte strings.
 */

import {
  type Codec,
  count,
  flag,
  list,
  oneOf,
  optional,
  record,
  slot,
  text,
} from "./codec.ts";
import type { Statement } from "./statement.ts";

/** A statement for one shard. */
export interface Command {
  readonly statement: Omit<Statement, "slots">;
  /** The slots of its keys that the shard has; none if it concerns all keys. */
  readonly slots: readonly number[];
}

export type LockMode = "shared" | "exclusive";

/** Slots to be locked. */
export interface LockSet {
  readonly shared: readonly number[];
  readonly exclusive: readonly number[];
  /** A lock on every slot. */
  readonly whole: LockMode | undefined;
  /** If only some keys of the slots are needed (T1): their fingerprints, which are odd if written. */
  readonly keys?: readonly number[] | undefined;
}

/** Orders those who want the same lock (T2): by the stamp, and then by the ID. */
export interface Age {
  /** From a hybrid logical clock. All attempts of a transaction have the same. */
  readonly stamp: number;
  readonly id: string;
}

/** A client that must not be told of its own writes (`CLIENT TRACKING … NOLOOP`). */
export interface Author {
  readonly node: string;
  readonly id: number;
}

/** What all requests of one attempt say about it. */
export interface Header extends Age {
  /** The ID of its blocked client, and of the step that has woken that; empty if there is none. */
  readonly waiter: string;
  readonly step: string;
  /** It is a woken client's, or has yielded to those for long. */
  readonly isUrgent: boolean;
  /** It has the commands of several clients, or of a pipeline. */
  readonly isBatched: boolean;
  readonly author: Author | undefined;
}

/**
 * - `run` takes locks, then executes commands on trial.
 * - `read` executes them without locks, and tells which of their slots are stale (T12).
 * - `hold` takes locks for the pipelined commands that proxy clients will run (T13).
 */
export type RunKind = "run" | "read" | "hold";

/** One round of a transaction in one shard. */
export interface RunRequest {
  readonly kind: RunKind;
  readonly header: Header;
  /** The transaction has nothing in this shard yet. */
  readonly isFirst: boolean;
  /** It must not wait for a lock (T2d). */
  readonly isWounded: boolean;
  readonly locks: LockSet;
  /** Those of the slots that the coordinator believes to be moving key by key. */
  readonly open: readonly number[];
  /** Numbers the transaction's rounds of requests. */
  readonly round: number;
  /** The commands of this round and later ones are forgotten first. */
  readonly rollBackTo: number | undefined;
  readonly commands: readonly Command[];
  /** The decider's anchor, if a participant that has written is to vote at once (T3). */
  readonly decider: number | undefined;
  /** For `read`: a mark that the participant had given before the read began. */
  readonly mark: number;
}

/** The other requests. Each names a transaction or a waiter. */
const CONTROLS = [
  /** The transaction is wounded, and stops waiting for locks (T2c). */
  "yield",
  /** T4, T5. `anchors` has the decider's, if there is one. */
  "vote",
  /** T6. `anchors` are those of the prepared participants. */
  "decide",
  /** T7. `anchors` has the participant's own. */
  "commit",
  /** Is answered when the `commit` or `decide` before it is applied, and the clients that it woke are served. */
  "applied",
  "abort",
  /** The coordinator does not know the outcome (T7d). */
  "doubt",
  /** T7b. `anchors` has the decider's own. */
  "outcome",
  /** T8. */
  "forget",
  /** A waiter has tried again and still waits. */
  "rest",
  /** A waiter waits no more. */
  "unwait",
  /** Is answered when the step that has woken a waiter is over (node/reservations.ts). */
  "follow",
  /** To a move's source: the answer is `woke` when its destination is next (node/steps.ts). */
  "queue",
  /** To a move's destination, which serves a level: the answer is `woke` if there is more. */
  "advance",
] as const;

export interface ControlRequest {
  readonly kind: typeof CONTROLS[number];
  readonly id: string;
  readonly anchors: readonly number[];
}

export type Request = RunRequest | ControlRequest;

/** How a command would wait for its keys. */
export interface Wait {
  /** 0: without a limit. */
  readonly timeoutMs: number;
  /** The command is to be tried again after this time, whatever changes. */
  readonly againMs: number | undefined;
  /** Its last argument, in which XREAD has replaced `$` by an ID. */
  readonly lastArgument: string;
}

/** The outcome of one command. */
export interface Result {
  /** RESP. Of a command that would block, the reply after its timeout. */
  readonly reply: string;
  readonly hasEffects: boolean;
  readonly wait: Wait | undefined;
}

const STATUSES = [
  /** After a round: nothing has been written. */
  "read",
  /** The same, with something to commit. */
  "written",
  /** The participant has voted and released its locks (T4). */
  "released",
  "prepared",
  "committed",
  /** The decider has committed, and woken a client, so that `applied` should follow. */
  "woke",
  "aborted",
  /** A lock is taken, and the request may not wait for it. */
  "conflict",
  /** The request cannot be served here now; `text` is the error if that lasts. */
  "retry",
  /** The transaction fails with the error `text`. */
  "failed",
  /** No reply: somebody older waits for a lock of the transaction `text` (T2b). */
  "wounded",
  /** No reply: the waiter `text` is to try again. Without a `turn`, the participant has forgotten it. */
  "wake",
] as const;

/** A key at which a waiter has its turn, and the step that has woken it. */
export interface Turn {
  readonly key: string;
  readonly step: string;
}

export interface Reply {
  readonly status: typeof STATUSES[number];
  readonly text: string;
  /** After a round: the participant's anchor, and how many slots its shard owns. */
  readonly anchor: number;
  readonly slotCount: number;
  readonly results: readonly Result[];
  /** After `read`: a new mark, and the slots that are locked or have changed since the old one. */
  readonly mark: number;
  readonly stale: readonly number[];
  readonly turn: Turn | undefined;
}

const BLANK = { anchor: 0, slotCount: 0, results: [], mark: 0, stale: [] };

export function replyOf(status: Reply["status"], more?: Partial<Reply>): Reply {
  return { status, text: "", ...BLANK, turn: undefined, ...more };
}

/** The bytes of a reply's results. */
export function resultBytesOf({ results }: Reply): number {
  return results.reduce((sum, { reply }) => sum + reply.length, 0);
}

/** A message with the number that pairs a request and its reply; 0 if there is no pair. */
export interface Numbered<Message> {
  readonly number: number;
  readonly message: Message;
}

const slots = list(slot);

const run = record<RunRequest>({
  kind: oneOf("run", "read", "hold"),
  header: record<Header>({
    stamp: count,
    id: text,
    waiter: text,
    step: text,
    isUrgent: flag,
    isBatched: flag,
    author: optional(record<Author>({ node: text, id: count })),
  }),
  isFirst: flag,
  isWounded: flag,
  locks: record<LockSet>({
    shared: slots,
    exclusive: slots,
    whole: oneOf(undefined, "shared", "exclusive"),
    keys: optional(list(count)),
  }),
  open: slots,
  round: count,
  rollBackTo: optional(count),
  commands: list(record<Command>({
    statement: record<Command["statement"]>({
      name: text,
      args: list(text),
      db: count,
      protocol: oneOf(2, 3),
      flags: count,
    }),
    slots,
  })),
  decider: optional(slot),
  mark: count,
});

const control = record<ControlRequest>({
  kind: oneOf(...CONTROLS),
  id: text,
  anchors: slots,
});

export const REQUEST: Codec<Numbered<Request>> = record<Numbered<Request>>({
  number: count,
  message: {
    write: (one) =>
      "header" in one ? `1${run.write(one)}` : `0${control.write(one)}`,
    read: (cursor) => (flag.read(cursor) ? run : control).read(cursor),
  },
});

export const REPLY: Codec<Numbered<Reply>> = record<Numbered<Reply>>({
  number: count,
  message: record<Reply>({
    status: oneOf(...STATUSES),
    text,
    anchor: slot,
    slotCount: count,
    results: list(record<Result>({
      reply: text,
      hasEffects: flag,
      wait: optional(record<Wait>({
        timeoutMs: count,
        againMs: optional(count),
        lastArgument: text,
      })),
    })),
    mark: count,
    stale: slots,
    turn: optional(record<Turn>({ key: text, step: text })),
  }),
});
