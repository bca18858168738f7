/** Ends this process if a run never yields, which no limit in virtual time can notice. */

const RUN_MS_MAX = 600_000;

const PROGRAM = `let timer;
onmessage = ({ data }) => {
  clearTimeout(timer);
  timer = setTimeout(() => {
    Deno.stderr.writeSync(new TextEncoder().encode(data));
    Deno.kill(${Deno.pid}, "SIGKILL");
  }, ${RUN_MS_MAX});
};`;

export class Watchdog implements Disposable {
  readonly #worker = new Worker(
    `data:text/javascript,${encodeURIComponent(PROGRAM)}`,
    { type: "module" },
  );

  /** A run begins. The text is printed if it hangs. */
  reset(text: string): void {
    this.#worker.postMessage(`A run hangs. ${text}\n`);
  }

  [Symbol.dispose](): void {
    this.#worker.terminate();
  }
}
