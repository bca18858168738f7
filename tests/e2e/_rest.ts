/** Servers with a REST port, and plain requests to them. */

import { until as untilNamed } from "../_support/contents.ts";
import { findFreePort, startServer } from "../_support/mod.ts";

export const TOKEN = "s3cret:t0ken";

export async function startRest(...options: string[]) {
  const port = await findFreePort();
  const server = await startServer({
    options: ["--rest-port", `${port}`, ...options],
  });
  const admin = await server.connect();
  await admin.call("CONFIG", "SET", "requirepass", TOKEN);
  const url = `http://127.0.0.1:${port}`;
  return {
    server,
    admin,
    port,
    url,
    /** The status and the body. With a body, the request is a POST. */
    async ask(path: string, body?: unknown, headers = {}, init = {}) {
      const isRaw = typeof body === "string" || body instanceof Uint8Array;
      const response = await fetch(url + path, {
        ...body !== undefined &&
          { method: "POST", body: isRaw ? body : JSON.stringify(body) },
        headers: { authorization: `Bearer ${TOKEN}`, ...headers },
        ...init,
      });
      return `${response.status} ${await response.text()}`;
    },
    async [Symbol.asyncDispose]() {
      admin.close();
      await server.stop();
    },
  };
}

export function until(holds: () => boolean | Promise<boolean>): Promise<void> {
  return untilNamed(`${holds}`, holds, 30_000);
}
