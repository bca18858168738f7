/**
 * Translates the auxiliary data that RediSearch writes into an RDB to the commands that
 * define the same indexes and dictionaries (docs/internals/formats/search.md).
 */

import { toText } from "../../base/byte_string.ts";
import { type ModuleData, moduleDataText } from "../../base/rdb_names.ts";
import { OMISSIONS } from "../model/schema.ts";
import type { Command } from "./catalog.ts";
import { catalogOf } from "./changes.ts";

/** The encodings of indexes that are known, and the first with each change. */
const ENCODING = {
  first: 17,
  json: 18,
  blobSize: 20,
  multi: 21,
  geometry: 23,
  indexAll: 24,
  vamana: 25,
  rerank: 27,
  quantization: 28,
  // This one changes only the indexes that Redis Enterprise keeps on disk.
  last: 29,
};

const INDEX = { stopWords: 0x8, synonyms: 0x100, temporary: 0x200 };
/** The flag of each part that an index stores unless an option omits it. */
const STORED = { NOOFFSETS: 0x1, NOFIELDS: 0x2, NOFREQS: 0x10, NOHL: 0x40 };
const TYPES: Readonly<Record<number, string>> = {
  0x1: "TEXT",
  0x2: "NUMERIC",
  0x4: "GEO",
  0x8: "TAG",
  0x10: "VECTOR",
  0x20: "GEOSHAPE",
};
/** The options of a field by their bits, in the order in which `FT.CREATE` takes them. */
const FIELD_OPTIONS = Object.entries({
  NOSTEM: 0x2,
  WITHSUFFIXTRIE: 0x40,
  INDEXEMPTY: 0x100,
  INDEXMISSING: 0x200,
  SORTABLE: 0x1,
  UNF: 0x20,
  NOINDEX: 0x4,
});
const FIELD_PHONETIC = 0x8;
const TAG_CASE_SENSITIVE = 0x1;
const ALGORITHM = { flat: 0, hnsw: 1, tiered: 2, vamana: 3 };
const COMPONENTS = "FLOAT32 FLOAT64 BFLOAT16 FLOAT16 INT8 UINT8".split(" ");
/** The compressions of `SVS-VAMANA`: a byte each for the bits, the residual's bits and LeanVec. */
const COMPRESSIONS: Readonly<Record<number, string>> = {
  // Plain 8-bit codes, which `FT.CREATE` has no name for.
  0x1: "LVQ8",
  0x4: "LVQ4",
  0x8: "LVQ8",
  0x404: "LVQ4x4",
  0x804: "LVQ4x8",
  0x10804: "LeanVec4x8",
  0x10808: "LeanVec8x8",
};
const METRICS = ["L2", "IP", "COSINE"];
const LANGUAGES = `english arabic basque catalan chinese danish dutch finnish
  french german greek hindi hungarian italian indonesian irish lithuanian nepali
  norwegian portuguese romanian russian spanish swedish tamil turkish armenian
  serbian yiddish tagalog malay`.split(/\s+/);

class UnknownLayout extends Error {}

/** Reads the values in order. */
class Values {
  #at = 0;

  constructor(readonly data: ModuleData) {}

  get isAtEnd(): boolean {
    return this.#at === this.data.values?.length;
  }

  number(): number {
    const value = this.data.values?.[this.#at++];
    if (typeof value !== "number") throw new UnknownLayout();
    return value;
  }

  /** Skips numbers that AiKv has no use for. */
  skip(count: number): void {
    while (count-- > 0) this.number();
  }

  /** A string, without the NUL that most are saved with. */
  text(): string {
    const value = this.data.values?.[this.#at++];
    if (typeof value !== "string") throw new UnknownLayout();
    return value.endsWith("\0") ? value.slice(0, -1) : value;
  }

  /** A count, and that many items. */
  list<Item>(read: () => Item): Item[] {
    const items: Item[] = [];
    for (let left = this.number(); left > 0; left--) items.push(read());
    return items;
  }

  /** A flag, and a string if it is set. Returns the option with it, or nothing. */
  option(name: string): string[] {
    return this.number() === 0 ? [] : [name, this.text()];
  }
}

/** The result of translating a module's auxiliary data. */
export interface Import {
  /** The commands that define what AiKv supports. */
  readonly commands: readonly Command[];
  /** The name of each part that it does not support, with the reason. */
  readonly omissions: readonly string[];
}

/** Translates the data of `ft_index0` or `scdtype00`. Any other data is one omission. */
export function importModuleData(data: ModuleData): Import {
  const commands = readCommands(new Values(data));
  if (commands === undefined) {
    return { commands: [], omissions: [moduleDataText(data)] };
  }
  const refused = new Map<Command, string>();
  catalogOf(commands, (command, problem) => {
    const [name, subject] = command;
    refused.set(
      command,
      toText(`the search definition ${name} ${subject} (${problem})`),
    );
  });
  return {
    commands: commands.filter((command) => !refused.has(command)),
    omissions: [...new Set(refused.values())],
  };
}

/** Returns undefined if the layout is unknown. */
function readCommands(values: Values): Command[] | undefined {
  try {
    const read = values.data.type === "ft_index0" ? readIndex : readDictionary;
    const commands = values.list(() => read(values)).flat();
    return values.isAtEnd ? commands : undefined;
  } catch (error) {
    if (error instanceof UnknownLayout) return undefined;
    throw error;
  }
}

function readDictionary(values: Values): Command[] {
  const name = values.text();
  const words = values.list(() => {
    const word = values.text();
    values.skip(1);
    return word;
  });
  return words.length === 0 ? [] : [["FT.DICTADD", name, ...words]];
}

function readIndex(values: Values): Command[] {
  const { version } = values.data;
  if (version < ENCODING.first || version > ENCODING.last) {
    throw new UnknownLayout();
  }
  const name = values.text();
  const flags = values.number();
  const fields = values.list(() => readField(values)).flat();
  const options = [
    ...readRule(values),
    ...flags & INDEX.stopWords
      ? counted("STOPWORDS", values.list(() => values.text()))
      : [],
  ];
  const synonyms = !(flags & INDEX.synonyms) ? [] : values.list(() => {
    const term = values.text();
    return values.list(() => ["FT.SYNUPDATE", name, values.text(), term]);
  }).flat();
  const idleMs = values.number();
  const aliases = values.list(() => ["FT.ALIASADD", values.text(), name]);
  if (flags & INDEX.temporary) {
    options.push("TEMPORARY", String(Math.ceil(idleMs / 1000)));
  }
  options.push(...OMISSIONS.filter((name) => !(flags & STORED[name])));
  const create = ["FT.CREATE", name, ...options, "SCHEMA", ...fields];
  return [create, ...synonyms, ...aliases];
}

function counted(name: string, items: readonly string[]): string[] {
  return [name, String(items.length), ...items];
}

function readRule(values: Values): string[] {
  const options = [
    ...["ON", values.text()],
    ...counted("PREFIX", values.list(() => values.text())),
    ...values.option("FILTER"),
    ...values.option("LANGUAGE_FIELD"),
    ...values.option("SCORE_FIELD"),
    ...values.option("PAYLOAD_FIELD"),
  ];
  options.push("SCORE", String(values.number()));
  options.push("LANGUAGE", LANGUAGES[values.number()] ?? "unknown");
  if (values.data.version >= ENCODING.indexAll) values.skip(1);
  return options;
}

function readField(values: Values): string[] {
  const name = values.text();
  const hasPath = values.data.version >= ENCODING.json && values.number() !== 0;
  const words = hasPath ? [values.text(), "AS", name] : [name];
  const type = TYPES[values.number()];
  if (type === undefined) throw new UnknownLayout();
  const options = values.number();
  values.skip(1);
  words.push(type);
  if (type === "TEXT") {
    values.skip(1);
    words.push("WEIGHT", String(values.number()));
  } else if (type === "TAG") {
    if (values.number() & TAG_CASE_SENSITIVE) words.push("CASESENSITIVE");
    const separator = values.text();
    if (separator !== "") words.push("SEPARATOR", separator);
  } else if (type === "VECTOR") words.push(...readVector(values));
  else if (type === "GEOSHAPE") {
    const isSpherical = values.data.version >= ENCODING.geometry &&
      values.number() !== 0;
    words.push(isSpherical ? "SPHERICAL" : "FLAT");
  }
  // The matcher's language is not saved, and makes no difference.
  if (options & FIELD_PHONETIC) words.push("PHONETIC", "dm:en");
  const names = FIELD_OPTIONS.filter(([, bit]) => options & bit);
  return [...words, ...names.map(([option]) => option)];
}

function readVector(values: Values): string[] {
  const { version } = values.data;
  if (version >= ENCODING.blobSize) values.skip(1);
  let algorithm = values.number();
  let threshold = 0;
  if (algorithm === ALGORITHM.tiered) {
    algorithm = values.number();
    threshold = values.number();
  }
  const words = [
    ...["TYPE", COMPONENTS[values.number()] ?? "unknown"],
    ...["DIM", String(values.number())],
    ...["DISTANCE_METRIC", METRICS[values.number()] ?? "unknown"],
  ];
  if (version >= ENCODING.multi) values.skip(1);
  const hasCapacity = version < ENCODING.vamana;
  if (algorithm === ALGORITHM.flat) {
    if (hasCapacity) values.skip(2);
    return counted("FLAT", words);
  }
  if (algorithm === ALGORITHM.vamana) {
    return counted("SVS-VAMANA", [...words, ...readVamana(values, threshold)]);
  }
  if (algorithm !== ALGORITHM.hnsw) throw new UnknownLayout();
  if (hasCapacity) values.skip(1);
  for (const name of ["M", "EF_CONSTRUCTION", "EF_RUNTIME"]) {
    words.push(name, String(values.number()));
  }
  // 0 stands for the default.
  const epsilon = hasCapacity ? 0 : values.number();
  if (epsilon !== 0) words.push("EPSILON", String(epsilon));
  // The compression and its training threshold have no effect in AiKv.
  if (version >= ENCODING.quantization) values.skip(2);
  if (version >= ENCODING.rerank) values.skip(1);
  return counted("HNSW", words);
}

/** The parameters of `SVS-VAMANA`. An unknown compression makes `FT.CREATE` refuse the index. */
function readVamana(values: Values, trainingThreshold: number): string[] {
  const code = values.number();
  const compression = COMPRESSIONS[code] ?? "unknown";
  const degree = values.number();
  const constructionWindow = values.number();
  const reducedDimension = values.number();
  const parameters = {
    GRAPH_MAX_DEGREE: degree,
    CONSTRUCTION_WINDOW_SIZE: constructionWindow,
    SEARCH_WINDOW_SIZE: values.number(),
    EPSILON: values.number(),
    // Without compression, the threshold is Redis's own, and `FT.CREATE` takes none.
    ...code !== 0 &&
      { COMPRESSION: compression, TRAINING_THRESHOLD: trainingThreshold },
    ...compression.startsWith("LeanVec") && { REDUCE: reducedDimension },
  };
  // 0 stands for the default.
  return Object.entries(parameters).filter(([, value]) => value !== 0).flat()
    .map(String);
}
