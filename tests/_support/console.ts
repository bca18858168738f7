/** A server with a console, for tests. */

import { findFreePort } from "./ports.ts";
import { type StartOptions, startServer, type TestServer } from "./server.ts";

/** Starts a server; its console is at `address`. */
export async function startConsole(
  { options = [], ...others }: StartOptions = {},
): Promise<{ server: TestServer; address: string }> {
  const port = findFreePort();
  const server = await startServer({
    ...others,
    options: [...options, "--console-port", String(port)],
  });
  return { server, address: `127.0.0.1:${port}` };
}
