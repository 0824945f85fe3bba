import { expect, test } from 'vitest'
import { clockNotice } from './notices.ts'

function textFor(offsets: Record<string, number>): string | undefined {
  const peers = Object.entries(offsets).map(([peerAddress, clockOffsetSeconds]) => ({
    name: 'peer',
    inbound: false,
    height: 0,
    peerAddress,
    clockOffsetSeconds,
  }))
  return clockNotice(peers)?.text
}

test("the teacher's wrong clock has one vote, although three nodes use it", () => {
  const ofStudent = { '10.0.0.1:1': 600, '10.0.0.1:2': 600, '10.0.0.1:3': 600, '10.0.0.3:1': 0 }
  expect(textFor(ofStudent)).toMatch(/^The clock of peer at 10.0.0.1:1 is 10 min ahead/)
  const ofTeacher = { '127.0.0.1:2': 0, '[::1]:3': 0, '10.0.0.2:1': -600, '10.0.0.3:1': -600 }
  expect(textFor(ofTeacher)).toMatch(/^This computer's clock is 10 min ahead/)
})
