/** The container of the CLIENT subcommands. */

import type { Call } from "../../framework/call.ts";
import { replyHelp } from "../../framework/help.ts";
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

const clientHelp: CommandSpec = {
  name: "help",
  summary: "Lists the subcommands.",
  since: "5.0.0",
  group: "connection",
  complexity: "O(1)",
  arity: 2,
  flags: ["loading", "stale", "sentinel"],
  acl: ["connection"],
  handler: clientHelpHandler,
};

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
    clientHelp,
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

const HELP = [
  "CACHING (YES|NO)",
  "    Enable/disable tracking of the keys for next command in OPTIN/OPTOUT modes.",
  "CAPA <option> [<option> [...]]",
  "    Declare the client's capabilities. Options are:",
  "    * REDIRECT",
  "      The client follows a replica's -REDIRECT to the master.",
  "GETREDIR",
  "    Return the client ID we are redirecting to when tracking is enabled.",
  "GETNAME",
  "    Return the name of the current connection.",
  "ID",
  "    Return the ID of the current connection.",
  "IMPORT-SOURCE (ON|OFF)",
  "    Accepted for compatibility: AiKv has no import mode.",
  "INFO",
  "    Return information about the current client connection.",
  "KILL <ip:port>",
  "    Kill connection made from <ip:port>.",
  "KILL <option> <value> [<option> <value> [...]]",
  "    Kill connections. Options are:",
  "    * ADDR (<ip:port>|<unixsocket>:0)",
  "      Kill connections made from the specified address",
  "    * LADDR (<ip:port>|<unixsocket>:0)",
  "      Kill connections made to specified local address",
  "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
  "      Kill connections by type.",
  "    * USER <username>",
  "      Kill connections authenticated by <username>.",
  "    * SKIPME (YES|NO)",
  "      Skip killing current connection (default: yes).",
  "    * ID <client-id> [<client-id> [...]]",
  "      Kill the connections with these IDs.",
  "    * MAXAGE <seconds>",
  "      Kill connections that are at least this old.",
  "    * IDLE <seconds>",
  "      Kill connections that have been idle for at least <seconds>.",
  "    * NAME|LIB-NAME|LIB-VER|IP|FLAGS|CAPA|DB <value>",
  "      Kill connections that have this value in CLIENT LIST.",
  "    * NOT-<option> <value>",
  "      Exclude matching connections. Not available for SKIPME, MAXAGE or IDLE.",
  "LIST [options ...]",
  "    Return information about client connections. Options:",
  "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
  "      Return clients of specified type.",
  "    * ID <client-id> [<client-id> [...]]",
  "      Return the clients with these IDs.",
  "    * Any other option of KILL. SKIPME defaults to NO.",
  "UNPAUSE",
  "    Stop the current client pause, resuming traffic.",
  "PAUSE <timeout> [WRITE|ALL]",
  "    Suspend all, or just write, clients for <timeout> milliseconds.",
  "REPLY (ON|OFF|SKIP)",
  "    Control the replies sent to the current connection.",
  "SETNAME <name>",
  "    Assign the name <name> to the current connection.",
  "SETINFO (LIB-NAME|LIB-VER) <value>",
  "    Set the name or version of the client library.",
  "UNBLOCK <clientid> [TIMEOUT|ERROR]",
  "    Unblock the specified blocked client.",
  "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
  "         [OPTIN] [OPTOUT] [NOLOOP]",
  "    Control server assisted client side caching.",
  "TRACKINGINFO",
  "    Report tracking status for the current connection.",
  "NO-EVICT (ON|OFF)",
  "    Protect current client connection from eviction.",
  "NO-TOUCH (ON|OFF)",
  "    Do not update the LRU/LFU data of keys that this connection accesses.",
];

function clientHelpHandler(call: Call): void {
  replyHelp(call, HELP);
}
