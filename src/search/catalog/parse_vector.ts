/** Parses the algorithm and the parameters of a vector field. */

import { type Arguments, badArguments } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import {
  COMPONENTS,
  type Draft,
  type GeoField,
  type VamanaSettings,
  type VectorField,
} from "../model/schema.ts";
import { VECTOR_DIMENSION_MAX, VECTOR_M_MAX } from "../vector/mod.ts";

const MANDATORY = ["TYPE", "DIM", "DISTANCE_METRIC"] as const;
const PARAMETERS = {
  FLAT: [...MANDATORY, "INITIAL_CAP", "BLOCK_SIZE"],
  HNSW: [
    ...MANDATORY,
    ...["INITIAL_CAP", "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON"],
    ...["COMPRESSION", "TRAINING_THRESHOLD"],
  ],
  "SVS-VAMANA": [
    ...MANDATORY,
    ...["GRAPH_MAX_DEGREE", "CONSTRUCTION_WINDOW_SIZE", "SEARCH_WINDOW_SIZE"],
    ...["EPSILON", "COMPRESSION", "TRAINING_THRESHOLD", "REDUCE"],
  ],
};
type Algorithm = keyof typeof PARAMETERS;

const UNCOMPRESSED = "NO_COMPRESSION";
const COMPRESSIONS = [
  "LVQ8",
  "LVQ4",
  "LVQ4x4",
  "LVQ4x8",
  "LeanVec4x8",
  "LeanVec8x8",
];
const TRAINING_THRESHOLD = { least: 1024, usual: 10_240 };

/** Throws `SearchError`. */
export function parseVector(
  args: Arguments,
  common: Omit<GeoField, "type">,
): VectorField {
  const algorithm = args.oneOf(
    "vector similarity algorithm",
    "FLAT",
    "HNSW",
    "SVS-VAMANA",
  );
  const field: Draft<VectorField> = {
    ...common,
    type: "VECTOR",
    algorithm: algorithm === "FLAT" ? algorithm : "HNSW",
    component: "FLOAT32",
    dimension: 0,
    metric: "L2",
    m: 16,
    efConstruction: 200,
    efRuntime: 10,
    epsilon: 0.01,
  };
  const vamana: Draft<VamanaSettings> = {
    degree: 2 * field.m,
    compression: UNCOMPRESSED,
    trainingThreshold: undefined,
    reducedDimension: undefined,
  };
  const count = args.integer("vector similarity number of parameters", 0);
  if (algorithm === "HNSW" && count > args.remaining) {
    throw badArguments("vector similarity", "not enough arguments");
  }
  if (count % 2 !== 0) {
    throw new SearchError(
      `Bad number of arguments for vector similarity index: got ${count} but expected even number (as algorithm parameters should be submitted as named arguments)`,
    );
  }
  const given: string[] = [];
  while (given.length * 2 < count) {
    if (args.isAtEnd) {
      throw new SearchError(
        `Expected ${count} parameters but got ${given.length * 2}`,
      );
    }
    given.push(parseParameter(args, algorithm, field, vamana));
  }
  const missing = MANDATORY.find((name) => !given.includes(name));
  if (missing !== undefined) {
    throw new SearchError(
      `Missing mandatory parameter: cannot create ${algorithm} index without specifying ${missing} argument`,
    );
  }
  if (algorithm === "SVS-VAMANA") field.vamana = checked(field, vamana);
  field.indexesMissing = args.take("INDEXMISSING") !== undefined;
  return field;
}

/** Returns the parameter's name. */
function parseParameter(
  args: Arguments,
  algorithm: Algorithm,
  field: Draft<VectorField>,
  vamana: Draft<VamanaSettings>,
): string {
  const name = args.take(...PARAMETERS[algorithm]);
  if (name === undefined) {
    throw new SearchError(
      `Bad arguments for algorithm ${algorithm}: ${args.text(algorithm)}`,
    );
  }
  const subject = `vector similarity ${algorithm} index \`${name}\``;
  switch (name) {
    case "TYPE":
      field.component = args.oneOf(subject, ...COMPONENTS);
      break;
    case "DIM":
      field.dimension = args.positive(subject, VECTOR_DIMENSION_MAX);
      break;
    case "DISTANCE_METRIC":
      field.metric = args.oneOf(subject, "L2", "IP", "COSINE");
      break;
    case "M":
      field.m = args.positive(subject, VECTOR_M_MAX);
      break;
    case "GRAPH_MAX_DEGREE":
      vamana.degree = args.positive(subject, 2 * VECTOR_M_MAX);
      // The lowest layer has twice as many links.
      field.m = Math.ceil(vamana.degree / 2);
      break;
    case "EF_CONSTRUCTION":
    case "CONSTRUCTION_WINDOW_SIZE":
      field.efConstruction = args.positive(subject);
      break;
    case "EF_RUNTIME":
    case "SEARCH_WINDOW_SIZE":
      field.efRuntime = args.positive(subject);
      break;
    case "EPSILON":
      field.epsilon = args.magnitude(subject);
      break;
    case "COMPRESSION":
      // Every index holds 8-bit codes, so HNSW only checks these two parameters.
      if (algorithm === "HNSW") args.oneOf(subject, "SQ8");
      else vamana.compression = args.oneOf(subject, ...COMPRESSIONS);
      break;
    case "TRAINING_THRESHOLD":
      if (algorithm === "HNSW") args.integer(subject, 0);
      else vamana.trainingThreshold = args.positive(subject);
      break;
    case "REDUCE":
      vamana.reducedDimension = args.positive(subject);
      break;
    default:
      // INITIAL_CAP and BLOCK_SIZE are hints for RediSearch's allocator. Indexes grow as needed.
      args.integer(subject, 0);
  }
  return name;
}

/** Refuses what Redis does, so that a schema which works here works there. */
function checked(
  { component }: VectorField,
  vamana: VamanaSettings,
): VamanaSettings {
  const { compression, trainingThreshold, reducedDimension } = vamana;
  if (component !== "FLOAT32" && component !== "FLOAT16") {
    throw new SearchError(
      "Not supported data type is given. Expected: FLOAT16, FLOAT32",
    );
  }
  if ((trainingThreshold ?? Infinity) < TRAINING_THRESHOLD.least) {
    throw new SearchError(
      `Invalid TRAINING_THRESHOLD: cannot be lower than DEFAULT_BLOCK_SIZE (${TRAINING_THRESHOLD.least})`,
    );
  }
  if (trainingThreshold !== undefined && compression === UNCOMPRESSED) {
    throw new SearchError(
      "TRAINING_THRESHOLD is irrelevant when compression was not requested",
    );
  }
  if (reducedDimension !== undefined && !compression.startsWith("LeanVec")) {
    throw new SearchError(
      "REDUCE is irrelevant when compression is not of type LeanVec",
    );
  }
  return compression === UNCOMPRESSED ? vamana : {
    ...vamana,
    trainingThreshold: trainingThreshold ?? TRAINING_THRESHOLD.usual,
  };
}
