/** A member's end of the sharing protocol on a stream. */

import type { Stream } from "../../base/interfaces.ts";
import { decode, encode } from "../codec.ts";
import type { Port } from "../member.ts";
import type { OwnerMessage } from "../messages.ts";
import {
  GREETING,
  HELLO_BYTES_MAX,
  type Secrets,
  Wire,
  wordsIn,
} from "./wire.ts";

/** An owner that cannot prove itself is lost. */
export function portOn(stream: Stream, { secret, proof }: Secrets): Port {
  const wire = new Wire(stream);
  let isClosed = false;
  wire.say(secret, GREETING);
  return {
    async listen(onMessage, onLost): Promise<void> {
      const greeting = await wire.receive(HELLO_BYTES_MAX);
      const isOwner = greeting !== undefined && wordsIn(greeting)[0] === proof;
      while (isOwner && !isClosed) {
        const frame = wire.poll() ?? await wire.receive();
        if (frame === undefined || isClosed) break;
        onMessage(decode(frame) as OwnerMessage);
      }
      if (!isClosed) onLost();
    },
    send: (message) => void wire.send(encode(message)),
    close(): void {
      isClosed = true;
      stream.close();
    },
  };
}
