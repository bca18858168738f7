import { strict as assert } from "node:assert";
import { storedSlots } from "../../../src/platform/browser/slots.ts";

/** Opens a slot in a browser whose first attempts throw errors of these names. */
async function openAfter(...names: string[]): Promise<unknown> {
  const file = {
    createSyncAccessHandle: () =>
      names.length === 0
        ? Promise.resolve("slot")
        : Promise.reject(new DOMException("", names.shift())),
  };
  const folder = {
    getDirectoryHandle: () => folder,
    getFileHandle: () => file,
  };
  const value = { getDirectory: () => folder };
  Object.defineProperty(navigator, "storage", { value, configurable: true });
  try {
    return await (await storedSlots("data"))("0");
  } finally {
    Reflect.deleteProperty(navigator, "storage");
  }
}

Deno.test("a busy slot is opened again, whatever the browser calls that", async () => {
  assert.equal(
    await openAfter("NoModificationAllowedError", "InvalidStateError"),
    "slot",
  );
  await assert.rejects(openAfter("NotFoundError"), { name: "NotFoundError" });
});
