/// <reference lib="dom" />
/** The console with a server inside the page. Its data last until the page is closed. */

import { showConsole } from "../console/app.tsx";
import type { Socket } from "../console/connection.ts";
import { SCREENS } from "../console/screens/mod.ts";
import { linkTo } from "../npm/browser/place.ts";
import { OpenDatabase } from "../npm/database/database.ts";
import type { Link } from "../npm/database/link.ts";
import type { Stream } from "../src/base/interfaces.ts";
import { GUIDE } from "./guide.tsx";
import { SAMPLES } from "./samples.ts";

const READ_BYTES = 64 * 1024;

/** A client of the database, in the form of a WebSocket. */
class ClientSocket extends EventTarget implements Socket {
  readyState: number = WebSocket.CONNECTING;
  #stream: Stream | undefined = undefined;

  constructor(link: Link) {
    super();
    this.#read(link).catch((error) => {
      // Closing a stream fails the read that waits.
      if (this.readyState !== WebSocket.CLOSING) console.error(error);
    }).then(() => {
      this.readyState = WebSocket.CLOSED;
      this.dispatchEvent(new Event("close"));
    });
  }

  async #read(link: Link): Promise<void> {
    const { stream } = await link.openClient();
    const bytes = new Uint8Array(READ_BYTES);
    this.#stream = stream;
    this.readyState = WebSocket.OPEN;
    this.dispatchEvent(new Event("open"));
    for (let count; (count = await stream.read(bytes)) > 0;) {
      const data = bytes.buffer.slice(0, count);
      this.dispatchEvent(new MessageEvent("message", { data }));
    }
  }

  send(bytes: Uint8Array): void {
    // A port takes all at once, and reading finds its end.
    this.#stream!.write(bytes).catch(() => {});
  }

  close(): void {
    this.readyState = WebSocket.CLOSING;
    this.#stream!.close();
  }
}

try {
  const link = await linkTo(undefined, {});
  await new OpenDatabase(link).pipeline(SAMPLES);
  showConsole(() => new ClientSocket(link), {
    screens: [GUIDE, ...SCREENS],
    canLogOut: false,
  });
} catch (error) {
  document.body.textContent = (error as Error).message;
}
