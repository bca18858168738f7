import { db } from "../db.js";

export async function GET() {
  return Response.json({ visits: Number(await db.get("visits")) });
}
