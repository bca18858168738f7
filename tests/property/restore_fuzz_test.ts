/**
 * Damaged payloads of RESTORE: each is refused, or holds a value that is sound
 * and can be worked with. Nothing is read or written outside (the invariants
 * build traps), and nothing is left behind.
 */

import { strict as assert } from "node:assert";
import { test } from "../_support/long_test.ts";
import {
  type Argument,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import { ENCODING_TABLE } from "../../src/core/mod.ts";
import { KINDS, valueCommands } from "../differential/_values.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";

const ROUNDS = scaled(400, "AIKV_PROPERTY_ROUNDS");
/** AiKv's own types of RDB: documents, and sets of which members expire. */
const OWN_TYPES = [128, 129];
/** What buffers that are kept may have grown by. */
const KEPT_BYTES_MAX = 1024 * 1024;

/** What is done with a value that was taken, by its type. */
const USES: Readonly<Record<string, readonly string[]>> = {
  string: ["STRLEN k", "APPEND k x", "GETRANGE k 0 -1", "INCR k"],
  list: [
    ...["LRANGE k 0 -1", "LPUSH k a", "RPUSH k b", "LINSERT k BEFORE b c"],
    ...["LSET k 0 d", "LPOS k b", "LREM k 0 a", "LTRIM k 1 -2", "LPOP k 3"],
  ],
  set: [
    ...["SMEMBERS k", "SADD k a 1 2", "SREM k 1", "SRANDMEMBER k -5", "SPOP k"],
    ...["SCARD k", "SUNIONSTORE o k k", "SSCAN k 0", "SMOVE k o a"],
  ],
  zset: [
    ...["ZRANGE k 0 -1 WITHSCORES", "ZADD k 1 a 2 b", "ZINCRBY k 3 a"],
    ...["ZREVRANGE k 0 -1", "ZRANK k a", "ZCOUNT k -inf +inf", "ZPOPMIN k"],
    ...["ZREMRANGEBYRANK k 1 2", "ZUNIONSTORE o 2 k k", "ZREM k a"],
  ],
  hash: [
    ...["HGETALL k", "HSET k a 1 b 2", "HINCRBY k a 5", "HRANDFIELD k -5"],
    ...["HDEL k b", "HSCAN k 0", "HPEXPIRE k 100000 FIELDS 1 a", "HPTTL k a"],
  ],
  array: [
    ...["ARSCAN k 0 18446744073709551614", "ARSET k 3 a b c", "ARINSERT k a 1"],
    ...["AROP k 0 1000000 SUM", "ARGREP k - + MATCH a", "ARINFO k FULL"],
    ...["ARDEL k 0 3 5", "ARRING k 4 x y z", "ARLASTITEMS k 9", "ARLEN k"],
  ],
  vectorset: [
    ...["VRANGE k - +", "VSIM k ELE e1 WITHSCORES", "VINFO k", "VEMB k e2"],
    ...["VLINKS k e1 WITHSCORES", "VRANDMEMBER k 5", "VREM k e1", "VREM k e3"],
    ...["VADD k VALUES 2 1 2 new", "VADD k VALUES 3 1 2 3 e2", "VREM k e2"],
    ...["VSIM k VALUES 3 1 0 0 TRUTH", "VSETATTR k e4 {}", "VDIM k"],
  ],
  "ReJSON-RL": [
    ...["JSON.GET k", "JSON.SET k $.x 1", "JSON.ARRAPPEND k $..a 1"],
    ...["JSON.NUMINCRBY k $.n 1", "JSON.DEL k $.s", "JSON.CLEAR k $"],
  ],
  stream: [
    ...[
      "XRANGE k - +",
      "XREVRANGE k + -",
      "XADD k * f v",
      "XINFO STREAM k FULL",
    ],
    ...["XREADGROUP GROUP g1 c1 STREAMS k >", "XPENDING k g1", "XLEN k"],
    ...["XAUTOCLAIM k g1 c3 0 0", "XACK k g1 1000-1", "XDEL k 1000-2 1001-1"],
    ...["XGROUP DELCONSUMER k g1 c1", "XTRIM k MAXLEN 3", "XADD k * f v g w"],
    ...["XADD k IDMP 12 first * f v", "XADD k IDMP 12 third * f v"],
    ...["XREADGROUP GROUP g1 c2 CLAIM 0 STREAMS k >", "COPY k o REPLACE"],
  ],
};

const DOCUMENTS: readonly string[] = [
  '{"a":[1,2.0,{"b":null}],"n":3,"s":"text"}',
  `[${Array.from({ length: 40 }, (_, i) => `{"n":${i}}`)}]`,
  `"${"long".repeat(30)}"`,
  "12",
];

/** Commands after which something of a value expires. */
const EXPIRIES: Readonly<Record<string, Argument[]>> = {
  hash: ["HSETEX", "k", "EX", 100, "FIELDS", 1, "f", "v"],
  set: ["SADDEX", "k", "EX", 100, "MEMBERS", 1, "m"],
};
/** A value of an array: of each of its kinds in a payload. */
function element(random: SeededRandom): string {
  const text = "x".repeat(random.integer(0, 30));
  return random.pick([text, String(random.integer(-9, 9)), "3.14159265358979"]);
}

/** Commands that make an array with a cursor. */
function arrayCommands(random: SeededRandom): Argument[][] {
  const indexes = Array.from(
    { length: random.integer(1, 40) },
    () => random.pick([random.integer(0, 50), random.integer(0, 2 ** 40)]),
  );
  return [
    ["ARMSET", "k", ...indexes.flatMap((index) => [index, element(random)])],
    ["ARSEEK", "k", random.integer(0, 9)],
  ];
}

/** Commands that make a vector set, in one of its forms. */
function vectorCommands(random: SeededRandom): Argument[][] {
  const form = random.pick([["NOQUANT"], ["BIN"], ["Q8"], ["M", "5"]]);
  const reduced = random.chance(0.2) ? ["REDUCE", "2"] : [];
  const hasAttributes = random.chance(0.5);
  return Array.from({ length: random.integer(1, 40) }, (_, i) => [
    ...["VADD", "k", ...reduced, "VALUES", "3"],
    ...Array.from({ length: 3 }, () => random.integer(-99, 99)),
    ...[`e${i}`, ...form],
    ...(hasAttributes && i % 3 === 0 ? ["SETATTR", `{"n":${i}}`] : []),
  ]);
}

/** Commands that make a value of a kind, or a document. */
function commandsOf(random: SeededRandom, kind: string): Argument[][] {
  if (kind === "array") return arrayCommands(random);
  if (kind === "vectors") return vectorCommands(random);
  const kindOf = KINDS.find((each) => each === kind);
  if (kindOf === undefined) {
    return [["JSON.SET", "k", "$", random.pick(DOCUMENTS)]];
  }
  const commands = valueCommands(random, kindOf, "k").slice(-150);
  const isNewer = kind === "stream" && random.chance(0.5);
  if (isNewer) return [...commands, ...NEWER];
  const expires = kind in EXPIRIES && random.chance(0.3);
  return expires ? [...commands, EXPIRIES[kind]] : commands;
}

/** What streams have since Redis 8 takes another form. */
const NEWER = [
  "XGROUP CREATE k g1 0 MKSTREAM",
  "XADD k IDMP 12 first * f v",
  "XADD k IDMP 12 second * f v",
  "XADD k IDMP other first * f v",
  "XREADGROUP GROUP g1 c1 STREAMS k >",
  "XNACK k g1 FAIL IDS 3 1000-1 1000-2 1001-1 FORCE",
].map((command) => command.split(" "));

/** A command as RESP, one character a byte. */
function resp(command: readonly Argument[]): string {
  return `*${command.length}\r\n` + command.map((argument) => {
    const text = argument instanceof Uint8Array
      ? String.fromCharCode(...argument)
      : String(argument);
    return `$${text.length}\r\n${text}\r\n`;
  }).join("");
}

function damage(random: SeededRandom, payload: string): string {
  const bytes = Uint8Array.from(payload, (char) => char.charCodeAt(0));
  const body = bytes.length - 10;
  const at = () => random.integer(0, Math.max(0, body - 1));
  const kind = random.integer(0, 5);
  if (kind === 0 && body > 2) {
    // A piece is missing.
    const start = at();
    const end = Math.min(body, start + random.integer(1, 8));
    return String.fromCharCode(...bytes.subarray(0, start)) +
      String.fromCharCode(...bytes.subarray(end));
  }
  if (kind === 1) {
    const start = at();
    return String.fromCharCode(...bytes.subarray(0, start)) +
      String.fromCharCode(...random.bytes(random.integer(1, 8))) +
      String.fromCharCode(...bytes.subarray(start));
  }
  for (let i = random.integer(1, 4); i > 0; i--) {
    bytes[at()] = random.pick([0, 1, 0x7f, 0x80, 0xff, random.integer(0, 255)]);
  }
  // Another type for the same bytes.
  if (random.chance(0.15)) {
    bytes[0] = random.pick([random.integer(0, 28), ...OWN_TYPES]);
  }
  return String.fromCharCode(...bytes);
}

function check(server: TestServer, client: TestClient, what: string): void {
  const { x } = server.server.core;
  const entry = x.find(0, server.server.core.putText("k"), 1);
  if (entry === 0) return;
  const checks = [
    () => 0,
    () => x.listCheck(entry),
    () => x.entryEncoding(entry) === ENCODING_TABLE ? x.hashCheck(0, entry) : 0,
    () => x.zsetCheck(entry) ? 0 : 1,
    () => x.hashCheck(0, entry),
    () => 0,
    () => x.streamCheck(x.valuePtr(entry)),
    () => x.arrayCheck(x.valuePtr(entry)),
    () => x.vectorSetCheck(x.valuePtr(entry)),
  ];
  assert.equal(checks[x.entryType(entry)](), 0, what);
  assert(!client.isClosed, what);
}

for (const kind of [...KINDS, "array", "vectors", "json"]) {
  test(`damaged payloads (${kind}) are refused, or hold a sound value`, async () => {
    const seed = testSeed();
    const random = new SeededRandom(seed);
    const server = await TestServer.start({ "enable-debug-command": "yes" });
    const client = server.connect();
    const { x } = server.server.core;
    await client.send("DEBUG SET-SKIP-CHECKSUM-VALIDATION 1");
    let payload = "";
    let taken = 0;
    let usedBefore = 0;
    for (let round = 0; round < ROUNDS; round++) {
      if (round % 20 === 0) {
        const commands = commandsOf(random.fork(), kind);
        await client.sendRaw(commands.map(resp).join(""));
        const reply = await client.sendRaw(resp(["DUMP", "k"]));
        payload = reply.slice(reply.indexOf("\r\n") + 2, -2);
        await client.send("DEL k");
      }
      if (round === 40) usedBefore = x.memoryUsed();
      const what = `seed ${seed}, round ${round}`;
      const bytes = Uint8Array.from(
        damage(random, payload),
        (char) => char.charCodeAt(0),
      );
      const reply = await client.sendRaw(resp(["RESTORE", "k", 0, bytes]));
      if (reply === "+OK\r\n") {
        taken++;
        check(server, client, what);
        const type = (await client.send("TYPE k")).slice(1).trim();
        await client.send("DUMP k", "DEBUG DIGEST-VALUE k", "COPY k c");
        for (const use of USES[type]) await client.send(use);
        check(server, client, `${what}, afterwards`);
        await client.send("DUMP k", "MEMORY USAGE k", "DEL k c o");
      } else assert.match(reply, /^-ERR (Bad data format|DUMP payload)/, what);
      server.server.keyspace.freeAllRetired(0);
    }
    assert(taken > 0 && taken < ROUNDS, `${taken} of ${ROUNDS} were taken`);
    assert.equal(x.databasesCheck(), 0);
    assert.equal(x.valuesCheck(), 0);
    assert(x.memoryUsed() - usedBefore < KEPT_BYTES_MAX, `seed ${seed}`);
  });
}
