import { open } from "aikv";

const db = await open("clicks"); // in the origin private file system
const button = document.querySelector("button");
const show = (count) => button.textContent = `Clicks: ${count ?? 0}`;

// Runs now, and again whenever any tab changes the key.
await db.live((db) => db.get("clicks"), show);
button.onclick = () => db.incr("clicks");
