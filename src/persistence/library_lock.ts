/** Marks a directory of the library. Unlike the engines' locks, it keeps out an opener with any options. */
export const LIBRARY_LOCK = "aikv.lock";
