/** The settings of a server under a workload, and the clients that run beside the load. */

import type { Generator } from "../load/generator.ts";
import { type Command, encode, type Reply } from "../load/resp.ts";
import type { Server } from "../servers/server.ts";

const USER = "bench";
const SCRAPE_INTERVAL_MS = 1000;
const EXPIRY_CHANNEL = "__keyevent@0__:expired";
const SCRAPE = encode("INFO ALL");

/** Everything that is the same for all servers of a row, besides data and traffic. */
export interface Profile {
  readonly config?: Readonly<Record<string, string>>;
  /** The ACL rules of the user that sends the traffic. */
  readonly user?: string;
  /** Whether one client waits in `BLPOP` for a key that nobody writes. */
  readonly hasBlockedClient?: boolean;
  /** Whether expiry notifications are on, and one client subscribes to them. */
  readonly hasExpirySubscriber?: boolean;
  /** Whether one client sends `INFO ALL` every second, as a metrics exporter does. */
  readonly hasScraper?: boolean;
}

/** The part of a profile that decides which keys a server keeps. */
export function memoryLimitOf({ config = {} }: Profile): Profile {
  const entries = Object.entries(config).filter(([name]) =>
    name.startsWith("maxmemory")
  );
  return { config: Object.fromEntries(entries) };
}

/**
 * Configures a server until `stack` is disposed. Returns the commands with which the
 * load's connections begin.
 */
export async function applyProfile(
  server: Server,
  { config, user, hasExpirySubscriber }: Profile,
  stack: AsyncDisposableStack,
): Promise<Command[]> {
  const events = hasExpirySubscriber ? { "notify-keyspace-events": "Ex" } : {};
  for (const [name, value] of Object.entries({ ...config, ...events })) {
    // The reply's lines are the length of the name, the name, a length and the value.
    const lines = (await server.call("CONFIG", "GET", name)).split("\r\n");
    await server.call("CONFIG", "SET", name, value);
    stack.defer(async () => {
      await server.call("CONFIG", "SET", name, lines[3]);
    });
  }
  if (user === undefined) return [];
  const password = crypto.randomUUID();
  const rules = ["reset", "on", `>${password}`, ...user.split(" ")];
  await server.call("ACL", "SETUSER", USER, ...rules);
  stack.defer(async () => {
    await server.call("ACL", "DELUSER", USER);
  });
  return [["AUTH", USER, password]];
}

/** The blocked client, the subscriber and the scraper of one round. */
export class Bystanders {
  readonly #generator: Generator;
  readonly #subscriber: number | undefined;
  readonly #scraper: number | undefined;
  #notifications = 0;
  #unanswered = 0;
  #scrapeDueMs = 0;

  constructor(generator: Generator, port: number, profile: Profile) {
    this.#generator = generator;
    const connect = (
      onReply: (reply: Reply) => void,
      ...handshake: Command[]
    ): number => generator.connect(port, { onReply }, handshake);
    if (profile.hasBlockedClient) {
      const blocked = connect((reply) => {
        throw reply.unexpected("the idle BLPOP");
      });
      generator.send(blocked, encode("BLPOP idle-queue 0"));
    }
    if (profile.hasExpirySubscriber) {
      // A message has three elements, and the reply to PING has two.
      this.#subscriber = connect((reply) => {
        if (reply.number === 3) this.#notifications++;
        else this.#unanswered--;
      }, ["SUBSCRIBE", EXPIRY_CHANNEL]);
    }
    if (profile.hasScraper) {
      this.#scraper = connect((reply) => {
        if (reply.hasError) throw reply.unexpected("INFO ALL");
        this.#unanswered--;
      });
    }
  }

  /** Sends a scrape if one is due. */
  onPoll(): void {
    const { nowMs } = this.#generator;
    if (this.#scraper === undefined || nowMs < this.#scrapeDueMs) return;
    this.#scrapeDueMs = nowMs + SCRAPE_INTERVAL_MS;
    this.#unanswered++;
    this.#generator.send(this.#scraper, SCRAPE);
  }

  /** @throws {Error} unless every scrape is answered and so many expiries have been reported */
  finish(expiredKeys: number): void {
    if (this.#subscriber !== undefined) {
      this.#unanswered++;
      this.#generator.send(this.#subscriber, encode("PING"));
    }
    while (this.#unanswered > 0) this.#generator.poll();
    if (this.#subscriber !== undefined && this.#notifications < expiredKeys) {
      throw new Error(
        `${expiredKeys} keys expired, but ${this.#notifications} were reported`,
      );
    }
  }
}
