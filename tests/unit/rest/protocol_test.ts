/** The parser of REST requests and the decoder of replies, on generated input. */

import assert from "node:assert/strict";
import * as fc from "fast-check";
import { fromBytes, fromText } from "../../../src/base/byte_string.ts";
import {
  parseBatch,
  parseTarget,
  Refusal,
} from "../../../src/rest/requests.ts";
import { replyJson } from "../../../src/rest/responses.ts";
import { testSeed } from "../../_support/random.ts";
import { scaled } from "../../_support/scale.ts";

const check = (property) =>
  fc.assert(property, { seed: testSeed(), numRuns: scaled(1000) });
const bytesOf = (text) => new TextEncoder().encode(text);
const text = fc.string({ unit: "binary" });

Deno.test("any request is refused, or is a list of commands", async () => {
  const pieces = "/ ? & = % %2f %FF + _token pipeline multi-exec get".split(
    " ",
  );
  const targets = fc.array(fc.constantFrom(...pieces)).map((all) =>
    `/${all.join("")}`
  );
  const bodies = fc.oneof(fc.uint8Array(), fc.json().map(bytesOf));
  await check(fc.property(targets, bodies, (target, body) => {
    try {
      const { commands } = parseBatch(parseTarget(target), body);
      assert.ok(
        commands.length > 0 && commands.every(({ length }) => length > 0),
      );
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
    }
  }));
});

Deno.test("the path carries any bytes, and JSON any text", async () => {
  const escape = (bytes) => bytes.toHex().replace(/../g, "%$&");
  const words = fc.array(fc.uint8Array({ minLength: 1 }), { minLength: 2 });
  await check(
    fc.property(words, fc.array(text, { minLength: 1 }), (binary, texts) => {
      const target = parseTarget(`/${binary.map(escape).join("/")}`);
      assert.deepEqual(parseBatch(target, bytesOf("")).commands, [
        binary.map(fromBytes),
      ]);
      const { commands } = parseBatch(
        parseTarget("/"),
        bytesOf(JSON.stringify(texts)),
      );
      assert.deepEqual(commands, [texts.map(fromText)]);
    }),
  );
});

Deno.test("a reply becomes the JSON of its value", async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      text,
      fc.maxSafeInteger(),
      fc.constant(null),
      fc.array(tie("value"), { maxLength: 3 }),
    ),
  }));
  const respOf = (one) => {
    if (Array.isArray(one)) {
      return `*${one.length}\r\n${one.map(respOf).join("")}`;
    }
    if (typeof one === "string") return `$${bytesOf(one).length}\r\n${one}\r\n`;
    return one === null ? "$-1\r\n" : `:${one}\r\n`;
  };
  await check(fc.property(value, (result) => {
    assert.equal(
      [...replyJson(() => bytesOf(respOf(result)), false, true)].join(""),
      JSON.stringify({ result }),
    );
  }));
});
