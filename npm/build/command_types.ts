/**
 * The types of the methods for commands. The command table says which there are, and gives
 * their summaries and arguments. Where ioredis declares a command, its overloads are used
 * instead, because they have the types of the replies too.
 */

import { COMMAND_TABLE, commandSpecs } from "../../src/composition/mod.ts";
import type { CommandSpec } from "../../src/framework/spec.ts";
import { callKindOf } from "../../src/server/clients/call_kinds.ts";
import { methodOf } from "../database/method_names.ts";

/** `Database` has a method of this name already. */
const TAKEN = ["restore"];
const OVERLOAD = /^ {4}(\w+)\((.*)\): Result<(.*), Context>;$/gm;
/** ioredis flattens these arguments, or calls back. */
const OWN_FORMS =
  /\b(object|Map<|callback: )|(?<!\.\.\.)\b\w+: (\([^()]*\)|\w+)\[\]/;

const kindOf = ({ name }: CommandSpec): string =>
  callKindOf(COMMAND_TABLE, [name]);

function specsWithMethods(): CommandSpec[] {
  return commandSpecs().filter((spec) =>
    /^[a-z][\w.-]*$/.test(spec.name) && !TAKEN.includes(spec.name) &&
    !["feed", "unpaired"].includes(kindOf(spec))
  );
}

/** The commands that get a method. */
export function commandNames(): string[] {
  return specsWithMethods().map(({ name }) => name);
}

/** The reply as `call` gives it, which is the shape of RESP2. */
function replyOf(declared: string): string {
  return declared
    .replace(/^RespShape<Resp2<(.*)>, Resp3<.*$/, "$1")
    .replace("Record<string, string>", "string[]")
    .replaceAll(/\bunknown\b/g, "Reply");
}

/** ioredis's overloads by the names of its methods, without those in forms of its own. */
function ioredisOverloads(): Map<string, Set<string>> {
  const path = new URL(
    "utils/RedisCommander.d.ts",
    import.meta.resolve("ioredis"),
  );
  const overloads = new Map<string, Set<string>>();
  for (
    const [, name, all, reply] of Deno.readTextFileSync(path).matchAll(OVERLOAD)
  ) {
    const declared = all.replace(/(, )?callback\?: .*$/, "");
    if (OWN_FORMS.test(declared.replaceAll(/\.\.\.\w+: /g, "..."))) continue;
    const parameters = declared
      .replaceAll(
        /RedisKey|RedisValue|string \| Buffer( \| number)?/g,
        "Argument",
      );
    if (/Buffer|Context/.test(parameters + replyOf(reply))) continue;
    const signature = `(${parameters}): Promise<${replyOf(reply)}>`;
    overloads.set(name, (overloads.get(name) ?? new Set()).add(signature));
  }
  return overloads;
}

/** The arguments that always come first have names, and the others are a rest. */
function signatureOf({ arguments: specs = [], arity }: CommandSpec): string {
  const end = specs.findIndex((
    { optional, multiple, token, arguments: parts },
  ) => optional || multiple || token || parts);
  const parameters = specs.slice(0, end < 0 ? undefined : end)
    .map(({ name }) => `${methodOf(name).replaceAll(/\W/g, "_")}_: Argument`);
  if (arity !== parameters.length + 1) parameters.push("...more: Argument[]");
  return `<Result = Reply>(...args: [${
    parameters.join(", ").replaceAll("_:", ":")
  }]): Promise<Result>`;
}

/** The declarations that take the place of `commands.d.ts`. */
export function commandTypes(): string {
  const overloads = ioredisOverloads();
  const methods = (isOfTransaction: boolean): string =>
    specsWithMethods()
      .filter((spec) => (kindOf(spec) === "transaction") === isOfTransaction)
      .map((spec) =>
        `  /** ${spec.summary.replaceAll("*/", "* /")} */\n` +
        [...overloads.get(spec.name) ?? [signatureOf(spec)]]
          .map((signature) => `  ${methodOf(spec.name)}${signature};\n`).join(
            "",
          )
      ).join("");
  return `
// Generated from AiKv's command table and ioredis's types (see LICENSES.txt).

export interface CommandMethods {\n${methods(false)}}

export interface TransactionMethods {\n${methods(true)}}
`;
}
