/** Liveness and the choice of a database. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
} from "../../framework/spec.ts";
import * as errors from "../../framework/errors.ts";
import { databasesAt } from "../../framework/database_positions.ts";
import { databaseOrReply } from "../generic/copy.ts";

/** `PING` */
export const ping: CommandSpec = {
  name: "ping",
  summary: "Replies with PONG, or with the message.",
  since: "1.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: -1,
  flags: ["fast", "sentinel"],
  acl: ["connection"],
  tips: ["request_policy:all_shards", "response_policy:all_succeeded"],
  arguments: [string("message", OPTIONAL)],
  traits: {
    scope: "node",
    isForSubscribers: true,
    reportsDiskErrors: true,
    mayFailInStream: true,
    runsAnywhere: true,
  },
  handler: pingHandler,
};

/** `ECHO` */
export const echo: CommandSpec = {
  name: "echo",
  summary: "Replies with its argument.",
  since: "1.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["loading", "stale", "fast"],
  acl: ["connection"],
  arguments: [string("message")],
  traits: { scope: "node", runsAnywhere: true },
  handler: (call) => call.reply.bulk(call.argPtr(1), call.argLength(1)),
};

/** `SELECT` */
export const select: CommandSpec = {
  name: "select",
  summary: "Switches this connection to another database.",
  since: "1.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["loading", "stale", "fast"],
  acl: ["connection"],
  arguments: [integer("index")],
  traits: {
    scope: "node",
    databases: databasesAt(1),
    selectsDatabase: true,
    runsAnywhere: true,
  },
  handler: selectHandler,
};

function pingHandler(call: Call): void {
  if (call.argc > 2) call.reply.error(errors.wrongArity("ping"));
  else if (call.client.isListeningOnly) replyLikeMessage(call);
  else if (call.argc === 1) call.x.replyPong();
  else call.reply.bulk(call.argPtr(1), call.argLength(1));
}

/** A subscriber must be able to tell it from a message. */
function replyLikeMessage(call: Call): void {
  call.reply.array(2);
  call.reply.text("pong");
  if (call.argc === 1) call.reply.text("");
  else call.reply.bulk(call.argPtr(1), call.argLength(1));
}

function selectHandler(call: Call): void {
  const db = databaseOrReply(call, 1);
  if (db === undefined) return;
  call.db = call.client.db = db;
  call.reply.ok();
}
