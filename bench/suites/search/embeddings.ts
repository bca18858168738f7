/**
 * Seeded vectors that resemble embeddings: clusters in a few hidden dimensions, which are
 * spread over all components, with noise.
 */

const HIDDEN = 32;
const CLUSTERS = 100;
const NOISE = 1.5;

/** `count` vectors, one after the other. The same arguments give the same vectors. */
export function embeddings(count: number, dimension: number): Float32Array {
  let state = 1;
  /** Roughly normal: the sum of the four bytes of a xorshift generator. */
  const normal = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    const pairs = (state & 0xff00ff) + (state >>> 8 & 0xff00ff);
    return ((pairs & 0xffff) + (pairs >>> 16) - 510) / 148;
  };
  const draw = (length: number) => Float32Array.from({ length }, normal);
  const directions = Array.from({ length: HIDDEN }, () => draw(dimension));
  const centers = Array.from({ length: CLUSTERS }, () => draw(HIDDEN));
  const vectors = new Float32Array(count * dimension);
  for (let at = 0; at < vectors.length; at += dimension) {
    const vector = vectors.subarray(at, at + dimension);
    for (let i = 0; i < dimension; i++) vector[i] = NOISE * normal();
    const center = centers[(state >>> 0) % CLUSTERS];
    directions.forEach((direction, hidden) => {
      const amount = center[hidden] + normal();
      for (let i = 0; i < dimension; i++) vector[i] += amount * direction[i];
    });
  }
  return vectors;
}
