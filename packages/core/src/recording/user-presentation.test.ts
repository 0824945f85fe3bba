import { expect, test } from 'vitest'
import { planOf } from '../experiments/index.ts'
import type { Presentation } from '../model/index.ts'
import { defineProtocol, type ProtocolDeclaration } from '../user-protocols/index.ts'
import { FirstCome } from '../user-protocols/testing/first-come.ts'
import { Recorder } from './recorder.ts'

const declaration = {
  name: 'first-come',
  family: 'crash',
  shape: 'decision',
  node: FirstCome,
} satisfies ProtocolDeclaration<FirstCome>

const presentation: Presentation<FirstCome> = {
  summary: ({ chosen }) => ({
    standing: chosen ? 'decided' : 'follows',
    role: chosen ? 'knows it' : 'asks',
  }),
  message: () => ({ sense: 'asks', text: 'asks node 0' }),
  caption: () => ({ title: 'Node 0 chooses.', reason: 'All others ask it.' }),
}

function filmed(protocol: ProtocolDeclaration<FirstCome>) {
  const recorder = new Recorder(planOf({ protocol: defineProtocol(protocol), seed: 1 }))
  while (!recorder.advance(1_000));
  return recorder.film()
}

test('a user’s protocol is recorded with its presentation', () => {
  const film = filmed({ ...declaration, presentation })
  expect(film.glances[1]?.at(-1)?.glance).toEqual({ standing: 'decided', role: 'knows it' })
  expect(film.told).toEqual([
    { atMicros: 0, title: 'Node 0 chooses.', reason: 'All others ask it.' },
  ])
  expect(film.messages[0]?.glance.text).toBe('asks node 0')
})

test('a protocol without a presentation is recorded by its roles', () => {
  const film = filmed({ ...declaration, name: 'first-come-plain' })
  expect(film.glances[1]?.at(-1)?.glance).toEqual({ standing: 'follows', role: 'node' })
  expect(film.told[0]?.title).toBe('3 nodes are up.')
  expect(film.family.votes).toBeUndefined()
})
