/** The store that the option `cluster-store` names. */

import { FileError } from "../../base/file_error.ts";
import { makeDurablePath } from "../../base/replace_file.ts";
import type {
  Files,
  HttpClient,
  HttpTrust,
  Random,
} from "../../base/interfaces.ts";
import type { EtcdAddress, StoreAddress } from "./address.ts";
import { EtcdStore } from "./etcd/etcd_store.ts";
import { FileStore } from "./files/file_store.ts";
import { makeFolder, passOver } from "./files/log_folder.ts";
import { type Store, StoreError } from "./store.ts";
import type { SetTimer } from "../../base/platform.ts";
import { readTextFile } from "../../base/text_file.ts";

/** Parts of the world that stores need. */
export interface StoreWorld {
  readonly files: Files;
  readonly random: Random;
  readonly setTimer?: SetTimer;
  /** The user's home directory. */
  readonly homePath: string;
  /** Throws where a certificate or a key is none. */
  openHttp(trust: HttpTrust): HttpClient;
}

/** A store, and its name for people. */
export interface OpenStore {
  readonly store: Store;
  readonly name: string;
  /** Where it is on this machine; undefined for a store elsewhere. */
  readonly folder?: string;
  /** Reads its TLS files again. Throws {@linkcode StoreError}, and then keeps the former ones. */
  readonly reloadTls?: () => void;
}

/** Throws {@linkcode StoreError}. Whether it can be reached, the first reading shows. */
export function openStore(address: StoreAddress, world: StoreWorld): OpenStore {
  if (address.kind === "etcd") return openEtcd(address, world);
  const { files, random, setTimer } = world;
  const path = address.path ?? ownFolder(world);
  const isOwn = address.path === undefined;
  try {
    // Others put files of theirs there, and must find it as it has to be.
    makeFolder(path, { files, isOwn });
  } catch (error) {
    // The first reading says why.
    passOver(error);
  }
  return {
    store: new FileStore(path, { files, random, isOwn, setTimer }),
    name: `file:${path}`,
    folder: path,
  };
}

/** The same folder for all of the user's processes, which outlives them and the machine's restart. */
function ownFolder({ files, homePath }: StoreWorld): string {
  const parent = `${homePath}/.local/state`;
  try {
    if (files.stat(homePath) !== null) {
      makeDurablePath(files, parent);
      return `${parent}/aikv-cluster`;
    }
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
  }
  throw new StoreError(
    `file: needs a writable home directory (found: ${
      homePath || "none"
    }); specify a directory instead, such as file:/var/lib/aikv/cluster`,
  );
}

function openEtcd(
  { endpoints, prefix, user, pemPaths }: EtcdAddress,
  { files, openHttp }: StoreWorld,
): OpenStore {
  const { cacert, cert, key } = pemPaths;
  const read = (path: string) => readPem(files, path);
  const readTrust = (): HttpTrust => ({
    authorities: cacert === undefined ? [] : [read(cacert)],
    ...cert !== undefined && key !== undefined && {
      own: { certificate: read(cert), key: read(key) },
    },
  });
  const hosts = endpoints.map((endpoint) => new URL(endpoint).host);
  const scheme = endpoints[0].startsWith("https:") ? "etcds" : "etcd";
  const httpOf = (trust: HttpTrust): HttpClient => {
    try {
      return openHttp(trust);
    } catch (error) {
      const paths = Object.values(pemPaths).join(", ");
      throw new StoreError(`cannot use ${paths}: ${(error as Error).message}`);
    }
  };
  let trust = readTrust();
  const store = new EtcdStore(httpOf(trust), { endpoints, user }, prefix);
  return {
    store,
    name: `${scheme}://${hosts.join(",")}/${prefix}`,
    reloadTls(): void {
      const renewed = readTrust();
      if (JSON.stringify(renewed) === JSON.stringify(trust)) return;
      store.useHttp(httpOf(renewed));
      trust = renewed;
    },
  };
}

function readPem(files: Files, path: string): string {
  let text: string;
  try {
    text = readTextFile(files, path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new StoreError(`cannot read ${path}: ${error.message}`);
  }
  // The runtime passes over files without certificates.
  if (text.includes("-----BEGIN ")) return text;
  throw new StoreError(`${path} is not a PEM file`);
}
