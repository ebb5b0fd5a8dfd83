import { defineConfig } from 'vite';
import { singleFile } from './tools/single-file';

// The mode "page" builds the frame of a report. "playground" adds the live cluster and the course.
export default defineConfig(({ mode }) => ({
  plugins: [singleFile('src/index.html', `${mode}.html`)],
  build: {
    target: 'es2022',
    minify: process.env.PAGE_QUICK ? 'esbuild' : 'terser',
    terserOptions: { compress: { passes: 3 } },
    emptyOutDir: false,
    reportCompressedSize: false,
    rollupOptions: {
      input: mode === 'playground' ? 'src/playground.tsx' : 'src/main.tsx',
      output: { format: 'iife' },
    },
  },
}));
