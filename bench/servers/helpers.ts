/** Processes that a deployment needs besides its servers. They listen only on loopback. */

import { findFreePort, ServerProcess } from "./process.ts";
import type { Program } from "./programs.ts";
import type { Server } from "./server.ts";

async function isListening(server: Server): Promise<boolean> {
  using _ = await server.connect();
  return true;
}

/** Starts an etcd cluster of one member. With a folder as for `cluster-certificates`, clients need mutual TLS. */
export function startEtcd(certificates?: string): Promise<ServerProcess> {
  const argsFor = (port: number, directory: string): string[] => {
    const client = `${certificates ? "https" : "http"}://127.0.0.1:${port}`;
    const peer = `http://127.0.0.1:${findFreePort()}`;
    return [
      ...certificates === undefined ? [] : [
        ...["--cert-file", `${certificates}/own.crt`],
        ...["--key-file", `${certificates}/own.key`],
        ...["--trusted-ca-file", `${certificates}/authorities.crt`],
        "--client-cert-auth",
      ],
      ...["--data-dir", `${directory}/data`, "--logger", "zap"],
      ...["--log-outputs", `${directory}/server.log`],
      ...["--listen-client-urls", client, "--advertise-client-urls", client],
      ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
      ...["--initial-cluster", `default=${peer}`],
    ];
  };
  const program = { title: "etcd", path: "etcd" };
  return ServerProcess.launch(program, argsFor, isListening);
}

/** Starts twemproxy, which spreads keys evenly over the servers. */
export function startTwemproxy(
  program: Pick<Program, "title" | "path" | "args">,
  servers: readonly Server[],
): Promise<ServerProcess> {
  const argsFor = (port: number, directory: string): string[] => {
    const lines = [
      "shards:",
      `  listen: 127.0.0.1:${port}`,
      "  redis: true",
      "  hash: murmur",
      "  distribution: modula",
      "  servers:",
      ...servers.map((server) => `    - 127.0.0.1:${server.port}:1`),
    ];
    Deno.writeTextFileSync(`${directory}/pool.yml`, `${lines.join("\n")}\n`);
    return [
      ...["--conf-file", `${directory}/pool.yml`],
      ...["--output", `${directory}/server.log`],
      ...["--pid-file", `${directory}/pid`],
      ...["--stats-addr", "127.0.0.1", "--stats-port", `${findFreePort()}`],
      ...program.args ?? [],
    ];
  };
  return ServerProcess.launch(program, argsFor, isListening);
}
