/** Takes the changes that clients make of users and options to the catalog. */

import { DEFAULT_USER, describeUser, userOfRules } from "../../../acl/mod.ts";
import type { Call } from "../../../framework/call.ts";
import type { Client } from "../../../framework/client.ts";
import type {
  SettingsChange,
  SettingsControl,
} from "../../../framework/services/roles.ts";
import { UnfinishedCommand } from "../../../server/clients/unfinished_command.ts";
import type { Server } from "../../../server/server.ts";
import { optionsOf } from "../../options.ts";
import { fits, idOf } from "../entries.ts";
import type { Catalog, Change } from "./catalog.ts";

const TOO_LARGE =
  "ERR The change holds on this node only: the user is too large for the cluster's catalog";

type SettingsHost = Pick<Server, "access" | "config" | "log" | "replication">;

/** Shares changes that a handler has made on this node already. */
export class SharedSettings implements SettingsControl<Call> {
  readonly #server: SettingsHost;
  readonly #catalog: Catalog;

  constructor(server: SettingsHost, catalog: Catalog) {
    this.#server = server;
    this.#catalog = catalog;
  }

  /** A node that forwards serves all data, so a change through any of its ports concerns all nodes. */
  covers(client: Client): boolean {
    return this.#catalog.isOn &&
      this.#server.config.values.clusterForward &&
      !this.#server.replication.isRelay(client);
  }

  noteFile(part: "users" | "options", source: "load" | "save"): void {
    const catalog = this.#catalog;
    const { access, config } = this.#server;
    if (!access.isDefaultUnsaved) return catalog.noteFile(part, source);
    // At the next start, `requirepass` makes the default user.
    const isDefault = (name: string): boolean => name === DEFAULT_USER;
    if (part === "users") {
      return catalog.noteFile(part, source, (name) => !isDefault(name));
    }
    catalog.noteFile(part, source);
    if (access.users.isDefaultImpliedBy(config.values.requirepass)) {
      catalog.noteFile("users", source, isDefault);
    }
  }

  share(call: Call, change: SettingsChange, reply: (call: Call) => void): void {
    const { client } = call;
    const catalog = this.#catalog;
    const changes = call.isReplay || this.#server.replication.isRelay(client)
      ? []
      : this.#changesOf(client, change).filter((one) =>
        this.covers(client) || catalog.copy.get(idOf(one))
      );
    if (changes.length === 0) return reply(call);
    if (!changes.every(fits)) return call.reply.error(TOO_LARGE);
    if (change.isFromFile) this.#reportReverts(changes);
    const problem = catalog.publish(changes);
    if (call.canBlock && !client.closesAfterCommand) {
      return UnfinishedCommand.replyAfter(call, async () => {
        const text = await problem;
        return text === undefined ? reply : ({ reply }) => reply.error(text);
      });
    }
    // The reply cannot be changed any more, so a failure is an unknown outcome (R12).
    client.port.holdReplies(problem.then((text) => {
      if (text !== undefined) client.port.close();
    }));
    reply(call);
  }

  /** A node's file lacks the changes that only other nodes have saved, which its operator may not know. */
  #reportReverts(changes: readonly Change[]): void {
    const { copy } = this.#catalog;
    for (const change of changes) {
      const entry = copy.get(idOf(change));
      if (!entry || copy.configuredOf(idOf(entry)) !== change.value) continue;
      if (copy.ignored.has(idOf(entry))) continue;
      this.#server.log.cluster.warning(
        `ACL LOAD reverts the user ${
          JSON.stringify(change.name)
        } on all nodes, because this node's ACL file lacks the latest change`,
      );
    }
  }

  #changesOf(client: Client, change: SettingsChange): Change[] {
    const { access: { users }, config } = this.#server;
    const { parts } = this.#catalog;
    const { clusterSharedPort } = optionsOf(this.#server);
    const isShared = client.localAddress.endsWith(`:${clusterSharedPort}`);
    const changes: Change[] = [];
    const addUser = (name: string, rules?: readonly string[]): void => {
      const redo = rules && ((value: string | null) => {
        const user = userOfRules(name, value ?? "", users.context, rules);
        return typeof user === "string" ? value : describeUser(user);
      });
      const value = parts.users.valueOf(name) ?? null;
      changes.push({ part: "users", name, value, redo });
    };
    for (const name of new Set(change.users)) addUser(name, change.rules);
    const options = change.options?.map((one) =>
      config.table.find(one)!.option
    );
    for (const option of new Set(options)) {
      const { name } = option;
      const scope = config.table.scopeOf(option);
      if (name === "requirepass") {
        // The option may be unchanged here, where only the password's hash was known.
        const password = config.values.requirepass;
        if (this.covers(client)) users.setDefaultPassword(password);
        addUser(DEFAULT_USER, [
          "resetpass",
          password ? `>${password}` : "nopass",
        ]);
      } else if (scope === "cluster" || scope === "machine" && isShared) {
        const value = parts.options.valueOf(name) ?? null;
        changes.push({ part: "options", name, value });
      } else if (scope === "machine") this.#catalog.noteOwn(name);
    }
    return changes;
  }
}
