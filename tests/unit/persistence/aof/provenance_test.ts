/** Logs name the release that wrote them, and replay as it ran them. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { SEMANTICS, SIGNATURE } from "../../../../src/base/semantics.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import {
  type Argument,
  concatBytes,
  encodeCommand,
} from "../../../_support/mod.ts";
import { TestServer } from "../../commands/server_harness.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

const DIRECTORY = "appendonlydir";
const BASE = `${DIRECTORY}/appendonly.aof.1.base`;
const INCR = `${DIRECTORY}/appendonly.aof.1.incr.aof`;
const LINE = `#AIKV:${SIGNATURE}\r\n`;

/** An empty RDB file that says which version wrote it; a checksum of 0 is none. */
const rdb = (format: string, version: string) =>
  `REDIS${format}\xfa\x09redis-ver\x05${version}\xff${"\0".repeat(8)}`;
const FIRST_RELEASE = rdb("0010", "7.4.0");

/** Files with a base, and commands and annotations behind it. */
function logOf(
  base: string,
  ...parts: (string | readonly Argument[])[]
): MemoryFiles {
  const files = new MemoryFiles();
  const name = `appendonly.aof.1.base.${base === "" ? "aof" : "rdb"}`;
  files.makeDirectory(DIRECTORY);
  files.put(`${DIRECTORY}/${name}`, toBytes(base));
  files.put(
    INCR,
    concatBytes(
      parts.map((part) =>
        typeof part === "string" ? toBytes(part) : encodeCommand(part)
      ),
    ),
  );
  files.put(
    `${DIRECTORY}/appendonly.aof.manifest`,
    toBytes(
      `file ${name} seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n`,
    ),
  );
  return files;
}

async function started(files: MemoryFiles, settings = {}) {
  files.killProcesses();
  const server = await TestServer.start(
    { save: "", appendonly: "yes", ...settings },
    files,
  );
  assert(
    await server.server.get(Storage).appendOnly.loadAtStart(),
    server.log.join("\n"),
  );
  const log = server.log.join("\n");
  assert.doesNotMatch(log, /CRITICAL/);
  return { server, client: server.connect(), log };
}

const textOf = (files: MemoryFiles, path: string) =>
  fromBytes(files.readFile(path));

/** Leaves one element with the semantics of the first release, and none with later ones. */
const deletion = (key: string) => [
  ["JSON.SET", key, "$", '[{"n":"a"},{"n":"é"}]'],
  ["JSON.DEL", key, '$[?(@.n=~"^\\\\w$")]'],
];

Deno.test("a base names the release, and so does a file that another process goes on with", async () => {
  for (const [preamble, suffix] of [["yes", "rdb"], ["no", "aof"]]) {
    const files = new MemoryFiles();
    const settings = { "aof-use-rdb-preamble": preamble };
    await (await started(files, settings)).client.send("SET a 1");
    assert(textOf(files, `${BASE}.${suffix}`).includes(SIGNATURE));
    assert(!textOf(files, INCR).includes(LINE));
    await (await started(files, settings)).client.send("SET b 1", "SET c 1");
    const [before, after, ...more] = textOf(files, INCR).split(LINE);
    assert.match(before, /\na\r/);
    assert.match(after, /\nb\r[^]*\nc\r/);
    assert.deepEqual(more, []);
  }
});

Deno.test("a log of the first release replays as it ran, and what is appended as it runs today", async () => {
  const files = logOf(FIRST_RELEASE, ...deletion("old"));
  const first = await started(files);
  assert.match(first.log, /Check key "old" in database 0: .* JSON.DEL /);
  // With an element left, the command is logged with its path.
  const [set, del] = deletion("new");
  for (const command of [set, ["JSON.ARRAPPEND", "new", ".", 0], del]) {
    first.client.stream.push(encodeCommand(command));
  }
  assert.equal(await first.client.receive(), "+OK\r\n:3\r\n:2\r\n");
  const { client, log } = await started(files);
  assert.equal(
    await client.send("JSON.ARRLEN old", "JSON.ARRLEN new"),
    ":1\r\n:1\r\n",
  );
  assert.doesNotMatch(log, /Check key "new"/);
});

Deno.test("a command in doubt is reported only where the log does not tell its release", async () => {
  const cases = [
    { base: "", parts: [], isReported: true },
    { base: "", parts: [LINE], isReported: false },
    { base: FIRST_RELEASE, parts: [LINE], isReported: false },
    { base: rdb("0010", "8.8.0"), parts: [], isReported: false },
    { base: rdb("0012", "7.4.0"), parts: [], isReported: false },
  ];
  for (const { base, parts, isReported } of cases) {
    const { client, log } = await started(
      logOf(base, ...parts, ["MULTI"], ...deletion("j"), ["EXEC"]),
    );
    assert.equal(await client.send("JSON.ARRLEN j"), ":0\r\n");
    assert.equal(/Check key "j"[^]*BGREWRITEAOF/.test(log), isReported);
  }
});

Deno.test("commands that mean the same in all releases are not reported, and reports are bounded", async () => {
  const plain = await started(logOf(
    "",
    ["JSON.SET", "j", "$", '["a","!"]'],
    ["JSON.DEL", "j", '$[?(@=~"^\\\\w$")]'],
  ));
  assert.doesNotMatch(plain.log, /Check key|BGREWRITEAOF/);
  const many = Array.from({ length: 130 }, (_, i) => deletion(`j${i}`)).flat();
  const { log } = await started(logOf("", ...many));
  assert.equal(log.match(/Check key/g)!.length, 100);
  assert.match(log, / 30 more /);
});

Deno.test("a pattern that backtracks for ever does not stall a log of unknown release", async () => {
  const { client } = await started(logOf(
    "",
    ["JSON.SET", "j", "$", `["${"a".repeat(100)}é!","a"]`],
    ["JSON.DEL", "j", '$[?(@=~"^(\\\\w+)+$")]'],
  ));
  assert.equal(await client.send("JSON.ARRLEN j"), ":1\r\n");
});

Deno.test("a log with newer command semantics is loaded with a warning", async () => {
  const newer = `9.0.0:${SEMANTICS + 1}`;
  const aux = `\xfa\x0eaikv-signature\x07${newer}\xff`;
  for (
    const files of [
      logOf("", `#AIKV:${newer}:more\r\n`, ["SET", "a", "1"]),
      logOf(rdb("0010", "9.0.0").replace("\xff", aux), ["SET", "a", "1"]),
    ]
  ) {
    const { client, log } = await started(files);
    assert.match(log, /written by AiKv 9.0.0 with command semantics/);
    assert.equal(await client.send("GET a"), "$1\r\n1\r\n");
  }
});

Deno.test("checks and limits that the writer of a log did not have do not apply to it", async () => {
  const text = `"${"a".repeat(300_000)}"`;
  const commands = [
    ["XSETID", "s", "1-0"],
    ["XSETID", "s", "3-0", "MAXDELETEDID", "9-0"],
    ["LREM", "l", "-9223372036854775808", "a"],
    ["SETRANGE", "range", 2_000_000, "x"],
    ["APPEND", "range", "y"],
    ["SETBIT", "bits", 16_000_000, 1],
    ["BITFIELD", "field", "SET", "u8", 16_000_000, 1],
    ["JSON.DEL", "j", `$[?(@=~"${"b|".repeat(600)}c")]`],
    ["JSON.DEL", "j", '$[?(@=~"^a{40}")]'],
  ];
  const { client } = await started(
    logOf(
      "",
      LINE,
      ...[["XADD", "s", "5-0", "f", 1], ["XDEL", "s", "5-0"]],
      ["RPUSH", "l", "a", "b"],
      ["JSON.SET", "j", "$", `["c",${text},"kept"]`],
      ...commands,
      ["XADD", "s", "4-0", "f", 2],
    ),
    { "proto-max-bulk-len": "1mb" },
  );
  assert.equal(
    await client.send(
      ...["XLEN s", "LLEN l", "STRLEN range", "STRLEN bits", "STRLEN field"],
      "JSON.ARRLEN j",
    ),
    ":1\r\n:1\r\n:2000002\r\n:2000001\r\n:2000001\r\n:1\r\n",
  );
  await client.send(`JSON.SET j $ [${text}]`, "XDEL s 4-0");
  for (const command of commands) {
    client.stream.push(encodeCommand(command));
    assert.match(await client.receive(), /^-ERR/, `${command}`.slice(0, 40));
  }
});

Deno.test("a library of a log may take as long to load as it takes", async () => {
  const code = "#!lua name=slow\nfor i = 1, 300000 do end\n" +
    "redis.register_function('f', function() return 7 end)";
  const files = logOf("", ["FUNCTION", "LOAD", "REPLACE", code]);
  const server = await TestServer.start({ appendonly: "yes" }, files);
  // Each look at the clock finds it a second later.
  server.server.clock.monotonicMs = () => server.nowMs += 1000;
  await server.server.get(Storage).appendOnly.loadAtStart();
  const client = server.connect();
  assert.equal(await client.send("FCALL f 0"), ":7\r\n");
  client.stream.push(encodeCommand(["FUNCTION", "LOAD", "REPLACE", code]));
  assert.match(await client.receive(), /timeout/);
});

Deno.test("an emptied document goes in a log of Redis 8, and stays in all others", async () => {
  const cases = [
    { base: rdb("0012", "8.0.0"), parts: [], exists: 0 },
    { base: rdb("0012", "8.0.0"), parts: ["#AIKV:0.6.0:2\r\n"], exists: 1 },
    { base: rdb("0012", "7.4.0"), parts: [], exists: 1 },
    { base: rdb("0010", "8.8.0"), parts: [], exists: 1 },
    { base: "", parts: [], exists: 1 },
  ];
  for (const { base, parts, exists } of cases) {
    const { client } = await started(
      logOf(
        base,
        ...parts,
        ["JSON.SET", "j", "$", "[1]"],
        ["JSON.DEL", "j", "$[0]"],
      ),
    );
    assert.equal(await client.send("EXISTS j"), `:${exists}\r\n`);
  }
});
