/** The messages of the cluster bus, which are RESP commands. */

import {
  CommandReader,
  type Grammar,
  type Problem,
  READER_BUFFER_BYTES,
} from "../../base/resp/commands.ts";

/** Parts of a message; valid until more is read. */
export type Frame = readonly Uint8Array[];

/** The other side does not keep to the format. The message is for people. */
export class FrameError extends Error {
  override readonly name = "FrameError";
}

const FRAMES: Grammar = { syntax: "strict", digitsMax: 9, argumentsMax: 16 };

/** Reads messages of a limited length. `next` throws {@linkcode FrameError}. */
export class FrameReader extends CommandReader<Frame> {
  /** The last frame's views, which serve again for one whose parts are at the same places. */
  #last: Frame = [];
  #lastBytes: Uint8Array | undefined = undefined;

  constructor(bytesMax: number) {
    super(FRAMES, bytesMax);
  }

  protected commandOf(bytes: Uint8Array): Frame {
    if (bytes === this.#lastBytes && this.#isLikeLast) return this.#last;
    const frame = this.parser.argumentsIn(bytes);
    // The views would keep the buffer of a long message alive.
    if (bytes.length > READER_BUFFER_BYTES) return frame;
    this.#lastBytes = bytes;
    return this.#last = frame;
  }

  get #isLikeLast(): boolean {
    const { count, spans } = this.parser;
    if (count !== this.#last.length) return false;
    for (let index = 0; index < count; index++) {
      const { byteOffset, length } = this.#last[index];
      if (byteOffset !== spans[2 * index]) return false;
      if (length !== spans[2 * index + 1]) return false;
    }
    return true;
  }

  protected errorOf(problem: Problem): FrameError {
    const texts: Partial<Record<Problem, string>> = {
      "incomplete": `message exceeds ${this.bytesMax} bytes`,
      "wrong type": "invalid message header",
      "wrong count": `invalid number of message parts: ${this.parser.count}`,
    };
    return new FrameError(texts[problem] ?? problem);
  }
}
