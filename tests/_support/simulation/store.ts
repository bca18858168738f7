/** The store of simulated clusters, on a machine of its own. */

import { MemoryDatabase, MemoryStore } from "../memory_store.ts";
import type { OpenStore } from "../../../src/cluster/metadata_store/open_store.ts";
import { StoreTable } from "../../../src/cluster/metadata_store/table.ts";
import type { Machine, SimulatedNetwork } from "./network.ts";
import type { Actor } from "./time.ts";

export class SimulatedStore {
  readonly machine: Machine;
  readonly database = new MemoryDatabase();
  readonly #network: SimulatedNetwork;
  #lossCount = 0;

  constructor(network: SimulatedNetwork) {
    this.#network = network;
    this.machine = network.add("store");
    this.database.onRestored.add(() => this.#lossCount++);
  }

  /** The store as a process uses it. */
  open(from: Machine, actor: Actor): OpenStore {
    const network = this.#network;
    const { machine } = this;
    const link = {
      carry: (to: "database" | "process") =>
        new Promise<void>((resolve, reject) => {
          if (!actor.isAlive) return;
          if (to === "database") {
            // A request ends with the store that it was sent to.
            const sentTo = this.#lossCount;
            network.send(from, machine, () => {
              if (sentTo === this.#lossCount) resolve();
              else reject(new Error("connection reset"));
            });
          } else {
            network.send(machine, from, () => {
              network.time.schedule(0, actor, resolve);
            });
          }
        }),
    };
    return { store: new MemoryStore(this.database, { link }), name: "memory" };
  }

  /** Everything is gone, and it begins anew. */
  lose(): void {
    this.database.restore(new StoreTable().image());
  }

  /** Takes a snapshot; returns what rolls the store back to it. */
  snapshot(): () => void {
    const image = this.database.table.image();
    return () => this.database.restore(image);
  }
}
