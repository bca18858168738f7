/**
 * Commands from whoever started the server. They come by messages, not by a socket, so
 * that neither passwords nor users' rights are in their way.
 */

import { toText } from "../src/base/byte_string.ts";
import { isError, lineOf } from "../src/base/resp/replies.ts";
import type { Server } from "../src/server/server.ts";
import { type MessageEnd, type Order, STOP } from "./messages.ts";
import { connectOwner, stopServer } from "../src/sharing/node/access.ts";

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
  if (!await stopServer(server)) line.send(STOP);
}

/** Resolves to the error, if there is one. */
function run(
  server: Server,
  args: readonly string[],
): Promise<string | undefined> {
  const local = connectOwner(server);
  return new Promise<string | undefined>((resolve) =>
    local.post([args], {
      repliesLeft: 1,
      onReply: (reply) =>
        resolve(isError(reply) ? toText(lineOf(reply)) : undefined),
      onLost: () => resolve("the server takes no commands"),
    })
  ).finally(() => local.close());
}
