/**
 * TLS sockets of Deno's `node:tls` as byte streams, without Node's `Readable` and
 * `Writable`, which add much to the cost of a small request. Like the plain sockets of
 * `network.ts`, they use inner calls of the runtime only where it still offers them.
 */

import type { Socket } from "node:net";
import { READ_BYTES_MAX } from "../../base/limits.ts";
import { SocketStream } from "../_socket_stream.ts";
import { noteRuntimeIo } from "./_runtime_io.ts";

/** A write as the handle takes it. */
interface WriteRequest {
  readonly handle: TlsHandle;
  /** Called later, with a negative status if the write has failed. */
  oncomplete(status: number): void;
}

/** The native side of a TLS socket. */
interface TlsHandle {
  /** Pausing the socket does not stop this one, whose bytes would pile up in memory. */
  readonly _nativeTcpHandle?: { readStart(): void; readStop(): void };
  /** Decrypts into this buffer from now on, instead of a new one for each read. */
  useUserBuffer(buffer: Uint8Array): void;
  /** Copies the bytes at once; returns a status. */
  writeBuffer(request: WriteRequest, bytes: Uint8Array): number;
}

/** All sockets of a thread decrypt into it; the bytes are copied out at once. */
const sharedBuffer = new Uint8Array(READ_BYTES_MAX);

class HandleStream extends SocketStream {
  readonly #socket: Socket;
  readonly #request: WriteRequest;
  #onWritten: ((error?: Error) => void) | undefined = undefined;

  constructor(socket: Socket, handle: TlsHandle) {
    super(socket, "");
    this.#socket = socket;
    this.#request = { handle, oncomplete: (status) => this.#finish(status) };
    decryptInto(socket, (buffer, length) => this.takeCopy(buffer, length));
    socket.once("close", () => this.#finish(-1));
  }

  protected override pause(): void {
    super.pause();
    if (!this.#socket.destroyed) {
      this.#request.handle._nativeTcpHandle?.readStop();
    }
  }

  protected override resume(): void {
    if (!this.#socket.destroyed) {
      this.#request.handle._nativeTcpHandle?.readStart();
    }
    super.resume();
  }

  protected override transmit(
    bytes: Uint8Array,
    done: (error?: Error) => void,
  ): void {
    this.#onWritten = done;
    noteRuntimeIo();
    const request = this.#request;
    const status = this.#socket.destroyed
      ? -1
      : request.handle.writeBuffer(request, bytes);
    if (status !== 0) this.#finish(status);
  }

  #finish(status: number): void {
    const done = this.#onWritten;
    this.#onWritten = undefined;
    done?.(status < 0 ? new Error("Broken pipe") : undefined);
  }
}

/** The key of one of the runtime's inner properties of a socket. */
export function symbolOf(socket: Socket, name: string): symbol | undefined {
  return Object.getOwnPropertySymbols(socket)
    .find(({ description }) => description === name);
}

function handleOf(socket: Socket): Partial<TlsHandle> | undefined {
  return (socket as { _handle?: Partial<TlsHandle> })._handle;
}

/** The properties behind the `onread` option, which servers cannot set; undefined if the runtime lacks them. */
function readKeysOf(socket: Socket): [symbol, symbol] | undefined {
  const buffer = symbolOf(socket, "kBuffer");
  const callback = symbolOf(socket, "kBufferCb");
  return buffer && callback && handleOf(socket)?.useUserBuffer &&
    [buffer, callback];
}

/** Has a socket pass what it decrypts to `take`, in a buffer that is reused; false if the runtime cannot. */
export function decryptInto(
  socket: Socket,
  take: (buffer: Uint8Array, length: number) => void,
): boolean {
  const keys = readKeysOf(socket);
  if (keys === undefined) return false;
  Object.assign(socket, {
    [keys[0]]: sharedBuffer,
    [keys[1]]: (length: number) => take(sharedBuffer, length),
  });
  handleOf(socket)!.useUserBuffer!(sharedBuffer);
  return true;
}

/** The stream of a TLS socket whose handshake has finished. */
export function tlsStreamOf(socket: Socket): SocketStream {
  const handle = handleOf(socket);
  return handle?.writeBuffer && readKeysOf(socket)
    ? new HandleStream(socket, handle as TlsHandle)
    : new SocketStream(socket, "");
}
