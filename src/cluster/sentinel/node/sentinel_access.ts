/**
 * Who may use the Sentinel port. Its default user has the port's own password. Other names
 * are the server's users, who get no more here than on the server's ports.
 */

import { DEFAULT_USER, findDenial, type User } from "../../../acl/mod.ts";
import { toBytes } from "../../../base/byte_string.ts";
import type { Stream } from "../../../base/interfaces.ts";
import { equalsDigest, sha256Hex } from "../../../base/sha256.ts";
import type { Services } from "../../../framework/services.ts";
import { optionsOf } from "../../options.ts";

type AccessHost = Pick<Services, "access" | "clock" | "config" | "stats">;

/** Whoever may run one of these can learn the nodes' addresses anyway. */
const TOPOLOGY_COMMANDS = ["role", "cluster|slots"];

/** A client's `name` is undefined until it has authenticated. */
export class SentinelAccess {
  readonly #host: AccessHost;

  constructor(host: AccessHost) {
    this.#host = host;
  }

  get hasPassword(): boolean {
    return Boolean(optionsOf(this.#host).clusterSentinelPassword);
  }

  /** The port takes plain connections, and the server does not. */
  get #bypassesTls(): boolean {
    const { port, clusterSentinelTls } = optionsOf(this.#host);
    return port === 0 && !clusterSentinelTls;
  }

  /** The ACL log gets the failures of the server's users. */
  accepts(stream: Stream, name: string, password: string): boolean {
    const { access, clock, stats } = this.#host;
    if (name === DEFAULT_USER) {
      const own = optionsOf(this.#host).clusterSentinelPassword!;
      return equalsDigest(
        sha256Hex(toBytes(password)),
        sha256Hex(toBytes(own)),
      );
    }
    if (!this.#bypassesTls && access.users.get(name)?.accepts(password)) {
      return true;
    }
    stats.denied.auth++;
    access.log.add({
      reason: "auth",
      context: "toplevel",
      object: "AUTH",
      username: name,
      clientInfo: `addr=${stream.remoteAddress} laddr=${stream.localAddress}`,
      nowMs: clock.nowMs(),
    });
    return false;
  }

  mayQuery(name: string | undefined): boolean {
    if (!this.hasPassword || name === DEFAULT_USER) return true;
    const user = this.#userOf(name);
    // Otherwise its name would do in place of the port's password.
    return user?.isPasswordFree === false &&
      TOPOLOGY_COMMANDS.some((command) => this.#mayRun(user, command));
  }

  mayFailOver(name: string | undefined): boolean {
    if (name === DEFAULT_USER) return true;
    if (this.#bypassesTls) return false;
    const user = this.#userOf(name);
    if (user !== undefined) return this.#mayRun(user, "cluster|failover");
    const { isEnabled, isPasswordFree, runsEverything } =
      this.#host.access.users.default;
    return isEnabled && isPasswordFree && runsEverything;
  }

  isDeleted(name: string | undefined): boolean {
    return name !== undefined && this.#userOf(name) === undefined;
  }

  #userOf(name: string | undefined): User | undefined {
    return name === undefined ? undefined : this.#host.access.users.get(name);
  }

  #mayRun(user: User, fullName: string): boolean {
    const words = fullName.split("|");
    return findDenial(user, {
      command: this.#host.access.users.context.catalogue.find(fullName)!,
      length: words.length,
      text: (index) => words[index],
      keys: () => [],
      channels: () => [],
      databases: () => [],
    }) === undefined;
  }
}
