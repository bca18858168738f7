/**
 * Runs the commands, transcripts and examples of README.md and docs/getting-started.md,
 * with a free port in place of 6379. The first test fails for any that none of the
 * tables below names.
 */

import { strict as assert } from "node:assert";
import { test as longTest } from "../_support/long_test.ts";
import {
  findFreePort,
  redisTest,
  repositoryRoot,
  RespClient,
  startServer,
} from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const PAGES = ["README.md", "docs/getting-started.md"];
/** Installing from the repository includes a build. */
const TIME_LIMIT_MS = 300_000;

const NOT_RUN = {
  "git clone <repository URL> aikv && cd aikv": "the tests run in a clone",
  "npx --yes deno@2.9.6 task test": "it runs the tests, and .ci/run calls it",
  "pip install redis": "the example runs where the library is installed",
  "pip install pytest redis": "the same",
  "go mod init hello && go get github.com/redis/go-redis/v9": "the same",
};

const TASK_START = "npx --yes deno@2.9.6 task start";
const SERVER_START =
  "bin/aikv-server --port 6379 --maxmemory 1gb --appendonly yes";
const TRANSCRIPT = "$ redis-cli";

/** Each runs where its `probe` succeeds. Go can be given its library by `GOWORK`. */
const EXAMPLES = [{
  file: "hello.mjs",
  commands: ["npm install redis", "node hello.mjs"],
  output: /^hello\n$/,
}, {
  file: "hello.py",
  commands: ["python3 hello.py"],
  output: /^hello\n$/,
  probe: "python3 -c 'import redis'",
}, {
  file: "hello.go",
  commands: ["go run hello.go"],
  output: /^hello\n$/,
  probe: "go list github.com/redis/go-redis/v9",
  isLong: true,
}, {
  file: "Hello.java",
  commands: ["java Hello.java"],
  output: /^hello\n$/,
  probe: "javap redis.clients.jedis.RedisClient",
}, {
  file: "session.test.mjs",
  commands: [
    "npm install --save-dev git+<repository URL> redis",
    "node --test session.test.mjs",
  ],
  output: /pass 1\n. fail 0\n/,
  isLong: true,
}, {
  file: "test_counter.py",
  commands: ["pytest test_counter.py"],
  output: /= 1 passed/,
  probe: "pytest --version && python3 -c 'import redis'",
}];

const read = (name) => Deno.readTextFileSync(`${repositoryRoot}${name}`);

/**
 * What the pages' code blocks hold, as `[name, text]`: each line of a shell block, a
 * transcript under its first line, and an example under the file name in its first line.
 */
const ITEMS = PAGES.flatMap((page) =>
  [...read(page).matchAll(/^ *```(.*)\n([^]*?)^ *```$/gm)].flatMap(
    ([, language, text]) => {
      const lines = text.trimEnd().split("\n");
      return language === "sh"
        ? lines.map((line) => [line.replace(/\s+# .*/, ""), line])
        : [[lines[0].replace(/^(\/\/|#) /, ""), text]];
    },
  )
);

const textsOf = (name) =>
  ITEMS.filter(([each]) => each === name).map(([, text]) => text);

/** A text of the manual, for this checkout and its pinned node-redis. */
function localized(text, port) {
  const nodeRedis = JSON.parse(read("deno.json")).imports.redis.slice(4);
  return text.replaceAll("6379", port)
    .replace("npx --yes deno@2.9.6", `"${Deno.execPath()}"`)
    .replace("<repository URL>", `file://${repositoryRoot}`)
    .replace("/path/to/aikv/", repositoryRoot)
    .replace(/^(npm install.*) redis$/, `$1 ${nodeRedis}`);
}

function shell(script, cwd) {
  return new Deno.Command("sh", {
    args: ["-c", script],
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    signal: AbortSignal.timeout(TIME_LIMIT_MS),
  });
}

/** Returns the standard output of a script that has to succeed. */
async function run(script, cwd) {
  const { success, stdout, stderr } = await shell(script, cwd).output();
  const [output, errors] = [stdout, stderr].map((bytes) =>
    new TextDecoder().decode(bytes)
  );
  assert(success, `${script}\n${output}${errors}`);
  return output;
}

/** Starts a server by a command of the manual, uses it, and shuts it down; returns its log. */
async function serve(script, port, use) {
  await using child = shell(`exec ${script} 2>&1`, repositoryRoot).spawn();
  await child.stderr.cancel();
  let log = "";
  let isUsed = false;
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    log += text;
    if (isUsed || !log.includes("Ready to accept connections")) continue;
    isUsed = true;
    using client = await RespClient.connect({ port });
    await use(client);
    await assert.rejects(client.call("SHUTDOWN"));
  }
  assert(isUsed && (await child.status).success, `${script}\n${log}`);
  return log;
}

Deno.test("every code block of the README and of Getting started is run, or is listed as not run", () => {
  const known = [
    ...Object.keys(NOT_RUN),
    ...[TASK_START, SERVER_START, TRANSCRIPT],
    ...EXAMPLES.flatMap(({ file, commands }) => [file, ...commands]),
  ];
  assert.deepEqual(new Set(ITEMS.map(([name]) => name)), new Set(known));
});

Deno.test("the start task serves, names its console, and keeps the data for the next start", async () => {
  const directory = await temporaryDirectory();
  const [port, consolePort] = [findFreePort(), findFreePort()];
  const script = `${localized(TASK_START, port)} --port ${port} ` +
    `--console-port ${consolePort} --dir "${directory}"`;
  const log = await serve(script, port, async (client) => {
    assert.deepEqual(
      await client.call("CONFIG", "GET", "protected-mode"),
      ["protected-mode", "yes"],
    );
    await client.call("SET", "visits", 41);
  });
  assert.match(log, new RegExp(`http://\\S+:${consolePort}`));
  assert(Deno.statSync(`${directory}/dump.rdb`).isFile);
  await serve(script, port, async (client) => {
    assert.equal(await client.call("GET", "visits"), "41");
  });
});

Deno.test("the server starts with the options that Getting started shows", async () => {
  const port = findFreePort();
  const script = `${localized(SERVER_START, port)} ` +
    `--dir "${await temporaryDirectory()}"`;
  await serve(script, port, async (client) => {
    assert.deepEqual(
      await client.call("CONFIG", "GET", "maxmemory"),
      ["maxmemory", String(2 ** 30)],
    );
  });
});

redisTest("redis-cli prints the transcripts of Getting started", async () => {
  const prompt = "127.0.0.1:6379> ";
  for (const transcript of textsOf(TRANSCRIPT)) {
    await using server = await startServer();
    const lines = transcript.split("\n").slice(1);
    const typed = lines.filter((line) => line.startsWith(prompt))
      .map((line) => `${line.slice(prompt.length)}\n`);
    await Deno.writeTextFile(`${server.directory}/typed`, typed.join(""));
    assert.equal(
      await run(
        `redis-cli --no-raw -p ${server.port} <typed`,
        server.directory,
      ),
      lines.filter((line) => !line.startsWith(prompt)).join("\n"),
    );
  }
}, ["redis-cli"]);

const node = await findNode();

for (const { file, commands, output, probe, isLong } of EXAMPLES) {
  const name = `the example ${file} of Getting started works`;
  const isPossible = probe === undefined
    ? node.path !== undefined
    : (await shell(probe, repositoryRoot).output()).success;
  if (!isPossible) {
    const what = probe === undefined
      ? "Node.js"
      : `a client library in another language: ${probe}`;
    Deno.test.ignore(`${name} (ignored: needs ${what})`, () => {});
    continue;
  }
  (isLong ? longTest : Deno.test)(name, async () => {
    await using server = await startServer();
    const directory = await temporaryDirectory();
    // Without it, npm would install into a project further up.
    await Deno.writeTextFile(`${directory}/package.json`, "{}");
    for (const text of textsOf(file)) {
      await Deno.writeTextFile(
        `${directory}/${file}`,
        localized(text, server.port),
      );
      let printed;
      for (const command of commands) {
        printed = await run(localized(command, server.port), directory);
      }
      assert.match(printed, output);
    }
  });
}
