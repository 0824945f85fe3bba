import { expect, onTestFinished, test, vi } from 'vitest'
import { runBench } from './testing/run-bench.ts'

/** Makes the benchmark check each protocol without its fix, so that a version that it takes for correct is violated. */
const withoutFixes = `import { registerHooks } from 'node:module'
registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context)
    if (!url.endsWith('/bugs.bench.ts')) return loaded
    return { ...loaded, source: String(loaded.source).replace('{ fixed: 1 }', '{ fixed: 0 }') }
  },
})`

test('a false alarm makes the benchmark fail', () => {
  vi.stubEnv('NODE_OPTIONS', `--import=data:text/javascript,${encodeURIComponent(withoutFixes)}`)
  onTestFinished(() => void vi.unstubAllEnvs())
  const { status, stdout, stderr } = runBench('bugs', '--tiny', '--part', 'fixed')
  expect(status, stderr).toBe(1)
  expect(stdout).toMatch(/^false alarms +1 of 1$/m)
})
