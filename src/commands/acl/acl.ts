/** The container of the ACL subcommands. */

import { helpSpec } from "../../framework/help.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { aclLoad, aclSave } from "./file.ts";
import { aclLog } from "./log.ts";
import { aclCat, aclDryrun, aclGenpass } from "./tools.ts";
import {
  aclDeluser,
  aclGetuser,
  aclList,
  aclSetuser,
  aclUsers,
  aclWhoami,
} from "./users.ts";

/** `ACL` */
export const acl: CommandSpec = {
  name: "acl",
  summary: "Manages users and their permissions.",
  since: "6.0.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: ["sentinel"],
  traits: { scope: "node" },
  subcommands: [
    aclCat,
    aclDeluser,
    aclDryrun,
    aclGenpass,
    aclGetuser,
    helpSpec("6.0.0", "server", { flags: ["loading", "stale", "sentinel"] }),
    aclList,
    aclLoad,
    aclLog,
    aclSave,
    aclSetuser,
    aclUsers,
    aclWhoami,
  ],
};
