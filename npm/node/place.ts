/** Where the data of a database are on Node.js, Deno and Bun: in a directory, or in memory. */

import { availableParallelism, loadavg } from "node:os";
import { otherProtocol } from "../../src/sharing/errors.ts";
import { portOn } from "../../src/sharing/transport/port.ts";
import { PROTOCOL } from "../../src/sharing/transport/wire.ts";
import type { OpenOptions } from "../aikv.d.ts";
import { Link, type OwnerPort, type Place } from "../database/link.ts";
import { own } from "../program.ts";
import { Claim } from "./claim.ts";
import { connectLocally } from "./local_socket.ts";
import { type OwnerFile, readOwner } from "./owner_file.ts";
import { Presence, presenceChecker } from "./presence.ts";

const SLOWDOWN_MAX = 20;

/** Among hundreds of programs that start at once, the owner gets its turn only now and then. */
function slowdown(): number {
  try {
    return Math.min(loadavg()[0] / availableParallelism(), SLOWDOWN_MAX);
  } catch {
    // Deno lacks the permission.
    return 1;
  }
}

async function connect(file: OwnerFile): Promise<OwnerPort | undefined> {
  const stream = await connectLocally(file.path);
  if (stream === undefined) return undefined;
  if (file.protocol === PROTOCOL) return portOn(stream, file);
  stream.close();
  throw otherProtocol();
}

/** @param directory an absolute path */
export function linkTo(
  directory: string | undefined,
  options: OpenOptions,
): Link {
  const [presence, isAnyPresent] = [new Presence(), presenceChecker()];
  const place: Place = {
    directory,
    presence: presence.path,
    slowdown,
    seek() {
      const file = directory === undefined ? undefined : readOwner(directory);
      return Promise.resolve(
        file && {
          address: file.path,
          yieldMs: async () =>
            await isAnyPresent(file.members?.filter(Boolean) ?? [])
              ? Infinity
              : 0,
          async connect(): Promise<OwnerPort | undefined> {
            const port = await connect(file);
            // After a timeout, it looks for no owner until it is asked.
            if (port !== undefined) {
              await presence.show(() => link.member.join());
            }
            return port;
          },
        },
      );
    },
    async own(inherited): Promise<OwnerPort | undefined> {
      const claim = directory === undefined ? undefined : Claim.take(directory);
      if (directory !== undefined && claim === undefined) return undefined;
      try {
        if (inherited !== undefined) claim?.inherit(presence.path);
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
  const link = new Link(place, options);
  link.closed.catch(() => {}).then(() => presence.close());
  return link;
}
