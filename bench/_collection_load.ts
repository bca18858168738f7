/** Large collections of each type, and the commands that are measured on them. */

import type { Target } from "./_string_load.ts";
import {
  element,
  type Pipeline,
  sendPipelines,
  Template,
} from "./_template_load.ts";

/** In templates, `#` is the number of a collection and `@` that of an element. */
const KEY = "c:######";
const INDEX = "@".repeat(10);
/** A score, or the part of a value that changes. */
const NUMBER = "%".repeat(10);
/** A prime that scatters the scores of consecutive members. */
const SCORE_STEP = 1_000_003;
/** The bytes of elements in one pipeline while loading. */
const LOADING_BYTES = 64 * 1024;
const LOADING_CLIENTS = 4;

/** The size of a data set. */
export interface Shape {
  readonly collections: number;
  readonly elements: number;
  readonly elementBytes: number;
}

/** Commands that are sent together, for a random element of a random collection. */
export interface Operation {
  readonly name: string;
  readonly isWriting: boolean;
  readonly commands: readonly string[];
}

/** The templates for one type. */
export interface CollectionType {
  /** The command that adds elements, and the arguments for each. */
  readonly add: readonly [command: string, element: string];
  /** Whether that command takes only one element. */
  readonly addsOne?: boolean;
  readonly length: string;
  /** Sent once for each loaded collection. */
  readonly setUp?: string;
  readonly operations: readonly Operation[];
}

function reading(name: string, ...commands: string[]): Operation {
  return { name, isWriting: false, commands };
}

function writing(name: string, ...commands: string[]): Operation {
  return { name, isWriting: true, commands };
}

/** The types by name, with elements of this length. */
export function collectionTypes(bytes: number): Record<string, CollectionType> {
  const member = element(INDEX, bytes);
  const value = element(NUMBER, bytes);
  return {
    hash: {
      add: ["HSET", `${INDEX} ${value}`],
      length: "HLEN",
      operations: [
        reading("HGET", `HGET ${KEY} ${INDEX}`),
        writing("HSET", `HSET ${KEY} ${INDEX} ${value}`),
      ],
    },
    set: {
      add: ["SADD", member],
      length: "SCARD",
      operations: [reading("SISMEMBER", `SISMEMBER ${KEY} ${member}`)],
    },
    zset: {
      add: ["ZADD", `${NUMBER} ${member}`],
      length: "ZCARD",
      operations: [
        reading(
          "ZRANGEBYSCORE",
          `ZRANGEBYSCORE ${KEY} ${NUMBER} +inf LIMIT 0 10`,
        ),
        reading("ZRANK", `ZRANK ${KEY} ${member}`),
        writing("ZADD", `ZADD ${KEY} ${NUMBER} ${member}`),
      ],
    },
    list: {
      add: ["RPUSH", value],
      length: "LLEN",
      operations: [
        writing("LPUSH, RPOP", `LPUSH ${KEY} ${value}`, `RPOP ${KEY}`),
      ],
    },
    stream: {
      add: ["XADD", `* f ${value}`],
      addsOne: true,
      length: "XLEN",
      setUp: `XGROUP CREATE ${KEY} g 0`,
      operations: [
        writing(
          "XADD, XREADGROUP",
          `XADD ${KEY} * f ${value}`,
          `XREADGROUP GROUP g c COUNT 1 STREAMS ${KEY} >`,
        ),
      ],
    },
  };
}

/** The name of a collection. */
export function collectionKey(collection: number): string {
  return KEY.replace(/#+/, (run) => `${collection}`.padStart(run.length, "0"));
}

/**
 * Writes the collections one after the other; returns the number of elements.
 * @throws {Error} if the last collection does not have them all
 */
export async function fillCollections(
  server: Target,
  type: CollectionType,
  { collections, elements, elementBytes }: Shape,
): Promise<number> {
  const command = new Template(`${type.add[0]} ${KEY}`);
  const item = new Template(type.add[1]);
  const batch = Math.ceil(LOADING_BYTES / elementBytes);
  let next = 0;
  await sendPipelines(server, LOADING_CLIENTS, (pipeline) => {
    const collection = Math.floor(next / elements);
    if (collection === collections) return;
    const first = next % elements;
    const count = Math.min(batch, elements - first);
    const moreArgc = item.argc * (type.addsOne ? 1 : count);
    for (let i = first; i < first + count; i++) {
      if (type.addsOne || i === first) {
        pipeline.add(command, collection, 0, 0, moreArgc);
      }
      pipeline.append(item, collection, i, i * SCORE_STEP % elements);
    }
    next += count;
  });
  using client = await server.connect();
  for (let i = 0; type.setUp !== undefined && i < collections; i++) {
    await client.call(...type.setUp.replace(KEY, collectionKey(i)).split(" "));
  }
  const length = await client.call(type.length, collectionKey(collections - 1));
  if (Number(length) !== elements) {
    throw new Error(`${type.length} is ${length} instead of ${elements}`);
  }
  return next;
}

/** Builds pipelines of at least `depth` commands for this long, from now on. */
export function randomOperations(
  { commands }: Operation,
  { collections, elements }: Shape,
  depth: number,
  seconds: number,
): (pipeline: Pipeline) => void {
  const templates = commands.map((text) => new Template(text));
  const endMs = performance.now() + seconds * 1000;
  const below = (limit: number): number => Math.floor(Math.random() * limit);
  return (pipeline) => {
    if (performance.now() >= endMs) return;
    while (pipeline.commands < depth) {
      const collection = below(collections);
      for (const template of templates) {
        pipeline.add(template, collection, below(elements), below(elements));
      }
    }
  };
}
