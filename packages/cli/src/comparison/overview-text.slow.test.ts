import { stripVTControlCharacters } from 'node:util'
import { conclusions } from '@quorate/comparison/compare/conclusions'
import type { Compared } from '@quorate/comparison/measurements/compared'
import { columnOf, comparisonOf } from '@quorate/comparison/measurements/comparison'
import { defaultComparison } from '@quorate/comparison/measurements/comparison-settings'
import { beforeAll, expect, test } from 'vitest'
import { overviewText } from './overview-text.ts'

const settings = { ...defaultComparison, network: 'lan', nodes: 4, clients: [4] }

let raft: Compared
let nakamoto: Compared

beforeAll(() => {
  raft = columnOf('raft', settings, 'without region loss', () => {})
  nakamoto = columnOf('nakamoto', settings, 'without region loss', () => {})
})

function screenOf(...protocols: Compared[]): string {
  const comparison = comparisonOf(settings, protocols, 0)
  return stripVTControlCharacters(overviewText(comparison, Number.POSITIVE_INFINITY))
}

const cellsOf = (screen: string, row: string) =>
  new RegExp(`^${row} +(.*)$`, 'm').exec(screen)?.[1]?.split(/ {2,}/)

const unwrapped = (screen: string) => screen.replace(/\s+/g, ' ')

test('the cells and sentences have the results of the runs', () => {
  const screen = screenOf(raft, nakamoto)
  expect(cellsOf(screen, 'who may take part')).toEqual(['known nodes', 'anyone'])
  expect(cellsOf(screen, 'crashes tolerated')).toEqual(['1', 'any number'])
  expect(cellsOf(screen, 'attackers tolerated')).toEqual(['none', 'under 50% (1)'])
  expect(cellsOf(screen, 'the leader crashes')).toEqual([
    expect.stringMatching(/s pause$/),
    'has no leader',
  ])
  expect(cellsOf(screen, '2 of 4 go offline')).toEqual(['waits', 'continues'])
  expect(cellsOf(screen, 'the network splits')).toEqual(['waits', 'forks (3)'])
  expect(unwrapped(screen)).toContain('which Bitcoin uses, lets strangers agree')
  expect(unwrapped(screen)).toContain('continues through an outage that stops Raft.')
  expect(unwrapped(screen)).toContain('a payment takes 60 min instead of Raft’s')
})

test('other results change the cells and the sentences', () => {
  const screen = screenOf(
    {
      ...raft,
      meanLatencyMs: 250,
      leaderCrash: { ...raft.leaderCrash, secondsWithoutProgress: 4.321 },
    },
    {
      ...nakamoto,
      meanLatencyMs: 100,
      offline: { ...nakamoto.offline, includes: false, finalises: false },
      split: raft.split,
    },
  )
  expect(cellsOf(screen, 'time until final')).toEqual(['250 ms', '100 ms (2)'])
  expect(cellsOf(screen, 'the leader crashes')?.[0]).toBe('4.3 s pause')
  expect(cellsOf(screen, '2 of 4 go offline')).toEqual(['waits', 'waits'])
  expect(cellsOf(screen, 'the network splits')).toEqual(['waits', 'waits'])
  expect(unwrapped(screen)).not.toMatch(/outage|instead of|\(3\)/)
  expect(unwrapped(screen)).toContain('The price is that only 6.7 payments go through per second')
})

test('idle clients get a row only if they are slower in some column', () => {
  const active = { ...raft, meanLatencyMs: 250 }
  const signing = { ...active, idleClients: { ...active, meanLatencyMs: 480 } }
  expect(cellsOf(screenOf(active, signing), '  after 10 s idle')).toEqual(['250 ms', '480 ms'])
  expect(screenOf(active, nakamoto)).not.toContain('idle')
})

test('a run that did not hold is marked, and no conclusion is drawn from it', () => {
  const screen = screenOf(raft, { ...nakamoto, verdict: 'violated', because: 'a block was lost' })
  expect(screen).toContain('\n× violated: Nakamoto consensus: a block was lost\n')
  expect(screen).toMatch(/\n +Raft +× Nakamoto consensus\n/)
  expect(screen).not.toMatch(/strangers|The price/)
})

test('four protocols fit 30 lines of 80 columns, even with long reasons for doubt', () => {
  const sound = {
    ...raft,
    idleClients: raft,
    leaderCrash: { ...raft.leaderCrash, secondsWithoutProgress: 1.5 },
  }
  const doubtful = { ...sound, verdict: 'inconclusive', because: 'no reply, '.repeat(30) } as const
  const screen = screenOf(sound, doubtful, doubtful, nakamoto)
  const lines = screen.trimEnd().split('\n')
  expect(screen).toContain('… inconclusive: Raft: no reply')
  expect(lines.filter((line) => line.length > 80)).toEqual([])
  expect(lines.length).toBeLessThanOrEqual(30)
})

test('the sentence about the leader repeats no figure of the table from its shorter trials', () => {
  const leader = { region: 'a', meanLatencyByRegionMs: { a: 173, b: 183 } }
  expect(conclusions(comparisonOf(settings, [{ ...raft, meanLatencyMs: 174, leader }], 0))).toEqual(
    [
      'Keep the leader in a. Raft does not do that by itself, so move it back after each election. With the worst leader, in b, the mean latency is 183 ms.',
    ],
  )
})

test('with one location, nothing is said about where a leader is', () => {
  expect(conclusions(comparisonOf(settings, [raft, raft], 0))).toEqual([])
})
