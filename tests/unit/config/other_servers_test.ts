/** Lines of Redis 8 and Valkey 9: each has its effect, is reported, or is refused. */

import assert from "node:assert/strict";
import { camelCase } from "../../../src/config/option_types.ts";
import { rewriteContent } from "../../../src/config/rewrite.ts";
import { get, loadText, newConfig, set } from "./_support.ts";
import { OPTION_TABLE } from "../../../src/composition/mod.ts";

function reasonsFor(text: string): string[] {
  const { config } = newConfig();
  loadText(config, text);
  return config.ineffective().map(({ reason }) => reason);
}

Deno.test("every option without effect that a file names is reported", () => {
  assert.deepEqual(
    reasonsFor(
      "lookahead 16\nextended-redis-compatibility yes\nmptcp no\nevents-per-io-thread 2\nhz 20\nrdb-version-check relaxed\n",
    ),
    [
      "Option 'rdb-version-check' has no effect: AiKv reads the same RDB versions with either value.",
      "Option 'extended-redis-compatibility' has no effect: AiKv always identifies as Redis.",
      "Option 'events-per-io-thread' has no effect: It is obsolete.",
      "Options 'lookahead', 'mptcp' have no effect: See docs/reference/options.md for the reasons.",
    ],
  );
});

Deno.test("CONFIG SET of an option without effect is logged", () => {
  const { config, logged } = newConfig();
  assert.equal(set(config, "hz", "20"), null);
  assert.match(String(set(config, "lookahead", "0")), /between 1 and/);
  assert.deepEqual(logged, []);
  assert.equal(set(config, "lookahead", "4"), null);
  assert.match(logged.join("\n"), /^Option 'lookahead' has no effect: .*\.$/);
});

Deno.test("the modules of Redis 8 and their options are reported, and survive a rewrite", () => {
  const { config, logged } = newConfig();
  const lines = [
    ...["redisbloom", "redisearch", "rejson", "redistimeseries"].map((name) =>
      `loadmodule "/usr/local/lib/redis/modules//${name}.so"`
    ),
    ...["search-_numeric-compress no", "ts-libmr-protocol INTERNAL"],
    ...["bf-error-rate 0.01", "cf-bucket-size 2"],
  ];
  const text = `${lines.join("\n")}\n`;
  loadText(config, text);
  assert.equal(logged.filter((one) => / is not loaded: /.test(one)).length, 4);
  assert.deepEqual(config.ineffective().map(({ name }) => name), [
    "search-_numeric-compress ts-libmr-protocol",
  ]);
  assert(rewriteContent(text, config).startsWith(text));
});

Deno.test("the arguments of a loadmodule line set their options, or are reported", () => {
  const { config, logged } = newConfig();
  loadText(
    config,
    [
      "loadmodule redistimeseries.so RETENTION_POLICY 5000 OSS_GLOBAL_PASSWORD secret duplicate_policy LAST COMPACTION_POLICY max:1m:1h",
      "loadmodule redisbloom.so INITIAL_SIZE 400 ERROR_RATE 0.004 CF_MAX_EXPANSIONS 2",
      "loadmodule redisearch.so NOGC",
    ].join("\n"),
  );
  const expected = {
    "ts-retention-policy": "5000",
    "ts-duplicate-policy": "last",
    "ts-compaction-policy": "max:1m:1h",
    "bf-initial-size": "400",
    "bf-error-rate": "0.004",
    "cf-max-expansions": "2",
  };
  for (const [name, value] of Object.entries(expected)) {
    assert.equal(get(config, name), value, name);
  }
  assert.deepEqual(
    logged.map((line) => /arguments have no effect/.test(line)),
    [true, false, true],
  );
  assert.doesNotMatch(logged.join(), /secret/);
  assert.throws(
    () => loadText(config, "loadmodule redisbloom.so INITIAL_SIZE many"),
    /bf-initial-size/,
  );
});

Deno.test("settings whose absence would be unsafe are refused", () => {
  assert.throws(() => reasonsFor("import-mode yes"), /keys would expire/);
  assert.match(
    String(set(newConfig().config, "import-mode", "yes")),
    /no import mode/,
  );
  const socket = "unixsocket a.sock\nunixsocketgroup web\nunixsocketperm";
  for (const permissions of ["0", "770", "707"]) {
    assert.throws(
      () => reasonsFor(`${socket} ${permissions}`),
      /a group other than unixsocketgroup would get access/,
    );
  }
  for (const text of [`${socket} 700`, `${socket} 777`, "unixsocketgroup a"]) {
    assert.match(reasonsFor(text).join(), /'unixsocketgroup' has no effect/);
  }
});

Deno.test("the options of Redis 8.12 and Valkey 9.2 are accepted and reported", () => {
  const lines =
    `tls-groups X25519:prime256v1; bitmap-default-roaring yes; stream-stats yes
    hash-min-template-entries 4; hash-max-template-entries 64; backupdirname b
    hash-rdb-load-min-template-entries 4; hash-rdb-load-max-template-entries 64
    hash-rdb-load-template-disassembly-threshold 2; backup-sealed-ttl 60
    repl-compression 3; repl-compression lz4; repl-compression-max-latency 5
    cluster-bus-port-protected-mode no; json-legacy-rdb-depth-limit yes
    json-auto-create-deep-paths no; bgsave-default-method forkless
    forkless-policy prefer-forkless; forkless-infrastructure-enabled yes
    repl-throttling-enabled yes; cluster-replica-priority 2; maxmemory-scripts 10%
    priority-subnets 10.0.0.0/8; maxclients-reserved 8; tls-alt-cert-file a
    priority-preemptive-poll-interval-us 0; tls-alt-key-file b; tls-alt-key-file-pass c
    search.reader-threads 4; json.max-path-limit 64; bf.bloom-capacity 10`;
  for (const line of lines.split(/[;\n] +/)) {
    assert.match(
      reasonsFor(line).join(),
      new RegExp(`'${line.split(" ")[0]}' has no effect`),
    );
  }
});

Deno.test("Valkey's modules and further values are accepted and reported", () => {
  const { config, logged } = newConfig();
  for (const name of ["libsearch", "libjson", "libvalkey_bloom"]) {
    loadText(config, `loadmodule /usr/lib/valkey/${name}.so`);
    assert.match(logged.pop()!, /is not loaded: .* built in/);
  }
  for (
    const [name, given, read] of [
      ["rdbcompression", "lz4", "yes"],
      ["rdbcompression", "zstd", "yes"],
      ["cluster-replica-no-failover", "if-empty", "no"],
    ]
  ) {
    loadText(
      config,
      `${name} ${read === "yes" ? "no" : "yes"}\n${name} ${given}`,
    );
    assert.equal(get(config, name), read);
    assert(logged.pop()!.startsWith(`'${name} ${given}' is read as '${read}'`));
  }
});

Deno.test("newer settings that would lose data or protection are refused with the way out", () => {
  for (
    const line of [
      "preload-file rdb:/a.rdb",
      "tls-expected-peer-name a",
      "json-auto-create-deep-paths yes",
    ]
  ) {
    assert.throws(() => reasonsFor(line), /would .* remove the option/);
  }
  assert.throws(
    () => reasonsFor("role reader +@read"),
    /no ACL roles.*selector/,
  );
});

Deno.test("unusual values are read and written back", () => {
  for (
    const [name, given, shown] of [
      ["cluster-slot-stats-enabled", '"net CPU"', "cpu net"],
      ["cluster-slot-stats-enabled", "mem net cpu", "yes"],
      ["slot-migration-max-failover-repl-bytes", "-1", "-1"],
      ["slot-migration-max-failover-repl-bytes", "1kb", "1024"],
      ["shutdown-on-sigterm", "failover safe now", "now safe failover"],
      ["rdma-bind", "10.0.0.1 10.0.0.2", "10.0.0.1 10.0.0.2"],
      ["lua-enable-insecure-api", "yes", "yes"],
    ]
  ) {
    const [first, second] = [newConfig().config, newConfig().config];
    loadText(first, `${name} ${given}`);
    loadText(second, rewriteContent("", first));
    assert.deepEqual([get(first, name), get(second, name)], [shown, shown]);
  }
});

Deno.test("a tool that sets every option again is not stopped by Valkey's immutable ones", () => {
  const { config } = newConfig();
  assert.equal(set(config, "cluster-databases", "1"), null);
  assert.match(String(set(config, "cluster-databases", "2")), /immutable/);
});

function* sources(directory: URL): Iterable<string> {
  for (const { name, isDirectory } of Deno.readDirSync(directory)) {
    if (isDirectory) yield* sources(new URL(`${name}/`, directory));
    else if (!/^options_\w+\.ts$/.test(name)) {
      yield Deno.readTextFileSync(new URL(name, directory));
    }
  }
}

Deno.test("an option that no code reads says that it has no effect", () => {
  const words = new Set(
    [...sources(new URL("../../../src/", import.meta.url))]
      .flatMap((text) => text.match(/"[a-z-]+"|\w+/g) ?? []),
  );
  const unread = OPTION_TABLE.options.filter(({ name, noop }) =>
    noop === undefined && !words.has(camelCase(name)) && !words.has(`"${name}"`)
  );
  assert.deepEqual(unread.map(({ name }) => name), []);
});
