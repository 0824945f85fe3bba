/**
 * The user's functions that run in the harness itself, such as `command`, `requests` and the properties. The harness
 * reports only what has run: the code in a property that describes a violation never runs in a test that holds.
 */

import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { isTypeScript } from '@quorate/user-code/loader/file-kinds'
import { compiledCode, jobFiles } from '@quorate/user-code/loader/job-files'
import { copyQuery } from '@quorate/user-code/loader/module-copies'
import { CompiledText } from './compiled-text.ts'
import type { CoverageFact } from './coverage-facts.ts'
import { FunctionRecorder, type RecordedFunction } from './function-recorder.ts'

/** V8 has one recording per thread, which the tests in that thread share. */
let recorder: FunctionRecorder | undefined
let users = 0
/** By URL and offset: the functions that have run. */
const scripts = new Map<string, Map<number, RecordedFunction>>()

/** @returns the function that ends the caller's use of the recording */
export function recordHarness(): () => void {
  if (users++ === 0) recorder = FunctionRecorder.start()
  return () => {
    if (--users > 0) return
    recorder?.stop()
    recorder = undefined
  }
}

/** The same for the import of a system's file, with which a test begins. What has run is kept for that test. */
export function recordImport(): () => void {
  if (users === 0) scripts.clear()
  const stop = recordHarness()
  return () => {
    if (users === 1) update()
    stop()
  }
}

/** The functions that have run in this thread. Undefined if that cannot be known. */
export function harnessFacts(): CoverageFact[] | undefined {
  if (!recorder) return undefined
  update()
  return [...scripts].flatMap(([url, ran]) => textOf(url)?.factsOf([...ran.values()]) ?? [])
}

function update(): void {
  for (const { url, functions } of recorder?.take() ?? []) {
    const ran = scripts.get(url) ?? new Map()
    for (const one of functions) if (one.hasRun) ran.set(one.start, one)
    if (ran.size > 0) scripts.set(url, ran)
  }
}

/** Undefined for a file that no job has loaded, such as the test of a program that calls the library. */
function textOf(url: string): CompiledText | undefined {
  const path = fileURLToPath(url)
  const file = jobFiles.find(path)
  if ((isTypeScript(path) && !file) || !existsSync(path)) return undefined
  // The loader compiles an ES module again if CommonJS requires it.
  const isRequired = file?.format === 'module' && copyQuery(url) === undefined
  const { code } = (isRequired ? jobFiles.get(path, 'commonjs') : file) ?? {}
  return new CompiledText(path, code ?? compiledCode(path), code !== undefined)
}
