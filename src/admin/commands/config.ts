/** Reading and changing the configuration. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  block,
  type CommandSpec,
  MULTIPLE,
  string,
} from "../../framework/spec.ts";
import { sensitiveValues } from "../../framework/secrets.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import { replyWhenShared } from "../../framework/shared_settings.ts";

const configGet: CommandSpec = {
  name: "get",
  summary: "Lists the options that match glob patterns, with their values.",
  since: "2.0.0",
  group: "server",
  complexity: "O(N) for N patterns",
  arity: -3,
  flags: ["admin", "noscript", "loading", "stale"],
  history: [["7.0.0", "Takes several patterns."]],
  arguments: [string("parameter", MULTIPLE)],
  handler: configGetHandler,
};

const configResetstat: CommandSpec = {
  name: "resetstat",
  summary: "Sets the counters of INFO back to zero.",
  since: "2.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "noscript", "loading", "stale"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  handler: configResetstatHandler,
};

const configRewrite: CommandSpec = {
  name: "rewrite",
  summary: "Updates the configuration file to the current options.",
  since: "2.8.0",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "noscript", "loading", "stale"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  handler: configRewriteHandler,
};

const configSet: CommandSpec = {
  name: "set",
  summary: "Changes options at run time, either all or none.",
  since: "2.0.0",
  group: "server",
  complexity: "O(N) for N options",
  arity: -4,
  flags: ["admin", "noscript", "loading", "stale"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  history: [["7.0.0", "Takes several options."]],
  arguments: [block("data", [string("parameter"), string("value")], MULTIPLE)],
  traits: {
    scope: "cluster",
    keeps: { what: "settings", from: 2 },
    secrets: sensitiveValues,
  },
  handler: configSetHandler,
};

/** `CONFIG` */
export const config: CommandSpec = {
  name: "config",
  summary: "Reads and changes the server's options.",
  since: "2.0.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    configGet,
    helpSpec("5.0.0", "server"),
    configResetstat,
    configRewrite,
    configSet,
  ],
};

function configGetHandler(call: Call): void {
  const patterns: string[] = [];
  for (let i = 2; i < call.argc; i++) patterns.push(call.argText(i));
  const pairs = call.services.config.get(patterns);
  call.reply.map(pairs.length);
  for (const [name, value] of pairs) {
    const isHidden = lowerCase(name) === "cluster-enabled" &&
      call.services.cluster?.standaloneLookOf(call.client) !== undefined;
    call.reply.text(name);
    call.reply.text(isHidden ? "no" : value);
  }
}

function configSetHandler(call: Call): void {
  if (call.argc % 2 !== 0) return call.reply.error(errors.SYNTAX);
  const pairs: [name: string, value: string][] = [];
  for (let i = 2; i < call.argc; i += 2) {
    pairs.push([call.argText(i), call.argText(i + 1)]);
  }
  const { config } = call.services;
  const { snapshots } = call.services.get(Storage);
  const problem = config.set(pairs, {
    isLocalClient: call.client.port.isLoopback,
    isLoading: snapshots.isLoading || snapshots.isLoadingAside,
  });
  const { settling } = config;
  if (settling !== undefined) call.client.port.holdReplies(settling);
  if (problem !== null) return call.reply.error(problem);
  const options = pairs.map(([name]) => name);
  const isAboutLog = options.some((name) => lowerCase(name) === "appendonly");
  replyWhenShared(call, { options }, isAboutLog ? replyWhenLogged : undefined);
}

/** `OK` promises that the log protects all data, which it does only once it has a base. */
function replyWhenLogged(call: Call): void {
  const { client, reply } = call;
  const logged = call.services.get(Storage).whenLogged();
  if (logged === undefined) return reply.ok();
  if (call.canBlock && !client.closesAfterCommand) {
    return UnfinishedCommand.replyAfter(call, async () => {
      const problem = await logged;
      return ({ reply }) => problem ? reply.error(problem) : reply.ok();
    });
  }
  // The reply of a transaction cannot be changed later, so a failure withholds it.
  client.port.holdReplies(logged.then((problem) => {
    if (problem !== undefined) client.port.close();
  }));
  reply.ok();
}

function configResetstatHandler(call: Call): void {
  const { stats, commandStats, figures, keyspace } = call.services;
  // Calls that the fast lane ran before this are forgotten, too.
  figures.settle();
  stats.reset();
  stats.tierMovesAtReset = {
    promotions: call.x.tierPromotions(),
    demotions: call.x.tierDemotions(),
  };
  commandStats.reset();
  keyspace.stats.expiredKeys = 0;
  keyspace.stats.expiredKeysUnasked = 0;
  keyspace.stats.expiredFields = 0;
  keyspace.stats.expiredFieldsUnasked = 0;
  keyspace.stats.evictedKeys = 0;
  keyspace.stats.lazyFreedKeys = 0;
  call.services.events.emit("statisticsReset");
  call.x.statsReset();
  call.x.defragStatsReset();
  call.x.rdbVerifiedReset();
  call.reply.ok();
}

function configRewriteHandler(call: Call): void {
  const { cluster, config } = call.services;
  const problem = config.rewrite();
  if (problem !== null) return call.reply.error(problem);
  cluster?.settings.noteFile("options", "save");
  if (config.values.aclfile === "") cluster?.settings.noteFile("users", "save");
  call.reply.ok();
}
