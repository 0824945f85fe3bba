import type { Presentation } from '@quorate/protocol-api'
import { defineProtocol, type ProtocolDeclaration } from '@quorate/protocols/define-protocol'
import { FirstCome } from '@quorate/protocols/define-protocol/testing/first-come'
import { planOf } from '@quorate/simulator/experiments'
import { expect, test } from 'vitest'
import { Recorder } from './recorder.ts'

const declaration = {
  name: 'first-come',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
} satisfies ProtocolDeclaration<FirstCome>

const presentation: Presentation<FirstCome> = {
  summary: ({ chosen }) => ({
    status: chosen ? 'decided' : 'follower',
    role: chosen ? 'knows it' : 'asks',
  }),
  message: () => ({ kind: 'request', text: 'asks node 0' }),
  caption: () => ({ title: 'Node 0 chooses.', reason: 'All others ask it.' }),
}

function recordRun(protocol: ProtocolDeclaration<FirstCome>) {
  const recorder = new Recorder(planOf({ protocol: defineProtocol(protocol), seed: 1 }))
  while (!recorder.advance(1_000));
  return recorder.takeWindow()
}

test('a user’s protocol is recorded with its presentation', () => {
  const recording = recordRun({ ...declaration, presentation })
  expect(recording.nodeStates[1]?.at(-1)?.summary).toEqual({
    status: 'decided',
    role: 'knows it',
  })
  expect(recording.captions).toEqual([
    { atMicros: 0, title: 'Node 0 chooses.', reason: 'All others ask it.' },
  ])
  expect(recording.messages[0]?.summary.text).toBe('asks node 0')
})

test('a protocol without a presentation is recorded by its roles', () => {
  const recording = recordRun({ ...declaration, name: 'first-come-plain' })
  expect(recording.nodeStates[1]?.at(-1)?.summary).toEqual({ status: 'follower', role: 'node' })
  expect(recording.captions[0]?.title).toBe('3 nodes are up.')
  expect(recording.family.votes).toBeUndefined()
})

test('a run in which a node sends to itself is recorded, without a flight for that message', () => {
  class AsksItself extends FirstCome {
    override propose(command: { readonly kind: 'propose'; readonly value: Uint8Array }): void {
      this.host.send(this.host.self, { kind: 'chosen', value: command.value })
    }
  }
  const recording = recordRun({ ...declaration, node: AsksItself })
  expect(recording.messages).toEqual([])
  const receivers = recording.steps.filter(({ title }) => title.includes('chosen'))
  expect(new Set(receivers.map(({ node }) => node))).toEqual(new Set([0, 1, 2]))
})
