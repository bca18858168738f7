/**
 * `aikv-check [--fix|--skip-damage|--cut-off] PATH…`: checks append-only files (by their manifest, or
 * one by one), RDB files and LSM stores (by their directory, with the log in it)
 * while no server uses them.
 *
 * @module
 */

import { EXIT_ENVIRONMENT, EXIT_OK } from "../../base/exit_code.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { Core, LsmCore } from "../../core/mod.ts";
import { JsonDocuments } from "../../json/mod.ts";
import {
  AofChecker,
  checkStore,
  type Documents,
  type Repair,
  repairReport,
  repairStore,
} from "../../persistence/mod.ts";
import { ToolOptions, UsageError } from "../../base/tool_options.ts";

const DATABASES = 16384;
const CACHE_BYTES = 1024 * 1024;
/** Progress is told about so often. */
const PROGRESS_STEPS = 10;
const encoder = new TextEncoder();

/** The platform, and a way to write a line of the report. */
interface Parts extends ToolPlatform {
  print(line: string): void;
}

/** Looks whether documents are sound, and keeps something small in their place. */
function documentsOf(core: Core): Documents {
  const documents = new JsonDocuments(core, Infinity);
  return {
    storeText: (db, keyPtr, keyLength, { byteOffset, length }, encoding) => {
      const isValid = documents.tryParseOwn(byteOffset, length, encoding);
      const entry = isValid &&
        documents.store(db, keyPtr, keyLength, documents.documentOf(null));
      documents.end();
      return entry;
    },
  };
}

/** Whether a server has the store open. */
function isInUse(files: Files, directory: string): boolean {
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
  { files, print }: Parts,
  directory: string,
  core: LsmCore,
  corrupt: readonly string[],
): Promise<boolean> {
  try {
    const result = await repairStore(files, directory, core, corrupt);
    if (result === null) return true;
    for (const line of repairReport(result)) print(line);
    print(`${directory} was repaired`);
    return true;
  } catch (error) {
    print(`${directory} cannot be repaired: ${fileErrorText(error)}`);
    return false;
  }
}

/** Verifies all tables of a store; false if any is damaged, and stays so. */
async function checkTables(
  parts: Parts,
  directory: string,
  repair: Repair,
): Promise<boolean> {
  const { files, print, readProgramFile } = parts;
  if (isInUse(files, directory)) {
    print(
      `${directory} is in use by a server: run LSM SCRUB on that server to verify it`,
    );
    return false;
  }
  const module = await WebAssembly.compile(
    readProgramFile("wasm/aikv_lsm.wasm"),
  );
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
      `The last ${torn.bytes} bytes of the manifest are incomplete: opening the store truncates them`,
    );
  }
  if (strays.length > 0) {
    print(`Not part of the store: ${strays.join(", ")}`);
  }
  print(
    `${directory}: ${tables} tables, ${entries} entries, ${fileBytes} bytes, ${
      problems.length === 0 ? "all valid" : `${problems.length} corrupt`
    }`,
  );
  if (repair === "skip") {
    return await repairTables(
      parts,
      directory,
      core,
      problems.map(({ file }) => file),
    );
  }
  if (problems.length > 0 && tables > 0) {
    print(
      "Use --skip-damage to drop the corrupt blocks and list the lost keys",
    );
  }
  return problems.length === 0;
}

async function checkStoreAt(
  parts: Parts,
  directory: string,
  repair: Repair,
  checkFile: (path: string) => Promise<boolean>,
): Promise<boolean> {
  const { files, print } = parts;
  let isSound: boolean;
  try {
    isSound = await checkTables(parts, directory, repair);
  } catch (error) {
    print(`${directory} cannot be read: ${fileErrorText(error)}`);
    return false;
  }
  // A backup has none.
  const log = `${directory}/log/changes.manifest`;
  return files.stat(log) === null ? isSound : await checkFile(log) && isSound;
}

const USAGE = `Usage: aikv-check [OPTION] PATH...

Verifies the data files of AiKv or Redis offline, and repairs them on request.
A PATH is an RDB file, an append-only file or its manifest, or the directory of
an LSM store. Without an option, nothing is changed.

  --fix          repair append-only files if no complete command is lost
  --skip-damage  also drop corrupt records and keep the ones after them; in an
                 LSM store, drop corrupt blocks and list the keys that are lost
  --cut-off      also truncate at the first corrupt record, losing the rest
  -h, --help     print this help

Exit codes: 0 valid or repaired; 1 corrupt, unreadable, or bad command line`;

const REPAIRS = ["--fix", "--skip-damage", "--cut-off"];

/** Throws {@linkcode UsageError}. */
function parseOptions(
  args: readonly string[],
): { paths: readonly string[]; repair: Repair } {
  // A path may begin with one dash.
  const isOption = (word: string): boolean => word.startsWith("--");
  const paths = args.filter((word) => !isOption(word));
  const options = new ToolOptions(args.filter(isOption), {
    names: REPAIRS,
    flags: REPAIRS,
    repeatable: ["--fix"],
  });
  const [fixes, skips, cuts] = REPAIRS.map((name) => options.has(name));
  if (skips && cuts) {
    throw new UsageError("Use either --skip-damage or --cut-off");
  }
  if (paths.length === 0) throw new UsageError("A path is missing");
  const repair = skips ? "skip" : cuts ? "cut" : fixes ? "lossless" : "none";
  return { paths, repair };
}

/** Runs `aikv-check` with these arguments, and exits. */
export async function runCheck(
  platform: ToolPlatform,
  args: readonly string[],
): Promise<void> {
  const { files } = platform;
  const print = (line: string) =>
    platform.writeStandardOutput(encoder.encode(`${line}\n`));
  const parts: Parts = { ...platform, print };
  if (args.includes("--help") || args[0] === "-h") {
    print(USAGE);
    platform.exit(EXIT_OK);
  }
  let options: ReturnType<typeof parseOptions>;
  try {
    options = parseOptions(args);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    print(`${error.message}\n\n${USAGE}`);
    return platform.exit(EXIT_ENVIRONMENT);
  }
  const { paths, repair } = options;
  const wasm = platform.readProgramFile("wasm/aikv.wasm");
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
      isSound = await checkStoreAt(parts, path, repair, checkFile) && isSound;
    } else isSound = await checkFile(path) && isSound;
  }
  platform.exit(isSound ? EXIT_OK : EXIT_ENVIRONMENT);
}
