/** A network within this process: servers by port, connections that can be frozen and cut. */

import { ConnectError } from "../../../src/base/connect_error.ts";
import type {
  ConnectTarget,
  Listener,
  Network,
  Stream,
} from "../../../src/base/interfaces.ts";

/** One end of a connection. */
class End implements Stream {
  readonly descriptor = 0;
  readonly remoteAddress = "127.0.0.1:1";
  readonly localAddress = "127.0.0.1:2";
  readonly isUnix = false;
  readonly isLoopback = true;
  peer!: End;
  isClosed = false;
  readonly #link: Link;
  #arrived: Uint8Array[] = [];
  #reader: (() => void) | undefined = undefined;

  constructor(link: Link) {
    this.#link = link;
  }

  read(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#reader = () => {
        if (this.isClosed) return reject(new Error("closed here"));
        const piece = this.#arrived.shift();
        if (piece === undefined) {
          if (this.peer.isClosed) resolve(0);
          return;
        }
        this.#reader = undefined;
        const taken = piece.subarray(0, bytes.length);
        bytes.set(taken);
        if (taken.length < piece.length) {
          this.#arrived.unshift(piece.subarray(taken.length));
        }
        resolve(taken.length);
      };
      this.look();
    });
  }

  /** Looks whether there is something to read. */
  look(): void {
    if (!this.#link.isFrozen || this.isClosed) this.#reader?.();
  }

  write(bytes: Uint8Array): Promise<number> {
    if (this.isClosed || this.peer.isClosed) {
      return Promise.reject(new Error("Broken pipe"));
    }
    if (this.#link.isFull && this === this.#link.near) {
      return new Promise(() => {});
    }
    this.peer.#arrived.push(bytes.slice());
    queueMicrotask(() => this.peer.look());
    return Promise.resolve(bytes.length);
  }

  close(): void {
    this.isClosed = true;
    this.look();
    this.peer.look();
  }
}

/** A connection that was made. */
export class Link {
  readonly near: End;
  readonly far: End;
  /** The far end takes nothing more. */
  isFull = false;
  #isFrozen = false;

  constructor() {
    this.near = new End(this);
    this.far = new End(this);
    this.near.peer = this.far;
    this.far.peer = this.near;
  }

  /** Nothing arrives while it is set. */
  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  set isFrozen(isFrozen: boolean) {
    this.#isFrozen = isFrozen;
    this.near.look();
    this.far.look();
  }
}

export class MemoryNetwork implements Network {
  /** By port: takes the server's end of a connection. */
  readonly servers = new Map<number, (stream: Stream) => void>();
  readonly links: Link[] = [];
  /** Connections made from now on are frozen. */
  isFrozen = false;
  /** Connecting waits for this. */
  delay: Promise<void> = Promise.resolve();

  listen(): Listener {
    throw new Error("not here");
  }

  async connect(target: ConnectTarget): Promise<Stream> {
    await this.delay;
    const accept = target.kind === "unix"
      ? undefined
      : this.servers.get(target.port);
    if (accept === undefined) {
      throw new ConnectError("Connection refused", true);
    }
    const link = new Link();
    link.isFrozen = this.isFrozen;
    this.links.push(link);
    accept(link.far);
    return link.near;
  }
}
