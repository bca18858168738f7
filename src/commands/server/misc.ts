/** Small facts about the server. */

import type { Call } from "../../framework/call.ts";
import { type CommandSpec, integer } from "../../framework/spec.ts";
import { lolwutHandler } from "./lolwut.ts";

/** `TIME` */
export const time: CommandSpec = {
  name: "time",
  summary: "Reads the server's clock, as Unix seconds and microseconds.",
  since: "2.6.0",
  group: "server",
  complexity: "O(1)",
  arity: 1,
  flags: ["loading", "stale", "fast"],
  tips: ["nondeterministic_output"],
  traits: { scope: "node", runsAnywhere: true },
  handler: timeHandler,
};

/** `LOLWUT` */
export const lolwut: CommandSpec = {
  name: "lolwut",
  summary: "Draws a picture, followed by the Redis version.",
  since: "5.0.0",
  group: "server",
  arity: -1,
  flags: ["readonly", "fast"],
  arguments: [integer("version", { token: "VERSION", optional: true })],
  traits: { scope: "node", runsAnywhere: true },
  handler: lolwutHandler,
};

function timeHandler(call: Call): void {
  const { figures, scripting } = call.services;
  const microseconds = call.client.isScript
    ? scripting!.nowMicroseconds
    : figures.wallMicroseconds();
  call.reply.texts([
    String(Math.floor(microseconds / 1e6)),
    String(microseconds % 1e6),
  ]);
}
