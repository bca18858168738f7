/** Sockets: Deno's listeners and connections behind the interfaces of base. */

import { Backoff } from "../../base/backoff.ts";
import { ConnectError } from "../../base/connect_error.ts";
import type {
  ConnectTarget,
  Listener,
  ListenerHooks,
  ListenTarget,
  MachineNetwork,
  Stream,
} from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { sleep, within } from "../../base/sleep.ts";
import { Handshakes } from "../_handshakes.ts";
import { noteRuntimeIo, useNodeSockets } from "./_runtime_io.ts";
import { connectSocket } from "../_socket_connect.ts";
import { ACCEPT_RETRY_MS, ACCEPT_RETRY_MS_MAX } from "./_accept_retry.ts";
import { chainProblem } from "./_certificate_checks.ts";
import { runtimeStreamOf } from "./_conn_stream.ts";
import { addressOf } from "./_listen_address.ts";
import { assertUsable, TlsListener } from "./_tls_listener.ts";
import { tlsStreamOf } from "./_tls_stream.ts";
import type { Reactor } from "./reactor/mod.ts";
import { TlsStream } from "./reactor/tls_stream.ts";

export type { Listener, ListenTarget, Stream } from "../../base/interfaces.ts";

/** A listener that tells when its address is free again. */
interface ClosableListener extends Listener {
  readonly isClosed: boolean;
  /** Resolves when it has been closed and has let go of its address. */
  readonly ended: Promise<void>;
}

/** A listening socket of Deno's. */
class DenoListener implements ClosableListener {
  readonly target: ListenTarget;
  readonly ended: Promise<void>;
  readonly #listener: Deno.Listener;
  /** Set if the reactor accepts. */
  readonly #stopAccepting: (() => void) | undefined;
  #onClosed: () => void = () => {};
  isClosed = false;

  constructor(target: PlainTarget, hooks: ListenerHooks, reactor?: Reactor) {
    this.target = target;
    this.#listener = open(target);
    if (target.kind === "unix" && target.permissions !== 0) {
      Deno.chmodSync(target.path, target.permissions);
    }
    const unixPath = target.kind === "unix" ? target.path : "";
    this.#stopAccepting = reactor?.acceptFrom(this.#listener, unixPath, hooks);
    this.ended = this.#stopAccepting === undefined
      ? this.#accept(hooks, unixPath)
      : new Promise((resolve) => this.#onClosed = resolve);
  }

  async #accept(hooks: ListenerHooks, unixPath: string): Promise<void> {
    const backoff = new Backoff(ACCEPT_RETRY_MS, ACCEPT_RETRY_MS_MAX);
    while (!this.isClosed) {
      if (hooks.hasRoom?.() === false) {
        await sleep(ACCEPT_RETRY_MS);
        continue;
      }
      let conn: Deno.Conn;
      try {
        conn = await this.#listener.accept();
      } catch (error) {
        if (this.isClosed || error instanceof Deno.errors.BadResource) return;
        // Out of descriptors, or a peer that left at once: go on.
        await sleep(backoff.fail());
        continue;
      }
      backoff.reset();
      let stream: Stream;
      try {
        // Unix sockets do not offer these.
        const tcp = conn as Partial<Deno.TcpConn>;
        tcp.setNoDelay?.(true);
        if (hooks.keepAlive()) tcp.setKeepAlive?.(true);
        stream = runtimeStreamOf(conn, unixPath);
      } catch {
        // The peer has gone already: its socket must go, too.
        conn.close();
        continue;
      }
      hooks.onStream(stream);
    }
  }

  close(): Promise<void> {
    if (this.isClosed) return this.ended;
    this.isClosed = true;
    noteRuntimeIo();
    this.#stopAccepting?.();
    this.#listener.close();
    this.#onClosed();
    return this.ended;
  }
}

/** A listener whose address is not free yet. */
class LateListener implements Listener {
  readonly #target: ListenTarget;
  readonly whenListening: Promise<void>;
  #listener: Listener | undefined = undefined;
  #isClosed = false;

  constructor(
    target: ListenTarget,
    free: Promise<unknown>,
    listen: () => Listener,
    onFailure: (error: ListenError) => void,
  ) {
    this.#target = target;
    this.whenListening = this.#listen(free, listen).catch((error) =>
      onFailure(toListenError(error))
    );
  }

  get target(): ListenTarget {
    return this.#listener?.target ?? this.#target;
  }

  async #listen(
    free: Promise<unknown>,
    listen: () => Listener,
  ): Promise<void> {
    await free;
    for (let tries = 1; !this.#isClosed; tries++) {
      try {
        this.#listener = listen();
        break;
      } catch (error) {
        if (tries === LATE_TRIES) throw error;
      }
      await sleep(RETRY_MS);
    }
    await this.#listener?.whenListening;
  }

  adopt(target: ListenTarget): boolean {
    return this.#listener?.adopt?.(target) ?? false;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#listener?.close();
  }
}

const RETRY_MS = 10;
const LATE_TRIES = 100;

function open(target: PlainTarget): Deno.Listener {
  return target.kind === "tcp"
    ? Deno.listen(addressOf(target))
    : Deno.listen({ transport: "unix", path: target.path });
}

/** Throws what listening there would throw. */
function tryOut(target: ListenTarget): void {
  if (target.kind === "tls") assertUsable(target);
  else open(target).close();
}

type PlainTarget = Exclude<ListenTarget, { kind: "tls" }>;
type InternetTarget = Exclude<ListenTarget, { kind: "unix" }>;

function toListenError(error: unknown): ListenError {
  if (error instanceof ListenError) return error;
  const text = reasonOf(error);
  return new ListenError(
    text,
    error instanceof Deno.errors.AddrNotAvailable ||
      /address family|not supported|cannot assign/i.test(text),
  );
}

/** Makes no TLS handshake. Rejects with `ConnectError`. */
async function connectWithin(
  target: ConnectTarget,
  timeoutMs: number,
): Promise<Deno.Conn> {
  const attempt = new AbortController();
  const connecting = connect(target, attempt.signal);
  const conn = await within(connecting, timeoutMs, undefined).catch((error) => {
    const isRefused = error instanceof Deno.errors.ConnectionRefused;
    throw new ConnectError(reasonOf(error), isRefused);
  });
  if (conn !== undefined) return conn;
  // A connection that comes too late is nobody's.
  connecting.then((conn) => conn.close(), () => {});
  attempt.abort();
  throw new ConnectError("Connection timed out");
}

async function connect(
  target: ConnectTarget,
  signal: AbortSignal,
): Promise<Deno.Conn> {
  if (target.kind === "unix") {
    return await Deno.connect({ transport: "unix", path: target.path });
  }
  const { host: hostname, port } = target;
  const conn = await Deno.connect({ hostname, port, signal });
  conn.setNoDelay(true);
  return conn;
}

/** The runtime's words without the number of the error. */
function reasonOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.replace(/ \(os error \d+\)/, "");
}

/** The sockets of the machine. */
export class DenoNetwork implements MachineNetwork {
  /** Listeners by the port they may still hold. */
  readonly #held = new Map<ClosableListener, number>();
  readonly #handshakes = new Handshakes();
  readonly #reactor: Reactor | undefined;

  /** Connections are served by `reactor`, if there is one. */
  constructor(reactor?: Reactor) {
    this.#reactor = reactor;
  }

  limitHandshakes(limit: () => number): void {
    this.#handshakes.limit = limit;
  }

  listen(target: ListenTarget, hooks: ListenerHooks): Listener {
    try {
      return this.#open(target, hooks);
    } catch (error) {
      if (
        target.kind !== "unix" && error instanceof Deno.errors.AddrInUse
      ) {
        const late = this.#listenLater(target, hooks);
        if (late !== undefined) return late;
      }
      throw toListenError(error);
    }
  }

  probe(target: ListenTarget): void {
    try {
      tryOut(target);
    } catch (error) {
      throw toListenError(error);
    }
  }

  async connect(target: ConnectTarget, timeoutMs: number): Promise<Stream> {
    if (target.kind === "tls") return await this.#connectTls(target, timeoutMs);
    const conn = await connectWithin(target, timeoutMs);
    // An outgoing Unix connection has no address to be found by.
    if (target.kind === "unix") return runtimeStreamOf(conn, target.path);
    return this.#reactor?.adopt(conn) ?? runtimeStreamOf(conn, "");
  }

  /** `Deno.connectTls` always trusts the public roots, and cannot abort a handshake. */
  async #connectTls(
    target: ConnectTarget & { readonly kind: "tls" },
    timeoutMs: number,
  ): Promise<Stream> {
    const endMs = performance.now() + timeoutMs;
    const conn = this.#reactor && await connectWithin(target, timeoutMs);
    const raw = conn && this.#reactor!.adopt(conn);
    if (raw === undefined) conn?.close();
    const stream = raw && new TlsStream(raw, conn!);
    useNodeSockets();
    return await connectSocket(target, Math.max(0, endMs - performance.now()), {
      checkChain: chainProblem,
      ...stream && { transport: stream.transport },
      streamOf: (socket) => stream?.secure(socket) ?? tlsStreamOf(socket),
    }).catch((error) => {
      // The alert of a failed handshake is yet to be written.
      stream?.transport.destroy();
      throw error;
    });
  }

  #open(target: ListenTarget, hooks: ListenerHooks): Listener {
    const listener = this.#listenerOf(target, hooks);
    if (target.kind === "unix") return listener;
    this.#held.set(listener, target.port);
    listener.ended.then(() => this.#held.delete(listener));
    return listener;
  }

  #listenerOf(target: ListenTarget, hooks: ListenerHooks): ClosableListener {
    return target.kind === "tls"
      ? new TlsListener(target, hooks, this.#handshakes, this.#reactor)
      : new DenoListener(target, hooks, this.#reactor);
  }

  /**
   * The runtime lets go of a socket only when the accept that waits on it has
   * noticed that it was closed: not before this turn of the loop is over.
   */
  #listenLater(
    target: InternetTarget,
    hooks: ListenerHooks,
  ): Listener | undefined {
    const holders = [...this.#held].filter(([{ isClosed }, port]) =>
      isClosed && port === target.port
    );
    if (holders.length === 0) return undefined;
    // Any other problem with the address shows now.
    tryOut({ ...target, port: 0 });
    return new LateListener(
      target,
      Promise.all(holders.map(([{ ended }]) => ended)),
      () => this.#open(target, hooks),
      (error) => hooks.onFailure(error),
    );
  }
}
