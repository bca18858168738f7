/** Giving pending entries back to their group, for other consumers to claim. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import { roundedInteger } from "../../../framework/integers.ts";
import type { Call } from "../../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  key,
  keyAt,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { tellNewerRedis } from "../../../framework/translation.ts";
import { findGroup, needIds } from "./_ids.ts";

/** `XNACK` */
export const xnack: CommandSpec = {
  name: "xnack",
  summary: "Gives pending entries back to their group, for others to claim.",
  since: "8.8.0",
  group: "stream",
  complexity: "O(log N) per ID, for N entries",
  arity: -7,
  flags: ["write", "fast"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [
    key("key"),
    string("group"),
    oneOf("mode", [
      token("silent", "SILENT"),
      token("fail", "FAIL"),
      token("fatal", "FATAL"),
    ]),
    block("ids", [integer("numids"), string("id", MULTIPLE)], { token: "IDS" }),
    integer("count", { token: "RETRYCOUNT", optional: true }),
    token("force", "FORCE", OPTIONAL),
  ],
  handler: xnackHandler,
};

const COUNT_MAX = 2 ** 31 - 1;

/** How often an entry counts as delivered that is given back, as `streamGiveBack` has it. */
const DELIVERIES: readonly (readonly [mode: string, deliveries: bigint])[] = [
  ["silent", -1n],
  ["fail", -(2n ** 63n)],
  ["fatal", 2n ** 63n - 1n],
];

interface NackOptions {
  readonly firstId: number;
  readonly ids: number;
  readonly deliveries: bigint;
  readonly force: boolean;
}

/** The options, or undefined after an error. */
function readOptions(call: Call): NackOptions | undefined {
  const mode = DELIVERIES.find(([name]) => call.argIs(3, name));
  if (mode === undefined) {
    return call.refuse("ERR mode must be SILENT, FAIL, or FATAL");
  }
  let deliveries = mode[1];
  let force = false;
  let firstId = 0;
  let ids = 0;
  for (let index = 4; index < call.argc; index++) {
    const hasMore = index + 1 < call.argc;
    if (call.argIs(index, "force")) force = true;
    else if (hasMore && call.argIs(index, "retrycount")) {
      const count = call.needInteger(++index);
      if (count === undefined) return undefined;
      if (count < 0n) {
        return call.refuse("ERR Invalid RETRYCOUNT value, must be >= 0");
      }
      deliveries = count;
    } else if (hasMore && call.argIs(index, "ids")) {
      const count = roundedInteger(call, index + 1);
      if (count === undefined || count <= 0 || count > COUNT_MAX) {
        return call.refuse("ERR numids must be a positive integer");
      }
      firstId = index + 2;
      if (count > call.argc - firstId) {
        return call.refuse("ERR number of IDs doesn't match numids");
      }
      ids = count;
      index = firstId + ids - 1;
    } else {
      const option = call.argPrinted(index);
      return call.refuse(`ERR Unrecognized XNACK option '${option}'`);
    }
  }
  if (ids === 0) return call.refuse("ERR syntax error, expected IDS keyword");
  return { firstId, ids, deliveries, force };
}

/** IDs in one command for a script. */
const IDS_PER_SCRIPT = 1000;

/**
 * In older words, a consumer without a name claims the entries. Redis 8.8 then gives them
 * back with the delivery counts that they have, and drops that consumer.
 */
function tellGivenBack(
  call: Call,
  group: number,
  firstId: number,
  ids: number,
): void {
  const { x } = call;
  x.effectsGiveBack(call.db, group, firstId, ids);
  const [key, name] = call.effectArgs(1, 2);
  for (let done = 0; done < ids; done += IDS_PER_SCRIPT) {
    const count = Math.min(IDS_PER_SCRIPT, ids - done);
    const some = ["IDS", count, ...call.effectArgs(firstId + done, count)];
    tellNewerRedis(call, key, ["XNACK", key, name, "FAIL", ...some]);
  }
  if (x.streamHasNamelessConsumer(group) !== 0) return;
  tellNewerRedis(call, key, ["XGROUP", "DELCONSUMER", key, name, ""]);
}

function xnackHandler(call: Call): void {
  const { x } = call;
  const found = findGroup(call, 1, 2);
  if (found === undefined) return;
  const options = readOptions(call);
  if (options === undefined) return;
  const { firstId, ids, deliveries, force } = options;
  if (!needIds(call, firstId, ids)) return;
  const giveBack = () =>
    x.streamGiveBack(
      found.stream,
      found.group,
      firstId,
      ids,
      deliveries,
      force ? 1 : 0,
    );
  // Only entries that were not pending take memory.
  const givenBack = force ? allOrNone(call, giveBack) : giveBack();
  if (givenBack < 0) call.keyspace.need(0);
  call.reply.integer(givenBack);
  call.translate(() => tellGivenBack(call, found.group, firstId, ids));
  // To WATCH the key is as it was, but those who wait to claim must hear.
  if (givenBack > 0) call.services.blocking.signal(call.db, call.argText(1));
}
