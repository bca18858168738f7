/** The one list of the data types that the console can show and create. */

import { type CollectionType, vectorArguments } from "../keys/collections.ts";
import { CollectionValue } from "../screens/keys/collection_value.tsx";
import { DocumentValue } from "../screens/keys/document_value.tsx";
import { StreamValue } from "../screens/keys/stream_value.tsx";
import { StringText } from "../screens/keys/string_value.tsx";
import { BLOOM } from "./bloom/mod.tsx";
import type { KeyType } from "./key_type.ts";
import { SUGGESTIONS } from "./suggestions/mod.tsx";
import { TIME_SERIES } from "./time_series/mod.tsx";

function tableOf(type: CollectionType): KeyType["View"] {
  return (props) => <CollectionValue {...props} type={type} />;
}

/** In the order of the console's menus. */
export const KEY_TYPES: readonly KeyType[] = [
  {
    name: "string",
    title: "string",
    length: ["STRLEN", "byte"],
    inputs: ["Value"],
    isText: true,
    create: (key, [value]) => ["SET", key, value, "NX"],
    View: StringText,
  },
  {
    name: "hash",
    title: "hash",
    length: ["HLEN", "field"],
    inputs: ["Field", "Value"],
    create: (key, [field, value]) => ["HSET", key, field, value],
    View: tableOf("hash"),
  },
  {
    name: "list",
    title: "list",
    length: ["LLEN", "element"],
    inputs: ["Element"],
    create: (key, [element]) => ["RPUSH", key, element],
    View: tableOf("list"),
  },
  {
    name: "set",
    title: "set",
    length: ["SCARD", "member"],
    inputs: ["Member"],
    create: (key, [member]) => ["SADD", key, member],
    View: tableOf("set"),
  },
  {
    name: "zset",
    title: "sorted set",
    length: ["ZCARD", "member"],
    inputs: ["Member", "Score"],
    create: (key, [member, score]) => ["ZADD", key, score, member],
    View: tableOf("zset"),
  },
  {
    name: "stream",
    title: "stream",
    length: ["XLEN", "entry", "entries"],
    inputs: ["Field", "Value"],
    create: (key, [field, value]) => ["XADD", key, "*", field, value],
    View: StreamValue,
  },
  {
    name: "array",
    title: "array",
    length: ["ARCOUNT", "value"],
    inputs: ["Value"],
    create: (key, [value]) => ["ARINSERT", key, value],
    View: tableOf("array"),
  },
  {
    name: "vectorset",
    title: "vector set",
    length: ["VCARD", "element"],
    inputs: ["Element", "Vector"],
    create: (
      key,
      [element, vector],
    ) => ["VADD", key, ...vectorArguments(vector), element],
    View: tableOf("vectorset"),
  },
  {
    name: "ReJSON-RL",
    title: "JSON",
    length: undefined,
    inputs: ["Document"],
    isText: true,
    create: (key, [document]) => ["JSON.SET", key, "$", document, "NX"],
    View: DocumentValue,
  },
  BLOOM,
  SUGGESTIONS,
  TIME_SERIES,
];

/** The type with a name as TYPE replies it. */
export function findKeyType(name: string): KeyType | undefined {
  return KEY_TYPES.find((type) => type.name === name);
}

export function typeTitle(name: string): string {
  return findKeyType(name)?.title ?? name;
}
