/** The owner's end of the sharing protocol on streams. */

import type { Stream } from "../../base/interfaces.ts";
import { equalsDigest } from "../../base/sha256.ts";
import { within } from "../../base/sleep.ts";
import { Backlog } from "../backlog.ts";
import { decode, encode } from "../codec.ts";
import { otherProtocol, wordsOf } from "../errors.ts";
import { freeIfLong } from "../free.ts";
import type { MemberMessage } from "../messages.ts";
import type { Owner, Peer } from "../owner.ts";
import {
  GREETING,
  HELLO_BYTES_MAX,
  type Secrets,
  Wire,
  wordsIn,
} from "./wire.ts";

/** The longest that the last message waits for a member that does not read. */
const FAREWELL_MS_MAX = 1000;

/** Admits the streams of members to an owner. */
export class Acceptor {
  readonly #owner: Owner;
  /** The streams that have not shown the secret. */
  readonly #strangers = new Set<Stream>();
  readonly #farewells = new Set<Promise<void>>();
  #isClosed = false;

  constructor(owner: Owner) {
    this.#owner = owner;
  }

  async admit(
    stream: Stream,
    { secret, proof }: Secrets,
    kind: Peer["kind"] = "other",
  ): Promise<void> {
    if (this.#isClosed && kind === "other") return stream.close();
    const backlog = new Backlog();
    const wire = new Wire(stream, backlog);
    let words: string[] = [];
    this.#strangers.add(stream);
    try {
      const [shown, ...rest] = wordsIn((await wire.receive(HELLO_BYTES_MAX))!);
      if (equalsDigest(shown, secret)) words = rest;
    } catch {
      // It has sent no greeting.
    }
    this.#strangers.delete(stream);
    if (words.length === 0) return stream.close();
    wire.say(proof);
    if (words[0] === GREETING) return await this.#serve(wire, backlog, kind);
    wire.say("refused", ...wordsOf(otherProtocol()));
    await within(wire.receive(HELLO_BYTES_MAX), FAREWELL_MS_MAX, undefined);
    stream.close();
  }

  async #serve(
    wire: Wire,
    backlog: Backlog,
    kind: Peer["kind"],
  ): Promise<void> {
    let isClosed = false;
    const read = async (): Promise<void> => {
      try {
        for (let frame; (frame = wire.poll() ?? await wire.receive());) {
          if (isClosed) continue;
          this.#owner.receive(peer, decode(frame) as MemberMessage);
        }
      } catch {
        // It has broken the protocol, or the database has ended.
      }
    };
    const peer: Peer = {
      kind,
      backlog,
      send: (message) => {
        wire.send(encode(message));
        if (message.kind !== "progress") return;
        for (const event of message.events) {
          if ("bytes" in event) freeIfLong(event.bytes);
        }
      },
      abort: () => wire.stream.close(),
      close: () => {
        if (isClosed) return;
        isClosed = true;
        // The member closes first, since a write that fails there would keep it from reading.
        const farewell = within(reading, FAREWELL_MS_MAX, undefined).then(
          () => {
            wire.stream.close();
            this.#farewells.delete(farewell);
          },
        );
        this.#farewells.add(farewell);
      },
    };
    const reading = Promise.resolve().then(read);
    await reading;
    this.#owner.onLost(peer);
    peer.close();
  }

  /** Resolves when the members have got their last messages, or have had their time. */
  async close(): Promise<void> {
    this.#isClosed = true;
    for (const stream of this.#strangers) stream.close();
    await Promise.all(this.#farewells);
  }
}
