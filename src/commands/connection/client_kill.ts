/** Ending connections and blocked calls of others. */

import type { Call } from "../../framework/call.ts";
import { replyUnknownSubcommand } from "../../framework/help.ts";
import {
  type CommandSpec,
  integer,
  MULTIPLE,
  oneOf,
  OPTIONAL,
  string,
  token,
} from "../../framework/spec.ts";
import type { Client } from "../../framework/client.ts";
import {
  chooseClients,
  NEWER_FILTERS,
  NEWER_FILTERS_HISTORY,
} from "./client_filter.ts";

/** `CLIENT KILL` */
export const clientKill: CommandSpec = {
  name: "kill",
  summary:
    "Disconnects the clients that match an address or all given filters.",
  since: "2.4.0",
  group: "connection",
  complexity: "O(N) for N clients",
  arity: -3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  history: [
    ["2.8.12", "Takes filters."],
    ["2.8.12", "Accepts `ID`."],
    ["3.2.0", "Accepts `TYPE master`."],
    ["5.0.0", "Accepts `TYPE replica`."],
    ["6.2.0", "Accepts `LADDR`."],
    ["7.4.0", "Accepts `MAXAGE`."],
    ["8.1.0", "Takes several IDs."],
    NEWER_FILTERS_HISTORY,
  ],
  arguments: [
    oneOf("filter", [
      string("old-format", {
        displayText: "ip:port",
        deprecatedSince: "2.8.12",
      }),
      oneOf("new-format", [
        integer("client-id", { token: "ID", since: "2.8.12", optional: true }),
        oneOf("client-type", [
          token("normal", "NORMAL"),
          token("master", "MASTER", { since: "3.2.0" }),
          token("primary", "PRIMARY", { since: "8.0.0" }),
          token("slave", "SLAVE"),
          token("replica", "REPLICA", { since: "5.0.0" }),
          token("pubsub", "PUBSUB"),
        ], { token: "TYPE", since: "2.8.12", optional: true }),
        string("username", { token: "USER", optional: true }),
        string("addr", {
          displayText: "ip:port",
          token: "ADDR",
          optional: true,
        }),
        string("laddr", {
          displayText: "ip:port",
          token: "LADDR",
          since: "6.2.0",
          optional: true,
        }),
        oneOf("skipme", [token("yes", "YES"), token("no", "NO")], {
          token: "SKIPME",
          optional: true,
        }),
        integer("maxage", { token: "MAXAGE", since: "7.4.0", optional: true }),
        ...NEWER_FILTERS,
      ], MULTIPLE),
    ]),
  ],
  handler: clientKillHandler,
};

/** `CLIENT UNBLOCK` */
export const clientUnblock: CommandSpec = {
  name: "unblock",
  summary: "Ends another client's blocking command with a timeout or an error.",
  since: "5.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: -3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  acl: ["connection"],
  arguments: [
    integer("client-id"),
    oneOf("unblock-type", [
      token("timeout", "TIMEOUT"),
      token("error", "ERROR"),
    ], OPTIONAL),
  ],
  handler: clientUnblockHandler,
};

function clientKillHandler(call: Call): void {
  // The old form has nothing but an address.
  const isOldForm = call.argc === 3;
  const chosen = isOldForm ? clientsAt(call) : chooseClients(call, true);
  if (chosen === undefined) return;
  const { client } = call;
  let killed = 0;
  let killsSelf = false;
  for (const one of chosen) {
    if (one.isReplica) call.services.events.emit("replicaKilled");
    if (one === client) killsSelf = true;
    else one.port.close();
    killed++;
  }
  if (!isOldForm) call.reply.integer(killed);
  else if (killed === 0) call.reply.error("ERR No such client");
  else call.reply.ok();
  if (killsSelf) client.port.closeAfterReply();
}

function clientsAt(call: Call): Client[] {
  const address = call.argPrinted(2);
  return [...call.services.clients.all()].filter((one) =>
    one.address === address
  );
}

function clientUnblockHandler(call: Call): void {
  if (call.argc > 4) {
    replyUnknownSubcommand(call);
    return;
  }
  let reason: "timeout" | "error" = "timeout";
  if (call.argc === 4) {
    if (call.argIs(3, "error")) reason = "error";
    else if (!call.argIs(3, "timeout")) {
      call.reply.error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
      return;
    }
  }
  const id = call.needInteger(2);
  if (id === undefined) return;
  const target = call.services.clients.get(Number(id));
  const wait = target?.wait;
  if (wait?.state === "blocked") wait.unblock(reason);
  call.reply.flag(target?.wait !== wait);
}
