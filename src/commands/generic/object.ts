/** Looking inside the representation of a value. */

import { policyOf } from "../../keyspace/mod.ts";
import type { Call } from "../../framework/call.ts";
import { helpSpec } from "../../framework/help.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";
import { ENCODING_INT } from "../../core/mod.ts";
import { typeOfEntry } from "../../types/derived.ts";
import { isString } from "../../types/string/tag.ts";

const OF_A_KEY = {
  group: "generic",
  complexity: "O(1)",
  arity: 3,
  flags: ["readonly"],
  acl: ["keyspace"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(2, "RO")],
  arguments: [key("key")],
} as const;

const objectEncoding: CommandSpec = {
  name: "encoding",
  summary: "Names a value's encoding, in Redis's terms.",
  since: "2.2.3",
  ...OF_A_KEY,
  handler: objectEncodingHandler,
};

const objectFreq: CommandSpec = {
  name: "freq",
  summary: "Reports a key's LFU counter.",
  since: "4.0.0",
  ...OF_A_KEY,
  handler: objectFreqHandler,
};

const objectIdletime: CommandSpec = {
  name: "idletime",
  summary: "Reports how many seconds a key has been unused.",
  since: "2.2.3",
  ...OF_A_KEY,
  handler: objectIdletimeHandler,
};

const objectRefcount: CommandSpec = {
  name: "refcount",
  summary: "Reports the reference count that Redis would have for a value.",
  since: "2.2.3",
  ...OF_A_KEY,
  handler: objectRefcountHandler,
};

/** `OBJECT` */
export const object: CommandSpec = {
  name: "object",
  summary: "Inspects how a key is stored and used.",
  since: "2.2.3",
  group: "generic",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node", inspectsKeys: true },
  subcommands: [
    objectEncoding,
    objectFreq,
    helpSpec("6.2.0", "generic", { acl: ["keyspace"] }),
    objectIdletime,
    objectRefcount,
  ],
};

/** The count Redis gives an object that is shared for good. */
const SHARED_REFERENCES = 0x7fffffff;
/** Redis shares the objects of the integers below. */
const SHARED_INTEGERS = 10_000n;

/** The entry of argument 2; if there is none, replies null and returns 0. */
function entryOrNull(call: Call): number {
  const entry = call.keyspace.inspect(
    call.db,
    call.argPtr(2),
    call.argLength(2),
  );
  if (entry === 0) call.reply.null();
  return entry;
}

function usesLfu(call: Call): boolean {
  return policyOf(call.services.config.values, call.db).endsWith("-lfu");
}

function objectEncodingHandler(call: Call): void {
  const entry = entryOrNull(call);
  if (entry === 0) return;
  call.reply.text(encodingName(call, entry));
}

function objectFreqHandler(call: Call): void {
  const entry = entryOrNull(call);
  if (entry === 0) return;
  if (!usesLfu(call)) {
    call.reply.error(
      "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.",
    );
    return;
  }
  call.reply.integer(call.x.frequency(entry));
}

function objectIdletimeHandler(call: Call): void {
  const entry = entryOrNull(call);
  if (entry === 0) return;
  if (usesLfu(call)) {
    call.reply.error(
      "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.",
    );
    return;
  }
  call.reply.integer(call.x.idleSeconds(entry));
}

/** The encoding of a value, by the name Redis gives it. */
export function encodingName({ x }: Call, entry: number): string {
  const { encodings } = typeOfEntry(x, entry);
  return typeof encodings === "string"
    ? encodings
    : encodings[x.entryEncoding(entry)];
}

/**
 * Whether Redis would keep this value in an object that it shares: it does so
 * with small integers, unless eviction needs the access time of each key.
 * AiKv keeps integers in their entries, at no cost, and shares nothing.
 */
function wouldBeShared(call: Call, entry: number): boolean {
  const { x } = call;
  if (
    !isString(x, entry) ||
    x.entryEncoding(entry) !== ENCODING_INT
  ) return false;
  const { values } = call.services.config;
  const policy = policyOf(values, call.db);
  if (values.maxmemory > 0 && /-l(ru|fu|rm)$/.test(policy)) return false;
  const value = x.stringInt(entry);
  return value >= 0n && value < SHARED_INTEGERS;
}

/** References to a value, as Redis would count them. */
export function referenceCount(call: Call, entry: number): number {
  return wouldBeShared(call, entry) ? SHARED_REFERENCES : 1;
}

function objectRefcountHandler(call: Call): void {
  const entry = entryOrNull(call);
  if (entry !== 0) call.reply.integer(referenceCount(call, entry));
}
