/** A virtual machine in software, without a network device. */

import { strict as assert } from "node:assert";
import { outputOf } from "../_installed.ts";

/** Debian's cloud kernel, which has NVMe and ext4 built in. */
export const KERNEL = Deno.env.get("AIKV_TEST_KERNEL");
export const MACHINE_PROGRAMS = ["qemu-system-x86_64", "mke2fs"];
const LIFE_MS_MAX = 600_000;
const BOOTS_MAX = 5;

/** Makes an ext4 disk with the files of a folder. */
export async function makeDisk(folder, disk, size) {
  await outputOf(["mke2fs", "-q", "-t", "ext4", "-d", folder, disk, size]);
}

/**
 * Boots from a disk, and cuts the power when `isDone` says so of a line of the console. The
 * emulated kernel sometimes hangs before it mounts the disk, so a boot that has printed nothing
 * within `silentMs` is repeated.
 */
export async function runUntil(
  disk,
  parameters,
  isDone,
  silentMs = LIFE_MS_MAX,
) {
  for (let boots = 0; boots < BOOTS_MAX; boots++) {
    const { hasEnded, text } = await boot(disk, parameters, isDone, silentMs);
    if (text !== "") return assert(hasEnded, text);
  }
  assert.fail("the machine printed nothing");
}

async function boot(disk, parameters, isDone, silentMs) {
  const machine = new Deno.Command("qemu-system-x86_64", {
    args: [
      ...["-nodefaults", "-nic", "none", "-display", "none", "-no-reboot"],
      ...[
        "-cpu",
        "Nehalem",
        "-m",
        "1024",
        "-serial",
        "stdio",
        "-kernel",
        KERNEL,
      ],
      ...["-drive", `file=${disk},format=raw,if=none,id=disk`],
      ...["-device", "nvme,drive=disk,serial=1", "-append"],
      `root=/dev/nvme0n1 rw rootwait console=ttyS0 quiet panic=-1 mitigations=off ${parameters}`,
    ],
    stdin: "null",
    stdout: "piped",
  }).spawn();
  let [text, rest, isCut] = ["", "", false];
  const cut = () => isCut ||= (machine.kill("SIGKILL"), true);
  const timer = setTimeout(cut, LIFE_MS_MAX);
  const silence = setTimeout(() => text === "" && cut(), silentMs);
  let hasEnded = false;
  try {
    for await (
      const piece of machine.stdout.pipeThrough(new TextDecoderStream())
    ) {
      const lines = (rest + piece).split(/\r?\n/);
      rest = lines.pop();
      text = (text + piece).slice(-4000);
      // The lines that were on their way at the cut count too.
      for (const line of lines) if (isDone(line)) hasEnded = cut();
    }
  } catch (error) {
    cut();
    throw error;
  } finally {
    clearTimeout(timer);
    clearTimeout(silence);
    await machine.status;
  }
  return { hasEnded, text };
}
