/** The search module's exports for vector fields, which `src/search/vector` calls. */
import { graphCheck } from "../../structures/hnsw/check";
import { Field } from "./layout";

export {
  vectorsBytes,
  vectorsCount,
  vectorsFree,
  vectorsHas,
  vectorsInput,
  vectorsNew,
  vectorsPut,
  vectorsTrim,
} from "./field";
export {
  vectorsDistance,
  vectorsIdEnd,
  vectorsQuery,
  vectorsScan,
  vectorsTraverse,
} from "./query";
export {
  vectorsLoadEnd,
  vectorsLoadNode,
  vectorsRecordBytesMax,
  vectorsSaveNode,
} from "./saved";

/** 0 if the graph of an HNSW field is valid, or else the number of the problem. */
export function vectorsCheck(index: u32): u32 {
  const field = changetype<Field>(index);
  return field.efConstruction == 0 ? 0 : graphCheck(field);
}
