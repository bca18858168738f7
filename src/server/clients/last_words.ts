/** Last words to clients that are not taken. */

import { REFUSED_MAX } from "../../base/limits.ts";
import type { Stream } from "../../base/interfaces.ts";
import { writeAll } from "../../base/write_all.ts";

const encoder = new TextEncoder();

export class LastWords {
  #count = 0;

  /**
   * Says why, and closes. With a crowd at the door some hear nothing: each would
   * need a descriptor until it has heard.
   */
  send(stream: Stream, text: string): void {
    if (this.#count === REFUSED_MAX) return stream.close();
    this.#count++;
    const end = () => {
      this.#count--;
      stream.close();
    };
    writeAll(stream, encoder.encode(text)).then(end, end);
  }
}
