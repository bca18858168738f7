/** How long a command looks for the node that serves its keys, and the errors if it finds none. */

export const RETRY_TIMEOUT_MS = 5000;
export const UNREACHABLE =
  "CLUSTERDOWN The node that serves the keys is unreachable";
export const UNSETTLED =
  "CLUSTERDOWN The nodes disagree about which one serves the keys";
export const UNSERVED = "CLUSTERDOWN Hash slot not served";
