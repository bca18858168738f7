/** The commands that edit a cluster's plan, and follow the supervisors as they carry it out. */

import { UsageError } from "../../base/tool_options.ts";
import { StoreError } from "../../cluster/metadata_store/store.ts";
import { discoverCluster } from "../cluster_admin/discovery.ts";
import type { Options } from "../cluster_admin/options.ts";
import { AdminError, type AdminParts } from "../cluster_admin/parts.ts";
import { servingShards } from "../cluster_admin/resharding.ts";
import { lackOfRoomIn } from "../cluster_admin/room.ts";
import { ask, isMovingData } from "../cluster_admin/survey.ts";
import { readSecrets } from "../common/secret_file.ts";
import { addressOfMachine, parseMachines } from "./addresses.ts";
import { SECRET_LENGTH_MIN } from "./credentials.ts";
import type { MachineFolder } from "./folder.ts";
import { LocalCluster } from "./local_cluster.ts";
import { count } from "./options.ts";
import { type Access, waitingLine } from "./parts.ts";
import {
  isSettled,
  type Plan,
  progressSince,
  replicasWarnings,
  type Rollout,
  rolloutName,
  withMachines,
  withRequest,
} from "./plan.ts";
import { PlanStore } from "./plan_store.ts";
import { fingerprintOf, heldSecrets, seal } from "./secrets.ts";
import { checkRoom } from "./setup.ts";
import { requestTakeOver } from "./take_over.ts";

const POLL_MS = 200;
/** So often in the time of `--wait`, the nodes are asked whether they move data. */
const LOOKS = 8;

/** Dependencies of {@linkcode followPlan}. */
interface FollowParts extends Access {
  say(line: string): void;
  /** How long to wait for progress; by default for ever. Moving data counts as progress. */
  readonly waitMs?: number;
}

/** What a command works with. */
interface Context {
  readonly parts: AdminParts;
  readonly local: LocalCluster;
  readonly plans: PlanStore;
  readonly options: Options;
}

/** Asks for something, and resolves to the plan that has it and the line to end with. */
type Command = (context: Context) => Promise<readonly [Plan, string]>;

async function areMovingData(
  access: Access,
  folder: MachineFolder,
  { nodes }: Plan,
): Promise<boolean> {
  using local = new LocalCluster(access, folder);
  const answers = await Promise.all(
    nodes.map((node) => ask(local.connections, local.addressOf(node))),
  );
  return answers.some(isMovingData);
}

/** Prints the progress since a version until nothing is under way. */
export async function followPlan(
  parts: FollowParts,
  folder: MachineFolder,
  plans: PlanStore,
  asked: Plan,
): Promise<void> {
  const { clock, sleep, say, waitMs = Infinity } = parts;
  let progressMs = clock.monotonicMs();
  let lookedMs = progressMs;
  for (let seen = asked; !isSettled(seen); await sleep(POLL_MS)) {
    let reason = seen.progress.lines.at(-1) ?? "";
    // The copy of a machine that was removed is the last that it can read.
    const hasLeft = folder.numbers.length === 0;
    if (!hasLeft) folder.requireRunning();
    const plan = hasLeft
      ? folder.facts.plan
      : await plans.read().catch((error) => {
        if (!(error instanceof StoreError)) throw error;
        reason = `Waiting: ${error.message}.`;
      }) ?? seen;
    const lines = progressSince(seen, plan);
    lines.forEach((line) => say(line));
    if (hasLeft) return;
    seen = plan;
    if (lines.some((line) => !line.startsWith("Waiting"))) {
      progressMs = lookedMs = clock.monotonicMs();
    } else if (clock.monotonicMs() - lookedMs > waitMs / LOOKS) {
      const isMoving = await areMovingData(parts, folder, plan);
      lookedMs = clock.monotonicMs();
      if (isMoving) progressMs = lookedMs;
    }
    if (clock.monotonicMs() - progressMs <= waitMs) continue;
    const rollout = plan.rollout
      ? `, also with the ${rolloutName(plan.rollout)}`
      : "";
    throw new AdminError(
      `No progress for ${
        waitMs / 1000
      } s. The supervisors keep trying${rollout}; aikv-cluster status shows what is down. ${reason}`,
    );
  }
}

/** Refuses at once a shrink that the supervisors could only wait with. */
async function requireRoom(parts: AdminParts, shards: number): Promise<void> {
  const view = await discoverCluster(parts).catch((error) =>
    void waitingLine(error)
  );
  const serving = view?.servingShards ?? [];
  const masters = view?.reportsOf(serving.map(({ master }) => master)) ?? [];
  if (masters.length < serving.length || masters.some(isMovingData)) return;
  const lack = lackOfRoomIn(masters, shards);
  if (lack !== undefined) throw new AdminError(`${lack}.`);
}

const resize: Command = async ({ parts, local, plans, options }) => {
  const given = options.command === "add-shard"
    ? undefined
    : count("--shards", options.text("shards"), 1);
  const replicas = count("--replicas", options.text("replicas"), 0);
  const acceptsDataLoss = options.isYes("accept-data-loss");
  const isAdding = options.command === "add-shard";
  if ((given ?? replicas) === undefined && !acceptsDataLoss && !isAdding) {
    throw new UsageError("resize requires --shards or --replicas");
  }
  if (given !== undefined) await requireRoom(parts, given);
  const present = given ?? servingShards(await discoverCluster(parts)).length;
  const plan = await plans.request((old) => {
    const shards = given ?? (old.change?.shards ?? present) + Number(isAdding);
    const plan = { ...old, replicas: replicas ?? old.replicas };
    const { facts } = local.folder;
    checkRoom(local.nodes[0].settings, { ...facts, plan }, shards);
    const isAsked = old.change?.shards === shards && !acceptsDataLoss &&
      plan.replicas === old.replicas;
    return isAsked ? old : withRequest(plan, {
      ...(given !== undefined || isAdding) && { shards },
      ...replicas !== undefined && { dropsReplicas: true },
      ...acceptsDataLoss && { acceptsDataLoss },
      nodes: undefined,
    });
  });
  if (replicas !== undefined) {
    for (const line of replicasWarnings(plan)) parts.screen.line(line);
  }
  return [plan, "The cluster is resized, and all replicas are in sync."];
};

const removeMachine: Command = async ({ local, plans, options }) => {
  if (local.isOnOneMachine) {
    throw new AdminError("A cluster of aikv-cluster start has one machine.");
  }
  const { port } = addressOfMachine(local.folder.facts.own);
  const going = parseMachines("--machine", options.required("machine"), port);
  const acceptsDataLoss = options.isYes("accept-data-loss");
  const plan = await plans.request((old) => {
    const { machines, leaving } = old;
    const unknown = going
      .find((one) => !machines.includes(one) && !leaving.includes(one));
    if (unknown !== undefined) {
      throw new AdminError(
        `${unknown} is not in the cluster, whose machines are ${
          machines.join(", ")
        }.`,
      );
    }
    if (machines.every((one) => going.includes(one))) {
      throw new AdminError("The last machine cannot be removed.");
    }
    const request = acceptsDataLoss ? { acceptsDataLoss } : {};
    return withRequest(withMachines(old, [], going), request);
  });
  return [plan, `Removed from the cluster: ${going.join(", ")}.`];
};

/** One that is under way already is followed, so that an interrupted command can be run again. */
function roll(plans: PlanStore, secret: Rollout["secret"]): Promise<Plan> {
  return plans.request((plan) => {
    const { rollout } = plan;
    if (rollout === undefined) {
      return {
        ...plan,
        rollout: { round: 1, done: [], restarted: [], secret },
      };
    }
    if (rollout.secret?.fingerprint === secret?.fingerprint) return plan;
    throw new AdminError(
      `A ${
        rolloutName(rollout)
      } is under way, and must end first. aikv-cluster status shows what it waits for.`,
    );
  });
}

const restart: Command = async ({ plans }) => [
  await roll(plans, undefined),
  "All nodes have been restarted, and are in sync.",
];

const rotateSecret: Command = async ({ parts, local, plans, options }) => {
  if (options.text("persist") !== undefined) {
    throw new UsageError("The machines of serve always save their secret");
  }
  const path = options.required("secret-file");
  const [next] = readSecrets(parts.files, path, SECRET_LENGTH_MIN, 1);
  const [present] = heldSecrets(local.folder);
  const sealed = seal(present, next);
  return [
    await roll(plans, { sealed, fingerprint: fingerprintOf(next) }),
    "The secret is changed, and saved in each machine's directory. Put it into their --secret-file too: a new machine, or one that has lost its disk, needs it.",
  ];
};

const takeOver: Command = async ({ parts, local, plans, options }) => {
  const acceptsDataLoss = options.isYes("accept-data-loss");
  await requestTakeOver(parts, local, plans, acceptsDataLoss);
  return [
    local.folder.facts.plan,
    "The machines that are left serve again. Add others with aikv-cluster serve and empty directories.",
  ];
};

const COMMANDS: Readonly<Record<string, Command>> = {
  "resize": resize,
  "add-shard": resize,
  "remove-machine": removeMachine,
  "restart": restart,
  "rotate-secret": rotateSecret,
  "take-over": takeOver,
};

/**
 * Runs a command if it is the supervisors' to carry out, and resolves to whether it is. Any
 * other change waits here until they are idle.
 */
export async function runSupervised(
  access: Access,
  parts: AdminParts,
  local: LocalCluster,
  options: Options,
): Promise<boolean> {
  const { command, waitMs } = options;
  const { folder, isOnOneMachine } = local;
  const isByName = command === "add-shard"
    ? options.text("shard") !== undefined
    : ["apply", "remove-shard", "replace"].includes(command);
  if (isByName && !isOnOneMachine) {
    throw new AdminError(
      "aikv-cluster serve places its nodes itself. Use resize or remove-machine, or start serve on a new machine.",
    );
  }
  const isOwn = !isByName && Object.hasOwn(COMMANDS, command) &&
    !(command === "rotate-secret" && isOnOneMachine);
  // A lost node may be just what a change waits for.
  if (!isOwn && (command === "replace" || !folder.isLocked())) return false;
  folder.requireRunning();
  if (isOnOneMachine && (isOwn || isByName)) folder.requireOwn();
  if (!folder.facts.hasJoined) {
    throw new AdminError("This machine has not joined a cluster yet.");
  }
  await using plans = new PlanStore(access, folder);
  const [plan, outcome] = isOwn
    ? await COMMANDS[command]({ parts, local, plans, options })
    : [folder.facts.plan];
  const say = (line: string): void => parts.screen.line(line);
  await followPlan({ ...access, say, waitMs }, folder, plans, plan);
  if (outcome !== undefined) say(outcome);
  return isOwn;
}
