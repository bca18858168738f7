/** The ways to reach a server without a RESP socket: the REST API, and the library's calls. */

import { Buffer } from "node:buffer";
import { fromBytes, fromText, toBytes } from "../../src/base/byte_string.ts";
import { RestApi } from "../../src/rest/api.ts";
import { OwnConnection } from "../../src/sharing/node/connection.ts";
import { ServerSession } from "../../src/sharing/node/session.ts";
import type { SimulatedServer } from "../_support/simulation/mod.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import type { Reply } from "./_replies.ts";

// The package's build defines it, for the methods that are named after commands.
globalThis.COMMAND_NAMES = [];
const { Caller } = await import("../../npm/database/caller.ts");

export interface Transport {
  /** The step that it now and then takes the place of. */
  readonly replaces: "pipeline" | "transaction";
  /** The commands as the server gets them. JSON carries text, which becomes UTF-8. */
  arriving(commands: readonly Command[]): readonly Command[];
  /** Resolves to the replies, or to one error for all of them. */
  send(
    node: SimulatedServer,
    user: string,
    commands: readonly Command[],
  ): Promise<Reply>;
}

/** A reply of RESP2 without the differences that JavaScript's values do not have. */
export function untyped(reply: Reply, depth = 0): Reply {
  if (Array.isArray(reply)) return reply.map((one) => untyped(one, depth + 1));
  if (depth > 0) reply = reply.replace(/^error /, "bulk ");
  return reply.replace(/^simple /, "bulk ").replace(/^null-\S+/, "null");
}

function replyOf(value, textOf): Reply {
  if (Array.isArray(value)) return value.map((one) => replyOf(one, textOf));
  if (value instanceof Error) return `error ${fromText(value.message)}`;
  if (value === null) return "null ";
  const isInteger = typeof value === "number" || typeof value === "bigint";
  return isInteger ? `integer ${value}` : `bulk ${textOf(value)}`;
}

async function post(node: SimulatedServer, user: string, target: string, body) {
  const closed = Promise.withResolvers<void>();
  const headers = {
    "authorization": `Bearer ${user}:password`,
    "upstash-encoding": "base64",
  };
  let response;
  await new RestApi(node.server!).answer({
    connection: { closed: closed.promise, admit() {}, close() {} },
    method: "POST",
    target,
    header: (name) => headers[name],
    body: () => Promise.resolve(Buffer.from(JSON.stringify(body))),
    respond: (_status, _headers, text) => response = text,
  });
  closed.resolve();
  const decode = (text) => text === "OK" ? text : atob(text);
  const resultOf = ({ result, error }) =>
    replyOf(error === undefined ? result : new Error(error), decode);
  const parsed = JSON.parse(
    response,
    (_, value, { source }) =>
      typeof value === "number" ? BigInt(source) : value,
  );
  return Array.isArray(parsed) ? parsed.map(resultOf) : resultOf(parsed);
}

function rest(replaces: Transport["replaces"], path: string): Transport {
  return {
    replaces,
    arriving: (commands) => commands.map((words) => words.map(fromText)),
    send: (node, user, commands) => post(node, user, path, commands),
  };
}

function library(replaces: Transport["replaces"]): Transport {
  return {
    replaces,
    arriving: (commands) => commands,
    async send(node, user, commands) {
      const server = node.server!;
      const host = {
        server: () => server,
        connect: (membership) =>
          new OwnConnection(server, () => new Error("lost"), membership),
      };
      const session = new ServerSession(host, true, {
        onClosed() {},
        onLocalPause() {},
      });
      using _ = { [Symbol.dispose]: () => session.close() };
      const link = {
        pacer: { busyCount: 0 },
        checkOpen() {},
        request: (call) => session.request(call),
      };
      const connection = new Caller(link, 1);
      await connection.call("AUTH", user, "password");
      const bytes = commands.map((words) => words.map(toBytes));
      const replies = await connection[replaces](bytes, { buffers: true })
        .catch((error) => error);
      return replyOf(replies, fromBytes);
    },
  };
}

export const TRANSPORTS: Readonly<Record<string, Transport>> = {
  "REST pipeline": rest("pipeline", "/pipeline"),
  "REST transaction": rest("transaction", "/multi-exec"),
  "library pipeline": library("pipeline"),
  "library transaction": library("transaction"),
};
