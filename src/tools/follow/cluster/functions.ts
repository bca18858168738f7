/** Libraries of functions, which every master of a cluster has. */

import type { ByteString } from "../../../base/byte_string.ts";
import { recordsOf, type Server } from "../../common/server.ts";

/** The code of the libraries by their names. */
export type Libraries = ReadonlyMap<ByteString, ByteString>;

/** The libraries that a server has. */
export async function librariesOf(server: Server): Promise<Libraries> {
  const reply = await server.call("FUNCTION", "LIST", "WITHCODE");
  return new Map(
    recordsOf(reply).map((one) => [one.library_name, one.library_code]),
  );
}

/** Gives a server these libraries and no others. */
export async function copyLibraries(
  libraries: Libraries,
  server: Server,
): Promise<void> {
  const present = await librariesOf(server);
  for (const name of present.keys()) {
    if (!libraries.has(name)) await server.call("FUNCTION", "DELETE", name);
  }
  for (const [name, code] of libraries) {
    if (present.get(name) === code) continue;
    await server.call("FUNCTION", "LOAD", "REPLACE", code);
  }
}
