/** The access of the program that has started a server, whatever its passwords and users are. */

import { userWithRights } from "../../src/acl/mod.ts";
import { sleep } from "../../src/base/sleep.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import { Scripting } from "../../src/scripting/node/scripting.ts";
import { LocalClient } from "../../src/server/clients/local_client.ts";
import { userContext } from "../../src/server/execution/access.ts";
import type { Server } from "../../src/server/server.ts";

/** Between two looks whether a script has ended. */
const BUSY_LOOK_MS = 10;

/** A client with all rights. */
export function connectOwner(server: Server): LocalClient {
  const local = new LocalClient(server, true);
  // There was no memory for it, and its requests will be lost.
  if (local.isClosed) return local;
  const context = userContext(server.table, server.config);
  server.access.logInAs(local.client!, userWithRights("owner", "", context));
  return local;
}

/** Begins the end of the server; false if it goes on, because it cannot save its data. */
export async function stopServer(server: Server): Promise<boolean> {
  const { state } = server;
  const storage = server.get(Storage);
  while (!state.isEnding) {
    if (!state.isScriptBusy) await storage.awaitBase();
    if (!state.isScriptBusy) break;
    // What is half done must not be saved.
    server.get(Scripting).giveUp();
    await sleep(BUSY_LOOK_MS);
  }
  const options = { save: undefined, now: true, force: false };
  return server.lifecycle.shutdown(options) !== "failed";
}
