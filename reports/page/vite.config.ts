import { defineConfig } from 'vite';
import { singleFile } from './tools/single-file';

export default defineConfig({
  plugins: [singleFile('src/index.html')],
  build: {
    target: 'es2022',

    reportCompressedSize: false,
    rollupOptions: { input: 'src/main.tsx', output: { format: 'iife' } },
  },
});
