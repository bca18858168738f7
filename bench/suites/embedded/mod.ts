/** The library beside its peers, each in a process of Node.js, and the REST API beside bare servers. */

import { fileURLToPath } from "node:url";
import { findFreePort } from "../../../tests/_support/ports.ts";
import { type RowFigures, scenario } from "../../runner/rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "../../runner/suite.ts";
import { ServerProcess } from "../../servers/process.ts";

const PEERS = [
  "ioredis@6.2.0",
  "ioredis-mock@9.0.0",
  "@electric-sql/pglite@0.6.4",
];
const CONNECTIONS = 30;

const pathOf = (name: string): string =>
  fileURLToPath(new URL(name, import.meta.url));

async function outputOf(
  cwd: string,
  ...[program, ...args]: string[]
): Promise<string> {
  const { success, stdout, stderr } = await new Deno.Command(program, {
    args,
    cwd,
  })
    .output();
  if (!success) throw new Error(new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

async function install({ stack }: Run): Promise<string> {
  const project = await Deno.makeTempDir({ prefix: "aikv-bench-" });
  stack.defer(() => Deno.remove(project, { recursive: true }));
  await outputOf(pathOf("../../../"), Deno.execPath(), "task", "build-npm");
  await Deno.writeTextFile(`${project}/package.json`, "{}");
  await Deno.copyFile(pathOf("measure.mjs"), `${project}/measure.mjs`);
  const own = pathOf("../../../dist/npm");
  await outputOf(project, "npm", "install", "--install-links", own, ...PEERS);
  return project;
}

function libraryCases(run: Run): Case[] {
  let project: Promise<string> | undefined;
  const redis = run.programs.find(({ kind }) => kind === "redis");
  const workloads: [string, number, string[]][] = [
    ["calls", 50_000, redis === undefined ? [] : ["ioredis to Redis"]],
    ["mock", 50_000, ["ioredis-mock"]],
    ["writes", 5000, ["node:sqlite"]],
    ["opens", 1, ["PGlite"]],
  ];
  return workloads.map(([name, count, peers]) => {
    const sides = ["AiKv", ...peers].map((title, at) => ({
      title,
      isPeer: at > 0,
    }));
    return scenario(name, sides, run.rounds, async ({ title }) => {
      const cwd = await (project ??= install(run));
      await using server = title.endsWith("Redis")
        ? await ServerProcess.start(redis!)
        : undefined;
      return JSON.parse(
        await outputOf(
          cwd,
          ...[
            "node",
            "measure.mjs",
            `${name === "mock" ? "calls" : name} ${title}`,
          ],
          ...[`${run.scaled(count)}`, await Deno.makeTempDir({ dir: cwd })],
          `${server?.port}`,
        ),
      );
    });
  });
}

/** Sends requests on connections that are kept, one at a time on each. */
async function request(port: number, count: number): Promise<void> {
  const bytes = new TextEncoder().encode(
    "GET /get/key HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer app:secret\r\n\r\n",
  );
  const decoder = new TextDecoder();
  await Promise.all(Array.from({ length: CONNECTIONS }, async () => {
    using conn = await Deno.connect({ hostname: "127.0.0.1", port });
    const buffer = new Uint8Array(1024);
    for (let sent = 0; sent < count / CONNECTIONS; sent++) {
      await conn.write(bytes);
      for (let text = ""; !text.endsWith('def"}');) {
        text += decoder.decode(
          buffer.subarray(0, await conn.read(buffer) ?? 0),
        );
        if (!text.startsWith("HTTP/1.1 200")) {
          throw new Error(`answered ${text}`);
        }
      }
    }
  }));
}

async function measureHttp(run: Run, title: string): Promise<RowFigures> {
  const port = findFreePort();
  await using server =
    await (title === "AiKv"
      ? ServerProcess.start(run.programs[0], ["--rest-port", `${port}`])
      : ServerProcess.launch({ title, path: Deno.execPath() }, (own) => [
        ...["run", "--quiet", "--no-config", "--allow-net=127.0.0.1"],
        ...[
          pathOf("../../servers/http_listener.ts"),
          `${own}`,
          `${port}`,
          title,
        ],
      ]));
  if (title === "AiKv") {
    await server.call("ACL", "SETUSER", "app", "on", ">secret", "~*", "+@all");
    await server.call("SET", "key", "0123456789abcdef");
  }
  const count = run.scaled(90_000);
  await request(port, count / 3);
  const startUs = server.cpuUs();
  await request(port, count);
  return { "`GET` over HTTP": { cpuUs: (server.cpuUs() - startUs) / count } };
}

export const EMBEDDED: Suite = {
  name: "embedded",
  summary: "the library beside ioredis, SQLite and PGlite, and the REST API",
  rounds: ROUNDS,
  takes: ["scale"],
  cases: (run) => [
    ...libraryCases(run),
    scenario(
      "http",
      ["AiKv", "Deno.serve", "node:http"].map((title, at) => ({
        title,
        isPeer: at > 0,
      })),
      run.rounds,
      ({ title }) => measureHttp(run, title),
    ),
  ],
};
