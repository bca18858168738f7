/** The access of the program that has started a server, whatever its passwords and users are. */

import { User, userWithRights } from "../../acl/mod.ts";
import type { Client } from "../../framework/client.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import { LocalClient } from "../../server/clients/local_client.ts";
import { userContext } from "../../server/execution/access.ts";
import type { Server } from "../../server/server.ts";
import { OWN_USER } from "../connection_state.ts";

/** The users with all rights. A listed user may have the same name. */
const ownUsers = new WeakSet<User>();

/** A client with all rights. */
export function connectOwner(server: Server): LocalClient {
  const local = new LocalClient(server, true);
  // There was no memory for it, and its requests will be lost.
  if (local.isClosed) return local;
  logIn(server, local.client!, OWN_USER);
  return local;
}

/** The name by which `logIn` finds a client's user on another server. */
export function userNameOf({ user }: Client): string {
  return ownUsers.has(user) ? OWN_USER : user.name;
}

/** A user that this server does not know has no rights. */
export function logIn(server: Server, client: Client, name: string): void {
  const { access, config, table } = server;
  const context = userContext(table, config);
  const user = name === OWN_USER
    ? userWithRights("owner", "", context)
    : access.users.get(name) ?? new User(name, context);
  if (name === OWN_USER) {
    ownUsers.add(user);
    server.renamed.exempt(user);
  }
  access.logInAs(client, user);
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
    // The script's next slice comes first.
    await new Promise<void>(server.afterWaitingEvents);
  }
  const options = { save: undefined, now: true, force: false };
  return server.lifecycle.shutdown(options) !== "failed";
}
