/** How a real server serves its sockets, and that none of its threads keeps the FFI permission. */

import assert from "node:assert/strict";
import { TestCluster } from "../_support/cluster.ts";
import {
  chosenIoThreads,
  chosenReactor,
  type StartOptions,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const SOURCE = new URL("../../src/", import.meta.url);
const HINT = /pass --io-threads 2 on the command line/;
/** The variables of a run would override the options under test. */
const ignore = Deno.build.os !== "linux" || chosenReactor() !== undefined ||
  chosenIoThreads() !== undefined;

const CHOICES: [string, StartOptions, string, boolean?][] = [
  ["by default", {}, "reactor"],
  ["with --reactor no", { options: ["--reactor", "no"] }, "streams"],
  [
    "without the FFI permission",
    { environment: { AIKV_ALLOW_FFI: "no" } },
    "streams",
  ],
  ["with --io-threads 2", { options: ["--io-threads", "2"] }, "reactor"],
  ["with io-threads in a file", { config: "io-threads 2\n" }, "streams", true],
];

for (const [name, options, expected, hasHint = false] of CHOICES) {
  Deno.test(`aikv_socket_io is ${expected} ${name}`, { ignore }, async () => {
    await using server = await startServer({ ...options, unixSocket: true });
    using tcp = await server.connect();
    using unix = await server.connectUnix();
    for (const client of [tcp, unix]) {
      const info = String(await client.call("INFO", "server"));
      assert.equal(/^aikv_socket_io:(\w+)/m.exec(info)?.[1], expected);
    }
    await server.waitForLog(/Ready to accept connections/);
    assert.equal(HINT.test(server.logs), hasHint, server.logs);
  });
}

/** Prints what becomes of a thread's attempts to use FFI. */
const PROBE = `
  export function probe(thread) {
    const outcomes = [
      () => Deno.dlopen("libc.so.6", {}).close(),
      () => Deno.UnsafePointer.of(new Uint8Array(1)),
      () => Deno.UnsafePointer.create(0n),
    ].map((use) => {
      try { use(); return "allowed"; } catch (error) { return error.name; }
    });
    console.log("probe " + thread + " " + [...new Set(outcomes)] + ".");
  }
`;

/** Prints whether a thread has the calls that a reactor needs. */
const BOUND = `
  import { socketCalls } from "${SOURCE}platform/deno/libc.ts";
  console.log(socketCalls === undefined ? "libc is missing" : "libc is bound");
`;

/** Starts each worker from the module of the same name beside this one. */
const REDIRECT = `
  import { probe } from "./probe.js";
  probe("launch");
  globalThis.Worker = class extends Worker {
    constructor(module, options) {
      super(new URL(String(module).split("/").pop(), import.meta.url), options);
    }
  };
`;

/** Writes the server's program with a probe at the end of each thread's module. */
async function probedMain(): Promise<string> {
  const directory = await temporaryDirectory();
  const write = (name: string, text: string) =>
    Deno.writeTextFileSync(`${directory}/${name}`, text);
  const probing = (thread: string) =>
    `import { probe } from "./probe.js"; probe("${thread}");`;
  write("probe.js", PROBE);
  write("redirect.js", REDIRECT);
  for (const thread of ["io", "lsm", "heartbeat"]) {
    const name = `${thread}_worker.ts`;
    const more = thread === "io" ? BOUND : "";
    write(name, `import "${SOURCE}bin/${name}"; ${more} ${probing(thread)}`);
  }
  // The program serves only as the main module, so it is copied and not imported.
  const main = Deno.readTextFileSync(new URL("main.ts", SOURCE)).replaceAll(
    '"./',
    `"${SOURCE}`,
  );
  write("main.ts", `import "./redirect.js";\n${main}\n${probing("main")}`);
  return `${directory}/main.ts`;
}

/** Asserts that FFI was allowed at the launch, and is refused in exactly these threads. */
async function assertRefused(
  server: TestServer,
  threads: string[],
): Promise<void> {
  await server.waitForLog(
    new RegExp(`(probe \\w+ \\S+\\.[^]*){${threads.length + 1}}`),
  );
  const [first, ...rest] = server.logs.match(/probe \w+ \S+\./g)!;
  assert.equal(first, "probe launch allowed.");
  assert.deepEqual(
    rest.sort(),
    threads.map((thread) => `probe ${thread} NotCapable.`),
  );
}

Deno.test(
  "FFI is refused in the main thread, early I/O threads and the LSM worker",
  { ignore },
  async () => {
    await using server = await startServer({
      options: ["--io-threads", "2", "--storage-engine", "lsm"],
      environment: { AIKV_MAIN: await probedMain() },
    });
    await assertRefused(server, ["io", "io", "lsm", "main"]);
    assert.equal(server.logs.match(/libc is bound/g)?.length, 2, server.logs);
  },
);

Deno.test("FFI is refused in I/O threads from a file", { ignore }, async () => {
  await using server = await startServer({
    config: "io-threads 2\n",
    environment: { AIKV_MAIN: await probedMain() },
  });
  await assertRefused(server, ["io", "io", "main"]);
});

Deno.test("FFI is refused in the heartbeat thread", { ignore }, async () => {
  await using cluster = await TestCluster.create(1, {
    environment: { AIKV_MAIN: await probedMain() },
  });
  // The thread runs only in a shard of several nodes.
  await cluster.addReplicas();
  await assertRefused(cluster.nodes[0], ["heartbeat", "main"]);
});
