import {
  type Attributes,
  SpanKind,
  SpanStatusCode,
  type Tracer as SpanMaker,
} from "@opentelemetry/api";
import { toText } from "../../base/byte_string.ts";
import type { LoggedArguments } from "../../monitoring/stats/command_log.ts";
import type {
  SlowCommand,
  TracedWork,
  Tracer,
} from "../../monitoring/stats/trace.ts";
import type { Services } from "../../framework/services.ts";

/** Makes a span of all that it is told of; the provider's sampler decides which ones are sent. */
export class SpanTracer implements Tracer {
  readonly #maker: SpanMaker;
  readonly #services: Services;

  constructor(maker: SpanMaker, services: Services) {
    this.#maker = maker;
    this.#services = services;
  }

  noteCommand(command: SlowCommand): void {
    const name = command.name.replace("|", " ").toUpperCase();
    const { errorCode } = command;
    const attributes: Attributes = {
      "db.system.name": "redis",
      "db.operation.name": name,
      "db.namespace": String(command.db),
    };
    if (errorCode !== undefined) {
      attributes["db.response.status_code"] = errorCode;
      attributes["error.type"] = errorCode;
    }
    if (this.#services.config.values.telemetryArguments) {
      attributes["db.query.text"] = queryText(command.arguments());
    }
    this.#add(name, SpanKind.SERVER, attributes, command.milliseconds);
  }

  noteWork(name: TracedWork, milliseconds: number, error: unknown): void {
    const attributes: Attributes = { "db.system.name": "redis" };
    if (error !== undefined) {
      // Its message may name keys or paths.
      attributes["error.type"] = error instanceof Error ? error.name : "_OTHER";
    }
    this.#add(name, SpanKind.INTERNAL, attributes, milliseconds);
  }

  /** Adds a span that ends now. */
  #add(
    name: string,
    kind: SpanKind,
    attributes: Attributes,
    milliseconds: number,
  ): void {
    const endMs = this.#services.clock.nowMs();
    const span = this.#maker.startSpan(name, {
      kind,
      attributes,
      startTime: endMs - milliseconds,
      root: true,
    });
    if (attributes["error.type"] !== undefined) {
      span.setStatus({ code: SpanStatusCode.ERROR });
    }
    span.end(endMs);
  }
}

function queryText(shown: LoggedArguments): string {
  const words = Array.from(
    { length: Math.min(shown.count, ARGUMENTS_MAX) },
    (_, index) => shown.text(index, ARGUMENT_BYTES_MAX),
  );
  return toText(words.join(" "));
}

const ARGUMENTS_MAX = 32;
const ARGUMENT_BYTES_MAX = 128;
