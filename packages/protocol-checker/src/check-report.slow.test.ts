import { variantNamed } from '@quorate/protocols'
import { defineProtocol } from '@quorate/protocols/define-protocol'
import { FirstCome } from '@quorate/protocols/define-protocol/testing/first-come'
import { describe, expect, test } from 'vitest'
import { check } from './check.ts'
import { noisyProtocol } from './testing/noisy-protocol.ts'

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

test('a check that is interrupted in a derived world does not name the deep search', async () => {
  const controller = new AbortController()
  const protocol = defineProtocol({
    name: 'interrupted-in-derived-world',
    family: 'crash',
    shape: 'decision',
    node: variantNamed('paxos').node,
  })
  const report = await check(protocol, {
    steps: 20_000,
    threads: 1,
    signal: controller.signal,
    // The check derives the worlds without timeouts after the short trials of the deep search.
    onProgress: (line) => {
      if (/no (other )?timeout.* states, depth/.test(line)) controller.abort()
    },
  })
  expect(report.deepSearch).toBeDefined()
  expect(report.because).toBe('interrupted; no violation so far')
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

describe('the reason why --liveness has not checked termination', () => {
  const declaration = { family: 'crash', shape: 'decision', node: FirstCome } as const
  const protocol = defineProtocol({ ...declaration, name: 'unchecked-termination' })
  const world = { name: 'one proposal', nodes: 2, commands: [{ propose: 'a', node: 0 }] }

  test.for([
    [{ search: 'breadth-first' }, /with --search breadth-first\. Leave out --search\. Or declare/],
    [{ search: 'depth-first', threads: 1 }, /with --search depth-first\. Leave out --search$/],
    [{ reduction: 'partial-order' }, /with --symmetry or --reduction/],
    [{ steps: 0 }, /--steps 0 turns off/],
    [{ states: 1000 }, /with --states or --depth/],
  ] as const)('names the option in %j', async ([options, reason]) => {
    const { because } = await check(protocol, { world, liveness: true, ...options })
    expect(because).toMatch(/^termination was not checked: it needs the deep search/)
    expect(because).toMatch(reason)
  })
})

test('a search that reaches its memory limit says how to get further', async () => {
  const protocol = noisyProtocol('out-of-memory', { atStart: 8 })
  const options = { world: 2, threads: 1 }
  const wide = await check(protocol, { ...options, search: 'breadth-first', memory: '64MB' })
  expect(wide.because).toMatch(/memory limit: give a larger --memory, or try --search depth-first$/)
  const deep = await check(protocol, { ...options, search: 'depth-first', memory: '16kB' })
  expect(deep.because).toMatch(/memory limit: give a larger --memory$/)
})
