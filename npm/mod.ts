/** The library's entry point. It is small: only the owner of a database loads the server. */

export { destroy, open } from "./node/database.ts";
export { start } from "./start.ts";
