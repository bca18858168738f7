import { strict as assert } from "node:assert";
import { parseStoreAddress } from "../../../../src/cluster/metadata_store/address.ts";
import {
  openStore,
  type StoreWorld,
} from "../../../../src/cluster/metadata_store/open_store.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";
import { denoPlatform } from "../../../../src/platform/deno/mod.ts";
import { put, valuesOf } from "./store_suite.ts";

const HOME = await Deno.makeTempDir();

const WORLD: StoreWorld = {
  files: new DenoFiles(),
  random: new SystemRandom(),
  homePath: HOME,
  openHttp: (trust) => denoPlatform.openHttpClient(trust),
};

Deno.test("file: is a folder that all processes of a user find, and nobody else may enter", async () => {
  const path = `${HOME}/.local/state/aikv-cluster`;
  const [one, other] = [1, 2].map(() =>
    openStore(parseStoreAddress("file:"), WORLD)
  );
  try {
    assert.equal(one.name, `file:${path}`);
    // Nodes keep other files of theirs there, maybe before the store is read.
    assert.equal((await Deno.stat(path)).mode! & 0o777, 0o700);
    await put(one.store, { a: "1" });
    assert.deepEqual(valuesOf(await other.store.read("")), { a: "1" });
    assert.equal((await Deno.stat(path)).mode! & 0o777, 0o700);
  } finally {
    await Promise.all([one.store.close(), other.store.close()]);
    await Deno.remove(HOME, { recursive: true });
  }
});

Deno.test("without a home directory file: needs a folder", () => {
  assert.throws(
    () =>
      openStore(parseStoreAddress("file:"), {
        ...WORLD,
        homePath: "/nonexistent",
      }),
    /writable home directory \(found: \/nonexistent\); specify a directory/,
  );
});

Deno.test("the name of a store in etcd has no password", async () => {
  const text = "etcd://user:secret@a:1,b/prefix";
  const { store, name } = openStore(parseStoreAddress(text), WORLD);
  assert.equal(name, "etcd://a:1,b:2379/prefix");
  await store.close();
});

Deno.test("files for TLS that cannot be used are named", async () => {
  const path = await Deno.makeTempFile();
  const open = (query: string) => () =>
    openStore(parseStoreAddress(`etcds://a?${query}`), WORLD);
  try {
    assert.throws(
      open("cacert=/nowhere/ca.pem"),
      /cannot read \/nowhere\/ca.pem: No such file or directory/,
    );
    assert.throws(
      open(`cacert=${path}`),
      new RegExp(`${path} is not a PEM file`),
    );
    await Deno.writeTextFile(path, "-----BEGIN CERTIFICATE-----\nx\n");
    assert.throws(
      open(`cert=${path}&key=${path}`),
      new RegExp(`cannot use ${path}, ${path}: `),
    );
  } finally {
    await Deno.remove(path);
  }
});
