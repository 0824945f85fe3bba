import { truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@quorate/operating-system/testing/temporary-folder'
import { readNetworkFile, readScenarioFile } from '@quorate/simulator/run/scenario-file'
import { expect, test } from 'vitest'

const text = 'title: Zürich fällt aus\nprotocol: raft\nnodes: 3\nfaults:\n  - crash:leader@5s+3s\n'
const scenario = {
  title: 'Zürich fällt aus',
  protocol: 'raft',
  nodes: 3,
  faults: ['crash:leader@5s+3s'],
}

function written(name: string, content: string | Uint8Array): string {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, content)
  return path
}

function utf16(content: string, bigEndian: boolean): Buffer {
  const bytes = Buffer.from(content, 'utf16le')
  return bigEndian ? bytes.swap16() : bytes
}

test.each<[string, string | Uint8Array]>([
  ['UTF-8', text],
  ['UTF-8 with a byte-order mark', `\ufeff${text}`],
  ['UTF-16, little end first', utf16(`\ufeff${text}`, false)],
  ['UTF-16, big end first', utf16(`\ufeff${text}`, true)],
  ['lines as Windows ends them', text.replaceAll('\n', '\r\n')],
  ['lines as old Macs ended them', text.replaceAll('\n', '\r')],
  [
    'no-break spaces',
    text.replace('nodes: ', 'nodes\u00a0:\u00a0').replace('  -', '\u00a0\u00a0-\u00a0'),
  ],
  ['tabs', text.replace('  - ', '\t-\t')],
  ['accents of their own', text.normalize('NFD')],
  ['the fence of a page', `\`\`\`yaml\n${text}\`\`\`\n`],
])('a scenario file in %s is parsed correctly', async (_, content) => {
  expect(await readScenarioFile(written('scenario.yaml', content))).toEqual({
    version: 1,
    ...scenario,
  })
})

test.each<[string, string | Uint8Array, RegExp]>([
  ['latin.yaml', Buffer.from(text, 'latin1'), /latin\.yaml is not UTF-8 text: save it as UTF-8$/],
  [
    'no-mark.yaml',
    utf16('protocol: raft', false),
    /no-mark\.yaml is not UTF-8 text: save it as UTF-8$/,
  ],
  [
    'node.yaml',
    text.replace('leader', '9'),
    /node\.yaml: fault 'crash:9@5s\+3s': there is no node 9: the nodes are 0 to 2 \(line 5\)$/,
  ],
  [
    'key.yaml',
    text.replace('nodes', 'nods'),
    /key\.yaml: the scenario has the unknown field 'nods'.* \(Did you mean nodes\?\) \(line 3\)$/,
  ],
  ['mine.ts', 'export class Mine {}', /mine\.ts is a program, not a scenario: /],
  ['mine.mjs', 'export class Mine {}', /mine\.mjs is a program, not a scenario: /],
  ['run.trace', 'quorate trace 2\n\0', /run\.trace is a recorded run: use quorate replay /],
  ['net.csv', ',a\na,0', /net\.csv is a table, not a scenario: .* --network /],
])('%s gets a one-line error with the location and the reason', async (name, content, reason) => {
  await expect(readScenarioFile(written(name, content))).rejects.toThrow(reason)
})

test('a file that is too large is refused before it is read', () => {
  const path = written('large.json', '')
  truncateSync(path, 10_000_000_000)
  expect(() => readNetworkFile(path)).toThrow(
    /large\.json is too large: such a file may have 32 MB$/,
  )
})

test('errors in a network file are reported, and it may have at most 1,000 regions', () => {
  const many = JSON.stringify({ regions: Array(1_001).fill('a'), roundTripMs: [] })
  expect(() => readNetworkFile(written('many.json', many))).toThrow(
    /many\.json: .* 1001 regions: at most 1000 are possible$/,
  )
  const wrong = 'regions: [a, b]\nroundTripMs:\n  - [0, 1]\n  - [x, 0]\n'
  expect(() => readNetworkFile(written('wrong.yaml', wrong))).toThrow(
    /'roundTripMs\[1\]\[0\]' .* \(line 4\)$/,
  )
  expect(() => readNetworkFile(written('wrong.csv', ',a,b\na,0,1\nb,x,0\n'))).toThrow(
    /wrong\.csv: line 3: 'x' is not a latency/,
  )
})

test('a network file may have any name, and a scenario may refer to it', async () => {
  const table = ',a,b\na,0,5\nb,5,0\n'
  const network = {
    regions: ['a', 'b'],
    roundTripMs: [
      [0, 5],
      [5, 0],
    ],
  }
  expect(readNetworkFile(written('latencies.txt', table))).toEqual(network)
  expect(
    readNetworkFile(
      written('typed.yaml', 'Regions: [a, b]\nRoundTripMs: [["0", "5"], [5, 0]]\njitter:\n'),
    ),
  ).toEqual(network)
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'Net.csv'), table)
  writeFileSync(join(folder, 'scenario.yaml'), 'protocol: raft\nnetwork: Net.csv\n')
  expect(await readScenarioFile(join(folder, 'scenario.yaml'))).toEqual({
    version: 1,
    protocol: 'raft',
    network,
  })
})
