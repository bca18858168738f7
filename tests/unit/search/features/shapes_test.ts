import { strict as assert } from "node:assert";
import { validShape } from "../../../../src/search/geometry/shape.ts";
import { SearchError } from "../../../../src/search/model/errors.ts";
import { SeededRandom } from "../../../_support/mod.ts";

const FIELDS = [{ isSpherical: false }, { isSpherical: true }];
const RELATIONS = ["WITHIN", "CONTAINS", "DISJOINT", "INTERSECTS"];

Deno.test("invalid shapes are refused with a reason", () => {
  for (
    const [text, reason] of Object.entries({
      "LINESTRING(0 0, 1 1)": /Expected POINT/,
      "POINT(1 2) and more": /Expected POINT/,
      "POINT(1 nan)": /not a pair of numbers/,
      "POLYGON((0 0, 1 1, 0 0))": /too few points/,
      "POLYGON((0 0, 4 4, 4 0, 0 4, 0 0))": /Self-intersection/,
      "POINT(0 91)": /latitude/,
      "POLYGON((0 0, 120 0, -120 0, 0 0))": /hemisphere/,
      [`POINT(${" ".repeat(300_000)}1 1)`]: /longer than/,
    })
  ) assert.throws(() => validShape(text, FIELDS[1]), reason, text.slice(0, 40));
});

Deno.test("mutated shapes are refused or compared, and shapes that meet have boxes that do", () => {
  const random = new SeededRandom(1);
  const point = () => `${random.integer(-179, 179)} ${random.integer(-80, 80)}`;
  const text = () => {
    const corners = Array.from({ length: random.integer(1, 5) }, point);
    const whole = corners.length < 3
      ? `POINT(${corners[0]})`
      : `POLYGON((${corners}))`;
    const at = random.integer(0, whole.length);
    return whole.slice(0, at) +
      random.pick(["", "", "", "", "(", ")", ",", " ", "e9", "),("]) +
      whole.slice(at);
  };
  let meetings = 0;
  for (let round = 0; round < 3000; round++) {
    const field = random.pick(FIELDS);
    const texts = [text(), text()];
    let shapes;
    try {
      shapes = texts.map((one) => validShape(one, field));
    } catch (error) {
      if (error instanceof SearchError) continue;
      throw error;
    }
    const [within, contains, disjoint, meets] = RELATIONS.map((one) =>
      shapes[0].isRelated(texts[1], one)
    );
    assert.equal(disjoint, !meets, `${texts}`);
    assert.equal(
      shapes[1].isRelated(texts[0], "INTERSECTS"),
      meets,
      `${texts}`,
    );
    assert.equal(shapes[1].isRelated(texts[0], "CONTAINS"), within, `${texts}`);
    assert.ok(meets || !within && !contains, `${texts}`);
    if (!meets) continue;
    meetings++;
    const [a, b] = shapes.map(({ bounds }) => bounds);
    for (const at of [0, 2, 4]) {
      assert.ok(a[at] <= b[at + 1] && b[at] <= a[at + 1], `${texts}`);
    }
  }
  assert.ok(meetings > 20, `${meetings}`);
});
