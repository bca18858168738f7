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
      "POINT(1e155 0)": /too large/,
      "POINT(0 -1e-170)": /too close to zero/,
      "POLYGON((0 0, 0 9, 9 0), (170 0, 170 1, 171 0))": /Hole lies outside/,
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

const box = (west, south, east, north) =>
  `POLYGON((${west} ${south}, ${west} ${north}, ${east} ${north}, ${east} ${south}))`;

function relationsOf(query, document, field = FIELDS[1]) {
  const shape = validShape(query, field);
  return RELATIONS.filter((one) => shape.isRelated(document, one)).join(" ");
}

Deno.test("shapes on a meridian touch it, whatever the rounding", () => {
  const random = new SeededRandom(2);
  for (let round = 0; round < 200; round++) {
    const size = random.pick([1e-5, 0.1, 1, 2]);
    const [x, y] = [random.integer(-180, 180), random.integer(-60, 50)];
    const [xs, ys] = [x, y].map((from) => (steps) => from + steps * size);
    const at = (west, south, east, north) =>
      box(xs(west), ys(south), xs(east), ys(north));
    const query = at(0, 0, 10, 10);
    for (
      const [document, expected, reversed = expected] of [
        [`POINT(${x} ${ys(5)})`, "INTERSECTS"],
        [`POINT(${x} ${y})`, "INTERSECTS"],
        [`POINT(${x - 1e-9} ${ys(5)})`, "DISJOINT"],
        [
          `POINT(${x + 1e-9} ${ys(5)})`,
          "WITHIN INTERSECTS",
          "CONTAINS INTERSECTS",
        ],
        [at(10, 2, 15, 5), "INTERSECTS"],
        [at(-5, 5, 0, 15), "INTERSECTS"],
        [at(5, 2, 10, 5), "WITHIN INTERSECTS", "CONTAINS INTERSECTS"],
        [query, "WITHIN CONTAINS INTERSECTS"],
      ]
    ) {
      for (const field of FIELDS) {
        const message = `${query} ${document} ${field.isSpherical}`;
        assert.equal(relationsOf(query, document, field), expected, message);
        assert.equal(relationsOf(document, query, field), reversed, message);
      }
    }
  }
});

Deno.test("a place is the same under each of its names", () => {
  const same = "WITHIN CONTAINS INTERSECTS";
  assert.equal(relationsOf("POINT(180 5)", "POINT(-180 5)"), same);
  assert.equal(relationsOf("POINT(0 90)", "POINT(70 90)"), same);
  assert.equal(
    relationsOf(box(170, 0, 180, 9), box(-180, 0, -170, 9)),
    "INTERSECTS",
  );
});

Deno.test("shapes that would take long to check or to compare are refused", () => {
  const comb = (teeth, order = (position) => position) => {
    const zigzag = Array.from(
      { length: teeth },
      (_, at) => [at % 2 * 30, at / 1000],
    );
    const corners = [...zigzag, [-1, teeth / 1000], [-1, 0]];
    return `POLYGON((${corners.map((one) => order(one).join(" "))}))`;
  };
  for (const field of FIELDS) {
    assert.throws(() => validShape(comb(14_000), field), /too complex/);
    const across = comb(10_000, (position) => position.reverse());
    assert.throws(
      () => validShape(comb(1000), field).isRelated(across, "INTERSECTS"),
      /too complex/,
    );
  }
});

Deno.test("a polygon with a hole may reach beyond the horizon of another", () => {
  const ring = (...sides) => box(...sides).slice("POLYGON(".length, -1);
  const frame = `POLYGON(${ring(50, -60, 170, 60)}, ${ring(60, 0, 160, 40)})`;
  for (
    const [query, expected, reversed = expected] of [
      ["POLYGON((30 -20, -10 -40, 90 -40))", "INTERSECTS"],
      [box(61, 5, 63, 9), "DISJOINT"],
      [box(60, 5, 63, 9), "INTERSECTS"],
      [box(30, 5, 49, 9), "DISJOINT"],
      [box(50, -9, 63, -5), "CONTAINS INTERSECTS", "WITHIN INTERSECTS"],
      ["POINT(61 5)", "DISJOINT"],
      ["POINT(51 5)", "CONTAINS INTERSECTS", "WITHIN INTERSECTS"],
    ]
  ) {
    assert.equal(relationsOf(query, frame), expected, query);
    assert.equal(relationsOf(frame, query), reversed, query);
  }
});
