/**
 * Non-interference: the replies that a user gets are the same, bit for bit, whatever the
 * keys that the user may not read contain, and whether or not they exist.
 */

import { strict as assert } from "node:assert";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const ROUNDS = scaledUp(2);
const WORDS = ["red", "reed", "read", "rest", "car", "care", "cart", "blue"];
const CREATE = "FT.CREATE i PREFIX 1 doc: SCHEMA t TEXT g TAG n NUMERIC " +
  "v VECTOR HNSW 10 TYPE INT8 DIM 40 DISTANCE_METRIC L2 M 4 EF_CONSTRUCTION 4";
/** The last selector does not allow searches, so its keys are forbidden too. */
const RULES = "+@all ~doc:a:* ~doc:?:own* %W~doc:b:* (+get ~doc:c:*)";
const OWN = ["doc:a:", "doc:b:own"];
const FORBIDDEN = ["doc:b:", "doc:c:", "doc:a", "doc:b:ow:"];
/** Small segments, and a limit that forbidden words would reach. */
const SETTINGS = 'save ""\nmaxmemory 16mb\nsearch-max-prefix-expansions 4\n';

const vectorOf = (random) =>
  Array.from({ length: 40 }, () => random.pick(["a", "m", "z"])).join("");

function writesOf(random, prefixes, words, count) {
  const word = () => random.pick(words);
  return Array.from({ length: count }, () => {
    const key = random.pick(prefixes) + random.integer(0, count / 2);
    const text = Array.from({ length: random.integer(1, 6) }, word).join(" ");
    const vector = random.chance(0.2) ? "m".repeat(40) : vectorOf(random);
    return random.pickWeighted([
      [12, [
        "HSET",
        key,
        "t",
        text,
        "g",
        word(),
        "n",
        text.length,
        "v",
        vector,
      ]],
      [2, ["HSET", key, "t", text]],
      [1, ["HSET", key, "n", word()]],
      [2, ["DEL", key]],
      [1, ["TS.ADD", `${key}:ts`, "*", 1, "LABELS", "kind", "x", word(), "y"]],
    ]).map((one) => one === "*" ? random.integer(1, 1e9) : one);
  });
}

function queriesOf(random) {
  const [one, other] = [random.pick(WORDS), random.pick(WORDS)];
  const texts = [
    ...["*", one, `${one} ${other}`, `${one}|${other}`, `-${one}`, "secret"],
    ...["re*", "*ar*", "%%rea%%", "w'?e*'", `@g:{${one}|c*}`, "@n:[5 20]"],
  ];
  const scorer = random.pick(["BM25", "TFIDF", "BM25STD.NORM", "BM25STD.TANH"]);
  const vectors = [vectorOf(random), "m".repeat(40)];
  return [
    ...texts.flatMap((text) => [
      ["FT.SEARCH", "i", text, "WITHSCORES", "EXPLAINSCORE"],
      ["FT.SEARCH", "i", text, "WITHSCORES", "SCORER", scorer, "NOCONTENT"],
      ["FT.SEARCH", "i", text, "SORTBY", "n", "DESC", "NOCONTENT"],
      ["FT.AGGREGATE", "i", text, "ADDSCORES", "LIMIT", 0, 5],
      ["FT.AGGREGATE", "i", text, "GROUPBY", 1, "@g", "REDUCE", "COUNT", 0],
    ]).map((command) => [...command, "DIALECT", 2]),
    ...vectors.flatMap((vector) =>
      [
        "*=>[KNN 3 @v $v]",
        `(${one})=>[KNN 3 @v $v HYBRID_POLICY BATCHES]`,
        "@v:[VECTOR_RANGE 5000 $v]",
      ].map((text) => [
        ...["FT.SEARCH", "i", text, "WITHSCORES"],
        ...["PARAMS", 2, "v", vector, "DIALECT", 2],
      ])
    ),
    ["FT.HYBRID", "i", "SEARCH", one, "VSIM", "@v", vectors[0]],
    ["FT.PROFILE", "i", "SEARCH", "QUERY", "re*"],
    ["FT.SPELLCHECK", "i", "secret secrat rex", "DISTANCE", 2],
    ["FT.INFO", "i"],
    ["FT.TAGVALS", "i", "g"],
    ["TS.QUERYINDEX", "kind=x"],
    ["TS.QUERYLABELS", "LABELS"],
    ["TS.MGET", "FILTER", "secret=y"],
    ["TS.MRANGE", "-", "+", "FILTER", "kind=x"],
  ];
}

/** A reply as text, without the figures that measure time. */
function textOf(reply): string {
  if (reply instanceof Error) return reply.message;
  if (!Array.isArray(reply)) return String(reply);
  const isTime = (name) => /time$/i.test(String(name));
  const kept = reply.filter((_, at) => at === 0 || !isTime(reply[at - 1]));
  return `[${kept.map(textOf).join(" ")}]`;
}

function pipelined(client, commands) {
  for (const command of commands) client.post(...command);
  return client.takeReplies(commands.length);
}

/** The user's commands with their replies, beside so many forbidden writes per round. */
function transcriptOf(start, forbiddenCount: number): Promise<string[]> {
  return simulate(async (world) => {
    const nodes = await start(world);
    const [admin, user] = [await nodes[0].connect(), await nodes[0].connect()];
    const [own, others] = [0, 1].map((n) => new SeededRandom(testSeed() + n));
    const [rules, selector] = RULES.split(/ (?=\()/);
    for (const node of nodes) {
      await node.call(
        "ACL",
        "SETUSER",
        "u",
        "on",
        "nopass",
        ...rules.split(" "),
        selector,
      );
    }
    await admin.call(...CREATE.split(" "));
    await user.call("AUTH", "u", "x");
    const lines: string[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const words = [
        ...WORDS.slice(0, 3),
        "secret",
        "rea",
        "reb",
        "rec",
        "bar",
      ];
      const forbidden = writesOf(others, FORBIDDEN, words, forbiddenCount);
      const writes = writesOf(own, OWN, WORDS, 60).flatMap((write) => [
        write,
        ...forbidden.splice(0, forbiddenCount / 60),
      ]);
      await pipelined(admin, writes);
      // Every other round sees the segments after their merges.
      if (round % 2 === 1) await world.time.runUntil(() => false, 5000);
      for (const query of queriesOf(own)) {
        const [reply] = await pipelined(user, [query]);
        lines.push(`${query.join(" ")}: ${textOf(reply)}`);
      }
      let [page, id] = await user.call(
        ..."FT.AGGREGATE i re* ADDSCORES WITHCURSOR COUNT 7".split(" "),
      );
      // A forbidden key changes while the cursor is open.
      if (forbiddenCount > 0) await admin.call("HSET", "doc:b:0", "t", "red");
      for (
        ;
        id !== 0;
        [page, id] = await user.call("FT.CURSOR", "READ", "i", id)
      ) {
        lines.push(`cursor: ${textOf(page)}`);
      }
    }
    return lines;
  });
}

const SETUPS = {
  "a server": async (world) => [await world.start("server", SETTINGS)],
  "the LSM engine": async (world) => [
    await world.start("server", `${SETTINGS}storage-engine lsm\n`),
  ],
  "a cluster": (world) =>
    startCluster(world, 2, `${SETTINGS}cluster-forward yes\n`),
};

for (const [name, start] of Object.entries(SETUPS)) {
  Deno.test(`no reply depends on forbidden keys with ${name}`, async () => {
    const alone = await transcriptOf(start, 0);
    const beside = await transcriptOf(start, 360);
    alone.forEach((line, at) => assert.equal(beside[at], line));
    assert.equal(beside.length, alone.length);
    const errors = alone.filter((line) => /: [A-Z_]{3,} /.test(line));
    assert.deepEqual(
      new Set(errors.map((line) => line.split(" ")[0])),
      new Set(["FT.TAGVALS"]),
    );
  });
}
