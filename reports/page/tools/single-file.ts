// A Vite plug-in that packs script, styles and fonts into one HTML file.
//
// The script, which includes the styles and the fonts, is stored gzipped. The content security
// policy allows only this script, by its hash, and forbids every network request.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { decodeBase128, encodeBase128 } from '../src/base/base128';
import { fontFaces } from './fonts';

const LOADER = `(async () => {
  const bytes = (${decodeBase128})(document.getElementById("code").text);
  const stream = new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"));
  const script = document.createElement("script");
  script.text = await new Response(stream).text();
  document.body.append(script);
})()`;

/** Zopfli saves 4 % over zlib, but reads only files. */
function gzip(text: string): Buffer {
  if (process.env.PAGE_QUICK) return gzipSync(text);

  const file = 'node_modules/.script.js';
  writeFileSync(file, text);
  return execFileSync('zopfli', ['--i15', '-c', file]);
}

function policy(scripts: string[]): string {
  const hashes = scripts.map((s) => `'sha256-${createHash('sha256').update(s).digest('base64')}'`);
  return [
    "default-src 'none'",
    `script-src ${hashes.join(' ')} 'wasm-unsafe-eval'`,
    'worker-src blob:',
    "style-src 'unsafe-inline'",
    'font-src data:',
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}

export function singleFile(templatePath: string, fileName: string): Plugin {
  return {
    name: 'single-file',
    enforce: 'post',
    async generateBundle(_, bundle) {
      const fonts = JSON.stringify(await fontFaces());
      let code = `document.head.appendChild(document.createElement("style")).textContent = ${fonts};`;

      for (const [name, file] of Object.entries(bundle)) {
        if (file.type === 'chunk') code += file.code;

        delete bundle[name];
      }
      const packed = encodeBase128(gzip(code));
      const parts: Record<string, string> = {
        policy: `<meta http-equiv="Content-Security-Policy" content="${policy([LOADER, code])}">`,

        script: `<script type="application/octet-stream" id="code">${packed}</script><script>${LOADER}</script>`,
      };
      const template = await readFile(templatePath, 'utf8');
      // The byte order mark overrules a web server that announces another encoding.
      const source = `\ufeff${template.replace(/<!--build:(\w+)-->/g, (_, part) => parts[part])}`;
      this.emitFile({ type: 'asset', fileName, source });
    },
  };
}
