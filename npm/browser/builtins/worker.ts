/** The modules of Node.js that the server imports, for a browser's worker. */

import { hmac } from "@noble/hashes/hmac.js";
import { sha1 } from "@noble/hashes/legacy.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { EventEmitter } from "events";
import { Buffer } from "./buffer.ts";
import process, { inspect } from "./page.ts";

function fail(message: string = "an assertion has failed"): never {
  throw Object.assign(new Error(message), { name: "AssertionError" });
}

const ok = (value: unknown, message?: string): void =>
  void (value || fail(message));

const assert = Object.assign(ok, {
  ok,
  fail,
  equal: (one: unknown, other: unknown, message?: string): void =>
    ok(Object.is(one, other), message),
  deepEqual: (one: unknown, other: unknown, message?: string): void =>
    ok(JSON.stringify(one) === JSON.stringify(other), message),
});

/** Web Crypto is asynchronous. */
function hashOf(digest: (bytes: Uint8Array) => Uint8Array): object {
  return {
    update: (input: string | Uint8Array) => ({
      digest(encoding?: string): Uint8Array | string {
        const bytes = Buffer.from(digest(Buffer.from(input)));
        return encoding === undefined ? bytes : bytes.toString(encoding);
      },
    }),
  };
}

const MODULES: Readonly<Record<string, object>> = {
  "node:assert": { strict: assert },
  "node:assert/strict": assert,
  "node:buffer": { Buffer },
  "node:crypto": {
    createHash: (name: string) => hashOf(name === "sha1" ? sha1 : sha256),
    createHmac: (_name: string, secret: Uint8Array) =>
      hashOf((bytes) => hmac(sha256, secret, bytes)),
    timingSafeEqual: (one: Uint8Array, other: Uint8Array) =>
      one.reduce((bits, byte, at) => bits | byte ^ other[at], 0) === 0,
  },
  "node:events": { EventEmitter },
  "node:process": { ...process, getBuiltinModule: builtIn },
  "node:util": { inspect },
};

export function builtIn(specifier: string): object {
  return MODULES[specifier] ?? fail(`a browser has no ${specifier}`);
}
