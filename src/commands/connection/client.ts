/** The container of the CLIENT subcommands. */

import { helpSpec } from "../../framework/help.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import { clientCapa, clientImportSource } from "./client_capa.ts";
import { clientKill, clientUnblock } from "./client_kill.ts";
import { clientId, clientInfo, clientList } from "./client_list.ts";
import { clientNoEvict, clientNoTouch, clientReply } from "./client_mode.ts";
import { clientGetname, clientSetinfo, clientSetname } from "./client_name.ts";
import { clientPause, clientUnpause } from "./client_pause.ts";
import {
  clientCaching,
  clientGetredir,
  clientTracking,
  clientTrackinginfo,
} from "./client_tracking.ts";

/** `CLIENT` */
export const client: CommandSpec = {
  name: "client",
  summary: "Inspects and controls connections.",
  since: "2.4.0",
  group: "connection",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: ["sentinel"],
  traits: { scope: "node", keepsCaching: true },
  subcommands: [
    clientCaching,
    clientCapa,
    clientGetname,
    clientGetredir,
    helpSpec("5.0.0", "connection", {
      flags: ["loading", "stale", "sentinel"],
      acl: ["connection"],
    }),
    clientId,
    clientImportSource,
    clientInfo,
    clientKill,
    clientList,
    clientNoEvict,
    clientNoTouch,
    clientPause,
    clientReply,
    clientSetinfo,
    clientSetname,
    clientTracking,
    clientTrackinginfo,
    clientUnblock,
    clientUnpause,
  ],
};
