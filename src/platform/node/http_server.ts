/** HTTP servers on Node.js. */

import type { HttpPlace } from "../../base/interfaces.ts";
import { SharedHttpServers } from "../_http_servers.ts";
import { problemOf } from "./sockets.ts";

export class NodeHttpServers extends SharedHttpServers {
  problemOf(place: HttpPlace): string | undefined {
    return problemOf(place)?.message;
  }
}
