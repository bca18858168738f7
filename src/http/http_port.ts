/** An HTTP port of the server that follows its options. */

import type {
  HttpPlace,
  HttpServer,
  HttpServers,
  TlsMaterial,
} from "../base/interfaces.ts";
import { ListenError } from "../base/listen_error.ts";
import type { Config, OptionName } from "../config/mod.ts";

/** Dependencies of a port, and its answers. */
export interface HttpPortParts {
  readonly config: Config;
  readonly log: { notice(line: string): void; warning(line: string): void };
  readonly http: HttpServers;
  /** Of the options `NAME-port`, whose 0 is none, and `NAME-bind`. */
  readonly name: "console" | "metrics" | "rest";
  /** Begins the line of the log that ends with the address. */
  readonly greeting: string;
  /** Why there is nothing to serve; asked before the port is opened. */
  obstacle?(place: HttpPlace): string | undefined;
  /** Its certificates, if it is to serve HTTPS, and the options that they depend on. */
  readonly tls?: {
    readonly options: readonly OptionName[];
    material(): TlsMaterial | undefined;
  };
  listen(place: HttpPlace): Promise<HttpServer>;
}

/** Port 0 is none. */
const NOWHERE: HttpPlace = { hostname: "", port: 0 };
const PROBLEM = "Unable to listen on this port. Check server logs.";

export class HttpPort {
  readonly #parts: HttpPortParts;
  /** The server that listens now, and its place. */
  #server: HttpServer | undefined = undefined;
  #place = NOWHERE;
  /** Where it is to listen: a move takes a moment. */
  #wanted = NOWHERE;
  /** The last move: they are made one after the other. */
  #moving: Promise<void> = Promise.resolve();

  constructor(parts: HttpPortParts) {
    this.#parts = parts;
  }

  /** Opens the port if there is to be one; resolves to the problem if it cannot. */
  async open(): Promise<string | undefined> {
    const place = this.#configured();
    const problem = this.#problemOf(place);
    if (problem !== undefined) return problem;
    this.#wanted = place;
    try {
      await this.#move();
      return undefined;
    } catch (error) {
      this.#wanted = NOWHERE;
      if (!(error instanceof ListenError)) throw error;
      return error.message;
    }
  }

  /** `open` and `follow` for a port without which the server must not start. False if it cannot listen, and the log says why. */
  async require(title: string): Promise<boolean> {
    const problem = await this.open();
    if (problem === undefined) this.follow();
    else {
      this.#parts.log.warning(
        `Failed listening on port ${this.#configured().port} (${title}), aborting: ${problem}`,
      );
    }
    return problem === undefined;
  }

  /** Goes where the options say whenever they change; `CONFIG SET` fails if it cannot. */
  follow(): void {
    const { config, log, name, tls } = this.#parts;
    const own = [`${name}-port`, `${name}-bind`] as const;
    config.onChange([...own, ...tls?.options ?? []], () => {
      const place = this.#configured();
      const problem = this.#problemOf(place);
      if (problem !== undefined) {
        log.warning(`Failed listening on port ${place.port}: ${problem}`);
        return PROBLEM;
      }
      this.#wanted = place;
      this.#moving = this.#moving.then(() => this.#move())
        .catch((error) => this.#giveUp(error));
      config.settle(this.#moving);
      return null;
    });
  }

  async close(): Promise<void> {
    await this.#moving;
    await this.#leave();
  }

  #configured(): HttpPlace {
    const { config: { values }, name, tls } = this.#parts;
    const [hostname, port] = ({
      console: [values.consoleBind, values.consolePort],
      metrics: [values.metricsBind, values.metricsPort],
      rest: [values.restBind, values.restPort],
    } as const)[name];
    return { hostname, port, tls: port === 0 ? undefined : tls?.material() };
  }

  /** Why this place cannot be had. */
  #problemOf(place: HttpPlace): string | undefined {
    const { hostname, port } = place;
    const { http, obstacle } = this.#parts;
    if (port === 0) return undefined;
    // Its own socket would be in the way: then only the address is looked at.
    const isOwn = port === this.#place.port;
    return obstacle?.(place) ??
      http.problemOf({ hostname, port: isOwn ? 0 : port });
  }

  async #move(): Promise<void> {
    const place = this.#wanted;
    if (JSON.stringify(place) === JSON.stringify(this.#place)) return;
    await this.#leave();
    if (place.port === 0) return;
    const { log, greeting, listen } = this.#parts;
    this.#server = await listen(place);
    this.#place = place;
    const scheme = place.tls === undefined ? "http" : "https";
    log.notice(`${greeting} ${scheme}://${this.#server.address}`);
  }

  async #leave(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    this.#place = NOWHERE;
    await server?.close();
  }

  /** Somebody else took the port after it had been looked at. */
  #giveUp(error: Error): void {
    const { config, log, name } = this.#parts;
    log.warning(`Stopped listening on the ${name} port: ${error.message}`);
    // CONFIG GET tells the truth.
    this.#wanted = NOWHERE;
    config.assign(`${name}-port`, ["0"]);
  }
}
