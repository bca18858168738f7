/** The options and the state of the data types. Their commands come with the registry. */

import type { Subsystem } from "../server/server.ts";
import { DATA_TYPES } from "./registry.ts";
import { LabelIndexes } from "./time_series/multi/node/label_indexes.ts";

export const TYPES: Subsystem = {
  commands: [],
  options: [{
    title: "Data types",
    options: DATA_TYPES.flatMap(({ options }) => options),
  }],
  attach(server): void {
    const { config, core } = server;
    for (const type of DATA_TYPES) type.followOptions?.(config, core.x);
    server.provide(new LabelIndexes(server));
  },
};
