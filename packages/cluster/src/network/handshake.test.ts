import { expect, test } from 'vitest'
import {
  challengeBytes,
  type Hello,
  type LocalNode,
  magic,
  refusalOf,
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

test.for([
  [{ cluster: 'bank' }, 'other cluster'],
  [{ to: 1 }, 'other cluster'],
  [{ from: 2 }, 'other cluster'],
  [{ protocol: 'pbft' }, 'other'],
  [{ version: 0 }, 'other'],
] as const)('a hello with %j is refused as "%s"', ([change, kind]) => {
  const refusal =
    refusalOf({ ...hello, ...change }, local, false) ?? expect.unreachable('it is accepted')
  expect(refusal.kind).toBe(kind)
})
