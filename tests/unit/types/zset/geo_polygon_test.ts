/** GEOSEARCH BYPOLYGON: what Valkey 9.1 replies. */

import assert from "node:assert/strict";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { checkFacts } from "../../commands/reply_facts.ts";
import { TestServer } from "../../commands/server_harness.ts";

checkFacts(
  "a polygon is searched as in Valkey 9",
  [
    [
      "GEOADD Sicily 12.7582 38.1157 edge1 17.2415 38.2523 edge2 13.361389 38.115556 Palermo 15.087269 37.502669 Catania",
      ":4",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39",
      "*3 edge1 Palermo Catania",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 WITHDIST WITHCOORD ASC",
      "*3 *3 Palermo 56987.4933 *2 13.36138933897018433 38.11555639549629859 *3 edge1 109294.9355 *2 12.758198082447052 38.11570087460238199 *3 Catania 111411.0839 *2 15.08726745843887329 37.50266842333162032",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 WITHDIST DESC COUNT 1",
      "*1 *2 Catania 111411.0839",
    ],
    [
      "GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 4 12 37 16 37 16 39 12 39 WITHDIST",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily FROMMEMBER Catania BYPOLYGON 4 12 37 16 37 16 39 12 39 WITHDIST",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 FROMLONLAT 13 38 WITHDIST",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 2 12 37 16 37 WITHDIST",
      "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 0 12 37 16 37",
      "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON -1 12 37 16 37",
      "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON x 12 37 16 37",
      "-ERR invalid number of vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 2147483648 12 37 16 37 16 39",
      "-ERR invalid number of vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37",
      "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16",
      "-ERR GEOSEARCH BYPOLYGON must have at least 3 vertices",
    ],
    ["GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 12", "-ERR syntax error"],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 x 16 39",
      "-ERR value is not a valid float",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 160 370 16 39",
      "-ERR invalid longitude,latitude pair 160.000000,370.000000",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 BYRADIUS 1 km",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYRADIUS 1 km BYPOLYGON 3 12 37 16 37 16 39",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYBOX 1 1 km BYPOLYGON 3 12 37 16 37 16 39",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 BYPOLYGON 3 12 37 16 37 16 39",
      "*1 Catania",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 BYBOX 1 1 km",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 FROMLONLAT 13 38 BYRADIUS 1 km",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily ASC DESC WITHDIST ASC DESC WITHDIST",
      "-ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for GEOSEARCH",
    ],
    [
      "GEOSEARCH Sicily FROMLONLAT 13 38 ASC",
      "-ERR wrong number of arguments for 'geosearch' command",
    ],
    ["GEOSEARCH none BYPOLYGON 3 12 37 16 37 16 39", "*0"],
    [
      "GEOSEARCH none BYPOLYGON 3 12 37 16 37 16 x",
      "-ERR value is not a valid float",
    ],
    ["GEOSEARCHSTORE d Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39", ":3"],
    [
      "ZRANGE d 0 -1 WITHSCORES",
      "*6 edge1 3479066142138337 Palermo 3479099956230698 Catania 3479447370796909",
    ],
    [
      "GEOSEARCHSTORE d Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 STOREDIST",
      ":3",
    ],
    [
      "ZRANGE d 0 -1 WITHSCORES",
      "*6 Palermo 5.698749327453747e+4 edge1 1.0929493554687449e+5 Catania 1.1141108391561451e+5",
    ],
    [
      "GEOSEARCHSTORE d Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 WITHDIST",
      "-ERR GEOSEARCHSTORE is not compatible with WITHDIST, WITHHASH and WITHCOORD options",
    ],
    ["GEOSEARCHSTORE d Sicily BYPOLYGON 4 12 3 16 3 16 4 12 4", ":0"],
    ["EXISTS d", ":0"],
    [
      "GEOSEARCH Sicily BYPOLYGON 3 12 37 16 37 16 39 ANY",
      "-ERR the ANY argument requires COUNT argument",
    ],
    [
      "GEORADIUS Sicily 1 1 1 km BYPOLYGON 3 12 37 16 37 16 39",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 5 12 37 16 37 16 39 12 39 12 37",
      "*3 edge1 Palermo Catania",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 39 16 37 12 39",
      "*3 edge1 Palermo Catania",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 4 12 37 16 37 16 39 12 39 COUNT 1 ANY",
      "*1 edge1",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 2",
      "-ERR wrong number of arguments for 'geosearch' command",
    ],
    [
      "GEOSEARCH Sicily BYPOLYGON 3",
      "-ERR wrong number of arguments for 'geosearch' command",
    ],
    ["GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 3", "-ERR syntax error"],
    ["GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 3 1", "-ERR syntax error"],
    ["GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 1 1", "-ERR syntax error"],
    ["GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 1 1 1", "-ERR syntax error"],
    [
      "GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 99999999999 1 1",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily FROMLONLAT 13 38 BYPOLYGON 99999999999999999999 1 1",
      "-ERR syntax error",
    ],
    [
      "GEOSEARCH Sicily FROMMEMBER Catania BYPOLYGON 3 12 37 16 37 16 39 WITHDIST",
      "-ERR syntax error",
    ],
  ],
  ["valkey"],
);

type Place = readonly [x: number, y: number];

/** Whether a place is inside: turning around once, the corners go round it. */
function isInside([x, y]: Place, corners: readonly Place[]): boolean {
  let turns = 0;
  corners.forEach(([toX, toY], index) => {
    const [fromX, fromY] = corners.at(index - 1)!;
    const side = (toX - fromX) * (y - fromY) - (toY - fromY) * (x - fromX);
    if (fromY <= y && toY > y && side > 0) turns++;
    if (fromY > y && toY <= y && side < 0) turns++;
  });
  // Where edges cross, corners may go round a place twice, which is outside again.
  return turns % 2 !== 0;
}

Deno.test("all that is in a polygon is found, whatever its form and size", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const client = new DirectClient(await TestServer.start());
  let found = 0;
  for (let round = 0; round < 500; round++) {
    const reach = random.pick([0.001, 0.1, 5, 80]);
    const middle = [random.integer(-90, 90), reach > 50 ? 0 : 60];
    const place = (): Place => [
      middle[0] + random.integer(-1e6, 1e6) / 1e6 * reach,
      middle[1] + random.integer(-1e6, 1e6) / 1e6 * reach,
    ];
    const names = Array.from(
      { length: random.pick([5, 300]) },
      (_, index) => `m${index}`,
    );
    client.run("DEL", "places");
    client.run(
      ...["GEOADD", "places"],
      ...names.flatMap((name) => [...place().map(String), name]),
    );
    // Places are where their scores say.
    const degrees = client.run("GEOPOS", "places", ...names).match(
      /^-?\d.*$/gm,
    )!.map(Number);
    const corners = Array.from({ length: random.integer(3, 9) }, place);
    const reply = client.run(
      ...["GEOSEARCH", "places", "BYPOLYGON", `${corners.length}`],
      ...corners.flat().map(String),
    );
    const members = reply.match(/m\d+/g) ?? [];
    const expected = names.filter((_, index) =>
      isInside([degrees[index * 2], degrees[index * 2 + 1]], corners)
    );
    assert.deepEqual(
      members.toSorted(),
      expected.toSorted(),
      `seed ${seed}, round ${round}`,
    );
    found += members.length;
  }
  assert.ok(found > 1000);
});
