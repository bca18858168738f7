/** Accepts the connections of a listener that the runtime has opened, without a pass of its loop. */

import { Backoff } from "../../../base/backoff.ts";
import type { ListenerHooks } from "../../../base/interfaces.ts";
import { ACCEPT_RETRY_MS, ACCEPT_RETRY_MS_MAX } from "../_accept_retry.ts";
import { type EndNames, type Ends, namesOf } from "../_conn_stream.ts";
import { EPOLLIN, type SocketCalls } from "../_socket_calls.ts";
import {
  decodeAddress,
  hasPrefix,
  ipv4At,
  ipv4Text,
  isIpv4Loopback,
} from "./socket_address.ts";
import type { ReactorStream } from "./stream.ts";

/** So many connections are accepted in one round, so that a flood does not stall the clients. */
const ACCEPTS_MAX = 32;

/** The owner of a listener. */
export interface AcceptorHooks
  extends Pick<ListenerHooks, "keepAlive" | "hasRoom"> {
  /** @param ends valid during the call */
  onStream(stream: ReactorStream, ends: Ends): void;
}

/** The reactor, as its acceptors need it. */
export interface AcceptorHost {
  readonly calls: SocketCalls;
  readonly set: number;
  /** Makes the stream of an accepted socket. */
  serve(socket: number, names: EndNames): ReactorStream;
  /** Runs everything that callbacks have left to be done at once. */
  settle(): void;
}

/** A listening socket in the reactor's set. Its events are level-triggered. */
export class Acceptor implements Ends {
  readonly #host: AcceptorHost;
  readonly #socket: number;
  readonly #unixPath: string;
  readonly #hooks: AcceptorHooks;
  readonly #backoff = new Backoff(ACCEPT_RETRY_MS, ACCEPT_RETRY_MS_MAX);
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  /** The local end of the last connection, which most share. */
  #local: { readonly bytes: Uint8Array; readonly text: string } | undefined;
  #isClosed = false;

  constructor(
    host: AcceptorHost,
    socket: number,
    unixPath: string,
    hooks: AcceptorHooks,
  ) {
    this.#host = host;
    this.#socket = socket;
    this.#unixPath = unixPath;
    this.#hooks = hooks;
    this.#watch();
  }

  readonly #watch = (): void => {
    const { calls, set } = this.#host;
    if (calls.watch(set, this.#socket, 0, EPOLLIN)) return;
    this.#pause(this.#backoff.fail());
  };

  /** Leaves clients in the kernel's queue for a while. */
  #pause(durationMs: number): void {
    this.#host.calls.unwatch(this.#host.set, this.#socket);
    this.#timer = setTimeout(this.#watch, durationMs);
  }

  /** @param isAlone no other socket is ready, so another wait is cheaper than an `accept` in vain */
  onReady(isAlone: boolean): void {
    const { calls } = this.#host;
    const countMax = isAlone ? 1 : ACCEPTS_MAX;
    for (let count = 0; count < countMax && !this.#isClosed; count++) {
      if (this.#hooks.hasRoom?.() === false) {
        return this.#pause(ACCEPT_RETRY_MS);
      }
      const socket = calls.accept(this.#socket);
      if (socket < 0) {
        // Out of descriptors or memory.
        if (!calls.wouldBlock) this.#pause(this.#backoff.fail());
        return;
      }
      this.#backoff.reset();
      this.#serve(socket);
    }
  }

  #serve(socket: number): void {
    const host = this.#host;
    const { calls } = host;
    if (!calls.readLocalAddress(socket)) return calls.close(socket);
    if (this.#unixPath === "") calls.tuneTcp(socket, this.#hooks.keepAlive());
    this.#hooks.onStream(host.serve(socket, this.#names()), this);
    // A refused client frees its descriptor before the next is accepted.
    host.settle();
  }

  /** The ends of the connection that has just been accepted. */
  get localAddr(): Deno.Addr {
    return decodeAddress(this.#host.calls.localAddress)!;
  }

  get remoteAddr(): Deno.Addr {
    return decodeAddress(this.#host.calls.peerAddress)!;
  }

  /** `namesOf`, with a short way for IPv4. */
  #names(): EndNames {
    const { localAddress, peerAddress } = this.#host.calls;
    const at = ipv4At(peerAddress);
    if (at === undefined) return namesOf(this, this.#unixPath);
    if (!this.#local || !hasPrefix(localAddress, this.#local.bytes)) {
      const text = ipv4Text(localAddress, at);
      this.#local = { bytes: localAddress.slice(0, at + 4), text };
    }
    return {
      remoteAddress: ipv4Text(peerAddress, at),
      localAddress: this.#local.text,
      isUnix: false,
      isLoopback: isIpv4Loopback(peerAddress, at),
    };
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#host.calls.unwatch(this.#host.set, this.#socket);
  }
}
