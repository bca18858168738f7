/** A server with a small heap outlives whatever is asked of its documents. */

import assert from "node:assert/strict";
import {
  bytesToLatin1,
  concatBytes,
  encodeCommand,
  startServer,
} from "../_support/mod.ts";

const HEAP_MEGABYTES = 300;

const many = (text: string, count: number) => new Array(count).fill(text);
const list = (element: string, count: number) =>
  `[${many(element, count).join(",")}]`;
const keys = (count: number) =>
  Array.from({ length: count }, (_, i) => `"${i}":1`).join(",");

/** Documents, and what may be more than there is room for. */
const DOCUMENTS: Readonly<Record<string, string>> = {
  numbers: list("1", 1_000_000),
  nested: `[${list("1", 1_000_000)}]`,
  objects: list('{"a":1,"b":["x"]}', 50_000),
  keys: `{${keys(300_000)}}`,
  text: `["${"é".repeat(10_000_000)}"]`,
  deep: `${"[".repeat(120)}${"]".repeat(120)}`,
};
const PATHS = [
  ...["$[*]", "$..*", "$[?(@>0)]", "$..a", "$", "."],
  `$[${many("0", 5000)}]`,
  `$${"[0,0]".repeat(25)}`,
  `$[?(@ =~ "(a|b)*a(a|b){20}")]`,
];
const VALUES = [
  list("[]", 20_000),
  `"${"x".repeat(200_000)}"`,
  list("{}", 1_000_000),
  `{"a":{${keys(20_000)}}}`,
];

/** All that reads or changes documents at a path. */
function commandsAt(key: string, path: string, value: string): string[][] {
  return [
    ["JSON.GET", key, path],
    ["JSON.GET", key, path, "$[*]", "$..*"],
    ["JSON.MGET", ...many(key, 200), path],
    ["JSON.RESP", key, path],
    ["JSON.OBJKEYS", key, path],
    ["JSON.ARRINDEX", key, path, value],
    ["JSON.DEBUG", "MEMORY", key, path],
    ["JSON.NUMINCRBY", key, path, "1.5"],
    ["JSON.STRAPPEND", key, path, VALUES[1]],
    ["JSON.ARRAPPEND", key, path, value, value],
    ["JSON.ARRINSERT", key, path, "0", value],
    ["JSON.MERGE", key, path, value],
    ["JSON.SET", key, path, value],
    ["JSON.MSET", "new", "$", value, key, path, value],
    ["JSON.ARRPOP", key, path, "0"],
    ["JSON.DEL", key, path],
  ];
}

/** Commands that each document meets with each path. */
const COMMANDS_EACH = 1;
const MARK = "that is all";

/** The first byte of the reply; the rest is not worth the time it takes to understand. */
async function ask(
  connection: Deno.TcpConn,
  command: readonly string[],
): Promise<string> {
  const sent = concatBytes([
    encodeCommand(command),
    encodeCommand(["ECHO", MARK]),
  ]);
  const writing = (async () => {
    for (let at = 0; at < sent.length;) {
      at += await connection.write(sent.subarray(at));
    }
  })();
  writing.catch(() => {});
  const buffer = new Uint8Array(1024 * 1024);
  let first = "";
  for (let end = ""; !end.endsWith(`${MARK}\r\n`);) {
    const length = await connection.read(buffer);
    if (length === null) throw new Error("the server closed the connection");
    const bytes = buffer.subarray(0, length);
    first ||= String.fromCharCode(bytes[0]);
    end = (end + bytesToLatin1(bytes.subarray(-40))).slice(-40);
  }
  await writing;
  return first;
}

Deno.test("no command on documents ends a server whose heap is small", async () => {
  await using server = await startServer({
    environment: {
      AIKV_V8_FLAGS: `--max-old-space-size=${HEAP_MEGABYTES}`,
    },
  });
  using connection = await Deno.connect({ port: server.port });
  let refused = 0;
  let turn = 0;
  for (const [key, text] of Object.entries(DOCUMENTS)) {
    for (const path of PATHS) {
      const value = VALUES[turn % VALUES.length];
      const commands = commandsAt(key, path, value);
      for (let i = 0; i < COMMANDS_EACH; i++) {
        const command = commands[turn++ * 5 % commands.length];
        await ask(connection, ["FLUSHALL"]);
        assert.equal(await ask(connection, ["JSON.SET", key, "$", text]), "+");
        const shown = `${command[0]} ${key} ${path.slice(0, 30)}`;
        const first = await ask(connection, command).catch((error) => {
          throw new Error(`${shown}: ${error}\n${server.logs}`);
        });
        if (first === "-") refused++;
      }
    }
  }
  assert.ok(refused > 4, `${refused} refused`);
  assert.equal(server.exit, undefined);
});
