/** Cross-origin resource sharing for the origins of `rest-cors-origins`. */

import type { HttpExchange, HttpHeaders } from "../base/interfaces.ts";

/** A browser may remember a preflight for so long, and so notices a change of the option. */
const PREFLIGHT_SECONDS = 600;

/** The request's origin, if it is listed. */
function allowedOrigin(
  exchange: HttpExchange,
  origins: string,
): string | undefined {
  const origin = exchange.header("origin");
  if (origin === undefined) return undefined;
  const listed = origins.toLowerCase().split(/\s+/);
  const isListed = listed.includes("*") ||
    listed.includes(origin.toLowerCase());
  return isListed ? origin : undefined;
}

/**
 * The exchange whose responses a page of a listed origin may read. Undefined if it was a
 * preflight, which is answered. No cookie is a credential here, so none is allowed.
 */
export function withCors(
  exchange: HttpExchange,
  origins: string,
  methods: readonly string[],
): HttpExchange | undefined {
  const origin = allowedOrigin(exchange, origins);
  if (origin === undefined) return exchange;
  const cors = { "access-control-allow-origin": origin, vary: "origin" };
  const add = (headers: HttpHeaders): HttpHeaders => ({ ...headers, ...cors });
  const { connection, method, target } = exchange;
  if (method === "OPTIONS") {
    const asked = exchange.header("access-control-request-headers");
    exchange.respond(200, {
      ...cors,
      "access-control-allow-methods": methods.join(", "),
      "access-control-allow-headers": asked ?? "authorization",
      "access-control-max-age": `${PREFLIGHT_SECONDS}`,
    }, "");
    return undefined;
  }
  return {
    connection,
    method,
    target,
    header: (name) => exchange.header(name),
    body: (bytesMax, whenRoom) => exchange.body(bytesMax, whenRoom),
    respond: (status, headers, body) =>
      exchange.respond(status, add(headers), body),
    stream: (status, headers) => exchange.stream(status, add(headers)),
  };
}
