/** Running `bin/aikv-cluster` in tests. */

import { strict as assert } from "node:assert";
import { findFreePorts, repositoryRoot, RespClient } from "../_support/mod.ts";

/** Nodes that a test may add. */
const NODES_MAX = 4;
/** Unique, because a test looks for it among all processes of the machine. */
export const PASSWORD = `${crypto.randomUUID()} ß`;
export const KEYS = Array.from({ length: 50 }, (_, index) => `key:${index}`);

export function command(...args: readonly string[]): Deno.Command {
  return new Deno.Command(`${repositoryRoot}bin/aikv-cluster`, {
    args: [...args],
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  });
}

/** Runs the program to its end; its exit code and all that it printed. */
export async function run(...args: readonly string[]) {
  const { code, stdout, stderr } = await command(...args).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

/** Clients that know nothing of clusters. */
export class Clients {
  /** @param port of the first node */
  constructor(readonly port: number) {}

  async connect(port: number): Promise<RespClient> {
    const client = await RespClient.connect({ port });
    await client.call("AUTH", PASSWORD);
    return client;
  }

  async call(...args: readonly string[]): Promise<unknown> {
    using client = await this.connect(this.port);
    return await client.call(...args);
  }

  async assertKeys(): Promise<void> {
    for (const key of KEYS) assert.equal(await this.call("GET", key), key);
  }
}

/** Starts a cluster in the background, and stops it when the test is over. */
export async function withCluster(
  options: readonly string[],
  test: (clients: Clients, folder: readonly string[]) => Promise<void>,
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-local-" });
  const folder = ["--dir", directory];
  const clients = new Clients(findFreePorts(NODES_MAX));
  const { code, text } = await run(
    ...["start", ...folder, ...options, "--port", String(clients.port)],
    ...["--requirepass", PASSWORD, "--daemonize", "yes"],
  );
  try {
    assert.equal(code, 0, text);
    await test(clients, folder);
  } finally {
    await run("stop", ...folder);
    await Deno.remove(directory, { recursive: true });
  }
}
