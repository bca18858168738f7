/**
 * Canonical Huffman codes of limited length, written from the lowest bit. A code that is too
 * long is shortened as in bzip2: the weights are halved, and the tree is built again.
 */

export const SYMBOLS: u32 = 320;
export const CODE_BITS_MAX: u32 = 10;

/** Of each node of the tree, the leaves first: its weight, or 0 once it has a parent; and that parent. */
const weights: u32 = <u32>memory.data(SYMBOLS * 8, 4);
const parents: u32 = <u32>memory.data(SYMBOLS * 4, 2);

/** Takes the lightest node without a parent, gives it `parent`, and returns its weight; 0 if there is none. */
function takeLightest(parent: u32): u32 {
  let best: u32 = 0;
  // A weight of 0 wraps around, and so loses.
  let least = u32.MAX_VALUE;
  for (let node: u32 = 0; node < parent; node++) {
    const weight = load<u32>(weights + (node << 2)) - 1;
    if (weight >= least) continue;
    least = weight;
    best = node;
  }
  if (least == u32.MAX_VALUE) return 0;
  store<u32>(weights + (best << 2), 0);
  store<u16>(parents + (best << 1), <u16>parent);
  return least + 1;
}

/** Stores the depth of each leaf in `lengths`, and returns the greatest. */
function buildTree(counts: u32, shift: u32, lengths: u32): u32 {
  for (let symbol: u32 = 0; symbol < SYMBOLS; symbol++) {
    const count = load<u32>(counts + (symbol << 2));
    store<u32>(weights + (symbol << 2), count == 0 ? 0 : (count >> shift) + 1);
  }
  let root = SYMBOLS;
  for (;; root++) {
    const first = takeLightest(root);
    const second = takeLightest(root);
    if (second == 0) break;
    store<u32>(weights + (root << 2), first + second);
  }
  let deepest: u32 = 0;
  for (let symbol: u32 = 0; symbol < SYMBOLS; symbol++) {
    let depth: u32 = 0;
    if (load<u32>(counts + (symbol << 2)) != 0) {
      // The last node has been hung below `root`, which is one level too many unless that node is a leaf.
      for (let node = symbol; node != root; node = <u32>load<u16>(parents + (node << 1))) depth++;
      depth = max<u32>(depth - 1, 1);
    }
    store<u8>(lengths + symbol, <u8>depth);
    deepest = max<u32>(deepest, depth);
  }
  return deepest;
}

function reverseBits(code: u32, length: u32): u32 {
  let reversed: u32 = 0;
  for (let bit: u32 = 0; bit < length; bit++) reversed |= (code >> bit & 1) << length - 1 - bit;
  return reversed;
}

const depths: u32 = <u32>memory.data(SYMBOLS);
export const CODE_LENGTH_SHIFT: u32 = 24;

/**
 * Replaces the counts of SYMBOLS symbols, u32 each, with their codes, which have their length
 * above CODE_LENGTH_SHIFT. A count of 0 stays 0. The counts must sum to less than 2^31.
 */
export function huffmanBuild(counts: u32): void {
  for (let shift: u32 = 0; buildTree(counts, shift, depths) > CODE_BITS_MAX; shift++);
  let code: u32 = 0;
  for (let length: u32 = 1; length <= CODE_BITS_MAX; length++, code <<= 1) {
    for (let symbol: u32 = 0; symbol < SYMBOLS; symbol++) {
      if (<u32>load<u8>(depths + symbol) != length) continue;
      store<u32>(counts + (symbol << 2), reverseBits(code++, length) | length << CODE_LENGTH_SHIFT);
    }
  }
  if (code > 2 << CODE_BITS_MAX) unreachable();
}
