/** Incoming TLS connections through `node:tls`, which Deno has as well. */

import type { Socket } from "node:net";
import process from "node:process";
import type { SecureContextOptions, Server, TLSSocket } from "node:tls";
import type {
  ListenerHooks,
  ListenTarget,
  TlsMaterial,
} from "../base/interfaces.ts";
import { type Handshakes, peerOf } from "./_handshakes.ts";

export type TlsTarget = ListenTarget & { readonly kind: "tls" };

/** Dependencies of a TLS server. */
export interface TlsServerParts {
  readonly hooks: Pick<ListenerHooks, "keepAlive" | "onRefused">;
  readonly handshakes: Handshakes;
  /** Takes a connection that has been let in. */
  take(socket: TLSSocket): void;
  /** The current certificates, and the value of `tls-auth-clients`. */
  material(): TlsMaterial;
  /** Makes the checks of a client's certificate that the runtime leaves out, and returns why it is refused. */
  readonly checkClient?:
    | ((
      socket: TLSSocket,
      authorities: readonly string[],
    ) => string | undefined)
    | undefined;
}

/** Makes a server that does not listen yet. */
export function createTlsServer(
  target: TlsMaterial,
  parts: TlsServerParts,
): Server {
  const { hooks, handshakes } = parts;
  // Loaded on first use: few servers need it, and every start would wait for it.
  const server = process.getBuiltinModule("node:tls").createServer({
    ...materialOf(target),
    requestCert: target.clientCertificates !== "no",
    // Refused below, where the peer and the reason are known.
    rejectUnauthorized: false,
    noDelay: true,
    // A peer that has nothing more to send may still wait for replies.
    allowHalfOpen: true,
  }, (socket: TLSSocket) => {
    if (!handshakes.finish(socket)) return void socket.destroy();
    const reason = refusalOf(socket, parts);
    if (reason !== undefined) {
      hooks.onRefused(reason, peerOf(socket));
      return void socket.destroy();
    }
    if (hooks.keepAlive()) socket.setKeepAlive(true);
    parts.take(socket);
  });
  server.on("connection", (socket: Socket) => {
    handshakes.begin(
      socket,
      (reason) => hooks.onRefused(reason, peerOf(socket)),
    );
  });
  server.on("tlsClientError", (error: Error, socket: TLSSocket) => {
    // Not logged: a probe that only connects, and a handshake that was dropped above.
    if ((error as { code?: string }).code !== "ECONNRESET") {
      // A socket that has been destroyed has forgotten its peer, unlike the one below it.
      const { _parent: below } = socket as { _parent?: Socket | null };
      hooks.onRefused(error.message, peerOf(below ?? socket));
    }
    socket.destroy();
  });
  return server;
}

/** The certificates and the key of a listener, as `node:tls` takes them. */
export function materialOf(
  { certificate, key, authorities, clientCertificates }: TlsMaterial,
): SecureContextOptions {
  // Deno parses the authorities for every connection, and sends them to the client.
  const ca = clientCertificates === "no" ? [] : [...authorities];
  return { cert: certificate, key, ca };
}

/** Returns why a client is refused for its certificate, if it is. */
function refusalOf(
  socket: TLSSocket,
  { material, checkClient }: TlsServerParts,
): string | undefined {
  const { clientCertificates: wanted, authorities } = material();
  if (wanted === "no") return undefined;
  const { raw } = socket.getPeerCertificate();
  // A certificate may be left out with `optional`, but an invalid one is refused.
  if (raw === undefined) {
    return wanted === "yes" ? "it presented no certificate" : undefined;
  }
  return checkClient?.(socket, authorities) ??
    (socket.authorized
      ? undefined
      : `its certificate was rejected: ${socket.authorizationError}`);
}
