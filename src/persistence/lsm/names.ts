/** Names of the store's files. Numbers are given once and never again. */

export const CURRENT = "CURRENT";
export const CURRENT_NEW = "CURRENT.new";
export const LOCK = "LOCK";
export const SWAP = "SWAP";
/** Behind the name of a table that no version holds but that may hold data. */
export const ASIDE = ".aside";

export function tableName(number: number): string {
  return `${String(number).padStart(6, "0")}.sst`;
}

export function manifestName(number: number): string {
  return `MANIFEST-${String(number).padStart(6, "0")}`;
}

/** The kind of a file, by its name; `null` for one that is not the store's. */
export function parseName(
  name: string,
): { readonly kind: "table" | "manifest"; readonly number: number } | null {
  const table = /^(\d{6,})\.sst$/.exec(name);
  if (table !== null) return { kind: "table", number: Number(table[1]) };
  const manifest = /^MANIFEST-(\d{6,})$/.exec(name);
  if (manifest !== null) {
    return { kind: "manifest", number: Number(manifest[1]) };
  }
  return null;
}
