/**
 * Where the plan is kept: for several machines in etcd, beside the nodes' keys, and in any
 * case in the machine's directory. etcd may be wiped or restored, so the newer version counts.
 */

import { fromText } from "../../base/byte_string.ts";
import { randomId } from "../../base/random_id.ts";
import { readTextFile } from "../../base/text_file.ts";
import { parseStoreAddress } from "../../cluster/metadata_store/address.ts";
import { openStore } from "../../cluster/metadata_store/open_store.ts";
import { type Store, StoreError } from "../../cluster/metadata_store/store.ts";
import { STORE_PREFIX } from "../common/secret_file.ts";
import { etcdUrl } from "./addresses.ts";
import { FolderBusyError } from "./errors.ts";
import { type Facts, parseObject } from "./facts.ts";
import type { MachineFolder } from "./folder.ts";
import type { Access } from "./parts.ts";
import { isPlan, LOCAL, type MachineName, type Plan, union } from "./plan.ts";

const KEY = "plan";
const FORMAT = 1;
const ATTEMPTS_MAX = 20;
const RETRY_MS = 25;
/** It outlasts a member that falls silent, and the election of etcd's next leader. */
const REQUEST_MS_MAX = 15_000;
const REQUEST_RETRY_MS = 250;

/** The value of `cluster-store` for etcd on these machines; the own one comes first, since it fails only with the node. */
function storeOn(
  { facts: { own }, tlsPaths }: Pick<MachineFolder, "facts" | "tlsPaths">,
  machines: readonly MachineName[],
): string {
  const hosts = union(machines.filter((one) => one === own), machines)
    .map((machine) => new URL(etcdUrl(machine, "etcd")).host);
  const query = Object.entries(tlsPaths).map(([name, path]) =>
    `${name}=${encodeURIComponent(path).replaceAll("%2F", "/")}`
  );
  return fromText(`etcds://${hosts.join()}/${STORE_PREFIX}?${query.join("&")}`);
}

/** The nodes' `cluster-store`. A member that leaves may have to be asked until its heir votes. */
export function storeOf(folder: MachineFolder, plan: Plan): string {
  return storeOn(folder, union(plan.voters, plan.leaving));
}

/** All machines that this one knows of, those of etcd first. */
export function knownMachines({ plan, contacts }: Facts): MachineName[] {
  return union(plan.voters, plan.machines, plan.leaving, contacts);
}

/** Its methods reject with `StoreError` or `FolderError`. */
export class PlanStore {
  readonly #access: Access;
  readonly #folder: MachineFolder;
  #external: string | undefined = undefined;
  #open: ReturnType<typeof openStore> | undefined = undefined;
  #openedWith = "";

  constructor(access: Access, folder: MachineFolder) {
    this.#access = access;
    this.#folder = folder;
  }

  /** etcd's members and certificates change while this is in use. */
  #store(facts: Facts): Store {
    const { files, random, openHttpClient: openHttp } = this.#access;
    const folder = this.#folder;
    const location = facts.hasEtcd
      ? storeOn(folder, knownMachines(facts))
      : this.#external ??= folder.nodes[0].settings.clusterStore;
    const opening = location + readTextFile(files, folder.tlsPaths.cert);
    if (opening !== this.#openedWith) {
      const world = { files, random, openHttp, homePath: "" };
      const open = openStore(parseStoreAddress(location), world);
      void this.#open?.store.close();
      [this.#open, this.#openedWith] = [open, opening];
    }
    return this.#open!.store;
  }

  async #fetch(): Promise<{ plan?: Plan; revision: number; isKept: boolean }> {
    const { facts } = this.#folder;
    if (facts.own === LOCAL) {
      return { plan: facts.plan, revision: 0, isKept: true };
    }
    const entry = (await this.#store(facts).read(KEY)).entries.get(KEY);
    const { format, ...stored } = parseObject(entry?.value ?? "");
    if (entry !== undefined && (format !== FORMAT || !isPlan(stored))) {
      throw new StoreError(
        "the cluster's plan is corrupt or was written by a newer version of AiKv",
      );
    }
    const revision = entry?.revision ?? 0;
    const isLost = facts.hasJoined && !(stored.version >= facts.plan.version);
    return isLost
      ? { plan: facts.plan, revision, isKept: false }
      : { plan: entry && stored, revision, isKept: true };
  }

  /** The present plan, which is put back if etcd has lost it. Undefined before a cluster is founded. */
  async read(): Promise<Plan | undefined> {
    const { plan, isKept } = await this.#fetch();
    return isKept ? plan : await this.update((lost) => ({ ...lost }));
  }

  /**
   * Edits the plan by compare-and-swap, so `edit` may be called again. It returns its argument
   * to change nothing. Without a cluster, it gets the one that this machine would found.
   */
  async update(edit: (plan: Plan) => Plan): Promise<Plan> {
    for (let attempt = 1;; attempt++) {
      const { plan = this.#folder.facts.plan, revision } = await this.#fetch();
      const edited = edit(plan);
      if (edited === plan) return plan;
      const next = { ...edited, version: edited.version + 1 };
      const problem = await this.#swap(plan, revision, next);
      if (problem === undefined) return next;
      if (attempt === ATTEMPTS_MAX) throw new StoreError(problem);
      await this.#access.sleep(RETRY_MS);
    }
  }

  /** Makes a command's edit exactly once, also if etcd's answer to it is lost. */
  async request(edit: (plan: Plan) => Plan): Promise<Plan> {
    const { clock, random, sleep } = this.#access;
    const requestId = randomId(random);
    const endMs = clock.monotonicMs() + REQUEST_MS_MAX;
    const editOnce = (plan: Plan): Plan => {
      const edited = plan.requestId === requestId ? plan : edit(plan);
      return edited === plan ? plan : { ...edited, requestId };
    };
    for (;; await sleep(REQUEST_RETRY_MS)) {
      try {
        return await this.update(editOnce);
      } catch (error) {
        const isLate = clock.monotonicMs() > endMs;
        if (isLate || !(error instanceof StoreError)) throw error;
      }
    }
  }

  async #swap(
    old: Plan,
    revision: number,
    plan: Plan,
  ): Promise<string | undefined> {
    const { facts } = this.#folder;
    if (facts.own === LOCAL) return this.#swapCopy(old, plan);
    const outcome = await this.#store(facts).commit({
      conditions: [{ key: KEY, revision }],
      changes: [{
        key: KEY,
        value: JSON.stringify({ format: FORMAT, ...plan }),
      }],
    });
    return outcome.kind === "done" ? undefined : outcome.reason;
  }

  #swapCopy(old: Plan, plan: Plan): string | undefined {
    try {
      this.#folder.change((facts) => {
        if (facts.plan.version === old.version) return { plan };
        throw new FolderBusyError("the plan has changed meanwhile");
      });
    } catch (error) {
      if (error instanceof FolderBusyError) return error.message;
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#open?.store.close();
  }
}
