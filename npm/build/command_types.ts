/**
 * The types of the methods for commands. The command table says which there are, and gives
 * their summaries and arguments. The types of the replies come from two client libraries,
 * and from a list of corrections.
 */

import { COMMAND_TABLE, commandSpecs } from "../../src/composition/mod.ts";
import type { ArgumentSpec, CommandSpec } from "../../src/framework/spec.ts";
import { callKindOf } from "../../src/server/clients/call_kinds.ts";
import { methodOf } from "../database/method_names.ts";
import type { OptionTable } from "../database/object_arguments.ts";
import {
  ioredisDeclares,
  ioredisReply,
  nodeRedisReply,
} from "./client_replies.ts";
import {
  type CommandOption,
  labelOf,
  leadingOf,
  optionsOf,
  wordsOf,
} from "./command_syntax.ts";
import { OWN_REPLIES } from "./own_replies.ts";

/** `Database` has a method of this name already. */
const TAKEN = ["restore"];
const DECLARATIONS = ["commands", "objects", "replies"];
const FIELDS = "fields: Fields<Given>";
/** The parameters of the commands whose pairs may be an object: see object_arguments.ts. */
const WITH_FIELDS: Readonly<Record<string, string>> = {
  hset: `key: Argument, ${FIELDS}`,
  hmset: `key: Argument, ${FIELDS}`,
  mset: FIELDS,
  msetnx: FIELDS,
  xadd:
    `...args: [key: Argument, ...options: Argument[], id: Argument, ${FIELDS}]`,
  zadd:
    '...args: [key: Argument, ...options: ("NX" | "XX" | "GT" | "LT" | "CH")[], scores: Fields<Given, number | string>]',
};

/** One overload of a method. */
interface Signature {
  readonly typeParameters: readonly string[];
  readonly parameters: string;
  readonly reply: string;
}

const kindOf = (...words: string[]): string => callKindOf(COMMAND_TABLE, words);

function hasOneReply(...words: string[]): boolean {
  return !["feed", "unpaired"].includes(kindOf(...words));
}

function specsWithMethods(): CommandSpec[] {
  return commandSpecs().filter(({ name }) =>
    /^[a-z][\w.-]*$/.test(name) && !TAKEN.includes(name) && hasOneReply(name)
  );
}

/** The commands that get a method. */
export function commandNames(): string[] {
  return specsWithMethods().map(({ name }) => name);
}

/** The commands whose options may be an object. */
export function commandOptions(): OptionTable {
  return Object.fromEntries(
    specsWithMethods().flatMap((spec) => {
      const counts = optionsOf(spec)
        ?.map(({ name, values }) => [name, values.length]);
      if (counts === undefined) return [];
      return [[spec.name, [
        leadingOf(spec).length,
        Object.fromEntries(counts),
      ]]];
    }),
  );
}

/** The type of the reply to a command such as `get` or `client id`. */
function replyOf(name: string): string {
  if (name.endsWith(" help") && !OWN_REPLIES.has(name)) return "string[]";
  return OWN_REPLIES.get(name) ?? ioredisReply(name) ?? nodeRedisReply(name) ??
    OWN_REPLIES.get(name.split(" ")[0]) ?? "Reply";
}

function unionOf(words: readonly string[]): string {
  return words.map((word) => JSON.stringify(word)).join(" | ");
}

function argumentType(words: readonly string[]): string {
  return words.length === 0 ? "Argument" : `Option<${unionOf(words)}>`;
}

function leadingParameters(spec: CommandSpec): string[] {
  return leadingOf(spec).map((one) => `${labelOf(one)}: Argument`);
}

function valuesByWord(options: readonly CommandOption[]): string {
  const properties = options.map(({ name, values }) =>
    `"${name.toUpperCase()}": [${values.map(() => "Argument").join(", ")}]`
  );
  return `{ ${properties.join("; ")} }`;
}

/** The arguments that always come first have names, and the others may come in any order. */
function plainSignature(spec: CommandSpec, container?: string): Signature {
  const { name, arity } = spec;
  const reply = replyOf(container ? `${container} ${name}` : name);
  const parameters = [
    ...container ? [`subcommand: ${unionOf([name.toUpperCase(), name])}`] : [],
    ...leadingParameters(spec),
  ];
  const typeParameters: string[] = [];
  let rest = `${argumentType(wordsOf(spec.arguments))}[]`;
  // The table does not list all the options that the commands of modules accept.
  const options = ioredisDeclares(container ?? name) && optionsOf(spec);
  if (options || /\bOptions\b/.test(reply)) {
    typeParameters.push(`const Options extends readonly ${rest}`);
    rest = options ? `Spelled<Options, ${valuesByWord(options)}>` : "Options";
  }
  if (arity !== parameters.length + 1) parameters.push(`...more: ${rest}`);
  // A label may be a reserved word, which the name of a parameter may not.
  let all = `[${parameters.join(", ")}]`;
  if (/\bArgs\b/.test(reply)) {
    typeParameters.push(`const Args extends readonly ${all}`);
    all = "Args";
  }
  return { typeParameters, parameters: `...args: ${all}`, reply };
}

function valueType({ type, arguments: choices }: ArgumentSpec): string {
  if (type === "oneof") return argumentType(wordsOf(choices));
  const isNumber = ["integer", "double", "unix-time"].includes(type);
  return isNumber ? "number | bigint | string" : "Argument";
}

function optionProperty({ name, values }: CommandOption): string {
  const tuple = values.map((one) => `${labelOf(one)}: ${valueType(one)}`);
  const type = values.length === 0
    ? "boolean"
    : values.length === 1
    ? valueType(values[0])
    : `readonly [${tuple.join(", ")}]`;
  return `readonly "${name}"?: ${type} | undefined`;
}

/** The overload whose last argument is an object, if the command has one. */
function objectSignatures(spec: CommandSpec): Signature[] {
  const reply = replyOf(spec.name);
  if (spec.name in WITH_FIELDS) {
    return [{
      typeParameters: ["Given extends object"],
      parameters: WITH_FIELDS[spec.name],
      reply: reply.replaceAll(/\bOptions\b/g, "[]"),
    }];
  }
  const options = optionsOf(spec);
  if (options === undefined) return [];
  const type = `{ ${options.map(optionProperty).join("; ")} }`;
  const isGeneric = /\bOptions\b/.test(reply);
  const last = `options: ${isGeneric ? `Only<Given, ${type}>` : type}`;
  return [{
    typeParameters: isGeneric ? [`const Given extends ${type}`] : [],
    parameters: `...args: [${[...leadingParameters(spec), last].join(", ")}]`,
    reply: reply.replaceAll(/\bOptions\b/g, "[Given]"),
  }];
}

function overloadOf({ typeParameters, parameters, reply }: Signature): string {
  const head = typeParameters.length > 0
    ? `<${typeParameters.join(", ")}>`
    : "";
  return `${head}(${parameters}): Promise<${reply}>`;
}

/** The context of a call may narrow the type of the reply, as in `JSON.parse(await db.jsonGet("k"))`. */
function narrowable(
  { typeParameters, parameters, reply }: Signature,
): Signature {
  // Without a default, a single type argument cannot be taken for another parameter.
  const fallback = typeParameters.length > 0 ? "" : ` = ${reply}`;
  return {
    typeParameters: [...typeParameters, `Result extends ${reply}${fallback}`],
    parameters,
    reply: "Result",
  };
}

/** Whether a caller may state the type of the reply: for modules, scripts and `ARGREP`. */
function takesResultType({ name, subcommands = [] }: CommandSpec): boolean {
  const isAnything = replyOf(name) === "Reply" && subcommands.length === 0;
  return !ioredisDeclares(name) || isAnything || name === "argrep";
}

/** The declarations of one method. */
function methodDeclarations(spec: CommandSpec): string {
  const { name, arity, summary, subcommands = [] } = spec;
  const isOpen = takesResultType(spec);
  const declare = (text: string, signature: Signature): string =>
    `  /** ${text.replaceAll("*/", "* /")} */\n` +
    `  ${methodOf(name)}${overloadOf(signature)};\n`;
  const typed = (text: string, signature: Signature): string =>
    declare(text, isOpen ? narrowable(signature) : signature);
  const stated = (parameters: string): string =>
    declare(summary, {
      typeParameters: ["Result = Reply"],
      parameters,
      reply: "Result",
    });
  if (subcommands.length === 0) {
    const leading = leadingParameters(spec);
    if (arity !== leading.length + 1) leading.push("...more: Argument[]");
    return [...objectSignatures(spec), plainSignature(spec)]
      .map((signature) => typed(summary, signature)).join("") +
      (isOpen ? stated(`...args: [${leading.join(", ")}]`) : "");
  }
  const alone = { typeParameters: [], parameters: "", reply: replyOf(name) };
  return (arity === -1 ? typed(summary, alone) : "") +
    subcommands.filter((one) => hasOneReply(name, one.name))
      .map((one) => typed(one.summary, plainSignature(one, name))).join("") +
    stated("...args: Argument[]");
}

/** The declarations that take the place of the import in aikv.d.ts. */
export function commandTypes(): string {
  const written = DECLARATIONS.map((name) =>
    Deno.readTextFileSync(new URL(`../${name}.d.ts`, import.meta.url))
      .replaceAll(/^(\/\/.*|import [^;]*;)\n/gm, "")
  );
  const methods = (isOfTransaction: boolean): string =>
    specsWithMethods()
      .filter(({ name }) =>
        (kindOf(name) === "transaction") === isOfTransaction
      )
      .map(methodDeclarations).join("");
  return `${written.join("")}
// Generated from AiKv's command table, and from the types of ioredis and node-redis.

export interface CommandMethods {\n${methods(false)}}

export interface TransactionMethods {\n${methods(true)}}
`;
}
