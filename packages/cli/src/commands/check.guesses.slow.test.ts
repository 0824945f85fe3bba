import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const counterWith = (
  name: string,
) => `import { defineProtocol, machine, natural, union } from 'quorate'
class Counter extends machine({
  state: { count: natural },
  message: union({ none: {} }), record: union({}), command: union({ add: {} }), timers: [],
  parameters: { ${name}: { what: 'size of the table', unit: 'items', initial: 1e6, minimum: 1, maximum: 1e7 } },
}) {
  start() {}
  propose(_, request) {
    this.count += 1
    this.host.reply(request, { kind: 'done', result: new Uint8Array() })
  }
  receive() {}
  apply() {}
  timeout() {}
}
export default defineProtocol({
  name: 'counter', family: 'crash', shape: 'none', node: Counter,
  invariants: [{
    property: 'the table never overflows',
    broken: (nodes) => [...nodes.values()].some((node) => node.count > node.parameters.${name})
      ? { nodes: [], message: 'overflow' } : undefined,
  }],
})`

async function checked(name: string, threads: string) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'counter.mjs'), counterWith(name))
  const flags = [
    '--steps',
    '20000',
    '--threads',
    threads,
    '--trace',
    'bug.trace',
    '--html',
    'bug.html',
  ]
  const { exitCode, stdout } = await quorateIn(folder, 'check', './counter.mjs', ...flags)
  return { folder, exitCode, text: stdout.replaceAll(/\s+/g, ' ').replaceAll(name, 'NAME') }
}

test('a violation that needs a guess is shown as inconclusive, whatever the name and the threads', async () => {
  const { folder, exitCode, text } = await checked('window', '1')
  expect([exitCode, text]).toEqual([
    3,
    expect.stringMatching(
      /^… inconclusive: .* needs NAME=\d.*Add valuesToTry.* Causes .* with NAME=\d/,
    ),
  ])
  expect(await checked('capacity', '2')).toMatchObject({ exitCode, text })
  expect(readFileSync(join(folder, 'bug.html'), 'utf8')).toContain('<title>… inconclusive: ')
  const replayed = await quorateIn(folder, 'replay', 'bug.trace')
  expect([replayed.exitCode, replayed.stdout]).toEqual([1, expect.stringContaining('overflow')])
})

test('in JSON, the property that a guess has broken is inconclusive', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'counter.mjs'), counterWith('window'))
  const { stdout } = await quorateIn(folder, 'check', './counter.mjs', '--steps', '20000', '--json')
  expect(JSON.parse(stdout).properties).toContainEqual(
    expect.objectContaining({ name: 'the table never overflows', status: 'inconclusive' }),
  )
})
