import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

const hello = `import { defineProtocol, machine, natural, union } from 'quorate'
class Hello extends machine({
  state: { heard: natural }, message: union({ hello: {} }), record: union({}), command: union({}), timers: [], parameters: {},
}) {
  start() { this.broadcast({ kind: 'hello' }) }
  receive() { this.heard += 1 }
  propose() {}
  apply() {}
  timeout() {}
}
export default defineProtocol({
  name: 'hello', family: 'crash', shape: 'none', node: Hello, channels: 'reliable', crashes: 'stop',
  invariants: [{
    property: 'each greeting arrives once',
    broken: (nodes) => [...nodes.values()].some((node) => node.heard > node.host.peers.length) ? { nodes: [], message: 'twice' } : undefined,
  }],
  worlds: [{ name: 'a duplicate', nodes: 3, commands: [], bounds: { duplications: 1 } }],
})
`

test('every command names the assumption that a duplicate on a reliable channel breaks', async () => {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'hello.js'), hello)
  for (const command of [
    'check ./hello.js --threads 1 --trace found.json',
    'replay found.json',
    'run ./hello.js --fault duplicate:100%@0s --trace run.trace',
    'replay run.trace',
    'sweep ./hello.js --fault duplicate:100%@0s --runs 1 --threads 1',
  ]) {
    const { exitCode, stdout } = await quorateIn(folder, ...command.split(' '))
    expect([exitCode, stdout.split('\n')[0]], command).toEqual([
      1,
      '× violated: hello breaks the property ‘each greeting arrives once’, outside its assumption that no message arrives twice: twice.',
    ])
  }
})
