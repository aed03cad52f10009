/** How Vite reads the sources of the page, for the build and for the development server. */
import { fileURLToPath } from 'node:url';
import { defaultClientConditions } from 'vite';

export const projectFolder = fileURLToPath(new URL('..', import.meta.url));

/** Where the page lives at a gateway. */
export const BASE = '/ui/';

/**
 * Browsers that know `light-dark()`. For older ones Vite would rewrite it into what follows the system alone, and the
 * switch for dark and light would do nothing.
 */
const CSS_TARGET = ['chrome123', 'firefox120', 'safari17.5'];

/** @type {import('vite').InlineConfig} */
export const viteOptions = {
  configFile: false,
  root: projectFolder,
  base: BASE,
  publicDir: false,
  // Libraries of this repository are read from their sources, so that the page needs nothing compiled.
  resolve: { conditions: ['@muster/source', ...defaultClientConditions] },
  // Scripts find each other below any path of a proxy. The gateway adapts the document itself.
  experimental: { renderBuiltUrl: (_, { hostType }) => (hostType === 'html' ? undefined : { relative: true }) },
  worker: { format: 'es' },
  css: { modules: { localsConvention: 'camelCaseOnly' } },
  build: {
    outDir: 'dist/web',
    emptyOutDir: true,
    target: 'es2022',
    cssTarget: CSS_TARGET,
    cssCodeSplit: false,
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    // `use client` in a package matters only to React on a server.
    rolldownOptions: { onwarn: (warning, warn) => warning.code === 'MODULE_LEVEL_DIRECTIVE' || warn(warning) },
  },
};
