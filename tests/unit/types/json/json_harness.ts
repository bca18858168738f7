/** A whole server for JSON commands: what they reply, propagate and tell listeners. */

import {
  encodeCommand,
  type PlainValue,
  ReplyError,
  RespDecoder,
  toPlain,
} from "../../../_support/mod.ts";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import {
  type Batch,
  type TestClient,
  TestServer,
} from "../../commands/server_harness.ts";

/** A reply; errors as `(error) text`. */
export type Said = PlainValue;

/** See the top of the file. */
export class JsonServer {
  readonly harness: TestServer;
  readonly #client: TestClient;
  readonly events: string[] = [];

  private constructor(harness: TestServer) {
    this.harness = harness;
    this.#client = harness.connect();
    harness.server.keyspace.addListener({
      event: (eventClass, event, db, key) =>
        this.events.push(`${eventClass} ${event} ${db}:${key}`),
    });
    harness.server.updateLane();
  }

  static async start(
    settings: Readonly<Record<string, string>> = {},
  ): Promise<JsonServer> {
    return new JsonServer(
      await TestServer.start({ "enable-debug-command": "yes", ...settings }),
    );
  }

  get server(): TestServer["server"] {
    return this.harness.server;
  }

  get usedBytes(): number {
    return this.server.core.x.memoryUsed();
  }

  /** Runs a command given as its arguments. */
  async call(...args: (string | number | Uint8Array)[]): Promise<Said> {
    const raw = await this.#client.sendRaw(fromBytes(encodeCommand(args)));
    const bytes = Uint8Array.from(raw, (char) => char.charCodeAt(0));
    const reply = new RespDecoder().next(bytes);
    if (reply === undefined) throw new Error(`no whole reply: ${raw}`);
    return said(toPlain(reply));
  }

  /** Runs a line of words; words in single quotes may hold blanks. */
  async run(line: string): Promise<Said> {
    return await this.call(...wordsOf(line));
  }

  /** What was propagated since the last look. */
  takeBatches(): Batch[] {
    return this.harness.takeBatches();
  }

  takeEvents(): string[] {
    return this.events.splice(0);
  }
}

/** `a 'b c' ''` as three words. */
export function wordsOf(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, plain]) =>
    quoted ?? plain
  );
}

/** What has come from a server, as tests write it. */
export function said(value: PlainValue): Said {
  if (value instanceof ReplyError) return `(error) ${value.message}`;
  return Array.isArray(value) ? value.map(said) : value;
}
