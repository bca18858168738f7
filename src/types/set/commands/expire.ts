/** Setting, removing and reading the time a member of a set expires, as fields of hashes do. */

import {
  CONDITION,
  hexpireatHandler,
  hexpireHandler,
  hpersistHandler,
  hpexpireatHandler,
  hpexpireHandler,
} from "../../hash/commands/expire.ts";
import { MEMBERS_ARGUMENT } from "../../hash/commands/_kinds.ts";
import {
  hexpiretimeHandler,
  hpexpiretimeHandler,
  hpttlHandler,
  httlHandler,
} from "../../hash/commands/ttl.ts";
import {
  type CommandSpec,
  integer,
  key,
  keyAt,
  unixTime,
} from "../../../framework/spec.ts";

/** `SEXPIRE` */
export const sexpire: CommandSpec = {
  name: "sexpire",
  summary: "Set expiry for set member using relative time to expire (seconds)",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("seconds"), CONDITION, MEMBERS_ARGUMENT],
  handler: hexpireHandler,
};

/** `SPEXPIRE` */
export const spexpire: CommandSpec = {
  name: "spexpire",
  summary:
    "Set expiry for set member using relative time to expire (milliseconds)",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), integer("milliseconds"), CONDITION, MEMBERS_ARGUMENT],
  handler: hpexpireHandler,
};

/** `SEXPIREAT` */
export const sexpireat: CommandSpec = {
  name: "sexpireat",
  summary:
    "Set expiry for set member using an absolute Unix timestamp (seconds)",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    unixTime("unix-time-seconds"),
    CONDITION,
    MEMBERS_ARGUMENT,
  ],
  handler: hexpireatHandler,
};

/** `SPEXPIREAT` */
export const spexpireat: CommandSpec = {
  name: "spexpireat",
  summary:
    "Set expiry for set member using an absolute Unix timestamp (milliseconds)",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -6,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    unixTime("unix-time-milliseconds"),
    CONDITION,
    MEMBERS_ARGUMENT,
  ],
  traits: { inStream: { expiryAt: 2 } },
  handler: hpexpireatHandler,
};

/** `SPERSIST` */
export const spersist: CommandSpec = {
  name: "spersist",
  summary: "Removes the expiration time for each specified member",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -5,
  flags: ["write", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: hpersistHandler,
};

/** `STTL` */
export const sttl: CommandSpec = {
  name: "sttl",
  summary: "Returns the TTL in seconds of a set member.",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["set"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: httlHandler,
};

/** `SPTTL` */
export const spttl: CommandSpec = {
  name: "spttl",
  summary: "Returns the TTL in milliseconds of a set member.",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["set"],
  tips: ["nondeterministic_output"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: hpttlHandler,
};

/** `SEXPIRETIME` */
export const sexpiretime: CommandSpec = {
  name: "sexpiretime",
  summary:
    "Returns the expiration time of a set member as a Unix timestamp, in seconds.",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: hexpiretimeHandler,
};

/** `SPEXPIRETIME` */
export const spexpiretime: CommandSpec = {
  name: "spexpiretime",
  summary:
    "Returns the expiration time of a set member as a Unix timestamp, in msec.",
  since: "8.12.0",
  group: "set",
  complexity: "O(N) where N is the number of specified members",
  arity: -5,
  flags: ["readonly", "fast"],
  acl: ["set"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), MEMBERS_ARGUMENT],
  handler: hpexpiretimeHandler,
};
