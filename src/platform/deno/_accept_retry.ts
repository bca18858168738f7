/** The first and the longest pause of a listener that cannot accept. */
export const ACCEPT_RETRY_MS = 10;
export const ACCEPT_RETRY_MS_MAX = 160;
