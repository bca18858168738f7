/** `metrics-port`: figures of the server for Prometheus, and whether it is well. */

import { lowerCase } from "../../base/byte_string.ts";
import type { HttpServers } from "../../base/interfaces.ts";
import type { Server } from "../../server/server.ts";
import { HttpPort } from "../../http/http_port.ts";
import { infoFields, METRIC_SECTIONS } from "../commands/info.ts";
import { unreadiness } from "./health.ts";
import { addOwnMetrics } from "./own_metrics.ts";
import { addRedisMetrics } from "./redis_metrics.ts";
import { answer, type Pages, respond } from "./requests.ts";
import { MetricsText } from "../../monitoring/metrics_text.ts";

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
const SECTIONS = [...METRIC_SECTIONS, "cluster", "cluster_info"];

/** Serves /metrics, /livez and /readyz. */
export class MetricsPort {
  readonly #server: Server;
  readonly port: HttpPort;
  #scrapes = 0;

  constructor(server: Server, http: HttpServers) {
    this.#server = server;
    this.port = new HttpPort({
      config: server.config,
      log: server.log.server,
      http,
      name: "metrics",
      greeting: "Metrics are at",
      listen: (place) =>
        http.listen(place, (request) => this.#respond(request)),
    });
  }

  // --------------------------------------------------------------- requests

  readonly #pages: Pages = {
    "/metrics": () =>
      answer(this.text(), 200, { "Content-Type": CONTENT_TYPE }),
    "/livez": () => answer("ok\n"),
    "/readyz": () => {
      const reason = unreadiness(this.#server);
      return reason === undefined ? answer("ok\n") : answer(`${reason}\n`, 503);
    },
  };

  #respond(request: Request): Response {
    const { config, log: { server: log } } = this.#server;
    const hosts = lowerCase(config.values.metricsHosts).split(/[ \t-\r]+/);
    try {
      return respond(request, hosts, this.#pages);
    } catch (error) {
      log.warning(`Cannot collect metrics: ${error}`);
      throw error;
    }
  }

  /** All metrics as Prometheus reads them. */
  text(): string {
    const server = this.#server;
    const { clock } = server;
    const startMs = clock.monotonicMs();
    const text = new MetricsText();
    const fields = infoFields(server, SECTIONS);
    addRedisMetrics(text, server, fields);
    addOwnMetrics(text, server, fields);
    for (const one of server.subsystems) one.metrics?.(text, server);
    text.counter(
      "redis_exporter_scrapes_total",
      "Number of scrapes.",
      ++this.#scrapes,
    );
    text.add(
      "redis_exporter_last_scrape_error",
      "gauge",
      "Whether the last scrape had an error (0 for success).",
      [{ labels: 'err=""', value: 0 }],
    );
    text.gauge(
      "redis_exporter_last_scrape_duration_seconds",
      "Duration of the last scrape.",
      (clock.monotonicMs() - startMs) / 1000,
    );
    return text.toString();
  }
}
