// Binary data in HTML at seven bits for each character, an eighth smaller than base64. The four
// characters that HTML or a line-end conversion would alter get their eighth bit set.
// scenarios/page/html.c has the same encoder.

const UNSAFE = '\0\n\r<';

export function encodeBase128(bytes: Uint8Array): string {
  let text = '';
  for (let bit = 0; bit < 8 * bytes.length; bit += 7) {
    const pair = (bytes[bit >> 3] << 8) | bytes[(bit >> 3) + 1];
    const code = (pair >> (9 - (bit & 7))) & 127;
    text += String.fromCharCode(UNSAFE.includes(String.fromCharCode(code)) ? code | 128 : code);
  }
  return text;
}

/** The page's loader contains a copy of this function, so it must use nothing outside itself. */
export function decodeBase128(text: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(Math.floor((text.length * 7) / 8));
  for (let i = 0, at = 0, bits = 0, count = 0; i < text.length; i++) {
    bits = ((bits & 127) << 7) | (text.charCodeAt(i) & 127);
    count += 7;
    if (count >= 8) {
      count -= 8;
      bytes[at++] = bits >> count;
    }
  }
  return bytes;
}
