/** The way from an `open()` to its database: it gives a member (src/sharing/member.ts) its I/O. */

import type { Stream } from "../../src/base/interfaces.ts";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import { type Call, SHARED, type Verb } from "../../src/sharing/calls.ts";
import {
  closed,
  type Failure,
  failure,
  failureOf,
  wordsOf,
} from "../../src/sharing/errors.ts";
import { type Finding, Member, type Port } from "../../src/sharing/member.ts";
import { Relay } from "../../src/sharing/relay.ts";
import type { Settings } from "../../src/sharing/settings.ts";
import type { Config, OpenOptions } from "../aikv.d.ts";
import { warn } from "../options.ts";
import { demandsOf, DURABLE, settingsOf } from "../settings.ts";
import { setQuietTimer } from "../timer.ts";
import { Pacer } from "./pacer.ts";

const TIMEOUT_MS = 30_000;
/** An owner has the lock a little before and after it has an address. */
const UNSHARED_MS = 2000;

/** The connection of an ordinary client, such as ioredis. */
export interface ClientStream {
  readonly stream: Stream;
  /** After its end: why unanswered commands must not be sent again, if so. */
  doubt(): string | undefined;
}

/** An owner in this thread needs no relay for a client. */
export interface OwnerPort extends Port {
  accept?(stream: Stream): void;
  openClient?(): Promise<ClientStream>;
}

/** What is known of the owner of a database, who may have ended. */
export interface Sighting {
  readonly address: string;
  /** So long a newcomer leaves the lock to the former members, who have the settings. */
  yieldMs(): Promise<number>;
  /** Undefined if nobody is there. */
  connect(): Promise<OwnerPort | undefined>;
}

/** Where the data of a database are. */
export interface Place {
  /** Undefined for data in memory. */
  readonly directory: string | undefined;
  readonly presence: string;
  /** By this factor an overloaded machine lengthens the default timeout. */
  slowdown?(): number;
  seek(): Promise<Sighting | undefined>;
  /** Takes the lock and starts an owner; undefined if another has the lock. */
  own(inherited: Settings | undefined): Promise<OwnerPort | undefined>;
}

function warnOfOptions(config: Config, settings: Settings): void {
  const { options, changedOptions } = settings;
  const owners = { ...DURABLE, ...JSON.parse(options) };
  const theirs = new Map(settingsOf(owners));
  const names = settingsOf({ ...DURABLE, ...config }).filter(([name, words]) =>
    String(theirs.get(name)) !== String(words) &&
    changedOptions[name] !== words.join(" ")
  ).map(([name]) => name);
  if (names.length === 0) return;
  warn(
    "AIKV_OTHER_OPTIONS",
    `the database is open already, and keeps its own values of these options: ${
      names.join(", ")
    }`,
  );
}

export class Link {
  readonly pacer: Pacer = new Pacer();
  /** Resolves when the database has been closed, and rejects after a fatal error. */
  readonly closed: Promise<void>;
  readonly member: Member;
  /** New calls are refused. */
  isClosing = false;
  readonly #place: Place;
  readonly #options: OpenOptions;
  #preloading: Promise<Failure | undefined> | undefined = undefined;
  #onJoined: ((result: Settings | Failure) => void)[] = [];

  constructor(place: Place, options: OpenOptions) {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const { config = {}, exclusive, timeout } = options;
    this.#place = place;
    this.#options = options;
    this.closed = promise;
    // Nobody has to listen: the calls are rejected too.
    promise.catch(() => {});
    this.member = new Member({
      name: String(place.directory),
      demands: place.directory === undefined ? {} : demandsOf(config || {}),
      presence: place.presence,
      timeoutMs: timeout || TIMEOUT_MS,
      slowdown: () => timeout ? 1 : place.slowdown?.() ?? 1,
      unsharedMs: timeout || (exclusive ? 0 : UNSHARED_MS),
      setTimer: setQuietTimer,
      monotonicMs: () => performance.now(),
      search: (inherited, waitedMs, done) =>
        this.#search(inherited, waitedMs).then(
          done,
          (error) => done({ kind: "failed", error: failureOf(wordsOf(error)) }),
        ),
      onJoined: (result) => {
        for (const take of this.#onJoined.splice(0)) take(result);
        if (!options.preload || result instanceof Error) return;
        // If a later owner fails at this, its commands try again.
        this.#preloading = this.#order("preload");
      },
      onClosed: (error) => error === undefined ? resolve() : reject(error),
    });
  }

  async #search(
    inherited: Settings | undefined,
    waitedMs: number,
  ): Promise<Finding> {
    const place = this.#place;
    const sighting = this.#options.exclusive ? undefined : await place.seek();
    let port = await sighting?.connect();
    if (
      port === undefined &&
      (inherited !== undefined || waitedMs >= (await sighting?.yieldMs() ?? 0))
    ) {
      port = await place.own(inherited);
    }
    return port === undefined
      ? { kind: "nobody", address: sighting?.address }
      : { kind: "port", port };
  }

  #join(): Promise<Settings> {
    return this.pacer.during(
      new Promise((resolve, reject) => {
        this.#onJoined.push((result) =>
          result instanceof Error ? reject(result) : resolve(result)
        );
        this.member.join();
      }),
    );
  }

  /** Resolves when it has its first owner. */
  async open(): Promise<void> {
    const settings = await this.#join().catch((error) => {
      this.#order("end");

      throw failureOf(wordsOf(error));
    });
    warnOfOptions(this.#options.config || {}, settings);
    const error = await this.pacer.during(Promise.resolve(this.#preloading));
    if (error === undefined) return;
    await this.pacer.during(this.#order("end"));
    throw failure("AIKV_NOT_STARTED", `AiKv did not open: ${error.message}`);
  }

  /** Resolves when the call has ended: to its error, if any. */
  #order(verb: Verb): Promise<Failure | undefined> {
    return new Promise((resolve) =>
      this.member.request({
        verb,
        connection: SHARED,
        commands: [],
        onReply: () => resolve(undefined),
        onFailure: resolve,
      })
    );
  }

  /** Throws why calls are refused, if they are. */
  checkOpen(): void {
    if (this.member.ending !== undefined) throw this.member.ending;
    if (this.isClosing) throw closed("database");
  }

  request(call: Call): void {
    this.member.request(call, this.pacer.pace());
  }

  /** The way to the owner of the moment. */
  async port(): Promise<OwnerPort> {
    for (;;) {
      this.checkOpen();
      if (this.member.port !== undefined) return this.member.port;
      await this.#join();
    }
  }

  async openClient(): Promise<ClientStream> {
    const port = await this.port();
    if (port.openClient !== undefined) return await port.openClient();
    const [stream, other] = memoryStreams();
    new Relay(this.member, other);
    return { stream, doubt: () => undefined };
  }
}
