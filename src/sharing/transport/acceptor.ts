/** The owner's end of the sharing protocol on streams. */

import type { Stream } from "../../base/interfaces.ts";
import { equalsDigest } from "../../base/sha256.ts";
import { within } from "../../base/sleep.ts";
import { decode, encode } from "../codec.ts";
import type { MemberMessage, OwnerMessage } from "../messages.ts";
import type { Owner, Peer } from "../owner.ts";
import { serveFirstProtocol } from "./first_protocol.ts";
import { HELLO_BYTES_MAX, type Secrets, Wire, wordsIn } from "./wire.ts";

/** The longest that the last message waits for a member that does not read. */
const FAREWELL_MS_MAX = 1000;

/** Admits the streams of members to an owner. */
export class Acceptor {
  /** Takes the stream of an ordinary client of protocol 1. */
  acceptClient: ((stream: Stream) => void) | undefined = undefined;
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
    const wire = new Wire(stream);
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
    if (words[0] === "client") return await this.#admitClient(wire);
    if (words[0] === "session") {
      const { receive, send } = serveFirstProtocol(wire, words.slice(1));
      return await this.#serve(wire, kind, receive, send);
    }
    const receive = (frame: Uint8Array | undefined): MemberMessage[] =>
      frame === undefined ? [] : [decode(frame) as MemberMessage];
    await this.#serve(wire, kind, receive, (one) => wire.send(encode(one)));
  }

  async #admitClient(wire: Wire): Promise<void> {
    await wire.flushed();
    if (this.acceptClient === undefined) return wire.stream.close();
    wire.say("welcome", "");
    await wire.flushed();
    if (this.acceptClient === undefined) wire.stream.close();
    else this.acceptClient(wire.stream);
  }

  /** @param receive gets no frame at first */
  async #serve(
    wire: Wire,
    kind: Peer["kind"],
    receive: (frame: Uint8Array | undefined) => readonly MemberMessage[],
    send: (message: OwnerMessage) => void,
  ): Promise<void> {
    let isClosed = false;
    const read = async (): Promise<void> => {
      try {
        let frame: Uint8Array | undefined;
        do {
          for (const message of isClosed ? [] : receive(frame)) {
            this.#owner.receive(peer, message);
          }
          frame = wire.poll() ?? await wire.receive();
        } while (frame !== undefined);
      } catch {
        // It has broken the protocol, or the database has ended.
      }
    };
    const peer: Peer = {
      kind,
      send,
      whenRoom: () => wire.whenRoom(),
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
    this.acceptClient = undefined;
    for (const stream of this.#strangers) stream.close();
    await Promise.all(this.#farewells);
  }
}
