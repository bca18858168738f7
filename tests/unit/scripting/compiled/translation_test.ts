/** When a script runs compiled, and how much compiled code is kept. */

import { strict as assert } from "node:assert";
import { ProgramCache } from "../../../../src/scripting/compiled/program_cache.ts";
import {
  type Compiler,
  Translation,
} from "../../../../src/scripting/compiled/translation.ts";

const CODE_LENGTH = 100_000;
/** Programs that the cache has room for. */
const ROOM = 10;

class CountingCompiler implements Compiler {
  readonly cache = new ProgramCache((ROOM + 0.5) * CODE_LENGTH);
  count = 0;

  constructor(readonly codeLength: number = CODE_LENGTH) {}

  compile() {
    this.count++;
    return { run: () => undefined, codeLength: this.codeLength };
  }

  /** Begins so many runs of a script, and returns how many of them are compiled. */
  run(script: Translation, times = 1): number {
    let compiled = 0;
    for (let i = 0; i < times; i++) {
      if (script.programFor(this, false) !== undefined) compiled++;
    }
    return compiled;
  }
}

function scripts(count: number): Translation[] {
  return Array.from({ length: count }, () => new Translation(""));
}

Deno.test("after any number of one-off scripts, new ones are compiled and few have code", () => {
  const compiler = new CountingCompiler();
  const all = scripts(1000);
  for (const script of all) assert.equal(compiler.run(script, 2), 1);
  assert.equal(all.filter((each) => compiler.run(each) === 1).length, ROOM);
});

Deno.test("a script that keeps running keeps its code among one-off scripts", () => {
  const compiler = new CountingCompiler();
  const [hot, ...others] = scripts(101);
  compiler.run(hot);
  for (const script of others) {
    assert.equal(compiler.run(hot), 1);
    compiler.run(script, 2);
  }
  assert.equal(compiler.count, 101);
});

Deno.test("scripts that do not fit together are compiled again, but rarely", () => {
  const compiler = new CountingCompiler();
  const all = scripts(2 * ROOM);
  for (let round = 0; round < 1000; round++) {
    for (const script of all) compiler.run(script);
  }
  assert.ok(compiler.count > all.length, `${compiler.count} times`);
  assert.ok(compiler.count <= 10 * all.length, `${compiler.count} times`);
});

Deno.test("a script whose code exceeds the limit is compiled once, and interpreted", () => {
  const compiler = new CountingCompiler(2 * ROOM * CODE_LENGTH);
  assert.equal(compiler.run(new Translation(""), 500), 0);
  assert.equal(compiler.count, 1);
});

/** How many of so many runs are compiled, if some of those bail out. */
function compiledRuns(count: number, bails: (run: number) => boolean): number {
  const compiler = new CountingCompiler();
  const script = new Translation("");
  compiler.run(script);
  let compiled = 0;
  for (let run = 0; run < count; run++) {
    if (compiler.run(script) === 0) continue;
    compiled++;
    if (bails(run)) script.noteBail();
  }
  return compiled;
}

Deno.test("a script that bails out now and then stays compiled", () => {
  assert.equal(compiledRuns(5000, (run) => run % 20 === 0), 5000);
});

Deno.test("a script that keeps bailing out is interpreted, and tried again later", () => {
  assert.equal(compiledRuns(1000, () => true), 6);
  assert.equal(compiledRuns(5000, () => true), 10);
  assert.equal(compiledRuns(5000, (run) => run < 50), 4000);
});

// In a process of its own, with V8's `gc`: the platform's `collectGarbage` also empties
// the compilation cache, which ordinary collections do not.
Deno.test("V8 frees the code of programs that are gone", async () => {
  const count = 100;
  const module = import.meta.resolve(
    "../../../../src/scripting/compiled/generated_code.ts",
  );
  const code = `import { newFactory } from ${JSON.stringify(module)};
    const heapBytes = () => (gc(), Deno.memoryUsage().heapUsed);
    const before = heapBytes();
    for (let i = 0; i < ${count}; i++) {
      newFactory('return () => "' + String(i).padEnd(${CODE_LENGTH}) + '";')({})();
    }
    console.log(String(heapBytes() - before));`;
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", "--no-config", "--v8-flags=--expose-gc", code],
    stderr: "inherit",
  }).output();
  assert.ok(success);
  const keptBytes = parseInt(new TextDecoder().decode(stdout));
  assert.ok(keptBytes < count * CODE_LENGTH / 4, `${keptBytes} bytes`);
});
