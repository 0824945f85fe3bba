import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'
import { blocksOf, textOf } from '../testing/page-shell.ts'

const page = textOf('docs/design/lease-lock.md')

const [schema, declaration, node, monitor = '', fix = '', goal = ''] = blocksOf('ts', page)
const [firstCheck = '', secondCheck = '', thirdCheck = '', lastCheck = ''] = blocksOf('sh', page)
const [counterexample = '', verdict = ''] = blocksOf('text', page)

const withMember = (file: string, member: string) => file.replace(/\}\)\n$/, `\n${member}})\n`)
const modelled = [schema, node, declaration].join('\n')
const monitored = withMember(modelled, monitor)
const finished = withMember(monitored.replace('  start() {}\n', fix), goal)

function runOn(file: string, command: string) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'lease-lock.ts'), file)
  return quorateIn(folder, ...command.trim().split(' ').slice(2), '--threads', '1')
}

/** The page leaves out some output, and marks the gaps with `...`. */
function expectPrinted(stdout: string, block: string) {
  for (const part of block.split(/\.\.\.\n/)) expect(stdout).toContain(part)
}

test('the first lock satisfies its model', { tags: 'long' }, async () => {
  expect((await runOn(modelled, firstCheck)).stdout).toMatch(/^✓ held.*✓ linearizability/s)
})

test('the monitor finds the counterexample that the page shows', async () => {
  expectPrinted((await runOn(monitored, secondCheck)).stdout, counterexample)
})

test('the finished lock is the example, and holds', { tags: 'long' }, async () => {
  expect(textOf('examples/protocols/lease-lock.ts').replace(/^(\/\/.*\n)+/, '')).toBe(finished)
  expectPrinted((await runOn(finished, thirdCheck)).stdout, verdict)
})

test('the goal fails if start sets no timer', async () => {
  const file = finished.replace(fix, fix.replace(/.*setTimer.*\n/, ''))
  expect((await runOn(file, lastCheck)).stdout).toMatch(/^× violated: .* ‘the lock becomes free’/)
})
