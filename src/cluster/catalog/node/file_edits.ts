/**
 * Edits of a node's configuration file and ACL file (C6). An edit stays in the node's copy, and
 * is applied on top of whichever entry the node has, until the node makes an entry with it.
 */

import {
  type CatalogEntry,
  type History,
  idOf,
  type Item,
  markOf,
  type PartName,
} from "../entries.ts";
import { type Edit, type EditOutcome, passwordMarksOf } from "../user_edits.ts";
import type { CatalogCopy } from "./catalog_copy.ts";
import type { Copied } from "./copy_file.ts";
import type { Parts } from "./parts.ts";

const PASSWORDS_MAX = 100;
const FILES_MAX = 10;
/** A report names so many items. */
const NAMES_MAX = 5;

/** The value that the files gave an item before its waiting edits. */
function settledOf(item: Copied | undefined): string | null {
  return item?.edits?.length ? item.edits[0].before : item?.configured ?? null;
}

/** The marks of a user's passwords, the latest first, with those of a further value. */
function passwordsOf(
  item: Copied | undefined,
  value: string | null,
  more: readonly string[] = [],
): string[] {
  const marks = [
    ...passwordMarksOf(value),
    ...more,
    ...item?.passwords ?? [],
    ...passwordMarksOf(settledOf(item)),
  ];
  return [...new Set(marks)].slice(0, PASSWORDS_MAX);
}

function isInForce({ source }: Edit): boolean {
  return source === "load" || source === "save";
}

/** Whether another node's file has made the same step, so that the commands since then are newer. */
function isRepeat(
  files: readonly string[],
  { before, after, source }: Edit,
): boolean {
  return (source === "start" || source === "local") &&
    files.indexOf(markOf(after)) > files.indexOf(markOf(before));
}

/** The `files` of an entry's history after an edit. */
function filesAfter(files: readonly string[], edit: Edit): readonly string[] {
  if (isRepeat(files, edit)) return files;
  const mark = markOf(edit.after);
  const earlier = edit.source === "save"
    ? files.filter((one) => one !== mark)
    : [];
  return [...earlier, mark].slice(-FILES_MAX);
}

function reportOf(items: readonly Copied[]): string {
  const names = items.map(({ part, name }) =>
    `${JSON.stringify(name)} in this node's ${part}`
  );
  return `Ignoring ${
    names.join(", ")
  }, in whole or in part: the edit of the file grants access, repeats one that a command has overridden, or cannot be told from an old value as the catalog's copy was lost. ` +
    "Apply it with ACL LOAD, ACL SETUSER or CONFIG SET, or discard it with ACL SAVE or CONFIG REWRITE on this node";
}

/** Finds edits, applies them to entries, and reports those that are ignored. */
export class FileEdits {
  readonly #copy: CatalogCopy;
  readonly #parts: Parts;
  readonly #warn: (message: string) => void;
  /** The edits that have got entries since the start, with the versions of those. */
  readonly #entered = new Map<
    string,
    { version: number; edits: readonly Edit[] }
  >();

  constructor(
    copy: CatalogCopy,
    parts: Parts,
    warn: (message: string) => void,
  ) {
    this.#copy = copy;
    this.#parts = parts;
    this.#warn = warn;
  }

  /** One line about the ignored edits, if there are any. */
  get problem(): string | undefined {
    const ids = [...this.#copy.ignored];
    if (ids.length === 0) return undefined;
    const report = reportOf(
      ids.slice(0, NAMES_MAX).map((id) => this.#copy.item(id)!),
    );
    return ids.length > NAMES_MAX
      ? `${report}. The log names all ${ids.length} items`
      : report;
  }

  /** The items of a part that the server or the copy has, with the server's values. */
  #itemsOf(part: PartName): [item: Copied, value: string | null][] {
    const { file, valueOf } = this.#parts[part];
    const known = this.#copy.items().flatMap((one) =>
      one.part === part ? one.name : []
    );
    return [...new Set([...file!.names(), ...known])].map((name) => [
      this.#copy.item(idOf({ part, name })) ?? { part, name },
      valueOf(name) ?? null,
    ]);
  }

  /**
   * Compares the copy with a starting server, which has the values of its files.
   * @param isPartial the copy says nothing of the items that it lacks
   */
  find(part: PartName, isPartial: boolean): void {
    const { file, normalize } = this.#parts[part];
    const kind = file!.kind();
    if (kind === "temporary" && !isPartial) return;
    for (const [item, after] of this.#itemsOf(part)) {
      const { name, configured: before = null, edits = [] } = item;
      const isKnown = part === "options"
        ? before !== null && after !== null
        : !isPartial || item.entry !== undefined;
      // Release 0.5.0 noted the values of temporary files too, beside the marks of earlier ones.
      const isRegenerated = isPartial && kind === "generated" &&
        item.passwords?.includes(markOf(after));
      const isEdited = isKnown && !isRegenerated && before !== after &&
        (before === null || normalize?.(name, before) !== after);
      const edit: Edit = {
        before,
        after,
        source: item.isVouched ? "tool" : "start",
      };
      this.#copy.update(item, {
        configured: after ?? undefined,
        ...part === "users" &&
          { passwords: passwordsOf(item, item.entry?.value ?? null) },
        ...item.isVouched && { isVouched: false },
        ...isEdited && { edits: [...edits, edit] },
      });
    }
  }

  /** Takes every item that the files and the entries disagree on for an ignored edit. */
  reportDifferences(part: PartName): void {
    for (const [id, entry] of this.#copy.of(part)) {
      if (entry.value === this.#copy.configuredOf(id)) continue;
      this.#copy.update(entry, { isIgnored: true });
      this.#warn(reportOf([entry]));
    }
  }

  /** A command has just read or written the file of a part, so that has the server's values. */
  noteFile(
    part: PartName,
    source: "load" | "save",
    isApplied: (id: string) => boolean,
    isInFile: (name: string) => boolean,
  ): void {
    const { file, mayDiffer } = this.#parts[part];
    const isLasting = file!.kind() === "lasting";
    for (const [item, after] of this.#itemsOf(part)) {
      const { name, entry, configured: before = null, edits = [] } = item;
      if (!isInFile(name)) continue;
      const mayBeOwn = mayDiffer?.(name) === true;
      const isSaved = (item.isSaved === true || mayBeOwn) &&
        isApplied(idOf(item)) && after !== entry?.value;
      if (item.isIgnored || isSaved !== (item.isSaved ?? false)) {
        this.#copy.update(item, { isSaved, isIgnored: false });
      }
      if (before === after || !isLasting) continue;
      const isNoted = edits.length === 0 &&
        entry?.history?.files.at(-1) === markOf(after) && source === "save";
      this.#copy.update(item, {
        configured: after ?? undefined,
        edits: mayBeOwn || isNoted ? [] : [...edits, { before, after, source }],
      });
    }
  }

  /** This node alone has changed an option. If its file says the same, that outlasts a restart. */
  noteOwn(id: string): void {
    const item = this.#copy.item(id);
    if (item?.entry === undefined) return;
    const own = this.#parts[item.part].valueOf(item.name);
    if (own === item.configured && own !== item.entry.value) {
      this.#copy.update(item, { isSaved: true });
    }
  }

  /** Returns what changes in the notes on an item when the copy takes this entry. */
  notesFor(
    id: string,
    { part, value, version, history }: CatalogEntry,
  ): Partial<Copied> {
    const item = this.#copy.item(id);
    const entered = this.#entered.get(id);
    // The entry was made without knowledge of the edits, as when the store has lost it for a while.
    const isMissed = entered && history &&
      history.fileVersion < entered.version;
    if (isMissed || !history) this.#entered.delete(id);
    const isResolved = history?.fileVersion !== version ||
      value === this.#copy.configuredOf(id);
    const missed = isMissed ? entered.edits : this.#localEditsOf(item, history);
    return {
      ...part === "users" &&
        { passwords: passwordsOf(item, value, history?.passwords) },
      ...missed.length > 0 && { edits: [...missed, ...item?.edits ?? []] },
      ...item?.replaced && { replaced: undefined },
      ...item?.isSaved && { isSaved: false },
      ...item?.isIgnored && isResolved && { isIgnored: false },
    };
  }

  /** The edit, if any, that has taken access from the value on which a user's first entry builds. */
  #localEditsOf(item: Copied | undefined, history?: History): Edit[] {
    const before = item?.replaced?.find((one) =>
      markOf(one) === history?.origin
    );
    if (before === undefined) return [];
    const edit: Edit = { before, after: settledOf(item), source: "local" };
    const { value } = this.#parts.users.applyEdit!(before, edit, []);
    return value === before ? [] : [edit];
  }

  /** Applies the waiting edits of an item to its entry, which must exist. */
  outcomeOf(id: string): EditOutcome {
    const { part, name, entry, edits = [], passwords = [] } = this.#copy.item(
      id,
    )!;
    const { applyEdit, mayDiffer } = this.#parts[part];
    let [value, isIgnored] = [entry!.value, false];
    let files = entry!.history?.files ?? [];
    for (const edit of edits) {
      // The password of a local edit is in use here, so only the cluster's history makes it old.
      const marks = edit.source === "local"
        ? entry!.history?.passwords ?? passwords
        : passwords;
      const outcome = isInForce(edit)
        ? { value, isIgnored: false }
        : applyEdit?.(value, edit, marks) ??
          { value: edit.after, isIgnored: false };
      if (isRepeat(files, edit) && !mayDiffer?.(name)) {
        isIgnored = outcome.value !== value;
      } else ({ value, isIgnored } = outcome);
      files = filesAfter(files, edit);
    }
    return { value, isIgnored };
  }

  /**
   * Makes the entry of a value that includes the item's waiting edits. Call `commit` once the
   * entry has been merged.
   * @param isDerived the value builds on the earlier one
   */
  draft(
    change: Item,
    version: number,
    isEdit: boolean,
    isDerived: boolean,
  ): { entry: CatalogEntry; commit?: () => void } {
    const { part, name, value } = change;
    if (!this.#parts[part].file) {
      return { entry: { part, name, value, version } };
    }
    const id = idOf(change);
    const item = this.#copy.item(id);
    const edits = item?.edits ?? [];
    const { files = [], fileVersion = 0 } = item?.entry?.history ?? {};
    const origin = item?.entry
      ? item.entry.history?.origin
      : markOf(item?.configured ?? null);
    const history = {
      ...isDerived && origin && { origin },
      files: edits.reduce(filesAfter, files),
      fileVersion: edits.length > 0 ? version : fileVersion,
      passwords: part === "users" ? passwordsOf(item, value) : [],
    };
    const entry = { part, name, value, version, history };
    if (edits.length === 0) return { entry };
    const isIgnored = isEdit && item!.entry !== undefined &&
      this.outcomeOf(id).isIgnored;
    const commit = (): void => {
      // Another entry has outranked this one meanwhile, so the edits keep waiting.
      if ((this.#copy.get(id)?.history?.fileVersion ?? 0) < version) return;
      const rest =
        this.#copy.item(id)!.edits?.filter((one) => !edits.includes(one)) ?? [];
      this.#copy.update(change, { edits: rest, isIgnored });
      if (!edits.every(isInForce)) {
        this.#entered.set(id, { version, edits });
      }
      if (isIgnored) this.#warn(reportOf([item!]));
    };
    return { entry, commit };
  }

  /** Ends the edits of an item that has no entry, or of which this node may have its own value. */
  keepLocal(item: Copied): void {
    this.#entered.delete(idOf(item));
    const isSaved = item.entry !== undefined &&
      item.entry.value !== item.configured;
    const values = item.edits?.flatMap(({ before }) => before ?? []) ?? [];
    const replaced = [...new Set([...values, ...item.replaced ?? []])]
      .slice(0, FILES_MAX);
    this.#copy.update(item, {
      edits: [],
      isIgnored: false,
      isSaved,
      ...item.part === "users" && replaced.length > 0 && { replaced },
    });
  }
}
