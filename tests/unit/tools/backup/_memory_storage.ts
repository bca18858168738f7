/** The storage of an archive in memory. */

/** A lock that is always held. */
export const LOCK = {
  confirm: () => Promise.resolve(),
  release: () => Promise.resolve(),
};

export class MemoryStorage {
  readonly location = "memory";
  readonly objects: Map<string, Uint8Array>;
  removalsLeft = Infinity;

  constructor(objects?: Map<string, Uint8Array>) {
    this.objects = new Map(objects);
  }

  put = (name: string, bytes: Uint8Array) =>
    Promise.resolve(void this.objects.set(name, bytes));
  get = (name: string) => Promise.resolve(this.objects.get(name));
  lock = () => Promise.resolve(LOCK);
  list = (folder: string) =>
    Promise.resolve(
      [...this.objects.keys()].filter((name) => name.startsWith(folder)),
    );
  remove = (name: string) =>
    this.removalsLeft-- > 0
      ? Promise.resolve(void this.objects.delete(name))
      : Promise.reject(new Error("killed"));
}
