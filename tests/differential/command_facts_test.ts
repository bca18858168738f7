/**
 * What `redis-server` 7.4.1 says of its commands, as facts: the reference that
 * machines have is older.
 */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { type PlainValue, RespClient, startServer } from "../_support/mod.ts";
import { OTHER_GROUPS } from "./_acl.ts";

type Reply = Map<string, PlainValue>;

/**
 * Of each group, the beginning of the SHA-1 of all that `COMMAND DOCS` says of
 * its commands, subcommands included, as JSON with sorted names.
 */
const DOCS_DIGESTS: Readonly<Record<string, string>> = {
  bitmap: "a26c53e0c48c",
  cluster: "0e1f9fc5b1c1",
  connection: "34091ce00e11",
  generic: "79823f7aaac2",
  geo: "1b8947cccc46",
  hash: "df075212ebb1",
  hyperloglog: "1bc1f95d9614",
  list: "63887cb00e17",
  pubsub: "1daf2f8cbe7a",
  scripting: "c548757d603e",
  server: "ddedb4232102",
  set: "4d83c6c86bfe",
  "sorted-set": "19f68b8b0972",
  stream: "e7423827ed0d",
  string: "719629a59a93",
  transactions: "59033fa1c469",
};

/**
 * Arity, flags, categories, first and last key and step of commands since 7.2.
 * `HEXPIRE` and its kin are without the `denyoom` of 7.4.1, as in Redis 8 and Valkey 9.
 */
const NEWER_COMMANDS: readonly (readonly [
  name: string,
  arity: number,
  flags: string,
  categories: string,
  ...keys: number[],
])[] = [
  [
    "client|no-touch",
    3,
    "loading noscript stale",
    "@connection @slow",
    0,
    0,
    0,
  ],
  ["client|setinfo", 4, "loading noscript stale", "@connection @slow", 0, 0, 0],
  ["cluster|myshardid", 2, "stale", "@slow", 0, 0, 0],
  ["hexpire", -6, "fast write", "@fast @hash @write", 1, 1, 1],
  ["hexpireat", -6, "fast write", "@fast @hash @write", 1, 1, 1],
  ["hexpiretime", -5, "fast readonly", "@fast @hash @read", 1, 1, 1],
  ["hpersist", -5, "fast write", "@fast @hash @write", 1, 1, 1],
  ["hpexpire", -6, "fast write", "@fast @hash @write", 1, 1, 1],
  ["hpexpireat", -6, "fast write", "@fast @hash @write", 1, 1, 1],
  ["hpexpiretime", -5, "fast readonly", "@fast @hash @read", 1, 1, 1],
  ["hpttl", -5, "fast readonly", "@fast @hash @read", 1, 1, 1],
  ["httl", -5, "fast readonly", "@fast @hash @read", 1, 1, 1],
  ["waitaof", 4, "blocking", "@blocking @connection @slow", 0, 0, 0],
];

async function withClient(
  run: (client: RespClient) => Promise<void>,
): Promise<void> {
  await using server = await startServer();
  using client = await RespClient.connect({ port: server.port });
  await client.call("HELLO", "3");
  await run(client);
}

/** A reply as JSON has it, the names of maps sorted. */
function plain(value: PlainValue): unknown {
  if (Array.isArray(value)) return value.map(plain);
  if (!(value instanceof Map)) return value;
  const names = [...value.keys() as Iterable<string>].sort();
  return Object.fromEntries(
    names.map((name) => [name, plain(value.get(name)!)]),
  );
}

/** Arguments that Redis has added since 7.4 without saying so. */
const NEWER_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  xadd: ["condition"],
  xreadgroup: ["min-idle-time"],
  xtrim: ["condition"],
};

/** Takes away what commands of 7.4 have gained since. */
function asOf74(name: string, docs: Reply): void {
  const isOlder = (since: PlainValue | undefined) =>
    since === undefined || String(since) < "8";
  const history = docs.get("history") as string[][] | undefined;
  const older = history?.filter(([since]) => isOlder(since));
  if (older?.length === 0) docs.delete("history");
  else if (older !== undefined) docs.set("history", older);
  const newer = NEWER_ARGUMENTS[name] ?? [];
  const visit = (one: Reply) => {
    const list = one.get("arguments") as Reply[] | undefined;
    if (list === undefined) return;
    const left = list.filter((argument) =>
      isOlder(argument.get("since")) &&
      !newer.includes(argument.get("name") as string)
    );
    left.forEach(visit);
    one.set("arguments", left);
  };
  visit(docs);
  if (name !== "cluster|replicate") return;
  // Valkey 9 has made the node's ID one of two choices.
  const [choice] = docs.get("arguments") as Reply[];
  docs.set("arguments", (choice.get("arguments") as Reply[]).slice(0, 1));
}

function digest(value: unknown): string {
  const text = JSON.stringify(value);
  return createHash("sha1").update(text).digest("hex").slice(0, 12);
}

Deno.test("COMMAND DOCS says what redis-server 7.4.1 says, group by group", async () => {
  await withClient(async (client) => {
    const groups: Record<string, [name: string, docs: unknown][]> = {};
    const visit = (docs: Reply) => {
      for (const [name, one] of docs as Map<string, Reply>) {
        const since = String(one.get("since"));
        // AiKv's own commands have its version.
        if (since >= "8" || since.startsWith("0.")) continue;
        const subcommands = one.get("subcommands") as Reply | undefined;
        one.delete("subcommands");
        asOf74(name, one);
        (groups[one.get("group") as string] ??= []).push([name, plain(one)]);
        if (subcommands !== undefined) visit(subcommands);
      }
    };
    visit(await client.call("COMMAND", "DOCS") as Reply);
    const digests = Object.entries(groups)
      .filter(([group]) => !OTHER_GROUPS.includes(group))
      .map(([group, docs]) => {
        docs.sort(([a], [b]) => a < b ? -1 : 1);
        return [group, digest(docs)];
      });
    assert.deepEqual(Object.fromEntries(digests), DOCS_DIGESTS);
  });
});

/** By protocol version: SHA-1 of the bytes that answer the question below. */
const SOME_DOCS_DIGESTS = {
  2: "e532be3ac66f0890df28b17e13ee340d94021435",
  3: "2706a72c9ff5ddffdc661e4d767cebb8bd61c4f3",
};

Deno.test("COMMAND DOCS of some commands is byte for byte that of redis-server 7.4.1", async () => {
  await withClient(async (client) => {
    for (const [protocol, expected] of Object.entries(SOME_DOCS_DIGESTS)) {
      await client.call("HELLO", protocol);
      const names = "get nosuch copy lcs getex debug".split(" ");
      const { raw } = await client.send("COMMAND", "DOCS", ...names);
      const got = createHash("sha1").update(raw).digest("hex");
      assert.equal(got, expected, `RESP${protocol}`);
    }
  });
});

Deno.test("COMMAND INFO says of commands since 7.2 what redis-server 7.4.1 says", async () => {
  await withClient(async (client) => {
    const words = (value: PlainValue) =>
      [...value as readonly string[]].sort().join(" ");
    for (const expected of NEWER_COMMANDS) {
      const [info] = await client.call(
        "COMMAND",
        "INFO",
        expected[0],
      ) as PlainValue[][];
      const [name, arity, flags, first, last, step, categories] = info;
      assert.deepEqual(
        [name, arity, words(flags), words(categories), first, last, step],
        expected,
      );
    }
  });
});

Deno.test("COMMAND GETKEYS takes a command without arguments, as redis-server 7.4.1 does", async () => {
  await withClient(async (client) => {
    for (
      const [name, error] of [
        ["PING", "ERR The command has no key arguments"],
        ["GET", "ERR Invalid number of arguments specified for command"],
        ["nosuch", "ERR Invalid command specified"],
      ]
    ) {
      await assert.rejects(
        client.call("COMMAND", "GETKEYS", name),
        (failure: Error) => failure.message === error,
      );
    }
  });
});
