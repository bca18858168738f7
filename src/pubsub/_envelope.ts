/**
 * A message on its way to its receivers: encoded once a protocol version, then
 * copied to every receiver's output.
 */

import type { Core } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import type { Subscriber } from "./_subscriber.ts";

/** Names of messages, by how their receivers subscribed. */
export type MessageWord = "message" | "pmessage" | "smessage";

/** Selects the subscribers that get a message. */
export type SubscriberFilter = (subscriber: Subscriber) => boolean;

/** The block of a longer encoding is given back after its delivery. */
const KEPT_BYTES_MAX = 4096;

/** Bytes in the core's memory. */
interface Bytes {
  readonly ptr: number;
  readonly length: number;
}

/** One protocol version's encoding. */
interface Encoding {
  readonly protocol: number;
  /** The core's output that holds it. */
  readonly output: number;
  isReady: boolean;
  ptr: number;
  length: number;
}

/** One object serves all messages: `address`, then `deliver`. */
export class Envelope {
  readonly #core: Core;
  /** The bytes of `pmessage` and `smessage`; `message` is the end of either. */
  readonly #pmessage: number;
  readonly #smessage: number;
  readonly #resp2: Encoding;
  readonly #resp3: Encoding;
  #word: MessageWord = "message";
  #pattern: Bytes | undefined = undefined;
  #channelPtr = 0;
  #channelLength = 0;
  #messagePtr = 0;
  #messageLength = 0;

  constructor(core: Core) {
    this.#core = core;
    this.#pmessage = bytesOf(core, "pmessage");
    this.#smessage = bytesOf(core, "smessage");
    this.#resp2 = newEncoding(core, 2);
    this.#resp3 = newEncoding(core, 3);
  }

  /** Begins a message; the bytes must stay where they are until it is delivered. */
  address(
    word: MessageWord,
    pattern: Bytes | undefined,
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): void {
    this.#word = word;
    this.#pattern = pattern;
    this.#channelPtr = channelPtr;
    this.#channelLength = channelLength;
    this.#messagePtr = messagePtr;
    this.#messageLength = messageLength;
    this.#resp2.isReady = false;
    this.#resp3.isReady = false;
  }

  /** Sends it to all of them and returns how many they are. Changes the selected output. */
  deliver(
    subscribers: ReadonlySet<Subscriber>,
    filter?: SubscriberFilter,
  ): number {
    for (const subscriber of subscribers) {
      if (filter !== undefined && !filter(subscriber)) continue;
      const encoding = subscriber.protocol === 2 ? this.#resp2 : this.#resp3;
      if (!encoding.isReady) this.#encode(encoding);
      subscriber.push(encoding.ptr, encoding.length);
    }
    return subscribers.size;
  }

  /** Gives back what a long message took. */
  discard(): void {
    if (this.#resp2.length > KEPT_BYTES_MAX) this.#clear(this.#resp2);
    if (this.#resp3.length > KEPT_BYTES_MAX) this.#clear(this.#resp3);
  }

  #clear(encoding: Encoding): void {
    this.#core.x.outputClear(encoding.output);
    encoding.length = 0;
  }

  #encode(encoding: Encoding): void {
    const { x } = this.#core;
    const word = this.#word;
    const pattern = this.#pattern;
    const words = word === "smessage" ? this.#smessage : this.#pmessage;
    encoding.length = x.messageEncode(
      encoding.output,
      encoding.protocol,
      word === "message" ? words + 1 : words,
      word.length,
      pattern?.ptr ?? 0,
      pattern?.length ?? 0,
      this.#channelPtr,
      this.#channelLength,
      this.#messagePtr,
      this.#messageLength,
    ) >>> 0;
    if (encoding.length === 0) throw new OutOfMemory();
    encoding.ptr = x.outputStart(encoding.output);
    encoding.isReady = true;
  }
}

function newEncoding(core: Core, protocol: number): Encoding {
  const output = core.x.outputNew();
  if (output === 0) throw new OutOfMemory();
  return { protocol, output, isReady: false, ptr: 0, length: 0 };
}

/** Copies a text into the core for good; its address. */
function bytesOf(core: Core, text: string): number {
  const ptr = core.x.alloc(text.length);
  if (ptr === 0) throw new OutOfMemory();
  const bytes = core.view(ptr, text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return ptr;
}
