import { expect, test } from 'vitest'
import {
  challengeBytes,
  type Hello,
  type LocalNode,
  magic,
  refusalOf,
  suggestsOtherCluster,
  version,
} from './handshake.ts'

const local: LocalNode = {
  protocol: 'raft',
  cluster: 'shop',
  self: 0,
  nodes: 2,
  clientPort: 0,
  keys: undefined,
}
const hello: Hello = {
  kind: 'hello',
  magic,
  version,
  protocol: 'raft',
  cluster: 'shop',
  from: 1,
  to: 0,
  clientPort: 0,
  challenge: new Uint8Array(challengeBytes),
}

function refusalWith(change: Partial<Hello>): string {
  return refusalOf({ ...hello, ...change }, local, false) ?? expect.unreachable('it is accepted')
}

test.for([{ cluster: 'bank' }, { to: 1 }, { from: 2 }])(
  'the refusal of a hello with %j suggests another cluster',
  (change) => {
    expect(refusalWith(change)).toSatisfy(suggestsOtherCluster)
  },
)

test('the refusal of an old wire version does not suggest another cluster', () => {
  expect(refusalWith({ version: 0 })).not.toSatisfy(suggestsOtherCluster)
})
