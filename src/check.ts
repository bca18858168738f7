/**
 * `aikv-check [--fix|--skip-damage|--cut-off] PATH…`: checks append-only files (by their manifest, or
 * one by one), RDB files and LSM stores (by their directory, with the log in it)
 * while no server uses them.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "./base/exit_code.ts";
import { fileErrorText } from "./base/file_error.ts";
import { Core, LsmCore } from "./core/mod.ts";
import { JsonDocuments } from "./json/mod.ts";
import { DenoFiles } from "./platform/deno/files.ts";
import { exitProcess, readProgramFile } from "./platform/deno/process.ts";
import { writeStandardOutput } from "./platform/deno/standard_streams.ts";
import {
  AofChecker,
  checkStore,
  type Documents,
  type Repair,
  repairReport,
  repairStore,
} from "./storage/mod.ts";

const DATABASES = 16384;
const CACHE_BYTES = 1024 * 1024;
/** Progress is told about so often. */
const PROGRESS_STEPS = 10;
const files = new DenoFiles();
const encoder = new TextEncoder();

function print(line: string): void {
  writeStandardOutput(encoder.encode(`${line}\n`));
}

/** Looks whether documents are sound, and keeps something small in their place. */
function documentsOf(core: Core): Documents {
  const documents = new JsonDocuments(core, Infinity);
  return {
    settle: () => documents.settle(),
    storeText: (db, keyPtr, keyLength, text, encoding) =>
      documents.tryParseOwn(text, encoding) === undefined
        ? undefined
        : documents.store(db, keyPtr, keyLength, null),
  };
}

/** Whether a server has the store open. */
function isInUse(directory: string): boolean {
  const path = `${directory}/LOCK`;
  if (files.stat(path) === null) return false;
  const lock = files.open(path, { mode: "append" });
  try {
    return !lock.tryLock();
  } finally {
    lock.close();
  }
}

/** Drops what is corrupt of these tables, and says what is lost; false if that fails. */
async function repairTables(
  directory: string,
  core: LsmCore,
  corrupt: readonly string[],
): Promise<boolean> {
  try {
    const result = await repairStore(files, directory, core, corrupt);
    if (result === null) return true;
    for (const line of repairReport(result)) print(line);
    print(`${directory} is repaired`);
    return true;
  } catch (error) {
    print(`${directory} cannot be repaired: ${fileErrorText(error)}`);
    return false;
  }
}

/** Verifies all tables of a store; false if any is damaged, and stays so. */
async function checkTables(
  directory: string,
  repair: Repair,
): Promise<boolean> {
  if (isInUse(directory)) {
    print(`${directory} is in use by a server: LSM SCRUB verifies it there`);
    return false;
  }
  const url = new URL("../wasm/aikv_lsm.wasm", import.meta.url);
  const module = await WebAssembly.compile(readProgramFile(url));
  const core = await LsmCore.start(module, CACHE_BYTES);
  let told = 0;
  const result = await checkStore(
    files,
    directory,
    core,
    () => Promise.resolve(),
    (doneBytes, allBytes) => {
      const step = Math.floor(doneBytes / allBytes * PROGRESS_STEPS);
      if (step === told) return;
      told = step;
      print(`${step * 100 / PROGRESS_STEPS}% of ${allBytes} bytes verified`);
    },
  );
  if (result === null) {
    print(`${directory} is not an LSM store`);
    return false;
  }
  const { tables, entries, fileBytes, problems, torn, strays } = result;
  for (const { message } of problems) print(message);
  if (torn !== null) {
    print(
      `The last ${torn.bytes} bytes of the manifest are not whole: opening the store cuts them off`,
    );
  }
  if (strays.length > 0) {
    print(`Not part of the store: ${strays.join(", ")}`);
  }
  print(
    `${directory}: ${tables} tables, ${entries} entries, ${fileBytes} bytes, ${
      problems.length === 0 ? "all sound" : `${problems.length} damaged`
    }`,
  );
  if (repair === "skip") {
    return await repairTables(
      directory,
      core,
      problems.map(({ file }) => file),
    );
  }
  if (problems.length > 0 && tables > 0) {
    print("--skip-damage drops the corrupt blocks, and lists what is lost");
  }
  return problems.length === 0;
}

async function checkStoreAt(
  directory: string,
  repair: Repair,
  checkFile: (path: string) => Promise<boolean>,
): Promise<boolean> {
  let isSound: boolean;
  try {
    isSound = await checkTables(directory, repair);
  } catch (error) {
    print(`${directory} cannot be read: ${fileErrorText(error)}`);
    return false;
  }
  // A backup has none.
  const log = `${directory}/log/changes.manifest`;
  return files.stat(log) === null ? isSound : await checkFile(log) && isSound;
}

const USAGE =
  `Usage: aikv-check [OPTION] <file.manifest|file.aof|file.rdb|lsm-dir> …

  --fix          repairs append-only files as far as no whole command is lost
  --skip-damage  also leaves out what is damaged, and keeps what is behind it;
                 of an LSM store, drops corrupt blocks and lists what is lost
  --cut-off      also cuts off what is damaged and all behind it: it is lost`;

const REPAIRS: ReadonlyMap<string, Repair> = new Map([
  ["--fix", "lossless"],
  ["--skip-damage", "skip"],
  ["--cut-off", "cut"],
]);

async function main(): Promise<void> {
  const paths = Deno.args.filter((arg) => !REPAIRS.has(arg));
  const asked = Deno.args.flatMap((arg) => REPAIRS.get(arg) ?? [])
    .filter((repair) => repair !== "lossless");
  const isUnclear = asked.length > 1 ||
    paths.some((path) => path.startsWith("--"));
  if (paths.length === 0 || isUnclear) {
    print(USAGE);
    exitProcess(EXIT_ENVIRONMENT);
  }
  const repair = asked[0] ??
    (Deno.args.includes("--fix") ? "lossless" : "none");
  const wasm = readProgramFile(new URL("../wasm/aikv.wasm", import.meta.url));
  const module = await WebAssembly.compile(wasm);
  let isSound = true;
  const checkFile = async (path: string) => {
    const core = await Core.start(module, DATABASES, new Uint8Array(24));
    const checker = new AofChecker(core, files, {
      documents: documentsOf(core),
      repair,
      print,
    });
    return checker.check(path);
  };
  for (const path of paths) {
    if (files.stat(path)?.isDirectory) {
      isSound = await checkStoreAt(path, repair, checkFile) && isSound;
    } else isSound = await checkFile(path) && isSound;
  }
  exitProcess(isSound ? EXIT_OK : EXIT_ENVIRONMENT);
}

if (import.meta.main) await main();
