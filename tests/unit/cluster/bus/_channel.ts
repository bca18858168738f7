/** Small messages of one type between nodes, as JSON. */

import { decodeText, fromText } from "../../../../src/base/byte_string.ts";
import { FrameError } from "../../../../src/cluster/bus/frame_reader.ts";
import type { Identity } from "../../../../src/cluster/bus/handshake.ts";
import type { Links } from "../../../../src/cluster/bus/links.ts";

/**
 * A message arrives as it was sent, but for what JSON does not have: a property that
 * is undefined is absent, and a number that is not finite must not be in it.
 */
export class Channel<Message> {
  readonly #links: Links;
  readonly #name: string;

  constructor(links: Links, name: string) {
    this.#links = links;
    this.#name = name;
  }

  /**
   * Sends a message, which leaves when this turn is over, together with others.
   * Returns false if it is lost for certain; it may be lost in any case.
   */
  send(node: string, message: Message): boolean {
    const text = fromText(JSON.stringify(message));
    return this.#links.send(node, this.#name, text);
  }

  /** Takes what other nodes send. */
  receive(receiver: (message: Message, from: Identity) => void): void {
    this.#links.receive(this.#name, (payload, from) => {
      let message: Message;
      try {
        message = JSON.parse(decodeText(payload) ?? "");
      } catch {
        throw new FrameError(`invalid message on channel '${this.#name}'`);
      }
      receiver(message, from);
    });
  }
}
