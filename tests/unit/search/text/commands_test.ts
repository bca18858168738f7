/** FT.EXPLAIN and FT.SPELLCHECK in a server. */

import assert from "node:assert/strict";
import { simulate } from "../../../_support/simulation/mod.ts";
import { pipeline } from "../../../property/_damaged_store.ts";
import { startCluster } from "../../cluster/node/_nodes.ts";

const CREATE = "FT.CREATE i SCHEMA t TEXT u TEXT".split(" ");
const DOCUMENTS = [
  ["{a}", "t", "name"],
  ["{b}", "t", "name"],
  ["{c}", "u", "game"],
  ["{d}", "t", "lame"],
];
const NEAR_FAME = [["0.5", "name"], ["0.25", "game"], ["0.25", "lame"]];

/** Runs commands on a server with the documents, and checks each reply. */
function assertReplies(steps: readonly [string, unknown][]): Promise<void> {
  return simulate(async (world) => {
    const node = await world.start("node", 'save ""\n');
    await pipeline(node, [
      CREATE,
      ...DOCUMENTS.map((each) => ["HSET", ...each]),
    ]);
    const replies = await pipeline(
      node,
      steps.map(([line]) => line.split(" ")),
    );
    steps.forEach(([line, expected], at) => {
      if (expected instanceof RegExp) {
        assert.match(String(replies[at]), expected, line);
      } else assert.deepEqual(replies[at], expected, line);
    });
  });
}

Deno.test("a query is explained as a string or as lines, with the options of a search", () =>
  assertReplies([
    ["FT.EXPLAIN i $w PARAMS 2 w X VERBATIM DIALECT 2", "x\n"],
    ["FT.EXPLAINCLI i -xx*", ["NOT{", "  PREFIX{xx*}", "}", ""]],
    ["FT.EXPLAIN i (", /Syntax error at offset 0/],
    ["FT.EXPLAIN none x", /none: no such index/],
  ]));

Deno.test("unknown words get the close words of the index and of dictionaries", () =>
  assertReplies([
    ["FT.SPELLCHECK i name|fame|the", [["TERM", "fame", NEAR_FAME]]],
    ["FT.SPELLCHECK i @u:fame", [["TERM", "fame", [["0.25", "game"]]]]],
    ["FT.SPELLCHECK i gnome", [["TERM", "gnome", []]]],
    ["FT.SPELLCHECK i gnome DISTANCE 2", [[
      "TERM",
      "gnome",
      NEAR_FAME.slice(0, 2),
    ]]],
    ["FT.DICTADD d gnomes fame", 2],
    ["FT.SPELLCHECK i gnome TERMS INCLUDE d", [["TERM", "gnome", [[
      "0",
      "gnomes",
    ]]]]],
    ["FT.SPELLCHECK i fame TERMS EXCLUDE d", []],
    ["FT.SPELLCHECK i x TERMS INCLUDE none", /Dict does not exist: none/],
    ["FT.SPELLCHECK i x DISTANCE 5", /bad distance given/],
    ["FT.SPELLCHECK i x FULLSCOREINFO", /Unknown argument/],
  ]));

Deno.test("no word of a deleted or forbidden key is suggested", () =>
  assertReplies([
    ["DEL {d}", 1],
    ["ACL SETUSER ann on nopass +@all ~{c} ~{d}", "OK"],
    ["AUTH ann x", "OK"],
    ["FT.SPELLCHECK i name", [["TERM", "name", [["1", "game"]]]]],
  ]));

Deno.test("a spell check covers all shards", () =>
  simulate(async (world) => {
    const nodes = await startCluster(world, 2, 'save ""\n');
    assert.equal(await nodes[0].call(...CREATE), "OK");
    // Each key is written by the node that serves it, and redirected by the other.
    for (const node of nodes) {
      await pipeline(node, DOCUMENTS.map((each) => ["HSET", ...each]));
      assert.notEqual(await node.call("DBSIZE"), 0);
    }
    await world.run(1000);
    for (const node of nodes) {
      assert.deepEqual(
        await node.call("FT.SPELLCHECK", "i", "fame name game lame"),
        [["TERM", "fame", NEAR_FAME]],
      );
    }
  }));
