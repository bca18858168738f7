/** Facts that a browser tells in the head of an HTTP request. */

/** The headers of a request. */
export interface RequestHeaders {
  get(name: string): string | null;
}

/** The name in a `Host` header, in lower case and without the port. */
export function hostNameOf(header: string): string {
  return header.toLowerCase().replace(/:\d+$/, "");
}

/**
 * Whether a host's name is an IP address. Whoever owns another name can let it point to
 * this machine after their page has loaded, which then counts as one of ours (DNS
 * rebinding).
 */
export function isAddress(name: string): boolean {
  return /^\d{1,3}(?:\.\d{1,3}){3}$|^\[[\da-f:.]+\]$/.test(name);
}

/** Whether a browser says that a page of another site has made it ask. */
export function isFromOtherSite(headers: RequestHeaders): boolean {
  // Absent over HTTP from addresses other than loopback.
  const site = headers.get("sec-fetch-site") ?? "none";
  return site !== "same-origin" && site !== "none";
}
