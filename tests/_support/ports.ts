/**
 * Loopback ports for the servers of tests that run in parallel.
 *
 * A port found by listening on port 0 may go to another process before the server
 * binds it, or while the server restarts. So each test file claims a block of ports
 * below the ephemeral range. It holds the claim by listening on the block's first
 * port, which the system releases however the process ends.
 */

const FIRST_PORT = 12_000;
const BLOCK_COUNT = 64;
export const BLOCK_PORTS = 64;

/** The distance from a cluster node's port to its direct port, in `aikv-cluster`. */
export const DIRECT_PORT_OFFSET = 5000;
const BUS_PORT_OFFSET = 10_000;

let claim: Deno.TcpListener | undefined;
/** The position in the block at which the next search starts. */
let cursor = 1;

function tryListen(port: number): Deno.TcpListener | undefined {
  try {
    return Deno.listen({ hostname: "127.0.0.1", port });
  } catch (error) {
    if (error instanceof Deno.errors.AddrInUse) return undefined;
    throw error;
  }
}

function claimBlock(): Deno.TcpListener {
  for (let tried = 0; tried < BLOCK_COUNT; tried++) {
    const block = (Deno.pid + tried) % BLOCK_COUNT;
    const listener = tryListen(FIRST_PORT + block * BLOCK_PORTS);
    if (listener !== undefined) return listener;
  }
  throw new Error(`all ${BLOCK_COUNT} blocks of test ports are in use`);
}

/** Claims the file's block now, so that a test that checks for leaks does not open it. */
export function claimPorts(): Deno.TcpListener {
  return claim ??= claimBlock();
}

function isFree(port: number): boolean {
  return [0, DIRECT_PORT_OFFSET, BUS_PORT_OFFSET].every((offset) => {
    using listener = tryListen(port + offset);
    return listener !== undefined;
  });
}

/** The first of `count` consecutive free ports, whose direct and bus ports are free too. */
export function findFreePorts(count: number): number {
  const { port: base } = claimPorts().addr;
  for (let tried = 0; tried < BLOCK_PORTS; tried++) {
    if (cursor + count > BLOCK_PORTS) cursor = 1;
    const first = base + cursor;
    const ports = Array.from({ length: count }, (_, index) => first + index);
    if (ports.every(isFree)) {
      cursor += count;
      return first;
    }
    cursor++;
  }
  throw new Error(`no ${count} free ports above ${base}`);
}

/** A free port that no other test file is given. */
export function findFreePort(): number {
  return findFreePorts(1);
}
