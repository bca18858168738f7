/** The resources of an embedded server, which no exit of the process releases. */

import { FileError } from "../../src/base/file_error.ts";

interface Closable {
  close(): unknown;
  unref?(): void;
}

/** The methods that are asynchronous, or have no result. */
const IS_IGNORED = /InBackground$|^(close|connect|send|start.*Thread)$/;

/** A new one each time: a shared promise would keep all that wait for it. */
const never = (): Promise<never> => new Promise(() => {});

function isClosable(value: unknown): value is Closable {
  return typeof (value as Partial<Closable> | undefined)?.close === "function";
}

/**
 * Revocable proxies (the membrane pattern). Whatever a wrapped object opens is wrapped too.
 * Once they are revoked, their promises never settle and their other methods throw.
 */
export class Revocable {
  readonly #open = new Set<Closable>();
  readonly #pending = new Set<Promise<unknown>>();
  #isRevoked = false;

  wrap<Target extends object>(target: Target): Target {
    const methods = new Map<PropertyKey, unknown>();
    return new Proxy(target, {
      get: (_, name) => {
        const value = target[name as keyof Target];
        if (typeof value !== "function") return value;
        if (!methods.has(name)) {
          const method = value.bind(target);
          methods.set(
            name,
            (...args: unknown[]) =>
              this.#call(target, String(name), () => method(...args)),
          );
        }
        return methods.get(name);
      },
    });
  }

  #call(target: object, name: string, call: () => unknown): unknown {
    if (this.#isRevoked) {
      if (IS_IGNORED.test(name)) return never();
      throw new FileError("EBADF", "");
    }
    if (name === "close") this.#open.delete(target as Closable);
    const result = call();
    if (typeof (result as Promise<unknown>)?.then !== "function") {
      return this.#adopt(result);
    }
    const pending = (result as Promise<unknown>).then((one) =>
      this.#adopt(one)
    );
    this.#pending.add(pending);
    return pending.finally(() => {
      this.#pending.delete(pending);
      return this.#isRevoked ? never() : undefined;
    });
  }

  #adopt(result: unknown): unknown {
    if (!isClosable(result)) return result;
    this.#open.add(result);
    return this.wrap(result);
  }

  unrefAll(): void {
    for (const one of this.#open) one.unref?.();
  }

  revoke(): void {
    this.#isRevoked = true;
  }

  /** Resolves when the operations that were under way have ended. */
  async settle(): Promise<void> {
    await Promise.allSettled(this.#pending);
  }

  /** Closes what is open. */
  async closeAll(): Promise<void> {
    const open = [...this.#open].reverse();
    this.#open.clear();
    await Promise.allSettled(open.map(async (one) => await one.close()));
  }
}
