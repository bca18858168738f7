/** Exceptions that no compiled script should throw, and those that are not its own. */

import { strict as assert } from "node:assert";
import { CompiledScripts } from "../../../../src/scripting/compiled/mod.ts";
import { ServerFailure } from "../../../../src/scripting/compiled/redis_library.ts";
import { fill, globalsOf, Table } from "../../../../src/scripting/lua/mod.ts";
import type {
  MachineParts,
  ScriptHost,
} from "../../../../src/scripting/mod.ts";

import { Interpreter } from "../../../differential/_lua_driver.ts";

function compiledScripts(log: (level: number, text: string) => void) {
  const { state } = new Interpreter();
  const environment = { log, logLevel: () => 2 };
  const parts = { environment } as unknown as MachineParts;
  const globals = new Table();
  globals.setNode("cjson", globalsOf(state).getString("cjson"));
  globals.setNode("redis", fill(new Table(), { log: () => 0 }));
  return new CompiledScripts(state, globals, parts);
}

function run(body: () => unknown) {
  const logged: string[] = [];
  const scripts = compiledScripts((_, text) => logged.push(text));
  const host = {} as ScriptHost;
  const program = { run: body, codeLength: 0 };
  const end = scripts.run(program, host, new Table(), new Table());
  return { end, logged };
}

Deno.test("a fault of compiled code is logged, and the interpreter runs the script", () => {
  const { end, logged } = run(() => {
    throw new TypeError("not foreseen");
  });
  assert.equal(end.kind, "again");
  assert.match(logged.join(), /Please report this: TypeError: not foreseen/);
});

Deno.test("a failure of the server within a script is the server's", () => {
  assert.throws(
    () =>
      run(() => {
        throw new ServerFailure("", { cause: new Error("no memory") });
      }),
    /^Error: no memory$/,
  );
});

Deno.test("a message for the log is left to the interpreter, unless nobody sees it", () => {
  const scripts = compiledScripts(assert.fail);
  const endOf = (script: string) =>
    scripts.run(
      scripts.compile(script)!,
      {} as ScriptHost,
      new Table(),
      new Table(),
    ).kind;
  assert.equal(endOf("redis.log(1, 'x')"), "done");
  assert.equal(endOf("server.log(1, 'x')"), "done");
  assert.equal(endOf("redis.log(2, 'x')"), "again");
  assert.equal(endOf("redis.log(1)"), "again");
  assert.equal(endOf("redis.log(-1, 'x')"), "again");
});
