/** `rest-port`: commands over HTTP, for clients that cannot keep a TCP connection. */

import type { HttpServers } from "../base/interfaces.ts";
import { HttpPort } from "../http/http_port.ts";
import {
  TLS_MATERIAL_OPTIONS,
  tlsMaterial,
} from "../server/clients/listen_targets.ts";
import type { Server } from "../server/server.ts";

/** The port, which is not open yet. */
export function restPortOf(server: Server, http: HttpServers): HttpPort {
  const { config, log } = server;
  const material = () =>
    config.values.restTls ? tlsMaterial(server) : undefined;
  return new HttpPort({
    config,
    log: log.clients,
    http,
    name: "rest",
    greeting: "The REST API is at",
    tls: { options: ["rest-tls", ...TLS_MATERIAL_OPTIONS], material },
    obstacle: () =>
      config.values.restTls && material() === undefined
        ? "TLS is not configured"
        : undefined,
    async listen(place) {
      // Most servers need none of it.
      const { RestApi } = await import("./api.ts");
      const api = new RestApi(server);
      return await http.serve(place, (exchange) => api.answer(exchange));
    },
  });
}
