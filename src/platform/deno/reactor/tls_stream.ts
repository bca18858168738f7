/**
 * A TLS connection whose socket the reactor reads and writes.
 *
 * The handshake, and so every check of a certificate, is that of `node:tls` over a `Duplex`.
 * Afterwards, records go straight through the runtime's TLS engine, whose calls are
 * synchronous, so a request needs no pass of the runtime's loop.
 */

import { Buffer } from "node:buffer";
import process from "node:process";
import type { Duplex } from "node:stream";
import { setImmediate } from "node:timers";
import type { TLSSocket } from "node:tls";
import type { CertificateNames } from "../../../base/certificate_names.ts";
import type { ByteReader, Stream } from "../../../base/interfaces.ts";
import { defer } from "../../../base/defer.ts";
import { READ_BYTES_MAX } from "../../../base/limits.ts";
import { Queue } from "../../../base/queue.ts";
import { noteRuntimeIo } from "../_runtime_io.ts";
import { chainOf, namesOf } from "../../_socket_stream.ts";
import type { Ends } from "../_conn_stream.ts";
import { decryptInto, symbolOf } from "../_tls_stream.ts";
import type { Done } from "./outgoing.ts";
import type { ReactorStream } from "./stream.ts";

/** The engine encrypts so many bytes of a write at once, and would defer more. */
const ENCRYPTED_BYTES_MAX = 32 * 1024;
/** A send takes so many bytes at most, which wait as records. */
const SENT_BYTES_MAX = 4 * ENCRYPTED_BYTES_MAX;
/** The first byte of a record that holds an alert in plain text. */
const ALERT = 21;
const REQUEST = { oncomplete(): void {} };

/** The prototype of a TLS socket's handle. The handle's own methods also schedule tasks. */
interface Engine {
  /** Decrypts, and calls the callback of `decryptInto` before it returns. */
  readBuffer(this: object, records: Uint8Array): void;
  /** Copies the bytes; returns a status. */
  writeBuffer(this: object, request: object, bytes: Uint8Array): number;
  shutdown(this: object, request: object): number;
  /** Takes the records that are to be sent. */
  drainEncOut(this: object): Uint8Array;
}

/** The inner side of a TLS socket over a `Duplex`. */
interface Handle {
  readonly _parentWrap?: { readonly stream?: Duplex };
}

/** Unlike `_handle`, this property stays when a handshake has failed. */
function handleOf(socket: TLSSocket): Handle | undefined {
  const key = symbolOf(socket, "res");
  return key && Reflect.get(socket, key);
}

/** What one read decrypts is gathered here for its reader, which saves an allocation. */
const plain = new Uint8Array(2 * READ_BYTES_MAX);

/** By their transports. */
const streams = new WeakMap<Duplex, TlsStream>();

/** A `Stream` that encrypts and decrypts the bytes of a reactor's socket. At most one read and one write are pending. */
export class TlsStream implements Stream {
  readonly descriptor: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix = false;
  readonly isLoopback: boolean;
  readonly isTls = true;
  certificate: CertificateNames | undefined = undefined;
  /** The error of a `read` if the peer closes the connection without having sent anything. */
  silenceError: Error | undefined = undefined;
  /** The connection, for `node:tls`. */
  readonly transport: Duplex;
  /** The ends as a socket of `node:net` tells them, which one over a `Duplex` cannot. */
  readonly ends: PropertyDescriptorMap;
  readonly #raw: ReactorStream;
  /** Set when the handshake has finished. */
  #secured: { socket: TLSSocket; handle: Handle; engine: Engine } | undefined;
  /** Decrypted bytes that have not been taken. */
  readonly #received: Uint8Array[] = [];
  #reader: ByteReader | undefined = undefined;
  #isReceiving = false;
  /** The bytes in `plain`, while this stream decrypts. */
  #plainBytes: number | undefined = undefined;
  /** Records that are not being sent yet, and the rest of those that are. */
  readonly #unsent = new Queue<Uint8Array>();
  #sending: Uint8Array | undefined = undefined;
  #onSent: Done | undefined = undefined;
  #sentCount = 0;
  #onDrained: (() => void) | undefined = undefined;
  #isAtEnd = false;
  #isClosed = false;

  /** The stream below a socket, if it has one. */
  static of(socket: TLSSocket): TlsStream | undefined {
    const transport = handleOf(socket)?._parentWrap?.stream;
    return transport && streams.get(transport);
  }

  constructor(raw: ReactorStream, ends: Ends) {
    const local = ends.localAddr as Deno.NetAddr;
    const remote = ends.remoteAddr as Deno.NetAddr;
    this.ends = {
      localAddress: { value: local.hostname },
      localPort: { value: local.port },
      remoteAddress: { value: remote.hostname },
      remotePort: { value: remote.port },
    };
    this.#raw = raw;
    this.descriptor = raw.descriptor;
    this.remoteAddress = raw.remoteAddress;
    this.localAddress = raw.localAddress;
    this.isLoopback = raw.isLoopback;
    const { Duplex } = process.getBuiltinModule("node:stream");
    this.transport = new Duplex({
      read: () => this.#receiveRecords(),
      destroy: (error, done) => {
        setImmediate(() => this.close());
        done(error);
      },
    });
    // The alert of a failed handshake is written just after the transport has been destroyed.
    // So is the session ticket of a refused client, which must not get it.
    const write = (records: Uint8Array, done: () => void): void => {
      const isWanted = !this.transport.destroyed || records[0] === ALERT;
      if (isWanted && !this.#isClosed) this.#sendRecords(records);
      defer(done);
    };
    Object.assign(this.transport, { write });
    Object.defineProperties(this.transport, this.ends);
    streams.set(this.transport, this);
    noteRuntimeIo();
  }

  /** Takes over from the socket, whose handshake has just finished. */
  secure(socket: TLSSocket): this {
    const handle = handleOf(socket)!;
    this.#secured = { socket, handle, engine: Object.getPrototypeOf(handle) };
    this.certificate = namesOf(socket);
    decryptInto(socket, this.#takePlain);
    const end = (): void => this.#end();
    socket.on("end", end).on("close", end).on("error", end).resume();
    return this;
  }

  get peerChain(): readonly Uint8Array[] {
    return chainOf(this.#secured!.socket.getPeerCertificate(true));
  }

  // --------------------------------------------------------------- reading

  unread(bytes: Uint8Array): void {
    this.#received.unshift(bytes);
  }

  receive(reader: ByteReader): void {
    this.#reader = reader;
    if (this.#received.length > 0 || this.#isAtEnd) defer(this.#deliver);
    else this.#receiveRecords();
  }

  read(bytes: Uint8Array): Promise<number> {
    if (this.#isClosed) return Promise.reject(new Error("Connection closed"));
    if (bytes.length === 0) return Promise.resolve(0);
    this.#raw.isLink = true;
    return new Promise((resolve, reject) => {
      this.receive({
        take: (source, _start, count) => {
          if (count === 0 && this.silenceError) {
            return reject(this.silenceError);
          }
          const length = Math.min(count, bytes.length);
          bytes.set(source.subarray(0, length));
          if (length < count) {
            const isShared = source === plain;
            this.unread(source[isShared ? "slice" : "subarray"](length, count));
          }
          resolve(length);
        },
      });
    });
  }

  /** After the handshake, nothing is read that nobody waits for. */
  #receiveRecords(): void {
    const isWanted = this.#secured === undefined || this.#reader !== undefined;
    if (!isWanted || this.#isReceiving || this.#isAtEnd) return;
    this.#isReceiving = true;
    this.#raw.receive(this.#recordReader);
  }

  readonly #recordReader: ByteReader = {
    take: (source, start, count, isAlone) => {
      this.#isReceiving = false;
      if (count === 0 || this.#isClosed) return this.#end();
      const records = source.subarray(start, start + count);
      const secured = this.#secured;
      if (secured === undefined || this.transport.readableLength > 0) {
        noteRuntimeIo();
        this.transport.push(Buffer.from(records));
        return this.#deliver(isAlone);
      }
      const reader = this.#received.length === 0 ? this.#reader : undefined;
      this.#plainBytes = reader && 0;
      secured.engine.readBuffer.call(secured.handle, records);
      const length = this.#plainBytes;
      this.#plainBytes = undefined;
      if (!length) {
        // A record without data may need an answer, such as an alert.
        this.#sendPending();
        return this.#deliver(isAlone);
      }
      this.#reader = undefined;
      return reader!.take(plain, 0, length, isAlone);
    },
  };

  readonly #takePlain = (buffer: Uint8Array, length: number): void => {
    const start = this.#plainBytes;
    this.silenceError = undefined;
    if (start !== undefined && start + length <= plain.length) {
      plain.set(buffer.subarray(0, length), start);
      this.#plainBytes = start + length;
      return;
    }
    // Such as requests that came with the end of the handshake.
    if (start) this.#received.push(plain.slice(0, start));
    this.#plainBytes = undefined;
    this.#received.push(buffer.slice(0, length));
    defer(this.#deliver);
  };

  readonly #deliver = (isAlone?: boolean): void => {
    const reader = this.#reader;
    if (reader === undefined) return;
    const bytes = this.#received.shift();
    if (bytes === undefined && !this.#isAtEnd) return this.#receiveRecords();
    this.#reader = undefined;
    if (bytes === undefined) reader.take(new Uint8Array(), 0, 0);
    else reader.take(bytes, 0, bytes.length, isAlone);
  };

  #end(): void {
    this.#isAtEnd = true;
    if (this.#secured === undefined) this.close();
    else defer(this.#deliver);
  }

  // --------------------------------------------------------------- writing

  send(source: Uint8Array, start: number, count: number, done: Done): void {
    // A view of WASM memory is detached if that has grown, and the caller sends again.
    if (source.length === 0 || count === 0) return defer(() => done(0));
    const end = start + Math.min(count, SENT_BYTES_MAX);
    for (let at = start; at < end; at += ENCRYPTED_BYTES_MAX) {
      const pieceEnd = Math.min(at + ENCRYPTED_BYTES_MAX, end);
      const records = this.#encrypt(source.subarray(at, pieceEnd));
      if (records === undefined) {
        this.close();
        return defer(() => done(count));
      }
      this.#sendRecords(records);
    }
    this.#onSent = done;
    this.#sentCount = end - start;
  }

  /** Bytes that have been encrypted cannot be taken back, so the rest of a record waits here. */
  tryWrite(bytes: Uint8Array, count: number): number {
    if (this.#sending !== undefined || count === 0) return 0;
    const length = Math.min(count, ENCRYPTED_BYTES_MAX);
    const records = this.#encrypt(bytes.subarray(0, length));
    if (records === undefined) {
      this.close();
      return 0;
    }
    const sent = this.#raw.tryWrite(records, records.length);
    if (sent < records.length) this.#sendRecords(records.subarray(sent));
    return length;
  }

  mustDrain(done: () => void): boolean {
    if (this.#sending === undefined) return false;
    this.#onDrained = done;
    return true;
  }

  async write(bytes: Uint8Array): Promise<number> {
    const count = await new Promise<number>((resolve) =>
      this.send(bytes, 0, bytes.length, resolve)
    );
    if (this.#isClosed) throw new Error("Broken pipe");
    return count;
  }

  /** Undefined if the connection has failed. */
  #encrypt(bytes: Uint8Array): Uint8Array | undefined {
    const { socket, handle, engine } = this.#secured!;
    if (this.#isClosed || socket.destroyed) return undefined;
    if (engine.writeBuffer.call(handle, REQUEST, bytes) !== 0) return undefined;
    const records = engine.drainEncOut.call(handle);
    return records.length > bytes.length ? records : undefined;
  }

  #sendPending(): void {
    const { handle, engine } = this.#secured!;
    const records = engine.drainEncOut.call(handle);
    if (records.length > 0 && !this.#isClosed) this.#sendRecords(records);
  }

  #sendRecords(records: Uint8Array): void {
    if (this.#sending !== undefined) return this.#unsent.push(records);
    this.#sending = records;
    this.#raw.send(records, 0, records.length, this.#onRecordsSent);
  }

  readonly #onRecordsSent = (count: number): void => {
    const records = this.#sending!;
    this.#sending = undefined;
    // Whoever only writes learns of a failure in no other way.
    if (this.#raw.isClosed) this.close();
    else if (count < records.length) {
      return this.#sendRecords(records.subarray(count));
    } else if (!this.#unsent.isEmpty) {
      return this.#sendRecords(this.#unsent.shift());
    }
    const done = this.#onSent;
    const onDrained = this.#onDrained;
    this.#onSent = this.#onDrained = undefined;
    done?.(this.#sentCount);
    onDrained?.();
  };

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = this.#isAtEnd = true;
    noteRuntimeIo();
    this.#received.length = 0;
    const secured = this.#secured;
    if (secured?.socket.destroyed === false) {
      secured.engine.shutdown.call(secured.handle, REQUEST);
      this.#unsent.push(secured.engine.drainEncOut.call(secured.handle));
    }
    this.#raw.closeAfter(this.#unsent);
    secured?.socket.destroy();
    this.transport.destroy();
    defer(this.#deliver);
  }
}
