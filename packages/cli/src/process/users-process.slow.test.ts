// The library runs inside a user's process, such as a test runner's, and must leave that process as it was.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import type { Profiler } from 'node:inspector'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { bundled, start } from '../testing/command.ts'

const app = "export const sign = (n) => { if (n < 0) { return 'negative' } return 'positive' }"

/** Runs a program that calls the library on a protocol of its own, and then goes on with `after`. */
function runProgram(after: string, environment: NodeJS.ProcessEnv, folder = temporaryFolder()) {
  writeFileSync(join(folder, 'app.mjs'), app)
  writeFileSync(
    join(folder, 'main.mjs'),
    `import { setTimeout as sleep } from 'node:timers/promises'
    import { run } from '${bundled('engines.js').href}'
    import { sign } from './app.mjs'
    sign(1)
    console.log((await run({ protocol: './mine.ts' })).verdict)
    await sleep(500)
    ${after}`,
  )
  return start(['new', 'mine'], {}, folder).result.then(
    () => start([], environment, folder, 'main.mjs').result,
  )
}

/** With so small a heap, the watchdog enables its debugger at once. */
const smallHeap = { NODE_OPTIONS: '--max-old-space-size=256' }

describe('after the watchdog has debugged a job', () => {
  test('a branch that never ran still counts as not covered', async () => {
    const folder = temporaryFolder()
    const NODE_V8_COVERAGE = join(folder, 'coverage')
    const result = await runProgram('debugger', { ...smallHeap, NODE_V8_COVERAGE }, folder)
    expect(result).toEqual({ exitCode: 0, stdout: 'held\n', stderr: '' })
    const neverRun = readdirSync(NODE_V8_COVERAGE)
      .flatMap((name) => JSON.parse(readFileSync(join(NODE_V8_COVERAGE, name), 'utf8')).result)
      .filter(({ url }: Profiler.ScriptCoverage) => url.endsWith('/app.mjs'))
      .flatMap(({ functions }: Profiler.ScriptCoverage) => functions.flatMap((one) => one.ranges))
      .filter(({ count }) => count === 0)
    expect(neverRun.map((range) => app.slice(range.startOffset, range.endOffset))).toEqual([
      "{ return 'negative' }",
    ])
  })

  test('each of two jobs that fill the heap is stopped, and the program goes on', async () => {
    const leaks = `const { readFileSync, writeFileSync } = await import('node:fs')
      const leak = '$& { for (const kept = []; ; ) kept.push(new Array(1e4).fill(0.5)) }'
      writeFileSync('leak.ts', readFileSync('mine.ts', 'utf8').replace(/^  propose\\(.*\\{$/m, leak))
      for (const _ of [1, 2]) await run({ protocol: './leak.ts' }).catch(({ message }) => console.log(message))`
    const { exitCode, stdout } = await runProgram(leaks, smallHeap)
    expect([exitCode, stdout.match(/out of memory/g)?.length]).toEqual([0, 2])
  })

  test("the program's own leak still ends it, at its own limit", async () => {
    const leak = `for (const kept = []; ; kept.push(new Array(1e6).fill(0.5))) {
      if (kept.length === 64) console.log('512 MB')
    }`
    const { stdout, stderr } = await runProgram(leak, smallHeap)
    expect(stdout).toBe('held\n')
    expect(stderr).toContain('heap out of memory')
  })
})

describe('under --permission', () => {
  const permission = { NODE_OPTIONS: '--permission --allow-fs-read=* --allow-fs-write=*' }
  const reason = 'cannot run under --permission of Node.js'

  test('the command refuses in one line', async () => {
    const command = join(import.meta.dirname, '../../bin/quorate.js')
    const { exitCode, stderr } = await start(['run', 'raft'], permission, undefined, command).result
    expect(exitCode).toBe(2)
    expect(stderr).toMatch(new RegExp(`^quorate: ${reason}[^\n]*\n$`))
  })

  test('the library can be imported, and a job rejects with a UsageError', async () => {
    const folder = temporaryFolder()
    writeFileSync(
      join(folder, 'main.mjs'),
      `import { run, UsageError } from '${bundled('engines.js').href}'
      await run({ protocol: 'raft' }).catch((error) => console.log(error instanceof UsageError, error.message))`,
    )
    const { stdout } = await start([], permission, folder, 'main.mjs').result
    expect(stdout).toContain(`true Quorate ${reason}`)
  })
})
