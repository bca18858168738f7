/** Optimistic locking of keys for a transaction. */

import type { Call } from "../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyRange,
  MULTIPLE,
} from "../../framework/spec.ts";

/** `WATCH` */
export const watch: CommandSpec = {
  name: "watch",
  summary: "Makes the next EXEC fail if any of these keys changes first.",
  since: "2.2.0",
  group: "transactions",
  complexity: "O(N) for N keys",
  arity: -2,
  flags: ["noscript", "loading", "stale", "fast", "allow_busy"],
  acl: ["transaction"],
  keys: [keyRange(1, -1, 1, "RO")],
  arguments: [key("key", MULTIPLE)],
  traits: {
    holdsOneKey: true,
    isNeverQueued: true,
    watch: "begins",
    keeps: { what: "names", from: 1 },
  },
  handler: watchHandler,
};

/** `UNWATCH` */
export const unwatch: CommandSpec = {
  name: "unwatch",
  summary: "Cancels every WATCH of this connection.",
  since: "2.2.0",
  group: "transactions",
  complexity: "O(1)",
  arity: 1,
  flags: ["noscript", "loading", "stale", "fast", "allow_busy"],
  acl: ["transaction"],
  traits: { scope: "node", watch: "ends" },
  handler: unwatchHandler,
};

function watchHandler(call: Call): void {
  const { client, services } = call;
  if (client.inMulti) {
    call.reply.error("ERR WATCH inside MULTI is not allowed");
    return;
  }
  // A client whose next EXEC fails anyway need not watch more.
  if (!client.isDirtyCas) {
    for (let i = 1; i < call.argc; i++) {
      services.watches.watch(
        client,
        call.db,
        call.argPtr(i),
        call.argLength(i),
      );
    }
  }
  call.reply.ok();
}

function unwatchHandler(call: Call): void {
  const { client, services } = call;
  services.watches.unwatchAll(client);
  client.forwarded?.endTransaction();
  client.isDirtyCas = false;
  call.reply.ok();
}
