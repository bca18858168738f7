/**
 * The ABI of the search module: every export, flat. Only numbers cross it, and a function
 * that runs out of memory says so in its result. The module has a memory of its own, so
 * indexes take nothing from the 4 GiB of the key space.
 */
export {
  alloc,
  free,
  memoryInit,
  memoryLimitPages,
  memoryUsed,
} from "../base/memory";
export { memoryCheck } from "../base/_memory_check";
export { setHashSeed } from "../base/siphash";
export * from "./vector/exports";
