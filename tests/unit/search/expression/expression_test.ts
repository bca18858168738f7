/** The expression language: its rules by example, its limits, and fuzzing. */

import assert from "node:assert/strict";
import { FUNCTIONS } from "../../../../src/search/expression/functions.ts";
import {
  compileExpression,
  type Value,
} from "../../../../src/search/expression/mod.ts";
import { numberText } from "../../../../src/search/expression/value.ts";
import { SearchError } from "../../../../src/search/model/errors.ts";
import fc from "../../../_support/fast_check.ts";
import { scaled } from "../../../_support/scale.ts";

function evaluate(text: string, row: Record<string, Value> = {}): Value {
  const { properties, evaluate } = compileExpression(text);
  return evaluate(properties.map((name) => row[name]));
}

function assertResults(
  cases: Record<string, Value>,
  row?: Record<string, Value>,
) {
  for (const [text, expected] of Object.entries(cases)) {
    assert.deepEqual(evaluate(text, row), expected, text);
  }
}

function assertErrors(cases: Record<string, RegExp>) {
  for (const [text, message] of Object.entries(cases)) {
    assert.throws(
      () => evaluate(text),
      { name: "SearchError", message },
      text.slice(0, 80),
    );
  }
}

Deno.test("operators have their usual precedence and associativity", () =>
  assertResults(
    {
      "1+2*3": 7,
      "2*3^2": 18,
      "2^3^2": 512,
      "10-3-2": 5,
      "@n-1": 4,
      "1 - -1": 2,
      "1 || 0 && 0": 1,
      "!@n == 4": 1,
      "!0 && 0": 0,
      "1 + 1 == 2": 1,
    },
    { n: 5 },
  ));

Deno.test("arithmetic converts strings, and is floating-point", () => {
  assertResults({
    "'1.5' + '2e1'": 21.5,
    "7 / 0": Infinity,
    "7.75 % 2.5": 0.25,
    "7 % 0": NaN,
    "(-1) ^ +inf": 1,
    "inf - inf": NaN,
  });
  assertErrors({
    "'a' * 2": /^SEARCH_NUMERIC_VALUE_INVALID Could not convert/,
    "'' + 4": /^SEARCH_NUMERIC_VALUE_INVALID Could not convert/,
    "NULL + 1": /^SEARCH_NUMERIC_VALUE_INVALID Could not convert/,
  });
});

Deno.test("a string is compared with a string as bytes, and with a number as a number", () => {
  assertResults({
    "'10' < '9'": 1,
    "'10' < 9": 0,
    "'' == 0": 0,
    "'x' == 0": 0,
    "'x' != 0": 1,
    "NULL == NULL": 1,
    "NULL < -inf": 1,
  });
  assertErrors({
    "'x' < 1": /^SEARCH_EXPR Error converting string 'x' to number$/,
  });
});

Deno.test("a missing property is an error unless exists guards it", () => {
  assertResults(
    {
      "exists(@gone) && @gone > 1": 0,
      "!exists(@gone) || @gone > 1": 1,
      "case(exists(@gone), @gone, 'none')": "none",
      "exists(@null)": 1,
      "@a\\-b": 3,
    },
    { null: null, "a-b": 3 },
  );
  assertErrors({ "@gone + 1": /consider using EXISTS.* for gone$/ });
});

Deno.test("string functions work on bytes", () => {
  assertResults({
    "UPPER('a\xe9z{')": "A\xe9Z{",
    "lower(1)": null,
    "strlen('a\\'b')": 3,
    "substr('redis', 1, -1)": "edi",
    "substr('redis', -2, 50)": "is",
    "substr('redis', -50, 2)": "",
    "contains('aaaa', 'aa')": 3,
    "contains('abc', '')": 4,
    "startswith('abc', 'ab')": 1,
    "split(' a, b,,c ')": ["a", "b", "c"],
    "split('-a;b-|c', ';|', '-')": ["a", "b", "c"],
    "format('%s%% of %s%s', 2.5, 'x', NULL)": "2.5% of x(null)",
    "to_str(1/3)": "0.333333333333",
    "to_number('-inf')": -Infinity,
  });
  assertErrors({
    "strlen(1)": /Expected string/,
    "substr('a', '0', 1)": /Expected number/,
    "format('%d', 1)": /^SEARCH_EXPR Unknown format specifier/,
    "format('%s')": /^SEARCH_EXPR Not enough arguments/,
    "format('%')": /^SEARCH_EXPR Bad format string/,
  });
});

Deno.test("date functions use UTC and C's conversions", () =>
  assertResults(
    {
      "timefmt(@t)": "2024-02-29T13:05:09Z",
      "timefmt(@t, '%a %-d %B %y, %l%P, day %j, week %V%%')":
        "Thu 29 February 24,  1pm, day 060, week 09%",
      "timefmt(1609459200, '%G-%V')": "2020-53",
      "timefmt(inf)": null,
      "parsetime('2024-02-29 1:05:09 pm', '%F %r')": 1709211909,
      "parsetime('29 feb 24', '%d %b %y') == day(@t)": 1,
      "parsetime('13', '%m')": null,
      "timefmt(month(@t))": "2024-02-01T00:00:00Z",
      "@t - hour(@t)": 309,
      "@t - minute(@t)": 9,
      "format('%s %s %s', year(@t), monthofyear(@t), dayofmonth(@t))":
        "2024 1 29",
      "format('%s %s', dayofweek(@t), dayofyear(@t))": "4 59",
      "year(-1)": null,
    },
    { t: 1709211909 },
  ));

Deno.test("geodistance takes each point as a string or as two numbers", () =>
  assertResults({
    "geodistance('0,0', '1,0')": 111226.3,
    "geodistance(0, 0, '0 1')": 111226.3,
    "geodistance(0, 0, 1)": NaN,
  }));

Deno.test("numbers are shown as integers, or with twelve digits", () =>
  assert.deepEqual(
    [-0, 2 ** 60, 1e19, 1e-5, 0.1 + 0.2, -Infinity, NaN].map(numberText),
    ["0", "1152921504606846976", "1e+19", "1e-05", "0.3", "-inf", "nan"],
  ));

Deno.test("a syntax error names the offset", () =>
  assertErrors({
    "1 + * 2": /^SEARCH_EXPR Syntax error at offset 4 near '\*'$/,
    "(1": /^SEARCH_EXPR Syntax error at offset 2 near ''$/,
    "1 + 'a": /^SEARCH_EXPR Syntax error at offset 4 /,
    "1 + nope(2)": /offset 4 .*Unknown function name 'nope'$/,
    "price": /offset 0 .*Unknown symbol 'price'$/,
    " abs(1, 2)": /Function 'abs' expects 1 arguments, but got 2$/,
  }));

Deno.test("nesting, length and the size of results are limited", () => {
  assert.equal(evaluate("abs(".repeat(999) + "1" + ")".repeat(999)), 1);
  assertErrors({
    ["(".repeat(100_000)]: /Nested more than 1000 deep$/,
    ["1+".repeat(2000) + "1"]: /Nested more than 1000 deep$/,
    [`format(''${",1".repeat(6000)})`]: /More than 10000 tokens$/,
  });
  const many = `format('${"%s".repeat(100)}'${", @big".repeat(100)})`;
  assert.throws(
    () => evaluate(many, { big: "x".repeat(1 << 20) }),
    /at most \d+ bytes/,
  );
});

Deno.test("contains counts as a comparison at every position does", async () => {
  const text = (maxLength: number) =>
    fc.string({ unit: fc.constantFrom("a", "b"), maxLength });
  await fc.assert(
    fc.property(text(30), text(5), (a, b) => {
      const starts = [...`${a}.`].filter((_, at) => a.startsWith(b, at));
      assert.equal(evaluate("contains(@a, @b)", { a, b }), starts.length);
    }),
    { numRuns: 1000 },
  );
});

Deno.test("any text is evaluated or refused with a SearchError", async () => {
  const { expression } = fc.letrec<{ expression: string }>((tie) => ({
    expression: fc.oneof(
      fc.constantFrom(
        ..."0 -1 1e300 -inf 0/0 NULL @list @text @gone '' '%s%Y%c' '1,2'".split(
          " ",
        ),
      ),
      fc.tuple(
        tie("expression"),
        fc.constantFrom(..."+-*/%^<", "==", "&&", "||"),
        tie("expression"),
      )
        .map((parts) => parts.join("")),
      fc.tuple(
        fc.constantFrom("!", ...FUNCTIONS.keys()),
        fc.array(tie("expression"), { minLength: 1, maxLength: 3 }),
      )
        .map(([name, args]) => `${name}(${args})`),
    ),
  }));
  const bytes = fc.uint8Array({ maxLength: 4 }).map((codes) =>
    String.fromCharCode(...codes)
  );
  await fc.assert(
    fc.property(expression, fc.nat(40), bytes, (valid, at, noise) => {
      for (
        const text of [valid, valid.slice(0, at) + noise + valid.slice(at + 1)]
      ) {
        try {
          assert.notEqual(
            evaluate(text, { list: ["a", 1], text: noise }),
            undefined,
          );
        } catch (error) {
          if (!(error instanceof SearchError)) throw error;
        }
      }
    }),
    { numRuns: scaled(3000) },
  );
});
