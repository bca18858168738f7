/**
 * OpenTelemetry: figures of the server, slow commands and work in the background,
 * for the providers that the runtime has registered. Loaded only if there are any.
 */

import { metrics, trace } from "@opentelemetry/api";
import { AIKV_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import { observeMetrics } from "./metrics.ts";
import { SpanTracer } from "./spans.ts";

/** Tells of a server for as long as the process runs. */
export function startTelemetry(services: Services): void {
  observeMetrics(metrics.getMeter("aikv", AIKV_VERSION), services);
  const maker = trace.getTracer("aikv", AIKV_VERSION);
  services.trace.tracer = new SpanTracer(maker, services);
}
