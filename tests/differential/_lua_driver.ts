/** Runs Lua programs in Redis and in the interpreter alone, with one description of what they give. */

import {
  type CompiledScript,
  fill,
  globalsOf,
  lapi,
  latin1FromBytes,
  libraryError,
  load,
  LUA_OK,
  type LuaClosure,
  type LuaState,
  newState,
  newThread,
  resume,
  setInterrupt,
  Table,
  tagged,
  untagged,
} from "../../src/scripting/lua/mod.ts";
import { protect, protectTypes } from "../../src/scripting/sandbox.ts";
import {
  type Argument,
  type RespClient,
  type RespValue,
} from "../_support/mod.ts";
import { pushScript, toLatin1 } from "../_support/lua_stack.ts";

/** The function `describe`: values with their types, tables in the order of `pairs`. */
const DESCRIBE = `
local tables = 0
local function show(value, depth)
  local kind = type(value)
  if kind == "number" then return string.format("%.17g", value) end
  if kind == "string" then return string.format("%q", value) end
  if kind == "table" then
    -- One that is in itself several times would be shown any number of times.
    tables = tables + 1
    if depth > 4 or tables > 500 then return "{...}" end
    local parts = {}
    for k, v in pairs(value) do
      parts[#parts + 1] = "[" .. show(k, depth + 1) .. "]=" .. show(v, depth + 1)
    end
    return "{" .. table.concat(parts, ",") .. "}#" .. #value
  end
  if kind == "function" or kind == "thread" then return kind end
  return (string.gsub(tostring(value), "0x%x+", "ADDRESS"))
end
local function describe(...)
  local parts = {}
  for index = 1, select("#", ...) do
    parts[index] = show((select(index, ...)), 0)
  end
  return table.concat(parts, " ")
end
`;

/** Loads the program in ARGV[1], runs it in a protected call, and describes the results. */
export const DRIVER = `${DESCRIBE}
local run, problem = loadstring(ARGV[1], "@user_script")
if not run then return "does not compile: " .. problem end
local text = describe(pcall(run))
return (string.gsub(text, "0x%x+", "ADDRESS"))`;

/** Steps of a function that is called by itself. */
const STEPS_MAX = 100_000;

function utf8(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

function latin1Bytes(text: string): Uint8Array {
  return Uint8Array.from(text, (each) => each.charCodeAt(0));
}

/** What Redis gives for each program, a latin1 text. */
export async function runInRedis(
  client: RespClient,
  programs: readonly string[],
): Promise<string[]> {
  const commands: Argument[][] = programs.map((program) => [
    ...["EVAL", DRIVER, "0"],
    latin1Bytes(program),
  ]);
  const replies = await client.pipeline(commands);
  return replies.map(({ value }) => describeReply(value));
}

function describeReply(value: RespValue): string {
  if (value.kind === "bulk" && value.bytes !== null) {
    return latin1FromBytes(value.bytes);
  }
  return value.kind === "error" ? value.text : value.kind;
}

/** Redis's guard of the globals. */
function addProtection(state: LuaState): void {
  const globals = globalsOf(state);
  const metatable = new Table();
  fill(metatable, {
    __index: (state) => {
      const name = toLatin1(state, 2);
      return libraryError(
        state,
        `Script attempted to access nonexistent global variable '${name}'`,
      );
    },
  });
  globals.metatable = metatable;
  globals.setNode("KEYS", new Table());
  globals.setNode("ARGV", new Table());
  protect(globals);
  protectTypes(state);
}

/** The interpreter, with the globals that a script finds. */
export class Interpreter {
  readonly state: LuaState = newState();
  readonly #driver: CompiledScript;
  readonly #describer: CompiledScript;
  readonly #caller: CompiledScript;

  constructor() {
    this.#driver = this.#load(DRIVER);
    this.#describer = this.#load(
      `${DESCRIBE}return (string.gsub(describe(...), "0x%x+", "ADDRESS"))`,
    );
    this.#caller = this.#load(
      `${DESCRIBE}return (string.gsub(describe(pcall(...)), "0x%x+", "ADDRESS"))`,
    );
    addProtection(this.state);
  }

  #load(text: string): CompiledScript {
    const loaded = load(this.state, utf8(text), "@user_script");
    if ("error" in loaded) throw new Error(loaded.error);
    return loaded;
  }

  /** Describes values as `run` does, of a program that has ended well. */
  describe(values: readonly unknown[]): string {
    return this.#describe(this.#describer, [true, ...values]);
  }

  /** Calls a function, and describes what it gives as `run` does. It ends some time. */
  call(called: LuaClosure, ...args: readonly unknown[]): string {
    setInterrupt(this.state, STEPS_MAX, () => ({ error: "it takes long" }));
    return this.#describe(this.#caller, [called, ...args]);
  }

  #describe(describer: CompiledScript, values: readonly unknown[]): string {
    const { state } = this;
    const thread = newThread(state);
    pushScript(thread, describer);
    for (const value of values) thread.stack[thread.top++] = tagged(value);
    resume(thread, state, values.length);
    const text = toLatin1(thread, -1) ?? "nothing";
    lapi.lua_settop(state, 0);
    return text;
  }

  /** Runs the code of a library, which returns its functions. */
  load(code: Uint8Array): LuaClosure[] {
    const { state } = this;
    const loaded = load(state, code, "@user_function");
    if ("error" in loaded) throw new Error(loaded.error);
    const thread = newThread(state);
    pushScript(thread, loaded);
    const bottom = thread.top - 1;
    const status = resume(thread, state, 0);
    const results = thread.stack.slice(bottom, thread.top).map(untagged);
    lapi.lua_settop(state, 0);
    if (status !== LUA_OK) throw new Error(`${results.at(-1)}`);
    return results as LuaClosure[];
  }

  run(program: string): string {
    const { state } = this;
    const parameter = new Table();
    parameter.setNumber(1, program);
    globalsOf(state).setNode("ARGV", parameter);
    const thread = newThread(state);
    pushScript(thread, this.#driver);
    resume(thread, state, 0);
    const text = toLatin1(thread, -1) ?? "nothing";
    lapi.lua_settop(state, 0);
    return text;
  }
}
