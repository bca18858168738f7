/** Unix sockets, and the named pipes that Windows has in their place. */

import { existsSync, lstatSync, rmSync } from "node:fs";
import net, { type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { Stream } from "../../src/base/interfaces.ts";
import { SocketStream } from "../../src/platform/_socket_stream.ts";
import {
  listenOnDeno,
  NEEDS_DENO_LISTENER,
} from "../../src/platform/node/deno_listener.ts";
import { setQuietTimer } from "../timer.ts";

export interface LocalListener {
  close(): void;
}

export const HAS_PIPES: boolean = process.platform === "win32";

/** So often a listener looks whether a cleaner of the temporary directory has removed its socket. */
export const SWEEP_CHECK_MS = 1000;

/** A socket's path has at most 103 bytes on some systems. This leaves room for its name. */
const FOLDER_BYTES_MAX = 70;

export function randomHex(bytes: number): string {
  return crypto.getRandomValues(new Uint8Array(bytes)).toHex();
}

/** A path that nobody can guess: of a pipe, or in the temporary directory. */
export function newLocalPath(): string {
  const name = `aikv-${randomHex(8)}`;
  if (HAS_PIPES) return `\\\\.\\pipe\\${name}`;
  const isShort = new TextEncoder().encode(tmpdir()).length <= FOLDER_BYTES_MAX;
  return join(isShort ? tmpdir() : "/tmp", name);
}

/** With `isQuiet`, neither it nor its connections keep the process alive. */
export function listenLocally(
  path: string,
  isQuiet: boolean,
  take: (stream: Stream) => void,
): Promise<LocalListener> {
  if (NEEDS_DENO_LISTENER) {
    return new Promise((resolve) => resolve(listenOnDeno(path, isQuiet, take)));
  }
  const server = net.createServer({ allowHalfOpen: true }, (socket) => {
    if (isQuiet) socket.unref();
    take(new SocketStream(socket, path));
  });
  return new Promise((resolve, reject) => {
    // A worker of `node:cluster` would leave the socket to its primary.
    server.on("error", reject).listen({ path, exclusive: true }, () => {
      resolve(isQuiet ? server.unref() : server);
    });
  });
}

/**
 * The same, and it listens again whenever its socket has been swept away.
 * @param prepare precedes each such attempt, and may throw
 */
export async function keepListening(
  path: string,
  isQuiet: boolean,
  take: (stream: Stream) => void,
  prepare?: () => void,
): Promise<LocalListener> {
  // Closing a former one would remove the new socket.
  const listeners = [await listenLocally(path, isQuiet, take)];
  let isClosed = false;
  const close = (): void => listeners.splice(0).forEach((one) => one.close());
  const check = async (): Promise<void> => {
    cancel = setQuietTimer(check, SWEEP_CHECK_MS);
    if (existsSync(path)) return;
    try {
      prepare?.();
      listeners.push(await listenLocally(path, isQuiet, take));
    } catch {
      // The next check tries again.
    }
    if (isClosed) close();
  };
  let cancel = HAS_PIPES ? undefined : setQuietTimer(check, SWEEP_CHECK_MS);
  return {
    close(): void {
      isClosed = true;
      cancel?.();
      close();
    },
  };
}

/** Undefined if nobody listens. The stream does not keep the process alive. */
export function connectLocally(
  path: string,
  onError?: (code: string | undefined) => void,
): Promise<Stream | undefined> {
  return new Promise((resolve) => {
    const socket: Socket = net.connect({ path, allowHalfOpen: true }, () => {
      resolve(new SocketStream(socket.unref(), path));
    });
    socket.on("error", ({ code }: { code?: string }) => {
      onError?.(code);
      resolve(undefined);
    });
    // A write to an owner that has ended would destroy the socket, with its unread last words.
    const write = socket._write.bind(socket);
    socket._write = (bytes, encoding, done) =>
      write(bytes, encoding, () => done());
  });
}

/** Removes a socket that another `open()` has left. */
export function removeSocket(path: string): void {
  const isOurs = /\/aikv-[\da-f]{16}\.sock$/.test(path);
  try {
    if (isOurs && lstatSync(path).isSocket()) rmSync(path);
  } catch {
    // It is gone, or another user's.
  }
}
