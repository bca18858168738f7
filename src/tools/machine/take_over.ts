/** `aikv-cluster take-over`: has the last machine of a cluster go on alone. */

import { EtcdError } from "../../cluster/metadata_store/etcd/error.ts";
import { AdminError } from "../cluster_admin/parts.ts";
import { isReport, type Report, shardsOf } from "../cluster_admin/survey.ts";
import { pemReader } from "../common/connecting.ts";
import { listText } from "./addresses.ts";
import { EtcdAdmin } from "./etcd_admin.ts";
import { CANCELED } from "./etcd_member.ts";
import { type MachineFacts, MachineFolder, othersOf } from "./folder.ts";
import type { TakeOverOptions } from "./options.ts";
import { type CommandParts, connectionsOf } from "./parts.ts";
import { askOwn, findRival, isServing, problemOf } from "./shard_member.ts";

const POLL_MS = 100;

/** Says what may be lost, and asks the machine's supervisor to do it. */
export async function takeOver(
  parts: CommandParts,
  { directory, acceptsDataLoss }: TakeOverOptions,
): Promise<void> {
  const { files, print, sleep } = parts;
  const folder = new MachineFolder(files, directory);
  const { facts, cluster } = folder;
  if (!facts.hasEtcd) {
    throw new AdminError(
      "This cluster has an external etcd. Give that a majority again, and send CLUSTER FAILOVER TAKEOVER to the node.",
    );
  }
  if (!cluster.isLocked()) {
    throw new AdminError(`Start aikv-cluster serve in ${folder.path} first.`);
  }
  folder.requireOwn();
  const newLines = cluster.followLog();
  if (facts.takeOver === undefined) {
    const own = await checkLast(parts, folder, facts);
    print(lossText(own, listText(othersOf(facts))));
    if (!acceptsDataLoss) {
      throw new AdminError(
        "Nothing was changed. To go on, add --accept-data-loss yes.",
      );
    }
    const { nodes } = shardsOf(own.lines)
      .find(({ nodes }) => nodes.includes(own.self))!;
    const lostNodes = nodes.filter(({ isAsked }) => !isAsked).map(({ id }) =>
      id
    );
    folder.change({ takeOver: "etcd", lostNodes });
  }
  for (let isDone = false; !isDone;) {
    await sleep(POLL_MS);
    isDone = folder.facts.takeOver === undefined;
    for (const line of newLines()) {
      if (line === CANCELED) throw new AdminError(line);
      print(line);
    }
    if (!cluster.isLocked()) {
      throw new AdminError(
        "The machine has stopped. It continues at its next start.",
      );
    }
  }
  print(
    "This machine serves alone. Add others with aikv-cluster serve and empty directories.",
  );
}

/** Resolves to the report of the machine's node; rejects with {@linkcode AdminError} unless it is the last. */
async function checkLast(
  parts: CommandParts,
  folder: MachineFolder,
  facts: MachineFacts,
): Promise<Report> {
  const connections = connectionsOf(parts, folder.cluster.nodes[0]);
  const { cacert, cert, key } = folder.tlsPaths;
  const read = (path: string): string => pemReader(parts.files, path)();
  const http = parts.openHttpClient({
    authorities: [read(cacert)],
    own: { certificate: read(cert), key: read(key) },
  });
  const [own, rival, hasMajority] = await Promise.all([
    askOwn({ connections }, facts),
    findRival({ connections }, facts),
    new EtcdAdmin(http, facts.machines).members().then(() => true, (error) => {
      if (error instanceof EtcdError) return false;
      throw error;
    }),
  ]);
  if (hasMajority) {
    throw new AdminError(
      "Most machines still answer, so nothing has to be taken over. aikv-cluster status says what is wrong, if anything.",
    );
  }
  if (!isServing(own)) {
    throw new AdminError("This machine has no copy of the cluster's data.");
  }
  if (rival === undefined) return own;
  if (!isReport(rival)) {
    throw new AdminError(
      `${
        problemOf(rival)
      }. That node is running, so this machine is not the last.`,
    );
  }
  throw new AdminError(
    `${rival.name} still runs, with ${rival.info.keys} keys; this machine has ${own.info.keys}. Stop one of the two, and run this on the other.`,
  );
}

function lossText({ info }: Report, others: string): string {
  const seconds = info.number("master_link_down_since_seconds");
  const contact = info.get("role") === "master"
    ? "It was the master when it lost the others."
    : seconds > 0
    ? `It last had a master ${seconds} s ago.`
    : "It has had no master since it started.";
  return `This machine has ${info.keys} keys. ${contact}
Going on alone loses every write that was acknowledged without it: none if it was in sync when the others failed, but all later ones if it was down or cut off first.
Make sure that these are not running, and never start them with their old directories: ${others}.`;
}
