/**
 * `aikv-cluster rotate-secret`. In each of the three phases, every node accepts the
 * secret that any other presents, so the command can stop anywhere and be run again.
 *
 *     phase   cluster-secret   cluster-secret-alternate
 *     1       old              new
 *     2       new              old
 *     3       new
 */

import { type ByteString, fromText } from "../../base/byte_string.ts";
import { GENERATED_SECRET, SECRET_BYTES_MIN } from "../../cluster/options.ts";
import { readSecrets, STORE_PREFIX } from "../common/secret_file.ts";
import { recordOf, type Server, ServerError } from "../common/server.ts";
import { settledView } from "./discovery.ts";
import type { Options } from "./options.ts";
import { AdminError, type AdminParts } from "./parts.ts";

/** A node, and its `cluster-secret` at the start. */
interface Holder {
  readonly server: Server;
  readonly secret: ByteString;
}

const SECRET = "cluster-secret";
const STORE = "cluster-store";
const ALTERNATE = "cluster-secret-alternate";
/** Handshakes that began with the old secret get this long to end. */
const HANDSHAKE_MS = 1000;

/** Changes the secret of all nodes. Rejects with `AdminError` or `UsageError`. */
export async function rotateSecret(
  parts: AdminParts,
  options: Options,
): Promise<void> {
  const { files, screen, sleep } = parts;
  const path = options.required("secret-file");
  const [next] = readSecrets(files, path, SECRET_BYTES_MIN, 1).map(fromText);
  const persists = options.isYes("persist", "yes");
  const nodes = await findHolders(parts);
  const others = new Set(nodes.map(({ secret }) => secret));
  others.delete(next);
  if (others.size > 1) {
    throw new AdminError(
      "The nodes have different secrets, because a rotation was interrupted. Run it again with the same new secret first.",
    );
  }
  const [old = next] = others;
  const alternate = old || GENERATED_SECRET;
  if (persists) await checkPersistence(nodes);
  const phase = async (text: string, valuesOf: (node: Holder) => string[]) => {
    screen.line(text);
    for (const node of nodes) {
      const [secret, second] = valuesOf(node);
      await node.server.call(
        "CONFIG",
        "SET",
        SECRET,
        secret,
        ALTERNATE,
        second,
      );
      if (persists) await node.server.call("CONFIG", "REWRITE");
    }
  };
  try {
    await phase(
      "1/3: Making all nodes accept both secrets.",
      ({ secret }) => [secret, secret === next ? alternate : next],
    );
    await phase("2/3: Switching to the new secret.", () => [next, alternate]);
    await sleep(HANDSHAKE_MS);
    await phase("3/3: Retiring the old secret.", () => [next, ""]);
  } catch (error) {
    if (!(error instanceof ServerError)) throw error;
    throw new AdminError(
      `${error.message}\nThe nodes still accept each other. Run the command again with the same secret.`,
    );
  }
  screen.line(
    persists
      ? "The secret is rotated and saved in the nodes' configuration files. If a command line or a template sets cluster-secret, change it there too."
      : "The secret is rotated, but not saved. Change it where the nodes get it from now: a node that restarts with the old one cannot rejoin.",
  );
}

async function findHolders(parts: AdminParts): Promise<Holder[]> {
  const view = await settledView(parts);
  const holders: Holder[] = [];
  for (const line of view.lines) {
    const name = view.nameOf(line);
    const report = view.reportOf(line);
    if (report === undefined) {
      throw new AdminError(
        `${name} is down and would be locked out. Start it or replace it first.`,
      );
    }
    const server = parts.connections.at(report.address);
    const values = recordOf(
      await server.call("CONFIG", "GET", SECRET, STORE),
    );
    if (values[STORE]?.includes(`/${STORE_PREFIX}?`)) {
      throw new AdminError(
        `aikv-cluster serve runs ${name}, and its certificates depend on the secret too. Run this on one of its machines, with --dir in place of --node.`,
      );
    }
    holders.push({ server, secret: values[SECRET] });
  }
  return holders;
}

async function checkPersistence(nodes: readonly Holder[]): Promise<void> {
  try {
    for (const { server } of nodes) await server.call("CONFIG", "REWRITE");
  } catch (error) {
    if (!(error instanceof ServerError) || error.isAbsence) throw error;
    throw new AdminError(
      `${error.message}\nThe secret is unchanged, because the new one could not be saved. If the nodes get it from a command line, the environment or a read-only file, add --persist no and change it there afterwards.`,
    );
  }
}
