/** An OpenTelemetry collector that keeps what it is sent (OTLP over HTTP, as JSON). */

/** A value of an attribute, by its type. */
type AnyValue = Readonly<Record<string, unknown>>;

interface Attribute {
  readonly key: string;
  readonly value: AnyValue;
}

interface Scoped {
  readonly scope: { readonly name: string };
}

/** One value of a metric, with the labels that it has. */
export interface Point {
  readonly labels: string;
  readonly value: number;
}

export interface Metric {
  readonly kind: "counter" | "sum" | "gauge";
  readonly unit: string;
  readonly points: readonly Point[];
}

export interface Span {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly milliseconds: number;
  readonly hasFailed: boolean;
}

function attributesOf(list: readonly Attribute[]): Record<string, string> {
  return Object.fromEntries(
    list.map(({ key, value }) => [key, String(Object.values(value)[0])]),
  );
}

export class Collector {
  /** Metrics of AiKv, as they were last sent. */
  readonly metrics = new Map<string, Metric>();
  /** Spans of AiKv, in the order in which they came. */
  readonly spans: Span[] = [];
  service: string | undefined = undefined;
  requests = 0;
  readonly #server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen: () => {} },
    (request) => this.#take(request),
  );

  /** Variables that have Deno send everything here, soon. */
  get environment(): Record<string, string> {
    return {
      OTEL_DENO: "1",
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${this.#server.addr.port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
      // More often, and Deno may hang when it ends just then.
      OTEL_METRIC_EXPORT_INTERVAL: "1000",
      OTEL_BSP_SCHEDULE_DELAY: "100",
    };
  }

  async #take(request: Request): Promise<Response> {
    const body = await request.json();
    this.requests++;
    for (const { resource, scopeMetrics } of body.resourceMetrics ?? []) {
      this.service = attributesOf(resource.attributes)["service.name"];
      for (const { metrics } of ofAikv(scopeMetrics)) {
        for (const metric of metrics) this.#takeMetric(metric);
      }
    }
    for (const { scopeSpans } of body.resourceSpans ?? []) {
      for (const { spans } of ofAikv(scopeSpans)) {
        this.spans.push(...spans.map(toSpan));
      }
    }
    return Response.json({});
  }

  // deno-lint-ignore no-explicit-any
  #takeMetric({ name, unit, sum, gauge }: any): void {
    const kind = gauge ? "gauge" : sum.isMonotonic ? "counter" : "sum";
    const points = (gauge ?? sum).dataPoints.map(
      // deno-lint-ignore no-explicit-any
      ({ attributes, asInt, asDouble }: any) => ({
        labels: Object.values(attributesOf(attributes)).toSorted().join(" "),
        value: Number(asInt ?? asDouble),
      }),
    );
    this.metrics.set(name, { kind, unit, points });
  }

  /** The value of a metric; undefined if there is none with these labels. */
  value(name: string, labels = ""): number | undefined {
    return this.metrics.get(name)?.points
      .find((point) => point.labels === labels)?.value;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#server.shutdown();
  }
}

// deno-lint-ignore no-explicit-any
function ofAikv(scopes: readonly (Scoped & any)[]): readonly any[] {
  return scopes.filter(({ scope }) => scope.name === "aikv");
}

// deno-lint-ignore no-explicit-any
function toSpan(span: any): Span {
  return {
    name: span.name,
    attributes: attributesOf(span.attributes),
    milliseconds:
      Number(BigInt(span.endTimeUnixNano) - BigInt(span.startTimeUnixNano)) /
      1e6,
    hasFailed: span.status.code === 2,
  };
}
