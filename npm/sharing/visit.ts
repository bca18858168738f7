/** The owner's end of a remote session. */

import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { type Strings, valueOf } from "../../src/base/resp/values.ts";
import { within } from "../../src/base/sleep.ts";
import type { Call, ConnectionState, Verb } from "../database/session.ts";
import { wordsOf } from "../errors.ts";
import type { Wire } from "./wire.ts";

/** The longest that the last message waits for an end that does not read. */
const FAREWELL_MS_MAX = 1000;

const view = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  bytes.subarray(start, end);
const AS_VIEWS: Strings<Uint8Array> = { text: view, error: view };

/** That which runs the calls of a visit. */
export interface Runner {
  readonly state: ConnectionState;
  request(call: Call): void;
}

/** Passes calls from a wire to a runner, and their replies back. */
export class Visit {
  /** The number of the last call that the runner has got. */
  lastId = 0;
  /** Calls that arrive from now on are not run. */
  isDeaf = false;
  readonly wire: Wire;
  readonly #runner: Runner;
  #state: ConnectionState;
  #serving: Promise<void> | undefined = undefined;
  #hasEnded = false;

  constructor(wire: Wire, runner: Runner) {
    this.wire = wire;
    this.#runner = runner;
    this.#state = runner.state;
  }

  /** Resolves when the stream has ended. */
  serve(): Promise<void> {
    return this.#serving = this.#serve();
  }

  async #serve(): Promise<void> {
    const wire = this.wire;
    for (let head: string[] | undefined, commands: Uint8Array[][] = [];;) {
      const message = wire.poll() ?? await wire.receive();
      if (message === undefined) return;
      const parts = valueOf(message, AS_VIEWS) as Uint8Array[];
      if (head === undefined) head = parts.map((part) => fromBytes(part));
      else commands.push(parts);
      const [verb, id, connection, count] = head;
      if (commands.length < Number(count)) continue;
      if (!this.isDeaf) {
        this.#run(verb as Verb, Number(id), Number(connection), commands);
      }
      [head, commands] = [undefined, []];
    }
  }

  #run(
    verb: Verb,
    id: number,
    connection: number,
    commands: Uint8Array[][],
  ): void {
    const wire = this.wire;
    const prefix = toBytes(`:${id}\r\n`);
    this.lastId = id;
    this.#runner.request({
      verb,
      connection,
      commands,
      onReply: (reply) => {
        if (this.#hasEnded) return undefined;
        this.#tellState();
        wire.send(prefix);
        return wire.send(reply.slice());
      },
      onFailure: (error) => {
        if (!this.#hasEnded) wire.say("failure", id, ...wordsOf(error));
      },
    });
  }

  #tellState(): void {
    const { state } = this.#runner;
    if (state.every((value, index) => value === this.#state[index])) return;
    this.wire.say("state", ...this.#state = state);
  }

  /** Sends a last message. The other end closes first, since a write that fails there would keep it from reading. */
  async end(...words: readonly (string | number)[]): Promise<void> {
    if (this.#hasEnded) return;
    this.#hasEnded = this.isDeaf = true;
    this.wire.say(...words);
    await within(this.#serving!, FAREWELL_MS_MAX, undefined).catch(() => {});
    this.wire.stream.close();
  }
}
