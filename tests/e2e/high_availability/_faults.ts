/** What goes wrong on a machine while the operator acts. Each fault has ended when it resolves. */

import { sleep } from "../../../src/base/sleep.ts";

const OUTAGES_MS = [300, 3000, 8000, 15_000];

function kill(id) {
  try {
    if (id !== undefined) Deno.kill(id, "SIGKILL");
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}

/** These leave the nodes and etcd alone, so they may strike while another machine is lost. */
export const MILD_FAULTS = ["supervisor", "command"];

/** Returns the faults by name. Each takes the machine that it strikes. */
export function faultsOf(cluster, random) {
  const outage = () => sleep(random.integer(0, random.pick(OUTAGES_MS)));
  const killOne = (pattern) => (machine) =>
    kill(random.shuffle(machine.processesLike(pattern))[0]);
  return {
    async supervisor(machine) {
      const { code, pid, ended } = machine.supervisor;
      if (code !== undefined) return;
      kill(pid);
      await ended;
      await outage();
      machine.serve();
    },
    node: killOne(/redis\.conf/),
    etcd: killOne(/^[^\0]*\betcd\0/),
    command() {
      const program = cluster.running?.program;
      if (program?.code === undefined) kill(program?.pid);
    },
    async partition(machine) {
      cluster.site.network.cut(machine.index);
      await outage();
      machine.reconnect();
    },
    async power(machine) {
      await machine.lose();
      await outage();
      machine.reconnect();
      machine.serve();
    },
  };
}
