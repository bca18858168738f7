import { strict as assert } from "node:assert";
import {
  parseStoreAddress,
  type StoreAddress,
} from "../../../../src/cluster/metadata_store/address.ts";

const ETCD = { kind: "etcd", prefix: "aikv", pemPaths: {} } as const;

const ADDRESSES: Readonly<Record<string, StoreAddress>> = {
  "file:": { kind: "folder", path: undefined },
  "file:/var/lib/aikv": { kind: "folder", path: "/var/lib/aikv" },
  "file:///var/lib/aikv": { kind: "folder", path: "/var/lib/aikv" },
  "etcd://localhost": { ...ETCD, endpoints: ["http://localhost:2379"] },
  "etcd://localhost/": { ...ETCD, endpoints: ["http://localhost:2379"] },
  "etcd://a.example:1,[::1]:2,[fe80::2]/one/two/": {
    ...ETCD,
    endpoints: [
      "http://a.example:1",
      "http://[::1]:2",
      "http://[fe80::2]:2379",
    ],
    prefix: "one/two",
  },
  "etcd://us%40er:pass:%2Fword@10.0.0.1:2379": {
    ...ETCD,
    endpoints: ["http://10.0.0.1:2379"],
    user: { name: "us@er", password: "pass:/word" },
  },
  "etcds://host?cacert=/a%20b&cert=/c&key=/k": {
    ...ETCD,
    endpoints: ["https://host:2379"],
    pemPaths: { cacert: "/a b", cert: "/c", key: "/k" },
  },
};

const ERRORS: Readonly<Record<string, RegExp>> = {
  "": /must start with file:, etcd:\/\/ or etcds:\/\//,
  "/var/lib/aikv": /must start with file:/,
  "http://host:2379": /must start with file:/,
  "etcd:host": /must start with file:/,
  "file:aikv":
    /must have an absolute path, such as file:\/var\/lib\/aikv\/cluster/,
  "file://host/dir": /must have an absolute path/,
  "etcd://": /must name a host, such as etcd:/,
  "etcd:///aikv": /must name a host/,
  "etcd://a,,b": /must name a host/,
  "etcd://a:99999": /a:99999 is not a valid host or host:port/,
  "etcd://a:0": /a:0 is not a valid host/,
  "etcd://::1": /::1 is not a valid host/,
  "etcd://user@a": /user:password before the @/,
  "etcd://user:secret/word@a": /write @ as %40 and \/ as %2F/,
  "etcd://user:pass@secret@a": /write @ as %40/,
  "etcd://user:secret%@a": /write % as %25/,
  "etcds://a?ca=/ca": /unknown parameter ca; expected one of cacert, cert, key/,
  "etcds://a?cert=/c": /cert and key must be given together/,
  "etcd://a?cacert=/c": /cacert requires etcds:\/\//,
};

Deno.test("cluster-store names a folder or an etcd", () => {
  for (const [text, address] of Object.entries(ADDRESSES)) {
    assert.deepEqual(parseStoreAddress(text), address, text);
  }
});

Deno.test("an error in cluster-store says what is wrong, and no password", () => {
  for (const [text, message] of Object.entries(ERRORS)) {
    assert.throws(
      () => parseStoreAddress(text),
      (error: Error) => {
        assert.equal(error.name, "StoreError");
        assert.match(error.message, message, text);
        return !error.message.includes("secret");
      },
    );
  }
});
