import { EngineError } from './types';

/** Decodes a block of data that scenarios/page/html.c has written. */
export async function unpack(base64: string): Promise<Uint8Array<ArrayBuffer>> {
  try {
    const binary = atob(base64);
    const packed = new Uint8Array(binary.length);
    for (let i = 0; i < packed.length; i++) packed[i] = binary.charCodeAt(i);
    const stream = new Response(packed).body?.pipeThrough(new DecompressionStream('deflate'));
    return new Uint8Array(await new Response(stream).arrayBuffer());
  } catch {
    throw new EngineError(
      'The data in this file are missing or damaged. "fallacy report" or "fallacy page" writes a new one.',
    );
  }
}
