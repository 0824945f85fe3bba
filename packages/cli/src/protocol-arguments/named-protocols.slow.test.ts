import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

/** A copy of Paxos that leaves the file `NAME.loaded` when it is imported. */
function paxosNamed(name: string): string {
  return `import { writeFileSync } from 'node:fs'
import { defineProtocol, protocolNamed } from 'quorate'
writeFileSync('${name}.loaded', '')
export default defineProtocol({ ...protocolNamed('paxos'), name: '${name}' })`
}

test('a file that only a comment names is not executed', async () => {
  const folder = folderWith({
    'old.ts': paxosNamed('old'),
    'scenario.yaml': '# protocol: ./old.ts\n# protocol: ./absent.ts\nprotocol: paxos\nnodes: 3\n',
  })
  expect(await quorateIn(folder, 'run', 'scenario.yaml')).toMatchObject({ exitCode: 0 })
  expect(existsSync(join(folder, 'old.loaded'))).toBe(false)
})

test('a scenario, and then its trace, may name a file with a space, without quotes', async () => {
  const folder = folderWith({
    'my protocol.ts': paxosNamed('mine'),
    'scenario.yaml': 'protocol: ./my protocol.ts\nnodes: 3\n',
  })
  const run = await quorateIn(folder, 'run', 'scenario.yaml', '--trace', 'run.trace', '--json')
  expect(JSON.parse(run.stdout)).toMatchObject({ protocol: './my protocol.ts', verdict: 'held' })
  expect(await quorateIn(folder, 'replay', 'run.trace')).toMatchObject({ exitCode: 0, stderr: '' })
})

test.for(['./a.ts --vary protocol=./a.ts,./b.ts', 'sweep.yaml'])(
  'quorate sweep %s loads each protocol that it varies',
  async (words) => {
    const folder = folderWith({
      'a.ts': paxosNamed('a'),
      'b.ts': paxosNamed('b'),
      'sweep.yaml': 'scenario:\n  protocol: ./a.ts\nvary:\n  protocol: [./a.ts, ./b.ts]\n',
    })
    const { stdout } = await quorateIn(
      folder,
      'sweep',
      ...words.split(' '),
      '--runs',
      '1',
      '--threads',
      '1',
      '--json',
    )
    expect(JSON.parse(stdout)).toMatchObject({
      points: [{ label: 'protocol ./a.ts' }, { label: 'protocol ./b.ts' }],
      crashed: [],
    })
  },
)

test.for([
  'list ./absent.ts',
  'run flp --protocol ./absent.ts',
  'run {"protocol":"./absent.ts"}',
  'lab scenario.yaml --no-open',
  'compare scenario.yaml',
  'check ./absent.ts --worlds',
  'sweep scenario.yaml',
])('quorate %s looks for the file of its protocol', async (words) => {
  const folder = folderWith({ 'scenario.yaml': 'protocol: ./absent.ts\n' })
  expect(await quorateIn(folder, ...words.split(' '))).toMatchObject({
    exitCode: 2,
    stderr: 'quorate: there is no file ./absent.ts\n',
  })
})
