import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { type CompareFlags, optionsFrom } from './comparison-flags.ts'

const folder = mkdtempSync(join(tmpdir(), 'quorate-deployment-'))
afterAll(() => rmSync(folder, { recursive: true }))

function read(text: string, flags: CompareFlags = {}) {
  const path = join(folder, 'deployment.yaml')
  writeFileSync(path, text)
  return optionsFrom([path], flags)
}

test('a scenario file may hold a whole deployment', () => {
  const text = `
place: "5"
candidates: [Tokyo, Osaka, Sydney]
clients-in: {Tokyo: 3, Osaka: 1}
cores: 4
zones: {Japan: [Tokyo, Osaka]}
witnesses: Sydney=1
Non_Voters: {London: 1}
read-from: Lease
leader:`
  expect(read(text)).toEqual({
    options: {
      place: 5,
      candidates: ['Tokyo', 'Osaka', 'Sydney'],
      clientsIn: { Tokyo: 3, Osaka: 1 },
      cores: 4,
      zones: { Japan: ['Tokyo', 'Osaka'] },
      witnesses: 'Sydney=1',
      nonVoters: { London: 1 },
      readFrom: 'lease',
    },
    unused: [],
  })
})

test.for<[string, CompareFlags]>([
  ['place: 5\ncandidates: Tokyo,Osaka', { regions: 'Tokyo=3' }],
  ['place: 5\ncandidates: Tokyo,Osaka', { nodes: 3 }],
  ['regions: Tokyo=3\nnodes: 3\nleader: Tokyo', { place: 5 }],
])('a flag replaces the placement of %j', ([text, flags]) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  expect(read(`${text}\nclients-in: Tokyo`, flags).options).toEqual({
    ...flags,
    clientsIn: 'Tokyo',
  })
  expect(write).toHaveBeenCalledWith(expect.stringMatching(/^--\w+ replaces the scenario’s /))
})

test.for([
  ['seed: 1\nplace: five', /deployment\.yaml: place .*\(line 2\)$/],
  ['clients-in: Tokyo\nclientsIn: Osaka', /appears twice/],
  ['witneses: Tokyo=1', /mean witnesses/],
] as const)('%j is refused', ([text, message]) => {
  expect(() => read(text)).toThrow(message)
})
