import { fromText, toText } from "../base/byte_string.ts";
import {
  absolutePath,
  type Exit,
  exit,
  parseCommandLine,
} from "./command_line.ts";
import type { Config } from "./config.ts";
import { databasePoliciesProblem } from "./eviction_policies.ts";
import {
  type Directives,
  Loader,
  type LoadHooks,
  StartupError,
} from "./load.ts";

/** Outcome of a start. */
export type Startup =
  | {
    readonly action: "serve";
    readonly directives: Directives;
    /** There was something to load: a file, standard input or options. */
    readonly isConfigured: boolean;
  }
  | Exit;

/** `save ""` asks for no persistence, unless the configuration names another kind. */
function turnOffWithSavePoints(config: Config): void {
  for (const option of config.table.options) {
    if (option.kind !== "bool" || !option.needsSavePoints) continue;
    if (!config.configured.has(option)) config.assign(option, ["no"]);
  }
}

/**
 * Reads the command line and everything it names into `config`, as
 * `redis-server` does: the file first, then standard input, then the options,
 * and the last word counts. The caller prints and exits when told to.
 */
export function startUp(
  config: Config,
  args: readonly string[],
  hooks: LoadHooks,
): Startup {
  const commandLine = parseCommandLine(args);
  if (commandLine.action === "exit") return commandLine;
  let file: string | null = null;
  if (commandLine.file !== null) {
    const directory = fromText(config.environment.files.currentDirectory());
    file = absolutePath(commandLine.file, directory);
    config.file = toText(file);
  }
  const loader = new Loader(config, hooks);
  try {
    if (args.length > 0) {
      loader.load(file, commandLine.readsStandardInput, commandLine.options);
    }
  } catch (error) {
    if (!(error instanceof StartupError)) throw error;
    return exit(error.exitCode, "", toText(error.stderr));
  }
  if (config.values.save.length === 0) turnOffWithSavePoints(config);
  // `databases` may come later in the file than the policies.
  const problem = databasePoliciesProblem(config.values);
  if (problem !== null) {
    return exit(1, "", `Invalid maxmemory-db-policy: ${problem}\n`);
  }
  return {
    action: "serve",
    directives: loader.directives,
    isConfigured: args.length > 0,
  };
}
