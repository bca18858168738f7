import { open } from "aikv";

// Each route, worker and hot reload opens it again, and they all share it.
export const db = await open("./data");
