/** The generators of commands: a topic per registered type, one for search, and the rest. */

import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import { DATA_TYPES } from "../../src/types/registry.ts";
import type { SeededRandom } from "../_support/random.ts";
import { KEYS } from "../property/_script_commands.ts";
import { makersOf, readsOf } from "../unit/types/suite/_commands.ts";
import {
  type Command,
  Draw,
  type Maker,
} from "../unit/types/suite/_fixture.ts";
import { fixtureOf } from "../unit/types/suite/_fixtures.ts";
import { isExcluded } from "./_exclusions.ts";
import { callOf } from "./_grammar.ts";
import { populateSearch, SEARCH_MAKERS } from "./_search.ts";

export interface Topic {
  readonly name: string;
  /** The folders of the types whose keys it uses. */
  readonly folders: readonly string[];
  readonly makers: readonly Maker[];
  /** Those of them that write, and never block. */
  readonly writes?: readonly Maker[];
  /** Commands that give it something to work on. */
  populate(r: Draw): Command[];
}

/** With three shards, each tag starts in another one. */
export const TAGS = ["{a}", "{a}", "{b}", "{b}", "{c}"];

export function keysFor(folder: string): string[] {
  return TAGS.map((tag, index) => `${folder}:${tag}${index}`);
}

/** Draws keys that are meant for one of the topic's types, and now and then any of `folders`. */
export function drawFor(
  random: SeededRandom,
  topic: Topic,
  folders: readonly string[],
): Draw {
  return new Draw(random, (folder = random.pick(topic.folders)) => {
    const isAny = !folders.includes(folder) || random.chance(0.04);
    return random.pick(keysFor(isAny ? random.pick(folders) : folder));
  });
}

/** These make sense only in a sequence, or reply only later, so `_ways.ts` and `_dialogues.ts` send them. */
const SEQUENCED =
  /^(multi|exec|discard|(un)?watch|unlinkmatch|eval.*|fcall.*|(script|function)\|(?!help|list).*)$/;

/** Makers for the commands of a type, of `"search"`, or of neither. */
function fromSpecs(owner: unknown): Maker[] {
  return COMMAND_TABLE.entries.filter((entry) => {
    const { spec } = entry.parent ?? entry;
    const found = spec.group === "search"
      ? "search"
      : DATA_TYPES.find(({ commands }) => commands.includes(spec));
    return found === owner && !isExcluded(entry) &&
      !SEQUENCED.test(entry.fullName);
  }).map((entry) => (r) => callOf(entry, r));
}

function topicOf(type: typeof DATA_TYPES[number]): Topic {
  const fixture = fixtureOf(type.name);
  return {
    name: fixture.folder,
    folders: [fixture.folder],
    writes: fixture.writes,
    makers: [
      ...makersOf(fixture),
      ...fixture.reads("").map((_, at) => (r) => readsOf(fixture, r.key())[at]),
      ...fromSpecs(type),
    ],
    populate: (r) =>
      keysFor(fixture.folder).filter(() => r.below(5) > 0).flatMap((key) => [
        ["DEL", key],
        ...r.pick(fixture.samples).commands(key),
        ...r.below(3) === 0 ? [["PEXPIRE", key, r.ms()]] : [],
      ]),
  };
}

export const TOPICS: readonly Topic[] = [...DATA_TYPES.map(topicOf), {
  name: "search",
  folders: ["hash", "json"],
  makers: [...SEARCH_MAKERS, ...fromSpecs("search")],
  populate: populateSearch,
}];

/** The commands that belong to no type. Every workload has some of them. */
export const GENERAL: Topic = {
  name: "general",
  folders: [],
  makers: [...KEYS, ...fromSpecs(undefined)],
  populate: () => [],
};
