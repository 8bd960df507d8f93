/** Passes a copy of everything that is written to a stream to `copy`, which on a cluster sends it to the driver. */
export function copyWrites(stream: NodeJS.WriteStream, copy: (text: string) => void): void {
  const write = stream.write.bind(stream) as (chunk: string | Uint8Array, ...rest: unknown[]) => boolean;
  const decoder = new TextDecoder();
  stream.write = ((chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const result = write(chunk, ...rest);
    copy(typeof chunk === "string" ? chunk : decoder.decode(chunk, { stream: true }));
    return result;
  }) as typeof stream.write;
}
