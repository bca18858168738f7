/** Text analysis: from the values of a key to the terms, tags and numbers of an index. */

export { analyze, type ValueReader } from "./analyze.ts";
export { IndexingFailure, vectorsOf } from "./field_values.ts";
export { Highlighter, type RenderOptions } from "./highlighter.ts";
export { isLanguage } from "./stemmer.ts";
export { normalize } from "../../base/words.ts";
export type { Synonyms } from "./synonyms.ts";
