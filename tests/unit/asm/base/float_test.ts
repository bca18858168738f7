import assert from "node:assert/strict";
import { Kernels, random } from "../_kernels.ts";

const kernels = new Kernels();
const { call } = kernels;
const block = kernels.alloc(65536);

const SPACE = 1;
const NAN = 2;
const RANGE = 4;

function print(value: number): string {
  return kernels.text(block, call.writeF64(block, value));
}

function parse(text: string, flags = 0): number | undefined {
  kernels.view(block, text.length).set(new TextEncoder().encode(text));
  return call.parseF64(block, text.length, flags)
    ? call.parsedF64()
    : undefined;
}

const bits = new DataView(new ArrayBuffer(8));

function fromBits(value: bigint): number {
  bits.setBigUint64(0, value);
  return bits.getFloat64(0);
}

/** Where Redis 7.4 puts the point, or the exponent, among the digits of a text. */
function layOut(text: string): string {
  const [sign, mantissa, exponent = "0"] = text.split(/^(-?)([^e]+)e?/).slice(
    1,
  );
  const [whole, fraction = ""] = mantissa.split(".");
  const digits = (whole + fraction).replace(/^0+/, "").replace(/0+$/, "");
  // The power of ten of the last digit.
  const power = Number(exponent) - fraction.length +
    (whole + fraction).length - (whole + fraction).replace(/0+$/, "").length;
  const first = power + digits.length - 1;
  if (power >= 0 && power < 8) return sign + digits + "0".repeat(power);
  if (power < 0 && (power > -7 || Math.abs(first) < 4)) {
    return first < 0
      ? `${sign}0.${"0".repeat(-first - 1)}${digits}`
      : `${sign}${digits.slice(0, first + 1)}.${digits.slice(first + 1)}`;
  }
  const tail = digits.length > 1 ? `.${digits.slice(1)}` : "";
  return `${sign}${digits[0]}${tail}e${first < 0 ? "-" : "+"}${
    Math.abs(first)
  }`;
}

const NOTABLE = [
  0,
  -0,
  1,
  -1,
  0.1,
  0.5,
  1 / 3,
  3.141,
  1e16,
  1e17,
  123456789012345680,
  1e22,
  1e23,
  9007199254740993,
  5e-324,
  2.2250738585072014e-308,
  2.225073858507201e-308,
  1.7976931348623157e308,
  0.0001,
  0.00001,
  9.5e-5,
  1e-11,
  9.999999999999999e-12,
  99999999999999990,
  1e15 + 0.5,
  4503599627370497.5,
  0.30000000000000004,
  1e100,
  Infinity,
  -Infinity,
  NaN,
  0.09999999999999999,
  9.999999999999999e22,
  9.5367431640625e-7,
  2 ** -20,
  2 ** -60,
  2 ** 70,
];

/** As Redis 7.4.1 replies to ZSCORE; the last five are not the shortest. */
const PRINTED: readonly (readonly [number, string])[] = [
  [1.1, "1.1"],
  [0.1, "0.1"],
  [-3.141, "-3.141"],
  [0.30000000000000004, "0.30000000000000004"],
  [0.000001, "0.000001"],
  [0.0000001, "1e-7"],
  [0.00012345678, "1.2345678e-4"],
  [0.000012345678, "1.2345678e-5"],
  [1234.5678901, "1234.5678901"],
  [12345.678901, "12345.678901"],
  [12345.6789012, "1.23456789012e+4"],
  [1e17, "100000000000000000"],
  [2 ** 62, "4611686018427387904"],
  [2 ** 63, "9223372036854776000"],
  [1e19, "1e+19"],
  [1.2345678901234567e23, "123456789012345670000000"],
  [5e-324, "5e-324"],
  [1.7976931348623157e308, "1.7976931348623157e+308"],
  [Infinity, "inf"],
  [-Infinity, "-inf"],
  [NaN, "nan"],
  [0, "0"],
  [-0, "-0"],
  [38188.60641904156, "3.8188606419041556e+4"],
  [3.0554e21, "3055399999999999700000"],
  [-1.2341e21, "-1234099999999999900000"],
  [7.2439e20, "724390000000000100000"],
  [9.2061e20, "920609999999999900000"],
];

Deno.test("doubles are printed as Redis 7.4 prints them", () => {
  for (const [value, text] of PRINTED) assert.equal(print(value), text);
});

Deno.test("a double's text reads back as the same, with hardly ever a digit too many", () => {
  const next = random(3);
  let longer = 0;
  const check = (value: number) => {
    const text = print(value);
    assert.ok(Object.is(Number(text), value), `${value}: ${text}`);
    if (Number.isInteger(value) && Math.abs(value) <= 2 ** 62) {
      assert.equal(text, `${BigInt(value)}`);
      return;
    }
    assert.equal(text, layOut(text));
    if (text !== layOut(`${value}`)) longer++;
  };
  for (let i = 0; i < 20_000; i++) {
    const value = fromBits(
      BigInt(next(2 ** 32)) << 32n | BigInt(next(2 ** 32)),
    );
    if (Number.isFinite(value)) check(value);
  }
  for (let i = 0; i < 100_000; i++) {
    const scale = 10 ** (next(36) - 16);
    check((next(2 ** 32) * 2 ** 21 + next(2 ** 21)) / 2 ** 53 * scale);
    check(next(100_000) / 10 ** next(8));
  }
  assert.ok(longer < 2200, `${longer} of 220,000 are not the shortest`);
});

Deno.test("short decimals are read with correct rounding", () => {
  const next = random(6);
  for (let i = 0; i < 30_000; i++) {
    let digits = "";
    for (let left = 1 + next(16); left > 0; left--) digits += next(10);
    const point = next(digits.length + 1);
    const text = `${digits.slice(0, point)}.${digits.slice(point)}`;
    assert.equal(parse(text), Number(text), text);
    assert.equal(parse(digits), Number(digits), digits);
  }
  for (const text of [".", "1..", "1.2.3", "1,5", "1/", "1:"]) {
    assert.equal(parse(text), undefined, text);
  }
});

Deno.test("a fixed number of decimals is rounded exactly", () => {
  const next = random(7);
  const values = [0, 0.5, 0.03125, 0.99999, 9.99995, 180, 5e-324, 2 ** -18];
  for (let i = 0; i < 10_000; i++) {
    values.push((next(2 ** 32) / 2 ** 31 - 1) * 10 ** (next(30) - 20));
  }
  for (const value of values) {
    for (const decimals of [1, 4, 17]) {
      const length = call.writeF64Fixed(block, value, decimals);
      assert.equal(kernels.text(block, length), value.toFixed(decimals));
    }
  }
});

Deno.test("doubles are read with correct rounding", () => {
  const next = random(4);
  const check = (text: string) => {
    const wanted = Number(text);
    const read = parse(text, RANGE);
    assert.ok(Object.is(read, wanted), `${text}: ${read}, not ${wanted}`);
  };
  for (const value of NOTABLE) {
    if (Number.isFinite(value)) check(`${Object.is(value, -0) ? "-0" : value}`);
  }
  for (let i = 0; i < 30_000; i++) {
    const value = fromBits(
      BigInt(next(2 ** 32)) << 32n | BigInt(next(2 ** 32)),
    );
    if (!Number.isFinite(value)) continue;
    check(`${value}`);
    check(value.toPrecision(17));
    check(value.toPrecision(1 + next(21)));
  }
  for (let i = 0; i < 50_000; i++) {
    let digits = "";
    for (let left = 1 + next(25); left > 0; left--) digits += next(10);
    const point = next(digits.length + 1);
    const text = `${digits.slice(0, point)}.${digits.slice(point)}`;
    check(next(2) ? text : `${text}e${next(80) - 40}`);
  }
});

Deno.test("halfway points and their neighbours round to even", () => {
  const next = random(5);
  for (let i = 0; i < 3000; i++) {
    const value = Math.abs(
      fromBits(BigInt(next(2 ** 32)) << 32n | BigInt(next(2 ** 32))),
    );
    if (!Number.isFinite(value)) continue;
    bits.setFloat64(0, value);
    const raw = bits.getBigUint64(0);
    const biased = Number(raw >> 52n);
    const mantissa = (raw & 0xfffffffffffffn) | (biased ? 1n << 52n : 0n);
    const power = (biased || 1) - 1076;
    const middle = mantissa * 2n + 1n;
    const text = power >= 0
      ? `${middle << BigInt(power)}`
      : `${middle * 5n ** BigInt(-power)}e${power}`;
    const zeros = "0".repeat(next(900));
    const [digits, tail] = text.split("e");
    const exponent = Number(tail ?? 0);
    for (
      const near of [
        `${digits}${zeros}`,
        `${digits}${zeros}1`,
        `${BigInt(digits) - 1n}9`,
      ]
    ) {
      const full = `${near}e${exponent - (near.length - digits.length)}`;
      assert.ok(Object.is(parse(full, RANGE), Number(full)), full);
    }
  }
});

Deno.test("what strtod takes is taken, and nothing else", () => {
  assert.equal(parse("inf"), Infinity);
  assert.equal(parse("-INFINITY"), -Infinity);
  assert.equal(parse("+inf"), Infinity);
  assert.equal(parse("infinit"), undefined);
  assert.equal(parse("nan"), undefined);
  assert.ok(Number.isNaN(parse("nan", NAN)));
  assert.ok(Number.isNaN(parse("NaN(a1_)", NAN)));
  assert.equal(parse("nan(", NAN), undefined);
  assert.equal(parse(" 1"), undefined);
  assert.equal(parse(" \t\n1", SPACE), 1);
  assert.equal(parse("1 ", SPACE), undefined);
  for (
    const bad of [
      "",
      "+",
      "-",
      ".",
      "e5",
      "1e",
      "1e+",
      "--1",
      "1..2",
      "0x",
      "0x.p1",
      "1\x00",
      "1,5",
    ]
  ) {
    assert.equal(parse(bad, SPACE | NAN | RANGE), undefined, bad);
  }
  assert.equal(parse("1."), 1);
  assert.equal(parse(".5"), 0.5);
  assert.equal(parse("1E+2"), 100);
  assert.equal(parse("0x10"), 16);
  assert.equal(parse("-0X1.8p3"), -12);
  assert.equal(parse("0x1p-1074"), 5e-324);
  assert.equal(parse("0x1.fffffffffffff8p0"), 2);
  assert.equal(parse("1e400"), undefined);
  assert.equal(parse("1e400", RANGE), Infinity);
  assert.equal(parse("1e-400"), undefined);
  assert.equal(parse("1e-400", RANGE), 0);
  assert.equal(parse("5e-324"), 5e-324);
  assert.equal(parse("0e99999999999999999999"), 0);
  assert.equal(parse(`0.${"0".repeat(400)}1e401`), 1);
  assert.equal(parse(`1${"0".repeat(400)}e-400`), 1);
});
