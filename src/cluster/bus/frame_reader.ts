/** The messages of the cluster bus, which are RESP commands. */

import {
  CommandReader,
  type Grammar,
  type Problem,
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
  constructor(bytesMax: number) {
    super(FRAMES, bytesMax);
  }

  protected commandOf(bytes: Uint8Array): Frame {
    return this.parser.argumentsIn(bytes);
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
