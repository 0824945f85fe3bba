import { expect, test } from 'vitest'
import { checkNodes, worldWith } from './world-flags.ts'

type Flags = Parameters<typeof worldWith>[1]

const base = { name: 'small', nodes: 3, commands: [{ propose: 'a', node: 2 }] }

function checkedWorld(flags: Flags) {
  const world = worldWith(base, flags)
  checkNodes(world, flags)
  return world
}

test.for<[Flags, string]>([
  [{ propose: ['a@0', 'b@3'] }, "--propose 'b@3': the node must be from 0 to 2"],
  [{ write: ['a@9'], nodes: 5 }, "--write 'a@9': the node must be from 0 to 4"],
  [{ read: ['9'] }, "--read '9': the node must be from 0 to 2"],
  [{ command: ['{kind: read}@9'] }, "--command '{kind: read}@9': the node must be from 0 to 2"],
  [{ nodes: 2 }, '--nodes is 2, but the world has a request or a twin at node 2'],
  [{ twin: ['1:0', '1:2'] }, '--twin is given twice for node 1'],
  [{ disk: 'slow' }, "--disk 'slow': give instant or asynchronous"],
  [{ ignored: 'lost' }, "--ignored 'lost': give kept or consumed"],
])('the error for %j names the flag', ([flags, message]) => {
  expect(() => checkedWorld(flags)).toThrow(message)
})

test('a request may go to a node that --nodes adds', () => {
  expect(checkedWorld({ nodes: 4, propose: ['a@3', 'b@all'] }).commands).toEqual([
    { propose: 'a', node: 3 },
    { propose: 'b', node: 'all' },
  ])
})
