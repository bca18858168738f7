/** Compares the facts in COMMAND DOCS with those of Redis 8.8. The prose is AiKv's own. */

import assert from "node:assert/strict";
import { latestTest } from "../_support/latest.ts";
import {
  type PlainValue,
  redisBinary,
  RespClient,
  startServer,
} from "../_support/mod.ts";

type Docs = Map<string, PlainValue>;

const CLIENT_FILTERS = [
  ..."capa db flags ip lib-name lib-ver name".split(" ").flatMap((
    name,
  ) => [name, "not-" + name]),
  ..."idle not-addr not-client-id not-client-type not-laddr not-username".split(
    " ",
  ),
];

/** The arguments that come from Valkey or a later Redis. */
const ADDED_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  bgsave: ["cancel"],
  "client|kill": [...CLIENT_FILTERS, "primary"],
  "client|list": [
    ...CLIENT_FILTERS,
    ..."addr laddr maxage skipme username".split(" "),
  ],
  "cluster|setslot": ["timeout"],
  geosearch: ["polygon"],
  geosearchstore: ["polygon"],
  hsetex: ["key-condition"],
  move: ["replace"],
  shutdown: ["safe", "failover"],
  xread: ["maxcount", "maxsize"],
  xreadgroup: ["maxcount", "maxsize"],
  zscan: ["noscores"],
};

const PROSE = ["summary", "complexity", "history", "replaced_by"];

async function withBoth(
  run: (aikv: RespClient, redis: RespClient) => Promise<void>,
): Promise<void> {
  await using ours = await startServer();
  await using theirs = await startServer({ binary: redisBinary() });
  using aikv = await RespClient.connect({ port: ours.port });
  using redis = await RespClient.connect({ port: theirs.port });
  await run(aikv, redis);
}

/** The documentation of all commands and subcommands, by full name. */
async function allDocs(client: RespClient): Promise<Map<string, Docs>> {
  await client.call("HELLO", "3");
  const all = await client.call("COMMAND", "DOCS") as Map<string, Docs>;
  for (const docs of all.values()) {
    for (const [name, one] of docs.get("subcommands") ?? []) all.set(name, one);
    docs.delete("subcommands");
  }
  return all;
}

/** A command or an argument, without prose and without the named arguments. */
function factsOf(docs: Docs, omitted: readonly string[] = []) {
  return {
    ...Object.fromEntries([...docs].filter(([name]) => !PROSE.includes(name))),
    arguments: (docs.get("arguments") as Docs[] ?? [])
      .filter((one) => !omitted.includes(one.get("name") as string))
      .map((one) => factsOf(one, omitted)),
  };
}

latestTest(
  "redis",
  "COMMAND DOCS has Redis's versions, groups and arguments",
  () =>
    withBoth(async (aikv, redis) => {
      const ours = await allDocs(aikv);
      for (const [name, docs] of await allDocs(redis)) {
        // Built-in modules have their own groups, and slots migrate by another protocol.
        if (
          docs.get("group") === "module" || name === "cluster|syncslots"
        ) continue;
        assert.ok(ours.has(name), name);
        const facts = factsOf(ours.get(name)!, ADDED_ARGUMENTS[name]);
        if (name === "cluster|replicate") {
          // As in Valkey, the node's ID is the first of two choices.
          facts.arguments = facts.arguments[0].arguments.slice(0, 1);
        } else if (name === "bitop") {
          // Redis does not date the operations that it added in 8.2.
          for (const one of facts.arguments[0].arguments) delete one.since;
        }
        assert.deepEqual({ [name]: facts }, { [name]: factsOf(docs) });
      }
    }),
);

latestTest(
  "redis",
  "COMMAND DOCS and the errors of COMMAND GETKEYS have Redis's bytes, apart from prose",
  () =>
    withBoth(async (aikv, redis) => {
      const ask = async (client: RespClient, line: string) => {
        const { raw } = await client.send("COMMAND", ...line.split(" "));
        return new TextDecoder().decode(raw).replace(
          /(summary|complexity)\r\n\$\d+\r\n.*/g,
          "$1",
        );
      };
      for (const protocol of ["2", "3"]) {
        for (const client of [aikv, redis]) {
          await client.call("HELLO", protocol);
        }
        for (
          const line of [
            "DOCS get nosuch copy lcs getex debug",
            "GETKEYS PING",
            "GETKEYS GET",
            "GETKEYS nosuch",
          ]
        ) {
          assert.equal(await ask(aikv, line), await ask(redis, line));
        }
      }
    }),
);
