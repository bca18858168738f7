/** Makes the plan's voters the members of etcd, one change at a time. */

import { AdminError } from "../cluster_admin/parts.ts";
import { EtcdAdmin, type Member } from "./etcd_admin.ts";
import type { MachineFolder } from "./folder.ts";
import type { Access, Lease } from "./parts.ts";
import { type MachineName, without } from "./plan.ts";

/** Resolves when nothing is left to do; rejects with an obstacle, to be called again. */
export async function adjustVoters(
  access: Access,
  folder: MachineFolder,
  lease: Lease,
): Promise<void> {
  using admin = new EtcdAdmin(access, folder);
  for (;;) {
    const { voters } = lease.plan;
    const members = await admin.members();
    const surplus = members.filter(({ machine }) => !voters.includes(machine));
    const down = await admin.silent(surplus.map(({ machine }) => machine));
    // etcd adds no member while one is down. One that runs stays until its heir votes.
    const dead = surplus
      .find(({ machine, isLearner }) => isLearner || down.includes(machine));
    const learner = members.find(({ isLearner }) => isLearner);
    const [missing] = without(voters, members.map(({ machine }) => machine));
    lease.check();
    if (dead !== undefined) await remove(admin, lease, dead);
    else if (learner !== undefined) await promote(admin, lease, learner);
    else if (missing !== undefined) await add(admin, missing);
    else if (surplus.length > 0) await remove(admin, lease, surplus[0]);
    else return;
  }
}

async function remove(
  admin: EtcdAdmin,
  lease: Lease,
  member: Member,
): Promise<void> {
  await admin.remove(member);
  lease.say(`Removed the former member of ${member.machine} from etcd.`);
}

async function promote(
  admin: EtcdAdmin,
  lease: Lease,
  member: Member,
): Promise<void> {
  const { machine, hasStarted } = member;
  if (!hasStarted) throw new AdminError(`etcd has not started on ${machine}`);
  await admin.promote(member);
  lease.say(`${machine} votes in etcd.`);
}

function add(admin: EtcdAdmin, machine: MachineName): Promise<void> {
  return admin.addLearner(machine).catch((error: Error) => {
    if (!error.message.includes("unhealthy cluster")) throw error;
    throw new AdminError(
      `etcd takes ${machine} only when all its members have been connected for 5 s`,
    );
  });
}
