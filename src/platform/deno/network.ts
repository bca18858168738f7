/**
 * Sockets: Deno's listeners and connections behind the interfaces of base.
 *
 * `Deno.Conn.read` and `write` wrap the runtime's own read and write in async
 * functions and bookkeeping, which costs a tenth of a small request. Where the
 * runtime still offers its inner calls, streams use those; the public ones
 * serve everywhere else.
 */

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
import { addressText, isLoopbackHost, nextDescriptor } from "../_address.ts";
import { Handshakes } from "../_handshakes.ts";
import { connectSocket } from "../_socket_connect.ts";
import { chainProblem } from "./_certificate_checks.ts";
import { assertUsable, TlsListener } from "./_tls_listener.ts";
import { tlsStreamOf } from "./_tls_stream.ts";

export type { Listener, ListenTarget, Stream } from "../../base/interfaces.ts";

/** Inner calls of the runtime that are used if they are there. */
interface RuntimeCore {
  read(resource: number, bytes: Uint8Array): Promise<number>;
  write(resource: number, bytes: Uint8Array): Promise<number>;
  readonly internalRidSymbol: symbol;
}

function findRuntimeCore(): RuntimeCore | undefined {
  try {
    const deno = Deno as unknown as Record<symbol, { core?: unknown }> & {
      internal?: symbol;
    };
    const core = deno.internal === undefined
      ? undefined
      : deno[deno.internal]?.core as Partial<RuntimeCore> | undefined;
    return typeof core?.read === "function" &&
        typeof core.write === "function" &&
        typeof core.internalRidSymbol === "symbol"
      ? core as RuntimeCore
      : undefined;
  } catch {
    return undefined;
  }
}

const runtimeCore = findRuntimeCore();

function textOf(address: Deno.Addr, unixPath: string): string {
  if (address.transport === "tcp" || address.transport === "udp") {
    return addressText(address.hostname, address.port);
  }
  return `${(address as Deno.UnixAddr).path || unixPath}:0`;
}

class ConnStream implements Stream {
  readonly descriptor: number;
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly isUnix: boolean;
  readonly isLoopback: boolean;
  readonly #conn: Deno.Conn;

  constructor(conn: Deno.Conn, unixPath: string) {
    this.#conn = conn;
    this.isUnix = conn.localAddr.transport === "unix";
    this.descriptor = nextDescriptor();
    this.remoteAddress = textOf(conn.remoteAddr, unixPath);
    this.localAddress = textOf(conn.localAddr, unixPath);
    this.isLoopback = conn.remoteAddr.transport !== "tcp" ||
      isLoopbackHost(conn.remoteAddr.hostname);
  }

  async read(bytes: Uint8Array): Promise<number> {
    return await this.#conn.read(bytes) ?? 0;
  }

  write(bytes: Uint8Array): Promise<number> {
    return this.#conn.write(bytes);
  }

  close(): void {
    try {
      // `close` alone lets go of the socket only when a read under way has ended,
      // and the peer would hear of its end after what others are sent meanwhile.
      this.#conn.closeWrite().catch(() => {});
      this.#conn.close();
    } catch {
      // Closed already.
    }
  }
}

class ResourceStream extends ConnStream {
  readonly #core: RuntimeCore;
  readonly #resource: number;

  constructor(
    conn: Deno.Conn,
    unixPath: string,
    core: RuntimeCore,
    resource: number,
  ) {
    super(conn, unixPath);
    this.#core = core;
    this.#resource = resource;
  }

  override read(bytes: Uint8Array): Promise<number> {
    return this.#core.read(this.#resource, bytes);
  }

  override write(bytes: Uint8Array): Promise<number> {
    return this.#core.write(this.#resource, bytes);
  }
}

function streamOf(conn: Deno.Conn, unixPath: string): Stream {
  const resource = runtimeCore === undefined
    ? undefined
    : (conn as unknown as Record<symbol, unknown>)[
      runtimeCore.internalRidSymbol
    ];
  return runtimeCore !== undefined && typeof resource === "number"
    ? new ResourceStream(conn, unixPath, runtimeCore, resource)
    : new ConnStream(conn, unixPath);
}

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
  isClosed = false;

  constructor(target: PlainTarget, hooks: ListenerHooks) {
    this.target = target;
    this.#listener = open(target);
    if (target.kind === "unix" && target.permissions !== 0) {
      Deno.chmodSync(target.path, target.permissions);
    }
    this.ended = this.#accept(hooks);
  }

  async #accept(hooks: ListenerHooks): Promise<void> {
    const unixPath = this.target.kind === "unix" ? this.target.path : "";
    const backoff = new Backoff(RETRY_MS, ACCEPT_RETRY_MS_MAX);
    while (!this.isClosed) {
      if (hooks.hasRoom?.() === false) {
        await delay(RETRY_MS);
        continue;
      }
      let conn: Deno.Conn;
      try {
        conn = await this.#listener.accept();
      } catch (error) {
        if (this.isClosed || error instanceof Deno.errors.BadResource) return;
        // Out of descriptors, or a peer that left at once: go on.
        await delay(backoff.fail());
        continue;
      }
      backoff.reset();
      let stream: Stream;
      try {
        // Unix sockets do not offer these.
        const tcp = conn as Partial<Deno.TcpConn>;
        tcp.setNoDelay?.(true);
        if (hooks.keepAlive()) tcp.setKeepAlive?.(true);
        stream = streamOf(conn, unixPath);
      } catch {
        // The peer has gone already: its socket must go, too.
        conn.close();
        continue;
      }
      hooks.onStream(stream);
    }
  }

  close(): Promise<void> {
    this.isClosed = true;
    try {
      this.#listener.close();
    } catch {
      // Closed already.
    }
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
      await delay(RETRY_MS);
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
const ACCEPT_RETRY_MS_MAX = 160;
const LATE_TRIES = 100;

function delay(durationMs: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, durationMs));
}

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

function addressOf(
  { host, port, backlog, isShared }: InternetTarget,
): {
  hostname: string;
  port: number;
  tcpBacklog?: number;
  reusePort?: boolean;
} {
  return {
    hostname: host,
    port,
    ...backlog > 0 && { tcpBacklog: backlog },
    ...isShared && { reusePort: true },
  };
}

function toListenError(error: unknown): ListenError {
  if (error instanceof ListenError) return error;
  const text = reasonOf(error);
  return new ListenError(
    text,
    error instanceof Deno.errors.AddrNotAvailable ||
      /address family|not supported|cannot assign/i.test(text),
  );
}

async function connect(
  target: Exclude<ConnectTarget, { kind: "tls" }>,
): Promise<Deno.Conn> {
  if (target.kind === "unix") {
    return await Deno.connect({ transport: "unix", path: target.path });
  }
  const conn = await Deno.connect({ hostname: target.host, port: target.port });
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
    if (target.kind === "tls") {
      // `Deno.connectTls` always trusts the public roots, and cannot abort a handshake.
      return await connectSocket(target, timeoutMs, {
        checkChain: chainProblem,
        streamOf: tlsStreamOf,
      });
    }
    const connecting = connect(target);
    let timer: ReturnType<typeof setTimeout> | undefined = undefined;
    const timeout = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        // A connection that comes too late is nobody's.
        connecting.then((conn) => conn.close(), () => {});
        reject(new ConnectError("Connection timed out"));
      }, timeoutMs);
    });
    try {
      const conn = await Promise.race([connecting, timeout]);
      return streamOf(conn, target.kind === "unix" ? target.path : "");
    } catch (error) {
      throw error instanceof ConnectError ? error : new ConnectError(
        reasonOf(error),
        error instanceof Deno.errors.ConnectionRefused,
      );
    } finally {
      clearTimeout(timer);
    }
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
      ? new TlsListener(target, hooks, this.#handshakes)
      : new DenoListener(target, hooks);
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
