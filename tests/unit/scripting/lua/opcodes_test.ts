import { strict as assert } from "node:assert";
import { WORDS } from "../../../../src/scripting/lua/proto.ts";
import { execute } from "../../../../src/scripting/lua/vm.ts";

Deno.test("the interpreter's loop has operations as plain numbers, and steps by WORDS", () => {
  const text = execute.toString();
  assert.doesNotMatch(text, /case [^\d]/);
  assert.match(text, new RegExp(`pc \\+= ${WORDS}\\b`));
});
