/** Opens a database in this thread: see `open` in aikv.d.ts. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { EXIT_ENVIRONMENT } from "../../src/base/exit_code.ts";
import { FileError } from "../../src/base/file_error.ts";
import type { Files } from "../../src/base/interfaces.ts";
import type { Platform } from "../../src/base/platform.ts";
import { serve } from "../../src/bin/serve.ts";
import { LIBRARY_LOCK } from "../../src/persistence/library_directory.ts";
import { makeDurableDirectory } from "../../src/base/replace_file.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import type { Config, Database, OpenOptions } from "../aikv.d.ts";
import { checkOpenOptions } from "../options.ts";
import { argumentsOf, HOST } from "../settings.ts";
import { OpenDatabase } from "./database.ts";
import { Guest } from "./guest.ts";
import { Pacer } from "./pacer.ts";
import { ScratchFiles } from "./scratch_files.ts";

const DEFAULTS: Config = { port: 0, bind: HOST, save: "", loglevel: "warning" };
/** With `everysec`, a reply does not wait for a write that a slow sync has postponed. */
const DURABLE: Config = { appendonly: true, appendfsync: "always" };

/** Makes and locks a directory. Returns the options that its data need. */
function claim(files: Files, path: string, config: Config): Config {
  try {
    makeDurableDirectory(files, path);
    files.changeDirectory(path);
    if (!files.open(LIBRARY_LOCK, { mode: "append" }).tryLock()) {
      throw new Error(
        `AiKv: ${path} is open already, in this or another process`,
      );
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new Error(`AiKv: cannot open ${path}: ${error.message}`);
  }
  const isLsm = files.stat(`${config["lsm-dir"] ?? "lsm"}/CURRENT`) !== null;
  return isLsm ? { ...DURABLE, "storage-engine": "lsm" } : DURABLE;
}

export async function openDatabase(
  host: Platform,
  directory?: string | URL | OpenOptions,
  options: OpenOptions = {},
): Promise<Database> {
  if (directory instanceof URL) directory = fileURLToPath(directory);
  if (typeof directory === "object" && directory !== null) {
    [directory, options] = [undefined, directory];
  }
  checkOpenOptions(directory, options);
  const { config = {} } = options;
  const scratch = new ScratchFiles();
  const files = directory === undefined ? scratch : new NodeFiles();
  const guest = new Guest(host, files, options);
  const { platform } = guest;
  const pacer = new Pacer();
  try {
    const needed = directory === undefined
      ? {}
      : claim(platform.files, resolve(directory), config);
    const started = serve(platform, argumentsOf(DEFAULTS, needed, config));
    const server = await pacer.during(guest.unlessEnded(started));
    if (guest.ending !== undefined) throw guest.ending;
    return new OpenDatabase(server, guest, pacer, scratch);
  } catch (error) {
    const failure = guest.ending ? guest.log.failure("did not open") : error;
    guest.exit(EXIT_ENVIRONMENT);
    await pacer.during(guest.released);
    scratch.discard();
    throw failure;
  }
}
