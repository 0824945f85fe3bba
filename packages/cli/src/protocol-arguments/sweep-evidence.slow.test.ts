import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const protocol = `import { bytes, defineProtocol, machine, type RequestId, union } from 'quorate'
import { isLarge } from './sizes.ts'

class Echo extends machine({
  state: {},
  message: union({ note: { value: bytes } }),
  record: union({}),
  command: union({ propose: { value: bytes } }),
  timers: [],
  parameters: {},
}) {
  start(): void {}
  propose({ value }: { readonly value: Uint8Array }, request: RequestId): void {
    this.host.reply(request, { kind: 'done', result: value })
    if (isLarge(this.host.nodes.length))
      this.broadcast({ kind: 'note', value }) // Größe: 大
    else this.host.send(this.host.self, { kind: 'note', value })
  }
  receive(from: number, { value }: { readonly value: Uint8Array }): void {
    if (from !== this.host.self) {
      // A comment is not code.
      type Neither = 'is a type'
      throw new Error('a peer')
    }
    this.host.output({ kind: 'decided', value })
  }
  timeout(): void {}
  apply(): void {}
}

export default defineProtocol({
  name: 'echo', family: 'crash', shape: 'decision', node: Echo,
  sometimes: [{ property: 'nine nodes', holds: ({ nodes }) => nodes.size === 9 }],
})
`
const sizes = `export function isLarge(nodes: number): boolean {
  if (nodes < 9) return false
  return true
}
`

test('a sweep shows what its runs never reached, also from its results file', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'echo.ts'), protocol)
  writeFileSync(join(folder, 'sizes.ts'), sizes)
  const flags = [
    '--runs',
    '4',
    '--threads',
    '2',
    '--property',
    'integrity',
    '--property',
    'nine nodes',
  ]
  const sweep = (...more: string[]) =>
    quorateIn(folder, 'sweep', './echo.ts', ...flags, '--results', 'results.jsonl', ...more)

  const { exitCode, stdout } = await sweep('--html', 'sweep.html')
  expect(stdout).toContain("inconclusive  as a whole: no run reached 'nine nodes'")
  expect(stdout).toMatch(/a decision +in 4 runs \(100%\)/)
  expect(stdout).toMatch(/Lines that never ran\n +echo.ts: 16, 23\n +sizes.ts: 3\n/)
  expect(exitCode).toBe(3)
  expect(readFileSync(join(folder, 'sweep.html'), 'utf8')).toContain('echo.ts: 16, 23')

  const resumed = await sweep('--json')
  expect(resumed.stderr).toContain('has 4 of 4 runs')
  expect(JSON.parse(resumed.stdout)).toMatchObject({
    verdict: 'inconclusive',
    evidence: [
      { name: 'a decision', reached: true, runs: 4 },
      { name: 'a decision after a restart', reached: false, runs: 0 },
      { name: 'nine nodes', reached: false, runs: 0 },
    ],
    linesNeverRun: { 'echo.ts': [16, 23], 'sizes.ts': [3] },
    coveredRuns: 4,
  })
})
