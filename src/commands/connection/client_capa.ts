/** Abilities and purposes that a client of Valkey claims. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  MULTIPLE,
  oneOf,
  string,
  token,
} from "../../framework/spec.ts";

/** `CLIENT CAPA` */
export const clientCapa: CommandSpec = {
  name: "capa",
  summary: "Declares what the client supports. Only REDIRECT has an effect.",
  since: "8.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: -3,
  flags: ["noscript", "loading", "stale", "allow_busy"],
  acl: ["connection"],
  arguments: [string("capability", MULTIPLE)],
  handler: clientCapaHandler,
};

/** `CLIENT IMPORT-SOURCE` */
export const clientImportSource: CommandSpec = {
  name: "import-source",
  summary: "Accepts only OFF, because AiKv has no import mode.",
  since: "8.1.0",
  group: "connection",
  complexity: "O(1)",
  arity: 3,
  flags: ["noscript", "loading", "stale"],
  acl: ["connection"],
  arguments: [oneOf("enabled", [token("on", "ON"), token("off", "OFF")])],
  handler: clientImportSourceHandler,
};

/** Capabilities that are not known are no error: a later server may know them. */
function clientCapaHandler(call: Call): void {
  for (let i = 2; i < call.argc; i++) {
    if (call.argIs(i, "redirect")) call.client.capabilities = "r";
  }
  call.reply.ok();
}

/** There is no import mode: data come by replication, which keeps what has expired. */
function clientImportSourceHandler(call: Call): void {
  if (call.argIs(2, "off")) call.reply.ok();
  else call.reply.error("ERR Server is not in import mode");
}
