/** Outgoing connections through `node:net` and `node:tls`, which Deno has as well. */

import type { Socket } from "node:net";
import process from "node:process";
import type { Duplex } from "node:stream";
import type {
  ConnectionOptions,
  DetailedPeerCertificate,
  TLSSocket,
} from "node:tls";
import { ConnectError } from "../base/connect_error.ts";
import type { ConnectTarget, Stream, TlsTrust } from "../base/interfaces.ts";
import { SocketStream } from "./_socket_stream.ts";

/** Loaded on first use: few servers need them, and every start would wait for them. */
const net = () => process.getBuiltinModule("node:net");
const tls = () => process.getBuiltinModule("node:tls");

/** The system's words for what goes wrong when connecting. */
const TEXTS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "Connection refused",
  ECONNRESET: "Connection reset by peer",
  EHOSTUNREACH: "No route to host",
  ENETUNREACH: "Network is unreachable",
  ENOENT: "No such file or directory",
  ETIMEDOUT: "Connection timed out",
};

/**
 * A check of a server's certificate in addition to the runtime's own. Returns why the
 * server is refused, if it is.
 */
export type ChainCheck = (
  peer: DetailedPeerCertificate,
  authorities: readonly string[],
) => string | undefined;

/** The parts of TLS that differ between runtimes. */
export interface TlsRuntime {
  readonly checkChain?: ChainCheck;
  /** A connection that has been made already. */
  readonly transport?: Duplex;
  streamOf?(socket: TLSSocket): Stream & Pick<SocketStream, "silenceError">;
}

/** As `Network.connect`. */
export function connectSocket(
  target: ConnectTarget,
  timeoutMs: number,
  runtime: TlsRuntime = {},
): Promise<Stream> {
  return new Promise((resolve, reject) => {
    let socket: Socket;
    try {
      socket = open(target, runtime);
    } catch (error) {
      // An invalid certificate, key or port.
      return reject(toConnectError(error as Error));
    }
    const timer = setTimeout(() => {
      fail(Object.assign(new Error(), { code: "ETIMEDOUT" }));
    }, timeoutMs);
    const fail = (error: Error) => {
      clearTimeout(timer);
      socket.destroy();
      reject(toConnectError(error));
    };
    socket.on("error", fail);
    socket.once(target.kind === "tls" ? "secureConnect" : "connect", () => {
      clearTimeout(timer);
      socket.off("error", fail);
      socket.setNoDelay(true);
      const path = target.kind === "unix" ? target.path : "";
      const stream = runtime.streamOf?.(socket as TLSSocket) ??
        new SocketStream(socket, path);
      if (target.kind === "tls") {
        // With TLS 1.3 a client learns only now that its certificate was refused.
        stream.silenceError = new ConnectError(
          "connection closed after the TLS handshake; the client certificate may have been rejected",
        );
      }
      resolve(stream);
    });
  });
}

function open(
  target: ConnectTarget,
  { checkChain, transport }: TlsRuntime,
): Socket {
  const options = { allowHalfOpen: true };
  if (target.kind === "unix") {
    return net().connect({ ...options, path: target.path });
  }
  const { host, port } = target;
  if (target.kind === "tcp") return net().connect({ ...options, host, port });
  return tls().connect({
    ...options,
    host,
    port,
    ...transport && { socket: transport },
    ...!net().isIP(host) && { servername: host },
    ...trustOptions(target, checkChain),
  });
}

/** The options of `node:tls` for a client that trusts and shows these certificates. */
function trustOptions(
  { authorities, own, hostNameCheck }: TlsTrust,
  checkChain?: ChainCheck,
): ConnectionOptions {
  return {
    rejectUnauthorized: true,
    ...authorities.length > 0 && { ca: [...authorities] },
    ...own !== undefined && { cert: own.certificate, key: own.key },
    checkServerIdentity: (host, peer) => {
      const reason = checkChain?.(peer as DetailedPeerCertificate, authorities);
      if (reason !== undefined) return new Error(reason);
      if (hostNameCheck?.isOn === false) return undefined;
      if (tls().checkServerIdentity(host, peer) === undefined) return undefined;
      const names = peer.subjectaltname || `CN=${peer.subject?.CN}`;
      const advice = hostNameCheck === undefined
        ? ""
        : `. Unlike Redis, AiKv verifies host names; '${hostNameCheck.option} no' turns that off`;
      return new Error(
        `its certificate is for ${names}, not for the host ${host}${advice}`,
      );
    },
  };
}

function toConnectError(error: Error): ConnectError {
  const { code = "" } = error as { code?: string };
  return new ConnectError(
    TEXTS[code] ?? error.message,
    code === "ECONNREFUSED",
  );
}
