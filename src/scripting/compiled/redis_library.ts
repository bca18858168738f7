/** The functions of the table `redis` that compiled code calls itself. */

import { CommandCalls } from "../command_calls.ts";
import type { MachineParts, ScriptHost } from "../context.ts";
import { HeapFull, type Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { isInteger, type LibraryFunctions, written } from "./names.ts";
import { NO_VALUES } from "./values.ts";

/** A command has failed, which ends the script. */
export class CommandFailure {
  /** The error object, as the interpreter's handler of errors completes it. */
  readonly error: Table;

  constructor(error: Table, chunkName: string, line: number) {
    error.setNode("source", chunkName);
    error.setNode("line", line);
    this.error = error;
  }
}

/** Thrown within the server, by a command of a script: no fault of compiled code. */
export class ServerFailure extends Error {
  override readonly name = "ServerFailure";
}

/** @param chunkName errors name it */
export function redisLibrary(
  { environment, reader, writer }: MachineParts,
  chunkName: string,
  host: () => ScriptHost,
): LibraryFunctions {
  const calls = new CommandCalls(environment, reader);

  function run(args: readonly unknown[]): unknown {
    if (args.length === 0) bail("a command without a name");
    if (writer.fillWith(args) !== undefined) bail("an argument that is none");
    try {
      return calls.run(host(), args.length);
    } catch (error) {
      throw error instanceof HeapFull
        ? error
        : new ServerFailure("a command has thrown", { cause: error });
    }
  }

  return {
    "redis.call": written({
      run: (line, args) => {
        const value = run(args as readonly unknown[]);
        if (!calls.isError) return value;
        throw new CommandFailure(value as Table, chunkName, line as number);
      },
      takesLine: true,
    }),
    "redis.pcall": written({
      run: (_, args) => run(args as readonly unknown[]),
      takesLine: true,
    }),
    "redis.log": written({
      run: (...args) => {
        const [level] = args;
        const isSilent = args.length > 1 && isInteger(level) && level >= 0 &&
          level < environment.logLevel();
        return isSilent ? NO_VALUES : bail("a message, which would stay");
      },
      isSingle: false,
    }),
  };
}
