/** A server for the tests of one type's commands: what they reply, propagate and notify. */

import assert from "node:assert/strict";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import type { EventListener } from "../../../src/keyspace/mod.ts";
import type { Server } from "../../../src/server/server.ts";
import {
  type Argument,
  encodeCommand,
  type PlainValue,
  ReplyError,
  RespDecoder,
  toPlain,
} from "../../_support/mod.ts";
import { DirectClient } from "../../property/_direct_client.ts";
import {
  type Batch,
  type TestClient,
  TestServer,
} from "../commands/server_harness.ts";
import { usualEvents } from "../commands/usual_events.ts";

/** The time at which a server's clock starts. */
export const NOW_MS = 1_700_000_000_000;

/** Options of the configuration, by name. */
type Settings = Readonly<Record<string, string>>;

/** The words of a command as byte strings, or one string with spaces between them. */
type Words = string | readonly string[];

/** `usual` leaves out the events of replaced values (see usual_events.ts). */
type Events = "all" | "usual";

/** What a command did. */
export interface Outcome {
  /** As sent. */
  readonly reply: string;
  /** Commands, with spaces between their words. */
  readonly effects: readonly string[];
  /** `class event key`, in order. */
  readonly events: readonly string[];
  /** What it adds to `rdb_changes_since_last_save`. */
  readonly dirty: number;
}

/** A server in this process that records effects and keyspace events. */
export class TypeServer {
  readonly server: Server;
  readonly #direct: DirectClient;
  #client: TestClient | undefined;
  readonly #events: string[] = [];

  private constructor(readonly harness: TestServer, events: Events) {
    this.server = harness.server;
    this.#direct = new DirectClient(harness);
    const event: EventListener["event"] = (eventClass, name, db, key) =>
      void this.#events.push(
        `${eventClass} ${name} ${db === 0 ? "" : `${db}:`}${key}`,
      );
    this.server.keyspace.addListener(
      events === "all" ? { event } : usualEvents(event),
    );
    // A listener closes the fast lane.
    this.server.updateAdmission();
  }

  static async start(
    settings: Settings = {},
    events: Events = "all",
  ): Promise<TypeServer> {
    const all = { "enable-debug-command": "yes", ...settings };
    return new TypeServer(await TestServer.start(all), events);
  }

  get usedBytes(): number {
    return this.server.core.x.memoryUsed();
  }

  /** Runs a command at once. A single argument is split at its spaces. */
  run(...args: readonly string[]): Outcome {
    const words = args.length === 1 ? args[0].split(" ") : args;
    return this.observe(() => this.#direct.run(...words));
  }

  /** The reply of {@linkcode run}, with spaces between its parts and no lengths. */
  reply(command: string): string {
    const { reply } = this.run(command);
    return reply.replace(/\$\d+\r\n/g, "").trim().split("\r\n").join(" ");
  }

  /** What `act` does to the server; `act` returns the reply. */
  observe(act: () => string): Outcome {
    const { core: { x }, effects } = this.server;
    const dirty = x.dirtyCount();
    this.takeBatches();
    this.takeEvents();
    const reply = act();
    effects.close();
    return {
      reply,
      effects: this.takeBatches().flatMap((batch) =>
        batch.effects.map((effect) => effect.replace(/^0 /, ""))
      ),
      events: this.takeEvents(),
      dirty: x.dirtyCount() - dirty,
    };
  }

  /** Sends a command through a socket, and decodes the reply as {@linkcode said} does. */
  async call(...args: Argument[]): Promise<PlainValue> {
    this.#client ??= this.harness.connect();
    const raw = await this.#client.sendRaw(fromBytes(encodeCommand(args)));
    const reply = new RespDecoder().next(toBytes(raw));
    if (reply === undefined) throw new Error(`no whole reply: ${raw}`);
    return said(toPlain(reply));
  }

  /** {@linkcode call} of a line of words. Words in single quotes may hold spaces. */
  ask(line: string): Promise<PlainValue> {
    const words = [...line.matchAll(/'([^']*)'|(\S+)/g)];
    return this.call(...words.map(([, quoted, plain]) => quoted ?? plain));
  }

  /** Sets the clock to so many milliseconds after {@linkcode NOW_MS}. */
  setTime(offsetMs: number): void {
    this.harness.nowMs = NOW_MS + offsetMs;
    this.server.turns.tick();
  }

  elapse(ms: number): void {
    this.setTime(this.harness.nowMs - NOW_MS + ms);
  }

  /** What was propagated since the last call. */
  takeBatches(): Batch[] {
    return this.harness.takeBatches();
  }

  /** The events since the last call. Keys outside database 0 are given as `db:key`. */
  takeEvents(): string[] {
    return this.#events.splice(0);
  }
}

/** A reply as tests write it, with errors as `(error) text`. */
export function said(value: PlainValue): PlainValue {
  if (value instanceof ReplyError) return `(error) ${value.message}`;
  return Array.isArray(value) ? value.map(said) : value;
}

/** A command, after others, and what it must do. */
export interface Case {
  readonly given?: readonly Words[];
  /** Milliseconds that pass before the command. */
  readonly afterMs?: number;
  readonly command: Words;
  /** By default, anything but an error. */
  readonly reply?: string;
  /** By default, the command itself if it counts a change. */
  readonly effects?: readonly string[];
  /** By default, any. */
  readonly events?: readonly string[];
  /** By default, above 0 exactly if there are effects. */
  readonly dirty?: number;
}

/** How {@linkcode checkOutcomes} runs its cases. */
export interface CaseOptions {
  /** Each case runs once with each of these. */
  readonly settings?: readonly Settings[];
  readonly events?: Events;
  /** What a case expects where it says nothing. */
  readonly defaults?: Partial<Outcome>;
}

/** Declares a test of cases, each of which runs on a server of its own. */
export function checkOutcomes(
  name: string,
  cases: readonly Case[],
  options: CaseOptions = {},
): void {
  Deno.test(name, async () => {
    for (const settings of options.settings ?? [{}]) {
      for (const one of cases) {
        const server = await TypeServer.start(settings, options.events);
        checkCase(server, { ...options.defaults, ...one });
      }
    }
  });
}

function checkCase(
  server: TypeServer,
  { given, afterMs, command, ...expected }: Case,
): void {
  const line = [command].flat().join(" ");
  for (const setup of given ?? []) {
    assert.doesNotMatch(
      server.run(...[setup].flat()).reply,
      /^-/,
      String(setup),
    );
  }
  if (afterMs !== undefined) server.elapse(afterMs);
  const outcome = server.run(...[command].flat());
  const effects = outcome.dirty > 0 ? [line] : [];
  assert.deepEqual(outcome, { ...outcome, effects, ...expected }, line);
  if (expected.reply === undefined) {
    assert.doesNotMatch(outcome.reply, /^-/, line);
  }
  if (expected.dirty === undefined) {
    assert.equal(outcome.dirty > 0, outcome.effects.length > 0, line);
  }
}
