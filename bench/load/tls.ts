/** TLS on the load generator's blocking sockets, through OpenSSL. */

import type { Bytes } from "./resp.ts";

const TRANSFER = {
  parameters: ["pointer", "buffer", "i32"],
  result: "i32",
} as const;

const SYMBOLS = {
  TLS_client_method: { parameters: [], result: "pointer" },
  SSL_CTX_new: { parameters: ["pointer"], result: "pointer" },
  SSL_new: { parameters: ["pointer"], result: "pointer" },
  SSL_set_fd: { parameters: ["pointer", "i32"], result: "i32" },
  SSL_connect: { parameters: ["pointer"], result: "i32" },
  SSL_read: TRANSFER,
  SSL_write: TRANSFER,
  SSL_free: { parameters: ["pointer"], result: "void" },
} as const;

interface OpenSsl {
  readonly calls: Deno.DynamicLibrary<typeof SYMBOLS>["symbols"];
  readonly context: Deno.PointerValue;
}

let loaded: OpenSsl | undefined;

function openSsl(): OpenSsl {
  if (loaded !== undefined) return loaded;
  const calls = Deno.dlopen("libssl.so.3", SYMBOLS).symbols;
  const context = calls.SSL_CTX_new(calls.TLS_client_method());
  return loaded = { calls, context };
}

/** Whether OpenSSL 3 is installed. */
export function hasOpenSsl(): boolean {
  try {
    openSsl();
    return true;
  } catch {
    return false;
  }
}

/**
 * The client's end of a session, which does not verify the certificate. OpenSSL reads one
 * record at a time, so further records keep the socket readable.
 */
export class TlsSession {
  readonly #calls = openSsl().calls;
  readonly #ssl = this.#calls.SSL_new(openSsl().context);

  /** @throws {Error} if the handshake fails */
  constructor(fd: number) {
    this.#calls.SSL_set_fd(this.#ssl, fd);
    if (this.#calls.SSL_connect(this.#ssl) === 1) return;
    this.free();
    throw new Error("the TLS handshake failed");
  }

  /** Returns the number of bytes sent, which is not positive after a failure. */
  send(bytes: Bytes, length: number): number {
    return this.#calls.SSL_write(this.#ssl, bytes, length);
  }

  /** The same for the bytes of one record, which must fit. */
  receive(into: Bytes): number {
    return this.#calls.SSL_read(this.#ssl, into, into.length);
  }

  free(): void {
    this.#calls.SSL_free(this.#ssl);
  }
}
