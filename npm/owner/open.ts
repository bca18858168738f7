/** Starts the server of a database in this thread. */

import { EXIT_ENVIRONMENT } from "../../src/base/exit_code.ts";
import { serve } from "../../src/bin/serve.ts";
import { neededOption } from "../../src/persistence/library_directory.ts";
import type { Server } from "../../src/server/server.ts";
import type { Config } from "../aikv.d.ts";
import type { ConnectionState } from "../database/session.ts";
import { warn } from "../options.ts";
import { argumentsOf, HOST } from "../settings.ts";
import type { Door } from "../sharing/door.ts";
import type { Guest } from "./guest.ts";
import { Owner } from "./owner.ts";

const DEFAULTS: Config = { port: 0, bind: HOST, save: "", loglevel: "warning" };

/** Earlier releases opened such a directory, so it is not refused as by a server. */
function warnOfUnreadFiles({ files, config }: Server): void {
  const [name, value] = neededOption(files, config) ?? [];
  if (name === undefined) return;
  if (config.text(config.table.find(name)!.option) === value) return;
  warn(
    "AIKV_UNREAD_FILES",
    `the directory has data that are read only with '${name} ${value}'. This database lacks them, and they will lack its writes.`,
  );
}

/**
 * Undefined if another has the data. Then, and after a failure, all is released.
 *
 * @param claim locks the data, and resolves to the options that they need
 */
export async function startOwner(
  guest: Guest,
  door: Door,
  claim: () => Promise<Config | undefined>,
  config: Config,
  state: ConnectionState,
): Promise<Owner | undefined> {
  const { platform } = guest;
  let owner: Owner | undefined;
  guest.onExit = () => door.close();
  try {
    const needed = await claim();
    if (needed === undefined) return undefined;
    const started = serve(platform, argumentsOf(DEFAULTS, needed, config));
    const server = await guest.unlessEnded(started);
    if (guest.ending !== undefined) throw guest.ending;
    warnOfUnreadFiles(server);
    return owner = new Owner(server, guest, door, state);
  } catch (error) {
    if (guest.ending === undefined) throw error;
    throw guest.log.failure("AIKV_NOT_STARTED", "did not open");
  } finally {
    if (owner === undefined) {
      guest.exit(EXIT_ENVIRONMENT);
      await guest.released;
    }
  }
}
