/** The first things that a user types and reads: help, typos, the ready line. */

import { strict as assert } from "node:assert";
import { repositoryRoot, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const BAD_DIRECTIVE = "Bad directive or wrong number of arguments\n";

async function run(program: string, ...args: string[]) {
  const { code, stdout, stderr } = await new Deno.Command(
    `${repositoryRoot}bin/${program}`,
    { args, cwd: await temporaryDirectory(), stdin: "null" },
  ).output();
  const decoder = new TextDecoder();
  const output = decoder.decode(stdout);
  return { code, output, text: output + decoder.decode(stderr) };
}

Deno.test("every program prints its help, whose flags the reference lists", async () => {
  const page = await Deno.readTextFile(
    `${repositoryRoot}docs/reference/cli.md`,
  );
  for (const tool of ["server", "cluster", "follow", "check", "backup"]) {
    const { code, output } = await run(`aikv-${tool}`, "--help");
    assert.equal(code, 0, tool);
    assert(output.startsWith(`Usage: aikv-${tool} `), output);
    assert.match(output, /AiKv/);
    assert.equal((await run(`aikv-${tool}`, "-h")).output, output);
    assert.deepEqual(output.split("\n").filter((line) => line.length > 80), []);
    if (tool === "server") continue;
    for (const [, flag] of output.matchAll(/^ {2}(--[\w-]+)/gm)) {
      assert(page.includes(`\`${flag}`), `${tool} ${flag}`);
    }
  }
});

Deno.test("a mistyped server option gets Redis's error and a suggestion", async () => {
  const file = `${await temporaryDirectory()}/redis.conf`;
  await Deno.writeTextFile(file, "port 0\nApendonly yes\n");
  for (
    const [args, name] of [
      [["--maxmemroy", "1gb"], "--maxmemory"],
      [["--maxmemory=1gb"], "--maxmemory 1gb"],
      [["-port", "0"], "--port"],
      [["--hlep"], "--help"],
      [[file, "--port", "0"], "appendonly"],
      [["--nothing-like-an-option", "1"], undefined],
      [["--include"], undefined],
    ] as const
  ) {
    const { code, text } = await run("aikv-server", ...args);
    const hint = name === undefined ? "" : `Did you mean '${name}'?\n`;
    assert.equal(code, 1);
    assert(text.endsWith(BAD_DIRECTIVE + hint), text);
  }
});

Deno.test("the tools suggest their options, too", async () => {
  for (
    const [line, name] of [
      ["aikv-cluster strat", "start"],
      ["aikv-cluster start --nodse 3", "--nodes"],
      ["aikv-cluster start --maxmemroy 1gb", "maxmemory"],
      ["aikv-follow --swich", "--switch"],
      ["aikv-check --fxi dump.rdb", "--fix"],
    ]
  ) {
    const [program, ...args] = line.split(" ");
    const { code, text } = await run(program, ...args);
    assert.notEqual(code, 0);
    assert(text.includes(`Did you mean '${name}'?`), text);
  }
});

Deno.test("the ready line names every address, after Redis's words", async () => {
  await using server = await startServer({ unixSocket: true });
  while (!server.logs.includes("connections unix")) await server.settle();
  assert.deepEqual(server.logs.match(/Ready to .*/g), [
    `Ready to accept connections tcp on 127.0.0.1:${server.port}`,
    `Ready to accept connections unix on ${server.socketPath}`,
  ]);
});

Deno.test("more databases than the heap holds are an error, not a crash", async () => {
  const args = ["--port", "0", "--databases", "2147483647"];
  const { code, text } = await run("aikv-server", ...args);
  assert.equal(code, 1);
  assert.match(text, /databases must be at most 40000000\.\n$/);
});
