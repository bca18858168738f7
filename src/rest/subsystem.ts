/** `rest-port`: commands over HTTP, for clients that cannot keep a TCP connection. */

import { HTTP_CONNECTIONS_MAX, REST_WAITING_MAX } from "../base/limits.ts";
import { ListenError } from "../base/listen_error.ts";
import type { Platform } from "../base/platform.ts";
import { HttpPort } from "../http/http_port.ts";
import { tlsMaterial } from "../server/clients/listen_targets.ts";
import { handshakesMax } from "../server/clients/open_files.ts";
import { TLS_RELOAD_OPTIONS } from "../server/clients/tls_files.ts";
import type { Server, Subsystem } from "../server/server.ts";

export const REST: Subsystem = {
  commands: [],
  async listen(server, platform): Promise<boolean> {
    const port = restPortOf(server, platform);
    if (!await port.require("REST")) return false;
    server.lifecycle.onExit(port);
    return true;
  },
};

/** The port, which is not open yet. */
function restPortOf(server: Server, platform: Platform): HttpPort {
  const { clients, config, log } = server;
  const { http, network } = platform;
  const material = () =>
    config.values.restTls ? tlsMaterial(server) : undefined;
  return new HttpPort({
    config,
    log: log.clients,
    http,
    name: "rest",
    greeting: "The REST API is at",
    tls: { options: ["rest-tls", ...TLS_RELOAD_OPTIONS], material },
    obstacle({ hostname: host, tls }): string | undefined {
      if (!config.values.restTls) return undefined;
      if (tls === undefined) return "TLS is not configured";
      try {
        network.probe({ kind: "tls", host, port: 0, backlog: 1, ...tls });
        return undefined;
      } catch (error) {
        if (!(error instanceof ListenError)) throw error;
        return error.message;
      }
    },
    async listen(place) {
      // Most servers need none of it.
      const { RestApi } = await import("./api.ts");
      const api = new RestApi(server);
      const filesMax = platform.openFilesMax();
      const waitingMax = (): number => {
        const spare = handshakesMax(filesMax, config.values, clients.count);
        return Math.max(
          HTTP_CONNECTIONS_MAX,
          Math.min(spare, REST_WAITING_MAX),
        );
      };
      return await http.serve(place, (one) => api.answer(one), waitingMax);
    },
  });
}
