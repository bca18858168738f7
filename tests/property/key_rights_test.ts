/**
 * What a command touches is what its keys were found to be: random calls of
 * every command with keys, options repeated, out of order and named like keys,
 * by a user who may use some keys only. `AIKV_RIGHTS_COMMANDS` says how many.
 */

import assert from "node:assert/strict";
import { hasKeys } from "../../src/framework/key_positions.ts";
import type {
  ArgumentSpec,
  CommandGroup,
  CommandSpec,
} from "../../src/framework/spec.ts";
import { commandSpecs } from "../../src/composition/mod.ts";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { DirectClient } from "./_direct_client.ts";

const CALLS = scaledUp(40_000, "AIKV_RIGHTS_COMMANDS");
/** All keys are made anew after so many. */
const CALLS_A_ROUND = 400;

const SECRET = "SECRET";

/** By how their names begin: all rights, reading, writing, none. */
const PREFIXES = ["ok:", "ro:", "wo:", "no:"] as const;
/** Types whose commands begin with the name of their key here. */
const PREFIXED = ["bf", "cf", "cms", "topk", "tdigest", "ts"];
const KINDS = [
  "s",
  "l",
  "t",
  "z",
  "h",
  "x",
  "g",
  "j",
  "p",
  "ar",
  "v",
  "none",
  ...PREFIXED,
];
const NEEDS_NEW_KEY = /\.(reserve|initby)|^ft\.(safe)?add/;
/** Names of keys that a group's commands have a use for. */
const KINDS_OF: Partial<Record<CommandGroup, string>> = {
  string: "s",
  bitmap: "s",
  list: "l",
  set: "t",
  "sorted-set": "z",
  hash: "h",
  search: "h",
  stream: "x",
  geo: "g",
  hyperloglog: "p",
  array: "ar",
  vector_set: "v",
};

/**
 * The commands that take keys. Scripts are checked for each command they call, and MIGRATE
 * would only wait for a connection.
 */
function withKeys(specs: readonly CommandSpec[], names: string[] = []) {
  const found: { names: string[]; spec: CommandSpec }[] = [];
  for (const spec of specs) {
    const all = [...names, spec.name];
    if (spec.handler !== undefined && hasKeys(spec)) {
      if (spec.group !== "scripting" && !spec.traits?.transfersKeys) {
        found.push({ names: all, spec });
      }
    }
    found.push(...withKeys(spec.subcommands ?? [], all));
  }
  return found;
}

function tokensOf(specs: readonly ArgumentSpec[]): string[] {
  return specs.flatMap((spec) => [
    // Not the `*` of XADD: as a pattern it would be every key.
    ...(/^\w+$/.test(spec.token ?? "") ? [spec.token!.toLowerCase()] : []),
    ...tokensOf(spec.arguments ?? []),
  ]);
}

const SUBJECTS = withKeys(commandSpecs());
const TOKENS = [
  ...new Set(SUBJECTS.flatMap(({ spec }) => tokensOf(spec.arguments ?? []))),
];

/** Writes calls of a command as its documentation has them, more or less. */
class CallWriter {
  readonly #random: SeededRandom;
  readonly #tokens: readonly string[];
  readonly #kind: string;
  readonly #isSearch: boolean;
  #keyCount: number | undefined = undefined;

  constructor(random: SeededRandom, spec: CommandSpec) {
    this.#random = random;
    this.#tokens = tokensOf(spec.arguments ?? []);
    this.#isSearch = spec.group === "search";
    this.#kind = NEEDS_NEW_KEY.test(spec.name)
      ? "none"
      : spec.name.startsWith("json.")
      ? "j"
      : PREFIXED.find((kind) => spec.name.startsWith(`${kind}.`)) ??
        KINDS_OF[spec.group] ?? random.pick(KINDS);
  }

  write(specs: readonly ArgumentSpec[]): string[] {
    const random = this.#random;
    let groups = specs.map((spec) => this.#argument(spec));
    const options = specs.filter((spec) => spec.optional || spec.token);
    while (options.length > 0 && random.chance(0.4)) {
      groups.push(this.#argument(random.pick(options), true));
    }
    if (random.chance(0.2)) groups = random.shuffle(groups);
    return groups.flat();
  }

  #argument(spec: ArgumentSpec, isWanted = false): string[] {
    const random = this.#random;
    if (spec.optional && !isWanted && random.chance(0.6)) return [];
    let count = spec.multiple ? random.integer(1, 3) : 1;
    if (spec.multiple && spec.type === "key") count = this.#keyCount ?? count;
    const words: string[] = [];
    for (let i = 0; i < count; i++) {
      if (spec.token !== undefined && (i === 0 || spec.multipleToken)) {
        words.push(spec.token);
      }
      words.push(...this.#value(spec));
    }
    return words;
  }

  #value({ name, type, arguments: parts = [] }: ArgumentSpec): string[] {
    const random = this.#random;
    switch (type) {
      case "pure-token":
        return [];
      case "oneof":
        return this.#argument(random.pick(parts), true);
      case "block":
        return parts.flatMap((part) => this.#argument(part));
      case "key":
        return [this.#key()];
      case "integer":
        if (name !== "numkeys") return [String(random.integer(0, 3))];
        this.#keyCount = random.integer(1, 3);
        return [String(this.#keyCount)];
      case "double":
        return [random.pick(["0.1", "1", "15"])];
      case "unix-time":
        return ["99999999999"];
      default:
        return [this.#text(name)];
    }
  }

  #key(): string {
    const random = this.#random;
    if (this.#tokens.length > 0 && random.chance(0.1)) {
      return random.pick(this.#tokens);
    }
    const prefix = random.chance(0.5) ? "ok:" : random.pick(PREFIXES);
    return prefix + (random.chance(0.8) ? this.#kind : random.pick(KINDS));
  }

  #text(name: string): string {
    const random = this.#random;
    if (name === "index" && this.#isSearch) return random.pick(PREFIXES);
    if (name === "group" && random.chance(0.7)) return "g";
    if (name === "path") return random.pick(["$", "$.a", "$.b", "."]);
    if (/^(id|last-id|start|end|min|max|stop)$/.test(name)) {
      return random.pick([">", "0", "1-1", "$", "-", "+", "[a"]);
    }
    if (/timestamp/i.test(name)) return random.pick(["0", "5", "-", "+"]);
    if (this.#kind === "j") return random.pick(["1", '"a"', "[1]"]);
    if (name === "pattern") return random.pick(["*", "no:*", "wo:*", "#"]);
    return random.chance(0.3)
      ? this.#key()
      : random.pick(["s", "l", "a", "1", "g", "c", '"a"']);
  }
}

function fill(admin: DirectClient): void {
  admin.run("FLUSHALL");
  for (const prefix of PREFIXES) {
    const hidden = prefix === "wo:" || prefix === "no:" ? SECRET : "shown";
    const commands = [
      ["SET", "s", hidden],
      ["RPUSH", "l", hidden, "s", "l", "1"],
      ["SADD", "t", hidden, "s", "a"],
      ["ZADD", "z", "1", hidden, "2", "s"],
      ["HSET", "h", "a", hidden, hidden, "s"],
      ["XADD", "x", "1-1", "a", hidden],
      ["XGROUP", "CREATE", "x", "g", "0"],
      ["XGROUP", "CREATE", "x", "streams", "0"],
      ["GEOADD", "g", "15", "15", hidden, "15.1", "15", "a"],
      ["JSON.SET", "j", "$", `{"a":"${hidden}","b":[1]}`],
      ["PFADD", "p", "a"],
      ["ARSET", "ar", "0", hidden],
      ["VADD", "v", "VALUES", "1", "1", hidden],
      ["BF.ADD", "bf", "a"],
      ["CF.ADD", "cf", "a"],
      ["CMS.INITBYDIM", "cms", "4", "2"],
      ["TOPK.RESERVE", "topk", "3"],
      ["TOPK.ADD", "topk", hidden],
      ["TDIGEST.CREATE", "tdigest"],
      ["TS.ADD", "ts", "1", "1", "LABELS", "a", hidden],
    ];
    assert.equal(
      admin.run(
        ...`FT.CREATE ${prefix} PREFIX 1 ${prefix} SCHEMA a TEXT`.split(" "),
      ),
      "+OK\r\n",
    );
    for (const command of commands) {
      const at = command[0] === "XGROUP" ? 2 : 1;
      const reply = admin.run(...command.with(at, prefix + command[at]));
      assert.doesNotMatch(reply, /^-/, command.join(" "));
    }
  }
}

Deno.test("no command reads or changes a key that its user may not", async () => {
  const server = await TestServer.start({}, undefined, "aikv");
  server.stopRecording();
  const admin = new DirectClient(server);
  const words = TOKENS.map((token) => `~${token}`);
  const user = new DirectClient(server);
  const replies = [
    admin.run(
      ...["ACL", "SETUSER", "u", "on", "nopass", "+@all"],
      ...["~ok:*", "%R~ro:*", "%W~wo:*", ...words],
    ),
    user.run("AUTH", "u", "x"),
  ];
  assert.deepEqual(replies, ["+OK\r\n", "+OK\r\n"]);
  let isWatching = false;
  let changed: string | undefined;
  server.server.changeLog.add({
    keyChanged: (_db, key) => {
      // PFCOUNT keeps what it has counted in the key.
      const mayChange = !/^(ro|no):/.test(key) || key === "ro:p";
      if (isWatching && !mayChange) changed = key;
    },
    everythingChanged: () => {},
  });
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const succeeded = new Set<string>();
  const history: string[] = [];
  for (let call = 0; call < CALLS; call++) {
    if (call % CALLS_A_ROUND === 0) {
      isWatching = false;
      fill(admin);
      history.length = 0;
    }
    isWatching = true;
    const { names, spec } = random.pick(SUBJECTS);
    const writer = new CallWriter(random, spec);
    const command = [...names, ...writer.write(spec.arguments ?? [])];
    // Within a transaction nothing waits.
    const isBlocking = spec.flags.includes("blocking");
    if (isBlocking) user.run("MULTI");
    let reply = user.run(...command);
    if (isBlocking) reply = user.run("EXEC");
    history.push(
      `${command.join(" ")} => ${reply.slice(0, 60).replaceAll("\r\n", " ")}`,
    );
    if (!reply.startsWith("-")) succeeded.add(names.join(" "));
    const told = () => `seed ${seed}:\n${history.slice(-20).join("\n")}`;
    assert.equal(changed, undefined, `changed by the last of ${told()}`);
    assert.ok(!reply.includes(SECRET), `told by the last of ${told()}`);
  }
  const never = SUBJECTS.map(({ names }) => names.join(" "))
    .filter((name) => !succeeded.has(name));
  assert.ok(never.length < 20, `never succeeded: ${never.join(", ")}`);
});

Deno.test("the core allows no call that the complete check denies", async () => {
  const server = await TestServer.start({}, undefined, "aikv");
  const { access, core, table } = server.server;
  const admin = new DirectClient(server);
  const random = new SeededRandom(testSeed());
  const rules = [
    ...[
      "~ok:*",
      "%R~ro:*",
      "%W~wo:*",
      "~?[ko]:s*",
      "%R~*",
      "~streams",
      "&ok:*",
    ],
    ...["&?", "-@write", "-@read", "-@fast", "-@all", "db=0", "db=1,40"],
  ];
  const selector = () => [
    "+@all",
    "~ok:*",
    ...random.shuffle([...rules]).slice(0, 3),
  ];
  let allowed = 0;
  for (let call = 0; call < CALLS; call++) {
    if (call % CALLS_A_ROUND === 0) {
      const other = `(${selector().join(" ")})`;
      const reply = admin.run(
        "ACL",
        "SETUSER",
        "u",
        "reset",
        ...selector(),
        other,
      );
      assert.equal(reply, "+OK\r\n");
    }
    const entry = random.pick(table.entries);
    const { spec } = entry;
    const words = entry.fullName.split("|").concat(
      new CallWriter(random, table.specs[entry.id]).write(spec.arguments ?? []),
    );
    let ptr = core.putText(words.join(""));
    core.x.frameClear();
    for (const { length } of words) {
      core.x.frameAppend(ptr, length);
      ptr += length;
    }
    const [user, db] = [access.users.get("u")!, random.pick([0, 0, 1, 31, 40])];
    if (!access.rights.allow(user, entry, db)) continue;
    allowed++;
    const told = `seed ${random.seed}: ${words.join(" ")}`;
    assert.equal(access.findDenial(user, entry, 0, db), undefined, told);
  }
  assert(allowed > CALLS / 5, `only ${allowed} calls were allowed`);
});
