/** The functions of the table `redis` that compiled code calls itself. */

import type { ArgumentWriter } from "../arguments.ts";
import { CommandCalls } from "../command_calls.ts";
import type { ScriptEnvironment, ScriptHost } from "../context.ts";
import { HeapFull, type Table } from "../lua/mod.ts";
import type { ReplyReader } from "../reply_to_lua.ts";
import { bail } from "./bail.ts";
import { isInteger, type LibraryFunction, written } from "./names.ts";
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

/** Dependencies of the functions. */
export interface RedisLibraryParts {
  readonly environment: ScriptEnvironment;
  readonly writer: ArgumentWriter;
  readonly reader: ReplyReader;
  /** Chunk that errors name. */
  readonly chunkName: string;
  host(): ScriptHost;
}

export function redisLibrary(
  parts: RedisLibraryParts,
): Readonly<Record<string, LibraryFunction>> {
  const { writer } = parts;
  const calls = new CommandCalls(parts.environment, parts.reader);

  function run(args: readonly unknown[]): unknown {
    if (args.length === 0) bail("a command without a name");
    if (writer.fillWith(args) !== undefined) bail("an argument that is none");
    try {
      return calls.run(parts.host(), args.length);
    } catch (error) {
      throw error instanceof HeapFull
        ? error
        : new ServerFailure("a command has thrown", { cause: error });
    }
  }

  const facts = { kind: "function", isSingle: true, takesLine: true } as const;
  return {
    "redis.call": {
      ...facts,
      run: (line, args) => {
        const value = run(args as readonly unknown[]);
        if (calls.isError) {
          throw new CommandFailure(
            value as Table,
            parts.chunkName,
            line as number,
          );
        }
        return value;
      },
    },
    "redis.pcall": {
      ...facts,
      run: (_, args) => run(args as readonly unknown[]),
    },
    "redis.log": written({
      run: (...args) => {
        const [level] = args;
        const isSilent = args.length > 1 && isInteger(level) && level >= 0 &&
          level < parts.environment.logLevel();
        return isSilent ? NO_VALUES : bail("a message, which would stay");
      },
      isSingle: false,
    }),
  };
}
