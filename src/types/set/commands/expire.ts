/** Setting, removing and reading the time a member of a set expires, as fields of hashes do. */

import {
  CONDITION,
  expireElements,
  persistElements,
} from "../../hash/commands/expire.ts";
import { replyTimes } from "../../hash/commands/ttl.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  unixTime,
} from "../../../framework/spec.ts";
import { MEMBERS, MEMBERS_ARGUMENT } from "../members_kind.ts";

/** The metadata of the commands that set an expiry. */
const EXPIRING = {
  since: "8.12.0",
  group: "set",
  complexity: "O(log N) per member, for N members with a TTL",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
} as const satisfies Partial<CommandSpec>;

/** `SEXPIRE` */
export const sexpire: CommandSpec = {
  ...EXPIRING,
  name: "sexpire",
  summary: "Makes set members expire after some seconds.",
  arguments: [key("key"), integer("seconds"), CONDITION, MEMBERS_ARGUMENT],
  handler: (call) => expireElements(call, MEMBERS, call.nowMs, 1000),
};

/** `SPEXPIRE` */
export const spexpire: CommandSpec = {
  ...EXPIRING,
  name: "spexpire",
  summary: "Makes set members expire after some milliseconds.",
  arguments: [key("key"), integer("milliseconds"), CONDITION, MEMBERS_ARGUMENT],
  handler: (call) => expireElements(call, MEMBERS, call.nowMs, 1),
};

/** `SEXPIREAT` */
export const sexpireat: CommandSpec = {
  ...EXPIRING,
  name: "sexpireat",
  summary: "Makes set members expire at a Unix time in seconds.",
  arguments: [
    key("key"),
    unixTime("unix-time-seconds"),
    CONDITION,
    MEMBERS_ARGUMENT,
  ],
  handler: (call) => expireElements(call, MEMBERS, 0, 1000),
};

/** `SPEXPIREAT` */
export const spexpireat: CommandSpec = {
  ...EXPIRING,
  name: "spexpireat",
  summary: "Makes set members expire at a Unix time in milliseconds.",
  arguments: [
    key("key"),
    unixTime("unix-time-milliseconds"),
    CONDITION,
    MEMBERS_ARGUMENT,
  ],
  traits: { inStream: { expiryAt: 2 } },
  handler: (call) => expireElements(call, MEMBERS, 0, 1),
};

/** `SPERSIST` */
export const spersist: CommandSpec = {
  name: "spersist",
  summary: "Clears the TTLs of set members.",
  since: "8.12.0",
  group: "set",
  complexity: "O(log N) per member, for N members with a TTL",
  arity: -5,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: (call) => persistElements(call, MEMBERS),
};

/** The metadata of the commands that read an expiry. */
const READING = {
  since: "8.12.0",
  group: "set",
  complexity: "O(N) for N members given",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
} as const satisfies Partial<CommandSpec>;

/** `STTL` */
export const sttl: CommandSpec = {
  ...READING,
  name: "sttl",
  summary: "Reports how many seconds set members have left.",
  tips: ["nondeterministic_output"],
  handler: (call) => replyTimes(call, MEMBERS, call.nowMs, 1000),
};

/** `SPTTL` */
export const spttl: CommandSpec = {
  ...READING,
  name: "spttl",
  summary: "Reports how many milliseconds set members have left.",
  tips: ["nondeterministic_output"],
  handler: (call) => replyTimes(call, MEMBERS, call.nowMs, 1),
};

/** `SEXPIRETIME` */
export const sexpiretime: CommandSpec = {
  ...READING,
  name: "sexpiretime",
  summary: "Reports when set members expire, in Unix seconds.",
  handler: (call) => replyTimes(call, MEMBERS, 0, 1000),
};

/** `SPEXPIRETIME` */
export const spexpiretime: CommandSpec = {
  ...READING,
  name: "spexpiretime",
  summary: "Reports when set members expire, in Unix milliseconds.",
  handler: (call) => replyTimes(call, MEMBERS, 0, 1),
};
