import { catalogue } from '@quorate/protocols'
import { planOf } from '@quorate/simulator/experiments'
import { describe, expect, test } from 'vitest'
import { quorate, quorateJson } from '../testing/command.ts'

describe('quorate list', () => {
  test('qualifies a bound or a network that is only partly true, and keeps their JSON values', async () => {
    expect((await quorate('list', 'snowman')).stdout).toMatch(/\(no\ssharp\sbound\)/)
    expect((await quorate('list', 'gasper')).stdout).toContain('the chain needs synchrony')
    const { stdout } = await quorate('list', 'snowball', '--json')
    expect(JSON.parse(stdout).protocols).toMatchObject([
      { resilience: 'faulty stake < 1/5', resilienceNote: 'no sharp bound' },
    ])
  })

  test('lists each protocol on one line of at most 80 columns, by family, and the networks', async () => {
    const { exitCode, stdout, stderr } = await quorate('list')
    expect([exitCode, stderr]).toEqual([0, ''])
    const lines = stdout.split('\n')
    expect(lines[0]).toContain('Start with raft')
    expect(lines.filter(({ length }) => length > 80)).toEqual([])
    for (const { name, resilience } of catalogue) {
      const index = lines.findIndex((line) => line.startsWith(`  ${name} `))
      expect(lines[index], name).toContain(`  ${resilience.note ?? resilience.bound}  `)
      expect(lines[index + 1], name).not.toMatch(/^ {3}/)
    }
    const headings = lines.filter((line) => /^[a-zB][a-zA-Z -]+: /.test(line))
    expect(headings.map((heading) => heading.split(':')[0])).toEqual([
      'crash faults',
      'Byzantine faults',
      'proof of work',
      'proof of stake',
      'building blocks',
    ])
    for (const network of ['lan', 'zones', 'wan', 'bitcoin']) {
      expect(stdout).toMatch(new RegExp(`\\n  ${network} +[a-z]`))
    }
    expect(stdout).not.toContain('\x1b')
    expect(stdout).not.toContain('\u00a0')
  })

  test('with a protocol, also shows its parameters and planted bugs', async () => {
    const { exitCode, stdout } = await quorate('list', 'raft')
    const raft = catalogue.find(({ name }) => name === 'raft')
    const nakamoto = catalogue.find(({ name }) => name === 'nakamoto')
    expect(exitCode).toBe(0)
    const { authors, title, year } = raft?.paper ?? {}
    expect(stdout).toContain(`${authors}, ${title}, ${year}\n`)
    expect(stdout).toContain(`  tolerates     ${raft?.faults} (n > 2f)\n`)
    expect(stdout).toMatch(/\n {6}quorate run raft --nodes 5 .*--fault crash:0,1,2@2s/)
    for (const name of Object.keys(raft?.node.schema.parameters ?? {}))
      expect(stdout).toContain(name)
    for (const { name, bug } of raft?.mutants ?? []) {
      expect(stdout).toMatch(new RegExp(`\\n    ${name} +`))
      expect(stdout).toContain(` ${bug}\n`)
    }
    expect(stdout).not.toContain(nakamoto?.summary)
  })

  test('prints one JSON document', async () => {
    const document = await quorateJson('list')
    expect(Object.keys(document)[0]).toBe('schema')
    expect(document.schema).toBe('quorate.list/2')
    expect(document.protocols.map(({ name }: { name: string }) => name)).toEqual(
      catalogue.map(({ name }) => name),
    )
    const raft = document.protocols.find(({ name }: { name: string }) => name === 'raft')
    expect(raft).toMatchObject({
      title: 'Raft',
      family: 'crash',
      shape: 'log',
      resilience: 'n > 2f',
      finality: 'immediate',
      defaultNodes: 5,
      channelFaults: { lose: true, duplicate: true, reorder: true },
      paper: { authors: 'Diego Ongaro', year: 2014 },
    })
    expect(raft.parameters.heartbeatMs).toMatchObject({ unit: 'ms' })
    expect(raft.plantedBugs[0]).toMatchObject({ name: expect.any(String), bug: expect.any(String) })
    expect(document.networks[0]).toMatchObject({ name: 'lan' })
    expect((await quorateJson('list', 'nakamoto')).protocols).toHaveLength(1)
  })

  test('with faults, explains each kind with a runnable example', async () => {
    const [{ stdout }, document] = [
      await quorate('list', 'faults'),
      await quorateJson('list', 'faults'),
    ]
    expect(document.schema).toBe('quorate.faults/1')
    expect(document.faults).toHaveLength(26)
    for (const { kind, what, example } of document.faults) {
      expect(stdout).toContain(`  ${kind} `)
      expect(stdout).toContain(what)
      expect(stdout).toContain(example)
      expect(planOf({ protocol: 'raft', nodes: 5, faults: [example] }).faults[0]?.action.kind).toBe(
        kind,
      )
    }
  })

  test('with an unknown protocol, prints a one-line error', async () => {
    expect(await quorate('list', 'moon')).toEqual({
      exitCode: 2,
      stdout: '',
      stderr: `quorate: unknown protocol 'moon': the protocols are ${catalogue.map(({ name }) => name).join(', ')}\n`,
    })
  })
})
