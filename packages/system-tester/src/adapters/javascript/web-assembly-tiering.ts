import { whenLoaded } from './module-loading.ts'

/** About 150 times V8's default, and close to the largest value that the flag takes. */
const tieringBudget = 2_000_000_000

/**
 * After a few responses, V8 optimizes the WebAssembly with which `fetch` parses HTTP. That costs more than it saves
 * before the host is killed. WebAssembly that runs for long is still optimized, and JavaScript is not affected.
 *
 * The flag is set late, since V8 rejects the code cache of Node.js's own modules once a flag differs.
 */
export function delayWebAssemblyOptimizer(): void {
  whenLoaded('internal/deps/undici/undici', () =>
    process
      .getBuiltinModule('node:v8')
      .setFlagsFromString(`--wasm-tiering-budget=${tieringBudget}`),
  )
}
