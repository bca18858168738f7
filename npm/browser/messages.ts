/** The messages between an `open()` in a browser and the worker that it has started. */

import type { Settings } from "../../src/sharing/settings.ts";
import type { OwnerOptions } from "../owner/open.ts";

/** The URLs of the program's files, by their paths. */
export type FileUrls = Readonly<Record<string, string>>;

/** The first message to the worker. */
export interface Beginning {
  /** Of the directory; undefined for data in memory. */
  readonly name: string | undefined;
  readonly options: OwnerOptions;
  readonly files: FileUrls;
  readonly inherited: Settings | undefined;
}

/** Later ones bring the port of the page's own session, and the page's copies of the files. */
export type Arrival =
  | { readonly port: MessagePort }
  | { readonly copies: FileUrls };

export type Report =
  | { readonly kind: "log"; readonly line: string }
  | { readonly kind: "ready" | "locked" }
  | { readonly kind: "failed"; readonly words: readonly string[] };

/** Only the origin itself can reach a channel, so there is nothing to prove. */
export const NO_SECRETS = { secret: "", proof: "" } as const;
