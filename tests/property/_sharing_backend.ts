/** A stand-in for the server of a shared database: one list, one channel, and a log. */

import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { outcomeUnknown } from "../../src/sharing/errors.ts";

const textOf = (part) => typeof part === "string" ? part : fromBytes(part);

export class ListBackend {
  closeTimeoutMs = 5000;
  discardCount = 0;
  /** The items that are in the log, or on their way there. */
  items;
  #unlogged = [];
  #gated = [];
  #isWriteDue = false;
  #isFirstWrite = true;
  #feeds = new Set();

  /** @param host has `log`, an array of writes; `after`; `mayTear`, which can kill it; and `close` */
  constructor(owner, host) {
    this.owner = owner;
    this.host = host;
    if (host.log.at(-1)?.isTorn) host.log.pop(), this.isTorn = true;
    this.items = host.log.flatMap(({ items }) => items);
    for (const { lines } of host.log) {
      for (const line of lines.split(/(?<=\n)/)) owner.journal.read(line);
    }
    if (this.isTorn) owner.distrustJournal();
  }

  #writeSoon() {
    if (this.#isWriteDue) return;
    this.#isWriteDue = true;
    this.host.after(2, () => this.#write());
  }

  #write() {
    const lines = this.owner.takeAnnotations(this.#isFirstWrite);
    const write = { items: this.#unlogged.splice(0), lines, isTorn: false };
    this.#isWriteDue = this.#isFirstWrite = false;
    this.host.log.push(write);
    if (this.host.mayTear(write)) return;
    for (const release of this.#gated.splice(0)) release();
  }

  whenCommitted(release) {
    if (this.#unlogged.length === 0) return release();
    this.#gated.push(release);
    this.#writeSoon();
  }

  annotateLog() {
    if (this.owner.hasAnnotations) this.#write();
  }

  meet(_demands, done) {
    done();
  }

  close() {
    const { owner, host } = this;
    const look = () => {
      if (!owner.flush()) return host.after(1, look);
      owner.dismiss();
      owner.end();
      host.close();
    };
    owner.drain();
    look();
  }

  room = { hold() {}, release() {}, whenRoom() {} };

  openSession() {
    const own = new Set();
    return {
      isSettled: true,
      isAnswered: true,
      checkpoint: () => true,
      restore() {},
      stop() {},
      request: (call) => this.#run(call, own),
      close: () => own.forEach((feed) => this.#feeds.delete(feed)),
    };
  }

  #run(call, own) {
    if (call.verb === "feed") {
      own.add(call);
      this.#feeds.add(call);
      return call.onResumption({ db: 0, user: "" });
    }
    const commands = call.commands.map((parts) => parts.map(textOf));
    const allowed = { PUSH: ["none", "unlogged"], PUBLISH: ["none"] };
    if (
      commands.some(([name]) => allowed[name]?.includes(call.doubt) === false)
    ) {
      return call.onFailure(outcomeUnknown("the owner has ended"));
    }
    for (const [name, item] of commands) {
      if (name === "PUBLISH") {
        for (const feed of this.#feeds) feed.onReply(toBytes(item));
      } else if (name === "SET") this.owner.publish({ aheadMs: Number(item) });
      else if (name === "PUSH") {
        call.mayWrite = true;
        this.items.push(item);
        this.#unlogged.push(item);
        this.#writeSoon();
      }
      call.onReply(toBytes(`${this.items.length}`));
    }
  }
}
