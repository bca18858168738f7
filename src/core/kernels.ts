/** Numbers of the fast lane's kernels, by the names of the commands that they run. */

import type { Exports } from "../../wasm/exports.d.ts";

/** All kernels of a core (asm/commands/kernels.ts), numbered from 1 without gaps. */
export function kernelsOf(
  x: Exports,
  memory: ArrayBuffer,
): ReadonlyMap<string, number> {
  const kernels = new Map<string, number>();
  for (let kernel = 1; kernel <= x.kernelCount(); kernel++) {
    const name = String.fromCharCode(
      ...new Uint16Array(
        memory,
        x.kernelName(kernel),
        x.kernelNameLength(kernel),
      ),
    );
    if (kernels.has(name)) throw new Error(`'${name}' has two kernels`);
    kernels.set(name, kernel);
  }
  return kernels;
}
