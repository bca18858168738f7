/** DEBUG and MODULE, which the configuration must enable. */

import type { Client } from "../../commands/client.ts";
import type { CommandEntry } from "../../commands/entries.ts";
import type { Config } from "../../config/mod.ts";

/** The error text if the client may not run the command. */
export function disabled(
  config: Config,
  client: Client,
  { fullName }: CommandEntry,
): string | undefined {
  const [name, option] = fullName === "debug"
    ? ["DEBUG", "enable-debug-command"] as const
    : ["MODULE", "enable-module-command"] as const;
  return config.allows(option, client.port.isLoopback)
    ? undefined
    : `ERR ${name} command not allowed. If the ${option} option is set to "local", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.`;
}
