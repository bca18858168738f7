/** MIGRATE, which hands keys over to another server. */

import type { Check } from "../server/execution/admission_rule.ts";
import type { Subsystem } from "../server/server.ts";
import { migrate } from "./commands/migrate.ts";
import { Migrations } from "./node/migrations.ts";

export const MIGRATE: Subsystem = {
  commands: [migrate],
  attach(server): void {
    const { inTransit } = server.provide(new Migrations(server));
    const awaitsKeys: Check = (client, entry) =>
      inTransit.holdsUp(client, entry) ? inTransit.waiting : undefined;
    server.admission.add({
      name: "keys in transit",
      phase: "transfers",
      isInForce: () => !inTransit.isEmpty,
      load: awaitsKeys,
      holdsWoken: awaitsKeys,
    });
  },
  cron: (server) => server.get(Migrations).targets.cron(),
  delaysShutdown(server, retry): boolean {
    const { inTransit } = server.get(Migrations);
    // Keys that have arrived, but are not deleted yet, would be in both places.
    if (!inTransit.isEmpty) inTransit.whenEmpty = retry;
    return !inTransit.isEmpty;
  },
};
