/** Paths were decoded lossily: a leading U+FEFF vanished, and invalid bytes became one character. */

import assert from "node:assert/strict";
import { decodeText, fromText, toBytes } from "../../src/base/byte_string.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import {
  concatBytes,
  encodeCommand,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { TestServer } from "../unit/commands/server_harness.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";
import { nodeOf } from "../unit/types/suite/_simulated.ts";

const B = "\xef\xbb\xbf";
const FFFD = "\xef\xbf\xbd";
const NOT_TEXT = /path is not valid UTF-8/;

/** The reply or error, as a string. */
const ask = (node, ...words) => String(node.send(words));

/** Runs a test on texts and on pages. */
async function onBothForms(test) {
  test(await LocalNode.start());
  await simulate(async (world) => {
    const settings = "storage-engine lsm\nlsm-paging-threshold 1";
    test(nodeOf(await world.start("a", settings)));
  });
}

Deno.test("a path keeps a leading U+FEFF and its escapes, and must be UTF-8", () =>
  onBothForms((node) => {
    node.run("JSON.SET", "j", "$", `{"${B}id":1,"id":2,"eu\\u001fwest":3}`);
    assert.equal(ask(node, "JSON.GET", "j", '$["eu\\u001fwest"]'), "[3]");
    assert.equal(ask(node, "JSON.DEL", "j", "$['eu\\u001Fwest']"), "1");
    assert.equal(ask(node, "JSON.DEL", "j", `${B}id`), "1");
    assert.equal(ask(node, "JSON.DEL", "j", `${B}$`), "0");
    for (const [name, ...rest] of [["SET", "1"], ["DEL"], ["MGET"], ["TYPE"]]) {
      for (const path of ["$.p\xe2te", "p\xe9te"]) {
        assert.match(ask(node, `JSON.${name}`, "j", path, ...rest), NOT_TEXT);
      }
    }
    assert.equal(ask(node, "JSON.GET", "j"), '{"id":2}');
    node.run("JSON.SET", "j", "$", "5");
    assert.equal(ask(node, "JSON.DEL", "j", `${B}$`), "0");
    assert.equal(ask(node, "JSON.GET", "j"), "5");
  }));

const PARTS = [
  ...[B, FFFD, "\xa0", "\xc2\xa0", "\xe2", "\xed\xa0\x80", "\0", "\x1f", "\n"],
  ...[..."$@.*[]()?!,:'\"\\ a0-", "..", "==", "=~", "&&", "\\u001f", "\\ud800"],
  ...["$.", "$..", "$[", "$[?", "[*]", "[0]", "match(", "count(", "1e999"],
];
const DOCUMENTS = [
  "5",
  '"a"',
  "null",
  "[]",
  "{}",
  '[[1],"a",true]',
  '{"a":{"a":[0]}}',
];
const COMMANDS = [
  ..."GET MGET TYPE RESP ARRLEN OBJLEN OBJKEYS STRLEN DEL CLEAR TOGGLE ARRPOP"
    .split(" ").map((name) => [name]),
  ..."SET MSET MERGE ARRINDEX ARRAPPEND STRAPPEND NUMINCRBY"
    .split(" ").map((name) => [name, undefined]),
  ...[["ARRINSERT", "0", undefined], ["ARRTRIM", "0", "0"]],
];

function randomBytes(random) {
  const part = () =>
    random.chance(0.9)
      ? random.pick(PARTS)
      : String.fromCharCode(random.integer(0, 255));
  return Array.from({ length: random.integer(0, 5) }, part).join("");
}

Deno.test("arbitrary bytes as a path or a value get a reply, and an error changes nothing", () =>
  onBothForms((node) => {
    const random = new SeededRandom(testSeed());
    for (let round = scaled(6000); round > 0; round--) {
      const document = random.pick(DOCUMENTS);
      const path = random.pick(["", "", B, "$", "."]) + randomBytes(random);
      const value = random.chance(0.8)
        ? random.pick(DOCUMENTS)
        : randomBytes(random);
      const [name, ...rest] = random.pick(COMMANDS).map((word) =>
        word ?? value
      );
      const told = JSON.stringify([random.seed, document, name, path, ...rest]);
      node.run("JSON.SET", "j", "$", document);
      const reply = node.send([`JSON.${name}`, "j", path, ...rest]);
      if (decodeText(path) === undefined) assert(reply instanceof Error, told);
      if (!(reply instanceof Error)) continue;
      assert.equal(node.run("JSON.GET", "j"), document, told);
    }
    node.check("after the commands");
  }));

Deno.test("any text is a name that only its own path finds", async () => {
  const node = await LocalNode.start();
  const random = new SeededRandom(testSeed());
  for (let round = scaled(3000); round > 0; round--) {
    const [name, other] = [0, 1].map(() => decodeText(randomBytes(random)));
    if (name === undefined || other === undefined || name === other) continue;
    const [key, otherKey] = [name, other].map((each) =>
      fromText(JSON.stringify(each))
    );
    node.run("JSON.SET", "j", "$", `{${otherKey}:1}`);
    node.run("JSON.SET", "j", `$[${key}]`, "2");
    assert.equal(node.run("JSON.GET", "j"), `{${otherKey}:1,${key}:2}`);
    assert.equal(ask(node, "JSON.DEL", "j", `$[${key}]`), "1", key);
    assert.equal(node.run("JSON.GET", "j"), `{${otherKey}:1}`);
  }
});

/** A client of a server that has replayed commands with some semantics. */
async function replayed(semantics, commands) {
  const files = new MemoryFiles();
  const log = "appendonly.aof.1.incr.aof";
  files.makeDirectory("appendonlydir");
  files.put(
    "appendonlydir/appendonly.aof.manifest",
    toBytes(`file ${log} seq 1 type i\n`),
  );
  files.put(
    `appendonlydir/${log}`,
    concatBytes([
      toBytes(semantics ? `#AIKV:0.6.0:${semantics}\r\n` : ""),
      ...commands.map((words) => encodeCommand(words.map(toBytes))),
    ]),
  );
  const server = await TestServer.start({ save: "", appendonly: "yes" }, files);
  const isLoaded = await server.server.get(Storage).appendOnly.loadAtStart();
  assert(isLoaded, server.log.join("\n"));
  assert.doesNotMatch(server.log.join("\n"), /CRITICAL/);
  return server.connect();
}

Deno.test("logs replay paths as their writer ran them", async () => {
  const commands = [
    ["JSON.SET", "j", "$", `{"first":0,"${B}id":1,"id":2,"l":["ab","c"]}`],
    ["JSON.DEL", "j", `${B}id`],
    ["JSON.DEL", "j", `${B}$`],
    ["JSON.SET", "j", "$.p\xe2te", "3"],
    ["JSON.SET", "j", "$.p\xe9te", "4"],
    ["JSON.DEL", "j", '$.l[?(@=~"(?x) a b" || @=~"[" || @=="c")]'],
    ["JSON.MSET", "j", "$.no.such", "1", "k", "$", "[1,2]"],
    ["JSON.ARRPOP", "k", "$", "first"],
  ];
  const earlier = `{"${B}id":1,"l":["ab"],"p${FFFD}te":4}`;
  const present = `{"first":0,"id":2,"l":[],"p${FFFD}te":4}`;
  for (const [semantics, text] of [[0, earlier], [2, earlier], [3, present]]) {
    const client = await replayed(semantics, commands);
    assert.equal(
      await client.send("JSON.GET j", "JSON.GET k"),
      `$${text.length}\r\n${text}\r\n$3\r\n[1]\r\n`,
    );
  }
});

Deno.test("a schema's paths keep their bytes, and only a stored one may be invalid", async () => {
  const create = (
    path,
  ) => ["FT.CREATE", "i", "ON", "JSON", "SCHEMA", path, "AS", "n", "NUMERIC"];
  const document = ["JSON.SET", "j", "$", `{"${B}id":1,"id":2,"p${FFFD}te":1}`];
  const found = /^\*2\r\n:1\r\n/;
  const search = "FT.SEARCH i @n==1 NOCONTENT DIALECT 2";
  const stored = await replayed(2, [create("$.p\xe2te"), document]);
  assert.match(await stored.send(search), found);
  assert.match(await stored.send("FT.ALTER i SCHEMA ADD $.id NUMERIC"), /OK/);
  const node = await LocalNode.start();
  assert.match(ask(node, ...create("$.p\xe2te")), /not valid UTF-8/);
  node.run(...create(`${B}id`));
  node.run(...document);
  assert.equal(ask(node, ...search.split(" ")), "1,j");
  assert.match(
    ask(node, "FT.ALTER", "i", "SCHEMA", "ADD", "$.\xe9", "TAG"),
    /not valid UTF-8/,
  );
  assert.match(
    ask(node, "FT.SEARCH", "i", "*", "RETURN", "1", "$.p\xe2te"),
    NOT_TEXT,
  );
});

Deno.test("a logged pattern that the engine cannot compile is not taken to match nothing", async () => {
  const deletion = (depth) => [
    ["JSON.SET", "j", "$", '["a","b"]'],
    ["JSON.DEL", "j", `$[?(@=~"${"(".repeat(depth)}a${")".repeat(depth)}")]`],
  ];
  const client = await replayed(2, deletion(250));
  assert.equal(await client.send("JSON.GET j"), '$5\r\n["b"]\r\n');
  await assert.rejects(replayed(2, deletion(251)), /nests too deeply/);
});
