/** `aikv-cluster replace`: puts new nodes in the place of those of one machine. */

import { addressText } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { type ClusterView, isMeant, settledView } from "./discovery.ts";
import type { WantedShard } from "./goal.ts";
import { promoteChosen } from "./masters.ts";
import type { Options } from "./options.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import { reconcile } from "./reconcile.ts";
import { KEEPING, reach, servingShards } from "./resharding.ts";
import type { Report, Shard } from "./survey.ts";

/** The change to one shard. */
interface Replacement {
  readonly shard: Shard;
  readonly leaving: readonly NodeLine[];
  /** The new nodes, including those that an interrupted run has added. */
  readonly coming: Report[];
}

/** Adds the new nodes, waits until they are in sync, and only then removes the old ones. */
export async function replace(
  parts: AdminParts,
  options: Options,
): Promise<void> {
  const acceptsDataLoss = options.isYes("accept-data-loss");
  const [addresses] = options.addressLists("new", parts.local?.addresses);
  const fresh = await reach(parts, addresses);
  const view = await settledView(parts);
  const isNew = ({ id }: NodeLine) => fresh.some(({ self }) => self.id === id);
  const old = findOld(view, options.text("old"), fresh)
    .filter((line) => !isNew(line));
  const plan = pairUp(view, old, fresh);
  const isOld = ({ id }: NodeLine) => old.some((one) => one.id === id);
  const lost = plan.find(({ shard }) =>
    view.reportsOf(shard.nodes).length === 0
  );
  if (lost !== undefined && !acceptsDataLoss) {
    throw new AdminError(
      `No running node has the keys of ${
        view.nameOf(lost.shard.master)
      }. Start a node of that shard with its data or, if they are lost for good, add --accept-data-loss yes.`,
    );
  }
  const wanted = (keepsOld: boolean) =>
    plan.map((one) => wantedShard(view, one, keepsOld))
      .filter(({ nodes }) => nodes.length > 0);
  parts.local?.checkFirstStays?.(wanted(false).flatMap(({ nodes }) => nodes));
  const goal = { ...KEEPING, acceptsDataLoss, isBalanced: lost !== undefined };
  // A running node may be all that identifies its shard, so it stays listed at first.
  await reconcile(parts, {
    ...goal,
    shards: wanted(true),
    removes: (line) => isOld(line) && line.isFailed,
  });
  await reconcile(parts, { ...goal, shards: wanted(false), removes: isOld });
  // The node that the tool was given may be an old one.
  const after = await settledView({ ...parts, seeds: addresses });
  await promoteChosen(parts, after, ({ nodes }) => nodes.some(isNew));
  parts.screen.line(
    old.length === 0
      ? "Nothing was replaced: the new nodes are in the cluster already, and no old node is."
      : `The new nodes are in sync, and these are removed: ${
        old.map((line) => view.nameOf(line)).join(", ")
      }.`,
  );
}

/** The nodes that `--old` names, or else all failed ones. */
function findOld(
  view: ClusterView,
  list: string | undefined,
  fresh: readonly Report[],
): NodeLine[] {
  if (list === undefined) {
    return view.lines.filter((line) => view.reportOf(line) === undefined);
  }
  const texts = list.split(",");
  // A node loses its address when a new node answers there.
  const isReused = fresh.some(({ address, ip, name }) =>
    [address.host, addressText(address), ip, name]
      .some((one) => texts.includes(one))
  );
  return view.lines.filter((line) =>
    texts.some((text) => isMeant(view, line, text)) ||
    isReused && line.isFailed && line.ip === ""
  );
}

/** Gives each old node a new one, with the same port where there is one. */
function pairUp(
  view: ClusterView,
  old: readonly NodeLine[],
  fresh: readonly Report[],
): Replacement[] {
  const plan = servingShards(view).map((shard) => ({
    shard,
    leaving: shard.nodes.filter((line) => old.includes(line)),
    coming: fresh.filter(({ self }) =>
      shard.nodes.some(({ id }) => id === self.id)
    ),
  }));
  const spare = fresh.filter((node) =>
    !plan.some(({ coming }) => coming.includes(node))
  );
  const vacancies = plan.flatMap(({ leaving, coming }) =>
    leaving.slice(coming.length).map((line) => ({ line, coming }))
  );
  if (vacancies.length !== spare.length) {
    const names = vacancies.map(({ line }) => view.nameOf(line)).join(", ");
    throw new AdminError(
      vacancies.length === 0
        ? "There is no node to replace: --old names none in the cluster, or none has failed."
        : `--new must list one new node for each of these: ${names}.`,
    );
  }
  for (const mustMatch of [true, false]) {
    for (const vacancy of [...vacancies]) {
      const index = spare.findIndex(({ self }) =>
        !mustMatch || self.port === vacancy.line.port
      );
      if (index < 0) continue;
      vacancy.coming.push(...spare.splice(index, 1));
      vacancies.splice(vacancies.indexOf(vacancy), 1);
    }
  }
  return plan;
}

/** A new node inherits the preference of the node that it replaces. */
function wantedShard(
  view: ClusterView,
  { shard, leaving, coming }: Replacement,
  keepsOld: boolean,
): WantedShard {
  const staying = view.reportsOf(
    shard.nodes.filter((line) =>
      (keepsOld || !leaving.includes(line)) &&
      !coming.some(({ self }) => self.id === line.id)
    ),
  );
  const preferred = view.preferredOf(shard);
  const inherits = preferred !== undefined && leaving.includes(preferred);
  const reports = inherits ? [...coming, ...staying] : [...staying, ...coming];
  const nodes = reports.map(({ address }) => address);
  return { nodes, first: inherits ? "preferred" : "any" };
}
