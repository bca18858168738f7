/** Clients as commands see them: who is there, who may do what, who must wait. */

import type { BufferPeaks } from "../../monitoring/stats/buffer_peaks.ts";
import type { AclLog, Denial, KeyTest, User, Users } from "../../acl/mod.ts";
import type { Client } from "../client.ts";
import type { CommandEntry } from "../entries.ts";
import type { CertificateNames } from "../../base/certificate_names.ts";

/** How many clients wait, watch keys, and have sent something lately. */
export interface ClientTotals {
  readonly parked: number;
  readonly watching: number;
  readonly active: number;
}

/** Totals over all clients, which do not visit those that are idle. */
export interface Census {
  /** The memory of all clients except replicas, and that of all clients in the core. */
  memory(): { bytes: number; coreBytes: number };
  /** Also notes the buffers of this moment in `peaks`. */
  count(nowMs: number, peaks: BufferPeaks): ClientTotals;
}

/** All connected clients. */
export interface ClientRegistry {
  readonly census: Census;
  /** In the order they connected. */
  all(): Iterable<Client>;
  /** A new list of those that have connected to this server, which excludes its master. */
  accepted(): Client[];
  get(id: number): Client | undefined;
  readonly count: number;
  readonly maxClients: number;
}

/** Commands that wait: those that write, those that have to do with data, or all. */
export type PauseMode = "write" | "data" | "all";

/** CLIENT PAUSE. */
export interface PauseControl {
  /** `write` holds up only what may change data. Milliseconds of Unix time. */
  pause(mode: "all" | "write", untilMs: number): void;
  unpause(): void;
  /** The mode in force, if any. */
  readonly mode: PauseMode | undefined;
  /** The strictest pause in force, if any. */
  strictest(): Readonly<CommandPause> | undefined;
}

/** Those who may want a pause. */
export type PausePurpose =
  | "client"
  | "failover"
  | "shutdown"
  | "shard"
  | "handover";

/** A pause as it is now. */
export interface CommandPause {
  readonly purpose: PausePurpose;
  readonly mode: PauseMode;
  /** Unix time in milliseconds; `Infinity` until its purpose is fulfilled. */
  readonly untilMs: number;
}

/** MONITOR. */
export interface MonitorControl {
  /** Whether there is any monitor. */
  readonly isActive: boolean;
  add(client: Client): void;
  remove(client: Client): void;
}

/** Users, and their permissions. */
export interface AccessControl {
  readonly users: Users;
  readonly log: AclLog;
  /** Logs a client in; if it may not, that is noted in the log. */
  logIn(client: Client, name: string, password: string): boolean;
  /** `tls-auth-clients-user`: the client becomes the user that its certificate names. */
  logInByCertificate(client: Client, names: CertificateNames): void;
  /** Whether the client may do nothing but log in. */
  mustLogIn(client: Client): boolean;
  /** The client is what it was when it connected. */
  logOut(client: Client): void;
  /** The permission that a user lacks for the call that begins at an argument of the current frame. */
  findDenial(
    user: User,
    entry: CommandEntry,
    offset: number,
    db: number,
  ): Denial | undefined;
  /** Tests keys that the command in the current frame finds by itself; undefined if it may use any. */
  usableKeys(
    client: Client,
    entry: CommandEntry,
    permissions: number,
  ): KeyTest | undefined;
  /** SORT: whether the client may run the command in the current frame and read any key. */
  mayReadAllKeys(client: Client, entry: CommandEntry): boolean;
  /** Removes a user and closes its connections; false if there is none of this name. */
  deleteUser(name: string, asking: Client): boolean;
  /** Replaces all users by those in the file; what is wrong with it, if anything. */
  loadFile(asking: Client): string | undefined;
  /** Writes all users to the file; if it fails, the log says why. */
  saveFile(): boolean;
}
