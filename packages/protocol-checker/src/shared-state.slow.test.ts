import { runInNewContext } from 'node:vm'
import { folderWith } from '@quorate/operating-system/testing/folder-with'
import type { Protocol } from '@quorate/protocol-api'
import { catalogue } from '@quorate/protocols'
import { sweep } from '@quorate/simulator/sweep/sweep'
import { refuseSharedState } from '@quorate/user-code/loader/shared-state'
import { expect, test } from 'vitest'
import { check } from './check.ts'

const withMonitor = (methods: string) =>
  ({
    name: 'p',
    monitors: [runInNewContext(`({ property: 'm', ${methods} })`)],
  }) as unknown as Protocol

test.each([
  ['seen', 'output(_, { node }) { if (seen.has(node)) return "twice"; seen.add(node) }'],
  [
    'last',
    'requested(_, { client }) { last = client }, replied: (_, e) => (e.client === last ? "x" : undefined)',
  ],
  ['count', 'output: () => (++count > 3 ? "many" : undefined)'],
  ['byNode', 'output(_, { node }) { byNode[node] += 1; if (byNode[0] > 1) return "x" }'],
  ['stats.count', 'output() { stats.count += 1; if (stats.count > 1) return "x" }'],
  ['this.seen', 'output(_, { node }) { if (this.seen.has(node)) return "x"; this.seen.add(node) }'],
  [
    'byTerm',
    'output(_, e) { if (byTerm.get(1).has(e.node)) return "x"; byTerm.get(1).add(e.node) }',
  ],
  ['known', 'output(_, { node }) { const isNew = !known.has(node); isNew && known.add(node) }'],
])('a monitor that keeps its state in %s is refused', (name, methods) => {
  expect(() => refuseSharedState(withMonitor(methods))).toThrow(
    `the monitor 'm' keeps state in ${name},`,
  )
})

test.each([
  ['only counts its calls', 'output(_, event) { calls += 1; log.push(event) }'],
  [
    'logs through a module that it also reads',
    'output(_, e) { lib.log.push(e); return lib.judge(e) }',
  ],
  [
    'changes its own state',
    'output({ seen }, { node }) { if (seen.has(node)) return "twice"; seen.add(node) }',
  ],
  ['changes a local variable', 'output() { let n = 0; n++; return n > 1 ? "x" : undefined }'],
  [
    'has a field with the name of a counter',
    'output(state) { calls++; return judge({ calls: state.calls }) }',
  ],
  ['counts in a loop', 'output(_, e) { e.list.forEach(() => calls++); debug && (calls += 1) }'],
  ['keeps a maximum for its author', 'output(_, e) { most = Math.max(most, e.node) }'],
  ['counts by node', 'output(_, e) { counts.set(e.node, (counts.get(e.node) ?? 0) + 1) }'],
  ['changes a local function', 'output(state) { function f() {} f.n = 1; state.n = f.n }'],
  ['calls a pure function add', 'output(state) { state.n = math.add(state.n, math.one) }'],
])('a monitor that %s is accepted', (_, methods) => {
  expect(() => refuseSharedState(withMonitor(methods))).not.toThrow()
})

test('a monitor may not read a variable that another one changes, but each has its own `this`', () => {
  const withBoth = (variable: string) => {
    const [reader] = withMonitor(`output() { if (${variable}) return "x" }`).monitors ?? []
    const [writer] = withMonitor(`output() { ${variable} = true }`).monitors ?? []
    return {
      name: 'p',
      monitors: [reader, { ...writer, property: 'other' }],
    } as unknown as Protocol
  }
  expect(() => refuseSharedState(withBoth('flag'))).toThrow("the monitor 'm' keeps state in flag")
  expect(() => refuseSharedState(withBoth('this.flag'))).not.toThrow()
})

test('an invariant that remembers an earlier state is refused, and those of the built-in protocols are not', () => {
  const broken = runInNewContext(
    '(nodes) => { if (nodes.size < most) return { nodes: [], message: "x" }; most = nodes.size }',
  )
  const protocol = { name: 'p', invariants: [{ property: 'i', broken }] } as unknown as Protocol
  expect(() => refuseSharedState(protocol)).toThrow(
    /the invariant 'i' keeps state in most.*a monitor's/,
  )
  for (const builtIn of catalogue) expect(() => refuseSharedState(builtIn)).not.toThrow()
})

test('check and sweep refuse such a monitor instead of holding', async () => {
  const protocol = `import { defineProtocol, machine, union } from 'quorate'
    class Greeter extends machine({ state: {}, message: union({}), record: union({}), command: union({}), timers: [], parameters: {} }) {
      start() { this.host.output({ kind: 'custom', name: 'hello', value: 0 }) }
      receive() {} propose() {} timeout() {} apply() {}
    }
    const seen = new Set()
    export default defineProtocol({
      name: 'shares-state', family: 'crash', shape: 'none', node: Greeter,
      monitors: [{ property: 'm', output(_, { node }) { if (!seen.has(node)) seen.add(node) } }],
    })`
  const file = `${folderWith({ 'p.mjs': protocol })}/p.mjs`
  await expect(check(file, { steps: 0 })).rejects.toThrow('keeps state in seen')
  await expect(sweep({ scenario: { protocol: file }, runs: 2 })).rejects.toThrow(
    'keeps state in seen',
  )
})
