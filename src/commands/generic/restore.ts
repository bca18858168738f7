/** Values from the bytes of DUMP: RESTORE and related commands. */

import { toText } from "../../base/byte_string.ts";
import { lastProblemText, PROBLEM_MEMORY } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { NewDocument } from "../../json/mod.ts";
import { checkList } from "../../types/list/elements.ts";
import { allOrNone, allOrNoneIfScarce } from "../../framework/all_or_none.ts";
import { bigNowMs, needRounded } from "../../framework/integers.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { argumentPayload, type Payload, withListPayload } from "./_payloads.ts";

/** Bytes of a key that the log shows when its payload is refused. */
const LOGGED_KEY_BYTES_MAX = 128;
/** The argument with the payload, or with the key of its chunks. */
const PAYLOAD = 3;

/** Parts of the specs of RESTORE and RESTORE-ASKING. */
const RESTORING = {
  complexity: "O(N) for N bytes; O(N log N) for ordered types",
  arity: -4,
  acl: ["keyspace", "dangerous"],
  history: [
    ["3.0.0", "Accepts `REPLACE`."],
    ["5.0.0", "Accepts `ABSTTL`."],
    ["5.0.0", "Accepts `IDLETIME` and `FREQ`."],
  ],
  keys: [keyAt(1, "OW", "update")],
  arguments: [
    key("key"),
    integer("ttl"),
    string("serialized-value"),
    token("replace", "REPLACE", { since: "3.0.0", optional: true }),
    token("absttl", "ABSTTL", { since: "5.0.0", optional: true }),
    integer("seconds", { token: "IDLETIME", since: "5.0.0", optional: true }),
    integer("frequency", { token: "FREQ", since: "5.0.0", optional: true }),
  ],
  traits: { writesAnyType: true, inStream: { expiryAt: 2 } },
  handler: restoreHandler,
} as const;

/** `RESTORE` */
export const restore: CommandSpec = {
  name: "restore",
  summary: "Stores a value that DUMP has serialized.",
  since: "2.6.0",
  group: "generic",
  flags: ["write", "denyoom"],
  ...RESTORING,
};

/** `RESTORE-ASKING` */
export const restoreAsking: CommandSpec = {
  name: "restore-asking",
  summary: "Runs RESTORE in a slot that is being imported. MIGRATE sends it.",
  since: "3.0.0",
  group: "server",
  flags: ["write", "denyoom", "asking"],
  docFlags: ["syscmd"],
  ...RESTORING,
};

/** `RESTORE-CHUNKS` */
export const restoreChunks: CommandSpec = {
  name: "restore-chunks",
  summary:
    "Creates a key from a serialized value that a list holds in chunks, and deletes the list. It carries values that are too large for RESTORE.",
  since: "0.4.0",
  group: "generic",
  complexity: RESTORING.complexity,
  arity: -4,
  // It shares the state of asm/rdb/measure.ts with a load.
  flags: ["write", "denyoom", "asking", "no_async_loading"],
  acl: RESTORING.acl,
  keys: [keyAt(1, "OW", "update"), keyAt(PAYLOAD, "RW", "access", "delete")],
  arguments: [
    key("key"),
    integer("ttl"),
    key("list", { keySpecIndex: 1 }),
    token("replace", "REPLACE", OPTIONAL),
    token("absttl", "ABSTTL", OPTIONAL),
    integer("seconds", { token: "IDLETIME", optional: true }),
    integer("frequency", { token: "FREQ", optional: true }),
  ],
  traits: RESTORING.traits,
  handler: restoreChunksHandler,
};

interface RestoreOptions {
  readonly replace: boolean;
  readonly isAbsolute: boolean;
  /** Seconds; -1: not given. */
  readonly idleSeconds: bigint;
  /** -1: not given. */
  readonly frequency: number;
}

function restoreOptionsOrReply(call: Call): RestoreOptions | undefined {
  const { reply } = call;
  let replace = false;
  let isAbsolute = false;
  let idleSeconds = -1n;
  let frequency = -1;
  for (let i = 4; i < call.argc; i++) {
    const hasValue = i + 1 < call.argc;
    if (call.argIs(i, "replace")) replace = true;
    else if (call.argIs(i, "absttl")) isAbsolute = true;
    else if (call.argIs(i, "idletime") && hasValue && frequency === -1) {
      const value = call.needInteger(++i);
      if (value === undefined) return undefined;
      if (value < 0n) {
        reply.error("ERR Invalid IDLETIME value, must be >= 0");
        return undefined;
      }
      idleSeconds = value;
    } else if (call.argIs(i, "freq") && hasValue && idleSeconds === -1n) {
      const value = needRounded(call, ++i);
      if (value === undefined) return undefined;
      if (value < 0 || value > 255) {
        reply.error("ERR Invalid FREQ value, must be >= 0 and <= 255");
        return undefined;
      }
      frequency = value;
    } else {
      reply.error(errors.SYNTAX);
      return undefined;
    }
  }
  return { replace, isAbsolute, idleSeconds, frequency };
}

/** The arguments of a command, apart from its payload. */
interface Request {
  readonly options: RestoreOptions;
  readonly ttl: bigint;
  /** The entry that is replaced, or 0. */
  readonly old: number;
}

function requestOrReply(call: Call): Request | undefined {
  const { reply } = call;
  const options = restoreOptionsOrReply(call);
  if (options === undefined) return undefined;
  const old = call.lookupWrite(1);
  if (old !== 0 && !options.replace) {
    reply.error("BUSYKEY Target key name already exists.");
    return undefined;
  }
  const ttl = call.needInteger(2);
  if (ttl === undefined) return undefined;
  if (ttl >= 0n) return { options, ttl, old };
  reply.error("ERR Invalid TTL value, must be >= 0");
  return undefined;
}

function restoreHandler(call: Call): void {
  const request = requestOrReply(call);
  if (request === undefined) return;
  restoreFrom(call, request, argumentPayload(call, PAYLOAD), 0);
}

function restoreChunksHandler(call: Call): void {
  const request = requestOrReply(call);
  if (request === undefined) return;
  const list = call.lookupWrite(PAYLOAD);
  if (list === 0) return call.reply.error(errors.NO_SUCH_KEY);
  if (!checkList(call, list)) return;
  const spent = list === request.old ? 0 : list;
  withListPayload(
    call,
    list,
    (payload) => restoreFrom(call, request, payload, spent),
  );
}

/** @param spent the entry of the list that is deleted on success, or 0 */
function restoreFrom(
  call: Call,
  request: Request,
  payload: Payload,
  spent: number,
): void {
  try {
    decodeAndStore(call, request, payload, spent);
  } finally {
    call.services.json.end();
  }
}

function decodeAndStore(
  call: Call,
  { options, ttl, old }: Request,
  payload: Payload,
  spent: number,
): void {
  const { keyspace, reply } = call;
  const verified = call.x.rdbVerified();
  const decoded = decodeOrReply(call, payload);
  if (countsAsClientPayload(call)) {
    call.services.stats.sanitizations.add(call.x.rdbVerified() - verified);
  }
  if (decoded === undefined) return;
  const whenMs = ttl === 0n || options.isAbsolute
    ? ttl
    : BigInt.asIntN(64, ttl + bigNowMs(call));
  if (ttl !== 0n && isTooLate(call, whenMs)) {
    call.x.restoreDrop();
    dropExpired(call, [[1, old], [PAYLOAD, spent]]);
    keyspace.stats.expiredKeys++;
    return reply.ok();
  }
  const keyPtr = call.argPtr(1);
  const keyLength = call.argLength(1);
  const oldType = keyspace.typeOf(old);
  // The expiry is set after the value, and may need memory of its own.
  const change = () => store(call, decoded, whenMs, options) ? 0 : -1;
  if (spent === 0) allOrNoneIfScarce(call, change);
  else {
    allOrNone(
      call,
      () => change() || keyspace.need(call.x.deleteEntry(call.db, spent)),
    );
    call.notify("generic", "del", PAYLOAD);
  }
  keyspace.notify("new", "new", call.db, keyPtr, keyLength);
  call.notify("generic", "restore", 1);
  keyspace.notifyReplaced(oldType, call.db, keyPtr, keyLength);
  if (ttl !== 0n && !options.isAbsolute) propagateAbsolute(call, whenMs);
  // The payload may be of a newer server than those that listen.
  call.translate();
  reply.ok();
}

/** Whether a value with this deadline is dropped instead of stored. */
function isTooLate(call: Call, whenMs: bigint): boolean {
  // Later commands of a log or a master's stream may need the key.
  if (call.isReplay) return false;
  const nowMs = bigNowMs(call);
  // A cross-shard command moves a live key, which lasts through its final millisecond.
  return call.client.trial?.isInternal ? whenMs < nowMs : whenMs <= nowMs;
}

/** Whether `sanitize-dump-payload clients` is set and applies to the caller. */
function countsAsClientPayload({ client, isReplay, services }: Call): boolean {
  return services.config.values.sanitizeDumpPayload === "clients" &&
    !isReplay && !client.user.skipsSanitizing;
}

/** Contents of a payload: a document, or what the core keeps for `restoreStore`. */
type Decoded =
  | NewDocument
  | "value";

/** Stores the contents of a payload. Out of memory, it returns false or throws `OutOfMemory`. */
function store(
  call: Call,
  decoded: Decoded,
  whenMs: bigint,
  { idleSeconds, frequency }: RestoreOptions,
): boolean {
  const { db, services: { json }, x } = call;
  const keyPtr = call.argPtr(1);
  const keyLength = call.argLength(1);
  if (decoded === "value") {
    return x.restoreStore(
      db,
      keyPtr,
      keyLength,
      whenMs,
      idleSeconds,
      frequency,
    ) !== 0;
  }
  const entry = json.store(db, keyPtr, keyLength, decoded);
  return x.restoreDocument(db, entry, whenMs, idleSeconds, frequency) !== 0;
}

/** Decodes the payload; if it is not sound, replies and returns undefined. */
function decodeOrReply(call: Call, payload: Payload): Decoded | undefined {
  const { x, services } = call;
  if (!payload.isSound) {
    return call.refuse("ERR DUMP payload version or checksum are wrong");
  }
  if (payload.decode()) {
    const decoded = x.restoreIsDocument() === 0 ? "value" : parse(call);
    if (decoded !== undefined) return decoded;
  }
  if (x.rdbProblem() === PROBLEM_MEMORY) throw new OutOfMemory();
  const problem = lastProblemText(call.core);
  const keyLength = Math.min(call.argLength(1), LOGGED_KEY_BYTES_MAX);
  const name = services.config.values.hideUserDataFromLog
    ? "*redacted*"
    : toText(call.core.text(call.argPtr(1), keyLength));
  services.log.commands.warning(
    `Internal error in RDB reading of RESTORE: ${problem} (key '${name}')`,
  );
  return call.refuse("ERR Bad data format");
}

/** The document of the text that was decoded; undefined if it is none. */
function parse(call: Call): Decoded | undefined {
  const { services, x } = call;
  try {
    const length = x.rdbTextLength() >>> 0;
    const encoding = x.decodedIsCbor() === 0 ? "json" : "cbor";
    const document = services.json.tryParseOwn(x.rdbText(), length, encoding);
    if (document !== undefined) return document;
    x.documentRefuse();
    return undefined;
  } finally {
    x.restoreDrop();
  }
}

/** The restored value has expired already: the keys that it would remove go all the same. */
function dropExpired(
  call: Call,
  keys: readonly (readonly [index: number, entry: number])[],
): void {
  const present = keys.filter(([, entry]) => entry !== 0);
  if (present.length === 0) return;
  const drop = ([, entry]: readonly number[]) =>
    call.x.deleteEntry(call.db, entry) !== 0;
  allOrNone(call, () => present.every(drop) ? 0 : -1);
  const isLazy = call.services.config.values.lazyfreeLazyServerDel;
  for (const [index] of present) {
    call.notify("generic", "del", index);
    call.rewrite([isLazy ? "UNLINK" : "DEL", call.effectArg(index)]);
  }
}

/** Propagates the command with the time at which the key expires. */
function propagateAbsolute(call: Call, whenMs: bigint): void {
  if (!call.services.effects.isRecording) return;
  const [name, key, , ...others] = call.effectArgs();
  call.rewrite([name, key, whenMs, ...others, "ABSTTL"]);
}
