/** The methods for commands, which a database and its connections have in common. */

import type { Part } from "../../src/base/resp/encoder.ts";
import { type Strings, valueOf } from "../../src/base/resp/values.ts";
import type { Commands, Verb } from "../../src/sharing/calls.ts";
import type { Argument, Command, Reply } from "../aikv.d.ts";
import { invalid, rejection, renewed } from "../../src/sharing/errors.ts";
import type { Link } from "./link.ts";
import { methodOf } from "./method_names.ts";
import { flattened, isObjectArgument } from "./object_arguments.ts";
import { ObjectCaller } from "./object_caller.ts";
import { AS_BYTES, AS_TEXT, partsOf } from "./values.ts";

/** The build takes these from the command table. */
declare const COMMAND_NAMES: readonly string[];

type Form = "single" | "pipeline" | "transaction";

/** Sends calls on one connection. */
export class Caller {
  readonly #link: Link;
  readonly #connection: number;
  #objects: ObjectCaller | undefined = undefined;

  constructor(link: Link, connection: number) {
    this.#link = link;
    this.#connection = connection;
  }

  /** Throws why calls are refused, if they are. */
  protected checkOpen(): void {
    this.#link.checkOpen();
  }

  /** Resolves to the replies, or to the only one. That one rejects if it is an error. */
  protected async send(
    verb: Verb,
    commands: Commands,
    strings: Strings<unknown> = AS_TEXT,
    isSingle: boolean = true,
  ): Promise<unknown> {
    const { pacer } = this.#link;
    const answered = new Promise((resolve, reject) => {
      const replies: unknown[] | undefined = isSingle ? undefined : [];
      pacer.busyCount++;
      this.#link.request({
        verb,
        connection: this.#connection,
        commands,
        onReply(reply): void {
          let value: unknown;
          try {
            value = valueOf(reply, strings);
          } catch (error) {
            // The reply is longer than a string can be.
            value = error;
          }
          if (replies && replies.push(value) < commands.length) return;
          pacer.busyCount--;
          if (isSingle && value instanceof Error) reject(value);
          else resolve(replies ?? value);
        },
        onFailure(error): void {
          pacer.busyCount--;
          reject(error);
        },
      });
    });
    try {
      return await answered;
    } catch (error) {
      throw renewed(error as Error);
    }
  }

  #run(
    commands: readonly Command[],
    strings: Strings<unknown>,
    form: Form,
  ): Promise<unknown> {
    try {
      if (!Array.isArray(commands)) {
        throw invalid(`a ${form} is an array of commands`);
      }
      this.checkOpen();
      const all: Part[][] = form === "transaction" ? [["MULTI"]] : [];
      for (const command of commands) all.push(partsOf(command));
      if (form === "transaction") all.push(["EXEC"]);
      if (all.length === 0) return Promise.resolve([]);
      const verb = form === "transaction" ? form : "commands";
      return this.send(verb, all, strings, form === "single");
    } catch (error) {
      return rejection(error as Error);
    }
  }

  /** An object may have more fields than a function can take arguments. */
  #callWithObject(name: string, args: readonly Argument[]): Promise<unknown> {
    try {
      return this.#run([[name, ...flattened(name, args)]], AS_TEXT, "single");
    } catch (error) {
      return rejection(error as Error);
    }
  }

  /** See `ObjectCommands` in objects.d.ts. */
  get objects(): ObjectCaller {
    return this.#objects ??= new ObjectCaller((command, buffers) =>
      this.#run([command], buffers ? AS_BYTES : AS_TEXT, "single")
    );
  }

  call<Result = Reply>(...command: Argument[]): Promise<Result> {
    return this.#run([command], AS_TEXT, "single") as Promise<Result>;
  }

  callBuffer<Result = Reply<Uint8Array>>(
    ...command: Argument[]
  ): Promise<Result> {
    return this.#run([command], AS_BYTES, "single") as Promise<Result>;
  }

  pipeline<Result>(
    commands: readonly Command[],
    { buffers = false } = {},
  ): Promise<Result> {
    const strings = buffers ? AS_BYTES : AS_TEXT;
    return this.#run(commands, strings, "pipeline") as Promise<Result>;
  }

  async transaction<Result>(
    commands: readonly Command[],
    { buffers = false } = {},
  ): Promise<Result> {
    const strings = buffers ? AS_BYTES : AS_TEXT;
    const replies = await this.#run(commands, strings, "transaction");
    // The error of a command that was not queued says more than EXECABORT.
    const refusal = (replies as unknown[]).find((one) => one instanceof Error);
    if (refusal !== undefined) throw renewed(refusal);
    return (replies as Result[]).at(-1)!;
  }

  static {
    for (const name of COMMAND_NAMES) {
      Object.defineProperty(this.prototype, methodOf(name), {
        configurable: true,
        writable: true,
        value(this: Caller, ...args: Argument[]): Promise<unknown> {
          return isObjectArgument(args.at(-1))
            ? this.#callWithObject(name, args)
            : this.call(name, ...args);
        },
      });
    }
  }
}
