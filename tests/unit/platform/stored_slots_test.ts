import { strict as assert } from "node:assert";
import { storedSlots } from "../../../src/platform/browser/slots.ts";

/** The slots of a browser whose folder answers requests for files with this function. */
async function slotsWith(getFileHandle) {
  const folder = {
    getDirectoryHandle: () => Promise.resolve(folder),
    getFileHandle,
  };
  const value = { getDirectory: () => Promise.resolve(folder) };
  Object.defineProperty(navigator, "storage", { value, configurable: true });
  try {
    return await storedSlots("data");
  } finally {
    Reflect.deleteProperty(navigator, "storage");
  }
}

/** Opens a slot in a browser whose first attempts throw errors of these names. */
async function openAfter(...names: string[]): Promise<unknown> {
  const file = {
    createSyncAccessHandle: () =>
      names.length === 0
        ? Promise.resolve("slot")
        : Promise.reject(new DOMException("", names.shift())),
  };
  return await (await slotsWith(() => Promise.resolve(file)))("0");
}

Deno.test("a busy slot is opened again, whatever the browser calls that", async () => {
  assert.equal(
    await openAfter("NoModificationAllowedError", "InvalidStateError"),
    "slot",
  );
  await assert.rejects(openAfter("NotFoundError"), { name: "NotFoundError" });
});

Deno.test("requests end when the browser closes the slots, even if it gives no answer or no reason", async () => {
  const closed = {
    getSize() {
      throw new DOMException("it is closed", "InvalidStateError");
    },
  };
  let answer = () =>
    Promise.resolve({ createSyncAccessHandle: () => Promise.resolve(closed) });
  const open = await slotsWith(() => answer());
  await open("a");
  for (const ending of [() => new Promise(() => {}), () => Promise.reject()]) {
    answer = ending;
    await Promise.all([assert.rejects(open("0"), /closed/), open.isDeleted()]);
  }
});
