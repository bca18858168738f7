/** Listing the clients that are connected. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";
import type { Client } from "../../framework/client.ts";
import {
  chooseClients,
  NEWER_FILTERS,
  NEWER_FILTERS_HISTORY,
} from "./client_filter.ts";
import { clientInfoLine } from "../../framework/client_info.ts";

/** `CLIENT ID` */
export const clientId: CommandSpec = {
  name: "id",
  summary: "Reports this connection's ID.",
  since: "5.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  handler: (call) => call.reply.integer(call.client.id),
};

/** `CLIENT INFO` */
export const clientInfo: CommandSpec = {
  name: "info",
  summary: "Describes this connection in the format of CLIENT LIST.",
  since: "6.2.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  tips: ["nondeterministic_output"],
  handler: clientInfoHandler,
};

const SINCE_8_1 = { since: "8.1.0", optional: true } as const;

/** `CLIENT LIST` */
export const clientList: CommandSpec = {
  name: "list",
  summary:
    "Describes each client that matches the filters in one line of text.",
  since: "2.4.0",
  group: "connection",
  complexity: "O(N) for N clients",
  arity: -2,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  tips: ["nondeterministic_output"],
  history: [
    ["2.8.12", "Shows `id`."],
    ["5.0.0", "Accepts `TYPE`."],
    ["6.0.0", "Shows `user`."],
    [
      "6.2.0",
      "Accepts `ID`; shows `laddr`, `redir`, `argv-mem` and `tot-mem`.",
    ],
    ["7.0.0", "Shows `rbs`, `rbp`, `multi-mem` and `resp`."],
    ["7.0.3", "Shows `ssub`."],
    ["8.1.0", "Accepts `ADDR`, `LADDR`, `MAXAGE`, `SKIPME` and `USER`."],
    NEWER_FILTERS_HISTORY,
  ],
  arguments: [
    oneOf("client-type", [
      token("normal", "NORMAL"),
      token("master", "MASTER"),
      token("replica", "REPLICA"),
      token("pubsub", "PUBSUB"),
    ], { token: "TYPE", since: "5.0.0", optional: true }),
    integer("client-id", {
      token: "ID",
      since: "6.2.0",
      optional: true,
      multiple: true,
    }),
    string("username", { token: "USER", ...SINCE_8_1 }),
    string("addr", { displayText: "ip:port", token: "ADDR", ...SINCE_8_1 }),
    string("laddr", { displayText: "ip:port", token: "LADDR", ...SINCE_8_1 }),
    oneOf("skipme", [token("yes", "YES"), token("no", "NO")], {
      token: "SKIPME",
      ...SINCE_8_1,
    }),
    integer("maxage", { token: "MAXAGE", ...SINCE_8_1 }),
    ...NEWER_FILTERS,
  ],
  handler: clientListHandler,
};

function clientInfoHandler(call: Call): void {
  call.services.figures.settle();
  call.reply.verbatim(lineOf(call, call.client));
}

function clientListHandler(call: Call): void {
  const clients = chooseClients(call, false);
  if (clients === undefined) return;
  call.services.figures.settle();
  let text = "";
  for (const client of clients) text += lineOf(call, client);
  call.reply.verbatim(text);
}

function lineOf(call: Call, client: Client): string {
  let argumentBytes = client.port.argumentBytes();
  if (client === call.client) {
    for (let i = 0; i < call.argc; i++) argumentBytes += call.argLength(i);
  }
  const streamBytes = client.isReplica
    ? call.services.replication.unsentBytesOf(client) ?? 0
    : 0;
  return `${clientInfoLine(client, call.nowMs, argumentBytes, streamBytes)}\n`;
}
