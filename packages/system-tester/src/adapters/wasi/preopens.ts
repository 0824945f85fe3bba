import { type CompiledModule, webAssembly } from './web-assembly.ts'

/** A directory that is open from the start. A module reaches files only through these. */
export interface Preopen {
  /** What the module calls it. */
  readonly name: string
  readonly path: string
}

/**
 * WASI has no working directory. Go takes one from PWD, so it can have the host's root. wasi-libc, which C, Rust
 * and TinyGo use, starts in `/` and cannot tell `wal` from `/wal`, so its root must be the node's directory.
 */
export function preopensOf(module: CompiledModule, directory: string): Preopen[] {
  if (isBuiltByGo(module)) return [{ name: '/', path: '/' }]
  // The second is for a program that builds its paths from PWD.
  return ['/', directory].map((name) => ({ name, path: directory }))
}

function isBuiltByGo(module: CompiledModule): boolean {
  return webAssembly.Module.customSections(module, 'producers').some((section) =>
    Buffer.from(section).includes('Go cmd/compile'),
  )
}
