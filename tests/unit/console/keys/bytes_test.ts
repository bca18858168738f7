import { strict as assert } from "node:assert";
import fc from "../../../_support/fast_check.ts";
import {
  readEscaped,
  readShown,
  showBytes,
  showInLine,
} from "../../../../console/keys/bytes.ts";

const bytesOf = (text: string) => new TextEncoder().encode(text);

Deno.test("text is shown as it is, anything else with escapes", () => {
  const shown = (bytes: Uint8Array) => showBytes(bytes).text;
  assert.equal(shown(bytesOf("Grüße 👩‍🚀\n\\x")), "Grüße 👩‍🚀\n\\x");
  assert.equal(shown(new Uint8Array([0, 97, 92, 255])), "\\x00a\\\\\\xff");
  assert.equal(
    shown(bytesOf("pay\u202eexe.txt")),
    "pay\\xe2\\x80\\xaeexe.txt",
    "nothing may turn the direction of what stands beside it",
  );
});

/** The text of an HTML field after somebody has typed there. */
const typedIn = (text: string) => text.replace(/\r\n?/g, "\n");

Deno.test("any bytes that are shown in a field and read again are the same", async () => {
  await fc.assert(fc.property(
    fc.oneof(
      fc.uint8Array(),
      fc.array(fc.constantFrom("x", "4", "\\", "é", "\u202e", "\ufeff", "🔑"))
        .map((letters) => bytesOf(letters.join(""))),
      fc.array(fc.constantFrom("x", "\r\n", "\n", "\r"), { maxLength: 4 })
        .map((letters) => bytesOf(letters.join(""))),
    ),
    (bytes) => {
      const shown = showBytes(bytes);
      assert.deepEqual(
        readShown({ ...shown, text: typedIn(shown.text) }),
        new Uint8Array(bytes),
      );
    },
  ));
});

Deno.test("lines of files from Windows are shown as lines", () => {
  assert.equal(showBytes(bytesOf("a\r\nb\r\n")).text, "a\nb\n");
});

Deno.test("escapes that people type are read, others stay", () => {
  assert.deepEqual(readEscaped("\\n\\q\\x4"), bytesOf("\n\\q\\x4"));
});

Deno.test("a line is cut between characters, and has no ends of lines", () => {
  assert.equal(showInLine(bytesOf("aé\tb")), "aé⇥b");
  assert.equal(showInLine(bytesOf("aéb"), 2), "a…");
});
