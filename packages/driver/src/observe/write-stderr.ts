/**
 * Writes Volley's own output to stderr. Write errors (a closed terminal, a pipe to `head`) must not crash the user's
 * script.
 */
export function writeStderr(text: string | Uint8Array, stream: NodeJS.WritableStream = process.stderr): void {
  stream.write(text, (error) => {
    // This callback runs before the stream emits the error. A script with its own listener still receives it.
    if (error && stream.listenerCount("error") === 0) stream.once("error", ignore);
  });
}

function ignore(): void {
  // The stream is closed, so there is nowhere to report the error.
}
