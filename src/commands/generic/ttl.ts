/** Reading the time a key expires. */

import { bigNowMs } from "../../framework/integers.ts";
import type { Call } from "../../framework/call.ts";
import { type CommandSpec, key, keyAt } from "../../framework/spec.ts";

const TTL = {
  group: "generic",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  acl: ["keyspace"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
} as const;

/** `TTL` */
export const ttl: CommandSpec = {
  name: "ttl",
  summary: "Reports how many seconds a key has left.",
  since: "1.0.0",
  ...TTL,
  tips: ["nondeterministic_output"],
  history: [["2.8.0", "A missing key gives -2."]],
  handler: (call) => replyExpiry(call, "left", "s"),
};

/** `PTTL` */
export const pttl: CommandSpec = {
  name: "pttl",
  summary: "Reports how many milliseconds a key has left.",
  since: "2.6.0",
  ...TTL,
  tips: ["nondeterministic_output"],
  history: [["2.8.0", "A missing key gives -2."]],
  handler: (call) => replyExpiry(call, "left", "ms"),
};

/** `EXPIRETIME` */
export const expiretime: CommandSpec = {
  name: "expiretime",
  summary: "Reports when a key expires, in Unix seconds.",
  since: "7.0.0",
  ...TTL,
  handler: (call) => replyExpiry(call, "absolute", "s"),
};

/** `PEXPIRETIME` */
export const pexpiretime: CommandSpec = {
  name: "pexpiretime",
  summary: "Reports when a key expires, in Unix milliseconds.",
  since: "7.0.0",
  ...TTL,
  handler: (call) => replyExpiry(call, "absolute", "ms"),
};

/** The reply for a key that is not there. */
const NO_KEY = -2;
/** The reply for a key that does not expire. */
const NO_EXPIRY = -1n;

/** Replies with the time that the key has left, or with its Unix time of expiry. */
function replyExpiry(
  call: Call,
  time: "left" | "absolute",
  unit: "s" | "ms",
): void {
  const { db, keyspace, reply, x } = call;
  const entry = keyspace.peekCounted(db, call.argPtr(1), call.argLength(1));
  if (entry === 0) return reply.integer(NO_KEY);
  let ms = x.expiryOf(entry);
  if (ms === NO_EXPIRY) return reply.bigInteger(NO_EXPIRY);
  if (time === "left") {
    ms -= bigNowMs(call);
    if (ms < 0n) ms = 0n;
  }
  // Half a second and more counts as one.
  reply.bigInteger(unit === "s" ? (ms + 500n) / 1000n : ms);
}
