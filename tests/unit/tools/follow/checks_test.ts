import { strict as assert } from "node:assert";
import { check } from "../../../../src/tools/follow/checks.ts";
import type { ServerFacts } from "../../../../src/tools/follow/facts.ts";
import { cutoverProblem } from "../../../../src/tools/follow/finding.ts";
import { parseOptions } from "../../../../src/tools/follow/options.ts";
import { Info } from "../../../../src/tools/common/server.ts";

interface Stated {
  readonly info?: readonly string[];
  readonly settings?: Readonly<Record<string, string>>;
  readonly users?: readonly string[];
  readonly refusals?: Readonly<Record<string, string>>;
  readonly disabled?: readonly string[];
  readonly sentinels?: number;
  readonly lacksEval?: boolean;
}

const REDIS = ["redis_version:7.0.15", "role:master", "run_id:old"];
const AIKV = [
  "redis_version:7.4.0",
  "aikv_version:0.1.0",
  "role:master",
  "run_id:new",
];

function factsOf(base: readonly string[], stated: Stated): ServerFacts {
  return {
    // The first of two lines with the same name would lose.
    info: new Info([...base, ...stated.info ?? []].join("\r\n")),
    settings: new Map(Object.entries(stated.settings ?? { port: "6379" })),
    users: stated.users ?? ["user default on"],
    categories: new Map([["get", ["@read"]]]),
    disabled: stated.disabled ?? [],
    refusals: new Map(Object.entries(stated.refusals ?? {})),
    sentinels: stated.sentinels ?? 0,
    lacksEval: stated.lacksEval,
  };
}

function found(
  from: Stated,
  to: Stated,
  options = "",
  [fromBase, toBase] = [REDIS, AIKV],
): string[] {
  const words = `--from 10.0.0.1 --to 10.0.0.2 ${options}`.trim().split(" ");
  return check(
    factsOf(fromBase, from),
    factsOf(toBase, to),
    parseOptions(words, () => undefined),
  ).map(({ kind, text }) => `${kind}: ${text}`);
}

function assertFound(results: readonly string[], pattern: RegExp): void {
  assert.equal(results.length, 1, results.join("\n"));
  assert.match(results[0], pattern);
}

Deno.test("servers that fit have nothing to tell", () => {
  assert.deepEqual(found({}, {}), []);
});

Deno.test("a new server with keys needs leave to lose them, unless it follows already", () => {
  const keys = { info: ["db0:keys=5,expires=0,avg_ttl=0"] };
  assertFound(found({}, keys), /^stop: .*has 5 keys.*--replace/);
  assert.deepEqual(found({}, keys, "--replace"), []);
  const follows = [
    ...keys.info,
    "role:slave",
    "master_host:10.0.0.1",
    "master_port:6379",
  ];
  assert.deepEqual(found({}, { info: follows }), []);
  const linked = [
    ...keys.info,
    "role:slave",
    "master_host:old.example",
    "master_link_status:up",
    "master_replid:abc",
  ];
  const old = { info: ["master_replid:abc"] };
  assert.deepEqual(found(old, { info: linked }), []);
  const other = { info: ["master_replid:def"] };
  assertFound(found(other, { info: linked }), /^stop: .*--replace/);
});

Deno.test("what cannot work is refused: itself, chains, too few databases", () => {
  assertFound(found({}, { info: ["run_id:old"] }), /^stop: .*same server/);
  const chained = {
    info: [
      ...["role:slave", "master_host:m", "master_port:1"],
      "master_link_status:up",
    ],
  };
  const lost = { info: [...chained.info, "master_link_status:down"] };
  assertFound(found(lost, {}), /^stop: .*replica of m:1.*may be missing data/);
  assertFound(found(chained, {}), /^note: .*replica of m:1/);
  assertFound(found(chained, {}, "--switch"), /^stop: .*Use that master/);
  assertFound(
    found(
      { info: ["db20:keys=1,expires=0,avg_ttl=0"] },
      { settings: { databases: "16" } },
    ),
    /^stop: .*database 20.*--databases 21/,
  );
  assertFound(
    found({ info: ["redis_version:5.0.7"] }, {}, "--switch"),
    /^stop: .*requires Redis 6\.2/,
  );
});

Deno.test("an address that only this machine knows is refused for the old server", () => {
  assertFound(
    found({}, {}, "--from localhost"),
    /^stop: .*localhost, a loopback address/,
  );
  assert.deepEqual(found({}, {}, "--from localhost --to 127.0.0.1"), []);
});

Deno.test("data that may not fit are a risk, by AiKv's memory or by maxmemory", () => {
  const large = { info: [`used_memory:${5 * 2 ** 30}`] };
  assert.deepEqual(
    found(large, { settings: { "storage-engine": "lsm" } }),
    [],
  );
  const holding = (gibibytes: number) => ({
    info: [`aikv_maxmemory_effective:${gibibytes * 2 ** 30}`],
  });
  assert.deepEqual(found(large, holding(6)), []);
  assertFound(
    found(large, holding(3)),
    /^risk: .*5,120\.0 MB.*--storage-engine lsm/,
  );
  assertFound(
    found(large, holding(2)),
    /only 2,048\.0 MB\. Give it more memory/,
  );
  assertFound(
    found({ info: ["used_memory:3000000"] }, { info: ["maxmemory:2000000"] }),
    /^risk: .*Raise its maxmemory/,
  );
});

Deno.test("modules whose data AiKv lacks are a risk, those that it has are not", () => {
  const modules = {
    info: ["ReJSON", "bf", "vectorset"].map((name) =>
      `module:name=${name},ver=1,api=1`
    ),
  };
  assert.deepEqual(found(modules, {}), []);
  const info = [...modules.info, "module:name=graph,ver=1,api=1"];
  assertFound(found({ info }, {}), /^risk: .*lacks: graph\./);
});

Deno.test("commands that a server refuses are named with its reasons", () => {
  const refuses = (name: string) => ({ refusals: { [name]: "ERR unknown" } });
  assertFound(
    found(refuses("PSYNC"), {}),
    /^stop: .*allow PSYNC \("ERR unknown"\).*docs\/operating\/migrating-from-redis\.md/,
  );
  assertFound(
    found(refuses("CLIENT"), {}),
    /^stop: .*Instead, run without --switch/,
  );
  assertFound(found({}, refuses("REPLICAOF")), /^stop: The new server/);
});

Deno.test("Sentinels must not see the switch", () => {
  assertFound(
    found({ sentinels: 3 }, {}, "--switch"),
    /^risk: 3 Sentinels .*SENTINEL REMOVE/,
  );
  assert.deepEqual(found({ sentinels: 3 }, {}), []);
});

Deno.test("documents stay documents in a Redis with RedisJSON, and only it may get its values", () => {
  const back: [string[], string[]] = [AIKV, REDIS];
  const aikv = (format: string) => ({
    info: ["json_documents:2"],
    settings: { "json-export-format": format },
  });
  const module = { info: ["module:name=ReJSON,ver=80800"] };
  assertFound(found(aikv("aikv"), module, "", back), /^note: .*set to json-/);
  assert.deepEqual(found(aikv("redisjson"), module, "", back), []);
  assertFound(found(aikv("redisjson"), {}, "", back), /^stop: .*RedisJSON/);
  // A server that refuses CONFIG GET.
  const older = { info: ["json_documents:2"] };
  assertFound(found(older, module, "", back), /^loss: 2 JSON documents/);
});

Deno.test("on the way back, documents become strings and fields that expire need Redis 7.4", () => {
  const back: [string[], string[]] = [AIKV, REDIS];
  assert.deepEqual(found({}, {}, "", back), []);
  const documents = { info: ["json_documents:2"] };
  assertFound(found(documents, {}, "", back), /^loss: 2 JSON documents/);
  const onDisk = { info: ["lsm_file_bytes:100"] };
  assert.match(
    found(onDisk, {}, "", back).join("\n"),
    /^loss: JSON documents, if any.*\nloss: stream producers.*, if any.*$/,
  );
  const old = { info: ["redis_version:6.2.14"] };
  assertFound(found({}, old, "", back), /^stop: .*6\.2\.14 cannot read/);
  const fields = { info: ["db0:keys=9,expires=0,avg_ttl=0,subexpiry=2"] };
  const results = found(fields, {}, "", back);
  assert.match(results[0], /^stop: 2 hashes.*HPERSIST/);
  const newer = { info: ["redis_version:7.4.1"] };
  assert.deepEqual(found(fields, newer, "", back), []);
});

const WITH_FILE = ["config_file:/etc/aikv.conf"];

Deno.test("users, passwords and settings are listed without secrets", () => {
  const results = found(
    {
      settings: { requirepass: "secret", "maxmemory-policy": "allkeys-lru" },
      users: ["user default on", "user alice on #0123"],
    },
    {
      info: WITH_FILE,
      settings: { requirepass: "", "maxmemory-policy": "noeviction" },
    },
  );
  assert.deepEqual(results, [
    "differs: The new server has no password. Give it one with requirepass.",
    "copy: The ACL user alice",
    'copy: maxmemory-policy: "allkeys-lru" on the old server, "noeviction" on the new one',
  ]);
});

Deno.test("a setting is copied only over a default, and never if it belongs to the machine or protects it", () => {
  for (
    const [name, old, fresh, expected] of [
      ["timeout", "60", "0", ["copy"]],
      ["timeout", "60", "30", ["differs"]],
      ["timeout", "0", "30", ["differs"]],
      ["notify-keyspace-events", "xE", "lK", ["copy"]],
      ["maxmemory", "1000", "0", ["differs"]],
      ["port", "7000", "6379", []],
      ["acl-pubsub-default", "allchannels", "resetchannels", []],
    ] as const
  ) {
    const results = found(
      { settings: { [name]: old } },
      { info: WITH_FILE, settings: { [name]: fresh } },
    );
    assert.deepEqual(results.map((one) => one.split(":")[0]), expected, name);
  }
});

Deno.test("a user without a password is not copied to a server that has one", () => {
  const from = { users: ["user default on nopass", "user open on nopass"] };
  const [user, open] = found(from, {
    info: WITH_FILE,
    users: ["user default on #a"],
  });
  assert.match(user, /^differs: .*default keeps its own password/);
  assert.match(open, /^differs: .*open has no password.*Create it there/);
});

Deno.test("a rollback does not revive a user or a password", () => {
  const users = ["user default on", "user app on #b"];
  const back = (...stale: string[]) =>
    found({ users }, { users: [users[0], ...stale] }, "", [AIKV, REDIS]);
  assertFound(back(users[1], "user gone on #c"), /gone\. Remove them/);
  assertFound(back("user app on #a #b"), /in its passwords.*ACL DELUSER/);
});

Deno.test("disabled commands, cached scripts and settings that Redis lacks are reported", () => {
  const disabled = { disabled: ["FLUSHALL"] };
  assert(preventsCutover(disabled, {}));
  assert.deepEqual(found(disabled, disabled), []);
  const scripts = { info: ["number_of_cached_scripts:2"] };
  assertFound(found(scripts, {}), /^note: .*NOSCRIPT/);
  const settings = { "maxmemory-db-policy": "1 allkeys-lru" };
  assertFound(found({ settings }, {}, "", [AIKV, REDIS]), /unknown to the new/);
});

const REDIS_8 = ["redis_version:8.8.0", "module:name=vectorset,ver=1"];
const VALKEY_9 = [
  ...["redis_version:7.2.4", "valkey_version:9.1.0"],
  "module:name=lua,ver=1",
];

Deno.test("Redis 8.8 and Valkey 9.1 need no waiver, and later versions do", () => {
  for (const info of [REDIS_8, VALKEY_9]) {
    assert.deepEqual(found({ info }, {}), []);
  }
  for (const version of ["redis_version:8.10.0", "valkey_version:9.2.0"]) {
    assertFound(found({ info: [version] }, {}), /^risk: .* is newer than/);
  }
});

Deno.test("the way back names the data that the other server has no place for", () => {
  const back = (from: string, info: readonly string[]) =>
    found({ info: [from] }, { info }, "", [AIKV, REDIS]);
  const fields = "db0:keys=9,expires=0,avg_ttl=0,subexpiry=2";
  assert.deepEqual(back(fields, VALKEY_9), []);
  assertFound(
    back(fields, [VALKEY_9[0], "valkey_version:8.1.0"]),
    /^stop: .*2 hashes/,
  );
  for (
    const [line, pattern] of [
      ["arrays:2", /^stop: .*2 arrays/],
      ["vector_sets:1", /^stop: .*1 vector set/],
      ["stream_idmp_or_nack_used:1", /^loss: stream producers/],
    ] as const
  ) {
    assertFound(back(line, VALKEY_9), pattern);
    assert.deepEqual(back(line, REDIS_8), []);
  }
  assertFound(back("set_members_expire:1", REDIS_8), /^stop: .*SPERSIST/);
  assertFound(back("blessed_keys:3", REDIS_8), /^loss: 3 BLESS flags/);
});

Deno.test("settings that keep producers from a Redis 8.8 are named", () => {
  const info = REDIS_8;
  assertFound(found({ info, lacksEval: true }, {}), /^risk: .*has no EVAL/);
  assertFound(found({ lacksEval: true }, {}), /^note: .*has no EVAL/);
  assertFound(
    found({ info }, { lacksEval: true }),
    /^note: .*AiKv has no EVAL/,
  );
  const settings = { "repl-rdb-channel": "no" };
  assertFound(found({ info, settings }, {}), /^note: .*repl-rdb-channel no/);
});

Deno.test("defaults of Redis's modules that differ are copied or are a risk, and those of an AiKv can wait", () => {
  const from = {
    settings: { "cf-initial-size": "4096", "ts-num-threads": "3" },
  };
  const to = { settings: { "cf-initial-size": "1024", "ts-num-threads": "1" } };
  assertFound(found(to, from), /^risk: cf-initial-size: "1024" on the old/);
  assertFound(found(from, { ...to, info: WITH_FILE }), /^copy: cf-initial/);
  assertFound(
    found(to, from, "", [[...AIKV, "run_id:old"], AIKV]),
    /^differs: cf-initial-size/,
  );
});

function preventsCutover(from: Stated, to: Stated): boolean {
  const options = parseOptions(["--from", "a", "--to", "b"], () => undefined);
  const findings = check(factsOf(REDIS, from), factsOf(AIKV, to), options);
  return cutoverProblem(findings, options) !== undefined;
}

Deno.test("a setting prevents the cutover if its difference loses data or changes results", () => {
  for (
    const [name, old, fresh, expected] of [
      ["notify-keyspace-events", "xE", "", true],
      ["notify-keyspace-events", "AE", "xE", true],
      ["notify-keyspace-events", "xE", "AKE", false],
      ["maxmemory-policy", "noeviction", "allkeys-lru", true],
      ["appendonly", "yes", "no", true],
      ["appendonly", "no", "yes", false],
      ["appendfsync", "always", "everysec", true],
      ["appendfsync", "no", "everysec", false],
      ["save", "60 1", "", true],
      ["min-replicas-to-write", "1", "0", true],
      ["stream-idmp-duration", "500", "100", true],
      ["search-default-dialect", "2", "1", true],
      ["maxclients", "20000", "10000", false],
    ] as const
  ) {
    const [from, to] = [old, fresh].map((value) => ({
      settings: { [name]: value },
    }));
    assert.equal(preventsCutover(from, to), expected, `${name} ${old}`);
  }
  assert(preventsCutover({ settings: {} }, {}), "CONFIG GET is refused");
});

Deno.test("a user of the same name prevents the cutover unless it is a copy", () => {
  const app = "user app on #a ~x ~y &c (%R~z)";
  for (
    const [copy, expected] of [
      [
        "user app on sanitize-payload #b #a ~y ~x resetchannels &c (%R~z)",
        false,
      ],
      ["user app off #a ~x ~y &c (%R~z)", true],
      ["user app on #b ~x ~y &c (%R~z)", true],
      ["user app on nopass ~x ~y &c (%R~z)", true],
      ["user app on #a ~* &c (%R~z)", true],
      ["user app on #a ~x ~y &* (%R~z)", true],
      ["user app on #a ~x ~y &c (~z)", true],
    ] as const
  ) {
    assert.equal(
      preventsCutover({ users: [app] }, { users: [copy] }),
      expected,
      copy,
    );
  }
  assert(preventsCutover({ users: [] }, {}), "ACL LIST is refused");
  // The operator authenticates with the new password of `default`.
  assert(
    !preventsCutover(
      { users: ["user default on #a"] },
      { users: ["user default on #b"] },
    ),
  );
});
