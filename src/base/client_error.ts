/** A command is refused before it has replied or changed anything. The message is its error reply. */
export class ClientError extends Error {
  override readonly name: string = "ClientError";
}

/** Wraps a handler that may throw `ClientError`. */
export function withClientErrors<
  Call extends { readonly reply: { error(text: string): void } },
>(handler: (call: Call) => void): (call: Call) => void {
  return (call) => {
    try {
      handler(call);
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      call.reply.error(error.message);
    }
  };
}
