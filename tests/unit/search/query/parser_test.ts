/** The query language: what each dialect makes of a query, and what it refuses. */

import assert from "node:assert/strict";
import { SearchError } from "../../../../src/search/model/errors.ts";
import type {
  QueryNode,
  TermPattern,
} from "../../../../src/search/model/query.ts";
import {
  explainQuery,
  parseQuery,
  type QueryOptions,
} from "../../../../src/search/query/mod.ts";
import fc from "../../../_support/fast_check.ts";
import { schemaOf } from "../text/_schema.ts";

const OPTIONS: QueryOptions = {
  schema: schemaOf({
    t: "TEXT",
    u: { type: "TEXT", isStemmed: false, indexesEmpty: true },
    tag: { type: "TAG", indexesMissing: true },
    "c.s": { type: "TAG", isCaseSensitive: true, indexesEmpty: true },
    n: "NUMERIC",
    g: "GEO",
    v: "VECTOR",
    flat: { type: "VECTOR", algorithm: "FLAT" },
  }),
  synonyms: new Map([["kid", ["young"]]]),
  dialect: 2,
  verbatim: true,
  params: new Map(
    Object.entries({ w: "A|b", k: "3", open: "(5", v: "12345678" }),
  ),
};

function showPattern({ kind, text }: TermPattern): string {
  const shown = text.replace("\x01", "+").replace("\x02", "~");
  return kind === "exact" ? shown : `${kind}:${shown}`;
}

function show(node: QueryNode): string {
  const weight = node.weight === 1 ? "" : `^${node.weight}`;
  switch (node.kind) {
    case "term": {
      const fields = node.fields?.map(({ name }) => `@${name}`).join("") ?? "";
      return showPattern(node.pattern) + fields + weight;
    }
    case "and":
      return `and${node.slop ?? ""}${node.isInOrder ? "<" : ""}(${
        node.children.map(show).join(" ")
      })${weight}`;
    case "or":
      return `or(${node.children.map(show).join(" ")})${weight}`;
    case "not":
    case "optional":
      return `${node.kind}(${show(node.child)})`;
    case "tag":
      return `{${node.patterns.map(showPattern).join(",")}}`;
    case "range":
      return `${node.excludesMin ? "(" : "["}${node.min},${node.max}${
        node.excludesMax ? ")" : "]"
      }`;
    default:
      return node.kind;
  }
}

function assertParsed(
  cases: Record<string, string>,
  options: Partial<QueryOptions> = {},
): void {
  for (const [text, expected] of Object.entries(cases)) {
    let actual: string;
    try {
      actual = show(parseQuery(text, { ...OPTIONS, ...options }).root);
    } catch (error) {
      if (!(error instanceof SearchError)) throw error;
      actual = error.message;
    }
    assert.equal(actual, expected, text.slice(0, 80));
  }
}

Deno.test("in dialect 2 a space binds tighter than a bar, and an operator takes one word", () => {
  assertParsed({
    "x y | z w": "or(and(x y) and(z w))",
    "-x y": "and(not(x) y)",
    "~x y": "and(optional(x) y)",
    "@t:x y": "and(x@t y)",
    "@t:x|y": "or(x@t y)",
    "@u|t:(x|-y)": "or(x@t@u not(y@t@u))",
    "@t:x yy* z": "and(and(x@t prefix:yy@t) z)",
    "-@tag:{x} @n:[1 2]": "and(not({x}) [1,2])",
    "( ( * ) )": "all",
    "": "none",
  });
});

Deno.test("in dialect 1 adjacent words are one operand, and a bar binds tighter than a space", () => {
  assertParsed(
    {
      'x y | "z" w': "and(or(and(x y) z) w)",
      "-x y": "not(and(x y))",
      "@t:x y|z": "or(and(x@t y@t) z@t)",
      "@t:x the y": "and(x@t y)",
      "@t:x @u:y": "and(x@t y@u)",
      "@t:(x @u:y)": "and(x@t none)",
      "@tag:{x} @tag:{y} | @n:[(1 +inf]": "and({x} or({y} (1,Infinity]))",
      '"x y the z"': "and0<(x y z)",
      '"the x"': "SEARCH_SYNTAX Syntax error at offset 1 near the",
      "@unknown:x | @t:[1 2]": "or(none none)",
      "(*)": "SEARCH_SYNTAX Syntax error at offset 0 near ",
      "@t:(@n:[0 10])": "[0,10]",
      "$w": "SEARCH_SYNTAX Syntax error at offset 0 near w",
      "*=>[KNN 1 @v $v]": "SEARCH_SYNTAX Syntax error at offset 1 near ",
    },
    { dialect: 1 },
  );
});

Deno.test("punctuation separates words, unless it is escaped or an operator", () => {
  assertParsed({
    "X,y.z&b=c": "and(x y z b c)",
    "x\\-y\\ z b\\c": "and(x-y z b c)",
    "x-y": "and(x not(y))",
    "xx*y": "and(prefix:xx y)",
    "3.5 -2 1st -info": "and(3.5 -2 1st not(info))",
    "don't won't": "and(don t won t)",
    "\"X, the y\" 'z w'": "and(and0<(x y) and0<(z w))",
    "ten%percent": "SEARCH_SYNTAX Syntax error at offset 4 near percent",
    "x:y": "SEARCH_SYNTAX Syntax error at offset 1 near x",
    'x "y': "SEARCH_SYNTAX Syntax error at offset 2 near x",
    "(x": "SEARCH_SYNTAX Syntax error at offset 1 near x",
    "x;y]": "SEARCH_SYNTAX Syntax error at offset 1 near x",
  });
});

Deno.test("stop words vanish with their operators, except in tags and with NOSTOPWORDS", () => {
  assertParsed({
    "the x | -of": "x",
    "The": "none",
    "@tag:{of the x}": "{of the x}",
  });
  assertParsed({ "the x": "and(the x)" }, { noStopWords: true });
});

Deno.test("patterns are folded, and an affix needs two bytes", () => {
  assertParsed({
    "AB* *cd *e\\-f* w'G?\\*' %%H%%":
      "and(prefix:ab suffix:cd infix:e-f wildcard:g?\\* fuzzy:h)",
    '"x-y"* $w*': "and(prefix:x-y prefix:a|b)",
    "x*": "none",
    "%%x%": "SEARCH_SYNTAX Syntax error at offset 3 near x",
    "%%%%x%%%%": "SEARCH_SYNTAX Syntax error at offset 3 near ",
  });
});

Deno.test("a word is expanded to its synonyms and stems, in the fields that are stemmed", () => {
  assertParsed(
    {
      "running": "or(running +run run)",
      "kid=>{$weight: 2}": "or(kid ~young +kid)^2",
      "@t|u:cats": "or(cats@t@u +cat@t cat@t)",
      '@u:cats "cats" 12 $k': "and(cats@u cats 12 3)",
    },
    { verbatim: false },
  );
  assertParsed(
    { kindern: "or(kindern +kind kind)" },
    { verbatim: false, language: "German" },
  );
  assertParsed({ kid: "or(kid ~young)" }, { verbatim: false, noStems: true });
  assertParsed(
    { x: "SEARCH_PARSE_ARGS No such language" },
    { language: "klingon" },
  );
});

Deno.test("tags may be escaped, quoted, patterns or parameters", () => {
  assertParsed({
    '@tag:{ A\\}b | x  y | "c@d.e" | $w | pp* | -5 }':
      "{a}b,x y,c@d.e,a|b,prefix:pp,-5}",
    '@c\\.s:{Ab | "" | "$w"}': "{Ab,,$w}",
    "@tag:{x-y}": "SEARCH_SYNTAX Syntax error at offset 7 near x",
    '@tag:{""}':
      "SEARCH_SYNTAX Use `INDEXEMPTY` in field creation in order to index and query for empty strings",
    "@t:{x}": "SEARCH_SYNTAX Expected a TAG field at offset 0 near t",
    "x @nope:{x}": "SEARCH_SYNTAX Unknown field at offset 2 near nope",
  });
});

Deno.test("numbers are compared by ranges and operators, and points by circles", () => {
  assertParsed({
    "@n:[-inf (1e3]": "[-Infinity,1000)",
    "@n:[-$k $open]": "[-3,5)",
    "@n:[7]": "[7,7]",
    "@n>1 @n <= $k @n==-2 @n != 0":
      "and((1,Infinity] [-Infinity,3] [-2,-2] not([0,0]))",
    "@n:[$w 1]": "SEARCH_PARSE_ARGS Bad lower range: A|b",
    "@n>$w":
      "SEARCH_NUMERIC_VALUE_INVALID Invalid numeric value (A|b) for parameter `w`",
    "@n:[$x 1]": "SEARCH_PARAM_NOT_FOUND Parameter not found `x`",
    "@g:[1 -2.5 $k KM]": "geo",
    "@g:[1 2 3 yd]": "SEARCH_SYNTAX Invalid GeoFilter unit",
    "@g:[1 91 3 m]": "SEARCH_SYNTAX Invalid GeoFilter lat/lon",
    "-IsMissing(@tag) ismissing": "and(not(missing) ismissing)",
  });
});

Deno.test("attributes apply to the operand before them", () => {
  assertParsed({
    "(x y)=>{$slop: 1; $inorder: true; $weight: $k;} z": "and(and1<(x y)^3 z)",
    "x y=>{$weight:0.5}": "and(x y^0.5)",
    "x=>{$weight: -1}": "SEARCH_SYNTAX Invalid value (-1) for `weight`",
    "x=>{$epsilon: 1}": "SEARCH_OPTION_INVALID Invalid attribute epsilon",
  });
});

Deno.test("the command's options restrict fields, distances and documents", () => {
  assertParsed(
    { 'x @t:y "z w"': "and2<(x@u none and0<(z@u w@u))" },
    { inFields: ["u"], slop: 2, inOrder: true },
  );
  assertParsed(
    { x: "and([1,2) geo keys x)" },
    {
      filters: [["n", "1", "(2"]],
      geoFilters: [["g", "1", "2", "3", "m"]],
      inKeys: ["k"],
    },
  );
});

Deno.test("KNN takes its settings in brackets or as attributes, and checks them", () => {
  const knn = (text: string) => parseQuery(text, OPTIONS).knn!;
  const plain = knn("*=>[KNN $k @v $v]");
  assert.deepEqual(
    [plain.k, plain.distanceName, plain.vector.length],
    [3, "__v_score", 8],
  );
  for (
    const text of [
      "(x y)=>[knn 1 @v $v EF_RUNTIME $k HYBRID_POLICY batches AS D]",
      "@tag:{x} => [KNN 1 @v $v]=>{$ef_runtime: 3; $hybrid_policy: BATCHES; $yield_distance_as: D}",
    ]
  ) {
    const { efRuntime, hybridPolicy, distanceName } = knn(text);
    assert.deepEqual(
      [efRuntime, hybridPolicy, distanceName],
      [3, "BATCHES", "D"],
    );
  }
  const refusals = {
    "*=>[KNN 1 @v $k]":
      /blob size \(1\) does not match index's expected size \(8\)/,
    "*=>[KNN -1 @v $v]": /Syntax error at offset 8/,
    "*=>[KNN 1 @flat $v EF_RUNTIME 5]": /Invalid option/,
    "*=>[KNN 1 @v $v EF_RUNTIME 0]": /Invalid value was given/,
    "*=>[KNN 1 @v $v EPSILON 1]": /non-range query/,
    "*=>[KNN 1 @v $v BATCH_SIZE 1]": /non-hybrid query/,
    "*=>[KNN 1 @v $v AS d]=>{$yield_distance_as: e}": /specified twice/,
    "x y=>[KNN 1 @v $v]": /Syntax error at offset 5/,
    "@v:[VECTOR_RANGE -1 $v]": /negative radius/,
  };
  for (const [text, error] of Object.entries(refusals)) {
    assert.throws(() => knn(text), error, text);
  }
});

Deno.test("a query is explained in RediSearch's format", () => {
  const explain = (text: string) =>
    explainQuery(text, { ...OPTIONS, verbatim: false });
  assert.equal(
    explain('(@t:cats -"x y" @tag:{b|cc*} @n:[(1 inf])=>{$slop: 1}'),
    `INTERSECT {
  @t:UNION {
    @t:cats
    @t:+cat(expanded)
    @t:cat(expanded)
  }
  NOT{
    EXACT {
      x
      y
    }
  }
  TAG:@tag {
    b
    PREFIX{cc*}
  }
  NUMERIC {1.000000 < @n <= inf}
} => { $slop: 1; $inorder: false; }
`,
  );
  assert.equal(
    explain("@v:[VECTOR_RANGE 0.5 $v]=>{$epsilon: 0.1}=>[KNN 2 @v $v]"),
    "VECTOR {\n  VECTOR {Vectors that are within 0.5 distance radius from `$v` in vector index associated with field @v, epsilon = 0.1}\n} => {K=2 nearest vectors to `$v` in vector index associated with field @v, yields distance as `__v_score`}\n",
  );
});

Deno.test("a comparison is not found within other punctuation", () => {
  for (const operator of ["===", "!>=", ">>", "<!="]) {
    assert.throws(
      () => parseQuery(`@n${operator}1`, OPTIONS),
      /Syntax error/,
      operator,
    );
  }
});

Deno.test("queries beyond the limits are refused, and long flat ones are not", () => {
  const tooDeep =
    "SEARCH_SYNTAX Parser stack overflow. Query is nested more than 256 levels deep";
  assertParsed({
    ["(".repeat(100_000)]: tooDeep,
    ["-".repeat(100_000) + "x"]: tooDeep,
    ["x ".repeat(140_000)]:
      "SEARCH_LIMIT_OVER Query has more than 131072 tokens",
    [`"${"x ".repeat(140_000)}"`]:
      "SEARCH_LIMIT_OVER Query has more than 131072 tokens",
    ["x".repeat(2 ** 22 + 1)]:
      "SEARCH_LIMIT_OVER Query is longer than 4194304 bytes",
    ["x".repeat(1025) + "*"]:
      "SEARCH_LIMIT_OVER PREFIX query string is too long. Maximum allowed length is 1024",
  });
  assertParsed({
    ["$p ".repeat(5)]: "SEARCH_LIMIT_OVER Query is longer than 4194304 bytes",
  }, {
    params: new Map([["p", "x".repeat(2 ** 20)]]),
  });
  for (const text of ["xx* ".repeat(20_000), "x|".repeat(19_999) + "x"]) {
    const { root } = parseQuery(text, OPTIONS);
    assert.equal("children" in root && root.children.length, 20_000);
  }
  assert.equal(parseQuery("a\\-".repeat(1_398_000), OPTIONS).root.kind, "term");
});

Deno.test("any sequence of tokens and bytes is parsed or refused", async () => {
  const piece = fc.oneof(
    {
      weight: 1,
      arbitrary: fc.nat(255).map((byte) => String.fromCharCode(byte)),
    },
    {
      weight: 12,
      arbitrary: fc.constantFrom(
        ..."()[]{}|-~*%\"'\\:;$@   ",
        ...`x the cats 1 -2.5e9 inf km w' => >= != $v $w $k @t: @tag:{ @n:[ @n
            @g:[ @v ismissing(@tag) =>{$weight: =>{$slop:1} =>[KNN AS
            @v:[VECTOR_RANGE`.split(/\s+/),
      ),
    },
  );
  let parsedCount = 0;
  await fc.assert(
    fc.property(
      fc.array(fc.array(piece, { maxLength: 9 }), {
        minLength: 30,
        maxLength: 30,
      }),
      fc.constantFrom("", " "),
      fc.constantFrom(1, 2),
      (queries, space, dialect) => {
        for (const pieces of queries) {
          try {
            explainQuery(pieces.join(space), {
              ...OPTIONS,
              dialect,
              verbatim: false,
            });
            parsedCount++;
          } catch (error) {
            if (!(error instanceof SearchError)) throw error;
          }
        }
      },
    ),
  );
  assert.ok(parsedCount > 100);
});
