/**
 * The supervisor of `aikv-cluster start` and `serve`, and the commands that work on its directory.
 *
 * @module
 */

export { runSupervised } from "./commands.ts";
export { MachineFolder } from "./folder.ts";
export { LocalCluster } from "./local_cluster.ts";
export { runMachine } from "./main.ts";
export { DIRECTORY } from "./options.ts";
export { machineStatus } from "./status.ts";
