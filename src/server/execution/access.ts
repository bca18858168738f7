/**
 * Access control where it meets connections: logging in, refusing commands,
 * closing the connections of users that are gone, and the file of users.
 */

import {
  type AclEvent,
  AclLog,
  type AclRequest,
  allowsChannel,
  Catalogue,
  channelsThatRemain,
  DEFAULT_USER,
  type Denial,
  findDenial,
  hasSpace,
  type KeyTest,
  loadWarnings,
  mayUseAllKeys,
  parseAclFile,
  type Pattern,
  type PrefixUse,
  READ,
  usableKeys,
  type User,
  type UserContext,
  type UserDefinition,
  userOfRules,
  Users,
} from "../../acl/mod.ts";
import type { CertificateNames } from "../../base/certificate_names.ts";
import { fromText, toBytes, toText } from "../../base/byte_string.ts";
import { fileErrorText } from "../../base/file_error.ts";
import { getChannels } from "../../framework/channel_positions.ts";
import type { Client } from "../../framework/client.ts";
import { getDatabases } from "../../framework/database_positions.ts";
import { clientInfoLine } from "../../framework/client_info.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys, hasKeys } from "../../framework/key_positions.ts";
import type { AccessControl, Services } from "../../framework/services.ts";
import type { TextArguments } from "../../framework/spec.ts";
import type { Config, PasswordLine } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import type { Connection } from "../clients/connection.ts";
import { replaceFile } from "../../base/replace_file.ts";
import { CoreRights, permissionsFor } from "./core_rights.ts";
import { readTextFile } from "../../base/text_file.ts";

/** A user remembers so many passwords that other nodes have removed. */
const RETIRED_MAX = 16;

/** Why a user may not run a command, without a code. */
function reasonText(user: User, entry: CommandEntry, denial: Denial): string {
  if (denial.prefix !== undefined) {
    return "User does not have the required permissions to query the index";
  }
  switch (denial.reason) {
    case "command":
      return `User ${user.name} has no permissions to run the '${entry.fullName}' command`;
    case "database":
      return "No permissions to access database";
    default:
      return `No permissions to access a ${denial.reason}`;
  }
}

const EXEC_REFUSAL =
  "NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call. This command is no longer allowed for the following reason: ";

/** Why a queued command is refused by EXEC. */
const EXEC_REASONS = {
  command: "no permission to execute the command or subcommand",
  key: "no permission to touch the specified keys",
  channel: "no permission to access one of the channels used as arguments",
  database: "no permission to access the database",
} as const;

/** The servers of a process mostly have the same table. */
const catalogues = new WeakMap<CommandTable, Catalogue>();

/** Dependencies of users, given the table of commands. */
export function userContext(table: CommandTable, config: Config): UserContext {
  const catalogue = catalogues.get(table) ?? new Catalogue(
    table.entries,
    Object.fromEntries(table.categoryBits),
    FLAG_BITS.no_auth,
  );
  catalogues.set(table, catalogue);
  return {
    catalogue,
    isAllChannelsByDefault: () =>
      config.values.aclPubsubDefault === "allchannels",
  };
}

/** The users of a server, and the checks of their permissions. */
export class Access implements AccessControl {
  readonly users: Users;
  readonly log: AclLog;
  readonly rights: CoreRights;
  /** Another number whenever users may have other rights. */
  version = 0;
  /** The key prefixes that a call uses without naming keys. A subsystem with indexes sets it. */
  prefixUses: (
    entry: CommandEntry,
    args: TextArguments,
  ) => readonly PrefixUse[] = () => [];
  /** Finds a user that is not listed, by its name and password. A cluster sets it, for its nodes. */
  unlistedUser: (name: string, password: string) => User | undefined = () =>
    undefined;
  readonly #services: Services;
  /** Users are being changed by no client's command. */
  #isAdopting = false;
  /** The ACL file defined the default user when it was last read or written. */
  #isDefaultInFile = false;

  constructor(services: Services) {
    const { config, core, table } = services;
    this.#services = services;
    this.rights = new CoreRights(core, table);
    this.users = new Users(userContext(table, config));
    this.users.beforeChange = (user, becoming) =>
      this.#endSubscriptions(user, becoming);
    this.users.onChange = () => {
      this.version++;
      this.#restrictParsers();
      services.events.emit("usersChanged");
    };
    this.log = new AclLog(() => config.values.acllogMaxLen);
    config.userLines = () => this.#configurationLines();
    config.passwordLine = () => this.#passwordLine();
  }

  // -------------------------------------------------------------- logging in

  logIn(client: Client, name: string, password: string): boolean {
    const listed = this.users.get(name);
    const user = listed?.accepts(password)
      ? listed
      : this.unlistedUser(name, password);
    if (user === undefined) {
      this.#note(
        client,
        "auth",
        new FrameArguments(this.#core, 0).text(0),
        name,
      );
      return false;
    }
    this.logInAs(client, user);
    return true;
  }

  logInAs(client: Client, user: User): void {
    client.user = user;
    this.#authenticate(client, true);
  }

  /**
   * A token is the default user's password, or `name:password`. Any password would do for
   * a user with `nopass`, so that has no token.
   */
  logInByToken(client: Client, token: string): boolean {
    const colon = token.indexOf(":");
    const named = colon < 0 ? undefined : this.users.get(token.slice(0, colon));
    const logins = [
      [this.users.default, token],
      [named, token.slice(colon + 1)],
    ] as const;
    const user = logins.find(([one, password]) =>
      one?.isPasswordFree === false && one.accepts(password)
    )?.[0];
    if (user !== undefined) this.logInAs(client, user);
    else {
      // Anything but the name of a user may be part of a secret.
      const name = named?.name ?? DEFAULT_USER;
      this.#addToLog(client, "auth", "AUTH", name, "toplevel", 0);
    }
    return user !== undefined;
  }

  logOut(client: Client): void {
    client.user = this.users.default;
    this.#authenticate(client, !this.users.requireAuthentication);
  }

  /** Without such a user, the client is the default one, as all that come. */
  logInByCertificate(
    client: Client,
    { commonName, uris }: CertificateNames,
  ): void {
    const field = this.#services.config.values.tlsAuthClientsUser;
    if (field === "off") return;
    const names = field === "URI" ? uris : [commonName ?? ""];
    const user = names.map((name) => this.users.get(name))
      .find((one) => one?.isEnabled);
    const last = names.at(-1) ?? "";
    if (user !== undefined) this.logInAs(client, user);
    else if (last !== "") {
      this.#addToLog(client, "tls-cert", "", last, "toplevel", 0);
    }
  }

  get #core(): Core {
    return this.#services.core;
  }

  #authenticate(client: Client, value: boolean): void {
    client.isAuthenticated = value;
    this.#restrictParser(client);
  }

  mustLogIn(client: Client): boolean {
    return !client.isAuthenticated && this.users.requireAuthentication;
  }

  /** A client that must log in may not send long queries. */
  #restrictParser(client: Client): void {
    (client.port as Connection).restrictQuery(this.mustLogIn(client));
  }

  #restrictParsers(): void {
    for (const client of this.#services.clients.accepted()) {
      this.#restrictParser(client);
    }
  }

  // ---------------------------------------------------------------- refusing

  /** Why the client may not run the command in the current frame, if so. */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    // The log shows it as the client's last command.
    client.lastCommand = entry;
    const db = client.queueDb ?? client.db;
    const denial = this.#denialOf(client, entry, db);
    return denial && `NOPERM ${reasonText(client.user, entry, denial)}`;
  }

  refusalInExec(client: Client, entry: CommandEntry): string | undefined {
    const denial = this.#denialOf(client, entry, client.db);
    return denial && EXEC_REFUSAL + EXEC_REASONS[denial.reason];
  }

  /** Why a client's script may not run the command in the current frame, if so. */
  refusalInScript(
    client: Client,
    entry: CommandEntry,
    { db }: { readonly db: number },
  ): string | undefined {
    const denial = this.#denialOf(client, entry, db, "lua");
    return denial &&
      `ERR ACL failure in script: ${reasonText(client.user, entry, denial)}`;
  }

  /** The permission that the client lacks, if any; the log notes it. */
  #denialOf(
    client: Client,
    entry: CommandEntry,
    db: number,
    context: AclEvent["context"] = client.inMulti ? "multi" : "toplevel",
  ): Denial | undefined {
    const { user } = client;
    if (this.rights.allow(user, entry, db)) return undefined;
    const isFromPeer = client.origin !== undefined && context === "toplevel";
    // Such a command is a step of the other node's own, or that node has checked it.
    const isStep = isFromPeer
      ? !hasKeys(entry.spec) && entry.spec.partOf === undefined
      : client.origin !== undefined && entry.traits.watch === "ends";
    if (isStep) return undefined;
    const denial = findDenial(user, this.#request(entry, 0, db, isFromPeer));
    if (denial === undefined) return undefined;
    const { reason, index, prefix } = denial;
    const object = prefix !== undefined
      ? `${prefix}*`
      : index === 0
      ? entry.fullName
      : new FrameArguments(this.#core, 0).text(index);
    this.#note(client, reason, object, user.name, context);
    return denial;
  }

  findDenial(
    user: User,
    entry: CommandEntry,
    offset: number,
    db: number,
  ): Denial | undefined {
    return findDenial(user, this.#request(entry, offset, db));
  }

  mayReadAllKeys(client: Client, entry: CommandEntry): boolean {
    return client.user.runsEverything ||
      mayUseAllKeys(client.user, this.#request(entry, 0, client.db), READ);
  }

  usableKeys(
    client: Client,
    entry: CommandEntry,
    permissions: number,
  ): KeyTest | undefined {
    const { user } = client;
    if (user.runsEverything) return undefined;
    const isFromPeer = client.origin !== undefined;
    const request = this.#request(entry, 0, client.db, isFromPeer);
    if (mayUseAllKeys(user, request, permissions)) return undefined;
    return usableKeys(user, request, permissions);
  }

  #request(
    entry: CommandEntry,
    offset: number,
    db: number,
    isFromPeer: boolean = false,
  ): AclRequest {
    const args = new FrameArguments(this.#core, offset);
    let prefixes: readonly PrefixUse[] | undefined;
    return {
      command: entry,
      partOf: entry.spec.partOf?.(args)
        .flatMap((name) => this.users.context.catalogue.find(name) ?? []),
      isFromPeer,
      length: args.length,
      text: (index) => args.text(index),
      keys: () =>
        !hasKeys(entry.spec)
          ? []
          : getKeys(entry.spec, args).map(({ index, flags }) => ({
            index,
            permissions: permissionsFor(flags),
          })),
      prefixes: () => prefixes ??= this.prefixUses(entry, args),
      channels: () => getChannels(entry, args.length),
      databases: () =>
        getDatabases(entry, args, {
          current: db,
          count: this.#services.config.values.databases,
        }),
    };
  }

  #note(
    client: Client,
    reason: Denial["reason"] | "auth",
    object: string,
    username: string,
    context: AclEvent["context"] = client.inMulti ? "multi" : "toplevel",
  ): void {
    const { x } = this.#core;
    let argumentBytes = 0;
    for (let i = 0; i < x.frameCount(); i++) {
      argumentBytes += x.argLength(i) >>> 0;
    }
    this.#addToLog(client, reason, object, username, context, argumentBytes);
  }

  #addToLog(
    client: Client,
    reason: AclEvent["reason"],
    object: string,
    username: string,
    context: AclEvent["context"],
    argumentBytes: number,
  ): void {
    const { turns: { nowMs }, stats } = this.#services;
    stats.denied[reason]++;
    this.log.add({
      reason,
      context,
      object,
      username,
      clientInfo: clientInfoLine(client, nowMs, argumentBytes),
      nowMs,
    });
  }

  // --------------------------------------------------------- users that change

  deleteUser(name: string, asking?: Client): boolean {
    const user = this.users.remove(name);
    if (user === undefined) return false;
    this.#disconnect(user, asking);
    return true;
  }

  /** Takes a user as another node has described it, or its deletion; returns the problem, if any. */
  adoptUser(name: string, description: string | null): string | undefined {
    if (description === null) return void this.deleteUser(name);
    const user = userOfRules(name, description, this.users.context);
    if (typeof user === "string") {
      // A revocation must not fail for a rule that this node does not know.
      if (name !== DEFAULT_USER) this.deleteUser(name);
      return user;
    }
    const known = this.users.get(name);
    user.retiredPasswords = [
      ...known?.retiredPasswords ?? [],
      ...known?.passwords ?? [],
    ].filter((hash) => !user.passwords.includes(hash)).slice(-RETIRED_MAX);
    this.#isAdopting = true;
    this.users.put(user);
    this.#isAdopting = false;
    return undefined;
  }

  /** Closes the connections of a user; whoever asks for it gets its reply first. */
  #disconnect(user: User, asking?: Client): void {
    for (const client of this.#services.clients.accepted()) {
      if (client.user === user) this.#disconnectClient(client, asking);
    }
  }

  #disconnectClient(client: Client, asking?: Client): void {
    client.user = this.users.default;
    this.#authenticate(client, false);
    if (client === asking) client.closesAfterCommand = true;
    else client.port.close();
  }

  /** Closes connections that listen to channels their user is about to lose. */
  #endSubscriptions(user: User, becoming: User): void {
    const left = channelsThatRemain(user, becoming);
    if (left === undefined) return;
    const asking = this.#isAdopting
      ? undefined
      : this.#services.executor.call.client;
    for (const client of this.#services.clients.accepted()) {
      if (client.user !== user || mayListen(client, left)) continue;
      // A client that takes its own rights away is told first.
      if (client === asking) client.closesAfterCommand = true;
      else client.port.close();
    }
  }

  /**
   * Others have taken the places of all users but the default one. Whoever is
   * logged in goes on as the new one of the same name, unless there is none, or
   * it may not listen to what the client listens to.
   */
  #adoptUsers(asking: Client): void {
    const channelsLeft = new Map<User, readonly Pattern[] | undefined>();
    for (const client of this.#services.clients.accepted()) {
      const former = client.user;
      // Of another node, which knows its users itself.
      if (client.origin !== undefined || hasSpace(former.name)) continue;
      const user = this.users.get(former.name);
      if (user === former) continue;
      if (user === undefined) {
        this.#disconnectClient(client, asking);
        continue;
      }
      if (!channelsLeft.has(user)) {
        channelsLeft.set(user, channelsThatRemain(former, user));
      }
      const left = channelsLeft.get(user);
      if (left === undefined || mayListen(client, left)) client.user = user;
      else this.#disconnectClient(client, asking);
    }
  }

  // -------------------------------------------------------------------- files

  /**
   * Makes the users that the configuration names, or those in the file it
   * names; what is wrong with them, for the log.
   */
  loadAtStart(definitions: readonly UserDefinition[]): string[] | undefined {
    const { aclfile, requirepass } = this.#services.config.values;
    if (aclfile !== "" && definitions.length > 0) {
      return [
        "The configuration has both aclfile and user directives. Move the users to the ACL file, or remove aclfile.",
      ];
    }
    const { notices, error } = this.users.loadConfigured(definitions);
    for (const notice of notices) {
      this.#services.log.commands.notice(toText(notice));
    }
    if (error !== undefined) {
      return [toText(error), "Critical error while loading ACLs. Exiting."];
    }
    if (this.users.default.contradicts(requirepass)) {
      return [
        'requirepass contradicts the line "user default", which has other passwords or nopass. Remove one of the two, or give both the same password. CONFIG REWRITE may have added that line.',
      ];
    }
    this.#logWarnings();
    const problem = aclfile === "" ? undefined : this.#load(aclfile);
    if (problem !== undefined) {
      return [
        `Aborting Redis startup because of ACL errors: ${toText(problem)}`,
      ];
    }
    if (requirepass !== null && !this.users.default.isEnabled) {
      this.#services.log.commands.warning(
        "requirepass lets nobody in, because the default user is disabled.",
      );
    }
    return undefined;
  }

  /** A second copy of the password would contradict `requirepass` once that is edited. */
  #configurationLines(): string[] {
    const { users } = this;
    const { requirepass } = this.#services.config.values;
    const isImplied = users.isDefaultImpliedBy(requirepass);
    return users.lines().filter((line) =>
      !isImplied || !line.startsWith(`user ${DEFAULT_USER} `)
    );
  }

  /** `requirepass` is out of date once the default user has been given other passwords. */
  #passwordLine(): PasswordLine {
    const { requirepass } = this.#services.config.values;
    const user = this.users.default;
    const isOutdated = requirepass === null
      ? !user.isPasswordFree
      : user.contradicts(requirepass);
    if (!isOutdated) return "write";
    // Otherwise the next start would find no password at all.
    return this.isDefaultUnsaved ? "keep" : "remove";
  }

  /** Whether there is an ACL file, and it does not define the default user. */
  get isDefaultUnsaved(): boolean {
    return this.#services.config.values.aclfile !== "" &&
      !this.#isDefaultInFile;
  }

  loadFile(asking: Client): string | undefined {
    const error = this.#load(this.#services.config.values.aclfile);
    if (error === undefined) this.#adoptUsers(asking);
    return error;
  }

  /** Makes the users of a file; what is wrong with it, if anything. */
  #load(path: string): string | undefined {
    let text: string;
    try {
      text = readTextFile(this.#services.files, path);
    } catch (error) {
      return fromText(
        `Error loading ACLs, opening file '${path}': ${fileErrorText(error)}`,
      );
    }
    const file = parseAclFile(text, fromText(path), this.users.context);
    if ("errors" in file) return file.errors;
    const { requirepass } = this.#services.config.values;
    const defined = file.users.get(DEFAULT_USER);
    if (defined?.contradicts(requirepass)) {
      return fromText(
        `requirepass contradicts the line "user default" in ${path}, which has other passwords or nopass. Remove one of the two, or give both the same password.`,
      );
    }
    this.users.replace(file.users, requirepass);
    this.#isDefaultInFile = defined !== undefined;
    this.#logWarnings();
    return undefined;
  }

  #logWarnings(): void {
    for (const warning of this.users.all().flatMap(loadWarnings)) {
      this.#services.log.commands.warning(toText(warning));
    }
  }

  saveFile(): boolean {
    const { config, files, lifecycle, log, turns: { nowMs } } = this.#services;
    const path = config.values.aclfile;
    const lines = this.users.lines().map((line) => `${line}\n`);
    try {
      replaceFile(files, path, toBytes(lines.join("")), {
        path: `${path}.tmp-${lifecycle.processId}-${nowMs}`,
        mode: "create-new",
      });
      this.#isDefaultInFile = true;
      if (this.users.default.contradicts(config.values.requirepass)) {
        log.commands.warning(
          "The saved default user contradicts requirepass. Run CONFIG REWRITE or remove requirepass, or the next start is refused.",
        );
      }
      return true;
    } catch (error) {
      log.commands.warning(
        `Writing ACL file for ACL SAVE: ${fileErrorText(error)}`,
      );
      return false;
    }
  }
}

/** Whether the channels that a client listens to are among those that are left. */
function mayListen(client: Client, left: readonly Pattern[]): boolean {
  const { subscriptions } = client;
  if (subscriptions === undefined) return true;
  const { channels, shardChannels, patterns } = subscriptions;
  return patterns.keys().every((one) => allowsChannel(left, one, true)) &&
    [...channels.keys(), ...shardChannels.keys()].every((one) =>
      allowsChannel(left, one, false)
    );
}
