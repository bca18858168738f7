/** Switches of the own connection. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { type CommandSpec, oneOf, token } from "../../framework/spec.ts";

/** `CLIENT REPLY` */
export const clientReply: CommandSpec = {
  name: "reply",
  summary: "Turns this connection's replies on or off, or skips the next one.",
  since: "3.2.0",
  group: "connection",
  complexity: "O(1)",
  arity: 3,
  traits: { replies: "irregular" },
  flags: ["noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  arguments: [
    oneOf("action", [
      token("on", "ON"),
      token("off", "OFF"),
      token("skip", "SKIP"),
    ]),
  ],
  handler: clientReplyHandler,
};

/** `CLIENT NO-EVICT` */
export const clientNoEvict: CommandSpec = {
  name: "no-evict",
  summary: "Chooses whether this connection is exempt from maxmemory-clients.",
  since: "7.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  arguments: [oneOf("enabled", [token("on", "ON"), token("off", "OFF")])],
  handler: clientNoEvictHandler,
};

/** `CLIENT NO-TOUCH` */
export const clientNoTouch: CommandSpec = {
  name: "no-touch",
  summary:
    "Chooses whether this connection leaves the access times and counters of keys unchanged.",
  since: "7.2.0",
  group: "connection",
  complexity: "O(1)",
  arity: 3,
  flags: ["noscript", "loading", "stale"],
  acl: ["connection"],
  arguments: [oneOf("enabled", [token("on", "ON"), token("off", "OFF")])],
  handler: clientNoTouchHandler,
};

function clientReplyHandler(call: Call): void {
  const { client } = call;
  if (call.argIs(2, "on")) {
    client.replyMode = "on";
    client.port.selectOutput();
    call.reply.ok();
  } else if (call.argIs(2, "off")) {
    client.replyMode = "off";
    // Inside a transaction the replies that follow are dropped, too.
    call.x.outputSelect(0);
  } else if (call.argIs(2, "skip")) {
    if (client.replyMode !== "off") client.replyMode = "skip-next";
  } else call.reply.error(errors.SYNTAX);
}

/** The argument of a switch; replies the error if it is none. */
function needSwitch(call: Call): boolean | undefined {
  if (call.argIs(2, "on")) return true;
  if (call.argIs(2, "off")) return false;
  return call.refuse(errors.SYNTAX);
}

function clientNoEvictHandler(call: Call): void {
  const value = needSwitch(call);
  if (value === undefined) return;
  call.client.isNoEvict = value;
  call.reply.ok();
}

function clientNoTouchHandler(call: Call): void {
  const value = needSwitch(call);
  if (value === undefined) return;
  call.client.isNoTouch = value;
  call.reply.ok();
}
