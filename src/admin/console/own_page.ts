/**
 * Requests that a browser may send to the console, and those that another site has
 * made it send. Browsers let every page open a WebSocket to this machine, so the
 * server has to tell them apart: a foreign page would speak with the rights of
 * whoever looks at it, and a default user without a password has all of them.
 */

import {
  hostNameOf,
  isAddress,
  isFromOtherSite,
  type RequestHeaders,
} from "../../base/browser_requests.ts";

/** Head of a request. */
export interface RequestHead {
  readonly method: string;
  readonly headers: RequestHeaders;
}

/**
 * Why a request is refused; undefined if it may have the page. `names` are host
 * names, besides `localhost`, under which browsers know the console.
 */
export function pageRefusal(
  { method, headers }: RequestHead,
  names: readonly string[],
): string | undefined {
  if (method !== "GET" && method !== "HEAD") {
    return "Only GET and HEAD are supported.";
  }
  const host = headers.get("host") ?? "";
  if (!isOwnHost(host, names)) {
    return `The host name "${host}" is not allowed. Use the IP address, or add the name to console-hosts.`;
  }
  // Links to the page are welcome; a page that embeds or reads it is not.
  const isFollowedLink = headers.get("sec-fetch-mode") === "navigate" &&
    headers.get("sec-fetch-dest") === "document";
  return isFromOtherSite(headers) && !isFollowedLink
    ? "Cross-site requests are not allowed."
    : undefined;
}

/** Why a request gets no WebSocket; undefined if it comes from the console's own page. */
export function socketRefusal(
  head: RequestHead,
  names: readonly string[],
): string | undefined {
  const refusal = pageRefusal(head, names);
  if (refusal !== undefined) return refusal;
  const { headers } = head;
  if (headers.get("upgrade")?.toLowerCase() !== "websocket") {
    return "This path accepts only WebSocket connections.";
  }
  // Every browser names the origin of a page that opens a WebSocket.
  const origin = /^https?:\/\/(.+)$/.exec(headers.get("origin") ?? "")?.[1];
  return origin?.toLowerCase() !== headers.get("host")?.toLowerCase() ||
      isFromOtherSite(headers)
    ? "Only the console's own page may open a WebSocket."
    : undefined;
}

/** Whether browsers reach the console by this name without asking a foreign name server. */
function isOwnHost(host: string, names: readonly string[]): boolean {
  const name = hostNameOf(host);
  return isAddress(name) || name === "localhost" ||
    name.endsWith(".localhost") ||
    names.some((own) => own.toLowerCase() === name);
}
