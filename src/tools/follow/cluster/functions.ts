/** Libraries of functions, which every master of a cluster has. */

import type { RespReply } from "../../../base/resp/client.ts";
import { type Server, textOf } from "../server.ts";

/** Source texts by the names of the libraries. */
export type Libraries = ReadonlyMap<string, string>;

/** The libraries that a server has. */
export async function librariesOf(server: Server): Promise<Libraries> {
  const reply = await server.call("FUNCTION", "LIST", "WITHCODE");
  return new Map(
    (reply as readonly (readonly RespReply[])[]).map((fields) => {
      const valueOf = (name: string) =>
        textOf(fields[fields.findIndex((field) => textOf(field) === name) + 1]);
      return [valueOf("library_name"), valueOf("library_code")];
    }),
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
