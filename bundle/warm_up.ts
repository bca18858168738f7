/**
 * Adds V8's code caches to a new bundle. V8 compiles a function when it is first called,
 * so this runs a server from the bundle first. bin/aikv-server starts this program with
 * that server's options, because V8 may reject a cache that was made with other flags.
 */

import { NEW_BUNDLE, PROGRAM } from "./output.ts";
import { Archive, writeArchive } from "./runtime/archive.ts";
import { Loader } from "./runtime/loader.ts";
import { mapStackTraces } from "./runtime/stack_traces.ts";

/** The commands with which clients usually begin. The server disconnects after the last. */
const COMMANDS = [
  ...["PING", "HELLO 3", "CLIENT SETINFO lib-name warm-up", "SELECT 0", "INFO"],
  ...["CONFIG GET save", "SET key 1 EX 100", "GET key", "DEL key"],
  ...["HSET hash field 1", "HGETALL hash", "SUBSCRIBE news", "PUBLISH news 1"],
  ...["UNSUBSCRIBE", "WATCH key", "MULTI", "LPUSH list 1", "EXEC"],
  ...["BRPOP list 1", "BRPOP list 0.001"],
  `EVAL "return redis.call('INCRBY', KEYS[1], tonumber(ARGV[1]))" 1 key 1`,
  "QUIT",
];

async function converse(port: number): Promise<void> {
  const connection = await Deno.connect({ hostname: "127.0.0.1", port });
  const text = COMMANDS.map((command) => `${command}\r\n`).join("");
  await connection.write(new TextEncoder().encode(text));
  await new Response(connection.readable).arrayBuffer();
}

const archive = new Archive(NEW_BUNDLE);
mapStackTraces(archive);
const sections = new Map<string, Uint8Array>(
  archive.names.map((name) => [name, archive.bytes(name)]),
);
const loader = new Loader(archive, PROGRAM.href);
await (loader.load("server").entry.main as () => Promise<void>)();
await converse(Number(Deno.args[Deno.args.indexOf("--port") + 1]));
for (const name of archive.names.filter((name) => name.endsWith(".js"))) {
  loader.load(name.slice(0, -".js".length));
}
for (const [name, script] of loader.scripts) {
  sections.set(`${name}.cache`, script.createCachedData());
}
writeArchive(NEW_BUNDLE, sections);
Deno.exit(0);
