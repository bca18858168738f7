/**
 * Questions to another node and their answers, on one link. A question changes
 * nothing: it may be asked again, and by a node that is of another cluster.
 *
 *     q <number> <name> <text>   asks
 *     a <number> <text>          answers
 *     x <number> <text>          says why there is no answer
 */

import { decodeText, fromBytes, fromText } from "../../base/byte_string.ts";
import { type Frame, FrameError } from "./frame_reader.ts";
import type { Part } from "../../base/resp/encoder.ts";
import type { Identity } from "./handshake.ts";

/** Answers a question of another node. What it throws is told. */
export type Answerer = (
  text: string,
  from: Identity,
) => string | Promise<string>;

interface Asked {
  readonly resolve: (text: string) => void;
  readonly reject: (error: Error) => void;
  readonly timer: ReturnType<typeof setTimeout>;
}

type Send = (...parts: readonly Part[]) => unknown;

/** Questions of this side that wait for their answers. */
export class Questions {
  readonly #asked = new Map<string, Asked>();
  #count = 0;

  /** Rejects if no answer comes in time, or the other side has none. */
  ask(
    send: Send,
    name: string,
    text: string,
    timeoutMs: number,
  ): Promise<string> {
    const number = String(++this.#count);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(
        () => this.#take(number)?.reject(new Error("request timed out")),
        timeoutMs,
      );
      this.#asked.set(number, { resolve, reject, timer });
      if (send("q", number, name, fromText(text)) !== false) return;
      this.#take(number)!.reject(new Error("the node is unreachable"));
    });
  }

  #take(number: string): Asked | undefined {
    const asked = this.#asked.get(number);
    if (asked === undefined) return undefined;
    clearTimeout(asked.timer);
    this.#asked.delete(number);
    return asked;
  }

  /** Takes an answer. Throws {@linkcode FrameError} if it is none. */
  onFrame(frame: Frame): void {
    const [kind, number, text, ...rest] = frame.map(fromBytes);
    const decoded = text === undefined ? text : decodeText(text);
    if (decoded === undefined || rest.length > 0 || !/^[ax]$/.test(kind)) {
      throw new FrameError("invalid response");
    }
    // One that comes too late is nobody's.
    const asked = this.#take(number);
    if (kind === "a") asked?.resolve(decoded);
    else asked?.reject(new Error(decoded));
  }

  /** No more answers come. */
  close(reason: string): void {
    for (const number of [...this.#asked.keys()]) {
      this.#take(number)!.reject(new Error(reason));
    }
  }
}

/** Answers the question in a message. Throws {@linkcode FrameError} if there is none. */
export function answer(
  frame: Frame,
  from: Identity,
  answerers: ReadonlyMap<string, Answerer>,
  send: Send,
): void {
  const [kind, number, name, text] = frame.map(fromBytes);
  const decoded = frame.length === 4 ? decodeText(text) : undefined;
  if (decoded === undefined || kind !== "q") {
    throw new FrameError("invalid request");
  }
  answerTo(name, decoded, from, answerers).then(
    (answer) => send("a", number, fromText(answer)),
    (error) => send("x", number, fromText(`${error?.message ?? error}`)),
  );
}

async function answerTo(
  name: string,
  text: string,
  from: Identity,
  answerers: ReadonlyMap<string, Answerer>,
): Promise<string> {
  const answerer = answerers.get(name);
  if (answerer !== undefined) return await answerer(text, from);
  throw new Error(`the node does not support the request '${name}'`);
}
