/**
 * What the fast lane takes for a command, without sockets and JavaScript:
 * compares builds of the core, in turns of 16 commands as `redis-benchmark`
 * sends them. The figure is the least of many short samples, which other work
 * on the machine does not disturb.
 *
 *   deno run -A bench/lane.ts [--tests get,lpush] before.wasm wasm/aikv.wasm
 */

import { parseArgs } from "node:util";
import { Core } from "../src/core/mod.ts";
import { commandText, fillingOf, TESTS } from "./_load.ts";

const PIPELINE = 16;
/** Different turns, so that keys vary. */
const TURNS = 4096;
const SAMPLES = 40;
/** Turns timed together: so few that most stretches are not interrupted. */
const STRETCH = 64;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { tests: { type: "string", default: TESTS.join(",") } },
});

/** A pipeline in the core's memory. */
interface Turn {
  readonly ptr: number;
  readonly length: number;
}

/** A core with prepared turns. */
class Lane {
  readonly #core: Core;
  readonly #state: number;
  readonly #output: number;

  constructor(core: Core) {
    this.#core = core;
    const { x } = core;
    for (const [name, kernel] of core.kernels) {
      x.nameAdd(core.putText(name), name.length, kernel, kernel, 0);
    }
    this.#state = x.alloc(32);
    core.view(this.#state, 32).fill(0);
    this.#output = x.outputNew();
    x.setClock(Date.now());
    x.laneLimits(0x7fffffff, 0);
  }

  prepare(test: string): Turn[] {
    return Array.from({ length: TURNS }, () => {
      const text = Array.from({ length: PIPELINE }, () => commandText(test))
        .join("");
      const ptr = this.#core.x.alloc(text.length);
      const bytes = new TextEncoder().encode(text);
      this.#core.u8.set(bytes, ptr >>> 0);
      return { ptr, length: text.length };
    });
  }

  /** Runs all turns, and keeps in `least` what each stretch of them took at best, in ms. */
  run(turns: readonly Turn[], least: Float64Array): void {
    const { x } = this.#core;
    for (let stretch = 0; stretch < least.length; stretch++) {
      const first = stretch * STRETCH;
      const start = performance.now();
      for (let index = first; index < first + STRETCH; index++) {
        const { ptr, length } = turns[index];
        if (
          x.laneTurn(this.#output, 2, this.#state, ptr, length, 0, 3) !== -1
        ) throw new Error("a command left the lane");
        x.outputClear(this.#output);
      }
      const ms = performance.now() - start;
      if (ms < least[stretch]) least[stretch] = ms;
    }
  }
}

const cores: Core[] = [];
for (const path of positionals) {
  const module = new WebAssembly.Module(await Deno.readFile(path));
  cores.push(await Core.start(module, 1, new Uint8Array(24).fill(7)));
}
const lanes = cores.map((core) => new Lane(core));
for (const test of values.tests.split(",")) {
  const filling = fillingOf(test);
  const prepared = lanes.map((lane) => lane.prepare(test));
  const fillings = lanes.map((lane) =>
    filling === undefined ? [] : lane.prepare(filling)
  );
  const least = lanes.map(() => new Float64Array(TURNS / STRETCH));
  for (const each of least) each.fill(Infinity);
  const ignored = new Float64Array(TURNS / STRETCH);
  for (let sample = 0; sample < SAMPLES; sample++) {
    lanes.forEach((lane, index) => {
      if (filling !== undefined && (sample === 0 || test.includes("pop"))) {
        lane.run(fillings[index], ignored);
      }
      lane.run(prepared[index], least[index]);
    });
  }
  const nsOf = (ms: Float64Array) =>
    ms.reduce((sum, each) => sum + each, 0) * 1e6 / TURNS / PIPELINE;
  console.log(
    test.padEnd(12),
    least.map((ms) => nsOf(ms).toFixed(1).padStart(8)).join(" "),
  );
}
