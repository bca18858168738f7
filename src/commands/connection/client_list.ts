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
  summary: "Returns the unique client ID of the connection.",
  since: "5.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  handler: clientIdHandler,
};

/** `CLIENT INFO` */
export const clientInfo: CommandSpec = {
  name: "info",
  summary: "Returns information about the connection.",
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
  summary: "Lists open connections.",
  since: "2.4.0",
  group: "connection",
  complexity: "O(N) where N is the number of client connections",
  arity: -2,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  tips: ["nondeterministic_output"],
  history: [
    ["2.8.12", "Added unique client `id` field."],
    ["5.0.0", "Added optional `TYPE` filter."],
    ["6.0.0", "Added `user` field."],
    [
      "6.2.0",
      "Added `argv-mem`, `tot-mem`, `laddr` and `redir` fields and the optional `ID` filter.",
    ],
    ["7.0.0", "Added `resp`, `multi-mem`, `rbs` and `rbp` fields."],
    ["7.0.3", "Added `ssub` field."],
    ["8.1.0", "Added filters USER, ADDR, LADDR, SKIPME, and MAXAGE."],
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

function clientIdHandler(call: Call): void {
  call.reply.integer(call.client.id);
}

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
