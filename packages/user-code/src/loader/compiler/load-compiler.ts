/**
 * Loads TypeScript with a V8 code cache of our own. The cache of Node.js is made before a module runs, so it lacks the
 * functions that V8 compiles at their first call. Ours halves the time for a small file, and Node.js 20 has no other.
 */
import { readFileSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { Script } from 'node:vm'
import type TypeScript from 'typescript'
import { CachedFile } from '../cached-file.ts'

export type Compiler = typeof TypeScript

export interface LoadedCompiler {
  readonly ts: Compiler
  /** Call it after the compiler has done some work. */
  saveCodeCache(): void
}

const loaded = new Map<string, LoadedCompiler>()

export function loadCompiler(path: string): LoadedCompiler {
  const compiler = loaded.get(path) ?? evaluate(path)
  loaded.set(path, compiler)
  return compiler
}

function evaluate(path: string): LoadedCompiler {
  const { size, ctimeMs } = statSync(path)
  const file = new CachedFile([path, size, ctimeMs, process.version, process.arch], '.v8')
  const cachedData = file.read()
  const code = `(function (exports, require, module, __filename, __dirname) {${readFileSync(path, 'utf8')}\n})`
  const script = new Script(code, { filename: path, ...(cachedData && { cachedData }) })
  const module = { exports: {} }
  script.runInThisContext()(module.exports, createRequire(path), module, path, dirname(path))
  let isSaved = cachedData !== undefined && !script.cachedDataRejected
  return {
    ts: module.exports as Compiler,
    saveCodeCache() {
      // V8 would crash on a file that a power loss has damaged.
      if (!isSaved) file.write(script.createCachedData(), { flush: true })
      isSaved = true
    },
  }
}
