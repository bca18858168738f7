/** `TDIGEST.CREATE` and `TDIGEST.MERGE`: storing a new digest, empty or made of others. */

import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  OPTIONAL,
  token,
} from "../../../framework/spec.ts";
import {
  T_DIGEST_COMPRESSION_MAX,
  T_DIGEST_DONE,
  T_DIGEST_OVERFLOW,
  TYPE_T_DIGEST,
} from "../../../core/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import { valueBytesMax } from "../../_bf_module.ts";
import { countedKeys } from "../../_arguments.ts";
import { needDigest, OVERFLOW, sizeOf, TDIGEST } from "./_digests.ts";

const COMPRESSION = integer("compression", {
  token: "COMPRESSION",
  optional: true,
});

/** `TDIGEST.CREATE` */
export const tdigestCreate: CommandSpec = {
  ...TDIGEST,
  name: "tdigest.create",
  summary: "Makes an empty t-digest.",
  complexity: "O(1)",
  arity: -2,
  flags: ["write", "denyoom"],
  acl: ["fast"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), COMPRESSION],
  handler: createHandler,
};

/** `TDIGEST.MERGE` */
export const tdigestMerge: CommandSpec = {
  ...TDIGEST,
  name: "tdigest.merge",
  summary: "Folds t-digests into a destination.",
  complexity: "O(N log N) for N centroids",
  arity: -4,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update"), countedKeys(2, "RO", "access")],
  arguments: [
    key("destination-key"),
    integer("numkeys"),
    key("source-key", { ...MULTIPLE, keySpecIndex: 1 }),
    COMPRESSION,
    token("override", "OVERRIDE", OPTIONAL),
  ],
  handler: mergeHandler,
};

interface MergeOptions {
  /** The index of the argument after the last source. */
  readonly end: number;
  readonly compression: number | undefined;
  readonly isOverride: boolean;
}

const DEFAULT_COMPRESSION = 100;
const FIRST_SOURCE = 3;
const WRONG_KEYWORD = "ERR T-Digest: wrong keyword";

function createHandler(call: Call): void {
  const { argc, reply } = call;
  if (argc !== 2 && argc !== 4) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  const entry = call.lookupWriteOf(1, TYPE_T_DIGEST);
  if (entry === WRONG) return;
  if (entry !== 0) return reply.error("ERR T-Digest: key already exists");
  if (argc === 4 && !call.argIs(2, "compression")) {
    return reply.error(WRONG_KEYWORD);
  }
  const compression = argc === 4
    ? parseCompression(call, 3)
    : DEFAULT_COMPRESSION;
  if (typeof compression === "string") return reply.error(compression);
  if (!fits(call, compression)) {
    return reply.error("ERR T-Digest: allocation failed");
  }
  store(call, compression, [], true);
}

function mergeHandler(call: Call): void {
  const { reply, x } = call;
  const target = call.lookupWriteOf(1, TYPE_T_DIGEST);
  if (target === WRONG) return;
  const options = parseMergeOptions(call);
  if (typeof options === "string") return reply.error(options);
  const isKept = target !== 0 && !options.isOverride;
  const sources = isKept ? [target] : [];
  let largest = 0;
  for (let i = FIRST_SOURCE; i < options.end; i++) {
    const source = needDigest(call, i);
    if (source === undefined) return;
    sources.push(source);
    largest = Math.max(largest, x.tDigestCompression(source));
  }
  const compression = options.compression ??
    (isKept ? x.tDigestCompression(target) : largest);
  if (!fits(call, compression)) {
    return reply.error("ERR T-Digest: allocation of destination digest failed");
  }
  store(call, compression, sources, target === 0);
}

/** The options, or the error in them. Redis ignores other words if there is one that it knows. */
function parseMergeOptions(call: Call): MergeOptions | string {
  const keyCount = call.argInteger(2);
  if (keyCount === undefined) return "ERR T-Digest: error parsing numkeys";
  if (keyCount < 1) {
    return "ERR T-Digest: numkeys needs to be a positive integer";
  }
  const end = FIRST_SOURCE + Number(keyCount);
  if (end > call.argc) return errors.wrongArityOf(call.entry);
  let compression: number | undefined = undefined;
  let isOverride = false;
  for (let i = end; i < call.argc; i++) {
    if (call.argIs(i, "override")) isOverride = true;
    else if (compression === undefined && call.argIs(i, "compression")) {
      if (++i === call.argc) return errors.wrongArityOf(call.entry);
      const parsed = parseCompression(call, i);
      if (typeof parsed === "string") return parsed;
      compression = parsed;
    }
  }
  const isUnderstood = end === call.argc || isOverride ||
    compression !== undefined;
  return isUnderstood ? { end, compression, isOverride } : WRONG_KEYWORD;
}

/** The compression at an argument, or the error in it. */
function parseCompression(call: Call, index: number): number | string {
  const value = call.argInteger(index);
  if (value === undefined) {
    return "ERR T-Digest: error parsing compression parameter";
  }
  return value < 1
    ? "ERR T-Digest: compression parameter needs to be a positive integer"
    : Number(value);
}

/** Whether a digest is within the limits. Throws in a replay, which must not continue without it. */
function fits(call: Call, compression: number): boolean {
  const isWithin = compression <= T_DIGEST_COMPRESSION_MAX &&
    sizeOf(call, compression) <= valueBytesMax(call, 0);
  if (!isWithin && call.isReplay) throw new OutOfMemory();
  return isWithin;
}

/** Stores the union of the entries' digests under the key at argument 1, and replies. */
function store(
  call: Call,
  compression: number,
  sources: readonly number[],
  isNew: boolean,
): void {
  const { reply, x } = call;
  const draft = call.keyspace.need(x.tDigestDraft(compression));
  let result: number = T_DIGEST_DONE;
  for (const source of sources) {
    if (result === T_DIGEST_DONE) result = x.tDigestMerge(draft, source);
  }
  if (result === T_DIGEST_DONE) result = x.tDigestStore(call.db, draft);
  if (result !== T_DIGEST_DONE) {
    x.tDigestDiscard(draft);
    if (result === T_DIGEST_OVERFLOW) return reply.error(OVERFLOW);
    throw new OutOfMemory();
  }
  if (isNew) call.notify("new", "new", 1);
  reply.ok();
}
