/**
 * Paths that love to multiply, on documents at random: each ends within its
 * budget, with what json-p3 finds, too, or with an error of ours.
 */

import assert from "node:assert/strict";
import fc from "../_support/fast_check.ts";
import { query } from "json-p3";
import {
  compilePath,
  JsonLimitError,
  JsonPathError,
  JsonWork,
  keysTo,
} from "../../src/json/mod.ts";
import { parseJson, utf8 } from "../unit/types/json/documents/_space.ts";
import { scaledUp } from "../_support/scale.ts";

const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { maxDepth: 5, depthSize: "medium" },
    fc.constantFrom(
      0,
      1,
      2.5,
      "",
      "a",
      "aaaaaaaaaaaaaaaaaaaaaaaa!",
      true,
      null,
    ),
    fc.array(tie("plain"), { maxLength: 4 }),
    fc.dictionary(fc.constantFrom("a", "b", "__proto__x"), tie("plain"), {
      maxKeys: 3,
    }),
  ),
}));

const { path, filter } = fc.letrec<{
  path: string;
  filter: string;
  selector: string;
  segment: string;
}>((tie) => ({
  filter: fc.oneof(
    { maxDepth: 3, depthSize: "medium" },
    fc.constantFrom("@.a", "@ == 1", "@.a != @.b", "$[0] == @", "@ > 'a'"),
    tie("path").map((each) => `@${each}`),
    tie("path").map((each) => `$${each}`),
    tie("path").map((each) => `count(@${each}) > 2`),
    tie("path").map((each) => `value($${each}) == 1`),
    fc.constantFrom(
      ...["(a+)+", "(a|a)*b", "a{2,5}", ".*", "[^a]", "("].flatMap((each) => [
        // json-p3 looks for matches in what is no string, too.
        `(@ >= '' && match(@, '${each}'))`,
        `(@ >= '' && search(@, '${each}'))`,
      ]),
    ),
    fc.tuple(tie("filter"), fc.constantFrom("&&", "||"), tie("filter")).map(
      ([left, operator, right]) => `(${left} ${operator} ${right})`,
    ),
    tie("filter").map((each) => `!(${each})`),
  ),
  selector: fc.oneof(
    fc.constantFrom("0", "-1", "*", "::-1", "1:", "'a'", "'b'"),
    tie("filter").map((each) => `?${each}`),
  ),
  segment: fc.oneof(
    fc.constantFrom(".a", "..a", "..*", ".*", "[0,0]", "[*,*]"),
    fc.array(tie("selector"), { minLength: 1, maxLength: 3 }).map((each) =>
      `[${each}]`
    ),
    tie("selector").map((each) => `..[${each}]`),
  ),
  path: fc.array(tie("segment"), { maxLength: 4 }).map((each) => each.join("")),
}));

const STEPS_MAX = 20_000;

/** Places by their keys; the message if the path was refused or takes too long. */
function placesOf(text: string, document: unknown, stepsMax: number) {
  const root = parseJson(utf8(JSON.stringify(document)));
  const work = new JsonWork();
  work.begin(false, 1e9, stepsMax);
  try {
    return compilePath(text, work).find(root, work).map((node) => keysTo(node));
  } catch (error) {
    if (error instanceof JsonLimitError || error instanceof JsonPathError) {
      return error.message;
    }
    throw error;
  }
}

Deno.test("a path finds what json-p3 finds, or ends at its limit", async () => {
  let found = 0;
  await fc.assert(
    fc.property(path, plain, (each, document) => {
      const text = `$${each}`;
      const places = placesOf(text, document, STEPS_MAX);
      if (typeof places === "string") return;
      found++;
      // There, the root of a filter within a filter is not the document's.
      if (/\?[^]*\?[^]*\$/.test(text)) return;
      const nodes = query(text, document as never).nodes;
      assert.deepEqual(places, nodes.map((node) => node.location));
    }),
    { numRuns: scaledUp(3000) },
  );
  assert.ok(found > 1000, `only ${found} paths ended`);
});

Deno.test("a path that is repeated until it multiplies ends all the same", async () => {
  await fc.assert(
    fc.property(
      path,
      filter,
      plain,
      fc.nat(200),
      (each, test, value, times) => {
        const text = `$${`${each}[0,0][?${test}]`.repeat(times)}`;
        const places = placesOf(text, [[value, value], value], STEPS_MAX);
        assert.ok(typeof places === "string" || places.length <= STEPS_MAX);
      },
    ),
    { numRuns: scaledUp(500) },
  );
});
