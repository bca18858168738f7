/**
 * The bundle's file: named sections behind an index.
 *
 * ```
 * u32 length of the index | index: JSON, { name: [offset, length] } | sections
 * ```
 *
 * Offsets count from the end of the index. The file stays open, so a server reads the
 * build that it started with, even after an upgrade has replaced the file.
 */

const LENGTH_BYTES = 4;

type Index = Record<string, readonly [offset: number, length: number]>;

/** An archive that is open for reading. */
export class Archive {
  readonly #file: Deno.FsFile;
  readonly #index: Index;
  readonly #start: number;

  constructor(path: string | URL) {
    this.#file = Deno.openSync(path);
    const length = new DataView(this.#read(0, LENGTH_BYTES).buffer)
      .getUint32(0, true);
    this.#index = JSON.parse(decode(this.#read(LENGTH_BYTES, length)));
    this.#start = LENGTH_BYTES + length;
  }

  get names(): string[] {
    return Object.keys(this.#index);
  }

  has(name: string): boolean {
    return Object.hasOwn(this.#index, name);
  }

  sizeBytes(name: string): number {
    if (!this.has(name)) throw new Error(`the bundle has no ${name}`);
    return this.#index[name][1];
  }

  /** A section, or a range of it. */
  bytes(
    name: string,
    offset = 0,
    length: number = this.sizeBytes(name),
  ): Uint8Array<ArrayBuffer> {
    return this.#read(this.#start + this.#index[name][0] + offset, length);
  }

  text(name: string): string {
    return decode(this.bytes(name));
  }

  [Symbol.dispose](): void {
    this.#file.close();
  }

  #read(offset: number, length: number): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(length);
    this.#file.seekSync(offset, Deno.SeekMode.Start);
    for (let done = 0; done < length;) {
      const count = this.#file.readSync(bytes.subarray(done));
      if (count === null) throw new Error("the bundle is truncated");
      done += count;
    }
    return bytes;
  }
}

/** Frees the bytes now instead of in some later garbage collection. */
function release(bytes: Uint8Array<ArrayBuffer>): void {
  bytes.buffer.transfer(0);
}

function decode(bytes: Uint8Array<ArrayBuffer>): string {
  const text = new TextDecoder().decode(bytes);
  release(bytes);
  return text;
}

/** Creates an archive, or replaces its contents. Text is written as UTF-8. */
export function writeArchive(
  path: string | URL,
  sections: ReadonlyMap<string, Uint8Array | string>,
): void {
  const encoder = new TextEncoder();
  const index: Index = {};
  const pieces: Uint8Array[] = [];
  let offset = 0;
  for (const [name, section] of sections) {
    const bytes = typeof section === "string"
      ? encoder.encode(section)
      : section;
    index[name] = [offset, bytes.length];
    pieces.push(bytes);
    offset += bytes.length;
  }
  const indexBytes = encoder.encode(JSON.stringify(index));
  const length = new Uint8Array(LENGTH_BYTES);
  new DataView(length.buffer).setUint32(0, indexBytes.length, true);
  Deno.writeFileSync(path, length);
  for (const piece of [indexBytes, ...pieces]) {
    Deno.writeFileSync(path, piece, { append: true });
  }
}
