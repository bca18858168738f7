/** Values as bytes: DUMP and RESTORE. */

import { toText } from "../../base/byte_string.ts";
import { allOrNoneIfScarce } from "../_all_or_none.ts";
import { wholeValueBytesMax } from "../_whole_values.ts";
import { bigNowMs, needRounded } from "../_integers.ts";
import type { Call } from "../call.ts";
import type { Services } from "../services.ts";
import * as errors from "../errors.ts";
import { FORM_AIKV, FORM_REDIS_7_0, RDB_MODULE_2 } from "../../core/mod.ts";
import type { JsonValue } from "../../types/json/documents/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  string,
  token,
} from "../spec.ts";
import { isHash } from "../../types/hash/tag.ts";

/** Bytes of a key that the log shows when its payload is refused. */
const LOGGED_KEY_BYTES_MAX = 128;

/** The largest paged value that is serialized for a replica: the default limit of a bulk string. */
const PAGED_BYTES_MAX = 512 * 1024 * 1024;

/** `DUMP` */
export const dump: CommandSpec = {
  name: "dump",
  summary: "Returns a serialized representation of the value stored at a key.",
  since: "2.6.0",
  group: "generic",
  complexity:
    "O(1) to access the key and additional O(N*M) to serialize it, where N is the number of Redis objects composing the value and M their average size. For small string values the time complexity is thus O(1)+O(1*M) where M is small, so simply O(1).",
  arity: 2,
  flags: ["readonly"],
  acl: ["keyspace"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: dumpHandler,
};

/** Parts of the specs of RESTORE and RESTORE-ASKING. */
const RESTORING = {
  complexity:
    "O(1) to create the new key and additional O(N*M) to reconstruct the serialized value, where N is the number of Redis objects composing the value and M their average size. For small string values the time complexity is thus O(1)+O(1*M) where M is small, so simply O(1). However for sorted set values the complexity is O(N*M*log(N)) because inserting values into sorted sets is O(log(N)).",
  arity: -4,
  acl: ["keyspace", "dangerous"],
  history: [
    ["3.0.0", "Added the `REPLACE` modifier."],
    ["5.0.0", "Added the `ABSTTL` modifier."],
    ["5.0.0", "Added the `IDLETIME` and `FREQ` options."],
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
  handler: restoreHandler,
} as const;

/** `RESTORE` */
export const restore: CommandSpec = {
  name: "restore",
  summary: "Creates a key from the serialized representation of a value.",
  since: "2.6.0",
  group: "generic",
  flags: ["write", "denyoom"],
  ...RESTORING,
};

/** `RESTORE-ASKING` */
export const restoreAsking: CommandSpec = {
  name: "restore-asking",
  summary: "An internal command for migrating keys in a cluster.",
  since: "3.0.0",
  group: "server",
  flags: ["write", "denyoom", "asking"],
  docFlags: ["syscmd"],
  ...RESTORING,
};

function dumpHandler(call: Call): void {
  const { x, reply } = call;
  const entry = call.lookupRead(1);
  if (entry === 0) return reply.null();
  const refusal = dumpRefusal(call.services, entry);
  if (refusal !== undefined) return reply.error(refusal);
  const length = serialize(call.services, entry, formFor(call, entry));
  reply.bulk(x.dumpData(), length);
  x.dumpDone();
}

/** The form that the client has asked for, unless that would drop expiries of fields. */
function formFor({ client, db, services, x }: Call, entry: number): number {
  const form = services.replication.dumpFormOf(client);
  const isUnfit = form === FORM_REDIS_7_0 && isHash(x, entry) &&
    x.fieldExpiresAny(db) !== 0;
  return isUnfit ? FORM_AIKV : form;
}

/** The error for a paged value that is too large for a bulk string; undefined if it is not. */
export function dumpRefusal(
  { core, config }: Pick<Services, "core" | "config">,
  entry: number,
): string | undefined {
  return core.x.dumpPagedUsage(entry) > config.values.protoMaxBulkLen
    ? "ERR the value is too large to serialize: it exceeds proto-max-bulk-len"
    : undefined;
}

/**
 * Writes the payload of a value for a reader to where `dumpData` says, and returns its
 * length; `dumpDone` must follow. Throws `OutOfMemory` and `StoreUnreadable`.
 */
export function serialize(
  services: Pick<Services, "core" | "config" | "json" | "keyspace">,
  entry: number,
  form = FORM_AIKV,
): number {
  const { core, config, json, keyspace } = services;
  const { x } = core;
  if (!json.holds(entry)) {
    const bytesMax = Math.max(PAGED_BYTES_MAX, config.values.protoMaxBulkLen);
    if (x.dumpPagedUsage(entry) > bytesMax) throw new OutOfMemory();
    try {
      return keyspace.need(x.dump(entry, form));
    } catch (error) {
      // A running checkpoint would take the partial payload for its own records.
      x.dumpDone();
      throw error;
    }
  }
  const text = json.text(entry);
  const ptr = keyspace.need(core.putBytes(text));
  return keyspace.need(x.dumpDocument(ptr, text.length));
}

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

function restoreHandler(call: Call): void {
  const { keyspace, reply } = call;
  const options = restoreOptionsOrReply(call);
  if (options === undefined) return;
  const old = call.lookupWrite(1);
  if (old !== 0 && !options.replace) {
    return reply.error("BUSYKEY Target key name already exists.");
  }
  const ttl = call.needInteger(2);
  if (ttl === undefined) return;
  if (ttl < 0n) return reply.error("ERR Invalid TTL value, must be >= 0");
  const verified = call.x.rdbVerified();
  const decoded = decodeOrReply(call);
  if (countsAsClientPayload(call)) {
    call.services.stats.sanitizations.add(call.x.rdbVerified() - verified);
  }
  if (decoded === undefined) return;
  if (!isStorable(call, decoded)) {
    call.x.restoreDrop();
    return reply.error(errors.WHOLE_VALUE_TOO_LARGE);
  }
  const whenMs = ttl === 0n || options.isAbsolute
    ? ttl
    : BigInt.asIntN(64, ttl + bigNowMs(call));
  // Later commands of a log or a master's stream may need the key.
  if (ttl !== 0n && whenMs <= bigNowMs(call) && !call.isReplay) {
    call.x.restoreDrop();
    if (old !== 0) dropExpired(call, old);
    keyspace.stats.expiredKeys++;
    return reply.ok();
  }
  const keyPtr = call.argPtr(1);
  const keyLength = call.argLength(1);
  const oldType = keyspace.typeOf(old);
  // The expiry is set after the value, and may need memory of its own.
  allOrNoneIfScarce(call, () => store(call, decoded, whenMs, options) ? 0 : -1);
  keyspace.notify("new", "new", call.db, keyPtr, keyLength);
  call.notify("generic", "restore", 1);
  keyspace.notifyReplaced(oldType, call.db, keyPtr, keyLength);
  if (ttl !== 0n && !options.isAbsolute) propagateAbsolute(call, whenMs);
  // The payload may be of a newer server than those that listen.
  call.translate();
  reply.ok();
}

/** Whether `sanitize-dump-payload clients` is set and applies to the caller. */
function countsAsClientPayload({ client, isReplay, services }: Call): boolean {
  return services.config.values.sanitizeDumpPayload === "clients" &&
    !isReplay && !client.user.skipsSanitizing;
}

/** Contents of a payload: a document, or what the core keeps for `restoreStore`. */
type Decoded = { readonly root: JsonValue } | "value";

/** Whether the engine can store the contents. Vector sets and Bloom filters are module types. */
function isStorable(call: Call, decoded: Decoded): boolean {
  const limit = wholeValueBytesMax(call);
  if (decoded !== "value") return call.services.json.fits(decoded.root, limit);
  return call.argLength(3) <= limit ||
    call.core.u8[call.argPtr(3) >>> 0] !== RDB_MODULE_2;
}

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
function decodeOrReply(call: Call): Decoded | undefined {
  const { x, services } = call;
  const ptr = call.argPtr(3);
  const length = call.argLength(3);
  const checksum = services.debug.skipsChecksums ? 0 : 1;
  if (x.payloadIsSound(ptr, length, checksum) === 0) {
    call.reply.error("ERR DUMP payload version or checksum are wrong");
    return undefined;
  }
  if (x.restoreDecode(ptr, length) !== 0) {
    const decoded = x.restoreIsDocument() === 0 ? "value" : parse(call);
    if (decoded !== undefined) return decoded;
  }
  const problem = services.persistence.problemOfCore();
  if (problem === undefined) throw new OutOfMemory();
  const keyLength = Math.min(call.argLength(1), LOGGED_KEY_BYTES_MAX);
  const name = services.config.values.hideUserDataFromLog
    ? "*redacted*"
    : toText(call.core.text(call.argPtr(1), keyLength));
  services.log.commands.warning(
    `Internal error in RDB reading of RESTORE: ${problem} (key '${name}')`,
  );
  call.reply.error("ERR Bad data format");
  return undefined;
}

/** The document of the text that was decoded; undefined if it is none. */
function parse(call: Call): Decoded | undefined {
  const { core, services, x } = call;
  try {
    const text = core.view(x.rdbText(), x.rdbTextLength());
    const encoding = x.decodedIsCbor() === 0 ? "json" : "cbor";
    const document = services.json.tryParseOwn(text, encoding);
    // The text is a view, which would not outlast the allocations before `store`.
    if (document !== undefined) return { root: document.root };
    x.documentRefuse();
    return undefined;
  } finally {
    x.restoreDrop();
  }
}

/** The restored value has expired already: the one that the key held goes all the same. */
function dropExpired(call: Call, old: number): void {
  call.keyspace.need(call.x.deleteEntry(call.db, old));
  call.notify("generic", "del", 1);
  const isLazy = call.services.config.values.lazyfreeLazyServerDel;
  call.rewrite([isLazy ? "UNLINK" : "DEL", call.effectArg(1)]);
}

/** Propagates the command with the time at which the key expires. */
function propagateAbsolute(call: Call, whenMs: bigint): void {
  if (!call.services.effects.isRecording) return;
  const others = Array.from(
    { length: call.argc - 3 },
    (_, index) => call.effectArg(index + 3),
  );
  call.rewrite([
    call.effectArg(0),
    call.effectArg(1),
    whenMs,
    ...others,
    "ABSTTL",
  ]);
}
