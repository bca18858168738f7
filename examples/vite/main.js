import { open } from "aikv";

const db = await open("clicks"); // in the origin private file system
const button = document.querySelector("button");
const show = (count) => button.textContent = `Clicks: ${count ?? 0}`;

await db.subscribe("clicks", show);
show(await db.get("clicks"));
button.onclick = async () => db.publish("clicks", await db.incr("clicks"));
