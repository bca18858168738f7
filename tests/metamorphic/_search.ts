/** Documents, definitions and queries, whose syntax the argument specs do not describe. */

import {
  componentsOf,
  randomCondition,
  randomField,
  randomVector,
} from "../property/_search_queries.ts";
import {
  type Command,
  type Draw,
  type Maker,
  times,
} from "../unit/types/suite/_fixture.ts";

/** A word in keys that the user `some-keys` may not read. */
export const SECRET = "classified";

const FIELDS = {
  title: "TEXT INDEXMISSING",
  body: "TEXT",
  tags: "TAG SEPARATOR , INDEXMISSING",
  n: "NUMERIC INDEXMISSING SORTABLE",
  place: "GEO",
  v: "VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2",
};

const words = (text: string) => text.split(" ");
const index = (r: Draw) => r.pick(["HASH", "JSON"]);
const query = (r: Draw) => r.below(4) ? randomCondition(r.random).text : "*";
const fields = (r: Draw) => times(1 + r.below(8), () => randomField(r.random));

/** An index over the keys that the fixture of hashes or of JSON writes to. */
function definition(on: string): string[] {
  const schema = Object.entries(FIELDS).map(([name, type]) =>
    `${on === "JSON" ? "$." : ""}${name} AS ${name} ${type}`
  ).join(" ");
  return words(`${on} ON ${on} PREFIX 1 ${on.toLowerCase()}: SCHEMA ${schema}`);
}

const writeHash: Maker = (r) => ["HSET", r.key("hash"), ...fields(r).flat()];

const writeJson: Maker = (r) => {
  const { n, v, ...rest } = Object.fromEntries(fields(r));
  const document = { ...rest, n: n && Number(n), v: v && componentsOf(v) };
  return ["JSON.SET", r.key("json"), "$", JSON.stringify(document)];
};

export function populateSearch(r: Draw): Command[] {
  return [
    ...times(4, () => [writeHash(r), writeJson(r)]).flat(),
    ["HSET", "hash:hidden", "title", `cat ${SECRET}`, "tags", SECRET],
    ...["HASH", "JSON"].map((on) => ["FT.CREATE", ...definition(on)]),
  ];
}

const FREQUENT: readonly Maker[] = [
  writeHash,
  writeJson,
  (r) => ["HPEXPIRE", r.key("hash"), r.ms(), "FIELDS", "1", fields(r)[0][0]],
  (r) => [r.pick(["FT.CREATE", "FT._CREATEIFNX"]), ...definition(index(r))],
  (r) => ["FT.SEARCH", index(r), query(r), "DIALECT", "2"],
  (r) => [
    ...["FT.AGGREGATE", index(r), query(r)],
    ...words("GROUPBY 1 @n REDUCE COUNT 0 AS count DIALECT 2"),
  ],
];

export const SEARCH_MAKERS: readonly Maker[] = [
  ...times(5, () => FREQUENT).flat(),
  (r) => [
    ...["FT.SEARCH", index(r), "*=>[KNN 10 @v $v AS d]"],
    ...[...words("RETURN 1 d DIALECT 2 PARAMS 2 v"), randomVector(r.random)],
  ],
  (r) => [
    ...words(`FT.HYBRID ${index(r)} SEARCH cat VSIM @v $v PARAMS 2 v`),
    randomVector(r.random),
  ],
  (r) => words(`FT.PROFILE ${index(r)} SEARCH QUERY cat`),
  (r) => [
    r.pick(["FT.ALTER", "FT._ALTERIFNX"]),
    ...words(`HASH SCHEMA ADD ${r.member()} TAG`),
  ],
];
