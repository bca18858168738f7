/** Sockets of `node:net` and `node:tls` as byte streams. */

import type { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import {
  type CertificateNames,
  certificateNames,
} from "../base/certificate_names.ts";
import type { Stream } from "../base/interfaces.ts";
import { addressText, isLoopbackHost, nextDescriptor } from "./_address.ts";

/** Most bytes given to a socket at once: they are copied. */
const WRITE_BYTES_MAX = 256 * 1024;
/** With more than this unread, the peer has to wait. */
const UNREAD_BYTES_MAX = 128 * 1024;
/** The good-bye of TLS waits so long for a peer that does not read. */
const LINGER_MS = 5000;
/** Certificates of a peer that are looked at; rustls allows six intermediates. */
const CHAIN_MAX = 8;

/** A read that waits for bytes. */
interface PendingRead {
  readonly bytes: Uint8Array;
  resolve(length: number): void;
  reject(error: Error): void;
}

/** A `Stream` over a socket, which is paused while much is unread. */
export class SocketStream implements Stream {
  readonly descriptor = nextDescriptor();
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isTls: boolean;
  readonly certificate: CertificateNames | undefined;
  readonly isLoopback: boolean;
  /** The error of a read if the peer closes the connection without having sent anything. */
  silenceError: Error | undefined = undefined;
  readonly #socket: Socket;
  #chunks: Uint8Array[] = [];
  #unreadBytes = 0;
  #pending: PendingRead | undefined = undefined;
  #error: Error | undefined = undefined;
  #isAtEnd = false;
  #isWriting = false;

  /** @param unixPath empty for a socket of the internet */
  constructor(socket: Socket, unixPath: string) {
    this.#socket = socket;
    this.isUnix = unixPath !== "";
    this.isTls = "encrypted" in socket;
    this.certificate = this.isTls ? namesOf(socket as TLSSocket) : undefined;
    const { remoteAddress = "", remotePort = 0 } = socket;
    const { localAddress = "", localPort = 0 } = socket;
    const textOf = (host: string, port: number) =>
      this.isUnix ? `${unixPath}:0` : addressText(host, port);
    this.remoteAddress = textOf(remoteAddress, remotePort);
    this.localAddress = textOf(localAddress, localPort);
    this.isLoopback = this.isUnix || isLoopbackHost(remoteAddress);
    socket.on("data", (chunk: Buffer) => this.#take(chunk));
    const end = (error?: Error) => {
      this.#isAtEnd = true;
      this.#error ??= this.silenceError ?? error;
      this.#deliver();
    };
    socket.on("end", () => end());
    socket.on("close", () => end());
    socket.on("error", end);
  }

  get peerChain(): readonly Uint8Array[] {
    const socket = this.#socket as Partial<TLSSocket>;
    return chainOf(socket.getPeerCertificate?.(true) ?? null);
  }

  unread(bytes: Uint8Array): void {
    this.#chunks.unshift(bytes);
    this.#unreadBytes += bytes.length;
  }

  #take(chunk: Uint8Array): void {
    this.silenceError = undefined;
    this.#chunks.push(chunk);
    this.#unreadBytes += chunk.length;
    this.#deliver();
    if (this.#unreadBytes > UNREAD_BYTES_MAX) this.pause();
  }

  /** Stops reading from the kernel, so that the peer has to wait. */
  protected pause(): void {
    this.#socket.pause();
  }

  protected resume(): void {
    this.#socket.resume();
  }

  /** Takes received bytes from a buffer that is reused after the call. */
  protected takeCopy(buffer: Uint8Array, length: number): void {
    const pending = this.#pending;
    if (pending === undefined || pending.bytes.length < length) {
      return this.#take(buffer.slice(0, length));
    }
    this.silenceError = undefined;
    this.#pending = undefined;
    pending.bytes.set(buffer.subarray(0, length));
    pending.resolve(length);
  }

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#pending = { bytes, resolve, reject };
      this.#deliver();
    });
  }

  /** Answers the read that waits, if there is something to tell it. */
  #deliver(): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    const chunk = this.#chunks[0];
    if (chunk !== undefined) {
      this.#pending = undefined;
      const length = Math.min(chunk.length, pending.bytes.length);
      pending.bytes.set(chunk.subarray(0, length));
      if (length === chunk.length) this.#chunks.shift();
      else this.#chunks[0] = chunk.subarray(length);
      this.#unreadBytes -= length;
      pending.resolve(length);
      return;
    }
    if (!this.#isAtEnd) {
      if (this.#socket.isPaused()) this.resume();
      return;
    }
    this.#pending = undefined;
    if (this.#error === undefined) pending.resolve(0);
    else pending.reject(this.#error);
  }

  write(bytes: Uint8Array): Promise<number> {
    const length = Math.min(bytes.length, WRITE_BYTES_MAX);
    const piece = length < bytes.length ? bytes.subarray(0, length) : bytes;
    this.#isWriting = true;
    return new Promise((resolve, reject) => {
      this.transmit(piece, (error) => {
        this.#isWriting = false;
        if (error) reject(error);
        else resolve(length);
      });
    });
  }

  /** Sends all of the bytes, which may change as soon as it returns. */
  protected transmit(
    bytes: Uint8Array,
    done: (error?: Error | null) => void,
  ): void {
    this.#socket.write(bytes.slice(), done);
  }

  close(): void {
    const socket = this.#socket;
    if (this.#isWriting || socket.destroyed) return void socket.destroy();
    // The bytes written have been taken: let them go out, and say good-bye.
    socket.destroySoon();
    const timer = setTimeout(() => socket.destroy(), LINGER_MS);
    socket.once("close", () => clearTimeout(timer));
  }
}

/** A peer's certificate and its issuers, as DER. */
export function chainOf(peer: DetailedPeerCertificate | null): Uint8Array[] {
  const links = new Set<DetailedPeerCertificate>();
  // A root is its own issuer.
  for (let link = peer; link?.raw && !links.has(link);) {
    if (links.add(link).size === CHAIN_MAX) break;
    link = link.issuerCertificate;
  }
  return [...links].map(({ raw }) => raw);
}

/** The names of a peer that has shown a good certificate. */
export function namesOf(socket: TLSSocket): CertificateNames | undefined {
  if (!socket.authorized) return undefined;
  const { raw } = socket.getPeerCertificate();
  return raw && certificateNames(raw);
}
