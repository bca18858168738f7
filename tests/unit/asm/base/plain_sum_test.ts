/** The core's sums of plain numbers against the BigInt implementation of `long double`. */
import { strict as assert } from "node:assert";
import {
  addLongDouble,
  formatLongDoubleHuman,
  parseLongDouble,
} from "../../../../src/base/long_double.ts";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { bytes, Kernels } from "../_kernels.ts";

const kernels = new Kernels();
const operands = [kernels.alloc(128), kernels.alloc(128)];

/** The core's sum; undefined if it leaves the operands to the host. */
function plainSum(a: string, b: string): string | undefined {
  const { call } = kernels;
  kernels.view(operands[0], a.length).set(bytes(a));
  kernels.view(operands[1], b.length).set(bytes(b));
  const length = call.plainSum(operands[0], a.length, operands[1], b.length);
  return length === 0 ? undefined : kernels.text(call.plainSumPtr(), length);
}

function exactSum(a: string, b: string): string | undefined {
  const [one, other] = [parseLongDouble(a), parseLongDouble(b)];
  if (one === null || other === null) return undefined;
  return formatLongDoubleHuman(addLongDouble(one, other));
}

/** Up to so many digits, often in the long runs that make carries and ties. */
function digits(random: SeededRandom, countMax: number): string {
  const alphabet = random.pick([
    "0123456789",
    "0123456789",
    "9999999998",
    "0000000005",
  ]);
  return Array.from(
    { length: random.integer(0, countMax) },
    () => alphabet[random.integer(0, 9)],
  ).join("");
}

function numberText(random: SeededRandom): string {
  const sign = random.pick(["", "", "-", "+"]);
  const whole = digits(random, random.pick([0, 1, 5, 20]));
  if (random.chance(0.15)) return sign + whole;
  // Multiples of 2^-18 are ties when printed, and so are some sums of 64 bits.
  const fraction = random.chance(0.2)
    ? (random.integer(0, 2 ** 18 - 1) / 2 ** 18).toFixed(18).slice(2)
    : "0".repeat(random.pick([0, 0, 0, 8, 16])) + digits(random, 20);
  return `${sign}${whole}.${fraction}`;
}

Deno.test("a plain sum has the digits of the exact implementation", () => {
  const random = new SeededRandom(testSeed());
  const rounds = 30_000;
  let taken = 0;
  for (let round = 0; round < rounds; round++) {
    const [a, b] = [numberText(random), numberText(random)];
    const sum = plainSum(a, b);
    if (sum === undefined) continue;
    taken++;
    assert.equal(sum, exactSum(a, b), `seed ${random.seed}: ${a} + ${b}`);
  }
  assert.ok(taken > rounds / 2, `${taken} sums were plain`);
});

Deno.test("a counter stays plain while its rounding errors accumulate", () => {
  for (const increment of ["0.1", "-1.37", "123456789.987", "0.000001"]) {
    let counter = "0";
    for (let step = 0; step < 1000; step++) {
      const sum = exactSum(counter, increment)!;
      assert.equal(plainSum(counter, increment), sum);
      counter = sum;
    }
  }
});

Deno.test("plain sums round at the limits of their range", () => {
  for (
    const [a, b] of [
      ["-0", "-0"],
      ["-0.000000000000000001", "0"],
      ["0.999999999999999999", "0"],
      ["9223372036854775808.5", "0"],
      ["9223372036854775809.5", "0"],
      ["9223372036854775807", "9223372036854775808"],
      ["1.0000000000000000001", "-1"],
      ["0.000000000000000000000000001", "0"],
    ]
  ) assert.equal(plainSum(a, b), exactSum(a, b), `${a} + ${b}`);
});

Deno.test("other texts and larger sums are left to the host", () => {
  const long = "1234567890.1234567890";
  for (
    const text of [
      ...["", ".", "-", " 1", "1 ", "1\0", "1e3", "0x1", "inf", "nan", "1.2.3"],
      ...[`${long}x`, `${long}.`, `${long}e1`, "1".repeat(20), "0".repeat(65)],
      "9223372036854775808",
    ]
  ) {
    assert.equal(plainSum(text, "9223372036854775808"), undefined, text);
    assert.equal(plainSum("9223372036854775808", text), undefined, text);
  }
});
