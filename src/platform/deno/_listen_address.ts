/** The options of `Deno.listen` for a port. */

import type { ListenTarget } from "../../base/interfaces.ts";

export function addressOf(
  { host, port, backlog, isShared }: Exclude<ListenTarget, { kind: "unix" }>,
): {
  hostname: string;
  port: number;
  tcpBacklog?: number;
  reusePort?: boolean;
} {
  return {
    hostname: host,
    port,
    ...backlog > 0 && { tcpBacklog: backlog },
    ...isShared && { reusePort: true },
  };
}
