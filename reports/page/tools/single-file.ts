// A Vite plug-in that packs script, styles and fonts into one HTML file.
//
// The script, which includes the styles, is stored gzipped at half its size. The content security
// policy allows only this script, by its hash, and forbids every network request.
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import type { Plugin } from 'vite';
import { fontFaces } from './fonts';

function selfExtracting(code: string): string {
  return `(async () => {
  const text = atob("${gzipSync(code, { level: 9 }).toString('base64')}");
  const bytes = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
  const stream = new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"));
  const script = document.createElement("script");
  script.text = await new Response(stream).text();
  document.body.append(script);
})()`;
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

export function singleFile(templatePath: string): Plugin {
  return {
    name: 'single-file',
    enforce: 'post',
    async generateBundle(_, bundle) {
      let code = '';

      for (const [name, file] of Object.entries(bundle)) {
        if (file.type === 'chunk') code += file.code;

        delete bundle[name];
      }
      const loader = selfExtracting(code);
      const parts: Record<string, string> = {
        policy: `<meta http-equiv="Content-Security-Policy" content="${policy([loader, code])}">`,
        style: `<style>${await fontFaces()}</style>`,
        script: `<script>${loader}</script>`,
      };
      const template = await readFile(templatePath, 'utf8');
      const source = template.replace(/<!--build:(\w+)-->/g, (_, part) => parts[part]);
      this.emitFile({ type: 'asset', fileName: 'index.html', source });
    },
  };
}
