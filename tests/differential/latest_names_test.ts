/**
 * The names of Redis 8.8 and Valkey 9.1 beside AiKv's: options with their defaults, words
 * and ranges; commands with their option words and ACL categories; and the files that
 * these servers write.
 */

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import {
  type LatestServer,
  latestTest,
  startLatest,
} from "../_support/latest.ts";
import {
  redisBinary,
  type RespClient,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { get, loadText, newConfig } from "../unit/config/_support.ts";
import { assertOnlyKnown, type KnownDifference } from "./_known_differences.ts";
import { OPTION_TABLE } from "../../src/composition/mod.ts";

const KNOWN_OPTIONS: readonly KnownDifference[] = [
  {
    is: /^default of (port|bind|dir|save|enable-debug-command):/,
    why: "The test sets them.",
  },
  {
    is: /^default of appendonly: yes, not no$/,
    why: "AiKv keeps acknowledged writes through a crash by default.",
  },
  {
    is: /^default of propagation-error-behavior: stop, not ignore$/,
    why:
      "AiKv does not skip a write that fails on replay unless it is told to.",
  },
  {
    is: /^default of loading-process-events-interval-bytes:/,
    from: "redis",
    why: "AiKv has the default of Redis 7 and Valkey.",
  },
  {
    is:
      /^default of (lazyfree-lazy-[a-z-]+|(replica|slave)-lazy-flush|repl-backlog-size|dual-channel-replication-enabled|hide-user-data-from-log|syslog-ident):/,
    from: "valkey",
    why: "Where the two servers differ, AiKv has Redis's default.",
  },
  {
    is: /^import-mode yes is refused: AiKv has no import mode/,
    from: "valkey",
    why: "Keys would expire and be evicted during an import.",
  },
];

const KNOWN_COMMANDS: readonly KnownDifference[] = [
  {
    is: /^cluster\|syncslots lacks [A-Z-]+$/,
    from: "redis",
    why: "It is internal to Redis's slot migrations; AiKv only replays it.",
  },
  {
    is: /^v[a-z]+ is in @(read|write) @(fast|slow), not in nothing$/,
    from: "redis",
    why:
      "Redis has vector sets in no category, so `-@write` would not deny VADD.",
  },
];

async function connect3(server: TestServer): Promise<RespClient> {
  const client = await server.connect();
  await client.call("HELLO", 3);
  return client;
}

/** The file that a server writes with all its options, hidden ones included. */
async function wholeConfiguration(server: TestServer): Promise<string> {
  using client = await server.connect();
  await client.call("DEBUG", "CONFIG-REWRITE-FORCE-ALL");
  return await Deno.readTextFile(`${server.directory}/redis.conf`);
}

/** Every option of the reference and its value. Hidden ones are found by name only. */
async function optionsOf(server: TestServer): Promise<Map<string, string>> {
  const written = (await wholeConfiguration(server)).match(/^[a-z]\S*/gm)!;
  using client = await connect3(server);
  return await client.call("CONFIG", "GET", "*", ...written) as Map<
    string,
    string
  >;
}

/** What the reference says to a wrong value; it ends before it listens. */
async function complaintAbout(name: string, value: string): Promise<string> {
  const { stderr } = await new Deno.Command(redisBinary(), {
    args: [`--${name}`, value, "--port", "none"],
  }).output();
  const text = new TextDecoder().decode(stderr);
  return text.includes(`>>> '${name} `) ? text.trim().split("\n").at(-1)! : "";
}

/** Values that the reference takes, as far as its errors tell: words, and ends of ranges. */
async function valuesOf(name: string, current: string): Promise<string[]> {
  if (/^-?\d+$/.test(current)) {
    const range = /between (-?\d+) and (\d+)/;
    const found = range.exec(await complaintAbout(name, "-2147483649")) ??
      range.exec(await complaintAbout(name, "0"));
    return found?.slice(1) ?? [];
  }
  // Only an option with fixed words or letters has a list of them in its error.
  if (!/^[a-z-]+\d?$/.test(current) && !/events$/.test(name)) return [];
  const complaint = await complaintAbout(name, "?");
  if (complaint.includes("'yes' or 'no'")) return ["yes", "no"];
  return /following: (.*)/.exec(complaint)?.[1].split(", ") ??
    [.../Use '(.*)'/.exec(complaint)?.[1] ?? ""];
}

async function optionDifferences(server: TestServer): Promise<string[]> {
  const differences: string[] = [];
  let tried = 0;
  for (const [name, value] of await optionsOf(server)) {
    if (OPTION_TABLE.find(name) === undefined) {
      differences.push(`${name} is missing`);
      continue;
    }
    const { config } = newConfig();
    const ours = get(config, name);
    if (ours !== value) {
      differences.push(`default of ${name}: ${ours}, not ${value}`);
    }
    for (const word of await valuesOf(name, value)) {
      tried++;
      try {
        loadText(config, `${name} ${word}`);
      } catch (error) {
        const reason = (error as Error).message.split("\n").at(-1);
        differences.push(`${name} ${word} is refused: ${reason}`);
      }
    }
  }
  assert(tried > 350, `only ${tried} values were tried`);
  return differences;
}

// deno-lint-ignore no-explicit-any
type Docs = Map<string, any>;

interface CommandFacts {
  readonly words: readonly string[];
  readonly categories: string[];
}

function wordsOf(docs: Docs): string[] {
  return (docs.get("arguments") ?? []).flatMap((argument: Docs) => [
    ...argument.has("token") ? [argument.get("token").toUpperCase()] : [],
    ...wordsOf(argument),
  ]);
}

/** All commands and subcommands by their full names. */
async function commandsOf(
  client: RespClient,
): Promise<Map<string, CommandFacts>> {
  const commands = new Map<string, CommandFacts>();
  const add = (all: Docs) => {
    for (const [name, docs] of all) {
      commands.set(name.toLowerCase(), {
        words: wordsOf(docs),
        categories: [],
      });
      add(docs.get("subcommands") ?? new Map());
    }
  };
  add(await client.call("COMMAND", "DOCS") as Docs);
  for (const category of await client.call("ACL", "CAT") as string[]) {
    for (const name of await client.call("ACL", "CAT", category) as string[]) {
      commands.get(name.toLowerCase())!.categories.push(`@${category}`);
    }
  }
  return commands;
}

function commandDifferences(
  theirs: ReadonlyMap<string, CommandFacts>,
  ours: ReadonlyMap<string, CommandFacts>,
): string[] {
  const listed = ({ categories }: CommandFacts) =>
    categories.join(" ") || "nothing";
  return [...theirs].flatMap(([name, their]) => {
    const our = ours.get(name);
    if (our === undefined) return [`${name} is missing`];
    return [
      ...their.words.filter((word) => !our.words.includes(word))
        .map((word) => `${name} lacks ${word}`),
      ...listed(our) === listed(their)
        ? []
        : [`${name} is in ${listed(our)}, not in ${listed(their)}`],
    ];
  });
}

/** Rules besides commands and categories; Valkey's have databases. */
const OTHER_RULES: Readonly<Record<LatestServer, string>> = {
  redis: "skip-sanitize-payload %R~a %W~b &c (~d +select|0)",
  valkey: "%R~a %W~b &c db=0,1 (resetdbs +get) (alldbs +select|0)",
};

/** Has a server save an ACL file that names all its commands and categories. */
async function saveAllRules(server: LatestServer, path: string): Promise<void> {
  // Redis 8.8 takes comments, as AiKv does.
  await Deno.writeTextFile(path, server === "redis" ? "# users\n" : "");
  await using reference = await startLatest(server, ["--aclfile", path]);
  using client = await reference.connect();
  const categories = await client.call("ACL", "CAT") as string[];
  const commands = await client.call("COMMAND", "LIST") as string[];
  const names = [...categories.map((name) => `@${name}`), ...commands.sort()];
  for (const [user, sign] of [["allowed", "+"], ["denied", "-"]]) {
    const rules = names.map((name) => sign + name);
    await client.call("ACL", "SETUSER", user, "on", ">secret", ...rules);
  }
  const rules = OTHER_RULES[server].split(" ");
  await client.call("ACL", "SETUSER", "other", ...rules);
  await client.call("ACL", "SAVE");
}

for (const server of ["redis", "valkey"] as const) {
  latestTest(
    server,
    `every option of the latest ${server} is known, with its default, words and range`,
    async () => {
      await using reference = await startServer({
        binary: redisBinary(),
        config: "",
      });
      assertOnlyKnown(
        server,
        await optionDifferences(reference),
        KNOWN_OPTIONS,
      );
    },
  );

  latestTest(
    server,
    `AiKv starts on the files of the latest ${server}, and has its commands`,
    async () => {
      const path = `${await temporaryDirectory()}/users.acl`;
      await saveAllRules(server, path);
      const saved = await Deno.readTextFile(path);
      await using reference = await startServer({
        binary: redisBinary(),
        config: "",
        options: ["--aclfile", path],
      });
      await using subject = await startServer({
        config: await wholeConfiguration(reference),
      });
      using theirs = await connect3(reference);
      using ours = await connect3(subject);
      assertOnlyKnown(
        server,
        commandDifferences(await commandsOf(theirs), await commandsOf(ours)),
        KNOWN_COMMANDS,
      );

      // The way back: what AiKv saves means the same to the reference.
      await ours.call("ACL", "SAVE");
      await theirs.call("ACL", "LOAD");
      await theirs.call("ACL", "SAVE");
      assert.equal(await Deno.readTextFile(path), saved);
    },
  );
}

/** Where conda-forge's package has the file; other builds may come without it. */
const SHIPPED = `${
  dirname(Deno.env.get("AIKV_TEST_REDIS_8") ?? "")
}/../etc/redis.conf`;
const isShipped = existsSync(SHIPPED);

Deno.test({
  name: `the redis.conf that comes with Redis 8.8 loads${
    isShipped ? "" : " (ignored: needs Redis 8.8 with that file)"
  }`,
  ignore: !isShipped,
  async fn() {
    const { config } = newConfig(await temporaryDirectory());
    const text = await Deno.readTextFile(SHIPPED);
    // The package names a directory that it does not create.
    loadText(config, text.replace(/^dir .*/m, ""));
    assert.deepEqual(config.values.bind, ["127.0.0.1", "-::1"]);
  },
});
