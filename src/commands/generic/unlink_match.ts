/** Deleting the keys of a pattern. */

import { WRITE } from "../../acl/mod.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { type CommandSpec, pattern, string } from "../../framework/spec.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import { typeNamed } from "../../types/derived.ts";
import { PatternDeleter } from "./_pattern_deleter.ts";

/** `UNLINKMATCH` */
export const unlinkmatch: CommandSpec = {
  name: "unlinkmatch",
  summary: "Removes the keys that match a glob pattern, in slices.",
  since: "0.6.0",
  group: "generic",
  complexity: "O(N) for N keys in the database",
  arity: -2,
  flags: ["write", "noscript", "no_multi"],
  acl: ["keyspace", "dangerous"],
  tips: ["request_policy:all_shards", "response_policy:agg_sum"],
  arguments: [
    pattern("pattern"),
    string("type", { token: "TYPE", optional: true }),
  ],
  traits: { scope: "cluster", forwarding: { kind: "here" }, delegates: true },
  handler: unlinkmatchHandler,
};

function unlinkmatchHandler(call: Call): void {
  const { client, core, entry, reply, services } = call;
  const filter = ["MATCH", core.bytes(call.argPtr(1), call.argLength(1))];
  if (call.argc === 4 && call.argIs(2, "type")) {
    const type = call.argWord(3);
    if (typeNamed(type) === undefined) {
      return reply.error(`ERR unknown type name '${call.argPrinted(3)}'`);
    }
    filter.push("TYPE", type);
  } else if (call.argc !== 2) return reply.error(errors.SYNTAX);
  // A log that was written by hand gets here, and so does a script after a DEBUG command.
  if (!call.canBlock) {
    return reply.error(
      "ERR UNLINKMATCH must be sent by a client that can wait",
    );
  }
  const mayDelete = services.access.usableKeys(client, entry, WRITE);
  UnfinishedCommand.replyAfter(call, async () => {
    const result = await services.get(PatternDeleter)
      .run(client, filter, mayDelete);
    return (end) =>
      typeof result === "string"
        ? end.reply.error(result)
        : end.reply.integer(result);
  });
}
