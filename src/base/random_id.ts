import type { Random } from "./interfaces.ts";

/** 40 random hexadecimal digits, as Redis names processes and histories. */
export function randomId(random: Random): string {
  const bytes = new Uint8Array(20);
  random.fill(bytes);
  return bytes.toHex();
}
