/** A simulated master and its replica, with persistence. */

import type { SimulatedServer, World } from "../../_support/simulation/mod.ts";

export const ENGINES = {
  memory: "appendonly yes\nappendfsync always\n",
  lsm: "storage-engine lsm\nappendfsync always\n",
};

export async function startPair(
  world: World,
  settings: string,
  ofMaster = settings,
) {
  const common = 'save ""\nrepl-diskless-sync-delay 0\n';
  const master = await world.start("master", common + ofMaster);
  const replica = await world.start(
    "replica",
    `${common}${settings}\nreplicaof ${master.host} ${master.port}`,
  );
  await inSync(world, master, replica);
  return { master, replica };
}

export async function inSync(
  world: World,
  master: SimulatedServer,
  replica: SimulatedServer,
) {
  const position = async (server: SimulatedServer) =>
    `${await server.info("master_replid", "replication")} ${await server.info(
      "master_repl_offset",
      "replication",
    )}`;
  await world.until(
    "the replica is in sync",
    async () =>
      await replica.info("master_link_status", "replication") === "up" &&
      await replica.info("aikv_disk_state", "persistence") === "current" &&
      await position(master) === await position(replica),
  );
}

/** Writes keys one by one, with values that do not compress. */
export async function fill(
  world: World,
  server: SimulatedServer,
  prefix: string,
  count = 50,
) {
  for (let index = 0; index < count; index++) {
    await server.call(
      "SET",
      `${prefix}${index}`,
      new Uint8Array(world.random.bytes(200)).toBase64(),
    );
  }
}

export async function rewrite(world: World, server: SimulatedServer) {
  await server.call("BGREWRITEAOF");
  await world.until(
    "the rewrite has ended",
    async () =>
      await server.info("aof_rewrite_in_progress", "persistence") === "0",
  );
  await world.run(200);
}
