/**
 * Versions of the formats that the nodes of a cluster share. Each node publishes the
 * highest versions that it reads, and refuses nodes that lack one of its own (decision 0035).
 * Stored values of all lower versions are read too.
 */

import { AIKV_VERSION } from "../../base/version.ts";
import { jsonObject } from "../json_object.ts";
import type { NodeFacts } from "./node_facts.ts";

/** The highest version of each format, by its name; an absent name counts as 0. */
export type Formats = Readonly<Record<string, number>>;

/** The formats that this release reads. */
export const FORMATS = {
  /** Messages between nodes. Each connection negotiates its own version. */
  bus: 1,
  /** The entries of the catalog, and the login of nodes (decision 0035).  */
  catalog: 2,
  /** The cluster's document. Version 2 is a delta (document_delta.ts). */
  document: 2,
  /** Feeds of events and the question for key counts (decision 0040). */
  events: 2,
  /** The slot journal in a shard's record (R29, S9 to S11). */
  journal: 1,
  /** A shard's record. */
  record: 1,
  /** The search catalog in the store, and the commands that query a shard (decision 0080). */
  search: 1,
  /** The store's keys, and the log of a `file:` store. */
  store: 1,
  /** The messages and records of cross-shard transactions. */
  transactions: 4,
} as const;

/** One of the formats that this release knows. */
export type FormatName = keyof typeof FORMATS;

const TITLES: Readonly<Record<FormatName, string>> = {
  bus: "cluster bus protocol",
  catalog: "cluster catalog",
  document: "cluster configuration",
  events: "event feed",
  journal: "slot journal",
  record: "shard record",
  search: "search catalog",
  store: "cluster store",
  transactions: "transaction protocol",
};

/** Formats as nodes publish and show them: `bus=1,document=2`. */
export function formatsText(formats: Formats): string {
  return Object.entries(formats).map((entry) => entry.join("=")).join();
}

/** Reads what a node has published. Names that this release does not know are kept. */
export function parseFormats(text: string): Formats {
  const entries = text.split(",")
    .filter((part) => /^[a-z][a-z_]{0,31}=\d{1,9}$/.test(part))
    .map((part) => part.split("="))
    .map(([name, version]) => [name, Number(version)] as const);
  return Object.fromEntries(entries);
}

/** The highest version of each format that this node reads, and all that have published these texts. */
export function commonFormats(published: Iterable<string>): Formats {
  const all = [...new Set(published)].map(parseFormats);
  return Object.fromEntries(
    Object.entries(FORMATS).map(([name, version]) => [
      name,
      Math.min(version, ...all.map((formats) => formats[name] ?? 0)),
    ]),
  );
}

/** The formats that this node publishes. */
export const FORMATS_TEXT: string = formatsText(FORMATS);

/** Whether a node has registered with a release that lacks a format of this one. */
export function isOutdated({ run, formats }: NodeFacts): boolean {
  return run !== "" && formats !== FORMATS_TEXT &&
    formatsText(commonFormats([formats])) !== FORMATS_TEXT;
}

/** Says what to do about a version that this release does not read. */
export function newerFormatText(name: FormatName, version: number): string {
  return `The ${
    TITLES[name]
  } has format ${version}, but AiKv ${AIKV_VERSION} on this node reads only up to format ${
    FORMATS[name]
  }. Upgrade this node`;
}

/** The {@linkcode newerFormatText} for a JSON text of the store, if its `format` is newer. */
export function newerFormatOf(
  name: FormatName,
  json: string,
): string | undefined {
  // All releases write the format first, and documents are too long to parse twice.
  const version = Number(
    /^\{"format":(\d+)[,}]/.exec(json)?.[1] ?? jsonObject(json).format,
  );
  return version > FORMATS[name] ? newerFormatText(name, version) : undefined;
}
