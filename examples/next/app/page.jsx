import { db } from "./db.js";

export const dynamic = "force-dynamic";

export default async function Page() {
  return <p>{`Visit ${await db.incr("visits")}`}</p>;
}
