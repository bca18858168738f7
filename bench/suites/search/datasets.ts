/** Real data from Debian's packages, which the benchmarks read where those install them. */

import { existsSync, readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

const IMAGES = "/usr/share/datasets/fashion-mnist";
const IMAGES_HEADER_BYTES = 16;
export const PIXELS = 28 * 28;
const DICTIONARY = "/usr/share/dictd/gcide";
const BASE_64 =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

function unzipped(
  path: string,
  debianPackage: string,
): ReturnType<typeof gunzipSync> {
  if (!existsSync(path)) throw new Error(`it needs Debian's ${debianPackage}`);
  return gunzipSync(readFileSync(path));
}

/** Zalando's Fashion-MNIST: the first training images, and then the first test images. */
export function fashionImages(count: number, queries: number): Float32Array {
  const vectors = new Float32Array((count + queries) * PIXELS);
  for (
    const [name, first, length] of [
      ["train", 0, count],
      ["t10k", count, queries],
    ] as const
  ) {
    const pixels = unzipped(
      `${IMAGES}/${name}-images-idx3-ubyte.gz`,
      "dataset-fashion-mnist",
    )
      .subarray(IMAGES_HEADER_BYTES);
    if (pixels.length < length * PIXELS) {
      throw new Error("Fashion-MNIST is too small for this scale");
    }
    vectors.set(pixels.subarray(0, length * PIXELS), first * PIXELS);
  }
  return vectors;
}

/** The entries of the GNU Collaborative International Dictionary of English. */
export function dictionaryTexts(): string[] {
  const text = unzipped(`${DICTIONARY}.dict.dz`, "dict-gcide").toString(
    "latin1",
  );
  const numberOf = (digits: string): number =>
    [...digits].reduce((sum, digit) => sum * 64 + BASE_64.indexOf(digit), 0);
  // Several headwords share an entry.
  const lengths = new Map(
    readFileSync(`${DICTIONARY}.index`, "latin1").trimEnd().split("\n")
      .map((line) =>
        line.split("\t").slice(1).map(numberOf) as [number, number]
      ),
  );
  return [...lengths].map(([start, length]) =>
    text.slice(start, start + length)
  );
}

/** The same as words in lower case. */
export function dictionaryEntries(): string[] {
  return dictionaryTexts().map((text) =>
    text.toLowerCase().replace(/[^a-z]+/g, " ").trim()
  ).filter((entry) => entry !== "");
}
