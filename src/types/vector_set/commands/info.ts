/** How vector sets are kept, and the vectors in them. */

import {
  TYPE_VECTOR_SET,
  VECTOR_BIN,
  VECTOR_F32,
  VECTOR_Q8,
} from "../../../core/mod.ts";
import { type Call, WRONG } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { counting } from "../../_handlers.ts";

/** `VCARD` */
export const vcard: CommandSpec = {
  name: "vcard",
  summary: "Counts a vector set's elements.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(1)",
  arity: 2,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key")],
  handler: counting(TYPE_VECTOR_SET, (x, entry) => x.vectorSetCount(entry)),
};

/** `VDIM` */
export const vdim: CommandSpec = {
  ...vcard,
  name: "vdim",
  summary: "Reports how many components a set's vectors have.",
  handler: vdimHandler,
};

/** `VEMB` */
export const vemb: CommandSpec = {
  name: "vemb",
  summary: "Reads an element's vector, as far as quantization has kept it.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(log N + D) for N elements of D dimensions",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [key("key"), string("element"), token("raw", "RAW", OPTIONAL)],
  handler: vembHandler,
};

/** `VLINKS` */
export const vlinks: CommandSpec = {
  name: "vlinks",
  summary: "Lists an element's HNSW links, layer by layer.",
  since: "8.0.0",
  group: "vector_set",
  complexity: "O(log N + L) for N elements and L links",
  arity: -3,
  flags: ["readonly", "fast"],
  keys: [keyAt(1, "RO", "access")],
  arguments: [
    key("key"),
    string("element"),
    token("withscores", "WITHSCORES", OPTIONAL),
  ],
  handler: vlinksHandler,
};

/** `VINFO` */
export const vinfo: CommandSpec = {
  ...vcard,
  name: "vinfo",
  summary: "Reports a vector set's size, quantization and graph settings.",
  handler: vinfoHandler,
};

function vdimHandler(call: Call): void {
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) call.reply.error("ERR key does not exist");
  else call.reply.integer(call.x.vectorSetDimension(entry));
}

function vembHandler(call: Call): void {
  const { argc, reply, x } = call;
  for (let i = 3; i < argc; i++) {
    if (!call.argIs(i, "raw")) return reply.error("ERR invalid option");
  }
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) reply.null();
  else x.vectorSetVectorReply(entry, 2, argc > 3 ? 1 : 0);
}

function vlinksHandler(call: Call): void {
  const { argc, reply, x } = call;
  if (argc > 4 || argc === 4 && !call.argIs(3, "withscores")) {
    return reply.error(errors.wrongArityOf(call.entry));
  }
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) reply.null();
  else x.vectorSetLinksReply(entry, 2, argc === 4 ? 1 : 0);
}

const QUANTISATION_NAMES: Readonly<Record<number, string>> = {
  [VECTOR_F32]: "f32",
  [VECTOR_Q8]: "int8",
  [VECTOR_BIN]: "bin",
};

function vinfoHandler(call: Call): void {
  const { reply, x } = call;
  const entry = call.lookupReadOf(1, TYPE_VECTOR_SET);
  if (entry === WRONG) return;
  if (entry === 0) return reply.nullArray();
  const figures: readonly (readonly [string, number])[] = [
    ["hnsw-m", x.vectorSetM(entry)],
    ["vector-dim", x.vectorSetDimension(entry)],
    ["projection-input-dim", x.vectorSetInputDimension(entry)],
    ["size", x.vectorSetCount(entry)],
    ["max-level", x.vectorSetLevel(entry)],
    ["attributes-count", x.vectorSetAttributesCount(entry)],
    ["vset-uid", x.vectorSetUid(entry)],
    ["hnsw-max-node-uid", x.vectorSetLastId(entry)],
  ];
  reply.map(1 + figures.length);
  reply.simple("quant-type");
  reply.simple(QUANTISATION_NAMES[x.vectorSetQuantisation(entry)]);
  for (const [name, value] of figures) {
    reply.simple(name);
    reply.integer(value);
  }
}
