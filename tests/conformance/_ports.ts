import { BLOCK_PORTS, claimPorts } from "../_support/ports.ts";

/** Ports that the servers of a run may have. */
export interface PortRange {
  readonly basePort: number;
  readonly portCount: number;
}

/** The suite's own listener takes one of so many ports below the range. */
const LISTENER_PORTS = 32;

/** A range that no other run or test file has, for the life of this process. */
export function claimRange(): PortRange {
  const offset = 1 + LISTENER_PORTS;
  return {
    basePort: claimPorts().addr.port + offset,
    portCount: BLOCK_PORTS - offset,
  };
}
