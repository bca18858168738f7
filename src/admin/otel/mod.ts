/**
 * OpenTelemetry: figures of the server, slow commands and work in the background,
 * for the providers that the runtime has registered. Loaded only if there are any.
 */

import { metrics, trace } from "@opentelemetry/api";
import { AIKV_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import type { Trace } from "../../monitoring/stats/trace.ts";
import { observeMetrics } from "./metrics.ts";
import { SpanTracer } from "./spans.ts";

/** Parts of the server that telemetry tells of. */
export type TelemetryParts = Services & { readonly trace: Trace };

/** Tells of a server for as long as the process runs. */
export function startTelemetry(server: TelemetryParts): void {
  observeMetrics(metrics.getMeter("aikv", AIKV_VERSION), server);
  const { clock, config } = server;
  server.trace.tracer = new SpanTracer(
    trace.getTracer("aikv", AIKV_VERSION),
    { clock, settings: config.values },
  );
}
