/**
 * Compares the command table with `COMMAND INFO` and `COMMAND GETKEYSANDFLAGS` of
 * Redis 8.8. The order of flags, categories and tips is ignored, and so is the prose
 * of key specs.
 */

import assert from "node:assert/strict";
import {
  type CommandEntry,
  visibleFlags,
} from "../../src/framework/entries.ts";
import { getKeys, legacyKeyRange } from "../../src/framework/key_positions.ts";
import {
  type CommandSpec,
  type KeyFlag,
  type KeySpec,
} from "../../src/framework/spec.ts";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import {
  type PlainValue,
  redisBinary,
  ReplyError,
  RespClient,
  startServer,
} from "../_support/mod.ts";
import { latestTest } from "../_support/latest.ts";

/** Flags that only Redis has; docs/reference/differences.md states them. */
const MISSING_FLAGS: Readonly<Record<string, string[]>> = {
  "cluster|count-failure-reports": ["loading"],
  "cluster|info": ["loading"],
  "cluster|keyslot": ["loading"],
  "cluster|links": ["loading"],
  "cluster|myid": ["loading"],
  "cluster|myshardid": ["loading"],
  "cluster|nodes": ["loading"],
  "cluster|replicas": ["loading"],
  "cluster|slaves": ["loading"],
  psubscribe: ["denyoom"],
  ssubscribe: ["denyoom"],
  subscribe: ["denyoom"],
};

type Reply = Map<string, PlainValue>;

async function withRedis(
  run: (client: RespClient) => Promise<void>,
): Promise<void> {
  await using server = await startServer({ binary: redisBinary() });
  using client = await RespClient.connect({ port: server.port });
  await client.call("HELLO", "3");
  await run(client);
}

/** For what Redis replies as a set. */
function sorted(value: PlainValue | readonly string[] | undefined): string[] {
  return [...(value as readonly string[] | undefined) ?? []].sort();
}

// What the live server says, in one comparable form.

/** The names Redis and the table give the same number. */
const SPEC_FIELDS: Readonly<Record<string, string>> = {
  startfrom: "startFrom",
  lastkey: "lastKey",
  keystep: "keyStep",
  keynumidx: "keyNumIndex",
  firstkey: "firstKey",
};

function liveKeySpec(value: PlainValue): KeySpec {
  const reply = value as Reply;
  const part = (name: string) => {
    const map = reply.get(name) as Reply;
    const fields = [...map.get("spec") as Reply].map(([field, content]) => [
      SPEC_FIELDS[field] ?? field,
      content,
    ]);
    return { type: map.get("type"), ...Object.fromEntries(fields) };
  };
  return {
    flags: reply.get("flags") as KeyFlag[],
    beginSearch: part("begin_search"),
    findKeys: part("find_keys"),
  };
}

function liveInfo(value: PlainValue): Record<string, unknown> {
  const [
    fullName,
    arity,
    flags,
    firstKey,
    lastKey,
    keyStep,
    categories,
    tips,
    keys,
  ] = value as PlainValue[];
  return {
    fullName,
    arity,
    flags: sorted(flags),
    firstKey,
    lastKey,
    keyStep,
    categories: sorted(categories),
    tips: sorted(tips),
    keys: (keys as PlainValue[]).map(liveKeySpec),
  };
}

function tableInfo(entry: CommandEntry): Record<string, unknown> {
  return {
    fullName: entry.fullName,
    arity: entry.spec.arity,
    flags: sorted([
      ...visibleFlags(entry),
      ...MISSING_FLAGS[entry.fullName] ?? [],
    ]),
    firstKey: entry.firstKey,
    lastKey: entry.lastKey,
    keyStep: entry.keyStep,
    categories: sorted(
      COMMAND_TABLE.categoriesOf(entry).map((name) => `@${name}`),
    ),
    tips: sorted(entry.spec.tips),
    keys: (entry.spec.keys ?? []).map(({ notes: _, ...facts }) => facts),
  };
}

latestTest(
  "redis",
  "the command table says what COMMAND INFO of redis-server says",
  async () => {
    await withRedis(async (client) => {
      for (const name of await client.call("COMMAND", "LIST") as string[]) {
        const entry = COMMAND_TABLE.find(name);
        assert.ok(entry, `${name} is missing`);
        const [live] = await client.call(
          "COMMAND",
          "INFO",
          name,
        ) as PlainValue[];
        const expected = liveInfo(live);
        // The module of vector sets declares no categories, and every key as written.
        if (entry.spec.group === "vector_set") {
          assert.equal(entry.spec.arity, expected.arity, name);
          continue;
        }
        // It also takes Valkey's NO ONE.
        if (name === "cluster|replicate") expected.arity = -3;
        // It also takes Valkey's REPLACE.
        if (name === "move") expected.arity = -3;
        assert.deepEqual(tableInfo(entry), expected);
      }
    });
  },
);

latestTest(
  "redis",
  "legacy key ranges are derived as redis-server derives them, for all its commands",
  async () => {
    await withRedis(async (client) => {
      const visit = (value: PlainValue) => {
        const { fullName, flags, firstKey, lastKey, keyStep, keys } = liveInfo(
          value,
        );
        const isMovable = (flags as string[]).includes("movablekeys");
        assert.deepEqual(
          legacyKeyRange(keys as KeySpec[]),
          { firstKey, lastKey, keyStep, isMovable },
          String(fullName),
        );
        const subcommands = (value as PlainValue[])[9] as PlainValue[];
        subcommands.forEach(visit);
      };
      const commands = await client.call("COMMAND") as PlainValue[];
      assert.ok(commands.length > 200);
      commands.forEach(visit);
    });
  },
);

/** Calls whose keys are asked for; the last ones use key specs of commands the table lacks. */
const CALLS = [
  "get a",
  "mget a b c",
  "mset a 1 b 2",
  "mset a 1 b",
  "msetnx a 1 b 2 c",
  "set a 1",
  "set a get",
  "set a 1 nx GET",
  "set a 1 ex 10",
  "getex a persist",
  "copy a b db 1",
  "rename a b",
  "lcs a b len",
  "del a b",
  "unlink a",
  "touch a b c",
  "exists a a",
  "watch a b",
  "object encoding a",
  "memory usage a samples 5",
  "expire a 10 nx",
  "append a b",
  "eval return 2 a b c",
  "eval return 0 a",
  "eval return 3 a b",
  "eval return x a b",
  "eval return -1 a b",
  "zunionstore d 2 a b weights 1 2",
  "zunionstore d 5 a b weights 1",
  "zinter 2 a b",
  "lmpop 2 a b left",
  "xread count 1 streams a b 0 0",
  "xread count 1 streams a b 0",
  "xreadgroup group g c streams a 0",
  "blpop a b 0",
  "bitop and d a b",
  "bitfield a get u8 0 overflow sat",
  "bitfield a get u8 0 set u8 0 1",
  "bitfield a get u8",
  "pfmerge d a b",
  "pfcount a b",
  "pfdebug getreg a",
  "migrate host 1 a 0 1000",
  "migrate host 1 a 0 1000 copy auth keys replace",
  "migrate host 1 a 0 1000 keys b",
  "migrate host 1  0 1000 auth2 keys keys KEYS b c",
  "migrate host 1  0 1000",
  "xgroup create a g $",
  "sintercard 2 a b limit 1",
];

latestTest(
  "redis",
  "keys and their flags are found as redis-server finds them",
  async () => {
    await withRedis(async (client) => {
      for (const line of CALLS) {
        const args = line.split(" ");
        const entry = COMMAND_TABLE.find(args[0]);
        const spec = COMMAND_TABLE.find(`${args[0]}|${args[1]}`)?.spec ??
          entry?.spec ?? await borrowedSpec(client, args);
        const { value } = await client.send(
          "COMMAND",
          "GETKEYSANDFLAGS",
          ...args,
        );
        const found = getKeys(spec, args).map(({ index, flags }) => [
          args[index],
          flags,
        ]);
        const plain = value.kind === "error"
          ? []
          : await client.call("COMMAND", "GETKEYSANDFLAGS", ...args);
        assert.deepEqual(found, plain, line);
      }
    });
  },
);

/** A spec with nothing but the key specs the live server gives. */
async function borrowedSpec(
  client: RespClient,
  args: readonly string[],
): Promise<CommandSpec> {
  const names = [`${args[0]}|${args[1]}`, args[0]];
  const replies = await client.call(
    "COMMAND",
    "INFO",
    ...names,
  ) as PlainValue[];
  const live = replies.find((reply) => reply !== null);
  if (live === undefined) throw new ReplyError(`unknown command ${args[0]}`);
  const info = liveInfo(live);
  return {
    name: args[0],
    summary: "",
    since: "",
    group: "generic",
    arity: info.arity as number,
    flags: [],
    keys: info.keys as KeySpec[],
  };
}

Deno.test("PFMERGE without sources names its key, which Redis lets anybody write", () => {
  const { spec } = COMMAND_TABLE.names.get("pfmerge")!;
  assert.deepEqual(getKeys(spec, ["pfmerge", "d"]).map(({ index }) => index), [
    1,
  ]);
});
