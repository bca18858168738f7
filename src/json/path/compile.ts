/**
 * Paths, compiled. json-p3 parses them (RFC 9535); what it makes of them is
 * evaluated over values as they are kept, since a plain JavaScript object would
 * lose what those keep apart.
 */

import {
  FunctionExpressionType,
  jsonpath,
  JSONPathEnvironment,
  JSONPathError,
  type JSONPathQuery,
} from "json-p3";
import {
  type ByteString,
  decodeText,
  type Text,
} from "../../base/byte_string.ts";
import { isStackOverflow } from "../../base/engine_limits.ts";
import { LinkedMap } from "../../base/linked_map.ts";
import {
  CACHED_PATH_LENGTH_MAX,
  CACHED_PATHS_MAX,
  STEPS_PER_PATH_CHARACTER,
} from "../limits.ts";
import { JsonLimitError, JsonPathError, pathNotText } from "../problems.ts";
import type { JsonValue } from "../value.ts";
import { JsonWork } from "../work.ts";
import { findNodes, findValues, staticKeysOf } from "./evaluate.ts";
import { compileTest } from "./filter.ts";
import {
  childAt,
  indexIn,
  type JsonNode,
  type JsonSegment,
  type JsonSelector,
  valueAlong,
} from "./nodes.ts";
import {
  isLegacyPath,
  pathError,
  REGEX_FUNCTION,
  RewrittenPath,
  withRoot,
} from "./rewrite.ts";

const { selectors } = jsonpath;

const environment = new JSONPathEnvironment();
environment.functionRegister.set(REGEX_FUNCTION, {
  argTypes: [
    FunctionExpressionType.ValueType,
    FunctionExpressionType.ValueType,
  ],
  returnType: FunctionExpressionType.LogicalType,
  call: () => {
    throw new Error("evaluated by json-p3");
  },
});

// The parser refuses control characters even as `\u001f`, which RFC 9535 allows. RedisJSON
// takes them unescaped.
Object.assign(Reflect.get(environment, "parser"), {
  stringFromCodePoint: (codePoint: number) => String.fromCodePoint(codePoint),
});

/** The class is not exported. */
const DescendantSegment = environment.compile("$..*").segments[0].constructor;

/** A path as a client gave it, ready to be followed. */
export class JsonPath {
  /** As it came. */
  readonly text: Text;
  /** Commands reply differently to legacy paths. */
  readonly isLegacy: boolean;
  /**
   * The keys and indexes it consists of, if it names one place at most, whatever
   * the document.
   */
  readonly staticKeys: readonly (string | number)[] | undefined;
  readonly #segments: readonly JsonSegment[];

  /** @throws JsonPathError */
  constructor(text: Text) {
    this.text = text;
    this.isLegacy = isLegacyPath(text);
    this.#segments = compileText(withRoot(text));
    this.staticKeys = staticKeysOf(this.#segments);
  }

  get isRoot(): boolean {
    return this.#segments.length === 0;
  }

  /**
   * All places it names, in order; some may come twice.
   *
   * @throws JsonLimitError
   */
  find(root: JsonValue, work = new JsonWork()): JsonNode[] {
    const { staticKeys } = this;
    if (staticKeys === undefined) {
      return withinStack(() => findNodes(this.#segments, root, work));
    }
    const node = nodeAt(staticKeys, staticKeys.length, root);
    return node === undefined ? [] : [node];
  }

  /** The values at those places. @throws JsonLimitError */
  values(root: JsonValue, work: JsonWork): JsonValue[] {
    const { staticKeys } = this;
    if (staticKeys === undefined) {
      return withinStack(() => findValues(this.#segments, root, work));
    }
    const value = valueAlong(staticKeys, root);
    return value === undefined ? [] : [value];
  }

  /** The place that the static keys but the last name, if there is one. */
  findParent(root: JsonValue): JsonNode | undefined {
    return nodeAt(this.staticKeys!, this.staticKeys!.length - 1, root);
  }
}

/** The limits of paths suit V8's stack, and a browser's may be smaller. A search changes nothing. */
function withinStack<Result>(search: () => Result): Result {
  try {
    return search();
  } catch (error) {
    if (!isStackOverflow(error)) throw error;
    throw new JsonLimitError("ERR path nested too deeply");
  }
}

/** The place that the first keys lead to. */
function nodeAt(
  keys: readonly (string | number)[],
  count: number,
  root: JsonValue,
): JsonNode | undefined {
  let node: JsonNode = { value: root, parent: undefined, key: "" };
  for (let i = 0; i < count; i++) {
    const value = childAt(node.value, keys[i]);
    if (value === undefined) return undefined;
    const key = typeof keys[i] === "number"
      ? indexIn(node.value as JsonValue[], keys[i] as number)
      : keys[i];
    node = { value, parent: node, key };
  }
  return node;
}

function compileText(text: string): readonly JsonSegment[] {
  if (text === "$") return [];
  const rewritten = new RewrittenPath(text);
  try {
    return segmentsOf(environment.compile(rewritten.text));
  } catch (error) {
    if (error instanceof JSONPathError) {
      const place = rewritten.origin(error.token.index);
      // Its message ends with the place in the rewritten text.
      throw pathError(text, place, error.message.replace(/ \('.*$/s, ""));
    }
    // Paths that nest too deeply have been refused before.
    throw new JsonPathError(`ERR ${(error as Error).message}`);
  }
}

function segmentsOf(query: JSONPathQuery): readonly JsonSegment[] {
  return query.segments.map((segment) => ({
    isDescendant: segment.constructor === DescendantSegment,
    selectors: segment.selectors.map(selectorOf),
  }));
}

type Selector = jsonpath.JSONPathSelector;

function selectorOf(selector: Selector): JsonSelector {
  if (selector instanceof selectors.NameSelector) {
    return { kind: "name", name: selector.name };
  }
  if (selector instanceof selectors.IndexSelector) {
    return { kind: "index", index: selector.index };
  }
  if (selector instanceof selectors.SliceSelector) {
    const { start, stop, step } = selector;
    return { kind: "slice", start, stop, step };
  }
  if (selector instanceof selectors.WildcardSelector) {
    return { kind: "wildcard" };
  }
  if (selector instanceof selectors.FilterSelector) {
    const test = compileTest(selector.expression, segmentsOf);
    return { kind: "filter", test };
  }
  throw new Error("unknown kind of selector");
}

/** By the text as a byte string. */
const compiled = new LinkedMap<JsonPath>(0);

/**
 * A path from an argument, as a byte string. One that is not remembered takes
 * steps of the command's.
 *
 * @throws JsonPathError, JsonLimitError
 */
export function compilePath(
  byteString: ByteString,
  work = new JsonWork(),
): JsonPath {
  let path = compiled.get(byteString);
  if (path !== undefined) return path;
  const text = decodeText(byteString);
  if (text === undefined) throw pathNotText();
  path = new JsonPath(text);
  work.step(byteString.length * STEPS_PER_PATH_CHARACTER);
  if (byteString.length > CACHED_PATH_LENGTH_MAX) return path;
  if (compiled.size >= CACHED_PATHS_MAX) compiled.delete(compiled.oldest!);
  compiled.set(byteString, path);
  return path;
}
