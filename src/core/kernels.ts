/** Numbers of the fast lane's kernels, by the names of the commands that they run. */

import * as constants from "../../wasm/constants.ts";
import type { Exports } from "../../wasm/exports.d.ts";

const PREFIX = "KERNEL_";

/** The kernels of `asm/commands/kernels.ts`: `KERNEL_HGET` runs `hget`. */
export const KERNELS: ReadonlyMap<string, number> = new Map(
  Object.entries(constants)
    .filter(([name, value]) =>
      name.startsWith(PREFIX) && value !== constants.KERNEL_NONE &&
      value !== constants.KERNEL_COUNT
    )
    .map(([name, value]) => [
      name.slice(PREFIX.length).toLowerCase(),
      value as number,
    ]),
);

/** All kernels of a core, numbered from 1 without gaps: `KERNELS`, then those that types have added. */
export function kernelsOf(
  x: Exports,
  memory: ArrayBuffer,
): ReadonlyMap<string, number> {
  const kernels = new Map(KERNELS);
  for (let index = 0; index < x.typeKernelCount(); index++) {
    const kernel = constants.KERNEL_COUNT + index;
    const name = String.fromCharCode(
      ...new Uint16Array(
        memory,
        x.typeKernelName(kernel),
        x.typeKernelNameLength(kernel),
      ),
    );
    if (kernels.has(name)) throw new Error(`'${name}' has two kernels`);
    kernels.set(name, kernel);
  }
  return kernels;
}
