/** HTTP servers on Deno. */

import type { HttpPlace } from "../../base/interfaces.ts";
import { SharedHttpServers } from "../_http_servers.ts";
import { clientProblem } from "./_certificate_checks.ts";
import { useNodeSockets } from "./_runtime_io.ts";

/** Adds the certificate checks that Deno leaves out, and tells the reactor of its sockets. */
export class DenoHttpServers extends SharedHttpServers {
  protected override readonly checkClient = clientProblem;

  protected override load(): Promise<typeof import("node:http")> {
    useNodeSockets();
    return super.load();
  }

  problemOf({ hostname, port }: HttpPlace): string | undefined {
    try {
      Deno.listen({ hostname, port }).close();
      return undefined;
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      return text.replace(/ \(os error \d+\)/, "");
    }
  }
}
