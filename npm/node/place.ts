/** Where the data of a database are on Node.js, Deno and Bun: in a directory, or in memory. */

import process from "node:process";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import {
  enterAsClient,
  FirstProtocolPort,
  OWNER_ENDED,
} from "../../src/sharing/transport/first_protocol.ts";
import { portOn } from "../../src/sharing/transport/port.ts";
import type { OpenOptions } from "../aikv.d.ts";
import type { ClientStream, OwnerPort, Place } from "../database/link.ts";
import { own } from "../program.ts";
import { Claim } from "./claim.ts";
import { connectLocally } from "./local_socket.ts";
import { type OwnerFile, readOwner } from "./owner_file.ts";

/** A member in this process takes over at once. Another process may be busy. */
const YIELD_MS = { here: 300, elsewhere: 3000 } as const;

function isAlive(processId: number): boolean {
  try {
    return processId > 0 && process.kill(processId, 0);
  } catch (error) {
    return (error as { code?: string }).code === "EPERM";
  }
}

function yieldMsOf({ members = [] }: OwnerFile): number {
  if (members.some((id) => id !== process.pid && isAlive(id))) {
    return YIELD_MS.elsewhere;
  }
  return members.length > 0 ? YIELD_MS.here : 0;
}

/** If the owner has just ended, the stream is closed, and its client tries again. */
async function openFirstClient(file: OwnerFile): Promise<ClientStream> {
  const stream = await connectLocally(file.path) ?? memoryStreams()[0];
  const isOpen = stream.isUnix && await enterAsClient(stream, file);
  if (!isOpen) stream.close();
  return { stream, doubt: () => OWNER_ENDED };
}

async function connect(file: OwnerFile): Promise<OwnerPort | undefined> {
  const stream = await connectLocally(file.path);
  if (stream === undefined) return undefined;
  if (file.protocol !== undefined) return portOn(stream, file);
  const openClient = (): Promise<ClientStream> => openFirstClient(file);
  return Object.assign(new FirstProtocolPort(stream, file), { openClient });
}

/** @param directory an absolute path */
export function placeOf(
  directory: string | undefined,
  options: OpenOptions,
): Place {
  return {
    directory,
    processId: process.pid,
    seek() {
      const file = directory === undefined ? undefined : readOwner(directory);
      return Promise.resolve(
        file && {
          address: file.path,
          yieldMs: yieldMsOf(file),
          connect: () => connect(file),
        },
      );
    },
    async own(inherited): Promise<OwnerPort | undefined> {
      const claim = directory === undefined ? undefined : Claim.take(directory);
      if (directory !== undefined && claim === undefined) return undefined;
      try {
        if (options.exclusive) claim?.withdraw();
        else claim?.listen();
        return await own({
          claim,
          options,
          inherited,
          unixMs: () => Date.now(),
        });
      } catch (error) {
        claim?.release();
        throw error;
      }
    },
  };
}
