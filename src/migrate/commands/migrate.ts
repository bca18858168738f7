/** Handing keys over to another server. */

import { TIMER_MS_MAX } from "../../base/limits.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { secretOptions } from "../../framework/secrets.ts";
import {
  type ArgumentView,
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  type KeyReference,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { breaksLink } from "../../types/derived.ts";
import { Migrations } from "../node/migrations.ts";
import type { Shipment } from "../node/shipment.ts";

/** `MIGRATE` */
export const migrate: CommandSpec = {
  name: "migrate",
  summary: "Sends keys to another server and, without COPY, deletes them here.",
  since: "2.6.0",
  group: "generic",
  complexity: "O(N) for N bytes sent",
  arity: -6,
  flags: ["write"],
  acl: ["dangerous", "keyspace"],
  tips: ["nondeterministic_output"],
  history: [
    ["3.0.0", "Accepts `COPY` and `REPLACE`."],
    ["3.0.6", "Accepts `KEYS`."],
    ["4.0.7", "Accepts `AUTH`."],
    ["6.0.0", "Accepts `AUTH2`."],
  ],
  keys: [
    keyAt(3, "RW", "access", "delete"),
    {
      flags: ["RW", "access", "delete", "incomplete"],
      beginSearch: { type: "keyword", keyword: "KEYS", startFrom: -2 },
      findKeys: { type: "range", lastKey: -1, keyStep: 1, limit: 0 },
    },
  ],
  arguments: [
    string("host"),
    integer("port"),
    oneOf("key-selector", [key("key"), token("empty-string", "")]),
    integer("destination-db"),
    integer("timeout"),
    token("copy", "COPY", { since: "3.0.0", optional: true }),
    token("replace", "REPLACE", { since: "3.0.0", optional: true }),
    oneOf("authentication", [
      string("auth", {
        displayText: "password",
        token: "AUTH",
        since: "4.0.7",
      }),
      block("auth2", [string("username"), string("password")], {
        token: "AUTH2",
        since: "6.0.0",
      }),
    ], OPTIONAL),
    key("keys", {
      displayText: "key",
      keySpecIndex: 1,
      token: "KEYS",
      since: "3.0.6",
      optional: true,
      multiple: true,
    }),
  ],
  traits: {
    transfersKeys: true,
    secrets: secretOptions(6, { auth: 1, auth2: 2 }, "keys"),
  },
  handler: migrateHandler,
  getKeys: migrateKeys,
};

/** The key, or an empty string with KEYS. */
const KEY = 3;
const DATABASE = 4;
const TIMEOUT = 5;
const FIRST_OPTION = 6;

const TIMEOUT_MS_DEFAULT = 1000;
/** Arguments of a call in JavaScript are limited. */
const KEYS_A_DEL_MAX = 10_000;

const LINKED =
  "ERR A key has a compaction rule; name all its series in one MIGRATE (with redis-cli, raise --cluster-pipeline), or delete the rule first";

/** How many arguments follow an option. */
const VALUES_OF_OPTION: ReadonlyMap<string, number> = new Map([
  ["copy", 0],
  ["replace", 0],
  ["auth", 1],
  ["auth2", 2],
]);

/** One key, or those behind KEYS if its place is empty. */
function migrateKeys(args: ArgumentView): KeyReference[] {
  const flags = ["RW", "access", "delete"] as const;
  for (let i = FIRST_OPTION; i < args.length; i++) {
    if (args.equals(i, "keys")) {
      const count = args.equals(KEY, "") ? args.length - i - 1 : 0;
      return Array.from(
        { length: count },
        (_, n) => ({ index: i + 1 + n, flags }),
      );
    }
    for (const [option, valueCount] of VALUES_OF_OPTION) {
      if (!args.equals(i, option)) continue;
      i += valueCount;
      break;
    }
  }
  return [{ index: KEY, flags }];
}

/** Options of a call. */
interface Options
  extends Pick<Shipment, "isCopy" | "replaces" | "credentials"> {
  /** Arguments that are keys. */
  readonly keys: readonly number[];
}

function migrateHandler(call: Call): void {
  const options = optionsOrReply(call);
  if (options === undefined) return;
  const timeoutMs = call.needInteger(TIMEOUT);
  if (timeoutMs === undefined) return;
  const db = call.needInteger(DATABASE);
  if (db === undefined) return;
  const { isCopy } = options;
  const named = new Set(options.keys.map((index) => call.argText(index)));
  const keys: string[] = [];
  for (const index of options.keys) {
    const entry = call.lookupRead(index);
    if (entry === 0) continue;
    if (!isCopy && breaksLink(call, entry, named)) {
      return call.reply.error(LINKED);
    }
    keys.push(call.argText(index));
  }
  if (keys.length === 0) return call.reply.simple("NOKEY");
  call.services.get(Migrations).ship(call, {
    ...options,
    host: call.argPrinted(1),
    // As C's atoi: what is no number is a port on which nobody listens.
    port: Number.parseInt(call.argPrinted(2)) || 0,
    db,
    timeoutMs: timeoutMs <= 0n
      ? TIMEOUT_MS_DEFAULT
      : Math.min(Number(timeoutMs), TIMER_MS_MAX),
    keys,
  }, (later, delivery) => {
    if (!isCopy) removeDelivered(later, delivery.keys);
    if (delivery.problem === undefined) later.reply.ok();
    else later.reply.error(delivery.problem);
  });
}

/** Deletes the keys that are elsewhere now, which is all that is propagated. */
function removeDelivered(call: Call, keys: readonly string[]): void {
  const { core, db, keyspace } = call;
  const removed: string[] = [];
  try {
    for (const key of keys) {
      const ptr = keyspace.need(core.putText(key));
      if (keyspace.delete(db, ptr, key.length)) removed.push(key);
    }
  } finally {
    // Also of those that went before memory ran out.
    for (let start = 0; start < removed.length; start += KEYS_A_DEL_MAX) {
      call.rewrite(["DEL", ...removed.slice(start, start + KEYS_A_DEL_MAX)]);
    }
    if (removed.length === 0) call.suppressEffect();
  }
}

/** The options; if they are wrong, replies so and returns undefined. */
function optionsOrReply(call: Call): Options | undefined {
  const given = new Set<string>();
  let credentials: string[] = [];
  let keys = [KEY];
  for (let i = FIRST_OPTION; i < call.argc; i++) {
    const option = call.argWord(i);
    if (option === "keys") {
      if (call.argLength(KEY) !== 0) {
        return call.refuse(
          "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string",
        );
      }
      const count = call.argc - i - 1;
      keys = Array.from({ length: count }, (_, n) => i + 1 + n);
      break;
    }
    const valueCount = VALUES_OF_OPTION.get(option);
    if (valueCount === undefined || i + valueCount >= call.argc) {
      return call.refuse(errors.SYNTAX);
    }
    given.add(option);
    if (valueCount > 0) {
      const first = i + 1;
      credentials = Array.from(
        { length: valueCount },
        (_, n) => call.argText(first + n),
      );
    }
    i += valueCount;
  }
  const [isCopy, replaces] = [given.has("copy"), given.has("replace")];
  return { isCopy, replaces, credentials, keys };
}
