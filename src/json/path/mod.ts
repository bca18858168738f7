/** Paths: JSONPath (RFC 9535) and RedisJSON's legacy syntax. */

export { compilePath, JsonPath } from "./compile.ts";
export { childOf, type JsonNode, keysTo } from "./nodes.ts";
export { isLegacyPath, withRoot } from "./rewrite.ts";
