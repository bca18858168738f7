// Real replies against the declared types; runs where the package and TypeScript are installed.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import { open } from "aikv";
import { CALLS } from "./_reply_calls.mjs";
import { ENGINES, run, temporary, until } from "./_support.mjs";

/** Their replies can be anything. */
const UNTYPED = /^(eval|evalsha|fcall|debug)(_ro)?$/;
/** These succeed only in a cluster, with another server, or in a state that a call cannot set up. */
const NOT_CALLED = new RegExp(`^(${
  [
    "cluster .*|clusterscan|asking|readonly|readwrite|trimslots",
    "failover|shutdown|module (LOAD|LOADEX|UNLOAD)|(script|function) KILL",
    "config REWRITE|archive FILE|tsLoadchunk",
    "ft_(inspect|shard|spellcheck)|ts_(labels|shard)",
  ].join("|")
})$`);
const CONFIG = {
  "appendfsync": "no",
  "enable-debug-command": "yes",
  "enable-protected-configs": "yes",
};
const LIBRARY = `#!lua name=lib
redis.register_function{function_name="f", callback=function() return 1 end, flags={"no-writes"}}`;
const PRELUDE = `import type { Connection, Reply } from "aikv";
declare const db: Connection;
declare function fits<Type>(reply: Type): (real: Type) => void;
declare function typed<Type>(reply: Type): Reply extends Type ? "no reply type" : "typed";
`;

const declarations = readFileSync(
  createRequire(import.meta.url).resolve("aikv").replace(/cjs$/, "d.ts"),
  "utf8",
);
/** Names such as `get` and `client ID`, for each method and subcommand that is declared. */
const declared = new Set();
for (
  const [, method, subcommand] of declarations.split("// Generated")[1]
    .matchAll(/^ {2}(\w+)[<(](?:.*\[subcommand: "([\w-]+)")?/gm)
) declared.add(subcommand ? `${method} ${subcommand}` : method);
const containers = new Set(
  [...declared].filter((name) => name.includes(" "))
    .map((name) => name.split(" ")[0]),
);

function literalOf(value) {
  if (value instanceof Error) return "new Error()";
  if (ArrayBuffer.isView(value)) return "new Uint8Array()";
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "string") return JSON.stringify(value.slice(0, 30));
  if (!Array.isArray(value)) return String(value);
  return `[${value.slice(0, 100).map(literalOf).join(", ")}]`;
}

/** Repeats a call for as long as it is refused because of work in the background. */
async function whenFree(call) {
  let reply;
  await until(async () => {
    try {
      reply = await call();
      return true;
    } catch (error) {
      if (!/in progress/.test(error.message)) throw error;
    }
  });
  return reply;
}

/** Makes the calls, and passes each that has a reply to `note`. */
async function makeCalls(db, note, before = () => {}) {
  const kept = { library: LIBRARY };
  const valueOf = (word) => {
    const [, name, index] = /^@(\w+)(?:\.(\d))?$/.exec(word) ?? [];
    return (index ? kept[name]?.[index] : kept[name]) ?? word;
  };
  const helps = [...declared].filter((name) => name.endsWith(" HELP"))
    .map((name) => name.split(" "));
  const connection = db.connect();
  for (const words of [...helps, ...CALLS]) {
    const [name, [method, ...rest]] = words[1] === "="
      ? [words[0], words.slice(2)]
      : [undefined, words];
    const args = rest.map(valueOf);
    await before();
    try {
      note(method, args, await whenFree(() => connection[method](...args)));
      if (name === undefined) continue;
      const command = method.replace(/[A-Z]/, ".$&");
      kept[name] = await connection.callBuffer(command, ...args);
    } catch (error) {
      if (error.name !== "ReplyError") throw error;
    }
  }
  await connection.close();
}

test("real replies have the declared types", { timeout: 300_000 }, async () => {
  const lines = new Set();
  const answered = new Set();
  const note = (method, args, reply) => {
    const isSubcommand = containers.has(method) && args.length > 0;
    answered.add(isSubcommand ? `${method} ${args[0]}` : method);
    const call = `db.${method}(${args.map(literalOf).join(", ")})`;
    lines.add(`{ const r = await ${call}; fits(r)(${literalOf(reply)}); }`);
    if (UNTYPED.test(method)) return;
    lines.add(`{ const r = await ${call}; typed(r) satisfies "typed"; }`);
  };
  for (const config of Object.values(ENGINES)) {
    const aclfile = `${temporary()}/users.acl`;
    writeFileSync(aclfile, "");
    const db = await open(temporary(), {
      config: { ...config, ...CONFIG, aclfile },
    });
    await makeCalls(db, note);
    // Every call misses.
    await makeCalls(db, note, () => db.flushall());
    await db.close();
  }

  const silent = [...declared]
    .filter((name) => !answered.has(name) && !containers.has(name));
  assert.deepEqual(
    silent.filter((name) => !NOT_CALLED.test(name)),
    [],
    "these need a call that succeeds, in _reply_calls.mjs",
  );
  for (const name of silent) {
    const [method, subcommand] = name.split(" ");
    const overloads = declarations.match(
      new RegExp(
        `^ {2}${method}[<(].*${subcommand ? `"${subcommand}"` : ""}.*`,
        "gm",
      ),
    );
    assert.doesNotMatch(
      overloads[0],
      /(Promise<|= )Reply>/,
      `${name} has no reply type`,
    );
  }

  const text = PRELUDE + [...lines].join("\n");
  writeFileSync("replies.mts", text);
  const { code, output } = await run("node_modules/typescript/bin/tsc", [
    ...["--strict", "--noEmit", "--target", "es2022", "--types", ""],
    ...["--module", "nodenext", "--pretty", "false", "replies.mts"],
  ]).ended;
  const report = output.replaceAll(
    /^replies\.mts\((\d+),\d+\)/gm,
    (_, line) => text.split("\n")[line - 1].slice(0, 300) + "\n",
  );
  assert.equal(code, 0, report);
});
