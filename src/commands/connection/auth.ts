/** Beginning, resetting and ending a connection. */

import { DEFAULT_USER } from "../../acl/mod.ts";
import type { Call } from "../../framework/call.ts";
import {
  block,
  type CommandSpec,
  integer,
  OPTIONAL,
  string,
} from "../../framework/spec.ts";
import { REDIS_VERSION, SERVER_NAME } from "../../base/version.ts";
import * as errors from "../../framework/errors.ts";
import { replyModules } from "../server/_modules.ts";
import { isClientName, NAME_ERROR } from "./client_name.ts";
import { secretOptions, secretsFrom } from "../../framework/secrets.ts";

const WRONG_PASSWORD =
  "WRONGPASS invalid username-password pair or user is disabled.";

/** The metadata of the commands that authenticate. */
const LOGGING_IN = {
  group: "connection",
  flags: [
    "noscript",
    "loading",
    "stale",
    "fast",
    "no_auth",
    "sentinel",
    "allow_busy",
  ],
  acl: ["connection"],
} as const;

/** `AUTH` */
export const auth: CommandSpec = {
  ...LOGGING_IN,
  name: "auth",
  summary: "Logs in with a password, as the named or the default user.",
  since: "1.0.0",
  complexity: "O(N) for N passwords of the user",
  arity: -2,
  history: [["6.0.0", "Takes a user name."]],
  arguments: [
    string("username", { since: "6.0.0", optional: true }),
    string("password"),
  ],
  traits: { scope: "node", secrets: secretsFrom(1) },
  handler: authHandler,
};

/** `HELLO` */
export const hello: CommandSpec = {
  ...LOGGING_IN,
  name: "hello",
  summary:
    "Chooses the protocol version, optionally authenticates, and describes the server.",
  since: "6.0.0",
  complexity: "O(1)",
  arity: -1,
  history: [["6.2.0", "The version can be omitted."]],
  arguments: [
    block("arguments", [
      integer("protover"),
      block("auth", [string("username"), string("password")], {
        token: "AUTH",
        optional: true,
      }),
      string("clientname", { token: "SETNAME", optional: true }),
    ], OPTIONAL),
  ],
  traits: {
    scope: "node",
    keeps: { what: "names", from: 1 },
    secrets: secretOptions(2, { auth: 2 }),
  },
  handler: helloHandler,
};

/** `RESET` */
export const reset: CommandSpec = {
  name: "reset",
  summary: "Puts the connection back in its initial state.",
  since: "6.2.0",
  group: "connection",
  complexity: "O(1)",
  arity: 1,
  flags: ["noscript", "loading", "stale", "fast", "no_auth", "allow_busy"],
  acl: ["connection"],
  traits: { scope: "node", isNeverQueued: true, isForSubscribers: true },
  handler: resetHandler,
};

/** `QUIT` */
export const quit: CommandSpec = {
  name: "quit",
  summary: "Disconnects after the pending replies have been sent.",
  since: "1.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: -1,
  flags: ["noscript", "loading", "stale", "fast", "no_auth", "allow_busy"],
  acl: ["connection"],
  replacedBy: "closing the socket",
  deprecatedSince: "7.2.0",
  docFlags: ["deprecated"],
  traits: { scope: "node", isNeverQueued: true, isForSubscribers: true },
  handler: quitHandler,
};

function authHandler(call: Call): void {
  if (call.argc > 3) {
    call.reply.error(errors.SYNTAX);
    return;
  }
  const { access } = call.services;
  if (call.argc === 2 && access.users.default.isPasswordFree) {
    call.reply.error(
      "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?",
    );
    return;
  }
  const user = call.argc === 2 ? DEFAULT_USER : call.argText(1);
  const password = call.argText(call.argc - 1);
  if (access.logIn(call.client, user, password)) call.reply.ok();
  else call.reply.error(WRONG_PASSWORD);
}

function helloHandler(call: Call): void {
  const { client, reply } = call;
  let protocol = 0n;
  if (call.argc >= 2) {
    const wanted = call.needInteger(
      1,
      "ERR Protocol version is not an integer or out of range",
    );
    if (wanted === undefined) return;
    if (wanted < 2n || wanted > 3n) {
      reply.error("NOPROTO unsupported protocol version");
      return;
    }
    protocol = wanted;
  }
  const options = readHelloOptions(call);
  if (options === undefined) return;
  const { credentials, name } = options;
  if (
    credentials !== undefined &&
    !call.services.access.logIn(client, ...credentials)
  ) {
    reply.error(WRONG_PASSWORD);
    return;
  }
  if (!client.isAuthenticated) {
    reply.error(
      "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version at the same time",
    );
    return;
  }
  if (name !== undefined) client.name = name;
  if (protocol !== 0n) {
    client.protocol = Number(protocol);
    call.x.replySetProtocol(client.protocol);
  }
  replyHello(call);
}

/** The options of HELLO. */
interface HelloOptions {
  credentials?: [user: string, password: string];
  name?: string;
}

/**
 * Of options that are there several times, the last ones count. If something is
 * wrong with any, replies so and returns undefined.
 */
function readHelloOptions(call: Call): HelloOptions | undefined {
  const options: HelloOptions = {};
  for (let i = 2; i < call.argc; i++) {
    const following = call.argc - 1 - i;
    if (following >= 2 && call.argIs(i, "auth")) {
      options.credentials = [call.argText(i + 1), call.argText(i + 2)];
      i += 2;
    } else if (following >= 1 && call.argIs(i, "setname")) {
      const name = call.argText(i + 1);
      if (!isClientName(name)) return call.refuse(NAME_ERROR);
      options.name = name;
      i++;
    } else {
      return call.refuse(
        `ERR Syntax error in HELLO option '${call.argPrinted(i)}'`,
      );
    }
  }
  return options;
}

function replyHello(call: Call): void {
  const { client, reply, services: { cluster, config, state } } = call;
  const { availabilityZone } = config.values;
  reply.map(availabilityZone === "" ? 7 : 8);
  reply.text("server");
  // Clients choose their features by this name and the version beside it.
  reply.text(SERVER_NAME);
  reply.text("version");
  reply.text(REDIS_VERSION);
  reply.text("proto");
  reply.integer(client.protocol);
  reply.text("id");
  reply.integer(client.id);
  reply.text("mode");
  const isCluster = cluster !== undefined && !cluster.standaloneLookOf(client);
  reply.text(isCluster ? "cluster" : "standalone");
  reply.text("role");
  reply.text(state.followsMaster ? "replica" : "master");
  reply.text("modules");
  replyModules(reply);
  if (availabilityZone === "") return;
  // As in Valkey: clients may prefer a node that is near.
  reply.text("availability_zone");
  reply.text(availabilityZone);
}

function resetHandler(call: Call): void {
  const { client, services } = call;
  services.monitors.remove(client);
  services.tracking.disable(client);
  services.pubsub.unsubscribeAll(client);
  client.resetAttachments();
  client.db = call.db = 0;
  client.protocol = 2;
  call.x.replySetProtocol(2);
  services.access.logOut(client);
  services.executor.discardTransaction(client);
  client.name = "";
  client.isReadOnly = false;
  client.asking = undefined;
  client.isNoTouch = false;
  client.isNoEvict = false;
  // A reply that CLIENT REPLY SKIP has silenced stays so, as in Redis.
  if (client.replyMode === "off") {
    client.replyMode = "on";
    client.port.selectOutput();
  }
  call.reply.simple("RESET");
}

function quitHandler(call: Call): void {
  call.reply.ok();
  call.client.port.closeAfterReply();
}
