/** The server's function libraries, and the ways in which they are loaded and saved. */

import type { Core } from "../../core/mod.ts";
import { Libraries, type Library } from "../libraries.ts";
import {
  type CompilingMachine,
  decodePayload,
  joinParts,
  LibraryLoader,
  type MachineParts,
} from "../mod.ts";
import type { Problem } from "../shebang.ts";

/** The libraries that FCALL uses. Errors are texts without a code. */
export class LibraryStore extends Libraries {
  readonly #core: Core;
  readonly #parts: MachineParts;
  /** Made when first needed: most servers run no functions. */
  #loader: LibraryLoader | undefined = undefined;

  constructor(core: Core, parts: MachineParts) {
    super((bytes) => core.x.memoryExternal(bytes));
    this.#core = core;
    this.#parts = parts;
  }

  /** The machine of the functions; undefined until a library has been loaded. */
  get machine(): CompilingMachine | undefined {
    return this.#loader?.machine;
  }

  /** Makes a library of its code, and adds it. `timeoutMs` 0 is no limit. */
  load(
    code: Uint8Array<ArrayBuffer>,
    timeoutMs: number,
    mayReplace: (name: string) => boolean,
    into: Libraries = this,
  ): Library | Problem {
    this.#loader ??= new LibraryLoader(this.#parts);
    const isFree = (name: string) => !into.get(name) || mayReplace(name);
    const library = this.#loader.load(code, timeoutMs, isFree);
    const error = "error" in library ? undefined : into.add(library);
    return error === undefined ? library : { error };
  }

  /** Code of each library, for a snapshot. */
  saved(): Uint8Array[] {
    return [...this.all()].map(({ code }) => code);
  }

  /** Takes a library from a snapshot; what is wrong with it, if anything. */
  loadSaved(
    code: Uint8Array<ArrayBuffer>,
    isReplacing: boolean,
    into: Libraries = this,
  ): string | undefined {
    const result = this.load(code, 0, () => isReplacing, into);
    return "error" in result ? result.error : undefined;
  }

  /** `loadSaved` of a library in parts. */
  loadSavedParts(
    parts: Uint8Array<ArrayBuffer>,
    isReplacing: boolean,
    into: Libraries = this,
  ): string | undefined {
    const code = joinParts(this.#core, parts);
    return "error" in code
      ? code.error
      : this.loadSaved(code, isReplacing, into);
  }

  /** Takes the libraries of a dump; an error if it cannot. */
  restore(
    payload: Uint8Array<ArrayBuffer>,
    policy: "append" | "replace" | "flush",
    mayReplace: (library: Library) => boolean,
  ): string | undefined {
    const restored = new Libraries();
    for (const code of decodePayload(this.#core, payload)) {
      if ("error" in code) return code.error;
      const problem = this.loadSaved(code, false, restored);
      if (problem !== undefined) return problem;
    }
    if (policy === "flush") this.clear();
    return this.join(restored, policy === "replace" ? () => true : mayReplace);
  }
}
