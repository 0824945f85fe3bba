import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { describe, expect, test } from 'vitest'
import { quorate, quorateIn, quorateJson } from '../testing/command.ts'

const page = readFileSync(
  new URL('../../../../docs/design/first-protocol.md', import.meta.url),
  'utf8',
)
const [start = '', mended = ''] = [...page.matchAll(/```ts\n(.*?)```/gs)].map(([, code]) => code)
const chaosRuns = (runs: number) => ['--chaos', '--runs', `${runs}`, '--threads', '1']
const shortSearch = ['--steps', '50000']

describe('the tutorial for protocol authors', () => {
  test('starts with the output of quorate new, in which check finds a violation', async () => {
    const folder = temporaryFolder()
    const written = await quorateIn(folder, 'new', 'first-come')
    expect(written).toMatchObject({ exitCode: 0, stderr: '' })
    expect(readFileSync(join(folder, 'first-come.ts'), 'utf8')).toBe(start)

    const { exitCode, stdout } = await quorateIn(folder, 'check', './first-come.ts')
    expect(stdout).toMatch(/^× violated: first-come breaks the property ‘agreement’: /)
    // The run's world also allows a lost message, which the faults must not include.
    expect(stdout).toContain('\nFaults: in step 2, node 0 crashes\nCauses')
    expect(page).toContain(stdout.slice(0, stdout.indexOf('Repeat it')))
    expect(exitCode).toBe(1)
    // Nothing is overwritten.
    expect(await quorateIn(folder, 'new', 'first-come')).toMatchObject({
      exitCode: 2,
      stderr: 'quorate: there is a file first-come.ts already: choose another name\n',
    })
  })

  test('ends with a protocol that passes model checking and chaos runs', {
    tags: 'long',
  }, async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'first-come.ts'), mended)
    expect(await quorateIn(folder, 'check', './first-come.ts', ...shortSearch)).toMatchObject({
      exitCode: 0,
    })
    const sweep = await quorateIn(folder, 'sweep', './first-come.ts', ...chaosRuns(60))
    expect(sweep).toMatchObject({ exitCode: 0 })
  })
})

describe('the log protocol of the reference for authors', () => {
  const url = new URL('../../../../docs/reference/protocol-definition.md', import.meta.url)
  const [, source = ''] = /```ts\n(.*?)```/s.exec(readFileSync(url, 'utf8')) ?? []

  test('passes model checking and chaos runs', { tags: 'long' }, async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'log.ts'), source)
    expect(await quorateIn(folder, 'check', './log.ts', ...shortSearch)).toMatchObject({
      exitCode: 0,
    })
    const sweep = await quorateIn(folder, 'sweep', './log.ts', ...chaosRuns(3))
    expect(sweep).toMatchObject({ exitCode: 0 })
  })

  test('gets a one-line error if its world does not count positions', async () => {
    const folder = temporaryFolder()
    writeFileSync(join(folder, 'log.ts'), source.replace("positions: 'counted',", ''))
    const { exitCode, stderr } = await quorateIn(folder, 'check', './log.ts')
    expect(exitCode).toBe(2)
    expect(stderr).toMatch(/^quorate: .* give its worlds positions: 'counted'\n$/)
  })
})

describe('a protocol in a file', () => {
  const folderWithBug = () => {
    const folder = temporaryFolder()
    const bug = `export class ChoosesAgain extends FirstCome {
  override choose(value: Uint8Array) {
    this.record({ kind: 'chosen', value })
    super.choose(value)
  }
}
export default defineProtocol({
  mutants: [
    { name: 'chooses-again', bug: 'the last wins', breaks: ['agreement'], node: ChoosesAgain },
  ],`
    mkdirSync(join(folder, 'c++'))
    const text = mended.replace('export default defineProtocol({', bug)
    writeFileSync(join(folder, 'c++/first-come.ts'), text)
    return folder
  }

  test('supports planted bugs, listing, recording, and replay of traces and counterexamples', async () => {
    const folder = folderWithBug()
    const name = './c++/first-come.ts'
    const listed = await quorateIn(folder, 'list', name)
    expect(listed).toMatchObject({ exitCode: 0, stderr: '' })
    expect(listed.stdout).toContain('planted bugs')

    const check = ['check', `${name}+chooses-again`, '--trace', 'found.json']
    const stderr = 'See it in the lab: quorate lab found.json\n'
    expect(await quorateIn(folder, ...check)).toMatchObject({ exitCode: 1, stderr })
    // The protocol also loads in worker threads.
    const threads = [...check.slice(0, 2), '--search', 'depth-first', '--threads', '2']
    expect(await quorateIn(folder, ...threads)).toMatchObject({ exitCode: 1 })
    expect((await quorateIn(folder, 'replay', 'found.json')).exitCode).toBe(1)

    const run = ['run', name, '--chaos', '--seed', '3', '--trace', 'run.trace']
    expect((await quorateIn(folder, ...run)).exitCode).toBe(0)
    const replayed = await quorateIn(folder, 'replay', 'run.trace')
    expect(replayed).toMatchObject({ exitCode: 0, stderr: '' })
  })

  test.for([
    ['missing.ts', undefined, 'there is no file PATH'],
    ['none.ts', 'export const answer = 42', /^PATH exports no protocol: write export default/],
    ['broken.js', 'export default {', /^PATH cannot be loaded: SyntaxError/],
    ['partly.mjs', 'export default { node: class {} }', /^PATH: a protocol needs a name/],
  ] as const)('%s is refused in one line', async ([name, text, message]) => {
    const path = join(temporaryFolder(), name)
    if (text !== undefined) writeFileSync(path, text)
    const { exitCode, stdout, stderr } = await quorate('run', path)
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toMatch(/^quorate: [^\n]+\n$/)
    const said = stderr.slice('quorate: '.length, -1).replaceAll(path, 'PATH')
    expect(said).toEqual(typeof message === 'string' ? message : expect.stringMatching(message))
  })
})

test('a report names the file of the protocol, not only its name', async () => {
  const path = join(temporaryFolder(), 'first-come.ts')
  writeFileSync(path, mended)
  expect(await quorateJson('run', path)).toMatchObject({ protocol: path, verdict: 'held' })
})
