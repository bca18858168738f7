/** Making, showing and removing users. */

import {
  DEFAULT_USER,
  describeChannels,
  describeCommands,
  describeDatabases,
  describeKeys,
  hasSpace,
  type Selector,
  userFlags,
} from "../../acl/mod.ts";
import type { Reply } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import { type CommandSpec, MULTIPLE, string } from "../../framework/spec.ts";
import { secretsFrom } from "../../framework/secrets.ts";
import { replyWhenShared } from "../../framework/shared_settings.ts";

/** `ACL DELUSER` */
export const aclDeluser: CommandSpec = {
  name: "deluser",
  summary: "Removes users and disconnects their clients.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N users and clients",
  arity: -3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  arguments: [string("username", MULTIPLE)],
  traits: { scope: "cluster", secrets: secretsFrom(2) },
  handler: aclDeluserHandler,
};

/** `ACL GETUSER` */
export const aclGetuser: CommandSpec = {
  name: "getuser",
  summary: "Describes a user's flags, password hashes and permissions.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N rules",
  arity: 3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  history: [
    ["6.2.0", "The reply has channel permissions."],
    ["7.0.0", "The reply has selectors, and shows keys and channels as rules."],
  ],
  arguments: [string("username")],
  traits: { secrets: secretsFrom(2) },
  handler: aclGetuserHandler,
};

/** `ACL LIST` */
export const aclList: CommandSpec = {
  name: "list",
  summary: "Describes every user as a line of an ACL file.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N users",
  arity: 2,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  handler: (call) => call.reply.texts(call.services.access.users.lines()),
};

/** `ACL SETUSER` */
export const aclSetuser: CommandSpec = {
  name: "setuser",
  summary: "Applies rules to a user, who is created if necessary.",
  since: "6.0.0",
  group: "server",
  complexity: "O(N) for N rules",
  arity: -3,
  flags: ["admin", "noscript", "loading", "stale", "sentinel"],
  tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  history: [
    ["6.2.0", "Takes channel rules."],
    ["7.0.0", "Takes selectors, and read or write permissions for keys."],
  ],
  arguments: [
    string("username"),
    string("rule", { optional: true, multiple: true }),
  ],
  traits: {
    scope: "cluster",
    keeps: { what: "settings", from: 2 },
    secrets: secretsFrom(2),
  },
  handler: aclSetuserHandler,
};

/** `ACL USERS` */
export const aclUsers: CommandSpec = {
  ...aclList,
  name: "users",
  summary: "Names every user.",
  handler: aclUsersHandler,
};

/** `ACL WHOAMI` */
export const aclWhoami: CommandSpec = {
  name: "whoami",
  summary: "Names this connection's user.",
  since: "6.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["noscript", "loading", "stale", "sentinel"],
  handler: (call) => call.reply.text(call.client.user.name),
};

function aclSetuserHandler(call: Call): void {
  const name = call.argText(2);
  if (hasSpace(name)) {
    call.reply.error("ERR Usernames can't contain spaces or null characters");
    return;
  }
  const rules: string[] = [];
  for (let i = 3; i < call.argc; i++) rules.push(call.argText(i));
  const problem = call.services.access.users.set(name, rules);
  if (problem === undefined) replyWhenShared(call, { users: [name], rules });
  else call.reply.error(`ERR ${problem}`);
}

function aclDeluserHandler(call: Call): void {
  for (let i = 2; i < call.argc; i++) {
    if (call.argPrinted(i) !== DEFAULT_USER) continue;
    call.reply.error("ERR The 'default' user cannot be removed");
    return;
  }
  const { access } = call.services;
  const users: string[] = [];
  for (let i = 2; i < call.argc; i++) users.push(call.argText(i));
  const deleted = users.filter((name) => access.deleteUser(name, call.client));
  replyWhenShared(
    call,
    { users },
    ({ reply }) => reply.integer(deleted.length),
  );
}

function aclGetuserHandler(call: Call): void {
  const { reply } = call;
  const user = call.services.access.users.get(call.argText(2));
  if (user === undefined) return reply.null();
  const { selectors } = user;
  const [root, ...others] = selectors;
  // Clients of Redis take fields by their places: this one is there if need be, and last.
  const hasDatabases = selectors.some((one) => one.databases !== undefined);
  const fieldCount = hasDatabases ? 4 : 3;
  reply.map(3 + fieldCount);
  const flags = userFlags(user);
  reply.text("flags");
  reply.set(flags.length);
  for (const flag of flags) reply.text(flag);
  reply.text("passwords");
  reply.texts(user.passwords);
  replySelector(reply, root);
  reply.text("selectors");
  reply.array(others.length);
  for (const selector of others) {
    reply.map(fieldCount);
    replySelector(reply, selector);
    if (hasDatabases) replyDatabases(reply, selector);
  }
  if (hasDatabases) replyDatabases(reply, root);
}

/** The fields of a selector that Redis has, too. */
function replySelector(reply: Reply, selector: Selector): void {
  reply.text("commands");
  reply.text(describeCommands(selector));
  reply.text("keys");
  reply.text(describeKeys(selector));
  reply.text("channels");
  reply.text(describeChannels(selector));
}

function replyDatabases(reply: Reply, selector: Selector): void {
  const { databases } = selector;
  reply.text("databases");
  if (databases === undefined) reply.text("alldbs");
  else reply.text(databases.length === 0 ? "" : describeDatabases(selector));
}

function aclUsersHandler(call: Call): void {
  call.reply.texts(call.services.access.users.all().map(({ name }) => name));
}
