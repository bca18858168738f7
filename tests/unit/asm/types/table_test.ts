/** The table of types, tested with a small type that is compiled into a copy of the core. */
import assert from "node:assert/strict";
import { join } from "node:path";
import asc from "assemblyscript/asc";
import {
  Core,
  FORM_AIKV,
  FORM_REDIS_7_4,
  FORM_REDIS_8_8,
  LANE_READS,
  LANE_SLOTS,
  LANE_WRITES,
  NEXT_NEED_MORE,
  PROBLEM_MODULE_VALUE,
  TYPE_VECTOR_SET,
} from "../../../../src/core/mod.ts";
import { repositoryRoot } from "../../../_support/server.ts";
import { encode } from "../resp/_harness.ts";

/** An escaped tag, whose high bits would be an encoding if it were a plain one. */
const TAG = 0x3f;
const ENCODING_RAW = 0;
const ENTRY_FILE = "asm/counter.ts";

/** The operations of a counter, whose value is a block with one u64. */
const OPERATIONS: Readonly<Record<string, string>> = {
  length: "(e: u32, value: u32): u32 { return <u32>load<u64>(value); }",
  memory: "(e: u32, value: u32): f64 { return 8; }",
  copy: "(e: u32, value: u32): u32 { return counterNew(load<u64>(value)); }",
  freeSome: "(e: u32, value: u32, n: u32): bool { free(value); return false; }",
  rdbType: "(entry: u32): u32 { return RDB_MODULE_2; }",
  save: `(entry: u32, rdbType: u32): void {
    putModuleId("counter-_", 2);
    putModuleUnsigned(load<u64>(valuePtr(entry)));
    putModuleEnd();
  }`,
  load: `(rdbType: u32, version: u32): u64 {
    const count = readModuleUnsigned(PROBLEM_MODULE);
    readModuleEnd(PROBLEM_MODULE);
    return loaded(0, problem == 0 ? counterNew(count) : 0);
  }`,
  rewrite: "(entry: u32): bool { writeRestore(entry); return false; }",
  digest: "(digest: u32, entry: u32): bool { return true; }",
  check:
    "(db: u32, entry: u32): u32 { return load<u64>(valuePtr(entry)) == 13 ? 7 : 0; }",
};

function counterType(operations: Readonly<Record<string, string>>): string {
  const methods = Object.entries(operations).map((parts) => parts.join(""));
  return `
    import { alloc, free } from "./base/memory";
    import { valuePtr } from "./keyspace/entry";
    import { RDB_MODULE_2 } from "./rdb/layout";
    import {
      putModuleEnd, putModuleId, putModuleUnsigned, readModuleEnd, readModuleUnsigned,
    } from "./rdb/module_value";
    import { problem, PROBLEM_MODULE } from "./rdb/problem";
    import { writeRestore } from "./rewrite/restore";
    import { loaded, registerType } from "./types/table";

    function counterNew(count: u64): u32 {
      const value = alloc(8);
      store<u64>(value, count);
      return value;
    }
    @unmanaged class Counter { ${methods.join("\n")} }
    export function register(tag: u32): void { registerType<Counter>(tag); }`;
}

const WHOLE_CORE = `${counterType(OPERATIONS)}
  import { findOf, KEY_ABSENT, KEY_OTHER, laneDb } from "./commands/lane_common";
  import { addReadingKernel, addWritingKernel } from "./commands/kernels";
  import { collectionNew } from "./keyspace/collection";
  import { argLength, argPtr } from "./resp/frame";
  import { replyInteger } from "./resp/reply";
  import { registerModule, registerRdbType } from "./types/table";
  export * from "./index";

  function laneCount(step: u64): bool {
    let entry = findOf(${TAG});
    if (entry == KEY_OTHER || entry == KEY_ABSENT && step == 0) return false;
    if (entry == KEY_ABSENT) {
      entry = collectionNew(laneDb, argPtr(1), argLength(1), ${TAG}, 0, counterNew(0));
    }
    const value = valuePtr(entry);
    store<u64>(value, load<u64>(value) + step);
    replyInteger(load<i64>(value));
    return true;
  }
  export function claimRdbType(rdbType: u32): void { registerRdbType(${TAG}, rdbType); }
  export function claimVectorSets(tag: u32): void { registerModule(tag, "vectorset", 2); }

  register(${TAG});
  registerModule(${TAG}, "counter-_", 1 << 2);
  addWritingKernel("c.incr", (): bool => laneCount(1));
  addReadingKernel("c.get", (): bool => laneCount(0));`;

/** Compiles a file that stands in `asm/`; the module, or the compiler's errors. */
async function compile(source: string): Promise<WebAssembly.Module | string> {
  const outputs: Uint8Array<ArrayBuffer>[] = [];
  const { error, stderr } = await asc.main([
    ...[ENTRY_FILE, "--runtime", "stub", "--enable", "simd,bulk-memory"],
    ...["--importMemory", "--memoryBase", "1024", "--initialMemory", "64"],
    ...["--use", "INVARIANTS=1", "--outFile", "counter.wasm"],
  ], {
    readFile: (name) => {
      if (name === ENTRY_FILE) return source;
      if (!name.startsWith("asm/")) return null;
      return Deno.readTextFileSync(join(repositoryRoot, name));
    },
    writeFile: (_name, contents) => {
      outputs.push(new Uint8Array(contents as Uint8Array));
    },
    listFiles: () => [],
  });
  return error ? stderr.toString() : new WebAssembly.Module(outputs[0]);
}

const compiled = await compile(WHOLE_CORE);
if (typeof compiled === "string") throw new Error(compiled);
const MODULE: WebAssembly.Module = compiled;

/** A core with the counter type, and a client of its fast lane. */
class Counters {
  readonly #state: number;
  readonly #output: number;

  private constructor(readonly core: Core) {
    const { x } = core;
    for (const [name, kernel] of core.kernels) {
      x.nameAdd(core.putText(name), name.length, kernel, kernel, 0);
    }
    this.#state = x.alloc(64);
    core.u8.fill(0, this.#state, this.#state + 64);
    this.#output = x.outputNew();
  }

  static async start(hasSlots: boolean = false): Promise<Counters> {
    const seed = new Uint8Array(24).fill(1);
    return new Counters(await Core.start(MODULE, 1, seed, hasSlots));
  }

  /** The reply of a kernel, or undefined if the command is left to its handler. */
  run(
    command: string,
    mode: number = LANE_READS | LANE_WRITES,
  ): string | undefined {
    const { core, core: { x } } = this;
    const output = this.#output;
    const bytes = encode(...command.split(" "));
    const ptr = core.putBytes(new Uint8Array(bytes));
    x.outputClear(output);
    const next = x.laneTurn(output, 2, this.#state, ptr, bytes.length, 0, mode);
    if (next !== NEXT_NEED_MORE) return undefined;
    return core.text(x.outputStart(output), x.outputLength(output)).trim();
  }

  find(key: string): number {
    return this.core.x.find(0, this.core.putText(key), key.length);
  }

  /** The payload of DUMP. */
  dump(key: string): Uint8Array<ArrayBuffer> {
    const { x } = this.core;
    const length = x.dump(this.find(key), FORM_AIKV);
    const payload = this.core.u8.slice(x.dumpData(), x.dumpData() + length);
    x.dumpDone();
    return payload;
  }

  /** Calls an export that only this build has. */
  call(name: string, argument: number): void {
    Reflect.get(this.core.x, name)(argument);
  }
}

Deno.test("a type that lacks any one operation does not compile", async () => {
  assert.ok(
    await compile(counterType(OPERATIONS)) instanceof WebAssembly.Module,
  );
  for (const name of Object.keys(OPERATIONS)) {
    const { [name]: _, ...others } = OPERATIONS;
    assert.match(
      String(await compile(counterType(others))),
      new RegExp(`Property '${name}' does not exist on type '.*Counter'`),
    );
  }
});

Deno.test("an invalid or taken tag, RDB type or module name traps, as does an unregistered tag", async () => {
  const counters = await Counters.start();
  const traps = (run: () => void) =>
    assert.throws(run, WebAssembly.RuntimeError);
  for (const tag of [TAG, TYPE_VECTOR_SET, 0x1e, 0xff, 0x10f]) {
    traps(() => counters.call("register", tag));
  }
  traps(() => counters.call("claimRdbType", 0));
  traps(() => counters.core.x.typeSetForms(0x0f, 1));
  counters.call("register", 0x0f);
  counters.core.x.typeSetForms(0x0f, 1);
  traps(() => counters.call("claimVectorSets", 0x0f));
});

Deno.test("a value with an escaped tag is checked, rolled back and freed", async () => {
  const counters = await Counters.start();
  const { x } = counters.core;
  const incrementTo = (count: number) => {
    while (counters.run("c.incr k") !== `:${count}`);
  };
  incrementTo(13);
  assert.equal(x.entryType(counters.find("k")), TAG);
  assert.equal(x.entryEncoding(counters.find("k")), ENCODING_RAW);
  assert.equal(x.valuesCheck(), 7);
  incrementTo(100);
  assert.equal(x.valuesCheck(), 0);

  x.undoBegin();
  x.deleteEntry(0, counters.find("k"));
  x.undoRollback(0);
  x.undoCommit();
  assert.equal(counters.run("c.get k"), ":100");

  assert.equal(counters.run("del k"), ":1");
  assert.equal(x.retiredCount(), 1, "a long value is freed lazily");
  const used = x.memoryUsed();
  while (x.retiredFree(10));
  assert.equal(x.retiredCount(), 0);
  assert.ok(x.memoryUsed() < used);
});

Deno.test("a module value is loaded by its name, in the versions that its type reads", async () => {
  const counters = await Counters.start();
  const { core, core: { x } } = counters;
  counters.run("c.incr k");
  const payload = counters.dump("k");
  assert.equal(x.restoreDecode(core.putBytes(payload), payload.length), 1);
  x.restoreStore(0, core.putText("copy"), 4, 0n, -1n, -1);
  assert.equal(counters.run("c.incr copy"), ":2");

  // The ID is at bytes 2 to 9, and ends with the version.
  for (const [at, bit] of [[9, 1], [9, 32], [8, 2], [2, 1]]) {
    const other = payload.slice();
    other[at] ^= bit;
    assert.equal(x.restoreDecode(core.putBytes(other), other.length), 0);
    assert.equal(x.rdbProblem(), PROBLEM_MODULE_VALUE);
  }
});

Deno.test("a stored module value has its own type, and goes only to the forms set for it", async () => {
  const counters = await Counters.start();
  const { core, core: { x } } = counters;
  counters.run("c.incr k");
  const value = counters.dump("k").subarray(1, -10);
  x.typeSetForms(TAG, 1 << FORM_AIKV | 1 << FORM_REDIS_8_8);
  // The heads of a value without and with an expiry.
  for (
    const head of [[7, 0, 0, 0, 0], [7, 1, 0, 0, 0, 1, 2, 3, 4, 5, 6, 0, 0]]
  ) {
    const stored = new Uint8Array([...head, ...value]);
    const ptr = core.putBytes(stored);
    assert.equal(x.storedType(ptr), TAG);
    const fits = (form: number) =>
      x.storedRecord(0, form, ptr, 1, ptr, stored.length);
    assert.deepEqual(
      [FORM_AIKV, FORM_REDIS_8_8, FORM_REDIS_7_4].map(fits),
      [1, 1, 0],
    );
  }
});

Deno.test("a type's kernels obey the lane's mode, and their calls are counted", async () => {
  const counters = await Counters.start();
  const { kernels, x } = counters.core;
  assert.equal(counters.run("c.incr k", LANE_READS), undefined);
  assert.equal(counters.run("C.INCR k", LANE_WRITES), ":1");
  assert.equal(counters.run("c.get k", LANE_WRITES), undefined);
  assert.equal(counters.run("c.get k", LANE_READS), ":1");
  assert.equal(counters.run("get k"), undefined);
  counters.run("set text 1");
  assert.equal(counters.run("c.get text"), undefined);
  assert.equal(x.laneCallsOf(kernels.get("c.get")!), 1);
  x.laneReset();
  assert.equal(x.laneCallsOf(kernels.get("c.get")!), 0);
});

Deno.test("in a cluster a type's kernel runs only for a slot that is served", async () => {
  const counters = await Counters.start(true);
  const { core, core: { x } } = counters;
  const mode = LANE_WRITES | LANE_SLOTS;
  assert.equal(counters.run("c.incr k", mode), undefined);
  core.u8[x.laneSlots() + x.keySlot(core.putText("k"), 1)] = 1;
  assert.equal(counters.run("c.incr k", mode), ":1");
});
