/**
 * Commands from whoever started the server. They come by messages, not by a socket, so
 * that neither passwords nor users' rights are in their way.
 */

import { userWithRights } from "../src/acl/mod.ts";
import { memoryStreams } from "../src/base/memory_stream.ts";
import { RespClient, RespError } from "../src/base/resp/client.ts";
import { userContext } from "../src/server/execution/access.ts";
import type { Server } from "../src/server/server.ts";
import { type MessageEnd, type Order, STOP } from "./messages.ts";
import { Scripting } from "../src/scripting/node/scripting.ts";

/** Time for a command: emptying a large data set takes its time. */
const TIMEOUT_MS = 60_000;
/** Between two looks whether a script has ended. */
const BUSY_LOOK_MS = 10;

/** Has a server run the commands that come by a line, one after the other. */
export function obey(server: Server, line: MessageEnd): void {
  let last: Promise<void> = Promise.resolve();
  line.listen((message) => {
    if (message === STOP) return void stop(server, line);
    const { order, args } = message as Order;
    last = last.then(async () => {
      const error = await run(server, args);
      line.send({ order, ...error !== undefined && { error } });
    });
  });
}

/** Ends the server, unless its data cannot be saved. */
async function stop(server: Server, line: MessageEnd): Promise<void> {
  // What is half done must not be saved.
  while (server.state.isScriptBusy) {
    server.get(Scripting).giveUp();
    await new Promise((resolve) => setTimeout(resolve, BUSY_LOOK_MS));
  }
  const options = { save: undefined, now: true, force: false };
  if (server.lifecycle.shutdown(options) === "failed") line.send(STOP);
}

async function run(
  server: Server,
  args: readonly string[],
): Promise<string | undefined> {
  const [own, servers] = memoryStreams();
  const client = server.clients.accept(servers, true);
  if (client === undefined) return "the server takes no commands";
  client.isAuthenticated = true;
  client.user = userWithRights(
    "owner",
    "",
    userContext(server.table, server.config),
  );
  const connection = new RespClient(own, TIMEOUT_MS);
  try {
    const reply = await connection.call(...args);
    return reply instanceof RespError ? reply.text : undefined;
  } finally {
    connection.close();
  }
}
