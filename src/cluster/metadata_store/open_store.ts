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
  /**
   * Continues with other hosts of the same store, and reads the TLS files again. Throws
   * {@linkcode StoreError}, and then changes nothing.
   */
  readonly reconfigure?: (address: StoreAddress) => void;
}

const ANOTHER_STORE =
  "the kind of store, its folder and its prefix change only by a restart";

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
    reconfigure(next): void {
      const isSame = next.kind === "folder" && next.path === address.path;
      if (!isSame) throw new StoreError(ANOTHER_STORE);
    },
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

function openEtcd(address: EtcdAddress, world: StoreWorld): OpenStore {
  const { endpoints, prefix } = address;
  const hosts = endpoints.map((endpoint) => new URL(endpoint).host);
  const scheme = endpoints[0].startsWith("https:") ? "etcds" : "etcd";
  let trust = readTrust(address, world);
  const store = new EtcdStore(openHttp(address, trust, world), address, prefix);
  return {
    store,
    name: `${scheme}://${hosts.join(",")}/${prefix}`,
    reconfigure(next): void {
      if (next.kind !== "etcd" || next.prefix !== prefix) {
        throw new StoreError(ANOTHER_STORE);
      }
      const renewed = readTrust(next, world);
      const isSame = JSON.stringify(renewed) === JSON.stringify(trust);
      store.reconnect(
        next,
        isSame ? undefined : openHttp(next, renewed, world),
      );
      trust = renewed;
    },
  };
}

function readTrust(
  { pemPaths }: EtcdAddress,
  { files }: StoreWorld,
): HttpTrust {
  const { cacert, cert, key } = pemPaths;
  const read = (path: string) => readPem(files, path);
  return {
    authorities: cacert === undefined ? [] : [read(cacert)],
    ...cert !== undefined && key !== undefined && {
      own: { certificate: read(cert), key: read(key) },
    },
  };
}

function openHttp(
  { pemPaths }: EtcdAddress,
  trust: HttpTrust,
  world: StoreWorld,
): HttpClient {
  try {
    return world.openHttp(trust);
  } catch (error) {
    const paths = Object.values(pemPaths).join(", ");
    throw new StoreError(`cannot use ${paths}: ${(error as Error).message}`);
  }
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
