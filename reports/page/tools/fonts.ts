// The page's two fonts, reduced to the characters and weights in use. Other characters fall back
// to the system's fonts.
import { readFile } from 'node:fs/promises';
import subsetFont from 'subset-font';

const ASCII = String.fromCharCode(...Array.from({ length: 95 }, (_, i) => 32 + i));
const CHARACTERS = `${ASCII}\u00a0µ·×–−‘’“”…‹›ã`;

/** Headlines are sentences, and do without these. */
const SIGNS = /[\\^`|~@&{}*×‹›·ã]/g;

const FONTS = [
  { family: 'Inter', name: 'inter', min: 400, max: 600, characters: CHARACTERS },
  {
    family: 'Source Serif',
    name: 'source-serif-4',
    min: 500,
    max: 500,
    characters: CHARACTERS.replace(SIGNS, ''),
  },
];

/** CSS rules that embed the fonts. */
export async function fontFaces(): Promise<string> {
  let css =
    '/* Inter (c) The Inter Project Authors, Source Serif 4 (c) Adobe: SIL Open Font License 1.1 */';
  for (const { family, name, min, max, characters } of FONTS) {
    const path = `node_modules/@fontsource-variable/${name}/files/${name}-latin-wght-normal.woff2`;
    const options = {
      targetFormat: 'woff2',
      variationAxes: { wght: min === max ? min : { min, max } },
      keepFeatures: ['kern', 'tnum'],
      noHinting: true,
    } as const;
    const font = await subsetFont(await readFile(path), characters, options);
    const source = `url(data:font/woff2;base64,${font.toString('base64')})`;
    css += `@font-face{font-family:"${family}";font-weight:${min} ${max};src:${source}}`;
  }
  return css;
}
