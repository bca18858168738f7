/** The target of an HTTP request, in origin form or absolute form (RFC 9112, section 3.2). */

const SCHEME_AND_AUTHORITY = /^https?:\/\/([^/?#@]+)(?:\/|(?=\?)|$)/i;

export interface RequestTarget {
  /** The path and the query, not normalized. A target of another form is left as it is. */
  readonly path: string;
  /** The host and port of the absolute form, which replace the `Host` header. */
  readonly authority: string | undefined;
}

export function requestTargetOf(target: string): RequestTarget {
  const [start, authority] = SCHEME_AND_AUTHORITY.exec(target) ?? [];
  return {
    path: start === undefined ? target : `/${target.slice(start.length)}`,
    authority,
  };
}
