/** An open database, as far as all runtimes have it: see `Database` in aikv.d.ts. */

import { ADVANCE_MS_MAX } from "../../src/base/limits.ts";
import type { Strings } from "../../src/base/resp/values.ts";
import { type Commands, SHARED, type Verb } from "../../src/sharing/calls.ts";
import type {
  Command,
  Connection,
  LiveOptions,
  Snapshot,
  Subscription,
} from "../aikv.d.ts";
import { closed, invalid } from "../../src/sharing/errors.ts";
import { Caller } from "./caller.ts";
import { disconnect, follow } from "./feed.ts";
import type { Link } from "./link.ts";
import { live, type Query } from "./live.ts";
import { AS_BYTES, AS_TEXT, partsOf } from "./values.ts";

/** The bytes, and the advance of the clock. Nobody can damage them, whose loading may delete the old data first. */
const snapshots = new WeakMap<Snapshot, readonly Uint8Array[]>();

/** The reply to `snapshot` is never reused, so it needs no copy. */
const AS_VIEWS: Strings<unknown> = {
  ...AS_TEXT,
  text: (bytes, start, end) => bytes.subarray(start, end),
};

/** One client of the server, whose commands run in order. */
class OwnConnection extends Caller {
  readonly #link: Link;
  readonly #number: number;
  #closing: Promise<void> | undefined = undefined;

  constructor(link: Link) {
    const number = link.member.newConnection();
    super(link, number);
    this.#link = link;
    this.#number = number;
  }

  protected override checkOpen(): void {
    super.checkOpen();
    if (this.#closing !== undefined) throw closed("connection");
  }

  close(): Promise<void> {
    return this.#closing ??= disconnect(this.#link, this.#number);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Each runtime adds the methods for other clients. */
export class OpenDatabase extends Caller {
  readonly closed: Promise<void>;
  readonly #link: Link;
  #closing: Promise<void> | undefined = undefined;

  /** @param release frees what the runtime has added, when the database has ended */
  constructor(link: Link, release: () => void = () => {}) {
    super(link, SHARED);
    this.#link = link;
    this.closed = link.closed.finally(release);
    this.closed.catch(() => {});
  }

  connect(): Connection {
    this.checkOpen();
    // Its prototype has the methods of the commands.
    return new OwnConnection(this.#link) as unknown as Connection;
  }

  async feed<Reply>(
    command: Command,
    listener: (reply: Reply) => void,
    { buffers = false } = {},
  ): Promise<Subscription> {
    const parts = partsOf(command);
    this.checkOpen();
    if (typeof listener !== "function") {
      throw invalid("the listener must be a function");
    }
    return await follow(this.#link, {
      verb: "feed",
      connection: this.#link.member.newConnection(),
      command: parts,
      strings: buffers ? AS_BYTES : AS_TEXT,
      take: listener as (reply: unknown) => void,
    });
  }

  async live(
    query: Query,
    listener: (result: unknown) => void,
    options: LiveOptions = {},
  ): Promise<Subscription> {
    this.checkOpen();
    return await live(this.#link, query, listener, options);
  }

  subscribe(
    channels: string | readonly string[],
    listener: (message: string, channel: string) => void,
  ): Promise<Subscription> {
    const take = ([kind, channel, message]: string[]): void => {
      if (kind === "message") listener(message, channel);
    };
    const command = ["SUBSCRIBE", ...[channels].flat()];
    return this.feed(command, typeof listener === "function" ? take : listener);
  }

  async export(): Promise<Uint8Array> {
    this.checkOpen();
    const [bytes] = await this.send("snapshot", [], AS_VIEWS) as Uint8Array[];
    return new Uint8Array(bytes);
  }

  async import(data: ArrayBufferView | ArrayBuffer): Promise<void> {
    const isBuffer =
      Object.prototype.toString.call(data) === "[object ArrayBuffer]";
    const view = isBuffer ? new Uint8Array(data as ArrayBuffer) : data;
    if (!ArrayBuffer.isView(view)) {
      throw invalid("import() takes the bytes of export(), or of an RDB file");
    }
    await this.#order("import", [partsOf([view])]);
  }

  // --------------------------------------------------------------- for tests

  async clear(): Promise<void> {
    await Promise.all([
      this.call("FLUSHALL", "SYNC"),
      this.call("FUNCTION", "FLUSH", "SYNC"),
    ]);
  }

  async #order(verb: Verb, commands: Commands = []): Promise<void> {
    this.checkOpen();
    await this.send(verb, commands);
  }

  async advance(milliseconds: number): Promise<void> {
    if (
      !Number.isInteger(milliseconds) || milliseconds < 0 ||
      milliseconds > ADVANCE_MS_MAX
    ) {
      throw invalid(
        "the clock advances by whole milliseconds, and by at most 1000 years",
        "RangeError",
      );
    }
    await this.#order("advance", [[String(milliseconds)]]);
  }

  async snapshot(): Promise<Snapshot> {
    this.checkOpen();
    const parts = await this.send("snapshot", [], AS_VIEWS) as Uint8Array[];
    const snapshot = Object.freeze({ byteLength: parts[0].length });
    snapshots.set(snapshot, parts);
    return snapshot;
  }

  async restore(snapshot: Snapshot): Promise<void> {
    const parts = snapshots.get(snapshot);
    if (parts === undefined) {
      throw invalid("restore() takes the result of snapshot()");
    }
    await this.#order("restore", [parts]);
  }

  dropConnections(): Promise<void> {
    return this.#order("dropConnections");
  }

  // ------------------------------------------------------------------ closing

  close(): Promise<void> {
    return this.#closing ??= this.#link.pacer.during(this.#close());
  }

  async #close(): Promise<void> {
    const link = this.#link;
    link.isClosing = true;
    try {
      await this.send("end", []);
    } catch (error) {
      if ((error as { code?: string }).code === "AIKV_NOT_SAVED") {
        link.isClosing = false;
        this.#closing = undefined;
        throw error;
      }
    }
    await this.closed.catch(() => {});
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
