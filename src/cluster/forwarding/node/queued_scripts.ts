/**
 * Scripts in a transaction that another shard runs. On one server, EVAL makes a script known
 * to every later EVALSHA, and client libraries rely on that inside MULTI, where they cannot
 * recover from NOSCRIPT. So the client's node learns each script, and passes it on.
 */

import type { Client } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import { frameArguments, frameBytes } from "./frame_request.ts";
import type { Server } from "../../../server/server.ts";
import { Scripting } from "../../../scripting/node/scripting.ts";

const DIGEST_LENGTH = 40;

/** Encodes the commands of one transaction for the shard that runs it. */
export class QueuedScripts {
  readonly #server: Server;
  readonly #client: Client;
  /** The scripts whose source an earlier command of the transaction carries. */
  readonly #sent = new Set<unknown>();

  constructor(server: Server, client: Client) {
    this.#server = server;
    this.#client = client;
  }

  /** The command in the current frame as RESP; undefined if there is no memory for it. */
  encode({ fullName, traits }: CommandEntry): Uint8Array | undefined {
    const { core } = this.#server;
    if (traits.script === "text") {
      this.#sent.add(
        this.#server.get(Scripting).load(
          core.argPtr(1),
          core.argLength(1),
          false,
        ),
      );
    } else if (traits.script === "digest") {
      return this.#withSource(fullName.replace("sha", "")) ?? frameBytes(core);
    }
    return frameBytes(core);
  }

  /** The EVALSHA in the current frame as the command `name`, if the shard may need that. */
  #withSource(name: string): Uint8Array | undefined {
    const { access, core, table } = this.#server;
    const { db, user } = this.#client;
    if (core.argLength(1) !== DIGEST_LENGTH) return undefined;
    const script = this.#server.get(Scripting).find(core.argPtr(1));
    if (script === undefined || this.#sent.has(script)) return undefined;
    // A client that cannot use EVAL loads its scripts with SCRIPT LOAD, into all shards.
    const entry = table.names.get(name);
    if (entry?.fullName !== name) return undefined;
    if (access.findDenial(user, entry, 0, db) !== undefined) return undefined;
    const rest = frameArguments(core)?.slice(2);
    if (rest === undefined) return undefined;
    this.#sent.add(script);
    return frameOf([name, script.source, ...rest]);
  }
}
