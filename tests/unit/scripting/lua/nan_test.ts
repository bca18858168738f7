/** Signs of NaN, which C prints. V8 loses them where it makes one kind of array another. */

import { strict as assert } from "node:assert";
import { CompiledPrograms } from "../../../differential/_compiled_programs.ts";

const NAN = "\\255\\248" + "\\000".repeat(6);

for (
  const [program, result] of [
    ["return (cmsgpack.pack(0 / 0):byte(2))", "255"],
    ["return (struct.pack('>d', 0 / 0):byte(1))", "255"],
    ["return tostring(cjson.decode('[-nan]')[1])", '"-nan"'],
    [`return tostring(cmsgpack.unpack('\\145\\203${NAN}')[1])`, '"-nan"'],
    [
      `return tostring(cmsgpack.unpack('\\129\\161a\\203${NAN}').a)`,
      '"-nan"',
    ],
    [`return tostring((struct.unpack('>d', '${NAN}')))`, '"-nan"'],
  ]
) {
  Deno.test(`the sign of a NaN is kept: ${program}`, () => {
    const programs = new CompiledPrograms();
    // V8 changes its mind when code has run a few times.
    for (let run = 0; run < 30; run++) {
      assert.equal(programs.runBoth(program), `true ${result}`, `run ${run}`);
    }
  });
}
