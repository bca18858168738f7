/**
 * The requests that a participant of a cross-shard transaction is sent, and its replies
 * (docs/internals/cluster-protocol.md, T1 to T13). Arguments and replies of commands are
 * byte strings.
 */

import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import {
  type Codec,
  type Cursor,
  flag,
  integer,
  integers,
  list,
  oneOf,
  optional,
  readCount,
  skipTexts,
  text,
} from "./codec.ts";
import { countOf, packedOf, PackedStatement } from "./packed_statement.ts";
import type { Statement } from "./statement.ts";

/** A statement for one shard. */
export interface Command {
  readonly statement: Statement;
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
}

/** A client that must not be told of its own writes (`CLIENT TRACKING … NOLOOP`). */
export interface Author {
  readonly node: string;
  readonly id: number;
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
  readonly id: string;
  /** The transaction has nothing in this shard yet. */
  readonly isFirst: boolean;
  /** It may wait for a conflicting lock (T2). */
  readonly mayWait: boolean;
  readonly locks: LockSet;
  /** Those of the slots that the coordinator believes to be moving key by key. */
  readonly open: readonly number[];
  /** Numbers the transaction's rounds of requests. */
  readonly round: number;
  /** The commands of this round and later ones are forgotten first. */
  readonly rollBackTo: number | undefined;
  readonly commands: readonly Command[];
  /** The ID of the client's waiter, for {@linkcode MAY_BLOCK}. */
  readonly waiter: string;
  readonly author: Author | undefined;
  /** The participant votes afterwards, as if it had been sent a `vote`; or only one that has written does (T3). */
  readonly votes: boolean | "if written";
  /** The decider's anchor. Without one, a participant that has written does not vote. */
  readonly decider: number | undefined;
  /** For `read`: a mark that the participant had given before the read began. */
  readonly mark?: number;
}

/** The requests after the trials. Each names a transaction or a waiter. */
const CONTROLS = [
  /** T4, T5. `anchors` has the decider's, if there is one. */
  "vote",
  /** T6. `anchors` are those of the prepared participants. */
  "decide",
  /** T7. `anchors` has the participant's own. */
  "commit",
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
  /**
   * Is answered when the `commit` or `decide` before it has been applied, and the clients that it
   * woke are served. For a waiter: when the step that has woken it is over (node/reservations.ts),
   * unless `anchors` has `HAS_MORE` or `ADVANCE`.
   */
  "applied",
] as const;

export interface ControlRequest {
  readonly kind: typeof CONTROLS[number];
  readonly id: string;
  readonly anchors: readonly number[];
}

export type Request = RunRequest | ControlRequest;

export function isRun(request: Request): request is RunRequest {
  return "locks" in request;
}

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
  /** After `run`: locks are held, and nothing has been written. */
  "read",
  /** The same, with something to commit. */
  "written",
  /** The participant has voted and released its locks (T4). */
  "released",
  "prepared",
  "committed",
  "aborted",
  /** A lock is taken, and the request may not wait for it. */
  "conflict",
  /** The request cannot be served here now; `text` is the error if that lasts. */
  "retry",
  /** The transaction fails with the error `text`. */
  "failed",
  /** No reply: the waiter `text` is to try again. The results are the key of its turn, and the step. */
  "wake",
  /** After `read`. */
  "seen",
] as const;

export interface Reply {
  readonly status: typeof STATUSES[number];
  readonly text: string;
  /** After `run`: the participant's anchor, and how many slots its shard owns. */
  readonly anchor: number;
  readonly slotCount: number;
  readonly results: readonly Result[];
  /** With `seen`: a new mark, and the slots that are locked or have changed since the old one. */
  readonly seen?: { readonly mark: number; readonly stale: readonly number[] };
}

/** The text of a decider's `committed` if that has woken a client, so that `applied` should follow. */
export const WOKE = "woke";

/** In a move's `applied` to its source. The answer is `WOKE` when its destination is next (node/steps.ts). */
export const HAS_MORE = 0;
/** In a move's `applied` to its destination, which serves a level. The answer is `WOKE` if there is more. */
export const ADVANCE = 1;

/** A reply without results. */
export function statusReply(status: Reply["status"], text = ""): Reply {
  return { status, text, anchor: 0, slotCount: 0, results: [] };
}

/** Wakes a waiter. Without a key, the participant has forgotten it. */
export function wakeReply(waiter: string, key?: string, step = ""): Reply {
  const results = (key === undefined ? [] : [key, step])
    .map((reply) => ({ reply, hasEffects: false, wait: undefined }));
  return { ...statusReply("wake", waiter), results };
}

/** The bytes of a reply's results. */
export function resultBytesOf({ results }: Reply): number {
  let bytes = 0;
  for (const { reply } of results) bytes += reply.length;
  return bytes;
}

/** A message with the number that pairs a request and its reply; 0 if there is no pair. */
export interface Numbered<Message> {
  readonly number: number;
  readonly message: Message;
}

const count = integer();
const maybeCount = optional(count);
const slot = integer(0, SLOT_COUNT - 1);
const maybeSlot = optional(slot);
const slots = integers(SLOT_COUNT - 1);
const protocol = oneOf(2, 3);
const whole = oneOf(undefined, "shared", "exclusive");
const kind = oneOf("run", ...CONTROLS, "read", "hold");
const votes = oneOf<RunRequest["votes"]>(false, true, "if written");
const status = oneOf(...STATUSES);

/** Fewer arguments are decoded at once. */
const PACKED_COUNT_MIN = 8;

function readStatement(cursor: Cursor): Statement {
  const name = text.read(cursor);
  const length = readCount(cursor);
  const start = cursor.at;
  const args: string[] = [];
  if (length >= PACKED_COUNT_MIN) skipTexts(cursor, length);
  else while (args.length < length) args.push(text.read(cursor));
  const end = cursor.at;
  const statement = {
    name,
    args,
    db: count.read(cursor),
    protocol: protocol.read(cursor),
    flags: count.read(cursor),
  };
  return length < PACKED_COUNT_MIN
    ? statement
    : new PackedStatement(statement, length, cursor.text.slice(start, end));
}

const commands = list<Command>({
  write: ({ statement: one, slots: own }) =>
    text.write(one.name) + count.write(countOf(one)) + packedOf(one) +
    count.write(one.db) + protocol.write(one.protocol) +
    count.write(one.flags) + slots.write(own),
  read: (cursor) => ({
    statement: readStatement(cursor),
    slots: slots.read(cursor),
  }),
});

const author = optional<Author>({
  write: (one) => text.write(one.node) + count.write(one.id),
  read: (cursor) => ({ node: text.read(cursor), id: count.read(cursor) }),
});

function writeRun(run: RunRequest): string {
  const { locks } = run;
  return flag.write(run.isFirst) + flag.write(run.mayWait) +
    slots.write(locks.shared) + slots.write(locks.exclusive) +
    whole.write(locks.whole) + slots.write(run.open) + count.write(run.round) +
    maybeCount.write(run.rollBackTo) + commands.write(run.commands) +
    text.write(run.waiter) + author.write(run.author) + votes.write(run.votes) +
    maybeSlot.write(run.decider) +
    (run.kind === "read" ? count.write(run.mark ?? 0) : "");
}

const request: Codec<Request> = {
  write: (one) =>
    kind.write(one.kind) + text.write(one.id) +
    (isRun(one) ? writeRun(one) : slots.write(one.anchors)),
  read: (cursor) => {
    const found = kind.read(cursor);
    const id = text.read(cursor);
    if (found !== "run" && found !== "read" && found !== "hold") {
      return { kind: found, id, anchors: slots.read(cursor) };
    }
    const run: RunRequest = {
      kind: found,
      id,
      isFirst: flag.read(cursor),
      mayWait: flag.read(cursor),
      locks: {
        shared: slots.read(cursor),
        exclusive: slots.read(cursor),
        whole: whole.read(cursor),
      },
      open: slots.read(cursor),
      round: count.read(cursor),
      rollBackTo: maybeCount.read(cursor),
      commands: commands.read(cursor),
      waiter: text.read(cursor),
      author: author.read(cursor),
      votes: votes.read(cursor),
      decider: maybeSlot.read(cursor),
    };
    return found === "read" ? { ...run, mark: count.read(cursor) } : run;
  },
};

const wait = optional<Wait>({
  write: (one) =>
    count.write(one.timeoutMs) + maybeCount.write(one.againMs) +
    text.write(one.lastArgument),
  read: (cursor) => ({
    timeoutMs: count.read(cursor),
    againMs: maybeCount.read(cursor),
    lastArgument: text.read(cursor),
  }),
});

const results = list<Result>({
  write: (one) =>
    text.write(one.reply) + flag.write(one.hasEffects) + wait.write(one.wait),
  read: (cursor) => ({
    reply: text.read(cursor),
    hasEffects: flag.read(cursor),
    wait: wait.read(cursor),
  }),
});

const reply: Codec<Reply> = {
  write: (one) =>
    status.write(one.status) + text.write(one.text) + slot.write(one.anchor) +
    count.write(one.slotCount) + results.write(one.results) +
    (one.seen ? count.write(one.seen.mark) + slots.write(one.seen.stale) : ""),
  read: (cursor) => {
    const found: Reply = {
      status: status.read(cursor),
      text: text.read(cursor),
      anchor: slot.read(cursor),
      slotCount: count.read(cursor),
      results: results.read(cursor),
    };
    if (found.status !== "seen") return found;
    const seen = { mark: count.read(cursor), stale: slots.read(cursor) };
    return { ...found, seen };
  },
};

function numbered<Message>(codec: Codec<Message>): Codec<Numbered<Message>> {
  return {
    write: ({ number, message }) => count.write(number) + codec.write(message),
    read: (cursor) => ({
      number: count.read(cursor),
      message: codec.read(cursor),
    }),
  };
}

export const REQUEST: Codec<Numbered<Request>> = numbered(request);
export const REPLY: Codec<Numbered<Reply>> = numbered(reply);
