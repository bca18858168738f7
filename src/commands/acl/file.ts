/** The file of users. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { replyWhenShared } from "../../framework/shared_settings.ts";

const NO_FILE =
  "ERR This Redis instance is not configured to use an ACL file. You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you have a Redis configuration file set) in order to store users in the Redis configuration.";

/** `ACL LOAD` */
export const aclLoad: CommandSpec = {
  name: "load",
  summary: "Replaces all users with those in the ACL file.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N users",
  arity: 2,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  traits: { scope: "cluster" },
  handler: aclLoadHandler,
};

/** `ACL SAVE` */
export const aclSave: CommandSpec = {
  name: "save",
  summary: "Writes all users to the ACL file.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N users",
  arity: 2,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  handler: aclSaveHandler,
};

/** Whether there is a file; if not, says so. */
function hasFile(call: Call): boolean {
  if (call.services.config.values.aclfile !== "") return true;
  call.reply.error(NO_FILE);
  return false;
}

function aclLoadHandler(call: Call): void {
  if (!hasFile(call)) return;
  const { access } = call.services;
  const before = new Set(access.users.lines());
  const problem = access.loadFile(call.client);
  if (problem !== undefined) return call.reply.error(`ERR ${problem}`);
  // A line that only one side has is that of a user who has changed.
  const after = new Set(access.users.lines());
  const users = [...before, ...after]
    .filter((line) => before.has(line) !== after.has(line))
    .map((line) => line.split(" ")[1]);
  replyWhenShared(call, { users, isFromFile: true });
  call.services.cluster?.settings.noteFile("users", "load");
}

function aclSaveHandler(call: Call): void {
  if (!hasFile(call)) return;
  if (call.services.access.saveFile()) {
    call.services.cluster?.settings.noteFile("users", "save");
    call.reply.ok();
  } else {
    call.reply.error(
      "ERR There was an error trying to save the ACLs. Please check the server logs for more information",
    );
  }
}
