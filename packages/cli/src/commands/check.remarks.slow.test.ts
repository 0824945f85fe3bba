import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { expect, test } from 'vitest'
import { quorateIn } from '../testing/command.ts'

/** A correct stack of plates on node 0. The specification begins on line 17. */
const fileWith = (specification: string) => `
import { defineProtocol, encode, machine, natural, union } from 'quorate'
const Result = union({ height: { plates: natural }, empty: {}, broken: { pieces: natural } })
class Stack extends machine({ state: { plates: natural }, message: union({}), record: union({}), command: union({ put: {}, take: {} }), timers: [], parameters: {} }) {
  propose({ kind }, request) {
    if (this.host.self !== 0) return this.host.reply(request, { kind: 'refused', reason: 'no stack', leader: 0 })
    const isEmpty = kind === 'take' && this.plates === 0
    if (!isEmpty) this.plates += kind === 'put' ? 1 : -1
    this.host.output({ kind: 'custom', name: kind, value: { plates: this.plates, byName: {}, ...(isEmpty && { isEmpty }) } })
    this.host.reply(request, { kind: 'done', result: encode(Result, isEmpty ? { kind: 'empty' } : { kind: 'height', plates: this.plates }) })
  }
  start() {} receive() {} timeout() {} apply() {}
}
export default defineProtocol({
  name: 'stack', family: 'crash', shape: 'none', node: Stack, defaultNodes: 2, crashes: 'stop', result: Result,
  resilience: { bound: 'f = 0', maximumFaulty: () => 0 },
  ${specification}
})`

async function check(specification: string, ...flags: string[]) {
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'stack.mjs'), fileWith(specification))
  return quorateIn(folder, 'check', './stack.mjs', '--steps', '20000', '--threads', '1', ...flags)
}

/** The remarks on a specification that keeps the verdict `held`, by property. */
async function remarksOn(specification: string): Promise<{ [property: string]: string }> {
  const { exitCode, stdout, stderr } = await check(specification, '--json')
  expect(exitCode, stdout + stderr).toBe(0)
  const remarks: { property: string; message: string }[] = JSON.parse(stdout).remarks ?? []
  return Object.fromEntries(remarks.map(({ property, message }) => [property, message]))
}

const saying = (text: string) => expect.stringContaining(text)

test('each mistaken property gets a remark, and the verdict stays', async () => {
  const remarks = await remarksOn(`invariants: [{ property: 'guard', broken(nodes) {
    if (!nodes.has(7)) return undefined
    return nodes.get(7).plates > 0 ? { nodes: [7], message: 'it has plates' } : undefined
  } }],
  monitors: [
    { property: 'branch', initial: { isHigh: false, isUsed: false }, replied(state, { result }) {
      state.isUsed = true
      if (result.plates < 0) state.isHigh = true
    } },
    { property: 'result', replied: (_, { result }) => result.plate < 0 ? 'it is negative' : undefined },
    { property: 'output', output: (_, { output }) => output.value.plate < 0 ? 'it is negative' : undefined },
    { property: 'event', replied: (_, { time }) => time < 0 ? 'it is early' : undefined },
    { property: 'correct', replied: (_, { result }) => result.pieces > 0 ? 'it is broken' : undefined },
  ],
  goals: [
    { property: 'true', eventually: ({ nodes }) => [...nodes.values()].every(({ plates }) => plates >= 0) },
    { property: 'implied', whenever: ({ nodes }) => nodes.get(0)?.plates > 1, eventually: ({ nodes }) => nodes.get(0)?.plates !== 0 },
  ],
  model: { initial: 0, step(plates, { kind }) {
    if (kind === 'drop') return [0, { kind: 'broken', pieces: plates }]
    if (kind === 'take' && plates === 0) return [0, { kind: 'empty' }]
    const next = kind === 'put' ? plates + 1 : plates - 1
    return [next, { kind: 'height', plates: next }]
  } },`)
  expect(remarks).toEqual({
    guard: saying("the invariant 'guard' never ran (stack.mjs: 19)"),
    branch: saying("the monitor 'branch' never ran (stack.mjs: 24)"),
    result: saying('reads result.plate,'),
    output: saying('reads output.value.plate,'),
    event: saying('reads time,'),
    true: saying("The goal 'true' was never false"),
    implied: saying("every simulated state that satisfied 'whenever'"),
    linearizability: saying('the model never ran (stack.mjs: 36)'),
  })
})

test('the lines of a planted bug do not count as lines that never ran', async () => {
  const { stdout } = await check(
    `mutants: [{ name: 'forgets', bug: 'it forgets', breaks: ['height'], node: class extends Stack {
      propose() { this.plates = 0 }
    } }],
    monitors: [{ property: 'height', replied: (_, { result }) => result.plates < 0 ? 'it is negative' : undefined }],
    invariants: [{ property: 'guard', broken(nodes) {
      if (!nodes.has(7)) return undefined
      return nodes.get(7).plates > 0 ? { nodes: [7], message: 'it has plates' } : undefined
    } }],`,
    '--json',
  )
  expect(JSON.parse(stdout).linesNeverRun).toEqual({ 'stack.mjs': [23] })
})

test('a monitor that returns false ends the check with exit code 2', async () => {
  const { exitCode, stderr } = await check(
    `monitors: [{ property: 'height', replied: (_, { result }) => result.plates < 0 && 'it is negative' }],`,
  )
  expect(stderr).toContain("replied() of the monitor 'height' failed: it returned false")
  expect(exitCode).toBe(2)
})

test('specifications that work get no remark', { tags: 'long' }, async () => {
  const remarks = await remarksOn(`monitors: [
    { property: 'conditional', replied: (_, { result }) => result.plates < 0 ? 'it is negative' : undefined },
    { property: 'another kind', replied: (_, { result }) => result.pieces > 0 ? 'it is broken' : undefined },
    { property: 'optional', output: (_, { output: { value } }) => value.isEmpty && value.plates > 0 ? 'it is not empty' : undefined },
    { property: 'computed key', output: (_, { node, output }) => output.value.byName['n' + node] },
    { property: 'clone', output: (_, { output }) => structuredClone(output.value).plates < 0 ? 'it is negative' : undefined },
    { property: 'long report', output(_, { node, output }) {
      if (output.kind !== 'custom') return
      if (output.value.plates >= 0) return
      const message = 'it has ' + output.value.plates
      return { nodes: [node], message }
    } },
  ],`)
  expect(remarks).toEqual({})
})

test('the text qualifies the verdict and the property', { tags: 'long' }, async () => {
  const { exitCode, stdout } = await check(`result: undefined,
    monitors: [{ property: 'height', replied: (_, { result: { plates } }) => plates < 0 ? 'it is negative' : undefined }],`)
  const text = stdout.replace(/\s+/g, ' ')
  expect(exitCode).toBe(0)
  expect(text).toMatch(/^✓ held: .*, but the specification may be mistaken/)
  expect(text).toMatch(/reads result\.plates, .* declare its type as 'result'/)
  expect(text).toContain('✓ height, but see the remark')
})
