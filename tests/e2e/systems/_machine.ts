/** A virtual machine in software, without a network device. */

import { strict as assert } from "node:assert";
import { outputOf } from "../_installed.ts";

/** Debian's cloud kernel, which has NVMe and ext4 built in. */
export const KERNEL = Deno.env.get("AIKV_TEST_KERNEL");
export const MACHINE_PROGRAMS = ["qemu-system-x86_64", "mke2fs"];
const LIFE_MS_MAX = 600_000;

/** Makes an ext4 disk with the files of a folder. */
export async function makeDisk(folder, disk, size) {
  await outputOf(["mke2fs", "-q", "-t", "ext4", "-d", folder, disk, size]);
}

/** Boots from a disk, and cuts the power when `isDone` says so of a line of the console. */
export async function runUntil(disk, parameters, isDone) {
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
      // With room for only one CPU, QEMU 7.2 can lose requests to the NVMe disk for good.
      ...["-smp", "1,maxcpus=2"],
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
    await machine.status;
  }
  assert(hasEnded, text);
}
