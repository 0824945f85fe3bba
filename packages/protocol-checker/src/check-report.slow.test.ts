import { defineProtocol } from '@quorate/protocols/define-protocol'
import { FirstCome } from '@quorate/protocols/define-protocol/testing/first-come'
import { expect, test } from 'vitest'
import { check } from './check.ts'

test('an interrupted check gives that as its reason, and not the limit of an earlier world', async () => {
  const controller = new AbortController()
  const report = await check('paxos', {
    states: 10,
    steps: 1e9,
    threads: 1,
    signal: controller.signal,
    // The check explores its worlds after the first few hundred simulations.
    onProgress: (line) => {
      if (/^simulations: ([4-9]\d\d|\d+,)/.test(line)) controller.abort()
    },
  })
  expect(report.worlds.at(-1)?.because).toContain('raise the limit')
  expect(report).toMatchObject({
    verdict: 'inconclusive',
    because: 'interrupted during the deep search; no violation so far',
  })
})

test('the evidence for agreement says that all proposals were equal only if no run had two', async () => {
  const protocol = defineProtocol({
    name: 'evidence-of-agreement',
    family: 'crash',
    shape: 'decision',
    node: FirstCome,
  })
  const evidenceFor = async (values: readonly string[]) => {
    const commands = values.map((propose, index) => ({ propose, node: 1 - index }))
    const world = { name: 'proposers', nodes: 2, commands }
    const { properties } = await check(protocol.name, { steps: 0, world })
    // The report's text calls this property `agreement`.
    return properties.find(({ name }) => name === 'agreement')?.examined?.text
  }
  expect(await evidenceFor(['a'])).toBe('1 decision, compared on 2 nodes; all proposals were equal')
  expect(await evidenceFor(['a', 'b'])).toBe('1 decision, compared on 2 nodes')
})
