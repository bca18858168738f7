/** The types of replies in RESP2, as far as the declarations of ioredis and node-redis have them. */

import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname } from "node:path";

const IOREDIS_OVERLOAD = /^ {4}(\w+)\((.*)\): Result<(.*), Context>;$/gm;
/** The package and the folder in which node-redis defines the commands with a prefix. */
const NODE_REDIS_FOLDERS: Readonly<Record<string, readonly [string, string]>> =
  {
    "": ["client", "."],
    bf: ["bloom", "bloom"],
    cf: ["bloom", "cuckoo"],
    cms: ["bloom", "count-min-sketch"],
    tdigest: ["bloom", "t-digest"],
    topk: ["bloom", "top-k"],
    ft: ["search", "."],
    json: ["json", "."],
    ts: ["time-series", "."],
  };
/** The type of a reply that node-redis passes on as it is, or else of what its transform takes. */
const NODE_REDIS_REPLY =
  /\b(?:transformReply|2): \((?:\) => (.*);|reply: ([^,()]*)[,)])/;
/** node-redis's names for the types of RESP, from the inside out. */
const NODE_REDIS_TYPES: readonly (readonly [RegExp, string])[] = [
  [/SimpleStringReply<'(\w+)'>/g, '"$1"'],
  [/(Blob|Simple|Verbatim)StringReply(<string>)?/g, "string"],
  [/NumberReply(<[^<>]*>)?/g, "number"],
  [/NullReply/g, "null"],
  [/SimpleErrorReply/g, "Error"],
  [/Array(?:Reply)?<(\w+)>/g, "$1[]"],
  [/Array(?:Reply)?<([^<>]*)>/g, "($1)[]"],
];
const PLAIN_TYPE = /^(?:string|number|null|Error|"\w+"|[ |()[\]])+$/;

let ioredis: Map<string, Set<string>> | undefined;

/** The replies of all overloads, under names such as `get` and `client id`. */
function readIoredis(): Map<string, Set<string>> {
  const text = Deno.readTextFileSync(
    new URL("utils/RedisCommander.d.ts", import.meta.resolve("ioredis")),
  );
  const replies = new Map<string, Set<string>>();
  for (const [, method, parameters, reply] of text.matchAll(IOREDIS_OVERLOAD)) {
    const subcommand = /subcommand: '([\w-]+)'/.exec(parameters)?.[1];
    const name = subcommand ? `${method} ${subcommand.toLowerCase()}` : method;
    const type = reply.replace(/^RespShape<Resp2<(.*)>, Resp3<.*$/, "$1")
      .replaceAll("'", '"');
    replies.set(name, (replies.get(name) ?? new Set()).add(type));
  }
  return replies;
}

/** Whether ioredis has a method for the command. It has none for JSON, search and other modules. */
export function ioredisDeclares(command: string): boolean {
  return [...(ioredis ??= readIoredis()).keys()]
    .some((name) => name.split(" ")[0] === command);
}

/** Undefined unless all overloads have the same type, and that is a known one. */
export function ioredisReply(name: string): string | undefined {
  const types = [...(ioredis ??= readIoredis()).get(name) ?? []];
  const isKnown = types.length === 1 && !/unknown|Record/.test(types[0]);
  return isKnown ? types[0] : undefined;
}

/** Undefined unless the type consists of strings, numbers, nulls and arrays of them. */
export function nodeRedisReply(name: string): string | undefined {
  const [command, prefix = ""] = name.split(".").reverse();
  const [module, folder] = NODE_REDIS_FOLDERS[prefix] ?? [];
  if (module === undefined) return undefined;
  const manifest = createRequire(import.meta.resolve("redis"))
    .resolve(`@redis/${module}/package.json`);
  const file = command.toUpperCase().replace(" ", "_");
  const path = `${dirname(manifest)}/dist/lib/commands/${folder}/${file}.d.ts`;
  if (!existsSync(path)) return undefined;
  const text = Deno.readTextFileSync(path).replaceAll(/import\(.*?\)\./g, "");
  const [, passed, taken] = NODE_REDIS_REPLY.exec(text) ?? [];
  const type = NODE_REDIS_TYPES.reduce(
    (type, [pattern, plain]) => type.replaceAll(pattern, plain),
    passed ?? taken ?? "",
  );
  return PLAIN_TYPE.test(type) ? type : undefined;
}
