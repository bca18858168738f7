/** Applies a forwarding client's `CONFIG SET notify-keyspace-events` on other nodes, while some have no catalog. */

import type { Config } from "../../../config/mod.ts";
import type { FlowEvents } from "../../bus/flow.ts";
import type { Links } from "../../bus/links.ts";

/** The option that is shared. */
export const SETTING = "notify-keyspace-events";

/** A flow of this kind opens with the value, and is ended when that has taken effect. */
const SETTING_FLOWS = "notify";
const WAIT_MS_MAX = 5000;

function untilEnd(onEnd: () => void): FlowEvents {
  return { onData() {}, onNote() {}, onRoom() {}, onEnd };
}

/** Takes the values that other nodes send. */
export function receiveSetting(config: Config, links: Links): void {
  links.accept(SETTING_FLOWS, (flow, [value = ""]) => {
    config.set([[SETTING, value]], { isLocalClient: false, isLoading: false });
    Promise.resolve(config.settling).then(() => flow.end());
    return untilEnd(() => {});
  });
}

/** Sends a node this node's value. Resolves when it is applied, or cannot be for now. */
export function sendSetting(
  config: Config,
  links: Links,
  node: string,
): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, WAIT_MS_MAX);
    const end = () => {
      clearTimeout(timer);
      resolve();
    };
    links.reach(node).then(() => {
      const value = config.exactText(config.table.find(SETTING)!.option);
      if (!links.open(node, SETTING_FLOWS, [value], untilEnd(end))) end();
    }, end);
  });
}
