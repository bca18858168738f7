import assert from "node:assert/strict";
import {
  commandNames,
  formName,
  forms,
  passCommands,
  small,
} from "../../../bench/suites/commands/form.ts";
import {
  DATA_COMMANDS,
  FORMS,
  LEFT_OUT,
} from "../../../bench/suites/commands/forms.ts";

const MEASURED = new Set(FORMS.flatMap(commandNames));

Deno.test("every data command has a form in the benchmark, or a reason why not", () => {
  assert.deepEqual(
    DATA_COMMANDS.filter((name) => !MEASURED.has(name)),
    Object.keys(LEFT_OUT).sort(),
  );
});

Deno.test("no two forms have the same name", () => {
  const names = FORMS.map(formName);
  assert.deepEqual(names.filter((name, at) => names.indexOf(name) !== at), []);
});

Deno.test("a pass visits no element of a key twice", () => {
  for (const fixture of new Set(FORMS.map(({ fixture }) => fixture))) {
    const pass = passCommands({ text: "HDEL k:# f:@", fixture }).flat();
    const expected = Math.min(pass.length, fixture.keys * fixture.elements);
    assert.equal(new Set(pass).size, expected, fixture.setup[0]);
  }
});

Deno.test("a form is encoded with its key, element and position", () => {
  const [form] = forms(small(""), ["MULTI; HSET k:# f:@ %"]);
  assert.deepEqual(passCommands(form)[257], [
    "*1\r\n$5\r\nMULTI\r\n",
    "*4\r\n$4\r\nHSET\r\n$3\r\nk:1\r\n$3\r\nf:8\r\n$3\r\n257\r\n",
  ]);
});
