/** Modules of the old server whose data the new one may be unable to load. */

import type { TypeTraits } from "../../keyspace/mod.ts";
import type { Info } from "../common/server.ts";
import { type Found, risk } from "./finding.ts";

/** The names of a server's modules. Valkey's scripting engine has no data, and is left out. */
export function modulesOf(info: Info): string[] {
  return info.lines(/^module:name=([^,\r]+)/gm).map(([, name]) => name)
    .filter((name) => name !== "lua");
}

/**
 * Warns of the modules of a Redis or Valkey that the new server lacks, wholly or in part.
 *
 * @param types the data types of AiKv
 */
export function checkModules(
  from: Info,
  to: Info,
  types: readonly TypeTraits[],
): Found {
  const missing = modulesOf(from).flatMap((name) => {
    if (to.isAikv) return lackedByAikv(name, from, types) ?? [];
    return modulesOf(to).includes(name) ? [] : name;
  });
  return missing.length === 0 ? [] : risk(
    "modules",
    `The old server has modules that the new one lacks: ${
      missing.join(", ")
    }. Replication will fail if any keys use their data types.`,
  );
}

/** The module's name, with the missing types if only some are; undefined if none is missing. */
function lackedByAikv(
  name: string,
  from: Info,
  types: readonly TypeTraits[],
): string | undefined {
  const builtIn = types.filter(({ module }) =>
    module?.name === name || module?.valkeyName === name
  );
  const module = builtIn[0]?.module;
  if (module === undefined) return name;
  // Valkey may have a module of the same name that saves values in another format.
  if (from.isValkey && module.valkeyName === undefined) return name;
  const lacked = module.typeNames.filter((typeName) =>
    !builtIn.some((type) => type.name === typeName)
  );
  if (lacked.length === 0) return undefined;
  return lacked.length === module.typeNames.length
    ? name
    : `${name} (the types ${lacked.join(", ")})`;
}
