/** Client-side caching: which keys a client wants to be told of. */

import type { Call } from "../../framework/call.ts";
import type { TrackingOptions } from "../../framework/services.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandFlag,
  type CommandSpec,
  integer,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import { untilNul } from "../../base/byte_string.ts";

const FLAGS: readonly CommandFlag[] = ["noscript", "loading", "stale"];

/** `CLIENT TRACKING` */
export const clientTracking: CommandSpec = {
  name: "tracking",
  summary: "Turns invalidation messages for client-side caching on or off.",
  since: "6.0.0",
  group: "connection",
  complexity: "O(1); O(N^2) to check N prefixes",
  arity: -3,
  flags: FLAGS,
  acl: ["connection"],
  arguments: [
    oneOf("status", [token("on", "ON"), token("off", "OFF")]),
    integer("client-id", { token: "REDIRECT", optional: true }),
    string("prefix", {
      token: "PREFIX",
      optional: true,
      multiple: true,
      multipleToken: true,
    }),
    token("bcast", "BCAST", OPTIONAL),
    token("optin", "OPTIN", OPTIONAL),
    token("optout", "OPTOUT", OPTIONAL),
    token("noloop", "NOLOOP", OPTIONAL),
  ],
  traits: { keeps: { what: "names", from: 3 } },
  handler: clientTrackingHandler,
};

/** `CLIENT CACHING` */
export const clientCaching: CommandSpec = {
  name: "caching",
  summary:
    "Chooses whether the next command's keys are tracked, under OPTIN or OPTOUT.",
  since: "6.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 3,
  flags: FLAGS,
  acl: ["connection"],
  arguments: [oneOf("mode", [token("yes", "YES"), token("no", "NO")])],
  handler: clientCachingHandler,
};

/** `CLIENT TRACKINGINFO` */
export const clientTrackinginfo: CommandSpec = {
  name: "trackinginfo",
  summary: "Reports this connection's tracking mode, redirection and prefixes.",
  since: "6.2.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: FLAGS,
  acl: ["connection"],
  handler: clientTrackinginfoHandler,
};

/** `CLIENT GETREDIR` */
export const clientGetredir: CommandSpec = {
  name: "getredir",
  summary: "Reports which client receives this connection's invalidations.",
  since: "6.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: FLAGS,
  acl: ["connection"],
  handler: (call) => call.reply.integer(call.client.tracking?.redirect ?? -1),
};

function clientTrackingHandler(call: Call): void {
  const { client, services, reply } = call;
  const options = parseOptions(call);
  if (options === undefined) return;
  if (call.argIs(2, "off")) services.tracking.disable(client);
  else if (call.argIs(2, "on")) {
    const problem = problemOf(call, options);
    if (problem !== undefined) return reply.error(problem);
    services.tracking.enable(client, options);
    services.cluster?.events.holdUntilConfirmed(client);
  } else return reply.error(errors.SYNTAX);
  reply.ok();
}

/** Undefined after an error reply. */
function parseOptions(call: Call): TrackingOptions | undefined {
  const options = {
    redirect: 0,
    isBroadcast: false,
    isOptIn: false,
    isOptOut: false,
    isNoLoop: false,
    prefixes: [] as string[],
  };
  for (let i = 3; i < call.argc; i++) {
    const hasValue = i + 1 < call.argc;
    if (hasValue && call.argIs(i, "redirect")) {
      const id = parseRedirect(call, ++i, options.redirect !== 0);
      if (id === undefined) return undefined;
      options.redirect = id;
    } else if (hasValue && call.argIs(i, "prefix")) {
      options.prefixes.push(call.argText(++i));
    } else if (call.argIs(i, "bcast")) options.isBroadcast = true;
    else if (call.argIs(i, "optin")) options.isOptIn = true;
    else if (call.argIs(i, "optout")) options.isOptOut = true;
    else if (call.argIs(i, "noloop")) options.isNoLoop = true;
    else {
      return call.refuse(errors.SYNTAX);
    }
  }
  return options;
}

/** The id of a client that is connected now; undefined after an error reply. */
function parseRedirect(
  call: Call,
  index: number,
  isSecond: boolean,
): number | undefined {
  if (isSecond) {
    return call.refuse(
      "ERR A client can only redirect to a single other client",
    );
  }
  const id = call.needInteger(index);
  if (id === undefined) return undefined;
  if (call.services.clients.get(Number(id)) === undefined) {
    return call.refuse("ERR The client ID you want redirect to does not exist");
  }
  return Number(id);
}

/** Mistake in turning these on for the client, looked for in Redis's order. */
function problemOf(call: Call, options: TrackingOptions): string | undefined {
  const { tracking } = call.client;
  const { isBroadcast, isOptIn, isOptOut, prefixes } = options;
  if (!isBroadcast && prefixes.length > 0) {
    return "ERR PREFIX option requires BCAST mode to be enabled";
  }
  if (tracking !== undefined && tracking.isBroadcast !== isBroadcast) {
    return "ERR You can't switch BCAST mode on/off before disabling tracking for this client, and then re-enabling it with a different mode.";
  }
  if (isBroadcast && (isOptIn || isOptOut)) {
    return "ERR OPTIN and OPTOUT are not compatible with BCAST";
  }
  if (isOptIn && isOptOut) {
    return "ERR You can't specify both OPTIN mode and OPTOUT mode";
  }
  if ((isOptIn && tracking?.isOptOut) || (isOptOut && tracking?.isOptIn)) {
    return "ERR You can't switch OPTIN/OPTOUT mode before disabling tracking for this client, and then re-enabling it with a different mode.";
  }
  return isBroadcast ? collisionOf(call, prefixes) : undefined;
}

/** Two prefixes of one client must not stand for the same key. */
function collisionOf(
  call: Call,
  prefixes: readonly string[],
): string | undefined {
  const existing = [...call.client.tracking?.prefixes ?? []].sort();
  const doubtful = overlapping([...existing, ...prefixes]);
  const index = prefixes.findIndex((one) => doubtful.has(one));
  if (index < 0) return undefined;
  const prefix = prefixes[index];
  const old = existing.find((one) => overlaps(one, prefix));
  if (old !== undefined) return overlapError(prefix, "an existing prefix", old);
  // It is the first one, so the other comes behind it.
  const other = prefixes.slice(index + 1).find((one) => overlaps(one, prefix));
  return overlapError(prefix, "another provided prefix", other!);
}

/** Those of the texts that begin with another one, or that another one begins with. */
function overlapping(texts: readonly string[]): ReadonlySet<string> {
  const found = new Set<string>();
  let shortest: string | undefined = undefined;
  for (const text of texts.toSorted()) {
    if (shortest !== undefined && text.startsWith(shortest)) {
      found.add(shortest).add(text);
    } else shortest = text;
  }
  return found;
}

function overlaps(a: string, b: string): boolean {
  return a.startsWith(b) || b.startsWith(a);
}

function overlapError(prefix: string, what: string, other: string): string {
  return `ERR Prefix '${untilNul(prefix)}' overlaps with ${what} '${
    untilNul(other)
  }'. Prefixes for a single client must not overlap.`;
}

function clientCachingHandler(call: Call): void {
  const { client: { tracking }, reply } = call;
  if (tracking === undefined) {
    return reply.error(
      "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled",
    );
  }
  if (call.argIs(2, "yes")) {
    if (!tracking.isOptIn) {
      return reply.error(
        "ERR CLIENT CACHING YES is only valid when tracking is enabled in OPTIN mode.",
      );
    }
  } else if (call.argIs(2, "no")) {
    if (!tracking.isOptOut) {
      return reply.error(
        "ERR CLIENT CACHING NO is only valid when tracking is enabled in OPTOUT mode.",
      );
    }
  } else return reply.error(errors.SYNTAX);
  tracking.isCachingGiven = true;
  reply.ok();
}

function clientTrackinginfoHandler(call: Call): void {
  const { client: { tracking }, reply } = call;
  const flags = [tracking === undefined ? "off" : "on"];
  if (tracking?.isBroadcast) flags.push("bcast");
  if (tracking?.isOptIn) flags.push("optin");
  if (tracking?.isOptIn && tracking.isCachingGiven) flags.push("caching-yes");
  if (tracking?.isOptOut) flags.push("optout");
  if (tracking?.isOptOut && tracking.isCachingGiven) flags.push("caching-no");
  if (tracking?.isNoLoop) flags.push("noloop");
  if (tracking?.isBroken) flags.push("broken_redirect");
  reply.map(3);
  reply.text("flags");
  reply.set(flags.length);
  for (const flag of flags) reply.text(flag);
  reply.text("redirect");
  reply.integer(tracking?.redirect ?? -1);
  reply.text("prefixes");
  reply.texts([...tracking?.prefixes ?? []].sort());
}
