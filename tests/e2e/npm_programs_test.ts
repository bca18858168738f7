/** The programs of the npm package, on Node.js. */

import manifest from "../../package.json" with { type: "json" };
import { until } from "../_support/contents.ts";
import { findFreePort, RespClient, startServer } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { checkEveryCommand } from "./_every_command.ts";
import {
  checkPrograms,
  installPackage,
  runLibraryTests,
} from "./_installed.ts";

const node = await findNode();

/** The port stays open when one of its nodes ends. */
async function checkSharedPort(bin: string): Promise<void> {
  const port = await findFreePort();
  const options = [
    "--cluster-enabled",
    "yes",
    "--cluster-forward",
    "yes",
    "--cluster-shared-port",
    `${port}`,
  ];
  const untilServedBy = (server) =>
    until("a node has the shared port", async () => {
      using client = await RespClient.connect({ port }).catch(() => undefined);
      return (await client?.call("INFO", "server"))?.includes(
        `tcp_port:${server.port}`,
      );
    }, 30_000);
  const begin = async () => {
    const server = await startServer({ binary: `${bin}/aikv`, options });
    using client = await server.connect();
    await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await until(
      "it serves",
      async () => /state:ok/.test(await client.call("CLUSTER", "INFO")),
      30_000,
    );
    return server;
  };
  const first = await begin();
  await untilServedBy(first);
  await using second = await begin();
  await first.stop();
  await untilServedBy(second);
}

Deno.test({
  name: `the npm package on Node.js${node.reason}`,
  ignore: node.path === undefined,
  async fn(t) {
    const project = await installPackage();
    const bin = await temporaryDirectory();
    for (const name of Object.keys(manifest.bin)) {
      await Deno.writeTextFile(
        `${bin}/${name}`,
        `#!/bin/sh\nexec '${node.path}' '${project}/node_modules/.bin/${name}' "$@"\n`,
        { mode: 0o755 },
      );
    }
    await t.step("runs every command", () => checkEveryCommand(`${bin}/aikv`));
    await t.step("runs every tool", () => checkPrograms(bin));
    await t.step("hands a shared port on", () => checkSharedPort(bin));
    await t.step(
      "is a library",
      () => runLibraryTests(project, node.path, "library"),
    );
  },
});
