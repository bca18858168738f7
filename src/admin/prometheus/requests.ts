/**
 * Answers to HTTP requests. Programs may ask from anywhere that reaches the port;
 * web pages may not, whatever name they have given this server's address.
 */

import {
  hostNameOf,
  isAddress,
  isFromOtherSite,
} from "../../base/browser_requests.ts";

/** Where requests are answered, and with what. */
export type Pages = Readonly<Record<string, () => Response>>;

const HEADERS = {
  "Cache-Control": "no-store",
  "Content-Security-Policy": "default-src 'none'; frame-ancestors 'none'",
  "Cross-Origin-Resource-Policy": "same-origin",
  "X-Content-Type-Options": "nosniff",
};

/** A text as an answer. */
export function answer(
  text: string,
  status = 200,
  headers: Readonly<Record<string, string>> = {},
): Response {
  return new Response(text, {
    status,
    headers: {
      "Content-Type": "text/plain; charset=utf-8",
      ...HEADERS,
      ...headers,
    },
  });
}

/** Answers a request; `hosts` are names that this server has. */
export function respond(
  request: Request,
  hosts: readonly string[],
  pages: Pages,
): Response {
  const { method, headers } = request;
  if (!isOwnHost(headers.get("host") ?? "", hosts)) {
    return answer(
      "Unknown host name: use an IP address, or add the name to metrics-hosts.\n",
      403,
    );
  }
  if (headers.has("origin") || isFromOtherSite(headers)) {
    return answer("Cross-site requests are not allowed.\n", 403);
  }
  if (method !== "GET" && method !== "HEAD") {
    return answer("Only GET and HEAD are allowed.\n", 405, {
      Allow: "GET, HEAD",
    });
  }
  const { pathname } = new URL(request.url);
  if (!Object.hasOwn(pages, pathname)) {
    return answer(
      `Not found. Available paths: ${Object.keys(pages).join(", ")}.\n`,
      404,
    );
  }
  return pages[pathname]();
}

/** Whether a request was made for this server: no foreign page has a name without a dot. */
function isOwnHost(header: string, hosts: readonly string[]): boolean {
  const host = hostNameOf(header);
  return isAddress(host) || /^[\w-]+$/.test(host) || hosts.includes(host);
}
