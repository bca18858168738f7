/**
 * The files of one process among several that share a file system. They take random
 * time, fail now and then, and do nothing any more once the process is killed, which
 * may be in the midst of a write.
 */

import { FileError } from "../../src/base/file_error.ts";
import type { Files } from "../../src/base/interfaces.ts";
import type { SeededRandom } from "../_support/random.ts";

export interface MortalFiles {
  readonly files: Files;
  /** Nothing happens any more, nor does anything under way end. */
  kill(): void;
}

type Method = (...values: unknown[]) => unknown;

/** Calls that change or read nothing that could fail. */
const CERTAIN = ["close"];

export function mortalFiles(
  files: Files,
  random: SeededRandom,
  failureChance: number,
): MortalFiles {
  let isAlive = true;
  const never = new Promise<never>(() => {});
  const wait = async () => {
    for (let turns = random.integer(0, 5); turns > 0; turns--) {
      await Promise.resolve();
    }
    // Now and then long enough that the others are far ahead.
    if (random.chance(0.05)) {
      const pauseMs = random.chance(0.1) ? random.integer(1, 30) : 0;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  };
  const later = async (act: () => unknown) => {
    await wait();
    if (!isAlive) return await never;
    const result = await act();
    await wait();
    return isAlive ? result : await never;
  };
  const mortal = <T extends object>(target: T): T =>
    new Proxy(target, {
      get(_, name) {
        const method = Reflect.get(target, name) as Method;
        if (typeof method !== "function") return method;
        const call = (...values: unknown[]) => method.apply(target, values);
        return (...values: unknown[]) => {
          if (CERTAIN.includes(String(name))) return call(...values);
          if (String(name).endsWith("InBackground")) {
            return later(() => {
              if (random.chance(failureChance)) throw new FileError("EIO", "");
              return call(...values);
            });
          }
          if (!isAlive || random.chance(failureChance)) {
            throw new FileError("EIO", "");
          }
          const result = call(...values);
          // A file that was opened.
          return typeof result === "object" && result !== null &&
              "close" in result
            ? mortal(result)
            : result;
        };
      },
    });
  return {
    files: mortal(files),
    kill() {
      isAlive = false;
    },
  };
}
