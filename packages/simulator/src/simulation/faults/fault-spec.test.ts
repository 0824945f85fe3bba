import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { faultKinds } from './fault-kinds.ts'
import { formatFault, parseFault } from './fault-spec.ts'

const roles = ['leader', 'follower']
const parse = (spec: string) => parseFault(spec, 5, roles)

test.each([
  'crash:leader@5s+3s',
  'restart:0,2@5s',
  'pause:random@100ms+1.5s',
  'partition:0,1|2,3,4@10s+5s',
  'partition:0|1|2@1min',
  'cut:0,1>2@10s+5s',
  'isolate:majority@5s+3s',
  'loss:0.5%@0us',
  'duplicate:100%@0us',
  'reorder:5%@2h+1d',
  'delay:50ms@5s+5s',
  'slow:all:10x@5s+5s',
  'clock:1:+500ms@5s',
  'clock:1:-2h@5s',
  'drift:minority:-200ppm@5s',
  'disk-slow:leader:2.5x@5s+5s',
  'disk-lies:0@5s',
  'disk-loss:0@5s+1s',
  'disk-corrupt:0@5s',
  'heal@20s',
  'drop:1>0:requestVote@152ms@160ms',
  'deliver:1>0:requestVote#2@152.5ms@160ms',
  'hold:1>0:requestVote@152ms@160ms+50ms',
  'repeat:1>0:requestVote@152ms@160ms',
  'reseed:9@5s',
])('%s survives a round trip', (spec) => {
  expect(formatFault(parse(spec))).toBe(spec)
})

test('any percentage survives a round trip', () => {
  for (const share of ['7%', '0.07%', '33.3333%', '99.9999999%', '0.00001%']) {
    expect(formatFault(parse(`loss:${share}@0us`))).toBe(`loss:${share}@0us`)
  }
})

test('a fault parses to its kind, start time and duration', () => {
  expect(parse('partition:0,1|2,3,4@10s+5s')).toEqual({
    action: {
      kind: 'partition',
      groups: [
        [0, 1],
        [2, 3, 4],
      ],
    },
    atMicros: 10_000_000,
    forMicros: 5_000_000,
  })
})

test.each([
  ['crash:9@5s', "fault 'crash:9@5s': there is no node 9: the nodes are 0 to 4"],
  ['crash:king@5s', "'king' is not a target"],
  ['crash:leader', 'expected a value like crash:TARGET@5s+3s'],
  ['explode:1@5s', "unknown kind 'explode'"],
  ['crash:1@-5s', "'-5s' is not a time"],
  ['crash:1@5', "'5' is not a time"],
  ['partition:0,1|1,2@5s', 'node 1 is in two groups: the groups of a partition must not overlap'],
  ['partition:0,1,2@5s', 'a partition has two groups or more'],
  ['loss:5@0s', "'5' is not a share"],
  ['loss:500%@0s', "'500%' is not a share: write a percentage from 0% to 100%"],
  ['slow:1@5s', "'' is not a factor"],
  ['cut:0,1@5s', 'expected a value like cut:0,1>2@10s+5s'],
  ['crash:1,1@5s', 'node 1 is named twice'],
  ['drift:1:fast@5s', "'fast' is not a drift"],
  ['drift:1:600000ppm@5s', "'600000ppm' is too large: a clock drifts by 500000ppm at most"],
  ['slow:1:10x:20x@5s', 'expected a value like slow:TARGET:10x@5s+5s'],
  ['slow:1:0.5x@5s', "'0.5x' is not a factor"],
  ['slow:1:1000001x@5s', "'1000001x' is not a factor"],
  ['heal:1@5s', 'expected a value like heal@20s'],
  ['heal@5s+1s', 'a heal has no duration'],
  ['restart:1@5s+1s', 'a restart has no duration'],
  ['crash:@5s', "'' is not a target"],
  ['crash:1@5s+', 'expected a value like crash:TARGET@5s+3s'],
  ['crash:1@5s+3s+4s', "'3s+4s' is not a time"],
  ['crash:1@40000d', "'40000d' is too long"],
  ['partition:0,1||2@5s', "'' is not a node"],
  ['crash:1@5s@6s', 'expected a value like crash:TARGET@5s+3s'],
  ['drop:1@5s', 'with a MESSAGE like 1>0:requestVote@152ms'],
  ['drop:1>0:requestVote@152ms', 'with a MESSAGE like 1>0:requestVote@152ms'],
  ['drop:1>9:requestVote@152ms@160ms', 'there is no node 9: the nodes are 0 to 4'],
  ['drop:1>0:requestVote@152ms@160ms+5ms', 'a drop has no duration'],
  ['reseed:lucky@5s', "'lucky' is not a seed: write an integer, like reseed:SEED@5s"],
  ['reseed:9@5s+1s', 'a reseed has no duration'],
  [
    'hold:1>0:requestVote@152ms@160ms',
    'the duration is missing: expected a value like hold:MESSAGE@160ms+50ms',
  ],
  ['constructor:1@5s', "unknown kind 'constructor'"],
  ['', 'expected a value like crash:TARGET@5s+3s or partition:'],
])('%s gets a one-line error: %s', (spec, reason) => {
  expect(() => parse(spec)).toThrow(reason)
  try {
    parse(spec)
  } catch (error) {
    expect((error as Error).message).not.toContain('\n')
    expect((error as Error).message).toContain(spec)
  }
})

test('a message kind must belong to the protocol, and is case-insensitive', () => {
  const read = (kind: string) =>
    formatFault(parseFault(`drop:1>0:${kind}@1s@2s`, 5, roles, ['requestVote', 'heartbeat']))
  expect(read('requestvote')).toBe('drop:1>0:requestVote@1s@2s')
  expect(() => read('requestVot')).toThrow(
    "'requestVot' is not a message kind: there are requestVote, heartbeat (Did you mean requestVote?)",
  )
})

test('the guide explains every kind of fault, each with an example', () => {
  const path = new URL('../../../../../docs/reference/faults.md', import.meta.url)
  const rows = readFileSync(path, 'utf8').match(/^\| [a-z-]+ \| .*`.*$/gm)
  expect(rows).toEqual(
    Object.entries(faultKinds).map(
      ([kind, { what, example }]) => `| ${kind} | ${what} | \`${example.replace('|', '\\|')}\` |`,
    ),
  )
  for (const [kind, { example }] of Object.entries(faultKinds)) {
    expect(parseFault(example, 5, ['leader']).action.kind).toBe(kind)
  }
})
