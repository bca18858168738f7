/**
 * Compiles the three modules of `asm/` with AssemblyScript: the core
 * (`asm/index.ts` to `wasm/aikv.wasm`), the LSM store (`asm/lsm/index.ts` to
 * `wasm/aikv_lsm.wasm`) and search (`asm/search/index.ts` to
 * `wasm/aikv_search.wasm`). Each is what the server runs, and beside it stands
 * `…_invariants.wasm`: the same code with the expensive checks in, which the
 * unit tests run. What TypeScript must know of them is generated, too: the
 * declarations of their exports, and the numbers in `asm/constants.ts`.
 *
 * `--if-stale` skips outputs that are newer than every source; `--only=NAME`
 * compiles one of the modules; `--no-invariants` leaves out what only tests run.
 * The compiler is single-threaded, so each output is compiled in a worker.
 */
import process from "node:process";
import { isMainThread, Worker, workerData } from "node:worker_threads";

const OUT_DIR = "wasm";
const CONSTANTS = "constants.ts";
/** No module outside this folder imports from it. */
const SEARCH_DIR = "asm/search";
const PROGRESS_INTERVAL_MS = 5000;

interface Module {
  readonly entry: string;
  readonly name: string;
  /** The file of its declarations, beside it. */
  readonly declarations: string;
  /** The core's compilation decides how long a first start takes (decision 0045). */
  readonly optimization: "-O1" | "-O3";
}

/** One run of the compiler. */
interface Job {
  readonly module: Module;
  readonly invariants: boolean;
}

const MODULES: readonly Module[] = [
  {
    entry: "asm/index.ts",
    name: "aikv",
    declarations: "exports.d.ts",
    optimization: "-O1",
  },
  {
    entry: "asm/lsm/index.ts",
    name: "aikv_lsm",
    declarations: "lsm_exports.d.ts",
    optimization: "-O3",
  },
  {
    entry: "asm/search/index.ts",
    name: "aikv_search",
    declarations: "search_exports.d.ts",
    optimization: "-O3",
  },
];

const FLAGS = [
  "--runtime",
  "stub",
  "--noAssert",
  "--enable",
  "simd",
  "--enable",
  "bulk-memory",
  "--importMemory",
  // Every instance gets a new memory, so the files need not hold the zeros of static buffers.
  "--zeroFilledMemory",
  // Nothing stands where a pointer to nothing leads: it reads as empty.
  "--memoryBase",
  "1024",
  "--initialMemory",
  "64",
  "--maximumMemory",
  "65536",
  "--uncheckedBehavior",
  "always",
];

/** The time of the last change in a folder that can affect the module. */
function newestSource(dir: string, module: Module): number {
  if (dir === SEARCH_DIR && !module.entry.startsWith(dir)) return 0;
  let newest = 0;
  for (const entry of Deno.readDirSync(dir)) {
    const path = `${dir}/${entry.name}`;
    const time = entry.isDirectory
      ? newestSource(path, module)
      : Deno.statSync(path).mtime?.getTime() ?? 0;
    if (time > newest) newest = time;
  }
  return newest;
}

function binaryOf({ module, invariants }: Job): string {
  return `${module.name}${invariants ? "_invariants" : ""}.wasm`;
}

function isFresh(job: Job): boolean {
  // The lock file has the compiler's version.
  const sourceMs = Math.max(
    newestSource("asm", job.module),
    Deno.statSync("deno.lock").mtime?.getTime() ?? 0,
  );
  const generated = job.invariants ? [] : [job.module.declarations];
  try {
    return [binaryOf(job), CONSTANTS, ...generated].every((name) =>
      (Deno.statSync(`${OUT_DIR}/${name}`).mtime?.getTime() ?? 0) >= sourceMs
    );
  } catch {
    return false;
  }
}

/** Runs the compiler; `write` is given each of its outputs. Exits its thread on errors. */
async function runCompiler(
  options: readonly string[],
  write: (name: string, contents: Uint8Array<ArrayBuffer>) => void,
): Promise<void> {
  const { default: asc } = await import("assemblyscript/asc");
  const { error, stderr } = await asc.main([...options], {
    readFile: (name, base) => {
      try {
        return Deno.readTextFileSync(`${base}/${name}`);
      } catch {
        return null;
      }
    },
    writeFile: (name, contents) =>
      write(
        name,
        typeof contents === "string"
          ? new TextEncoder().encode(contents)
          : new Uint8Array(contents),
      ),
    listFiles: (dir, base) => {
      try {
        return [...Deno.readDirSync(`${base}/${dir}`)]
          .filter((entry) => entry.isFile && entry.name.endsWith(".ts"))
          .map((entry) => entry.name);
      } catch {
        return [];
      }
    },
  });
  const text = stderr.toString();
  if (text !== "") console.error(text);
  if (error !== null) {
    console.error(error.message);
    process.exit(1);
  }
}

async function compile(job: Job): Promise<void> {
  const { module, invariants } = job;
  await runCompiler([
    module.entry,
    ...FLAGS,
    "--use",
    `INVARIANTS=${invariants ? 1 : 0}`,
    "--outFile",
    `${OUT_DIR}/${binaryOf(job)}`,
    ...(invariants ? ["-O1", "--debug"] : [module.optimization, "--bindings", "raw"]),
  ], (name, contents) => Deno.writeFileSync(name, contents));
  if (!invariants) await writeDeclarations(module);
}

/** The `constants.ts` of each type's folder. */
function typeConstantFiles(): string[] {
  return [...Deno.readDirSync("asm/types")]
    .filter((entry) => entry.isDirectory)
    .map((entry) => `asm/types/${entry.name}/${CONSTANTS}`)
    .sort();
}

/**
 * Writes the numbers that the files `constants.ts` export as TypeScript. They are
 * exported globals of a module that is thrown away then, so the compiler itself
 * works them out.
 */
async function writeConstants(): Promise<void> {
  const outputs: Uint8Array<ArrayBuffer>[] = [];
  const options = ["--runtime", "stub", "--enable", "simd,bulk-memory"];
  await runCompiler([
    "asm/constants.ts",
    `${SEARCH_DIR}/${CONSTANTS}`,
    ...typeConstantFiles(),
    ...options,
    "--use",
    "INVARIANTS=0",
    "--outFile",
    "constants.wasm",
  ], (_name, contents) => outputs.push(contents));
  const { instance } = await WebAssembly.instantiate(outputs[0]);
  const lines = Object.entries(instance.exports)
    .filter(([, value]) => value instanceof WebAssembly.Global)
    .map(([name, value]) => {
      const number = (value as WebAssembly.Global).value;
      return `export const ${name} = ${number}${
        typeof number === "bigint" ? "n" : ""
      };`;
    });
  await Deno.writeTextFile(
    `${OUT_DIR}/${CONSTANTS}`,
    `/** Generated by asm/build.ts from asm/constants.ts. */\n${
      lines.join("\n")
    }\n`,
  );
}

/**
 * Turns the declarations AssemblyScript writes into one interface of the raw
 * exports: no glue code runs between TypeScript and the core.
 */
async function writeDeclarations(module: Module): Promise<void> {
  const raw = await Deno.readTextFile(`${OUT_DIR}/${module.name}.d.ts`);
  const methods = [...raw.matchAll(/export function (\w+)\((.*)\): (\w+);/g)].map(
    ([, name, parameters, result]) =>
      `  ${name}(${parameters.replaceAll("boolean", "number | boolean")}): ${
        result === "boolean" ? "number" : result
      };`,
  );
  await Deno.writeTextFile(
    `${OUT_DIR}/${module.declarations}`,
    `/** Generated by asm/build.ts from ${module.entry}. */\n` +
      `export interface Exports {\n${methods.join("\n")}\n}\n`,
  );
  await Deno.remove(`${OUT_DIR}/${module.name}.d.ts`);
  await Deno.remove(`${OUT_DIR}/${module.name}.js`);
}

function compileInWorker(job: Job): Promise<void> {
  const worker = new Worker(new URL(import.meta.url), { workerData: job });
  return new Promise((resolve, reject) => {
    worker.on("error", reject);
    worker.on("exit", (code) =>
      code === 0 ? resolve() : reject(new Error(`cannot compile ${binaryOf(job)}`)));
  });
}

/** Runs the jobs, one per core at a time, and reports progress on standard error. */
async function build(jobs: readonly Job[]): Promise<void> {
  console.error("Compiling WebAssembly");
  const startedMs = performance.now();
  let doneCount = 0;
  const report = (text: string) => {
    const seconds = Math.round((performance.now() - startedMs) / 1000);
    console.error(`  [${doneCount}/${jobs.length}] ${text} (${seconds} s)`);
  };
  const running = new Set<string>();
  const timer = setInterval(
    () => report(`compiling ${[...running].join(", ") || CONSTANTS}`),
    PROGRESS_INTERVAL_MS,
  );
  await Deno.mkdir(OUT_DIR, { recursive: true });
  const queue = jobs.values();
  const work = async () => {
    for (const job of queue) {
      running.add(binaryOf(job));
      await compileInWorker(job);
      running.delete(binaryOf(job));
      doneCount++;
      report(`wrote ${OUT_DIR}/${binaryOf(job)}`);
    }
  };
  const workers = Array.from({ length: navigator.hardwareConcurrency }, work);
  await Promise.all([...workers, writeConstants()]);
  clearInterval(timer);
}

async function main(args: readonly string[]): Promise<void> {
  const only = args.find((argument) => argument.startsWith("--only="))
    ?.slice("--only=".length);
  const variants = args.includes("--no-invariants") ? [false] : [false, true];
  const jobs = MODULES.filter(({ name }) => only === undefined || only === name)
    .flatMap((module) => variants.map((invariants) => ({ module, invariants })))
    .filter((job) => !(args.includes("--if-stale") && isFresh(job)));
  try {
    if (jobs.length > 0) await build(jobs);
  } catch (error) {
    console.error(`The build failed: ${(error as Error).message}`);
    Deno.exit(1);
  }
}

if (isMainThread) await main(Deno.args);
else await compile(workerData as Job);
